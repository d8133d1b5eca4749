#include "reports/comparison/candidate.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/params.hpp"
#include "reports/comparison/parts.hpp"

namespace rejoin::reports {

const ComparedRun& typical_run(const ComparisonRecord& record, const RankedCandidate& result) {
  const auto runs = runs_of(record, result.strategy, result.cell);
  const auto run = algo::find_if(runs, [&](const ComparedRun& each) {
    return ranked_value(each, record.goal.minimize) == result.cost;
  });
  return run == runs.end() ? runs.front() : *run;
}

std::optional<std::int64_t> ranked_value(const ComparedRun& run, const std::string& metric) {
  static_assert(kNever == Duration::max().count());
  if (run.worst_phase.contains(metric)) return run.worst_phase.at(metric).value;
  const auto& latencies = run.details.latencies_with_failures;
  if (latencies.contains(metric)) return latencies.at(metric);
  const std::optional<std::int64_t> value = metric_of(run, metric);
  if (!value || metric != "failed_operations") return value;
  // Those that fail are among those that were due.
  return std::max(
      *value, std::min(run.details.held_up_operations, metric_of(run, "operations").value_or(0)));
}

std::optional<std::int64_t> mean_of(const MetricValues& values) {
  __int128 sum = 0;
  for (const std::optional<std::int64_t>& value : values) {
    if (!value || *value == kNever) return value;
    sum += *value;
  }
  return static_cast<std::int64_t>(sum / std::ssize(values));
}

std::optional<std::int64_t> typical_value(const ComparisonRecord& record,
                                          const RankedCandidate& candidate,
                                          const std::string& metric) {
  MetricValues values;
  for (const RankedCandidate& part : candidate.parts())
    values.push_back(metric_of(typical_run(record, part), metric));
  return mean_of(values);
}

std::optional<std::int64_t> paired_mean(const ComparisonRecord& record,
                                        const RankedCandidate& candidate,
                                        const std::string& metric) {
  MetricValues values;
  for (const RankedCandidate& part : candidate.parts()) {
    for (const ComparedRun& run :
         runs_of(record, part.strategy, part.cell).first(candidate.common_seeds))
      values.push_back(metric_of(run, metric));
  }
  return mean_of(values);
}

Ledger paired_ledger(const ComparisonRecord& record, const RankedCandidate& candidate) {
  const std::string metric = ledger_metric(record);
  Ledger sum;
  for (const RankedCandidate& part : candidate.parts()) {
    for (const ComparedRun& run :
         runs_of(record, part.strategy, part.cell).first(candidate.common_seeds)) {
      if (run.details.ledgers.contains(metric))
        sum = sum + run.details.ledgers.at(metric).scaled_to(metric_of(run, metric).value_or(0));
    }
  }
  return sum;
}

std::string ledger_metric(const ComparisonRecord& record) {
  const auto has_it = [&record](const ComparedRun& run) {
    return run.details.ledgers.contains(record.goal.minimize);
  };
  return algo::any_of(record.runs, has_it) ? record.goal.minimize : "repair_bytes";
}

std::optional<Ledger> ledger_of(const ComparisonRecord& record, const RankedCandidate& candidate) {
  const std::string metric = ledger_metric(record);
  Ledger sum;
  for (const RankedCandidate& part : candidate.parts()) {
    const ComparedRun& run = typical_run(record, part);
    const std::optional<std::int64_t> bytes = metric_of(run, metric);
    if (!bytes || !run.details.ledgers.contains(metric)) return std::nullopt;
    sum = sum + run.details.ledgers.at(metric).scaled_to(*bytes);
  }
  return sum.scaled_to(sum.total() / std::ssize(candidate.parts()));
}

const TimeSplit* time_split_of(const ComparedRun& run, const std::string& metric) {
  if (const auto worst = run.worst_phase.find(metric); worst != run.worst_phase.end()) {
    const std::optional<TimeSplit>& split = worst->second.split;
    return split ? &*split : nullptr;
  }
  const auto found = run.time_splits.find(metric);
  return found == run.time_splits.end() ? nullptr : &found->second;
}

std::string split_metric(const Goal& goal) {
  if (is_repair_time(goal.minimize)) return goal.minimize;
  for (const Requirement& each : goal.require) {
    if (!each.is_default && is_repair_time(each.metric)) return each.metric;
  }
  return "converged_after_ns";
}

std::optional<TimeSplit> typical_split(const ComparisonRecord& record,
                                       const RankedCandidate& candidate) {
  TimeSplit sum;
  for (const RankedCandidate& part : candidate.parts()) {
    const TimeSplit* const split =
        time_split_of(typical_run(record, part), split_metric(record.goal));
    if (split == nullptr) return std::nullopt;
    for (const TimePart& each : kTimeParts) sum.*each.time += split->*each.time;
    sum.has_detection = sum.has_detection && split->has_detection;
  }
  const Duration total = sum.total() / std::ssize(candidate.parts());
  sum.detection /= std::ssize(candidate.parts());
  sum.transfer /= std::ssize(candidate.parts());
  sum.waiting = total - sum.detection - sum.transfer;
  return sum;
}

std::vector<const TimePart*> slow_parts(const TimeSplit& own, const TimeSplit* rival,
                                        Duration gap) {
  const auto excess = [&](const TimePart* part) {
    return own.*part->time - (rival == nullptr ? Duration() : rival->*part->time);
  };
  std::vector<const TimePart*> out;
  for (const TimePart& part : kTimeParts) {
    if (excess(&part) > Duration() && excess(&part) >= std::max(gap / 4, own.total() / 20))
      out.push_back(&part);
  }
  algo::stable_sort(out, std::greater(), excess);
  return out;
}

const ComparedRun& witness_of(const ComparisonRecord& record, const RankedCandidate& candidate) {
  const Defeat defeat = candidate.defeat.value_or(Defeat{});
  const ComparedRun* const full =
      defeat.is_at_full_size ? record.at_full_size(candidate.strategy, candidate.cell) : nullptr;
  return full != nullptr ? *full : record.run(candidate.strategy, candidate.cell, defeat.witness);
}

std::string phase_flag(const Defeat& defeat, const ComparedRun& witness) {
  const auto phase = witness.worst_phase.find(defeat.subject);
  if (phase == witness.worst_phase.end()) return {};
  const WorstPhase& worst = phase->second;
  return " --set fetch.pass-at=" + to_text(ParamValue(worst.pass_at)) +
         (worst.pass_turn == 0 ? "" : " --set fetch.pass-turn=" + std::to_string(worst.pass_turn));
}

bool is_repair_time(const std::string& metric) {
  return metric == "converged_after_ns" || metric == "redundant_after_ns";
}

bool lacks_halted_copy(const ComparedRun& run) {
  return !run.details.halted.empty() && run.details.copies_left < run.details.copies_wanted;
}

bool waits_for_pass(const Defeat& defeat, const ComparedRun& witness) {
  if (defeat.kind == Defeat::Kind::never && witness.worst_phase.contains(defeat.subject))
    return true;
  const CostDetails& details = witness.details;
  return leaves_keys_behind(defeat, witness) && witness.late_period != Duration::zero() &&
         (details.undeleted_keys == 0 || !witness.has_collected_tombstones);
}

bool leaves_keys_behind(const Defeat& defeat, const ComparedRun& witness) {
  return defeat.kind == Defeat::Kind::never && is_repair_time(defeat.subject) &&
         witness.details.unrepaired_keys != 0;
}

}  // namespace rejoin::reports
