// `rejoin run`: replays scenario files and reports what was seen.
#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/run/report.hpp"
#include "reports/terminal/page.hpp"
#include "reports/terminal/screen.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/maelstrom_flags.hpp"
#include "sim/app/cli/run_progress.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/cli/trace.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/parts.hpp"
#include "sim/app/runner/cures.hpp"
#include "sim/app/runner/next_commands.hpp"
#include "sim/app/runner/run_extension.hpp"
#include "sim/rerun/checked_run.hpp"
#include "sim/rerun/file_warnings.hpp"
#include "sim/rerun/run_causes.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/run/causes/values/value_tracer.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verdict/guarantees.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app::run_command {
namespace {

struct RunCommand {
  Selection selection{};
  std::optional<std::string> trace{};  // the filter, which may be empty
  MonotonicTime trace_from{};
  MonotonicTime trace_until = kForever;
  bool json = false;
  bool verbose = false;
  std::optional<TracePrinter::Log> log{};
  std::shared_ptr<RunExtension> extension;  // never null
};

struct Outcome {
  std::vector<RunRecord> trials;
  std::optional<ExitStatus> stopped;  // see RunExtension::end_trial
  std::optional<reports::SuggestedCure> cure;
  bool has_sought_cure = false;
};

RunRecord run_seed(const RunCommand& command, const Job& job, const Schedule& schedule,
                   TracePrinter* trace) {
  std::vector<sim::WrongRead> unexplained;
  sim::RunOptions options{.expectations = command.selection.expectations,
                          .trace = trace,
                          .dispatch = guarded_dispatch(),
                          .unexplained = &unexplained,
                          .measurements = &job.scenario.measurements().all,
                          .costs = true,
                          .incidents = job.trials == 1};
  command.extension->begin_trial(job, options);
  sim::ValueTracer tracer(trace == nullptr ? sim::ValueTracer::Listener()
                                           : std::bind_front(&TracePrinter::on_value, trace));
  tracer.attach(schedule, options);
  const auto start = std::chrono::steady_clock::now();
  const RunProgress progress(job.title() + ", seed " + std::to_string(schedule.seed),
                             trace != nullptr);
  RunRecord record = command.extension->run(schedule, options);
  record.wall_ns = (std::chrono::steady_clock::now() - start) / 1ns;
  tracer.add_to(record);
  options.observers.clear();
  sim::credit_samples(record);
  sim::explain(schedule, options, unexplained, record);
  return record;
}

void explain_trial(const RunCommand& command, const Job& job, RunRecord& record) {
  const Schedule schedule = job.schedule(record.seed);
  const auto measure = [&](RunRecord& each) {
    if (job.trials == 1)
      add_measurements(job.scenario, schedule, command.selection.expectations, each);
  };
  measure(record);
  // A trace is followed by the verdict alone.
  if (sim::input_error_of(record) != nullptr || (command.trace && !command.extension->writes_any()))
    return;
  sim::add_causes(schedule,
                  {.expectations = command.selection.expectations,
                   .dispatch = guarded_dispatch(),
                   .measurements = &job.scenario.measurements().all},
                  record, measure);
}

// Of several trials, the report explains the first that did not pass. SARIF has a result for each
// way of failing, and every trial has a page of its own.
bool needs_cause(const RunExtension& extension, const RunRecord& record,
                 TreeSet<std::vector<sim::Signature>>& explained) {
  if (record.verdict == Verdict::pass) return false;
  const bool is_new = explained.insert(sim::signatures_of(record)).second;
  return (is_new && (explained.size() == 1 || extension.writes("sarif"))) ||
         extension.writes("html");
}

// Adds what the scenario file knows and its schedule does not.
void add_origin(const Job& job, RunRecord& record) {
  record.file = job.file;
  record.scenario = job.title();
  sim::add_file_warnings(job.scenario, record);
}

// `index`: of the job among all of them.
Outcome run_job(const RunCommand& command, const Job& job, std::size_t index, TracePrinter* trace) {
  RunExtension& extension = *command.extension;
  Outcome out;
  TreeSet<std::vector<sim::Signature>> explained;
  // Measurements take tens of thousands of trials, and their summary needs little of each.
  const bool is_brief = !job.scenario.measurements().all.empty() && !command.verbose &&
                        !command.json && !extension.writes_any();
  for (std::uint32_t trial = 0; trial < job.trials; ++trial) {
    RunRecord record = run_seed(command, job, job.schedule(job.first_seed + trial), trace);
    add_origin(job, record);
    extension.recall_saved_failure(job, record);
    if (job.trials == 1 || needs_cause(extension, record, explained))
      explain_trial(command, job, record);
    if (const auto stopped = extension.end_trial(command.selection, job, index, record))
      out.stopped = stopped;
    if (extension.failure()) return out;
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
  if (job.trials > 1) {
    add_measurements(job.scenario, job.schedule(job.first_seed), command.selection.expectations,
                     out.trials);
  }
  return out;
}

// The rows of one screen that the notes and the other messages of this command leave free.
std::size_t rows_for_summary(const RunCommand& command, const std::vector<Job>& jobs) {
  TreeSet<std::string> notes;
  for (const Job& job : jobs)
    notes.insert(job.scenario.notes().begin(), job.scenario.notes().end());
  std::size_t taken = command.extension->rows_taken(jobs.size());
  if (jobs.size() > 1) taken += 2;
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
  if (!outcome.stopped) command.extension->print_verified(job.trials > 1);
}

// For files: without colours.
std::string plain_text(const RunCommand& command, const Job& job, Outcome& outcome) {
  reports::TextOptions options =
      text_options(command, job, outcome, command.extension->writes("text"));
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

// The runner alone would ignore these sections.
void require_parts_for(const Job& job) {
  if (job.scenario.has("found")) require(Part::search, "the saved failure " + job.file);
  if (!job.scenario.measurements().all.empty())
    require(Part::search, "the measurements of " + job.file);
}

ExitStatus execute(const RunCommand& command) {
  RunExtension& extension = *command.extension;
  const auto filter = TraceFilter::parse(command.trace.value_or(""));
  if (!filter) return fail_with(filter.error());
  auto jobs = load(command.selection);
  if (!jobs) return fail_with(jobs.error());
  for (const Job& job : *jobs) require_parts_for(job);
  if (const auto problem = trace_problem(command, *filter, *jobs)) return fail_with(*problem);
  const std::size_t count = jobs->size();
  const bool has_incidents =
      algo::any_of(*jobs, [](const Job& job) { return !job.incident.empty(); });
  if (const auto ended = extension.prepare(command.selection, *jobs)) return *ended;
  const bool text = !command.json && !extension.takes_standard_output();
  TracePrinter printer({.filter = *filter,
                        .from = command.trace_from,
                        .until = command.trace_until,
                        .to_stderr = !text || command.log.has_value(),
                        .log = command.log});
  ExitStatus status = jobs->size() == count ? ExitStatus::as_expected : ExitStatus::not_as_expected;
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
    Outcome outcome = run_job(own, job, index, command.trace || command.log ? &printer : nullptr);
    if (const auto failure = extension.failure()) {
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
    if (outcome.stopped) status = std::max(status, *outcome.stopped);
    if (text) {
      if ((index != 0 && !is_list) || command.trace) print("\n");
      report_text(own, job, outcome, rows, is_list ? &files : nullptr);
    }
    status = std::max(status, extension.end_job(job, outcome.trials));
    if (is_list && outcome.trials.front().measured != nullptr)
      measured.push_back(outcome.trials.front().measured);
    // Nothing of a run is kept that nobody will ask for.
    if (!command.json && !extension.writes_any()) continue;
    Finished& done = all.emplace_back();
    done.job = &job;
    if (extension.writes_any()) {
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
    if (is_list && status <= ExitStatus::not_as_expected) extension.print_verified(false);
  }
  return extension.end(all, status);
}

void complete_filter(Completion& line) {
  const std::string prefix = line.list_prefix();
  if (line.word.starts_with(prefix + "kind=")) return line.add(kind_names(), prefix + "kind=");
  for (const std::string& name : filter_names()) line.add(Words{name + "="}, prefix);
  if (line.word.empty()) complete_scenarios(line);  // `--trace FILE`
}

Flags declare_flags() {
  const Flags common =
      selection_flags() +
      Flags{Flag{"--runs", "N",
                 "Run N seeds, and summarize them (default: the file's `trials`, or 1)"}
                .with_alias("--test-count")} +
      in_group(FlagGroup::advanced,
               {seeds_flag(),
                Flag{"--trace", "[FILTER]",
                     "Print every event instead of the report. A filter is a comma-separated list "
                     "of node=, kind=, purpose=, key=, group= and plain words"}
                    .completed_by(complete_filter),
                {"--from", "TIME", "Start the trace at this virtual time, such as 30s"},
                {"--until", "TIME", "End the trace at this virtual time"}}) +
      Flags{verbose_flag(), format_flag()};
  return common + (has_part(Part::search) ? search_hooks("flags").run_flags() : Flags{}) +
         maelstrom_log_flags();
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
                     .trace = trace,
                     .trace_from = args.virtual_time("--from", {}),
                     .trace_until = args.virtual_time("--until", kForever),
                     .json = args.choice("--format") == "json",
                     .verbose = args.has("--verbose"),
                     .log = read_maelstrom_log(args),
                     .extension = has_part(Part::search)
                                      ? search_hooks("flags").read_run_flags(args)
                                      : std::make_shared<RunExtension>()};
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
