// `rejoin run`: replays scenario files and reports what was seen.
#include <algorithm>
#include <chrono>
#include <set>

#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/preset.hpp"
#include "reports/run/report.hpp"
#include "reports/terminal/screen.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/commands/play.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/browser.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/outputs/trace.hpp"
#include "sim/app/verify/bisect.hpp"
#include "sim/app/verify/replay.hpp"
#include "sim/explore/trial.hpp"
#include "sim/run/observers/why.hpp"
#include "sim/run/run.hpp"
#include "sim/run/systems/promises.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/verdict.hpp"

namespace rejoin::app {

namespace {

// A mechanism that promises what was broken: one whose conditions hold here before any other.
const MechanismSpec* other_mechanism(const RunRecord& record, const Schedule& schedule) {
  const NodeOptions& options = schedule.node;
  const MechanismSpec* found = nullptr;
  if (!schedule.cluster.system.name.empty()) return found;
  for (const MechanismSpec& spec : Mechanisms::all()) {
    const bool used = std::any_of(options.sync.mechanisms.begin(), options.sync.mechanisms.end(),
                                  [&spec](const auto& m) { return m.name == spec.name; });
    const bool helps = std::any_of(
        record.violations.begin(), record.violations.end(), [&spec](const Violation& violation) {
          return std::find(spec.promises.begin(), spec.promises.end(), violation.invariant) !=
                 spec.promises.end();
        });
    if (used || !helps) continue;
    const Params params = default_params(spec.params);
    const bool complete = params.all().size() == spec.params.size();
    const bool holds =
        complete &&
        std::any_of(record.violations.begin(), record.violations.end(),
                    [&](const Violation& violation) {
                      return sim::would_promise(schedule, spec.name, params, violation.invariant);
                    });
    if (holds) return &spec;
    // Else the simplest: a full copy.
    if (found == nullptr || spec.name == "rejoin-sync") found = &spec;
  }
  return found;
}

// A preset says more than its mechanisms: without it, other things change, too.
bool names_preset(const std::optional<std::string>& sync) {
  return sync && std::any_of(Presets::all().begin(), Presets::all().end(), [&](const auto& preset) {
           return normal_name(*sync) == normal_name(preset.name);
         });
}

reports::TextOptions text_options(const RunCommand& command, const std::vector<RunRecord>& trials,
                                  const Schedule& schedule) {
  const Selection& selection = command.selection;
  reports::TextOptions out;
  out.colour = wants_colour();
  if (selection.sync) out.sync_flag = " --sync " + shell_word(*selection.sync);
  if (selection.system) out.flags = " --system " + shell_word(*selection.system);
  // The report of trials names the seed of one of them itself.
  if (selection.seed && trials.size() == 1) {
    out.flags += " --seed " + std::to_string(*selection.seed);
  }
  for (const sim::Override& set : selection.overrides) {
    out.flags += set_flag(set);
  }
  if (!selection.expectations) out.flags += " --no-expect";
  Schedule none = schedule;
  none.node.sync.mechanisms.clear();
  out.none_runs = sim::complaints_about(none).empty() && !names_preset(selection.sync);
  if (const MechanismSpec* other = other_mechanism(trials.front(), schedule)) {
    out.other_sync = other->name;
  }
  return out;
}

struct Outcome {
  std::vector<RunRecord> trials;
  std::optional<ExitStatus> stopped;   // what --verify found
  std::optional<std::string> failure;  // a picture could not be written; text for standard error
};

// Runs one seed, beside a second process if that was asked for.
Verification run_seed(const RunCommand& command, const Schedule& schedule, TracePrinter* trace,
                      RunEvents* events) {
  std::vector<sim::WrongRead> unexplained;
  const sim::RunOptions options{.expectations = command.selection.expectations,
                                .trace = trace,
                                .dispatch = guarded_dispatch(),
                                .events = events,
                                .unexplained = &unexplained};
  const auto start = std::chrono::steady_clock::now();
  Verification out;
  if (command.verify) {
    out = run_verified(schedule, options, command.verify_with);
  } else {
    out.record = sim::run(schedule, options);
  }
  out.record.wall_ns =
      std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::steady_clock::now() - start)
          .count();
  sim::explain(schedule, options, unexplained, out.record);
  return out;
}

bool asks_for_histories(const RunCommand& command) {
  return std::any_of(command.outputs.begin(), command.outputs.end(), [](const OutRequest& request) {
    return request.kind == OutKind::edn || request.kind == OutKind::edn_elle ||
           request.kind == OutKind::edn_all || request.kind == OutKind::jsonl;
  });
}

// That shows one seed of it again.
std::string command_of(const RunCommand& command, const Job& job, std::uint64_t seed) {
  const std::string flags = flags_of(command.selection);
  return program_words() + " run " + shell_word(job.file) + " --seed " + std::to_string(seed) +
         (flags.empty() ? "" : " " + flags) +
         (command.selection.expectations ? "" : " --no-expect");
}

// A library of somebody else that crashes would take this process along, without a word: it is
// tried in another one first. None: it did not crash, or there is no library.
std::optional<std::string> crash_of(const Job& job, const RunCommand& command) {
  const std::string system = job.schedule(job.first_seed).cluster.system.name;
  if (system != "library") return std::nullopt;
  sim::Workers worker({.count = 1}, sim::trial_work({.dispatch = guarded_dispatch()}));
  for (std::uint32_t trial = 0; trial < job.trials; ++trial) {
    const std::uint64_t seed = job.first_seed + trial;
    const auto answer = sim::ask(worker, sim::task_of_schedule(job.schedule(seed)));
    if (!answer || !answer->death) continue;
    return "FAIL " + job.scenario.name() + ", seed " + std::to_string(seed) + ": " +
           sim::trial_of(seed, *answer).broke.front() + "\n\n  " + command_of(command, job, seed) +
           " --trace\n      Print every event up to the crash.\n";
  }
  return std::nullopt;
}

// `index`: of the job among all of them.
Outcome run_job(const RunCommand& command, const Job& job, std::size_t index, TracePrinter* trace,
                Outputs& outputs) {
  Outcome out;
  for (std::uint32_t trial = 0; trial < job.trials; ++trial) {
    const std::uint64_t seed = job.first_seed + trial;
    RunEvents events;
    Verification found =
        run_seed(command, job.schedule(seed), trace, outputs.wants_events() ? &events : nullptr);
    RunRecord& record = found.record;
    record.file = job.file;
    const std::string which = job.file + ", seed " + std::to_string(seed) + ": ";
    if (found.failure) print_error(error_text(which + *found.failure));
    if (found.difference) print_error(error_text(which + *found.difference));
    if (found.failure) out.stopped = ExitStatus::own_failure;
    if (found.difference) out.stopped = ExitStatus::replays_differ;
    if (outputs.wants_events()) {
      out.failure = outputs.draw(
          index, {.record = record,
                  .events = std::move(events),
                  .command = command_of(command, job, seed),
                  .setup = command.live ? play_setup(command.selection, job, seed) : ""});
      if (out.failure) return out;
    }
    // Of many trials only what their summary needs.
    if (job.trials > 1 && !asks_for_histories(command)) record.history = {};
    out.trials.push_back(std::move(record));
  }
  return out;
}

// The rows of one screen that the notes and the other messages of this command leave free.
std::size_t rows_for_summary(const RunCommand& command, const std::vector<Job>& jobs) {
  std::set<std::string> notes;
  for (const Job& job : jobs)
    notes.insert(job.scenario.notes().begin(), job.scenario.notes().end());
  std::size_t taken = (command.verify ? 1U : 0U) + (command.outputs.empty() ? 0U : 2U);
  if (jobs.size() > 1) taken += 2;
  if (command.bisect) taken += 1 + jobs.size();
  for (const std::string& note : notes) {
    taken += reports::rows_on_screen("note: " + note, reports::TextOptions().width);
  }
  return reports::kScreenRows - std::min(reports::kScreenRows, taken);
}

void print_verified(bool has_trials) {
  print("Verified: a second process did the same, event for event" +
        std::string(has_trials ? ", in every trial" : "") + ".\n");
}

// `files`: null unless this is the summary of one file among several.
void report_text(const RunCommand& command, const Job& job, const Outcome& outcome,
                 std::size_t rows, reports::FileSummaries* files) {
  const Schedule schedule = job.schedule(job.first_seed);
  const reports::TextOptions options = text_options(command, outcome.trials, schedule);
  if (files != nullptr) return print(files->add(outcome.trials, options));
  // Below a trace nobody looks for the report: the run without --trace has it.
  print(command.trace     ? reports::text_verdict(outcome.trials, options)
        : command.verbose ? reports::text_report(outcome.trials, options)
                          : reports::text_summary(outcome.trials, options, rows));
  if (command.verify && !outcome.stopped) print_verified(job.trials > 1);
}

// For files: without colours.
std::string plain_text(const RunCommand& command, const Job& job,
                       const std::vector<RunRecord>& trials) {
  reports::TextOptions options = text_options(command, trials, job.schedule(job.first_seed));
  options.colour = false;
  return reports::text_report(trials, options);
}

// What of `--trace`, `--from` and `--until` can show nothing.
std::optional<std::string> trace_problem(const RunCommand& command, const TraceFilter& filter,
                                         const std::vector<Job>& jobs) {
  if (command.trace_from > command.trace_until) {
    return error_text("--from " + to_text(command.trace_from) + " is after --until " +
                          to_text(command.trace_until),
                      "swap them");
  }
  if (!command.trace) return std::nullopt;
  TraceFilter::Known known;
  for (const Job& job : jobs) known.add(job.schedule(job.first_seed));
  auto problem = filter.problem(known);
  // Another seed may pick another key.
  for (const Job& job : jobs) {
    for (std::uint32_t trial = 1; problem && trial < job.trials; ++trial) {
      known.add(job.schedule(job.first_seed + trial));
      problem = filter.problem(known);
    }
  }
  return problem;
}

bool all_pass(const std::vector<RunRecord>& trials) {
  return std::all_of(trials.begin(), trials.end(),
                     [](const RunRecord& record) { return record.verdict == Verdict::pass; });
}

}  // namespace

ExitStatus execute(const RunCommand& command) {
  const auto filter = TraceFilter::parse(command.trace.value_or(""));
  if (!filter) {
    print_error(filter.error());
    return ExitStatus::bad_input;
  }
  const auto jobs = load(command.selection);
  if (!jobs) {
    print_error(jobs.error());
    return ExitStatus::bad_input;
  }
  auto problem = trace_problem(command, *filter, *jobs);
  if (!problem && command.live) problem = why_not_playable(*jobs);
  if (problem) {
    print_error(*problem);
    return ExitStatus::bad_input;
  }
  std::optional<BisectVerdict> bisected;
  if (command.bisect) bisected = judge_for_bisect(*jobs, command.selection);
  // What died once would take this process along, too.
  if (bisected && bisected->died) {
    print(bisected->says);
    return bisected->status;
  }
  auto outputs = Outputs::open(command.outputs, *jobs);
  if (!outputs) {
    print_error(outputs.error());
    return ExitStatus::bad_input;
  }
  // With --trace the events until then are worth more than its last words.
  for (const Job& job : *jobs) {
    if (const auto crash = command.trace ? std::nullopt : crash_of(job, command)) {
      print(*crash);
      return ExitStatus::not_as_expected;
    }
  }
  const bool json = command.format == Format::json;
  const bool text = !json && !outputs->takes_standard_output();
  TracePrinter printer({.filter = *filter,
                        .from = command.trace_from,
                        .until = command.trace_until,
                        .to_stderr = !text});
  ExitStatus status = ExitStatus::as_expected;
  std::vector<Finished> all;
  std::size_t passed = 0;
  const std::size_t rows = rows_for_summary(command, *jobs);
  const bool is_list = jobs->size() > 1 && !command.verbose && !command.trace;
  reports::FileSummaries files(jobs->size(), rows);
  for (const Job& job : *jobs) {
    const auto index = static_cast<std::size_t>(&job - &jobs->front());
    Outcome outcome = run_job(command, job, index, command.trace ? &printer : nullptr, *outputs);
    if (outcome.failure) {
      print_error(*outcome.failure);
      return ExitStatus::own_failure;
    }
    for (const RunRecord& record : outcome.trials) {
      if (const Violation* const wrong = sim::input_error_of(record)) {
        print_error(error_text(job.file + ": " + wrong->says));
        return ExitStatus::bad_input;
      }
    }
    if (all_pass(outcome.trials)) {
      ++passed;
    } else if (status == ExitStatus::as_expected) {
      status = ExitStatus::not_as_expected;
    }
    if (outcome.stopped) status = std::max(status, *outcome.stopped);
    if (text) {
      if ((index != 0 && !is_list) || command.trace) print("\n");
      report_text(command, job, outcome, rows, is_list ? &files : nullptr);
    }
    // Nothing of a run is kept that nobody will ask for.
    if (!json && command.outputs.empty()) continue;
    Finished& done = all.emplace_back();
    done.job = &job;
    if (!command.outputs.empty()) {
      done.text = plain_text(command, job, outcome.trials);
      for (const RunRecord& record : outcome.trials) {
        done.commands.push_back(command_of(command, job, record.seed));
      }
    }
    done.trials = std::move(outcome.trials);
  }
  if (json) {
    print(json_of(all));
  } else if (text && jobs->size() > 1) {
    print("\n" + reports::counted(jobs->size(), "file") + ": " + std::to_string(passed) +
          " as expected, " + std::to_string(jobs->size() - passed) + " not" +
          (is_list ? ". Add -v for the full reports.\n" : "\n"));
    if (is_list && command.verify && status <= ExitStatus::not_as_expected) print_verified(false);
  }
  if (const auto failure = outputs->write(all)) {
    print_error(*failure);
    return ExitStatus::own_failure;
  }
  if (command.open && !outputs->page().empty()) print_error(open_page(outputs->page()));
  if (!bisected || status > ExitStatus::not_as_expected) return status;
  if (text) print("\n" + bisected->says);
  return bisected->status;
}

}  // namespace rejoin::app
