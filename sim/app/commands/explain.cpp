// `rejoin explain FILE`: why a run fails.
#include "sim/explore/explain/explain.hpp"

#include <cstdio>
#include <filesystem>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "reports/explanation/explanation.hpp"
#include "reports/html/html.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/help/topics.hpp"
#include "sim/app/memory.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::app::explain_command {
namespace {

struct ExplainCommand {
  Selection selection{};
  std::string failure{};      // empty: the first that is not expected
  Words without{};            // labels of the faults that the counterfactual run omits
  std::uint32_t reseeds = 0;  // from each point
  std::uint32_t jobs = 1;
  bool json = false;
  OutRequests outputs{};
  bool verbose = false;
  std::optional<Duration> time_max{};
};

std::string arguments_of(const Job& job, const Selection& selection) {
  return shell_word(job.file) +
         (selection.seed ? " --seed " + std::to_string(job.first_seed) : "") +
         appended_flags(selection);
}

ExitStatus complain(const sim::NotExplained& error, const std::string& arguments) {
  const auto hint = [&error](const std::string& kind) {
    return error.known.empty() ? "it has no " + kind + " at all"
                               : hint_of(error.name, error.known, kind);
  };
  switch (error.why) {
    case sim::NotExplained::Why::no_such_failure:
      return fail_with(error_text("--failure: this run does not fail with `" + error.name + "`",
                                  hint("failures")));
    case sim::NotExplained::Why::no_such_fault:
      return fail_with(
          error_text("--without: the timeline has no fault with the label `" + error.name + "`",
                     hint("faults")));
    case sim::NotExplained::Why::replays_differ:
      return fail_with(
          error_text("two runs of this scenario differ, so changing it would prove nothing",
                     "rejoin run " + arguments + " --verify"),
          ExitStatus::replays_differ);
    case sim::NotExplained::Why::no_time:
      return fail_with(error_text("--max-time ended before the first run of the scenario did",
                                  "raise --max-time"));
    case sim::NotExplained::Why::no_process:
      break;
  }
  return fail_with(error_text("cannot start a process for the runs"), ExitStatus::own_failure);
}

struct Explained {
  const Explanation& explanation;
  reports::ExplanationOptions options;
};

const Formats<Explained> kFormats = {
    {{"text", "explanation.txt", "The full report"},
     [](auto& it) { return reports::explanation_text(it.explanation, it.options); }},
    {{"json", "explanation.json", "The same as --format json"},
     [](auto& it) { return reports::explanation_json(it.explanation, it.options); }},
    {{"html", "explanation.html", "A self-contained page"}, [](auto& it) {
       return reports::html_page(it.explanation.scenario + ", explained",
                                 reports::explanation_json(it.explanation, it.options));
     }}};

// False if something could not be written.
bool report(const ExplainCommand& command, const Explanation& explanation,
            const std::string& arguments, bool is_minimal, Outputs& outputs) {
  reports::ExplanationOptions options{
      .version = std::string(kVersion), .arguments = arguments, .is_minimal = is_minimal};
  outputs.write(kFormats, Explained{explanation, options});
  if (!outputs.takes_standard_output()) {
    options.width = report_width();
    options.colour = wants_colour();
    const auto text = command.verbose ? reports::explanation_text : reports::explanation_summary;
    print((command.json ? reports::explanation_json : text)(explanation, options));
  }
  return outputs.finish();
}

ExitStatus execute(const ExplainCommand& command) {
  const auto jobs = load_one_for_workers(command.selection);
  if (!jobs) return fail_with(jobs.error());
  auto outputs = Outputs::open(command.outputs, Inputs(*jobs), {.jobs = *jobs});
  if (!outputs) return fail_with(outputs.error());
  const Job& job = jobs->front();
  const std::string arguments = arguments_of(job, command.selection);
  const Interruptible interruptible;
  ProgressLine progress;
  const Schedule schedule = job.schedule(job.first_seed);
  const bool expectations = command.selection.expectations;
  const sim::Found found = sim::found_of(job.scenario);
  auto explanation = sim::explain_failure(
      schedule,
      {.failure = command.failure,
       .preferred = found.broke,
       .without = command.without,
       .weathers = command.reseeds,
       .jobs = jobs_that_fit(command.jobs, run_memory_bytes(schedule)),
       .run = {.expectations = expectations,
               .dispatch = guarded_dispatch(),
               .measurements = &job.scenario.measurements().all},
       .finish =
           [&](RunRecord& record) {
             found.put_first_in(record);
             if (job.trials == 1) add_measurements(job.scenario, schedule, expectations, record);
           },
       .stop = is_interrupted,
       .progress =
           [&progress](std::string_view doing, std::uint64_t runs) {
             progress.show(std::string(doing) + ": " + reports::counted(runs, "run") + " so far");
           },
       .on_cause =
           [&](const Explanation::Failure& failure, const std::string& cause) {
             if (command.json || outputs->takes_standard_output()) return;
             progress.clear();
             print_wrapped(printable(failure.name + " at " + to_seconds_text(failure.at) + ": " +
                                     failure.says) +
                           (cause.empty() ? "" : "\nWhy: " + printable(cause) + ".") +
                           "\nLooking for the faults that it needs. Ctrl-C prints what is known by "
                           "then.\n\n");
             std::fflush(stdout);
           },
       .time_max = command.time_max});
  progress.clear();
  if (!explanation) return complain(explanation.error(), arguments);
  if (job.trials > 1) {
    explanation->notes.push_back("The file has " + std::to_string(job.trials) +
                                 " trials, and this is only the first. --seed chooses another.");
  }
  if (!report(command, *explanation, arguments, sim::found_of(job.scenario).is_minimal, *outputs))
    return ExitStatus::own_failure;
  if (explanation->is_unknown && explanation->failures.size() <= 1)
    return ExitStatus::not_as_expected;
  return explanation->interrupted ? ExitStatus::interrupted : ExitStatus::as_expected;
}

void complete_subject(Completion& line) {
  complete_scenarios(line);
  for (const char* kind : {"invariants", "mechanisms", "faults", "fields"})
    line.add(listed_names(kind));
}

Flags declare_flags() {
  return selection_flags(
             file_argument("A scenario, or the name of an invariant, mechanism, fault or field")
                 .completed_by(complete_subject)) +
         Flags{Flag{"--failure", "INVARIANT",
                    "The failure to explain (default: the first that the file does not expect)"}
                   .completed_by(complete_listed("invariants")),
               Flag{"--reseeds", "N", "Try N reseeded runs from each point; 0 skips this analysis",
                    "100"}
                   .with_alias("--weathers"),
               Flag{"--without", "LABEL", "Omit this fault from the counterfactual run"}
                   .repeatable()
                   .in(FlagGroup::advanced),
               budget_flag(),
               jobs_flag(),
               format_flag()} +
         output_flags(infos_of(kFormats)) + Flags{verbose_flag()};
}

// Null if the word is a scenario. A file takes precedence over a name, and a name over a built-in
// scenario, because every fault has a scenario of the same name. Fields come last.
Action explain_name(Args& args, const std::string& word) {
  std::error_code error;
  if (word.find_first_of("/:") != word.npos || std::filesystem::is_regular_file(word, error))
    return {};
  if (!meanings_of(word).empty() ||
      (sim::builtins_named(word).empty() && !definition_of(word).empty())) {
    for (const Flag& flag : args.flags()) {
      if (flag.is_argument() || flag.name == "--verbose") continue;
      args.forbid({flag.name},
                  "applies to a scenario, but `" + word + "` is a name from `rejoin list`",
                  "drop the flag, or give the scenario with its directory, as in faults/crash");
    }
    require(Part::servers, "the meaning of `" + word + "`");
    return printing(definition_of(word));
  }
  if (word.find('.') != word.npos || !sim::builtins_named(word).empty()) return {};
  require(Part::servers, "the meaning of `" + word + "`");
  Words known;
  for (const auto& [kind, about] : listed_kinds()) {
    for (const auto& [name, help] : listed_names(kind)) known.push_back(name);
  }
  const std::string nearest = nearest_name(word, known);
  args.fail("there is no file, scenario, invariant, mechanism, fault or field `" + word + "`",
            (nearest.empty() ? "" : "did you mean `" + nearest + "`? ") +
                "`rejoin list --all` shows all names");
  return {};
}

Action read_flags(Args& args) {
  constexpr std::uint64_t kReseedsMax = 100'000;
  if (args.words().empty()) {
    args.fail("`rejoin explain` takes one scenario file or one name",
              "rejoin explain t0-t5, or rejoin explain no-stale-read");
  }
  // The selection would take the name of a mechanism for a misplaced value of --sync.
  const Words words = args.all("FILE");
  if (words.size() == 1 && !meanings_of(words.front()).empty()) {
    if (Action action = explain_name(args, words.front())) return action;
  }
  const Selection selection = read_selection(args, words);
  if (!args.error().empty()) return {};
  if (Action action = explain_name(args, selection.files.front())) return action;
  args.forbid_empty({"--failure", "--reseeds"});
  // The default budget would skip the reseeded runs that the user has asked for.
  std::optional<Duration> time_max = read_budget(args);
  if (!time_max && args.has("--reseeds") && args.text("--reseeds") != "0") time_max = kNoLimit;
  const ExplainCommand command{.selection = selection,
                               .failure = args.text("--failure"),
                               .without = args.all("--without"),
                               .reseeds = args.number<std::uint32_t>("--reseeds", 0, kReseedsMax),
                               .jobs = read_jobs(args),
                               .json = args.choice("--format") == "json",
                               .outputs = read_outputs(args, infos_of(kFormats)),
                               .verbose = args.has("--verbose"),
                               .time_max = time_max};
  // A word such as `network` is both a field and a built-in scenario. Without flags, it means both.
  std::error_code error;
  const bool is_bare = !std::filesystem::exists(selection.files.front(), error) &&
                       algo::none_of(args.flags(), [&args](const Flag& flag) {
                         return !flag.is_argument() && args.has(flag.name);
                       });
  return [command, field = is_bare ? meanings_of(selection.files.front(), true) : ""] {
    if (!field.empty()) print(field + "\nThe built-in scenario of that name:\n");
    return execute(command);
  };
}

const bool kRegistered = Commands::add(
    {.name = "explain",
     .order = 90,
     .task = Task::replay,
     .usage = "FILE | NAME",
     .summary = "Explain why a run fails",
     .details = "The scenario is rerun with one change at a time. The report shows which faults "
                "are necessary, the last point at which reseeding would have avoided the failure, "
                "the messages and writes that led to the violation, and a counterfactual run "
                "without the fault. This takes up to 40 runs for each of --reseeds.",
     .guide = "guides/fuzz",
     .examples = {{"explain t0-t5", "Explain why node-3 answers NOT FOUND."},
                  {"explain t0-t5 --failure replicas-converge --reseeds 10",
                   "Explain another failure, with fewer runs."},
                  {"explain no-stale-read", "Describe this invariant."}},
     .exits = {{ExitStatus::as_expected, "The failure was explained, or the run does not fail."},
               {ExitStatus::not_as_expected, "The verdict of the run is UNKNOWN."},
               {ExitStatus::bad_input, "Invalid input."},
               {ExitStatus::replays_differ, "Two runs of the scenario differ."},
               {ExitStatus::interrupted, "Interrupted; the finished parts were reported."}},
     .paths = {kResultsPath},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "explaining"});

}  // namespace
}  // namespace rejoin::app::explain_command
