// Reads `check` and `expect`.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/read/expect.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

template <auto Member>
Tree names_tree(const Expectation& expect) {
  Tree out = make_list({});
  for (const std::string& name : expect.*Member) out.items.push_back(make_scalar(name));
  return out;
}

std::vector<std::string> invariant_names_of(const Vocabulary& vocabulary) {
  std::vector<std::string> out;
  for (const auto& each : vocabulary.invariants) out.push_back(each.name);
  std::ranges::sort(out);
  return out;
}

Tree metrics_tree(const Expectation& expect) {
  Tree out = make_map({});
  for (const auto& [name, bound] : expect.metrics) {
    out.set(written_name(name), write_form(kBoundForm, bound));
  }
  return out;
}

void read_expected(ReadContext& in, const Entry& entry, Expectation& out) {
  const std::string key = normal_name(entry.key);
  (key == "violates" ? out.violates : out.vacuous) = read_invariants(in, entry.value, key);
}

void read_metrics(ReadContext& in, const Tree& metrics) {
  if (!want_map(in, metrics, "metrics")) return;
  for (const Entry& metric : metrics.entries) {
    if (is_ignored(metric.key)) continue;
    const std::optional<std::string> known = known_metric(in, metric.mark, metric.key);
    if (known) in.schedule.expect.metrics.insert_or_assign(*known, read_bound(in, metric));
  }
}

}  // namespace

// Names, and maps of one name and its parameters.
void read_check(ReadContext& in, const Tree& list) {
  Tree names = make_list({}, list.mark);
  for (const Tree& item : one_or_many(list)) {
    if (list.is_list() && item.is_scalar() && item.text == "none") continue;  // for a `pick`
    if (!item.is_map() || item.entries.size() != 1 || is_pick(item)) {
      names.items.push_back(item);
      continue;
    }
    const Entry& entry = item.entries[0];
    names.items.push_back(make_scalar(entry.key, entry.mark));
    const Vocabulary::Plugin* plugin = find_plugin(in.vocabulary.invariants, entry.key);
    if (plugin == nullptr) continue;  // told below
    const bool first_alone = !plugin->params.empty() && plugin->params.front().fallback.empty();
    Params params = read_params(in, entry.value, *plugin, entry.mark, first_alone);
    if (plugin->params.empty()) continue;
    if (!in.schedule.check_params.emplace(plugin->name, std::move(params)).second) {
      in.problems.add(entry.mark, "duplicate invariant `" + plugin->name + "`");
    }
  }
  const bool is_one = list.is_scalar() || list.is_list() || list.is_map();
  in.schedule.check = read_invariants(in, is_one ? names : list, "check");
  for (const std::string& name : in.schedule.check) {
    const Vocabulary::Plugin* plugin = find_plugin(in.vocabulary.invariants, name);
    if (plugin == nullptr || plugin->params.empty()) continue;
    if (in.schedule.check_params.contains(name)) continue;
    in.schedule.check_params.emplace(
        name, read_params(in, make_map({}, list.mark), *plugin, list.mark, false));
  }
}

std::vector<std::string> read_invariants(ReadContext& in, const Tree& list, std::string_view key) {
  std::vector<std::string> out;
  if (!list.is_list() && !list.is_scalar()) {
    wrong(in, list, key, "a list of invariants");
    return out;
  }
  for (const Tree& item : one_or_many(list)) {
    const Vocabulary::Plugin* plugin =
        item.is_scalar() ? find_plugin(in.vocabulary.invariants, item.text) : nullptr;
    // A fault that touches nothing is vacuous, too.
    if (plugin == nullptr && item.is_scalar() && key == "vacuous") {
      plugin = find_plugin(in.vocabulary.faults, item.text);
    }
    if (plugin != nullptr) {
      out.push_back(plugin->name);
    } else if (key == "vacuous" && (algo::count(gap_names(), item.text) != 0 ||
                                    algo::count(request_names(), item.text) != 0)) {
      out.push_back(item.text);
    } else if (item.is_scalar() && key == "vacuous") {
      std::vector<std::string> known = invariant_names_of(in.vocabulary);
      for (const auto& more : {names_of(in.vocabulary.faults), gap_names(), request_names()})
        known.insert(known.end(), more.begin(), more.end());
      report_unknown_plugin(in.vocabulary, "invariant", item.text, known);
      in.problems.add(item.mark, "unknown invariant, fault or gap `" + item.text + "`",
                      hint_for_name(item.text, known, "invariants"));
    } else if (item.is_scalar()) {
      const std::vector<std::string> known = invariant_names_of(in.vocabulary);
      report_unknown_plugin(in.vocabulary, "invariant", item.text, known);
      in.problems.add(item.mark, "unknown invariant `" + item.text + "`",
                      hint_for_name(item.text, known, "invariants"));
    } else {
      wrong(in, item, key, "names of invariants");
    }
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

const Form<Expectation> kExpectForm = {
    {"violates", "invariants", "Exactly these invariants must be violated", read_expected,
     names_tree<&Expectation::violates>},
    {"vacuous", "invariants-or-faults",
     "Accepted gaps: invariants that may check nothing, faults that may have no effect, kinds of "
     "operation that may never succeed, and codes of diagnoses",
     read_expected, names_tree<&Expectation::vacuous>},
    {"metrics", "metrics", "Exact values or bounds, by metric", by<read_metrics>, metrics_tree},
};

const Form<MetricBound> kBoundForm = {
    member<&MetricBound::at_least>("at-least", "figure", "Lower bound, inclusive"),
    member<&MetricBound::at_most>("at-most", "figure", "Upper bound, inclusive"),
    member<&MetricBound::equals>("equals", "figure", "Exact value"),
};

void read_expect(ReadContext& in, const Tree& expect) {
  if (want_map(in, expect, "expect"))
    read_form(in, expect, "`expect`", kExpectForm, in.schedule.expect);
}

std::optional<std::string> known_metric(ReadContext& in, const Mark& mark,
                                        const std::string& name) {
  const auto known = algo::find_if(in.vocabulary.metrics,
                                   [&](const std::string& each) { return same_name(each, name); });
  if (known != in.vocabulary.metrics.end()) return *known;
  in.problems.add(mark, "unknown metric `" + name + "`",
                  known_hint(name, in.vocabulary.metrics, "metrics"));
  return std::nullopt;
}

MetricBound read_bound(ReadContext& in, const Entry& entry) {
  MetricBound bound;
  bound.where = to_text(entry.mark);
  if (!entry.value.is_map()) {
    bound.equals = read_figure(in, entry.value, entry.key);
  } else {
    read_form(in, entry.value, "a bound", kBoundForm, bound);
    if (!bound.at_least && !bound.at_most && !bound.equals && in.problems.empty()) {
      wrong(in, entry.value, entry.key, "at-least, at-most or equals");
    }
    if (bound.at_least && bound.at_most && *bound.at_least > *bound.at_most) {
      in.problems.add(entry.mark, "no value of `" + entry.key + "` is both at least " +
                                      std::to_string(*bound.at_least) + " and at most " +
                                      std::to_string(*bound.at_most));
    }
  }
  return bound;
}

}  // namespace rejoin::sim
