// `rejoin shrink`: the smallest scenario file that still fails in the same way.
#include <filesystem>

#include "model/text/printable.hpp"
#include "model/unmet.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/portrait.hpp"
#include "sim/app/sound.hpp"
#include "sim/explore/fuzz/fuzz.hpp"

namespace rejoin::app {

namespace {

// A file that expects what does not happen fails by what it says, not by what it does: nothing of
// it is needed for that.
bool is_missed(const sim::Signature& signature) {
  return signature.what == "unmet" &&
         (signature.code == unmet::kMetric.code || signature.code == unmet::kHeld.code);
}

// What is to be kept: what broke first. The error, text for standard error: there is no such thing.
tl::expected<sim::Signature, std::string> signature_to_keep(const sim::Trial& trial,
                                                            const std::string& file,
                                                            bool expectations) {
  if (!trial.failed()) {
    return tl::unexpected(error_text(file + " does not fail, so there is nothing to shrink",
                                     expectations
                                         ? "--no-expect makes expected violations failures, too"
                                         : "try another --seed or --sync"));
  }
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
  return sim::failure_file(shrunk.schedule,
                           {.signature = signature,
                            .says = shrunk.trial.says_of(signature),
                            .file = job.file,
                            .seed = job.first_seed,
                            .flags = flags_of(command.selection),
                            .version = std::string(kVersion),
                            .commit = build_commit(),
                            .minimal = shrunk.minimal,
                            .folder = command.save.empty() ? "" : folder_of(command.save)},
                           {"Shrunk to " + to_text(shrunk) + ".",
                            "From " + job.file + ", seed " + std::to_string(job.first_seed) + "."},
                           portrait.notes, &vocabulary());
}

}  // namespace

ExitStatus execute(const ShrinkCommand& command) {
  const auto jobs = load_for_workers(command.selection);
  if (!jobs) {
    print_error(jobs.error());
    return ExitStatus::bad_input;
  }
  if (!command.save.empty()) {
    if (const auto problem = os::check_writable(command.save)) {
      print_error(error_text("--save: " + *problem, "--save FILE names a file in another folder"));
      return ExitStatus::bad_input;
    }
  }
  const Job& job = jobs->front();
  const Schedule schedule = job.schedule(job.first_seed);
  const sim::RunOptions run{.expectations = command.selection.expectations,
                            .dispatch = guarded_dispatch()};
  sim::Workers workers({.count = command.jobs != 0 ? command.jobs : all_cores()},
                       sim::trial_work(run, portrait_of));
  const auto answer = sim::ask(workers, sim::task_of_schedule(schedule));
  if (!answer) {
    print_error(error_text("cannot start a process for the runs"));
    return ExitStatus::own_failure;
  }
  const auto signature = signature_to_keep(sim::trial_of(schedule.seed, *answer), job.file,
                                           command.selection.expectations);
  if (!signature) {
    print_error(signature.error());
    return ExitStatus::bad_input;
  }
  std::optional<sim::Workers> sound;
  if (const sim::Work work = sound_work(run)) sound.emplace(sim::WorkerOptions{.count = 1}, work);
  const Interruptible interruptible;
  ProgressLine progress;
  const auto shrunk =
      sim::shrink(schedule, *signature, vocabulary(), workers,
                  {.stop = is_interrupted,
                   .progress =
                       [&](const Schedule&, std::uint64_t runs) {
                         progress.show(progress_text({.doing = "shrinking", .done = runs}));
                       },
                   .sound = sound ? &*sound : nullptr});
  progress.clear();
  if (!shrunk) {
    print_error(error_text(job.file + " did not fail a second time as it did the first",
                           "rejoin run " + shell_word(job.file) + " --verify"));
    return ExitStatus::own_failure;
  }
  const sim::Portrait portrait = sim::portrait(workers, shrunk->schedule, *signature);
  const std::string yaml = file_of(*shrunk, *signature, portrait, command, job);
  if (command.save.empty()) {
    print(yaml);
  } else if (const auto problem = os::write_atomically(command.save, escape_controls(yaml))) {
    // It could be written when this began: what it took long to find is not lost.
    print(yaml);
    print_error(error_text(*problem));
    return ExitStatus::own_failure;
  } else {
    print("Shrunk to " + to_text(*shrunk) + ": " + command.save + "\n");
  }
  return is_interrupted() ? ExitStatus::interrupted : ExitStatus::as_expected;
}

}  // namespace rejoin::app
