#include "sim/run/observers/cluster_times.hpp"

#include <algorithm>
#include <variant>

#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim {

ClusterTimes::ClusterTimes(const RunView& run, RunEvents& events)
    : kernel_(run.kernel), world_(run.world), events_(events) {}

void ClusterTimes::begin(MonotonicTime at, const Role& role, std::uint64_t epoch) {
  end(at, role);
  if (events_.tenures.size() == kTenuresMax) {
    ++events_.hidden.tenures;
    return;
  }
  open_[role] = events_.tenures.size();
  events_.tenures.push_back(
      {.node = role.first, .partition = role.second, .epoch = epoch, .from = at, .to = kForever});
}

void ClusterTimes::end(MonotonicTime at, const Role& role) {
  const auto open = open_.find(role);
  if (open == open_.end()) return;
  events_.tenures[open->second].to = at;
  open_.erase(open);
}

template <class Predicate>
void ClusterTimes::end_partitions(MonotonicTime at, NodeId node, Predicate is_over) {
  auto each = open_.lower_bound({node, PartitionId(0)});
  while (each != open_.end() && each->first.first == node) {
    const Role role = (each++)->first;
    if (role.second && is_over(*role.second)) end(at, role);
  }
}

void ClusterTimes::follow_cluster_leaders(MonotonicTime at) {
  for (const auto& [id, node] : world_.nodes()) {
    const Role role{id, std::nullopt};
    if (!node.leader) end(at, role);
    if (node.leader && !open_.contains(role)) begin(at, role, node.leader_term.value);
  }
}

void ClusterTimes::on_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (std::holds_alternative<fact::FaultEnded>(fact)) read_cuts();
  const NodeId node = source.node;
  if (source.twin || node.is_none()) return;
  if (const auto* const primary = std::get_if<fact::BecamePrimary>(&fact)) {
    begin(at, {node, primary->partition}, primary->epoch);
  } else if (const auto* const changed = std::get_if<fact::InSyncChanged>(&fact)) {
    if (changed->primary != node) end(at, {node, changed->partition});
  } else if (const auto* const applied = std::get_if<fact::MapApplied>(&fact)) {
    // A primary that no longer owns the partition reports no change of its leadership.
    end_partitions(at, node, [&](PartitionId each) {
      return each.value < applied->map->partition_count() && !applied->map->owns(node, each);
    });
  } else if (const auto* const lost = std::get_if<fact::LostLeadership>(&fact)) {
    end_partitions(at, node,
                   [lost](PartitionId each) { return group_of_partition(each) == lost->group; });
    follow_cluster_leaders(at);
  } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
    end_partitions(at, node, [](PartitionId) { return true; });
    follow_cluster_leaders(at);
  } else if (is_any<fact::BecameLeader, fact::LeadingShown>(fact)) {
    follow_cluster_leaders(at);
  }
}

bool ClusterTimes::is_watched(std::uint32_t host) const {
  return host < events_.nodes ? host < kNodesMax
                              : host - events_.nodes < std::min(events_.clients, kClientsMax);
}

bool ClusterTimes::is_cut(std::uint32_t from, std::uint32_t to) const {
  const auto address = [this](std::uint32_t host) {
    return host < events_.nodes ? kernel_.address_of(NodeId(host + 1))
                                : client_address(ClientId(host - events_.nodes + 1));
  };
  return kernel_.is_cut(address(from), address(to));
}

void ClusterTimes::on_message(std::uint32_t from, std::uint32_t to) {
  if (is_watched(from) && is_watched(to) &&
      is_cut(from, to) != std::ranges::binary_search(cut_, std::pair(from, to)))
    read_cuts();
}

void ClusterTimes::read_cuts() {
  std::vector<std::uint32_t> hosts;
  for (std::uint32_t host = 0; host < events_.nodes + events_.clients; ++host) {
    if (is_watched(host)) hosts.push_back(host);
  }
  RunEvents::Links links;
  for (const std::uint32_t from : hosts) {
    for (const std::uint32_t to : hosts) {
      // Clients never talk to each other.
      if (std::min(from, to) < events_.nodes && is_cut(from, to)) links.emplace_back(from, to);
    }
  }
  if (links == cut_) return;
  cut_ = std::move(links);
  std::vector<RunEvents::Cut>& cuts = events_.cuts;
  const MonotonicTime now = kernel_.now();
  if (!cuts.empty() && cuts.back().to == kForever) {
    cuts.back().to = now;
    if (cuts.back().from == now) cuts.pop_back();
  }
  if (cut_.empty()) return;
  cut_links_ += cut_.size();
  if (cut_links_ <= kCutLinksMax) {
    cuts.push_back({.from = now, .to = kForever, .links = cut_});
  } else {
    ++events_.hidden.cuts;
  }
}

void ClusterTimes::finish(MonotonicTime end) {
  for (RunEvents::Tenure& each : events_.tenures) each.to = std::min(each.to, end);
  for (RunEvents::Cut& each : events_.cuts) each.to = std::min(each.to, end);
}

}  // namespace rejoin::sim
