#include "sim/explore/compare/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <range/v3/view/zip.hpp>
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/words.hpp"
#include "reports/terminal/errors.hpp"
#include "sim/builtin/settings/doubts.hpp"
#include "sim/builtin/settings/unused.hpp"
#include "sim/explore/compare/glossary.hpp"
#include "sim/explore/compare/incidents.hpp"
#include "sim/explore/compare/mixed.hpp"
#include "sim/explore/compare/recovery.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/read/question/candidates.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim::planning {

namespace {

using reports::error_text;
using reports::hint_of;
using reports::replaced;

// What a value measures, so that costs can be fitted to it: nanoseconds, bytes, millionths, a
// count, or the keys of a range (key-1..key-100).
std::optional<double> size_of(const std::string& value) {
  if (const auto number = parse_integer(value)) return static_cast<double>(*number);
  if (const auto time = parse_duration(value)) return static_cast<double>(time->count());
  if (const auto size = parse_size(value)) return static_cast<double>(*size);
  if (const auto share = parse_share(value)) return static_cast<double>(share->ppm);
  const std::size_t dots = value.find("..");
  if (dots == std::string::npos) return std::nullopt;
  const auto number_at_end = [](std::string_view name) {
    const std::size_t from = name.find_last_not_of("0123456789") + 1;
    return parse_integer(name.substr(from));
  };
  const auto first = number_at_end(std::string_view(value).substr(0, dots));
  const auto last = number_at_end(std::string_view(value).substr(dots + 2));
  if (!first || !last || *last < *first) return std::nullopt;
  return static_cast<double>(*last - *first + 1);
}

// Complaints of many cells are told once each. An override is told as the flag that gave it.
class Complaints {
 public:
  // `cell` is its name; what does not say by which varied value it is wrong is told with it.
  void add(std::string text, const std::vector<Vary>& vary, const std::string& cell) {
    for (const Vary& each : vary) {
      text = replaced(text, "--set " + each.path + "=", "--vary " + each.path + "=");
    }
    text = replaced(text, "--set sync=", "--sync ");
    const std::string with = "with " + with_excerpts(cell) + ":\n";
    if (!vary.empty() && !text.starts_with("--vary ")) text = with + text;
    if (seen_.insert(text).second) text_ += text;
  }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  TreeSet<std::string> seen_;
  std::string text_;
};

// The file with that strategy, or that system.
Selection with_strategy(const CompareRequest& command, const std::string& strategy) {
  Selection out = command.selection;
  if (command.flag == "--sync") out.sync = strategy;
  if (command.flag == "--system") out.system = strategy;
  out.expectations = false;
  return out;
}

// A candidate's own settings come first, so that --set applies to every candidate.
Selection with_candidate(Selection selection, const CompareRequest& command, std::size_t strategy) {
  if (command.candidates.empty()) return selection;
  const std::vector<Override>& own = command.candidates[strategy].overrides;
  selection.overrides.insert(selection.overrides.begin(), own.begin(), own.end());
  return selection;
}

// Which strategies have the mechanism that a path is about: `sync.merkle.period` says something of
// those with merkle, and nothing of the others, which go without it.
class ComparedMechanisms {
 public:
  ComparedMechanisms(const CompareRequest& command, const Frontend& frontend) : command_(command) {
    for (const std::string& strategy : command.strategies) {
      TreeSet<std::string>& names = of_.emplace_back();
      Selection selection = in_first_incident(with_strategy(command, strategy), command);
      algo::erase_if(selection.overrides, [&](const Override& each) {
        return !about(each.path).empty() || !applies_to(command, of_.size() - 1, each.path);
      });
      // What is wrong with it is told when it is loaded with all that was asked for.
      const auto loaded = frontend.load(with_candidate(selection, command, of_.size() - 1));
      if (!loaded && wrong_.empty()) wrong_ = loaded.error();
      if (!loaded) continue;
      const auto schedule = loaded->scenario.materialise(command.seeds.first);
      if (!schedule) continue;
      if (needs_repair_measured(command, loaded->scenario, *schedule))
        measured_.insert(of_.size() - 1);
      for (const auto& each : schedule->node.sync.mechanisms) names.insert(normal_name(each.name));
    }
  }

  [[nodiscard]] bool takes(std::size_t strategy, const std::string& path) const {
    const std::string name = about(path);
    return name.empty() ? applies_to(command_, strategy, path) : of_[strategy].contains(name);
  }
  [[nodiscard]] bool measures_repair(std::size_t strategy) const {
    return measured_.contains(strategy);
  }

  // Text for standard error where no strategy takes it; empty where one does.
  [[nodiscard]] std::string wrong(std::string_view flag, const std::string& path) const {
    for (std::size_t s = 0; s < of_.size(); ++s) {
      if (takes(s, path)) return {};
    }
    if (!wrong_.empty()) return wrong_;  // one that cannot be loaded may be meant
    TreeSet<std::string> known;
    for (const TreeSet<std::string>& names : of_) known.insert(names.begin(), names.end());
    return error_text(std::string(flag) + " " + path +
                          ": none of the compared strategies has the mechanism `" + about(path) +
                          "`",
                      hint_of(about(path), {known.begin(), known.end()}, "mechanisms"));
  }

 private:
  // Empty: of none.
  static std::string about(const std::string& path) {
    const std::size_t dot = path.find('.');
    if (dot == std::string::npos || normal_name(path.substr(0, dot)) != "sync") return {};
    return normal_name(path.substr(dot + 1, path.find('.', dot + 1) - dot - 1));
  }

  const CompareRequest& command_;
  std::vector<TreeSet<std::string>> of_;  // by strategy
  std::string wrong_;                     // with the first that cannot be loaded
  TreeSet<std::size_t> measured_;
};

Selection selection_of(const CompareRequest& command, const ComparedMechanisms& mechanisms,
                       std::size_t strategy) {
  Selection out = with_strategy(command, command.strategies[strategy]);
  algo::erase_if(out.overrides,
                 [&](const Override& each) { return !mechanisms.takes(strategy, each.path); });
  if (mechanisms.measures_repair(strategy))
    out.overrides.push_back({"limits.measure-repair", "true"});
  return with_candidate(std::move(out), command, strategy);
}

// Whether such a run fits into memory depends on the scale, which is chosen later.
bool is_valid_long_run(const Scenario& scenario, std::uint64_t seed) {
  const auto schedule = scenario.materialise(seed);
  return schedule && complaints_about(*schedule).empty() && is_long_run(*schedule);
}

// Every strategy in every cell is a scenario that can be run: what is wrong with one of them is
// told before anything runs.
tl::expected<Scenarios, std::string> load_all(const CompareRequest& command,
                                              const ComparedMechanisms& mechanisms,
                                              const ComparisonRecord& record,
                                              const Frontend& frontend) {
  Scenarios out;
  Complaints wrong;
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    auto& cells = out.emplace_back();
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      Selection selection = selection_of(command, mechanisms, s);
      const std::vector<std::string> values = record.values_of(cell);
      for (const auto& [varied, value] : ranges::views::zip(record.vary, values)) {
        if (varied.is_had_by(s)) selection.overrides.push_back({varied.path, value});
      }
      auto loaded = frontend.load(selection);
      if (!loaded) {
        wrong.add(loaded.error(), command.vary, record.name_of(cell));
        continue;
      }
      const std::string problems = frontend.validate(loaded->scenario, record.first_seed);
      if (!problems.empty() && !is_valid_long_run(loaded->scenario, record.first_seed)) {
        const std::string subject = command.candidates.empty() ? record.flag : "candidate";
        const std::string what =
            subject.empty() ? "This scenario cannot be run:"
                            : fmt::format("This scenario cannot be run with {} {}:", subject,
                                          record.strategies[s]);
        wrong.add(what + "\n" + problems, command.vary, record.name_of(cell));
      }
      cells.push_back(std::move(loaded->scenario));
    }
  }
  if (!wrong.text().empty()) return tl::unexpected(wrong.text());
  return out;
}

// Once, for the first cell that has such a warning.
void warn_of_placement(const Scenarios& scenarios, const ComparisonRecord& record, Words& notes) {
  for (const auto& cells : scenarios) {
    for (std::size_t cell = 0; cell < cells.size(); ++cell) {
      const auto schedule = cells[cell].materialise(record.first_seed);
      const auto warning = schedule ? placement_warning(*schedule) : std::nullopt;
      if (!warning) continue;
      const std::string with = record.vary.empty() ? "" : "with " + record.name_of(cell) + ": ";
      notes.push_back("warning: " + with + *warning + "\n");
      return;
    }
  }
}

// A strategy that does not use a varied setting is one candidate, and not one for each value.
void mark_unused_settings(const Scenarios& scenarios, ComparisonRecord& record, Words& notes) {
  TreeMap<std::string, Words> unaffected;  // strategies, by path
  for (std::size_t s = 0; s < scenarios.size() && !record.vary.empty(); ++s) {
    std::vector<std::string> unused;
    TreeSet<std::string> kinds;
    for (const Scenario& cell : scenarios[s]) {
      const auto schedule = cell.materialise(record.first_seed);
      if (!schedule) continue;
      kinds.insert(schedule->node.replication.name);
      for (std::string& path : unused_settings(*schedule)) unused.push_back(std::move(path));
    }
    for (VariedPath& varied : record.vary) {
      const auto is_it = [&varied](const std::string& path) {
        return same_name(path, varied.path);
      };
      if (kinds.size() != 1 || algo::none_of(unused, is_it)) continue;
      // The values of other paths are conditions, and every candidate takes part in each.
      if (normal_name(varied.path).starts_with("fetch.")) varied.had_by[s] = false;
      unaffected[varied.path].push_back(record.strategies[s]);
    }
  }
  for (const auto& [path, names] : unaffected)
    notes.push_back(fmt::format("note: {} does not apply to {}\n", path, join(names)));
}

// Text for standard error if the goal tolerates an invariant that no run lists under `check`.
std::string tolerance_problem(const Scenarios& scenarios, const ComparisonRecord& record) {
  std::vector<std::string> unlisted = record.goal.tolerate;
  for (const auto& cells : scenarios) {
    for (const Scenario& cell : cells) {
      if (unlisted.empty()) return {};
      const auto schedule = cell.materialise(record.first_seed);
      if (!schedule) continue;
      for (const std::string& name : schedule->check) std::erase(unlisted, name);
    }
  }
  if (unlisted.empty()) return {};
  return error_text("goal.tolerate: `" + unlisted.front() + "` is not in `check`",
                    "add it to `check`, or remove it from goal.tolerate");
}

// Then repair traffic says little, because ordinary reads and writes differ in cost too.
bool replicate_differently(const Scenarios& scenarios, std::uint64_t seed) {
  TreeSet<std::string> kinds;
  TreeSet<std::uint32_t> copies;
  for (const auto& cells : scenarios) {
    for (const Scenario& each : cells) {
      const auto schedule = each.materialise(seed);
      if (!schedule || !capabilities_of(*schedule).has_node_options) return false;
      kinds.insert(schedule->node.replication.name);
      // Between cells, this is a condition.
      if (&each == &cells.front()) copies.insert(schedule->node.partitioning.replication);
    }
  }
  return kinds.size() > 1 || copies.size() > 1;
}

// A step that writes this many keys stands for a data set.
void note_small_values(const Scenario& scenario, std::uint64_t seed, Words& notes) {
  constexpr std::size_t kDataSetKeys = 5'000;
  const auto schedule = scenario.materialise(seed);
  if (!schedule || !schedule->preload.empty() || !capabilities_of(*schedule).has_node_options)
    return;
  for (const Step& step : schedule->timeline) {
    const auto* const load = std::get_if<action::Operate>(&step.action);
    if (load == nullptr || load->kind != OperationKind::write || load->keys.size() < kDataSetKeys ||
        load->value_bytes != 0)
      continue;
    notes.push_back(
        "note: `write` stores values of a few bytes, which favours full copies; `value-size` sets "
        "their size\n");
    return;
  }
}

std::vector<VariedPath> vary_of(const CompareRequest& command,
                                const ComparedMechanisms& mechanisms) {
  std::vector<VariedPath> out;
  for (const Vary& each : command.vary) {
    VariedPath& path = out.emplace_back();
    path.path = each.path;
    path.values = each.values;
    path.is_from_file = each.is_from_file;
    for (const std::string& value : each.values) path.sizes.push_back(size_of(value));
    for (std::size_t s = 0; s < command.strategies.size(); ++s) {
      path.had_by.push_back(mechanisms.takes(s, each.path));
    }
  }
  return out;
}

// The file's own strategy or system, without the settings that are varied.
std::string strategy_of(const Schedule& schedule, const std::vector<Vary>& vary) {
  Schedule fixed = schedule;
  algo::erase_if(fixed.cluster.system.settings, [&vary](const auto& setting) {
    return algo::any_of(vary, [&setting](const Vary& each) {
      return each.path.ends_with(".settings." + setting.first);
    });
  });
  const std::string words = system_of(fixed)->title();
  return words.empty() ? sync_of(schedule) : words;
}

// A description is true of one strategy at most, so it names the file's own.
std::string about_of(const LoadedFile& base, const Schedule& schedule) {
  const bool is_built_in = capabilities_of(schedule).has_node_options;
  if (!is_built_in || schedule.about.empty() || base.scenario.has("candidates") ||
      !base.scenario.is_as_described())
    return schedule.about;
  return "Scenario description (written for " + sync_of(schedule) + "): " + schedule.about;
}

// Parameters of mechanisms are left out, because the file's own strategy may not have them.
tl::expected<LoadedFile, std::string> load_without_strategy(Selection selection,
                                                            const Frontend& frontend) {
  selection.expectations = false;
  algo::erase_if(selection.overrides,
                 [](const Override& each) { return normal_name(each.path).starts_with("sync."); });
  return frontend.load(selection);
}

// Overrides may name a step that only the incidents have, or a setting of a system that only a
// candidate has.
tl::expected<LoadedFile, std::string> load_base(const CompareRequest& command,
                                                const Frontend& frontend) {
  Selection selection = in_first_incident(command.selection, command);
  const auto loaded = load_without_strategy(selection, frontend);
  if (loaded || (command.flag != "--system" && command.mixed_flags.empty())) return loaded;
  algo::erase_if(selection.overrides, [](const Override& each) {
    return normal_name(each.path).starts_with("cluster.system.");
  });
  return load_without_strategy(selection, frontend);
}

// The scenario in each incident of the file, including those that --vary leaves out.
std::vector<Scenario> in_each_incident(const CompareRequest& command,
                                       const ComparedMechanisms& mechanisms,
                                       const Frontend& frontend) {
  std::vector<Scenario> out;
  if (incidents_of(command) == nullptr) return out;
  CompareRequest whole{.selection = command.selection};
  add_incidents(whole, frontend);
  for (const std::string& name : incidents_of(whole.vary.empty() ? command : whole)->values) {
    // An incident may be valid only with a strategy, as one with a `repair` step is.
    for (Selection selection : {command.selection, selection_of(command, mechanisms, 0)}) {
      selection.overrides.push_back({kIncidentPath, name});
      if (const auto loaded = load_without_strategy(selection, frontend)) {
        out.push_back(loaded->scenario);
        break;
      }
    }
  }
  return out;
}

// The plan without its scenarios.
tl::expected<Plan, std::string> begin_plan(const CompareRequest& command,
                                           const ComparedMechanisms& mechanisms,
                                           const Frontend& frontend) {
  std::string wrong;
  const auto complain = [&wrong](const std::string& text) {
    if (wrong.find(text) == std::string::npos) wrong += text;
  };
  for (const Override& each : command.selection.overrides) {
    complain(mechanisms.wrong("--set", each.path));
  }
  for (const Vary& each : command.vary) {
    complain(mechanisms.wrong(each.is_from_file ? "condition" : "--vary", each.path));
  }
  if (!wrong.empty()) return tl::unexpected(wrong);
  auto loaded = load_without_strategy(command.selection, frontend);
  if (!loaded) loaded = load_base(command, frontend);
  if (!loaded) return tl::unexpected(loaded.error());
  const LoadedFile& base = *loaded;
  const auto schedule = base.scenario.materialise(command.seeds.first);
  const bool runs_own_system = schedule && !capabilities_of(*schedule).has_node_options;
  if (command.flag == "--sync" && runs_own_system) {
    return tl::unexpected(error_text(
        "--sync compares strategies of the built-in node, but " + base.file +
            " runs another system",
        "name that system with --system too, or use --vary cluster.system.settings.NAME=A,B"));
  }
  ComparisonRecord out;
  out.scenario = base.scenario.name();
  out.file = base.file;
  if (schedule) out.about = about_of(base, *schedule);
  out.strategies = command.strategies;
  out.flag = command.flag;
  if (out.flag.empty() && command.candidates.empty())
    out.strategies = {schedule ? strategy_of(*schedule, command.vary) : "the file"};
  const bool has_only_systems = !command.mixed_flags.empty() && command.is_external.empty();
  if (runs_own_system || has_only_systems || out.flag == "--system") out.subject = "system";
  for (std::size_t i = 0; i < out.strategies.size(); ++i) {
    if (same_name(out.strategies[i], command.reference)) out.reference = i;
    Selection of_strategy = selection_of(command, mechanisms, i);
    of_strategy.sync.reset();
    of_strategy.system.reset();
    out.flags.push_back(frontend.flags(of_strategy));
  }
  if (command.flag.empty() && command.mixed_flags.empty()) {
    for (const auto& candidate : base.scenario.question().candidates) {
      auto& settings = out.candidate_settings.emplace_back();
      for (const Override& each : candidate.overrides) settings.push_back({each.path, each.value});
    }
  }
  out.all_flags = command.mixed_flags + frontend.flags(command.selection);
  out.vary = vary_of(command, mechanisms);
  out.first_seed = command.seeds.first;
  out.seeds_asked = command.seeds.count();
  out.thresholds = base.scenario.thresholds();
  out.goal = base.scenario.question().goal;
  out.goal.is_asked |= incidents_of(command) != nullptr;
  // Thresholds need every seed of every strategy.
  out.is_raced = out.goal.is_asked && !command.needs_all_seeds && out.thresholds.empty();
  out.settings = base.scenario.resolved();
  for (const MetricSpec& spec : metric_specs()) {
    out.help.emplace(spec.name, spec.help);
  }
  out.metrics = command.metrics;
  return Plan{.record = std::move(out),
              .base = base,
              .incidents = in_each_incident(command, mechanisms, frontend)};
}

// Text for standard error if a setting would erase what tells the strategies apart.
std::string overlap_problem(const CompareRequest& command) {
  const auto setters = [&command](const std::string& path) {
    Words names;
    for (const auto& candidate : command.candidates) {
      const auto is_it = [&](const Override& each) {
        return same_name(each.path, path) && each.value != kUnset;
      };
      if (algo::any_of(candidate.overrides, is_it)) names.push_back(candidate.name);
    }
    return names;
  };
  for (const Override& each : command.selection.overrides) {
    if (same_name(each.path, kIncidentPath) && incidents_of(command) != nullptr)
      return error_text("`incident` is both set and varied", "use only --set or only --vary");
    const bool replaces_all = command.flag == "--sync" || !command.candidates.empty();
    if ((replaces_all && same_name(each.path, "sync")) || setters(each.path).size() > 1) {
      return error_text("--set " + each.path + " would replace what is being compared",
                        "name the strategies with --sync A,B, or change `candidates`");
    }
  }
  for (const Vary& each : command.vary) {
    const Words names = setters(each.path);
    if (names.empty()) continue;
    return error_text(
        fmt::format("`{}` is varied, but the candidate `{}` sets it", each.path, names.front()),
        "remove it from the candidate, or do not vary it");
  }
  return {};
}

// Text for standard error; empty if the command can run.
std::string command_problem(const CompareRequest& command) {
  constexpr std::uint64_t kCellsMax = 10'000;
  constexpr std::uint64_t kRunsMax = 10'000'000;
  std::uint64_t cells = 1;
  for (const Vary& each : command.vary) cells = std::min(cells * each.values.size(), kCellsMax + 1);
  if (cells > kCellsMax || cells * command.seeds.count() * command.strategies.size() > kRunsMax) {
    return error_text(
        fmt::format("this takes more than {} runs, or {} configurations", kRunsMax, kCellsMax),
        "give --vary fewer values, or run fewer seeds");
  }
  if (std::string problem = overlap_problem(command); !problem.empty()) return problem;
  const auto is_reference = [&](auto& name) { return same_name(name, command.reference); };
  if (command.reference.empty() || algo::any_of(command.strategies, is_reference)) return {};
  return error_text("--reference: `" + command.reference + "` is not compared",
                    hint_of(command.reference, command.strategies, "strategies"));
}

// The command that works, if all that some strategies lack is versions.
std::string versions_hint(CompareRequest command, const Frontend& frontend) {
  if (command.flag != "--sync") return {};
  algo::erase_if(command.selection.overrides,
                 [](const Override& each) { return same_name(each.path, "versions"); });
  command.selection.overrides.push_back(simplest_versions());
  const ComparedMechanisms mechanisms(command, frontend);
  auto plan = begin_plan(command, mechanisms, frontend);
  if (!plan || !load_all(command, mechanisms, plan->record, frontend)) return {};
  plan->record.seeds = plan->record.seeds_asked;
  return "  hint: give all strategies versions: " + reports::compare_command(plan->record) + "\n";
}

}  // namespace

tl::expected<CompareRequest, std::string> with_question(CompareRequest command,
                                                        const Frontend& frontend) {
  add_variants(command, frontend);
  add_incidents(command, frontend);
  const auto loaded = load_base(command, frontend);
  if (!loaded) return tl::unexpected(loaded.error());
  const ComparisonQuestion& question = loaded->scenario.question();
  use_sketches(question.candidates, command);
  for (const ComparisonQuestion::Condition& condition : question.conditions) {
    const auto is_it = [&](const auto& each) { return same_name(each.path, condition.path); };
    if (algo::any_of(command.vary, is_it) || algo::any_of(command.selection.overrides, is_it)) {
      continue;
    }
    command.vary.push_back(
        {.path = condition.path, .values = condition.values, .is_from_file = true});
  }
  for (const std::string& path : Words{std::string(kCandidatePath), kHazardPath}) {
    const auto selects = [&path](const auto& each) { return same_name(each.path, path); };
    if (algo::none_of(command.selection.overrides, selects) && algo::none_of(command.vary, selects))
      continue;
    return tl::unexpected(error_text(
        fmt::format("`rejoin compare` runs all {0}s, so it cannot set or vary `{0}`", path),
        "--set " + path + "=NAME is for `rejoin run`, `fuzz` and `explain`"));
  }
  if (command.strategies.empty()) command.candidates = question.candidates;
  if (!command.candidates.empty()) {
    // A candidate's settings come before --set, so they can remove only what the file has.
    const auto plain = frontend.load({.files = command.selection.files, .is_compared = true});
    command.is_external =
        separate_settings((plain ? plain : loaded)->scenario.tree(), command.candidates);
  }
  if (!command.strategies.empty()) {
    // A parameter of the file's own mechanisms goes with them.
    const ComparedMechanisms mechanisms(command, frontend);
    algo::erase_if(command.vary, [&](const Vary& each) {
      return each.is_from_file && !mechanisms.wrong("condition", each.path).empty();
    });
  } else {
    for (const auto& each : question.candidates) command.strategies.push_back(each.name);
  }
  if (command.strategies.empty()) {
    if (command.vary.empty()) {
      return tl::unexpected(error_text(
          "`rejoin compare` needs --sync, --system or --vary, or a file with `candidates`",
          "as in --sync none,rejoin-sync,hinted-handoff+merkle"));
    }
    command.strategies = {""};  // the file's own
  }
  if (std::string problem = command_problem(command); !problem.empty()) {
    return tl::unexpected(std::move(problem));
  }
  return command;
}

tl::expected<Plan, std::string> plan_comparison(const CompareRequest& command,
                                                const Frontend& frontend) {
  const ComparedMechanisms mechanisms(command, frontend);
  auto plan = begin_plan(command, mechanisms, frontend);
  if (!plan) return plan;
  auto scenarios = load_all(command, mechanisms, plan->record, frontend);
  if (!scenarios) return tl::unexpected(scenarios.error() + versions_hint(command, frontend));
  if (std::string problem = tolerance_problem(*scenarios, plan->record); !problem.empty())
    return tl::unexpected(std::move(problem));
  warn_of_placement(*scenarios, plan->record, plan->notes);
  mark_unused_settings(*scenarios, plan->record, plan->notes);
  note_small_values(scenarios->front().front(), plan->record.first_seed, plan->notes);
  if (Goal& goal = plan->record.goal;
      !goal.has_metric && replicate_differently(*scenarios, plan->record.first_seed))
    goal.minimize = "total_day_bytes";
  plan->scenarios = *std::move(scenarios);
  rank_by_recovery(*plan);
  add_glossary(*plan);
  return plan;
}

tl::expected<ComparisonSize, std::string> choose_size(Plan& plan, const Resources& resources) {
  const auto size = size_comparison(plan.scenarios, plan.record, resources);
  if (!size) {
    const Complaint& wrong = size.error();
    return tl::unexpected(
        to_text(plan.scenarios.front().front().at(wrong.where, wrong.what, wrong.allowed)));
  }
  plan.record.scale = size->scale;
  plan.record.distortion = size->distortion;
  for (std::string& flags : plan.record.flags) {
    if (size->is_scale_chosen) flags += fmt::format(" --set preload.scale={}", size->scale);
  }
  return *size;
}

}  // namespace rejoin::sim::planning
