// Finds the nodes that stopped talking to each other. Many systems are silent whenever they are
// idle, so a pair counts only if one of them still had something to say, or was down.
#include <algorithm>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/stall/parts.hpp"

namespace rejoin::sim::why::stall {

namespace silence {
namespace {

// A message takes less than this to arrive, and to be answered, on a healthy network.
constexpr Duration kRoundTrip = 200ms;
constexpr std::size_t kClausesMax = 2;

struct Silent {
  NodeId sender;
  NodeId receiver;
  MonotonicTime last{};
  bool is_mutual = false;

  [[nodiscard]] bool has(NodeId node) const { return node == sender || node == receiver; }
};

const Stall::Flow& flow_of(const Stall& stall, NodeId from, NodeId to) {
  static const Stall::Flow kNone;
  const auto found = stall.flows.find({from, to});
  return found == stall.flows.end() ? kNone : found->second;
}

// Returns when `receiver` last heard from `sender`, if it should have heard more by now.
std::optional<MonotonicTime> silent_since(const RunRecord& record, const Trouble& trouble,
                                          NodeId sender, NodeId receiver) {
  constexpr std::size_t kPauses = 8;
  constexpr int kMissedBeats = 4;
  const Stall::Flow& inward = flow_of(*record.stall, sender, receiver);
  const Stall::Flow& outward = flow_of(*record.stall, receiver, sender);
  const auto last = inward.received.last_until(trouble.until);
  // A node that is down hears nobody. One that has just ended has heard them until then.
  if (!last || outage_at(record, receiver, trouble.until - 1ns) != nullptr) return std::nullopt;
  MonotonicTime from = std::max(*last + 1ns, trouble.from());
  // Nodes that have only just come back have had no time to talk again.
  for (const Outage& each : record.outages) {
    if ((each.node == sender || each.node == receiver) && each.until <= trouble.until)
      from = std::max(from, each.until);
  }
  const MonotonicTime due = trouble.until - kRoundTrip;
  if (const Outage* const down = outage_at(record, sender, trouble.until)) {
    const auto pause = inward.received.longest_pause(*last, kPauses);
    const bool was_regular = pause && down->from - *last <= kMissedBeats * *pause;
    const bool is_wanted = outward.tried.any_within(std::max(from, down->from), trouble.until);
    return was_regular || is_wanted ? last : std::nullopt;
  }
  // The reply to the sender's last message asks for nothing.
  const bool is_unanswered = outward.tried.any_within(std::max(from, *last + kRoundTrip), due);
  return is_unanswered || inward.tried.any_within(from, due) ? last : std::nullopt;
}

std::vector<Silent> silent_pairs(const RunRecord& record, const Trouble& trouble) {
  std::vector<Silent> out;
  for (const auto& [ends, flow] : record.stall->flows) {
    const auto [sender, receiver] = ends;
    const auto last = silent_since(record, trouble, sender, receiver);
    if (!last || sender == kServices || receiver == kServices) continue;
    const auto back = flow_of(*record.stall, receiver, sender).received.last_until(trouble.until);
    const auto known = algo::find_if(
        out, [&ends](const Silent& each) { return each.has(ends.first) && each.has(ends.second); });
    if (known != out.end()) {
      *known = {sender, receiver, std::max(*last, known->last), true};
    } else if (back <= *last + kRoundTrip) {
      out.push_back({sender, receiver, std::max(*last, back.value_or(*last)), true});
    } else {
      out.push_back({sender, receiver, *last, false});
    }
  }
  return out;
}

// Removes the pairs of the node that has fallen silent towards most others, and describes them.
CauseLink take_clause(std::vector<Silent>& pairs, const Trouble& trouble, Nodes& involved) {
  TreeMap<std::pair<NodeId, bool>, std::size_t> counts;  // by node, and whether it is mutual
  for (const Silent& each : pairs) {
    ++counts[{each.sender, each.is_mutual}];
    if (each.is_mutual) ++counts[{each.receiver, true}];
  }
  const std::pair<NodeId, bool> best =
      std::ranges::max_element(counts, {}, [&](const auto& each) {
        return std::pair(each.second, each.first.first == trouble.focus);
      })->first;
  const NodeId hub = best.first;
  const bool is_mutual = best.second;
  std::vector<NodeId> others;
  MonotonicTime last{};
  algo::erase_if(pairs, [&](const Silent& each) {
    if (each.is_mutual != is_mutual || !(is_mutual ? each.has(hub) : each.sender == hub))
      return false;
    others.push_back(each.sender == hub ? each.receiver : each.sender);
    last = std::max(last, each.last);
    return true;
  });
  involved.insert(hub);
  involved.insert(others.begin(), others.end());
  if (is_mutual)
    return {
        .kind = Said::no_exchange, .hosts = {host_of(hub)}, .peers = hosts_of(others), .at = last};
  return {.kind = Said::nothing_received,
          .hosts = hosts_of(others),
          .peers = {host_of(hub)},
          .at = last};
}

// Returns the port that has most recently refused the focus, unless that is a matter of course.
Links refused_connections(const RunRecord& record, const Trouble& trouble, Nodes& involved) {
  CauseLink out{.kind = Said::connections_refused, .peers = {host_of(trouble.focus)}};
  TreeMap<std::uint16_t, std::pair<MonotonicTime, Nodes>> by_port;
  for (const auto& [ends, flow] : record.stall->flows) {
    if (ends.first != trouble.focus) continue;
    for (const auto& [port, times] : flow.refused) {
      const auto last = times.last_until(trouble.until);
      if (!last || *last < trouble.from() ||
          (trouble.healthy && times.any_within(*trouble.healthy - 5s, *trouble.healthy)) ||
          (ends.second == ends.first && *last < trouble.until - 5s) ||
          flow_of(*record.stall, ends.second, ends.first).received.any_within(*last, trouble.until))
        continue;
      involved.insert(ends.second);
      // Its outage says more.
      if (outage_at(record, ends.second, *last) != nullptr) continue;
      by_port[port].first = std::max(by_port[port].first, *last);
      by_port[port].second.insert(ends.second);
    }
  }
  for (const auto& [port, each] : by_port) {
    if (each.first <= out.at) continue;
    out.at = each.first;
    out.name = std::to_string(port);
    out.hosts = hosts_of({each.second.begin(), each.second.end()});
  }
  return out.at ? tree(out) : Links{};
}

}  // namespace
}  // namespace silence

Links silence_links(const Case& run, const Trouble& trouble, Nodes& involved) {
  std::vector<silence::Silent> pairs = silence::silent_pairs(run.record, trouble);
  // A driver may have talked to any node, and a cluster that fails as a whole depends on all.
  if (trouble.nodes.size() == 1 && !is_client_machine(trouble.focus)) {
    algo::erase_if(pairs, [&involved](const silence::Silent& each) {
      return !involved.contains(each.sender) && !involved.contains(each.receiver);
    });
  }
  Links out;
  while (!pairs.empty() && out.size() < silence::kClausesMax)
    out.push_back(silence::take_clause(pairs, trouble, involved));
  if (!pairs.empty()) out.push_back({.kind = Said::more_pairs, .count = pairs.size()});
  append(out, silence::refused_connections(run.record, trouble, involved));
  return out;
}

}  // namespace rejoin::sim::why::stall
