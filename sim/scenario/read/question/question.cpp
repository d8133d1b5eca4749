// `goal`, `candidates` and `conditions`: the question that a file puts to `rejoin compare`.
#include "sim/scenario/read/question/question.hpp"
#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/merge/incidents.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/merge/system_value.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/on_disk.hpp"
#include "sim/scenario/parse/path.hpp"
#include "sim/scenario/read/expect.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/print.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {

namespace {

constexpr std::size_t kCandidatesMax = 64;

// A value as `--set` takes it.
std::string override_text(const Tree& value) {
  return value.is_scalar() && !value.quoted ? value.text : print_flow(value);
}

bool is_question_key(std::string_view path) {
  const std::string_view first = path.substr(0, path.find('.'));
  return algo::any_of(std::array{"goal", "candidates", "conditions", "incidents", "incident",
                                 "thresholds", "seed", "trials"},
                      [first](const char* key) { return same_name(first, key); });
}

// The override that makes a plugin's folder relative to the file. Otherwise it would be relative to
// the working directory, as for any override.
void add_folder(const std::string& path, const Tree& params, const Mark& mark,
                std::vector<Override>& out) {
  if (mark.source == nullptr || is_builtin(mark.source->file) ||
      mark.source->file.starts_with("--"))
    return;
  const Tree* const given = params.find("folder");
  const std::string folder = given == nullptr ? "." : given->text;
  Tree beside = make_scalar(file_beside(mark.source->file, folder));
  beside.quoted = true;
  if (normal_path(absolute_path(beside.text)) != normal_path(absolute_path(folder)))
    out.push_back({path + ".folder", override_text(beside)});
}

void add_folders(const Entry& setting, const Vocabulary& vocabulary, std::vector<Override>& out) {
  const auto has_folder = [](const auto& plugins, const Tree& named) {
    const auto* const plugin =
        named.entries.empty() ? nullptr : find_plugin(plugins, named.entries.front().key);
    return plugin != nullptr && find_named(plugin->params, "folder") != nullptr;
  };
  if (same_name(setting.key, "sync")) {
    for (const Tree& each : normal_sync(setting.value).items) {
      if (has_folder(vocabulary.mechanisms, each))
        add_folder("sync." + each.entries.front().key, each.entries.front().value, setting.mark,
                   out);
    }
  }
  if (!same_name(setting.key, "cluster.system")) return;
  const Tree system = flat_system(setting.value, vocabulary);
  // Files whose candidates name paths in the working directory keep their meaning.
  const auto names_local_file = [](const Entry& entry) {
    return algo::any_of(split_at(entry.value.text, " "), [](const std::string& word) {
      return !word.empty() && !word.starts_with('/') && is_on_disk(word);
    });
  };
  if (has_folder(vocabulary.systems, system) && algo::none_of(system.entries, names_local_file))
    add_folder("cluster.system", system, setting.mark, out);
}

// Null if there is none.
const Tree* first_pick(const Tree& tree) {
  if (is_pick(tree)) return &tree;
  for (const Entry& entry : tree.entries) {
    if (const Tree* const pick = first_pick(entry.value)) return pick;
  }
  return nullptr;
}

// `converged-after` stands for `converged-after-ns`.
std::optional<std::string> goal_metric(ReadContext& in, const Mark& mark, const std::string& name) {
  for (const std::string& known : in.vocabulary.metrics) {
    if (same_name(known, name + "-ns")) return known;
  }
  return known_metric(in, mark, name);
}

void read_minimize(ReadContext& in, const Entry& entry, Goal& out) {
  if (!entry.value.is_scalar()) return wrong(in, entry.value, entry.key, "the name of one metric");
  out.minimize = goal_metric(in, entry.value.mark, entry.value.text).value_or("");
  if (std::exchange(out.has_metric, true))
    in.problems.add(entry.mark, "a goal cannot have both `minimize` and `maximize`",
                    "put a limit on one of the metrics under `require`");
}

void read_maximize(ReadContext& in, const Entry& entry, Goal& out) {
  read_minimize(in, entry, out);
  out.maximizes = true;
}

void read_tolerated(ReadContext& in, const Entry& entry, Goal& out) {
  out.tolerate = read_invariants(in, entry.value, entry.key);
}

void check_unit(ReadContext& in, const Tree& value, const Entry& entry, const std::string& metric) {
  const std::string text = value.is_scalar() ? value.text : "";
  if (is_duration(metric)) {
    if (text != "0" && !parse_duration(text))
      wrong(in, value, entry.key, "a duration, such as 10m");
  } else if (unit_of(metric) == MetricUnit::bytes) {
    if (!parse_integer(text) && !parse_size(text))
      wrong(in, value, entry.key, "a size, such as 1GiB");
  } else if (!parse_integer(text)) {
    wrong(in, value, entry.key, "a whole number");
  }
}

void read_requirements(ReadContext& in, const Entry& entry, Goal& out) {
  if (!want_map(in, entry.value, entry.key)) return;
  for (const Entry& each : entry.value.entries) {
    if (is_ignored(each.key)) continue;
    const auto metric = goal_metric(in, each.mark, each.key);
    if (!metric) continue;
    if (*metric == "failed_operations") out.needs_same_service = false;
    algo::erase_if(out.require, [&](const Requirement& other) {
      return other.metric == *metric && other.is_default;
    });
    if (each.value.is_scalar() && each.value.text == "any") continue;
    const std::size_t before = in.problems.size();
    if (!each.value.is_map()) check_unit(in, each.value, each, *metric);
    for (const Entry& limit : each.value.entries) {
      if (find_named(kBoundForm, limit.key) != nullptr) check_unit(in, limit.value, each, *metric);
    }
    if (in.problems.size() != before) continue;
    MetricBound bound = read_bound(in, each);
    if (!each.value.is_map())
      std::swap(bound.equals, better_of(*metric) == Better::more ? bound.at_least : bound.at_most);
    if (bound.equals && (bound.at_least || bound.at_most)) {
      in.problems.add(each.mark, "`equals` cannot be combined with `at-least` or `at-most`");
    }
    out.require.push_back({.metric = *metric,
                           .at_least = bound.equals ? bound.equals : bound.at_least,
                           .at_most = bound.equals ? bound.equals : bound.at_most});
  }
}

void read_candidates(ReadContext& in, const Tree& map, ComparisonQuestion& out) {
  if (!map.is_map() || map.entries.empty() || map.entries.size() > kCandidatesMax) {
    return wrong(in, map, "candidates",
                 "a map of 1 to " + std::to_string(kCandidatesMax) +
                     " names to strategies: { hints: hinted-handoff }");
  }
  for (const Entry& entry : map.entries) {
    ComparisonQuestion::Candidate& candidate = out.candidates.emplace_back();
    candidate.name = entry.key;
    candidate.where = to_text(entry.mark);
    if (entry.value.is_scalar()) {
      candidate.overrides = {{.path = "sync", .value = entry.value.text}};
    } else if (!entry.value.is_map()) {
      wrong(in, entry.value, entry.key, "a strategy as --sync names it, or a map of settings");
    }
    for (const Entry& setting : entry.value.entries) {
      if (is_ignored(setting.key)) continue;
      if (is_question_key(setting.key)) {
        in.problems.add(setting.mark, "a candidate cannot set `" + setting.key + "`");
      }
      // `sync` resets its mechanisms' parameters, so it comes first wherever it is written.
      const bool is_sync = same_name(setting.key, "sync");
      candidate.overrides.insert(
          is_sync ? candidate.overrides.begin() : candidate.overrides.end(),
          {.path = is_sync ? "sync" : setting.key, .value = override_text(setting.value)});
      add_folders(setting, in.vocabulary, candidate.overrides);
    }
  }
}

void read_conditions(ReadContext& in, const Tree& map, ComparisonQuestion& out) {
  if (!want_map(in, map, "conditions")) return;
  for (const Entry& entry : map.entries) {
    const bool is_of_incident = normal_name(entry.key).starts_with("incidents.");
    if ((is_question_key(entry.key) && !is_of_incident) || same_name(entry.key, "sync")) {
      in.problems.add(entry.mark, "`" + entry.key + "` cannot be a condition",
                      "list strategies under `candidates`, and give seeds with --seeds");
    } else if (!entry.value.is_list() || entry.value.items.empty()) {
      wrong(in, entry.value, entry.key, "a list of values, such as [5m, 1h]");
    }
    ComparisonQuestion::Condition& condition = out.conditions.emplace_back();
    condition.path = entry.key;
    condition.where = to_text(entry.mark);
    for (const Tree& item : entry.value.items) {
      std::string text = override_text(item);
      if (algo::count(condition.values, text) != 0) {
        in.problems.add(item.mark, "`" + entry.key + "` has `" + text + "` twice");
      }
      condition.values.push_back(std::move(text));
    }
  }
}

}  // namespace

const Form<Goal> kGoalForm = {
    {"minimize", "goal-metric",
     "Metric whose lowest median wins (default: repair-bytes, or total-day-bytes if the candidates "
     "replicate differently)",
     read_minimize},
    {"maximize", "goal-metric", "Metric whose highest median wins, instead of `minimize`",
     read_maximize},
    {"tolerate", "invariants",
     "Invariants of `check` whose violation does not disqualify a candidate", read_tolerated},
    {"require", "requirements",
     "Bounds that must hold for every seed; a single value is an upper bound, or a lower one if "
     "more is better. They add to the "
     "defaults, no lost writes and convergence; `any` removes a default",
     read_requirements},
};

ComparisonQuestion read_question(ReadContext& in) {
  ComparisonQuestion out;
  if (const Tree* const goal = in.file.find("goal");
      goal != nullptr && want_map(in, *goal, "goal")) {
    if (const Tree* const pick = first_pick(*goal)) {
      in.problems.add(pick->mark, "`goal` cannot have a `pick`", "one goal applies to all seeds");
    } else {
      read_form(in, *goal, "`goal`", kGoalForm, out.goal);
    }
  }
  if (const Tree* const map = in.file.find("candidates")) read_candidates(in, *map, out);
  if (const Tree* const map = in.file.find("conditions")) read_conditions(in, *map, out);
  if (const Tree* const map = in.file.find("incidents")) {
    for (const Entry& each : map->entries) {
      if (!is_of_checkup(each)) out.incidents.push_back(each.key);
    }
  }
  out.goal.is_asked =
      in.file.find("goal") != nullptr || !out.candidates.empty() || !out.incidents.empty();
  return out;
}

}  // namespace rejoin::sim
