#include "sim/init/cluster_trials.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/init/requests/probes.hpp"
#include "sim/init/requests/request_text.hpp"

namespace rejoin::app {

namespace cluster_trials {
namespace {

constexpr std::uint32_t kKeysPerNode = 4;

// Each key is overwritten through several nodes, so copies that stay where they were written
// differ.
constexpr const char* kSpreadWrites =
    "  - { workload: { keys: key-1..key-12, operations: 72, think: 5ms, mix: { write: 100% } } }\n";

std::string reads_at_each_node(const TrialRuns& trials, std::string_view label,
                               std::string_view what) {
  std::string out;
  for (std::uint32_t node = 1; node <= trials.cluster().nodes; ++node) {
    out += fmt::format("  - {{ label: {}-{}, read: {{ {}, via: node-{} }} }}\n", label, node, what,
                       node);
  }
  return out;
}

ClusterFindings share_keys(const TrialRuns& trials, const SystemKeys& keys, std::string_view pause,
                           bool& have_talked) {
  const std::uint32_t nodes = trials.cluster().nodes;
  std::string steps;
  for (std::uint32_t node = 1; node <= nodes; ++node) {
    steps += fmt::format("  - {{ write: {{ keys: key-{}..key-{}, via: node-{} }} }}\n",
                         (node - 1) * kKeysPerNode + 1, node * kKeysPerNode, node);
  }
  steps += fmt::format("  - {{ after: {}, wait: true }}\n", pause);
  steps +=
      reads_at_each_node(trials, "read", fmt::format("keys: key-1..key-{}", nodes * kKeysPerNode));
  const TrialRun run = trials.ask(keys, steps);
  have_talked = run.have_nodes_talked;

  // Two nodes are in one group if either has returned a write of the other.
  TreeMap<NodeId, NodeId> group;
  for (NodeId node(1); node.value <= nodes; node = node.next()) group[node] = node;
  TreeMap<Key, NodeId> writer;
  std::vector<const Operation*> misses;
  for (const Operation& each : run.record.history) {
    if (!group.contains(each.via)) continue;
    if (each.result == ResultKind::ok) writer[each.key] = each.via;
    if (!writer.contains(each.key)) continue;
    if (each.result == ResultKind::not_found) misses.push_back(&each);
    if (each.result != ResultKind::value) continue;
    const NodeId from = group[each.via];
    const NodeId to = group[writer[each.key]];
    for (auto& [node, its] : group) its = its == from ? to : its;
  }
  ClusterFindings out{.misses_keys = !misses.empty()};
  TreeSet<NodeId> writers;
  for (const auto& [key, node] : writer) writers.insert(node);
  if (writers.size() == 1) out.sole_writer = *writers.begin();
  const auto apart = algo::find_if(
      misses, [&](const Operation* each) { return group[each->via] != group[writer[each->key]]; });
  if (apart == misses.end()) return out;
  out.problem =
      fmt::format("{}{} still answered NOT FOUND for {}, {} after {} had acknowledged it",
                  have_talked ? "" : "they never exchanged a packet, and ", to_name((*apart)->via),
                  (*apart)->key, pause, to_name(writer[(*apart)->key]));
  return out;
}

// Returns how many of the groups, from the first on, the others have done without.
std::ptrdiff_t cut_in_turn(const TrialRuns& trials, const SystemKeys& keys,
                           const std::vector<std::vector<NodeId>>& groups) {
  // Every turn has the same keys, so one of them cuts off the shard of each.
  constexpr std::size_t kKeys = 3;
  std::string steps;
  for (std::size_t turn = 0; turn < groups.size(); ++turn) {
    std::string names;
    for (const NodeId node : groups[turn]) append_item(names, to_name(node));
    // redundancy-returns allows a minute, which leaves a margin for a slow election.
    steps += fmt::format(
        "  - {{ label: cut-{}, after: {}s, partition: [[{}], [others]], may-miss: true }}\n"
        "  - {{ after: 25s, wait: true }}\n",
        turn, turn == 0 ? 0 : 10, names);
    for (NodeId node(1); node.value <= trials.cluster().nodes; node = node.next()) {
      if (algo::count(groups[turn], node) == 0)
        steps += fmt::format(
            "  - {{ label: turn{0}-{1}, write: {{ keys: key-1..key-{2}, via: {1} }} }}\n", turn,
            to_name(node), kKeys);
    }
    steps += fmt::format("  - {{ end: cut-{} }}\n", turn);
  }
  const TrialRun run = trials.ask(keys, steps);
  TreeMap<std::string, TreeSet<Key>> written;
  for (const Operation& each : run.record.history) {
    if (each.result == ResultKind::ok)
      written[each.label.substr(0, each.label.find('-'))].insert(each.key);
  }
  std::ptrdiff_t out = 0;
  while (written[fmt::format("turn{}", out)].size() == kKeys) ++out;
  return out;
}

}  // namespace
}  // namespace cluster_trials

ClusterFindings try_cluster(const TrialRuns& trials, const SystemKeys& keys) {
  bool have_talked = false;
  ClusterFindings out = cluster_trials::share_keys(trials, keys, "3s", have_talked);
  // The nodes may copy their writes only now and then.
  if (!out.problem.empty()) out = cluster_trials::share_keys(trials, keys, "70s", have_talked);
  if (!out.problem.empty() || have_talked) return out;
  // Silent nodes are a cluster only if the clients do the replication, or follow redirects.
  const TrialRun run = trials.ask(
      keys, std::string(cluster_trials::kSpreadWrites) +
                "  - { read: key-1..key-12 }\ncheck: [linearizable, replicas-converge]\n");
  if (run.diagnosis("not-a-cluster") != nullptr) out.problem = "they never exchanged a packet";
  return out;
}

std::string find_forwarded_read(const TrialRuns& trials, const SystemKeys& keys) {
  constexpr int kRounds = 3;  // A busy node may be slow once, but not each time.
  constexpr Duration kNoticeable = 15ms;
  const char* const what = "keys: key-1..key-7, direct: true";
  std::string steps =
      "  - { workload: { keys: key-1..key-6, operations: 36, think: 5ms, mix: { write: 100% } } }\n"
      "  - { after: 2s, wait: true }\n" +
      cluster_trials::reads_at_each_node(trials, "usual", what) +
      "  - { slow-link: { extra: 40ms, from: nodes, to: nodes }, may-miss: true }\n";
  for (int round = 0; round < kRounds; ++round) {
    steps += "  - { after: 130ms, wait: true }\n" +
             cluster_trials::reads_at_each_node(trials, "slow-" + std::to_string(round), what);
  }
  // No node has key-7 while it is read. A scenario may only read keys that it writes.
  steps += "  - { write: key-7 }\n";
  TreeMap<std::pair<NodeId, Key>, Duration> usual;
  TreeMap<std::pair<NodeId, Key>, int> slow;
  const TrialRun run = trials.ask(keys, steps);
  for (const Operation& each : run.record.history) {
    if (each.kind != OperationKind::read || !each.returned) continue;
    const Duration latency = *each.returned - each.invoked;
    const auto [first, is_new] = usual.try_emplace({each.via, each.key}, latency);
    if (is_new || latency < first->second + kNoticeable || ++slow[first->first] < kRounds) continue;
    return to_name(each.via) + " waits for other nodes before it answers" +
           (each.key == "key-7" ? " for a key that it lacks" : "");
  }
  return {};
}

NodeId find_impatient_node(const TrialRuns& trials, const SystemKeys& keys) {
  std::string others;
  for (NodeId node(2); node.value <= trials.cluster().nodes; node = node.next())
    append_item(others, to_name(node));
  const auto restart = [](const std::string& nodes) {
    return "  - { crash: { target: [" + nodes +
           "], of: process }, for: 1s }\n  - { after: 15s, wait: true }\n";
  };
  const TrialRun run =
      trials.ask(keys, "  - { crash: { target: node-1, of: process } }\n" + restart(others));
  if (!run.has_exited) return {};
  // A node that cannot restart at all is for the test to report.
  return trials.ask(keys, restart(to_name(run.ended_node))).ended.empty() ? run.ended_node
                                                                          : NodeId();
}

std::vector<NodeId> find_indispensable(const TrialRuns& trials, const SystemKeys& keys,
                                       std::vector<std::vector<NodeId>> groups) {
  // An earlier cut may have done lasting harm, which is for the test to report. Only the first
  // turn of a run can therefore show that a group is needed.
  while (!groups.empty()) {
    const std::ptrdiff_t spared = cluster_trials::cut_in_turn(trials, keys, groups);
    if (spared == 0) return groups.front();
    groups.erase(groups.begin(), groups.begin() + spared);
  }
  return {};
}

// Redis cluster specification, "Scaling reads using replica nodes".
std::optional<RedisShards> try_redis_shards(const TrialRuns& trials, const SystemKeys& keys) {
  constexpr int kKeys = 8;
  const std::string read = keys.contains("read") ? keys.at("read") : "";
  if (request_kind(read) != RequestProtocol::redis) return std::nullopt;
  std::string line = request_field(read, "request");
  line.insert(line.find(' ', line.find(':')), " READONLY ;");
  RedisShards out{.direct_read = with_field(read, "request", line), .copies = UINT32_MAX};
  Probes probes(trials, trials.cluster().nodes);
  // A replica serves its shard only once it has joined that.
  probes.pause(10s);
  std::vector<Probes::Id> reads;
  for (int n = 0; n < kKeys; ++n) reads.push_back(probes.add(out.direct_read, probes.new_key()));
  probes.send(keys);
  bool has_redirected = false;
  for (const Probes::Id id : reads) {
    TreeSet<NodeId> owners;
    for (const RawReply& reply : probes.replies(id)) {
      if (is_success(reply, RequestProtocol::redis)) owners.insert(reply.node);
      has_redirected = has_redirected || reply.status == "MOVED";
    }
    out.copies = std::min(out.copies, static_cast<std::uint32_t>(owners.size()));
  }
  return has_redirected && out.copies != 0 ? std::optional(out) : std::nullopt;
}

ComparisonFindings try_comparing(const TrialRuns& trials, const SystemKeys& keys) {
  // A node may need the others only to be sure that a key is missing.
  const bool can_delete = keys.contains("remove") && !keys.at("remove").empty();
  const TrialRun run = trials.ask(
      keys, std::string(cluster_trials::kSpreadWrites) +
                (can_delete ? "  - { workload: { keys: key-1..key-2, operations: 12, think: 5ms, "
                              "mix: { delete: 100% } } }\n"
                            : "") +
                "check: [replicas-converge]\n");
  ComparisonFindings out;
  if (const Diagnosis* const sharded = run.diagnosis("may-be-sharded"))
    out.copies = parse_number<std::uint32_t>(sharded->field("copies")).value_or(0);
  for (const char* const code : {"replica-not-read", "copies-hidden"}) {
    const Diagnosis* const unread = run.diagnosis(code);
    if (unread != nullptr && run.record.verdict == Verdict::unknown) out.obstacle = unread->says;
  }
  return out;
}

}  // namespace rejoin::app
