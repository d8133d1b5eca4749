// `rejoin compare`: several strategies on the same scenario, seeds and random delays.
#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/records/metrics.hpp"
#include "model/text/strings.hpp"
#include "reports/comparison/comparison.hpp"
#include "reports/html/html.hpp"
#include "reports/terminal/page.hpp"
#include "reports/terminal/screen.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/strategies.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/compare/command.hpp"
#include "sim/app/compare/forecast.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/baselines.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/app/search/compare_runs.hpp"
#include "sim/app/search/progress.hpp"
#include "sim/explore/compare/caveats/caveats.hpp"
#include "sim/explore/compare/compare.hpp"
#include "sim/explore/compare/mixed.hpp"
#include "sim/explore/compare/race.hpp"
#include "sim/explore/compare/ranking.hpp"
#include "sim/explore/compare/reasons/bottlenecks.hpp"

namespace rejoin::app::compare_command {
namespace {

struct Analysed {
  const ComparisonRecord& record;
  const reports::Analysis& analysis;
};

const Formats<Analysed> kFormats = {
    {{"text", "comparison.txt", "The full report"},
     [](auto& it) { return reports::comparison_text(it.record, it.analysis, {}); }},
    {{"json", "comparison.json", "The report as JSON"},
     [](auto& it) { return reports::comparison_json(it.record, it.analysis); }},
    {{"csv", "runs.csv", "Metrics, one row for each run"},
     [](auto& it) { return reports::comparison_csv(it.record); }},
    {{"markdown", "comparison.md", "Tables for a pull request"},
     [](auto& it) { return reports::comparison_markdown(it.record, it.analysis); }},
    {{"svg", "comparison.svg", "The charts"},
     [](auto& it) { return reports::comparison_svg(it.record, it.analysis); }},
    {{"html", "comparison.html", "A self-contained page"}, [](auto& it) {
       return reports::html_page(it.record.scenario + ": strategies compared",
                                 reports::comparison_page(it.record, it.analysis));
     }}};

bool is_repair_time(const std::string& metric) {
  return metric == "redundant_after_ns" || metric == "converged_after_ns";
}

// A candidate gets as much time to catch up as the goal allows.
Duration repair_limit(const Goal& goal) {
  Duration out{};
  for (const Requirement& each : goal.require) {
    if (is_repair_time(each.metric)) out = std::max(out, Duration(each.at_most.value_or(0)));
  }
  return out;
}

Duration pass_deadline(const Goal& goal) {
  return repair_limit(goal) == 0ns ? 24h : repair_limit(goal);
}

Duration repair_deadline(const Goal& goal) {
  constexpr Duration kWithoutLimit = 1h;
  const Duration limit = repair_limit(goal);
  return limit == 0ns && is_repair_time(goal.minimize) ? kWithoutLimit : limit;
}

bool needs_daily_costs(const ComparisonRecord& record) {
  const auto is_daily = [](const std::string& metric) {
    return metric.ends_with("_day_bytes") || metric == "outage_bytes";
  };
  return record.goal.is_asked || is_daily(record.goal.minimize) ||
         algo::any_of(record.metrics, is_daily) ||
         algo::any_of(record.thresholds, is_daily, &Threshold::metric);
}

sim::CompareOptions options_of(const ComparisonPlan& plan, const CompareCommand& command) {
  const std::uint64_t first = command.seeds.first;
  return {.seeds = plan.record.is_raced ? sim::SeedRange{first, first} : command.seeds,
          .jobs = plan.size.jobs,
          .run = {.expectations = false,
                  .dispatch = guarded_dispatch(),
                  .costs = true,
                  .repair_deadline = repair_deadline(plan.record.goal),
                  .extra_settle = plan.record.goal.is_asked ? 1h : 0h,
                  .pass_deadline = pass_deadline(plan.record.goal)},
          .interrupted = is_interrupted,
          .scale = plan.record.scale,
          .full_size_jobs = plan.size.full_size_jobs,
          .longest_run = plan.size.longest_run,
          .prices_passes = needs_daily_costs(plan.record),
          .goal = plan.record.goal};
}

void enter_runs(sim::Compared compared, ComparisonRecord& record) {
  record.runs = std::move(compared.runs);
  record.confirmations = std::move(compared.confirmations);
  record.seeds = compared.seeds;
  if (compared.interrupted) record.stopped = "interrupted";
  record.recommendations = sim::recommend(record);
}

std::vector<sim::CompareTask> next_ranking_tasks(const ComparisonPlan& plan) {
  std::vector<sim::CompareTask> tasks;
  if (plan.record.is_raced) tasks = sim::next_seeds(plan.record);
  if (tasks.empty() && plan.size.confirms) tasks = sim::next_confirmations(plan.record);
  return tasks.empty() ? sim::next_explanations(plan.record) : tasks;
}

// Fills in the record. Returns a status if the command cannot go on.
std::optional<ExitStatus> make_runs(ComparisonPlan& plan, const CompareCommand& command,
                                    RunSources& sources) {
  constexpr double kSaveEverySeconds = 10;
  ComparisonRecord& record = plan.record;
  Forecast forecast(plan, command);
  print_error(forecast.first_note());
  sim::FinishedRuns finished;
  sources.resume(finished);
  sim::CompareOptions options = options_of(plan, command);
  options.finished = &finished;
  options.on_timed = std::bind_front(&Forecast::on_timed, &forecast);
  ProgressLine progress;
  options.on_progress = [&, saved = progress_seconds()](const sim::CompareProgress& now) mutable {
    if (const std::string note = forecast.next_note(); !note.empty()) {
      progress.clear();
      print_error(note);
    }
    const std::string doing = now.is_full_size  ? "runs at full size"
                              : now.has_changes ? "reruns with other settings"
                              : now.has_hazards ? "runs of hazards"
                              : record.is_raced ? fmt::format("runs of round {}", now.round)
                                                : "runs";
    show_search(progress,
                {.doing = doing, .done = now.done, .all = now.all, .seconds = now.seconds});
    if (progress_seconds() < saved + kSaveEverySeconds) return;
    sources.save(finished);
    saved = progress_seconds();
  };
  options.next_round = [&, is_ranked = false](const sim::Compared& so_far) mutable {
    if (!is_ranked) {
      enter_runs(so_far, record);
      std::vector<sim::CompareTask> tasks = next_ranking_tasks(plan);
      forecast.on_ranked(finished);
      if (tasks.empty() && command.may_rerun) {
        sim::BottleneckSearch search =
            sim::find_bottlenecks(record, plan.scenarios, finished, plan.size.has_long_runs());
        record.reruns = std::move(search.found);
        tasks = std::move(search.tasks);
      }
      if (!tasks.empty() || !command.runs_hazards) return tasks;
      is_ranked = true;
    }
    sim::CaveatSearch search = sim::find_caveats(record, plan.scenarios, finished);
    record.caveats = std::move(search.found);
    return std::move(search.tasks);
  };
  std::optional<sim::MasterFailure> failure;
  if (command.spread) {
    options.elsewhere = [&](auto& tasks, sim::FinishedRuns& runs, const sim::GoesOn& goes_on) {
      failure = sources.run_on_backend(tasks, runs, goes_on);
      return !failure;
    };
  }
  sim::Compared compared = sim::compare(plan.scenarios, options);
  progress.clear();
  if (compared.interrupted || compared.no_more_workers) sources.save(finished);
  if (failure) {
    if (!failure->why.empty()) {
      print_error(error_text(
          failure->why, "finished runs are kept: fix the cause, and the same command resumes"));
    }
    return failure->refused ? ExitStatus::bad_input : ExitStatus::own_failure;
  }
  if (compared.no_more_workers) {
    return fail_with(error_text("cannot start a process for the runs"), ExitStatus::own_failure);
  }
  enter_runs(std::move(compared), record);
  return std::nullopt;
}

ExitStatus execute(const CompareCommand& given) {
  const auto completed = with_question(given);
  if (!completed) return fail_with(completed.error());
  const CompareCommand& command = *completed;
  auto plan = plan_comparison(command);
  if (!plan) return fail_with(plan.error());
  ComparisonRecord& record = plan->record;
  RunSources sources(command, *plan);
  if (!command.chunk.empty()) return sources.write_chunk(options_of(*plan, command));
  if (!command.baseline.empty()) {
    auto baseline = load_baseline(record, plan->identity, command.baseline);
    if (!baseline) return fail_with(baseline.error());
    record.baseline = *std::move(baseline);
  }
  Inputs inputs = sources.inputs();
  if (!command.save_baseline.empty()) {
    const auto wrong = prepare_baseline(record.scenario, command.save_baseline, inputs);
    if (wrong) return fail_with(*wrong);
  }
  // Only --save-baseline may replace the baseline.
  if (!command.baseline.empty())
    inputs.add_file(existing_baseline_path(record.scenario, command.baseline), "the baseline");
  auto opened = Outputs::open(command.outputs, inputs,
                              {.jobs = {{record.file, plan->scenarios.front().front()}}});
  if (!opened) return fail_with(opened.error());
  Outputs& outputs = *opened;

  const Interruptible interruptible;
  if (const auto failure = make_runs(*plan, command, sources)) return *failure;
  const bool is_stopped = !record.stopped.empty();
  if (record.seeds == 0) {
    return fail_with(error_text("interrupted before every strategy had finished the first seed",
                                "the same command resumes this comparison"),
                     ExitStatus::interrupted);
  }
  const reports::Analysis analysis = reports::analyse(record);
  if (!outputs.takes_standard_output()) {
    // Notes on results, the baseline and the browser may follow the report.
    const std::size_t room =
        reports::kScreenRows - std::min(error_lines() + 4, reports::kScreenRows);
    reports::ComparisonTextOptions text{.colour = wants_colour(), .width = report_width()};
    if (!command.verbose) text.max_lines = room;
    print(reports::comparison_text(record, analysis, text));
  }
  outputs.write(kFormats, Analysed{record, analysis});
  if (!outputs.finish()) return ExitStatus::own_failure;
  if (is_stopped) {
    print_error("note: the same command resumes this comparison\n");
    if (!command.save_baseline.empty()) print_error("no baseline was saved: interrupted\n");
    return ExitStatus::interrupted;
  }
  sources.discard();
  if (!command.save_baseline.empty()) {
    const auto wrong = save_baseline(record, plan->identity, command.save_baseline);
    if (wrong) return fail_with(*wrong, ExitStatus::own_failure);
  }
  return analysis.failed ? ExitStatus::not_as_expected : ExitStatus::as_expected;
}

void complete_baselines(Completion& line) {
  if (const auto scenario = scenario_on(line)) line.add(saved_baselines(scenario->name()));
}

Flags declare_flags() {
  const auto compared = [](Completion& line) { line.add(strategies_in(line.values["--sync"])); };
  return Flags{
             file_argument(),
             set_values_flag(),
             Flag{"--sync", "A,B+C,...",
                  "The strategies to compare: mechanisms, presets, or several joined by + "
                  "(default: the file's `candidates`)"}
                 .repeatable()
                 .completed_by(complete_strategies),
             Flag{"--system", "SYSTEM,...",
                  "Compare these systems: names, or scenario files that each have one; --sync adds "
                  "built-in strategies"}
                 .completed_by(complete_listed("systems")),
             Flag{"--vary", "PATH=A,B,...",
                  "Try each of these values; with several paths, every combination"}
                 .repeatable()
                 .completed_by(complete_settings),
             {"--runs", "N",
              "Run N seeds with each strategy; without it, a file with a `goal` or `candidates` "
              "runs only those that matter",
              "30"},
             Flag{"--seed", "N", "Start with this seed", "1"}.in(FlagGroup::advanced),
             seeds_flag(),
             jobs_flag(),
             Flag{"--reference", "A", "Show differences from this strategy (default: the first)"}
                 .completed_by(compared)
                 .in(FlagGroup::reports),
             Flag{
                 "--metrics", "A,B,...",
                 "Show these metrics instead of costs and wrong answers; see `rejoin list metrics`"}
                 .completed_by(complete_listed("metrics"))
                 .in(FlagGroup::reports),
             Flag{"--save-baseline", "NAME", "Save the results below results/baselines/"}
                 .completed_by(complete_baselines)
                 .in(FlagGroup::advanced),
             Flag{"--baseline", "NAME",
                  "Compare with saved results, and exit with 1 on a regression"}
                 .completed_by(complete_baselines)
                 .in(FlagGroup::advanced)} +
         Flags{verbose_flag(), format_flag()} + output_flags(infos_of(kFormats)) +
         spread_flags("runs", "100, or one for each core if they are long") +
         in_group(
             FlagGroup::advanced,
             Flags{
                 {"--no-confirm", "", "Do not run the winners of a scaled comparison at full size"},
                 {"--no-hazards", "",
                  "Do not test the winner against the standard hazards, in a short search, with "
                  "more data, or without tombstones"},
                 {"--no-reruns", "",
                  "Do not rerun the losers with other settings; their reasons then name no "
                  "setting"},
                 {"--restart", "", "Run everything again instead of resuming"}}) +
         Flags{Flag{"--chunk", "FILE", "Only write some runs to FILE, as the tasks of --on do"}
                   .completed_by(complete_files)
                   .in(FlagGroup::distributed)};
}

// Appends `item`, which is part of the flag's `value`, unless it is empty or a duplicate.
void add_once(Args& args, const std::string& flag, const std::string& value, std::string item,
              Words& items) {
  if (item.empty()) args.reject(flag, value, "has an empty item");
  if (algo::any_of(items, [&](auto& other) {
        return flag == "--sync" ? same_name(other, item) : other == item;
      })) {
    args.reject(flag, value, "has `" + item + "` twice");
  }
  items.push_back(std::move(item));
}

// Also accepts `A, B`, `A B` and `A + B`.
Words read_strategies(Args& args, const std::string& text) {
  constexpr std::size_t kStrategiesMax = 64;
  Words out;
  for (const std::string& part : split_list(text)) {
    const Words names = strategies_in(part);
    for (const std::string& name : names.empty() ? Words{""} : names) {
      if (out.size() == kStrategiesMax)
        args.fail(fmt::format("--sync: more than {} strategies at once", kStrategiesMax));
      if (args.error().empty()) add_once(args, "--sync", text, name, out);
    }
  }
  return out;
}

Words read_systems(Args& args) {
  Words out;
  for (const std::string& name : args.list("--system")) {
    add_once(args, "--system", args.text("--system"), std::string(trimmed(name, " ")), out);
  }
  return out;
}

std::vector<Vary> read_vary(Args& args) {
  std::vector<Vary> out;
  for (const std::string& word : args.all("--vary")) {
    const std::size_t equals = word.find('=');
    Vary vary{.path = word.substr(0, equals), .values = {}};
    if (equals == std::string::npos || equals == 0) {
      args.reject("--vary", word, "is not PATH=A,B", "as in --vary timeline.back.after=10s,1m");
    } else if (same_name(vary.path, "sync")) {
      args.reject("--vary", vary.path, "has a flag of its own", "--sync A,B");
    } else if (same_name(vary.path, "seed") || same_name(vary.path, "trials")) {
      args.reject("--vary", vary.path, "has a flag of its own", "--runs N, or --seeds A..B");
    } else if (const std::string section = normal_name(vary.path.substr(0, vary.path.find('.')));
               section == "goal" || section == "candidates" || section == "conditions" ||
               same_name(vary.path, "incidents")) {
      args.reject("--vary", vary.path, "is no setting of a run", "--set changes it");
    } else if (algo::any_of(out, [&](auto& other) { return same_name(other.path, vary.path); })) {
      args.reject("--vary", vary.path, "is varied twice");
    }
    for (const std::string& value : split_list(word.substr(equals + 1))) {
      add_once(args, "--vary", word, value, vary.values);
    }
    out.push_back(std::move(vary));
  }
  return out;
}

Words read_metrics(Args& args) {
  const Words known = names_of(metric_specs());
  Words out;
  for (const std::string& name : args.list("--metrics")) {
    const auto found = algo::find_if(
        known, [&](auto& each) { return same_name(each, name) || same_name(each, name + "_ns"); });
    if (found == known.end()) {
      args.fail("--metrics: there is no metric `" + name + "`", hint_of(name, known, "metrics"));
    } else if (algo::count(out, *found) == 0) {
      out.push_back(*found);
    }
  }
  return out;
}

// The name becomes that of a file.
std::string read_baseline_name(Args& args, const std::string& flag) {
  std::string name = args.text(flag);
  if (!name.empty() && plain_name(name) != name) {
    args.reject(flag, name, "is not a valid baseline name",
                "up to 100 letters, digits, `-`, `_` and `.`, not starting with `.`");
  }
  return name;
}

void read_subjects(Args& args, CompareCommand& command) {
  Words& files = command.selection.files;
  const Words strays = take_strategies(files, files.size() > 1);  // `--sync none merkle`
  check_file_count(args, files);
  Words words = args.all("--sync");
  words.insert(words.end(), strays.begin(), strays.end());
  std::erase(words, "");
  if (!args.text("--system").empty()) {
    command.flag = "--system";
    command.strategies = read_systems(args);
    if (!words.empty())
      sim::planning::mix_candidates(read_strategies(args, join(words, " ")), command);
  } else if (!words.empty()) {
    command.strategies = read_strategies(args, join(words, " "));
  } else {
    command.flag = "";  // the file decides
  }
}

Action read_flags(Args& args) {
  constexpr std::uint64_t kSeedsMax = 1'000'000;
  CompareCommand command;
  command.selection = {
      .files = args.all("FILE"), .overrides = read_overrides(args), .is_compared = true};
  command.vary = read_vary(args);
  command.seeds = read_seeds(args, args.seed("--seed"), kSeedsMax);
  command.jobs = read_jobs(args);
  command.reference = args.text("--reference");
  command.metrics = read_metrics(args);
  command.save_baseline = read_baseline_name(args, "--save-baseline");
  command.baseline = read_baseline_name(args, "--baseline");
  command.outputs = read_outputs_and_format(args, infos_of(kFormats));
  command.verbose = args.has("--verbose");
  read_subjects(args, command);
  args.forbid_empty({"--on", "--chunk", "--chunk-size", "--attempts", "--tasks"});
  command.needs_all_seeds = args.has("--seeds") || args.has("--runs") ||
                            !command.baseline.empty() || !command.save_baseline.empty();
  command.may_confirm = !args.has("--no-confirm");
  command.runs_hazards = !args.has("--no-hazards");
  command.may_rerun = !args.has("--no-reruns");
  command.restart = args.has("--restart");
  command.spread = read_spread(args, command.jobs);
  command.chunk = args.text("--chunk");
  if (!command.chunk.empty()) {
    args.forbid(
        {"--on", "--restart", "--format", "--out", "--open", "--baseline", "--save-baseline",
         "--reference", "--metrics", "--verbose", "--no-confirm", "--no-hazards", "--no-reruns"},
        "cannot be combined with --chunk, which only writes runs");
  }
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "compare",
     .order = 110,
     .task = Task::compare,
     .usage = "FILE",
     .summary = "Compare the cost and correctness of sync strategies",
     .details =
         "Every strategy gets the same faults, clients and delays, so differences are paired by "
         "seed and have 95% confidence intervals. The report recommends the strategy that best "
         "meets the file's `goal`, and says which standard hazards it does not survive. Violations "
         "that the file expects disqualify no strategy.",
     .guide = "guides/compare",
     .examples = {{"compare which-sync",
                   "Show which of the usual sync designs survive six common incidents."},
                  {"compare compare/outages",
                   "Recommend one of the file's candidates for each length of outage."},
                  {"compare compare/rejoin --sync none,rejoin-sync,merkle",
                   "Compare three strategies over 30 seeds."},
                  {"compare compare/rejoin --sync merkle,hinted-handoff+merkle --runs 100 --open",
                   "Measure whether hints help Merkle trees, and open the report in a browser."}},
     .exits = {{ExitStatus::as_expected, "Nothing failed."},
               {ExitStatus::not_as_expected,
                "A strategy violated its guarantee, a threshold was missed, a metric is worse than "
                "in the baseline, or the result is vacuous or undecided."},
               {ExitStatus::interrupted,
                "Interrupted; the results so far were reported, and the same command resumes."}},
     .paths = {kResultsPath,
               {"results/unfinished/", "The runs of comparisons that can be resumed."},
               {"results/baselines/SCENARIO/NAME.json", "The results of `--save-baseline NAME`."}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "comparing"});

}  // namespace
}  // namespace rejoin::app::compare_command
