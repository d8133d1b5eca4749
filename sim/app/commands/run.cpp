// `rejoin run`: replays scenario files and reports what was seen.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <functional>
#include <set>

#include "model/listing.hpp"
#include "model/system.hpp"
#include "reports/measured/measured.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/report.hpp"
#include "reports/terminal/page.hpp"
#include "reports/terminal/screen.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/maelstrom_flags.hpp"
#include "sim/app/cli/run_progress.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/play.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/cores.hpp"
#include "sim/app/outputs/cures.hpp"
#include "sim/app/outputs/kept_files.hpp"
#include "sim/app/outputs/next_commands.hpp"
#include "sim/app/outputs/run_formats.hpp"
#include "sim/app/outputs/trace.hpp"
#include "sim/app/verify/bisect.hpp"
#include "sim/app/verify/crashes.hpp"
#include "sim/app/verify/fix.hpp"
#include "sim/app/verify/replay.hpp"
#include "sim/builtin/settings/promises.hpp"
#include "sim/explore/checked_run.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/explore/file_warnings.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/explore/trial.hpp"
#include "sim/linux/captures.hpp"
#include "sim/linux/file_keeper.hpp"
#include "sim/run/causes/values/value_tracer.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/verdict/guarantees.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app::run_command {
namespace {

struct RunCommand {
  Selection selection{};
  bool bisect = false;  // see bisect.hpp
  bool verify = false;
  std::string verify_with{};           // the program to compare with; empty: this one
  std::optional<std::string> trace{};  // the filter, which may be empty
  MonotonicTime trace_from{};
  MonotonicTime trace_until = kForever;
  bool json = false;
  bool live = false;  // pages have the simulator in them
  OutRequests outputs{};
  bool verbose = false;
  std::optional<std::string> keep_files{};  // the directory
  Words cores{};                            // NODE@TIME
  std::optional<TracePrinter::Log> log{};
};

struct Outcome {
  std::vector<RunRecord> trials;
  std::optional<ExitStatus> stopped;  // what --verify found, or a failure of --keep-files
  std::optional<reports::SuggestedCure> cure;
  bool has_sought_cure = false;
};

// Runs one seed, beside a second process if that was asked for.
Verification run_seed(const RunCommand& command, const Job& job, const Schedule& schedule,
                      TracePrinter* trace, RunEvents* events, std::string& packets) {
  std::vector<sim::WrongRead> unexplained;
  sim::RunOptions options{.expectations = command.selection.expectations,
                          .trace = trace,
                          .dispatch = guarded_dispatch(),
                          .events = events,
                          .unexplained = &unexplained,
                          .measurements = &job.scenario.measurements().all,
                          .costs = true,
                          .incidents = job.trials == 1};
  sim::ValueTracer tracer(trace == nullptr ? sim::ValueTracer::Listener()
                                           : std::bind_front(&TracePrinter::on_value, trace));
  tracer.attach(schedule, options);
  const auto start = std::chrono::steady_clock::now();
  const RunProgress progress(job.title() + ", seed " + std::to_string(schedule.seed),
                             trace != nullptr);
  std::optional<sim::FileKeeper> keeper;
  if (command.keep_files) keeper.emplace(*command.keep_files);
  std::optional<sim::Capture<sim::PacketRequest>> capture;
  if (command.outputs.find("pcap") != nullptr)
    capture.emplace(sim::PacketRequest{.now = [] { return guarded_dispatch()->kernel->now(); }});
  Verification out;
  if (command.verify) {
    out = run_verified(schedule, options, command.verify_with);
  } else {
    out.record = sim::run(schedule, options);
  }
  out.record.wall_ns = (std::chrono::steady_clock::now() - start) / 1ns;
  tracer.add_to(out.record);
  options.observers.clear();
  if (keeper && !keeper->error().empty()) out.failure = "--keep-files: " + keeper->error();
  keeper.reset();
  if (capture) packets = std::move(capture->file);
  capture.reset();
  sim::credit_samples(out.record);
  sim::explain(schedule, options, unexplained, out.record);
  return out;
}

template <class Record>
bool asks_for(const RunCommand& command, const Formats<Record>& formats) {
  return std::ranges::any_of(
      formats, [&](auto& each) { return command.outputs.find(each.info.name) != nullptr; });
}

void explain_trial(const RunCommand& command, const Job& job, RunRecord& record) {
  const Schedule schedule = job.schedule(record.seed);
  const auto measure = [&](RunRecord& each) {
    if (job.trials == 1)
      reports::add_measured(job.scenario.measurements(), schedule, command.selection.expectations,
                            each);
  };
  measure(record);
  // A trace is followed by the verdict alone.
  if (sim::input_error_of(record) != nullptr || (command.trace && command.outputs.all.empty()))
    return;
  sim::add_causes(schedule,
                  {.expectations = command.selection.expectations,
                   .dispatch = guarded_dispatch(),
                   .measurements = &job.scenario.measurements().all},
                  record, measure);
}

// Of several trials, the report explains the first that did not pass. SARIF has a result for each
// way of failing, and every trial has a page of its own.
bool needs_cause(const RunCommand& command, const RunRecord& record,
                 std::set<std::vector<sim::Signature>>& explained) {
  if (record.verdict == Verdict::pass) return false;
  const bool is_new = explained.insert(sim::signatures_of(record)).second;
  return (is_new && (explained.size() == 1 || command.outputs.find("sarif") != nullptr)) ||
         command.outputs.find("html") != nullptr;
}

// Adds what the scenario file knows and its schedule does not.
void add_origin(const Job& job, RunRecord& record) {
  record.file = job.file;
  record.scenario = job.title();
  sim::add_file_warnings(job.scenario, record);
  sim::found_of(job.scenario).put_first_in(record);
}

// `index`: of the job among all of them.
Outcome run_job(const RunCommand& command, const Job& job, std::size_t index, TracePrinter* trace,
                Outputs& outputs) {
  Outcome out;
  std::set<std::vector<sim::Signature>> explained;
  // Measurements take tens of thousands of trials, and their summary needs little of each.
  const bool is_brief = !job.scenario.measurements().all.empty() && !command.verbose &&
                        !command.json && command.outputs.all.empty();
  for (std::uint32_t trial = 0; trial < job.trials; ++trial) {
    const std::uint64_t seed = job.first_seed + trial;
    RunEvents events;
    std::optional<os::CodeWitness> code;
    if (job.scenario.has("found")) code.emplace();
    std::string packets;
    Verification found =
        run_seed(command, job, job.schedule(seed), trace,
                 asks_for(command, picture_formats()) ? &events : nullptr, packets);
    RunRecord& record = found.record;
    add_origin(job, record);
    if (code) note_changes_since_saved(job, code->hashes(), record);
    if (job.trials == 1 || needs_cause(command, record, explained))
      explain_trial(command, job, record);
    if (!command.selection.seed && !command.bisect && job.trials == 1)
      check_saved_failure(job, record);
    const std::string which = job.place() + ", seed " + std::to_string(seed) + ": ";
    if (found.failure) print_error(error_text(which + *found.failure));
    if (found.difference) print_error(error_text(which + *found.difference));
    if (found.failure) out.stopped = ExitStatus::own_failure;
    if (found.difference) out.stopped = ExitStatus::replays_differ;
    if (!command.outputs.all.empty() && sim::input_error_of(record) == nullptr) {
      const SingleRun run{.job = job,
                          .record = record,
                          .events = events,
                          .command = rerun_command(job.file, seed, command.selection),
                          .setup = command.live ? play_setup(command.selection, job, seed) : "",
                          .packets = packets};
      const OutputPart part{.job = index,
                            .suffix = job.trials == 1 ? "" : "-" + std::to_string(seed)};
      outputs.write(history_formats(), run, part);
      outputs.write(picture_formats(), run, part);
      if (outputs.failure()) return out;
    }
    // Of many trials only what their summary needs.
    if (job.trials > 1) record.history = {};
    record.values.reset();
    if (sim::input_error_of(record) == nullptr) record.stall.reset();
    if (is_brief && trial != 0 && record.verdict == Verdict::pass && record.violations.empty()) {
      record.metrics.clear();
      record.transitions = std::vector<Transition>();
      record.reads = std::vector<ReadRecord>();
      record.history = std::vector<Operation>();
      record.staleness = {};
    }
    out.trials.push_back(std::move(record));
  }
  if (job.trials > 1)
    reports::add_measured(job.scenario.measurements(), job.schedule(job.first_seed),
                          command.selection.expectations, out.trials);
  return out;
}

// The rows of one screen that the notes and the other messages of this command leave free.
std::size_t rows_for_summary(const RunCommand& command, const std::vector<Job>& jobs) {
  std::set<std::string> notes;
  for (const Job& job : jobs)
    notes.insert(job.scenario.notes().begin(), job.scenario.notes().end());
  std::size_t taken = (command.verify ? 1U : 0U) + (command.outputs.all.empty() ? 0U : 2U);
  if (jobs.size() > 1) taken += 2;
  if (command.bisect) taken += 1 + jobs.size();
  for (const std::string& note : notes) {
    taken += reports::rows_on_screen("note: " + note, report_width());
  }
  return reports::kScreenRows - std::min(reports::kScreenRows, taken);
}

void print_measured(const std::vector<std::shared_ptr<const MeasuredTable>>& measured) {
  if (measured.empty()) return;
  std::vector<const MeasuredTable*> tables;
  tables.reserve(measured.size());
  for (const auto& each : measured) tables.push_back(each.get());
  reports::Page page(report_width(), wants_colour());
  reports::put_measured(page, tables);
  print("\n" + page.take());
}

void print_verified(bool has_trials) {
  print_wrapped("Verified: a second process did the same, event for event" +
                std::string(has_trials ? ", in every trial" : "") + ".\n");
}

// The search for a cure makes reruns, so it is done once, and only for a report that shows it.
reports::TextOptions text_options(const RunCommand& command, const Job& job, Outcome& outcome,
                                  bool shows_cure) {
  const Schedule schedule = job.schedule(job.first_seed);
  if (shows_cure && job.trials == 1 && !std::exchange(outcome.has_sought_cure, true))
    outcome.cure = find_cure(command.selection, schedule, outcome.trials.front());
  reports::TextOptions options = run_text_options(command.selection, outcome.trials, schedule);
  options.cure = outcome.cure;
  return options;
}

// `files`: null unless this is the summary of one file among several.
void report_text(const RunCommand& command, const Job& job, Outcome& outcome, std::size_t rows,
                 reports::FileSummaries* files) {
  const reports::TextOptions options =
      text_options(command, job, outcome, files == nullptr && !command.trace);
  if (files != nullptr) return print(files->add(outcome.trials, options));
  // Below a trace nobody looks for the report: the run without --trace has it.
  print(command.trace     ? reports::text_verdict(outcome.trials, options)
        : command.verbose ? reports::text_report(outcome.trials, options)
                          : reports::text_summary(outcome.trials, options, rows));
  if (command.verify && !outcome.stopped) print_verified(job.trials > 1);
}

// For files: without colours.
std::string plain_text(const RunCommand& command, const Job& job, Outcome& outcome) {
  reports::TextOptions options =
      text_options(command, job, outcome, command.outputs.find("text") != nullptr);
  options.colour = false;
  options.width = reports::TextOptions().width;
  return reports::text_report(outcome.trials, options);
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

// A file that the user names holds only one run of a format that describes one run.
std::optional<std::string> output_problem(const RunCommand& command, const std::vector<Job>& jobs) {
  std::size_t runs = 0;
  for (const Job& job : jobs) runs += job.trials;
  const FormatInfos summaries = infos_of(summary_formats());
  for (const auto& [format, file] : command.outputs.all) {
    if (runs == 1 || file.empty() ||
        std::ranges::count(summaries, format.name, &FormatInfo::name) != 0)
      continue;
    return error_text(
        "--out: `" + file + "` can hold one run, and there are " + std::to_string(runs),
        "--out " + std::string(format.name) + " writes each to a file of its own, below results/");
  }
  return std::nullopt;
}

constexpr const char* kOneRunHint =
    "name one file, and add --set trials=1 if it has trials, or --set incident=NAME";

std::optional<std::string> keep_files_problem(const std::string& directory,
                                              const std::vector<Job>& jobs) {
  const Job& job = jobs.front();
  if (jobs.size() != 1 || job.trials != 1) {
    return error_text("--keep-files holds the disks of one run, and there are several",
                      kOneRunHint);
  }
  return prepare_kept_files(directory, job);
}

std::optional<std::string> debugging_problem(const RunCommand& command,
                                             const std::vector<Job>& jobs) {
  if (command.cores.empty() && command.outputs.find("pcap") == nullptr) return std::nullopt;
  for (const Job& job : jobs) {
    const Schedule schedule = job.schedule(job.first_seed);
    if (!has_trait(schedule.cluster.system,
                   command.cores.empty() ? &SystemSpec::has_tcp : &SystemSpec::is_program)) {
      return error_text(std::string(command.cores.empty() ? "--out pcap" : "--core") +
                            ": the nodes of " + job.file + " are not unmodified servers",
                        "it applies to `system: { program: COMMAND }`");
    }
    for (const std::string& text : command.cores) {
      if (jobs.size() != 1 || job.trials != 1)
        return error_text("--core needs one run, and there are several", kOneRunHint);
      if (const auto moment = parse_core_moment(text, schedule); !moment) return moment.error();
    }
  }
  return std::nullopt;
}

ExitStatus report_cores(const RunCommand& command, const Job& job, const RunRecord& record) {
  ExitStatus status = ExitStatus::as_expected;
  for (const std::string& text : command.cores) {
    const Schedule schedule = job.schedule(record.seed);
    const auto written = write_cores(parse_core_moment(text, schedule).value(), schedule, record);
    if (!written) status = fail_with(written.error());
    if (written) print_error(*written);
  }
  return status;
}

ExitStatus execute(const RunCommand& command) {
  const auto filter = TraceFilter::parse(command.trace.value_or(""));
  if (!filter) return fail_with(filter.error());
  auto jobs = load(command.selection);
  if (!jobs) return fail_with(jobs.error());
  auto problem = trace_problem(command, *filter, *jobs);
  if (!problem && command.live) problem = why_not_playable(*jobs);
  if (!problem) problem = output_problem(command, *jobs);
  if (!problem && command.keep_files) problem = keep_files_problem(*command.keep_files, *jobs);
  if (!problem) problem = debugging_problem(command, *jobs);
  if (problem) return fail_with(*problem);
  const Inputs inputs =
      Inputs(*jobs).add_command(command.verify_with, "the program of --verify-with");
  if (const auto conflict = Outputs::conflict(command.outputs, inputs, {}))
    return fail_with(*conflict);
  std::optional<BisectVerdict> bisected;
  if (command.bisect) bisected = judge_for_bisect(*jobs, command.selection);
  // What died once would take this process along, too.
  if (bisected && bisected->died) {
    print_wrapped(bisected->says);
    return bisected->status;
  }
  const std::size_t count = jobs->size();
  const bool has_incidents =
      std::ranges::any_of(*jobs, [](const Job& job) { return !job.incident.empty(); });
  // With --trace the events until then are worth more than its last words.
  const std::string crashes = command.trace ? "" : remove_crashing(*jobs, command.selection);
  if (jobs->empty()) {
    print_wrapped(crashes);
    return ExitStatus::not_as_expected;
  }
  auto outputs = Outputs::open(command.outputs, inputs, {.jobs = *jobs});
  if (!outputs) return fail_with(outputs.error());
  const bool text = !command.json && !outputs->takes_standard_output();
  if (!crashes.empty()) (text ? print_wrapped : print_error)(crashes);
  TracePrinter printer({.filter = *filter,
                        .from = command.trace_from,
                        .until = command.trace_until,
                        .to_stderr = !text || command.log.has_value(),
                        .log = command.log});
  ExitStatus status = crashes.empty() ? ExitStatus::as_expected : ExitStatus::not_as_expected;
  std::vector<Finished> all;
  std::size_t passed = 0;
  const std::size_t rows = rows_for_summary(command, *jobs);
  const bool is_list = count > 1 && !command.verbose && !command.trace;
  std::vector<std::shared_ptr<const MeasuredTable>> measured;
  reports::FileSummaries files(jobs->size(), rows);
  for (const Job& job : *jobs) {
    const auto index = static_cast<std::size_t>(&job - &jobs->front());
    RunCommand own = command;
    own.selection = job.narrow(command.selection);
    Outcome outcome =
        run_job(own, job, index, command.trace || command.log ? &printer : nullptr, *outputs);
    if (const auto failure = outputs->failure()) {
      return fail_with(error_text("--out: " + *failure), ExitStatus::own_failure);
    }
    for (const RunRecord& record : outcome.trials) {
      if (const Violation* const wrong = sim::input_error_of(record)) {
        return fail_with(error_text(sim::with_setup_cause(job.place() + ": " + wrong->says,
                                                          job.schedule(record.seed), record)));
      }
    }
    if (reports::worst_verdict(outcome.trials) == Verdict::pass) {
      ++passed;
    } else if (status == ExitStatus::as_expected) {
      status = ExitStatus::not_as_expected;
    }
    if (bisected) add_measured_to_bisect(job, outcome.trials, *bisected);
    if (outcome.stopped) status = std::max(status, *outcome.stopped);
    if (text) {
      if ((index != 0 && !is_list) || command.trace) print("\n");
      report_text(own, job, outcome, rows, is_list ? &files : nullptr);
    }
    status = std::max(status, report_cores(command, job, outcome.trials.front()));
    if (is_list && outcome.trials.front().measured != nullptr)
      measured.push_back(outcome.trials.front().measured);
    // Nothing of a run is kept that nobody will ask for.
    if (!command.json && command.outputs.all.empty()) continue;
    Finished& done = all.emplace_back();
    done.job = &job;
    if (!command.outputs.all.empty()) {
      done.text = plain_text(own, job, outcome);
      for (const RunRecord& record : outcome.trials) {
        done.commands.push_back(rerun_command(job.file, record.seed, own.selection));
      }
    }
    done.trials = std::move(outcome.trials);
  }
  if (command.json) {
    print(json_of(all));
  } else if (text && count > 1) {
    print_measured(measured);
    print_wrapped("\n" + reports::counted(count, has_incidents ? "scenario" : "file") + ": " +
                  std::to_string(passed) + " as expected, " + std::to_string(count - passed) +
                  " not" + (is_list ? ". Add -v for the full reports.\n" : "\n"));
    if (is_list && command.verify && status <= ExitStatus::not_as_expected) print_verified(false);
  }
  outputs->write(summary_formats(), FinishedFiles(all), {.job = std::nullopt});
  for (std::size_t i = 0; i < all.size(); ++i) {
    outputs->write(summary_formats(), FinishedFiles(&all[i], 1),
                   {.to_named_files = false, .job = i});
  }
  if (!outputs->finish()) return ExitStatus::own_failure;
  if (!bisected || status > ExitStatus::not_as_expected) return status;
  if (text) print_wrapped("\n" + bisected->says);
  return bisected->status;
}

FormatInfos all_formats() {
  return infos_of(picture_formats(), infos_of(history_formats(), infos_of(summary_formats())));
}

void complete_filter(Completion& line) {
  const std::string prefix = line.list_prefix();
  if (line.word.starts_with(prefix + "kind=")) return line.add(kind_names(), prefix + "kind=");
  for (const std::string& name : filter_names()) line.add(Words{name + "="}, prefix);
  if (line.word.empty()) complete_scenarios(line);  // `--trace FILE`
}

Flags declare_flags() {
  return selection_flags() +
         Flags{Flag{"--runs", "N",
                    "Run N seeds, and summarize them (default: the file's `trials`, or 1)"}
                   .with_alias("--test-count")} +
         in_group(
             FlagGroup::advanced,
             Flags{
                 seeds_flag(),
                 {"--verify", "", "Repeat the run in a second process and compare every event"},
                 Flag{"--verify-with", "PROGRAM",
                      "Verify against another build of rejoin or rejoin_digests"}
                     .completed_by(complete_files),
                 {"--bisect", "",
                  "Exit as `git bisect run` expects: 1 if a saved failure occurs, 0 if it does "
                  "not, "
                  "125 if that is unclear"},
                 Flag{"--trace", "[FILTER]",
                      "Print every event instead of the report. A filter is a comma-separated list "
                      "of node=, kind=, purpose=, key=, group= and plain words"}
                     .completed_by(complete_filter),
                 {"--from", "TIME", "Start the trace at this virtual time, such as 30s"},
                 {"--until", "TIME", "End the trace at this virtual time"},
                 Flag{"--keep-files", "DIR",
                      "Write the files of unmodified programs to DIR/NODE, as the run left them"}
                     .completed_by(complete_files),
                 Flag{"--core", "NODE@TIME",
                      "Write a core file of each process of that node to results/cores. TIME is a "
                      "virtual time, or `crash`"}
                     .repeatable(),
                 {"--live", "",
                  "Write the HTML report with the simulator in it, so that readers can change the "
                  "run"}}) +
         Flags{verbose_flag(), format_flag()} + output_flags(all_formats()) + maelstrom_log_flags();
}

// Returns the filter. In `--trace FILE` the word is a scenario, which is added to `files`.
std::optional<std::string> read_trace(Args& args, Words& files) {
  if (!args.has("--trace")) {
    args.forbid({"--from", "--until"}, "needs --trace", "add --trace");
    return std::nullopt;
  }
  const std::string word = args.text("--trace");
  if (word.ends_with(".yaml") || word.ends_with(".yml") ||
      (files.empty() && !sim::builtins_named(word).empty())) {
    files.push_back(word);
    return "";
  }
  return word == "true" ? "" : word;  // the parser's value for a bare flag
}

Action read_flags(Args& args) {
  Words files = args.all("FILE");
  const std::optional<std::string> trace = read_trace(args, files);
  RunCommand command{.selection = read_selection(args, files),
                     .bisect = args.has("--bisect"),
                     .verify = args.has("--verify") || !args.text("--verify-with").empty(),
                     .verify_with = args.text("--verify-with"),
                     .trace = trace,
                     .trace_from = args.virtual_time("--from", {}),
                     .trace_until = args.virtual_time("--until", kForever),
                     .json = args.choice("--format") == "json",
                     .live = args.has("--live"),
                     .outputs = read_outputs(args, all_formats(), args.has("--live")),
                     .verbose = args.has("--verbose"),
                     .keep_files = args.has("--keep-files")
                                       ? std::optional(args.text("--keep-files"))
                                       : std::nullopt,
                     .cores = args.all("--core"),
                     .log = read_maelstrom_log(args)};
  read_trials(args, command.selection);
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "run",
     .order = 10,
     .task = Task::replay,
     .usage = "FILE...",
     .summary = "Run scenarios and report violations",
     .details = "The report shows the violated invariants, the values that clients read, how long "
                "replicas were stale, and the cost of repair. The same file and seed give the same "
                "run on every machine.",
     .guide = "tutorial",
     .examples = {{"run t0-t5", "Node 3 crashes, misses 50 writes, rejoins and serves a read."},
                  {"run t0-t5 --sync rejoin-sync --no-expect --open",
                   "Run the same with repair, and open the report in a browser."}},
     .exits = {{ExitStatus::as_expected, "Every run met its expectations."},
               {ExitStatus::not_as_expected,
                "An invariant was violated, or an expectation was missed."},
               {ExitStatus::replays_differ, "Two runs of one seed differed (`--verify`)."},
               {ExitStatus::not_judged, "This commit cannot be tested (`--bisect`)."}},
     .paths = {kResultsPath},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "running"});

}  // namespace
}  // namespace rejoin::app::run_command
