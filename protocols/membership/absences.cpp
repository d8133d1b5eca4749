#include "protocols/membership/absences.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

namespace {

// A new leader that has not taken up an absence after this many answers has seen the node.
constexpr std::uint32_t kRemindersMax = 3;
// The time that this node's own detector has to confirm a report.
constexpr Duration kReportLifetime = 2min;

// A damaged or foreign message may have any age.
MonotonicTime start_of(const membership::AbsentNode& absent, MonotonicTime now) {
  constexpr Duration kAgeMax = 24h * 365 * 100;
  return now - std::clamp(absent.age, Duration::zero(), kAgeMax);
}

}  // namespace

const Absences::Absence* Absences::find(NodeId node, MonotonicTime now) const {
  const auto found = away_.find(node);
  return found == away_.end() || found->second.expires < now ? nullptr : &found->second;
}

void Absences::begin(NodeId node, MonotonicTime now) {
  if (find(node, now) == nullptr) away_[node] = {.since = now};
  away_[node].expires = kForever;
}

void Absences::end(NodeId node, MonotonicTime now) {
  seen_[node] = now;
  if (away_.erase(node) != 0) returned_[node] = now;
}

void Absences::end_by_admission(NodeId node, MonotonicTime now) {
  const Absence* const absence = find(node, now);
  if (absence == nullptr || absence->expires != kForever) return;
  away_.erase(node);
  returned_[node] = now;
}

bool Absences::exceeds_window(NodeId node, MonotonicTime now) const {
  const Absence* const absence = find(node, now);
  return absence != nullptr && now - absence->since >= window_;
}

MonotonicTime Absences::returned(NodeId node) const {
  const auto found = returned_.find(node);
  return found == returned_.end() ? MonotonicTime::min() : found->second;
}

Absences::Report Absences::report(const ClusterState& cluster, MonotonicTime now) const {
  Report out;
  for (const auto& each : away_) {
    const NodeId node = each.first;
    const Duration age = now - each.second.since;
    if (each.second.expires < now || !is_worth_reporting(age)) continue;
    const auto names_it = [node](const auto& owners) { return contains(owners, node); };
    if (cluster.find(node) != nullptr || algo::any_of(cluster.map->owners, names_it))
      out.push_back({node, age});
  }
  return out;
}

void Absences::merge(const Report& report, MonotonicTime now) {
  for (const membership::AbsentNode& each : report) {
    const MonotonicTime since = start_of(each, now);
    const auto seen = seen_.find(each.node);
    if (seen != seen_.end() && seen->second > since) continue;
    if (find(each.node, now) == nullptr)
      away_[each.node] = {.since = since, .expires = now + kReportLifetime};
    away_[each.node].since = std::min(away_[each.node].since, since);
  }
}

Absences::Report Absences::adopt(const Report& report, Term term, const ClusterState& cluster,
                                 MonotonicTime now) {
  TreeMap<NodeId, Absence> adopted;
  for (const membership::AbsentNode& each : report)
    adopted[each.node] = {.since = start_of(each, now), .term = term};
  Report reminders;
  for (auto& [node, own] : away_) {
    const auto reported = adopted.find(node);
    const bool is_reported = reported != adopted.end();
    if (own.expires < now || (is_reported && reported->second.since <= own.since)) continue;
    const bool reminds =
        own.term != term && own.reminders < kRemindersMax && is_worth_reporting(now - own.since);
    if (reminds) {
      ++own.reminders;
      reminders.push_back({node, now - own.since});
    }
    if (reminds || (!is_reported && cluster.find(node) == nullptr)) {
      adopted[node] = own;
    } else if (!is_reported && !own.term.is_none()) {
      seen_[node] = returned_[node] = now;
    }
  }
  away_ = std::move(adopted);
  return reminders;
}

}  // namespace rejoin
