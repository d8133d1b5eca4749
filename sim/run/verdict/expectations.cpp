#include "sim/run/verdict/expectations.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/records/metrics.hpp"
#include "model/text/amounts.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

namespace {

std::string quantity(const std::string& name, std::int64_t value) {
  return is_duration(name) ? to_text(Duration(value)) : std::to_string(value);
}

std::string readable_quantity(const std::string& name, std::int64_t value) {
  if (is_duration(name)) return rounded_duration(Duration(value));
  if (unit_of(name) != MetricUnit::bytes || value < 0) return quantity(name, value);
  return rounded_size(static_cast<std::uint64_t>(value));
}

// Counts only grow, but the state of the stores can still improve.
bool may_reach(const std::string& metric, std::optional<std::int64_t> value, std::int64_t limit) {
  const auto spec = algo::find(metric_specs(), metric, &MetricSpec::name);
  return value < limit || (spec != metric_specs().end() && spec->of == MetricOf::stores);
}

void check_metrics(const Schedule& schedule, End end, RunRecord& record) {
  for (const auto& [name, bound] : schedule.expect.metrics) {
    const auto found = record.metrics.find(name);
    const std::optional<std::int64_t> value =
        found == record.metrics.end() ? std::nullopt : found->second;
    const auto miss = [&](std::string_view what, std::int64_t limit) {
      if ((end == End::recovering || end == End::cut_short) && may_reach(name, value, limit)) {
        record.scope.undecided.try_emplace(name, still_recovering(schedule));
        return;
      }
      const auto worded = [&](const auto& text) {
        return unmet::kMetric.with({name, value ? text(name, *value) : "unknown",
                                    std::string(what) + " " + text(name, limit)});
      };
      // The fields stay exact. So does the sentence, if rounding would hide the difference.
      Diagnosis missed = worded(quantity);
      if (!value || readable_quantity(name, *value) != readable_quantity(name, limit))
        missed.says = worded(readable_quantity).says;
      if (const auto& reasons = record.cost_details.unmeasured; reasons.contains(name))
        missed.says += " (" + reasons.at(name) + ")";
      record.add_unmet(std::move(missed));
    };
    if (bound.at_least && (!value || *value < *bound.at_least)) miss("at least", *bound.at_least);
    if (bound.at_most && (!value || *value > *bound.at_most)) miss("at most", *bound.at_most);
    if (bound.equals && (!value || *value != *bound.equals)) miss("exactly", *bound.equals);
  }
}

void check_steps(const Schedule& schedule, End end, RunRecord& record) {
  for (const Step& step : schedule.timeline) {
    const auto* operate = std::get_if<action::Operate>(&step.action);
    if (operate == nullptr || !operate->expect) continue;
    std::size_t wrong = 0;
    const Operation* first = nullptr;
    for (const Operation& operation : record.history) {
      if (operation.label != step.label || operation.result == *operate->expect) continue;
      if (!operation.returned && !has_finished(end)) continue;  // Its answer may be on the way.
      if (wrong++ == 0) first = &operation;
    }
    if (wrong == 0) continue;
    const std::string got = std::string(to_name(first->kind)) + " of " + first->key + " got " +
                            std::string(to_name(first->result)) +
                            (wrong > 1 ? " (and " + std::to_string(wrong - 1) + " more)" : "");
    Diagnosis missed = unmet::kStepResult.with({step.label, to_name(*operate->expect), got});
    missed.fields["key"] = first->key;
    record.add_unmet(std::move(missed));
  }
}

// `violates` is an exact set: what was expected and stayed away is a miss too.
void check_violations(const Schedule& schedule, RunRecord& record) {
  const TreeSet<std::string> expected(schedule.expect.violates.begin(),
                                      schedule.expect.violates.end());
  TreeSet<std::string> seen;
  for (Violation& violation : record.violations) {
    violation.expected = expected.contains(violation.invariant);
    seen.insert(violation.invariant);
  }
  for (const std::string& name : expected) {
    if (!seen.contains(name) && !record.scope.undecided.contains(name)) {
      record.add_unmet(unmet::kHeld.with({name}));
    }
  }
}

}  // namespace

VerdictScope::Gap still_recovering(const Schedule& schedule) {
  return {"settle-limit", "the cluster was still recovering after " +
                              to_text(schedule.limits.settle) + " (limits.settle)"};
}

void check_expectations(const Schedule& schedule, End end, RunRecord& record) {
  check_violations(schedule, record);
  check_metrics(schedule, end, record);
  check_steps(schedule, end, record);
}

namespace {

std::string_view why_unfired(const Trigger& trigger, const Schedule& schedule) {
  const auto* const when = std::get_if<trigger::When>(&trigger);
  if (when != nullptr && when->what == trigger::When::What::removed &&
      schedule.node.membership.remove_after == kNoLimit) {
    return "no member was removed, and membership.remove-after is never";
  }
  if (when != nullptr) return "its `when` condition never occurred";
  if (std::holds_alternative<trigger::Quiet>(trigger))
    return "the cluster was never quiet for that long";
  return "the previous step did not complete";
}

}  // namespace

// What the first of them waits for, and how much of the schedule was played without it: an edit
// of the code may have taken away what a saved schedule is anchored to.
void note_unfired(const Schedule& schedule, const std::vector<std::size_t>& unfired,
                  RunRecord& record) {
  const std::size_t all = schedule.timeline.size();
  for (const std::size_t step : unfired) {
    const Step& what = schedule.timeline[step];
    record.unfired.push_back(what.label);
    Diagnosis missed =
        unmet::kNeverFired.with({what.label, what.where.empty() ? "" : " (" + what.where + ")"});
    if (step == unfired.front()) {
      missed.says += ": " + std::string(why_unfired(what.trigger, schedule)) + "; " +
                     std::to_string(all - unfired.size()) + " of " + std::to_string(all) +
                     " steps were applied";
    }
    if (!schedule.expect.is_varied) {
      record.add_unmet(std::move(missed));
    } else if (step == unfired.front()) {
      record.warn({"variation-stalled", missed.says, {{"step", what.label}}});
    }
  }
}

void note_unfinished_steps(RunRecord& record) {
  for (const FaultRecord& fault : record.faults) {
    if (fault.unfinished.empty()) continue;
    const std::string says = fault.label + ": " + fault.unfinished;
    const Diagnosis::Fields fields = {
        {"step", fault.label}, {"fault", fault.fault}, {"why", fault.unfinished}};
    if (fault.may_miss) {
      record.warn({"optional-step-unfinished", says, fields});
    } else {
      record.warn({"step-unfinished", says, fields});
    }
  }
}

std::vector<std::string> reasons_for_vacuity(const Schedule& schedule, const RunRecord& record) {
  std::vector<std::string> out;
  const auto allowed = [&](const std::string& name) {
    return algo::count(schedule.expect.vacuous, name) != 0;
  };
  for (const std::string& name : required_invariants(schedule)) {
    if (!schedule.limits.promises && Invariants::find(name)->liveness) continue;  // not asked for
    const auto judged = record.judged.find(name);
    const bool never = judged == record.judged.end() || judged->second == 0;
    if (!never || allowed(name)) continue;
    const auto why = record.unjudged.find(name);
    const bool has_reason = why != record.unjudged.end() && !why->second.empty();

    out.push_back(name + " had nothing to check" + (has_reason ? " (" + why->second + ")" : ""));
  }
  return out;
}

}  // namespace rejoin::sim
