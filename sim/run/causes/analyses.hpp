// The analyses that diagnose.cpp calls. Each returns no links if it has no evidence. All but the
// last three groups need Case::log and Case::provenance.
#pragma once

#include <optional>
#include <vector>

#include "sim/run/causes/diagnose.hpp"
#include "sim/run/causes/why_parts.hpp"

namespace rejoin::sim::why {

using Period = Provenance::Period;
struct Subjects;

[[nodiscard]] inline bool is_unserved(const Operation& operation) {
  return operation.result == ResultKind::none || operation.result == ResultKind::unavailable;
}

// Calls `visit(noted, fact)` for each fact of that type until that time, in the order of the run.
template <class T, class Visit>
void for_each_fact(const Case& run, MonotonicTime until, Visit visit) {
  for (const Noted& each : run.log->facts()) {
    if (each.at > until) return;
    if (const T* const fact = std::get_if<T>(&each.fact)) visit(each, *fact);
  }
}

// ---- obstacles.cpp ----

// Health checks need no disk and no data, so fewer things can stand in their way.
enum class Traffic : std::uint8_t { data, health };

// Explains what kept `host` from hearing `peers`.
[[nodiscard]] Links obstacles(const Case& run, Address host, const std::vector<NodeId>& peers,
                              Period time, Traffic traffic = Traffic::data);

struct Timeout {
  const char* setting = nullptr;
  Duration value{};
};
// The timeout was shorter than the recent round trips between `host` and one of `peers`.
[[nodiscard]] Links short_timeout(const Case& run, Address host, const std::vector<NodeId>& peers,
                                  MonotonicTime at, Timeout timeout);

// Returns the obstacles, or the short timeout if they amount to nothing but the network's latency.
[[nodiscard]] Links or_timeout(const Links& obstacles, const Links& timeout);

// ---- waits.cpp ----

// Follows the operation until it ends, or until the symptom if that comes first.
[[nodiscard]] Links of_operation(const Case& run, const Operation& operation,
                                 MonotonicTime symptom);
// Follows an election that was still open, preferably as `node` saw it. Without a partition, it is
// the cluster's election.
[[nodiscard]] Links of_election(const Case& run, std::optional<PartitionId> partition, Period time,
                                NodeId node = {});
// Follows the last reason that a node gave in that time for stepping down or campaigning again.
[[nodiscard]] Links of_unrest(const Case& run, Period time);
// Follows the election, move or repair that was still waiting.
[[nodiscard]] Links of_unfinished(const Case& run, MonotonicTime at);

// ---- suspicions.cpp ----

// One node's opinion of another's health at one time.
struct HealthView {
  NodeId observer;
  NodeId target;
  MonotonicTime at{};
};

// Returns the node that had last been elected to lead the cluster.
[[nodiscard]] NodeId leader_at(const Case& run, MonotonicTime at);
// The observer considered the target down: who first suspected it, and why.
[[nodiscard]] Links detection(const Case& run, const HealthView& view);
// The observer did not consider the target down: what its detector was waiting for.
[[nodiscard]] Links nondetection(const Case& run, const HealthView& view);
// Returns one tree for the node's last removal from the cluster until that time.
[[nodiscard]] Links removal(const Case& run, NodeId node, MonotonicTime until);

// ---- failovers.cpp ----

// Explains why the partition's last leader was still in office at the end of that time. If a
// suspect is given, it has to be that leader.
[[nodiscard]] Links no_failover(const Case& run, PartitionId partition, Period time,
                                NodeId suspect = {});
// Explains why `view.target` stopped leading, and `view.observer` took over at `view.at`.
[[nodiscard]] Links loss_of_role(const Case& run, std::optional<PartitionId> partition,
                                 const HealthView& view);
// Explains why the host of this link could take over the partition without all of its writes.
[[nodiscard]] Links unsafe_election(const Case& run, const CauseLink& failover);

// ---- members.cpp ----

// Explains a failure whose topic is one of those from `second_cluster` to `full_copies`.
[[nodiscard]] Links of_members(const Case& run, const Subjects& about, MonotonicTime symptom);

// ---- limits.cpp ----

// A rate is measured over at most this long.
inline constexpr Duration kMeasuredTime = 2min;

// Returns the setting that made an operation on a healthy disk take that long.
[[nodiscard]] CitedSetting disk_limit(const DiskOptions& disk, Duration took);
// Names the traffic ahead of a slow message, and the rate that accounts for its delay.
[[nodiscard]] Links congestion(const Case& run, const Provenance::Message& slow);
// Names the rate that repair traffic to the node used up in that time. Of hints, `holder` is the
// sender.
[[nodiscard]] Links exhausted_rate(const Case& run, NodeId node, Period time, NodeId holder = {});
// Follows the longest repair that was still running at that time, or else, with `may_have_ended`,
// the longest one that changed data.
[[nodiscard]] Links of_long_repair(const Case& run, MonotonicTime at, bool may_have_ended);

// ---- wrong_data.cpp ----

// Follows the write that a read missed, or that nodes lack.
[[nodiscard]] Links of_data(const Case& run, const Subjects& about, MonotonicTime symptom);
// Returns the last event until then that changed the node's copy of the key, or the log that has
// failed.
[[nodiscard]] Links last_change(const Case& run, const Subjects& about, NodeId node, const Key& key,
                                MonotonicTime until);

// ---- origins.cpp ----

// Adds to each link the steps that brought it about, and below it the events that led to it.
[[nodiscard]] Links with_origins(const Case& run, const Links& links);

// ---- circumstances.cpp ----

[[nodiscard]] CauseLink outage_link(const Case& run, const Outage& outage, MonotonicTime now);
// Lists the faults from the time of `subject`, which may be null, until the symptom. Those of the
// node that answered `read`, or else of `node`, come first.
struct Circumstances {
  const Operation* subject = nullptr;
  const Operation* read = nullptr;
  NodeId node;
  MonotonicTime symptom{};
  Links known{};  // The outages and faults that these links name are left out.
};
[[nodiscard]] Links circumstances(const Case& run, const Circumstances& about);

}  // namespace rejoin::sim::why
