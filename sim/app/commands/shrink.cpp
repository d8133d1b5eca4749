// `rejoin shrink`: the smallest scenario file that still fails in the same way.
#include <filesystem>

#include "model/printable.hpp"
#include "model/unmet.hpp"
#include "reports/json.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/report.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/hunt.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/inputs/inputs.hpp"
#include "sim/app/memory.hpp"
#include "sim/app/outputs/portrait.hpp"
#include "sim/app/search/progress.hpp"
#include "sim/explore/budget.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/explore/fuzz/fuzz.hpp"
#include "sim/explore/fuzz/reseeds.hpp"
#include "sim/os/file.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::app::shrink_command {
namespace {

struct ShrinkCommand {
  Selection selection{};
  std::uint32_t jobs = 1;
  std::string save{};  // empty: standard output
  std::optional<Duration> time_max{};
  std::optional<std::uint32_t> reseeds{};
  bool json = false;
};

// A file that expects what does not happen fails by what it says, not by what it does: nothing of
// it is needed for that.
bool is_missed(const sim::Signature& signature) {
  return signature.what == "unmet" &&
         (signature.code == unmet::kMetric.code || signature.code == unmet::kHeld.code);
}

// The failure that the file was saved for, or else the first. The error is for standard error.
tl::expected<sim::Signature, std::string> signature_to_keep(const sim::Trial& trial, const Job& job,
                                                            bool expectations) {
  const std::string& file = job.file;
  if (trial.verdict == Verdict::unknown) return trial.findings().at(0);
  if (!trial.failed()) {
    return tl::unexpected(error_text(file + " does not fail, so there is nothing to shrink",
                                     expectations
                                         ? "--no-expect makes expected violations failures, too"
                                         : "try another --seed or --sync"));
  }
  const sim::Signature* const saved = sim::found_of(job.scenario).among(trial.signatures);
  if (saved != nullptr && !is_missed(*saved)) return *saved;
  // Violations come before expectations.
  if (!is_missed(trial.signatures.front())) return trial.signatures.front();
  return tl::unexpected(
      error_text(file + " fails only because it misses an expectation (" + trial.broke.front() +
                     "), as an empty file would",
                 "--no-expect ignores expectations and makes every violation a failure"));
}

std::string folder_of(const std::string& file) {
  const std::string folder = std::filesystem::path(file).parent_path().string();
  return folder.empty() ? "." : folder;
}

std::string file_of(const sim::Shrunk& shrunk, const sim::Signature& signature,
                    const sim::Portrait& portrait, const ShrinkCommand& command, const Job& job) {
  return sim::failure_file(
      shrunk.schedule,
      {.signature = signature,
       .says = shrunk.trial.says_of(signature),
       .file = job.file,
       .seed = job.first_seed,
       .flags = flags_of(command.selection),
       .version = std::string(kVersion),
       .commit = build_commit(),
       .minimal = shrunk.minimal,
       .folder = command.save.empty() ? "" : folder_of(command.save),
       .hashes = shrunk.trial.hashes,
       .keeps_expectations = sim::is_unknown(signature) && command.selection.expectations},
      {"Shrunk to " + to_text(shrunk) + ".",
       "From " + job.file + ", seed " + std::to_string(job.first_seed) + "."},
      portrait.notes, &vocabulary());
}

std::string cause_report(const sim::Shrunk& shrunk, const sim::Signature& signature,
                         sim::Workers& workers) {
  ReportedCause cause = shrunk.trial.cause_of(signature);
  if (!is_interrupted()) sim::complete_cause(workers, shrunk.schedule, signature, cause);
  if (cause.text.empty()) return {};
  reports::Page page(report_width(), false);
  page.paragraph(reports::titled_sentence(signature.what, shrunk.trial.says_of(signature)), 0, 2);
  for (const std::string& each : reports::cause_paragraphs(cause)) page.paragraph(each, 0, 2);
  return page.take();
}

// None: no run has ended.
std::optional<sim::Trial> first_run(const Schedule& schedule, sim::Workers& workers) {
  // An external program may fail only in some runs.
  const int attempts = capabilities_of(schedule).is_predictable ? 1 : sim::kInexactAttempts;
  std::optional<sim::Trial> out;
  for (int attempt = 0; attempt < attempts && !(out && out->failed()); ++attempt) {
    const auto answer =
        sim::ask(workers, sim::task_of_schedule(schedule, sim::TrialDetail::verdict));
    if (!answer) break;
    out = sim::trial_of(schedule.seed, *answer);
  }
  return out;
}

ExitStatus execute(const ShrinkCommand& command) {
  const auto jobs = load_one_for_workers(command.selection);
  if (!jobs) return fail_with(jobs.error());
  if (!command.save.empty()) {
    if (const auto conflict =
            Inputs(*jobs, "the scenario to shrink").conflict("--save", command.save))
      return fail_with(*conflict);
    if (const auto problem = os::check_writable(command.save)) {
      return fail_with(
          error_text("--save: " + *problem, "--save FILE names a file in another directory"));
    }
  }
  const Job& job = jobs->front();
  const Schedule schedule = job.schedule(job.first_seed);
  const sim::RunOptions run{.expectations = command.selection.expectations,
                            .dispatch = guarded_dispatch()};
  sim::Workers workers({.count = jobs_that_fit(command.jobs, run_memory_bytes(schedule))},
                       sim::trial_work(run, portrait_of));
  const sim::TimeLimit limit = sim::limit_of(command.time_max);
  const auto is_late = [&limit] { return limit.is_over_for_reports(); };
  workers.give_up_when(is_late);
  const std::optional<sim::Trial> first = first_run(schedule, workers);
  if (!first && !workers.failed()) {
    return fail_with(error_text("--max-time ended before the first run of the scenario did",
                                "raise --max-time"));
  }
  if (!first) {
    return fail_with(error_text("cannot start a process for the runs"), ExitStatus::own_failure);
  }
  const auto signature = signature_to_keep(*first, job, command.selection.expectations);
  if (!signature) return fail_with(signature.error());
  std::optional<sim::Workers> sound;
  if (const sim::Work work = sound_work(run)) sound.emplace(sim::WorkerOptions{.count = 1}, work);
  const Interruptible interruptible;
  ProgressLine progress;
  const auto shrunk =
      sim::shrink(schedule, *signature, vocabulary(), workers,
                  {.stop = is_interrupted,
                   .on_wait =
                       [&](const Schedule& smallest, std::uint64_t runs) {
                         progress.show(progress_text({.doing = "shrinking", .done = runs}) +
                                       "; now " + to_text(sim::size_of(smallest)));
                       },
                   .sound = sound ? &*sound : nullptr,
                   .features = job.scenario.features(),
                   .time_max = limit.left(),
                   .first_run = &*first});
  workers.give_up_when(is_late);
  progress.clear();
  if (!shrunk) {
    return fail_with(error_text(job.file + " did not fail in the same way when it was run again",
                                "rejoin run " + shell_word(job.file) + " --verify"),
                     ExitStatus::own_failure);
  }
  const sim::Portrait portrait = sim::portrait(workers, shrunk->schedule, *signature);
  bool is_cut_short = false;
  const auto stops = [&] { return is_interrupted() || (is_cut_short = is_late()); };
  const std::string yaml = file_of(*shrunk, *signature, portrait, command, job) +
                           sim::reseeded_line(workers, shrunk->schedule, *signature,
                                              shrunk->trial.events, {command.reseeds, stops});
  if (is_cut_short)
    print_error("warning: --max-time ended before the reseeded runs, so the file has none\n");
  const auto problem = command.save.empty()
                           ? std::nullopt
                           : os::write_atomically(command.save, escape_controls(yaml));
  // If the file cannot be written after all, the result is printed, so that it is not lost.
  const bool is_saved = !command.save.empty() && !problem;
  if (command.json) {
    const reports::Json report = {
        {"signature", sim::to_slug(*signature)},
        {"says", shrunk->trial.says_of(*signature)},
        {"minimal", shrunk->minimal},
        {"runs", shrunk->runs},
        {"saved", is_saved ? reports::Json(command.save) : reports::Json()},
        {"scenario", yaml}};
    print(reports::dumped(report, 2) + "\n");
  } else if (is_saved) {
    print_wrapped("Shrunk to " + to_text(*shrunk) + ": " + command.save + "\n");
    print(cause_report(*shrunk, *signature, workers));
  } else {
    print(yaml);
  }
  if (problem) return fail_with(error_text(*problem), ExitStatus::own_failure);
  return is_interrupted() ? ExitStatus::interrupted : ExitStatus::as_expected;
}

Flags declare_flags() {
  return selection_flags() +
         Flags{Flag{"--save", "FILE", "Write the scenario to FILE instead of printing it"}
                   .completed_by(complete_files),
               budget_flag(), reseeds_flag(), jobs_flag(), format_flag()};
}

Action read_flags(Args& args) {
  const ShrinkCommand command{.selection = read_selection(args, args.all("FILE")),
                              .jobs = read_jobs(args),
                              .save = args.text("--save"),
                              .time_max = read_budget(args),
                              .reseeds = read_reseeds(args),
                              .json = args.choice("--format") == "json"};
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "shrink",
     .order = 80,
     .task = Task::search,
     .usage = "FILE",
     .summary = "Find the smallest scenario that still fails in the same way",
     .details = "Steps, faults, nodes, keys and operations are removed for as long as the same "
                "invariant is violated in the same way. If the verdict is UNKNOWN, the same check "
                "has to stay undecided, with no lower limit.",
     .guide = "guides/fuzz",
     .examples = {{"shrink t0-t5 --no-expect", "Print the smallest scenario."},
                  {"shrink t0-t5 --no-expect --save small.yaml", "Save it to a file."}},
     .exits = {{ExitStatus::as_expected, "The smallest scenario was printed or saved."},
               {ExitStatus::bad_input,
                "Invalid input, or the scenario neither fails nor is UNKNOWN."},
               {ExitStatus::interrupted, "Interrupted; the smallest so far was printed or saved."}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "shrinking"});

}  // namespace
}  // namespace rejoin::app::shrink_command
