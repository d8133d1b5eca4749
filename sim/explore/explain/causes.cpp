// Chooses the operation or event behind a failure, and asks why.hpp or outages.cpp for its cause.
#include <algorithm>

#include "sim/explore/explain/recording.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/observers/why.hpp"
#include "sim/run/observers/why_leaders.hpp"

namespace rejoin::sim::explaining {

namespace {

bool is_unserved(const Operation& operation) {
  return operation.result == ResultKind::none || operation.result == ResultKind::unavailable;
}

ReadDiagnosis of_stale_read(const Recording& run, const Operation& read) {
  const auto stale = run.pictured.stale_reads.find(read.id);
  if (stale == run.pictured.stale_reads.end()) return {};
  return why_read_missed(*run.log, read, *run.operation(stale->second.missed));
}

// Of the last operation before that time whose failure has a visible cause.
ReadDiagnosis of_failed_operations(const Recording& run, MonotonicTime until) {
  constexpr int kTriesMax = 20;
  std::string why;
  int tries = 0;
  for (auto each = run.record.history.rbegin();
       each != run.record.history.rend() && why.empty() && tries < kTriesMax; ++each) {
    if (each->invoked > until || !is_unserved(*each)) continue;
    ++tries;
    why = why_unanswered(run, *each);
  }
  return {.summary = why.empty() ? why_overloaded(run, until) : why};
}

// The operation was served correctly, but its step expected something else.
std::string of_correct_answer(const Recording& run, const Operation& operation) {
  const std::string node = to_name(operation.served_by);
  if (operation.kind != OperationKind::read)
    return node + " acknowledged the " + asked(operation) + " at " +
           to_seconds_text(operation.returned.value_or(operation.invoked));
  if (operation.observed.empty()) {
    const auto writes = run.log->world().newest_acknowledged(operation.key, operation.invoked);
    return writes.empty()
               ? "no write of " + operation.key + " had been acknowledged when the read began"
               : operation.key + " had been deleted";
  }
  const RequestId seen = operation.observed.front();
  std::string out = "the read returned the " + version_text(seen, run.log->world());
  if (const Operation* const write = run.operation(seen)) out += " of step " + write->label;
  const CausalLog::Copies& copies = run.log->copies(operation.key);
  if (!copies.contains(operation.served_by)) return out;
  std::string how;
  for (const CausalLog::Copy& copy : copies.at(operation.served_by)) {
    const auto* const written = std::get_if<fact::RecordWritten>(&copy.cause.fact);
    if (written == nullptr || written->origin != seen || copy.cause.at > operation.returned)
      continue;
    how = ", which " + node +
          (written->cause == fact::WriteCause::repair ? " got by a repair at " : " stored at ") +
          to_seconds_text(copy.cause.at);
  }
  return out + how;
}

ReadDiagnosis of_lost_write(const Recording& run, const Explanation::Failure& failure) {
  const World& world = run.log->world();
  for (const KeyHistory* history : world.histories()) {
    const WriteFate loss = world.durability().fate_of(world, *history, /*is_over=*/true);
    if (loss.state != WriteFate::State::lost) continue;
    Violation seen;
    seen.at = loss.when ? loss.when->at : failure.at;
    seen.event = loss.when ? loss.when->event : failure.event;
    return why_nodes_lack(*run.log, *loss.write, seen);
  }
  return {};
}

std::string of_elections(const Recording& run) {
  NodeId leader;
  for (const Recording::Noted& noted : run.log->facts()) {
    const auto* const won = std::get_if<fact::BecameLeader>(&noted.fact);
    if (won == nullptr || won->group != kClusterGroup) continue;
    const NodeId before = std::exchange(leader, noted.node);
    if (before.is_none()) continue;
    const auto down = why::span_at(run.log->node(before).down, noted.at);
    return noted.who + " was elected at " + to_seconds_text(noted.at) +
           (before == leader ? " for another term" : " in place of " + to_name(before)) +
           (down ? ", which had been down since " + to_seconds_text(down->from) : "");
  }
  return {};
}

// Of the replica that needed the most.
std::string of_full_copies(const Recording& run) {
  std::string out;
  std::size_t most = 0;
  for (const auto& [id, node] : run.log->world().nodes()) {
    for (const auto& [partition, copies] : run.log->node(id).full_copies) {
      if (copies.size() <= most) continue;
      most = copies.size();
      out = why::full_copies_for(*run.log, id, partition, {});
    }
  }
  return out;
}

std::string of_unstable_leader(const Recording& run, MonotonicTime at) {
  for (const Recording::Noted& noted : run.log->facts()) {
    const auto* const lost = std::get_if<fact::LostLeadership>(&noted.fact);
    if (lost == nullptr || noted.at != at) continue;
    if (std::string why = why_deposed(run, lost->group, {at, at}); !why.empty()) return why;
  }
  return {};
}

ReadDiagnosis of_low_metric(const Recording& run, const std::string& metric,
                            const Explanation::Failure& failure) {
  if (metric == "acknowledged_writes" || metric == "operations_per_s")
    return of_failed_operations(run, failure.at);
  ReadDiagnosis out;
  for (const Recording::Noted& noted : run.log->facts()) {
    if (metric != "elections" || !is_any<fact::BecameLeader>(noted.fact)) continue;
    out.summary =
        "no election was won after that of " + noted.who + " at " + to_seconds_text(noted.at);
  }
  return out;
}

// The first event that a metric counts, if there were too many.
ReadDiagnosis of_metric(const Recording& run, const std::string& metric,
                        const Explanation::Failure& failure) {
  const auto bound = run.schedule.expect.metrics.find(metric);
  if (bound == run.schedule.expect.metrics.end() || !run.record.metrics.contains(metric)) return {};
  const auto most = bound->second.at_most ? bound->second.at_most : bound->second.equals;
  if (!most || run.record.metrics.at(metric) <= most) return of_low_metric(run, metric, failure);
  if (metric == "elections") return {.summary = of_elections(run)};
  if (metric == "failovers") return {.summary = why_failed_over(run)};
  if (metric == "full_copies") return {.summary = of_full_copies(run)};
  if (metric == "lost_writes") return of_lost_write(run, failure);
  if (metric.starts_with("unavailable") || metric == "failed_operations" ||
      metric == "abandoned_operations")
    return of_failed_operations(run, failure.at);
  for (const Operation& read : run.record.history) {
    if (metric != (read.result == ResultKind::value ? "stale_reads" : "missing_reads")) continue;
    if (ReadDiagnosis out = of_stale_read(run, read); !out.summary.empty()) return out;
  }
  for (const Recording::Noted& noted : run.log->facts()) {
    const auto* const removed = std::get_if<fact::MemberRemoved>(&noted.fact);
    if (removed != nullptr && metric == "members_removed")
      return {.summary = why_evicted(run, removed->node, noted.at)};
  }
  return {};
}

ReadDiagnosis of_expectation(const Recording& run, const Explanation::Failure& failure) {
  const std::string name = failure.name.substr(failure.name.find('-') + 1);
  const auto step = std::ranges::find(run.schedule.timeline, name, &Step::label);
  const auto* const operate =
      step == run.schedule.timeline.end() ? nullptr : std::get_if<action::Operate>(&step->action);
  if (operate == nullptr) return of_metric(run, name, failure);
  for (const Operation& each : run.record.history) {
    if (each.label != name || each.result == operate->expect) continue;
    if (is_unserved(each)) return {.summary = why_unanswered(run, each)};
    const ReadDiagnosis stale = of_stale_read(run, each);
    return stale.summary.empty() ? ReadDiagnosis{.summary = of_correct_answer(run, each)} : stale;
  }
  return {};
}

// A newer write can hide that a failover has lost this one, so it looks at each failover's moment.
ReadDiagnosis of_overwritten(const Recording& run, const Operation& write) {
  if (write.result != ResultKind::ok || !changes_key(write.kind)) return {};
  const PartitionId partition = run.log->world().partition_of_key(write.key);
  for (const CausalLog::Promotion& each : run.log->promotions(partition, {kForever, UINT64_MAX})) {
    if (each.when.at < write.returned) continue;
    Violation then;
    then.at = each.when.at;
    then.event = each.when.event;
    then.node = each.node;
    if (ReadDiagnosis out = why_nodes_lack(*run.log, write, then); !out.summary.empty()) return out;
  }
  return {};
}

// Of the last stale read that the failure names. If it names no read, of a write that is lacking.
ReadDiagnosis of_data(const Recording& run, const Explanation::Failure& failure,
                      std::vector<const Operation*> latest) {
  std::ranges::reverse(latest);
  for (const Operation* read : latest) {
    if (ReadDiagnosis out = of_stale_read(run, *read); !out.summary.empty()) return out;
  }
  const Violation* const violation = run.violation(failure.name);
  if (violation == nullptr || std::ranges::count(latest, OperationKind::read, &Operation::kind))
    return {};
  const auto named = violation->fields.find("write");
  const std::string& headline = named == violation->fields.end() ? failure.says : named->second;
  std::ranges::stable_partition(
      latest, [&headline](const Operation* each) { return mentions(headline, to_name(each->id)); });
  for (const Operation* write : latest) {
    ReadDiagnosis out = why_nodes_lack(*run.log, *write, *violation);
    if (out.summary.empty() && mentions(headline, to_name(write->id)))
      out = of_overwritten(run, *write);
    if (!out.summary.empty()) return out;
  }
  // The history has no preloaded writes.
  const KeyHistory* const history = run.log->world().history_of(violation->key);
  if (history == nullptr || history->writes.empty()) return {};
  const Operation& first = history->writes.front();
  if (!first.id.client.is_none() || !mentions(headline, to_name(first.id))) return {};
  return why_nodes_lack(*run.log, first, *violation);
}

}  // namespace

ReadDiagnosis diagnose(const Recording& run, const Explanation::Failure& failure) {
  const std::vector<const Operation*> operations = operations_in(run, failure, SIZE_MAX);
  const std::string& name = failure.name;
  if (!run.record.system.empty())
    return name == "operations-succeed" ? ReadDiagnosis{} : of_data(run, failure, operations);
  if (!broken_rule(failure).empty()) return {};
  if (name.starts_with("expect-")) return of_expectation(run, failure);
  if (name == "operations-succeed") return of_failed_operations(run, failure.at);
  if (name == "raft-stable-leader") return {.summary = of_unstable_leader(run, failure.at)};
  if (name == "no-false-eviction")
    return {.summary = why_evicted(run, run.violation(name)->node, failure.at)};
  if (name != "last-reads-answered" && name != "healthy-cluster-serves")
    return of_data(run, failure, operations);
  for (const Operation* each : operations) {
    if (is_unserved(*each)) return {.summary = why_unanswered(run, *each)};
  }
  return {};
}

std::string broken_rule(const Explanation::Failure& failure) {
  const InvariantSpec* const spec = Invariants::find(failure.name);
  return spec != nullptr && spec->traits.names_cause ? failure.says : "";
}

}  // namespace rejoin::sim::explaining
