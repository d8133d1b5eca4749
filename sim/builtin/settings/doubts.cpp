#include "sim/builtin/settings/doubts.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/promises.hpp"
#include "sim/builtin/layout.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/builtin/settings/unused.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

namespace {

template <class Predicate>
bool any_mechanism(const Schedule& schedule, Predicate predicate) {
  const auto& chosen = schedule.node.sync.mechanisms;
  return algo::any_of(chosen, [&](const SyncOptions::Mechanism& each) {
    const MechanismSpec* const spec = Mechanisms::find(each.name);
    return spec != nullptr && predicate(*spec, each.params);
  });
}

void add_gate(const Schedule& schedule, std::vector<std::string>& out) {
  if (schedule.node.sync.gate == GateMode::open || has_repair(schedule)) return;
  out.emplace_back(
      "`read-fence` has no effect: no mechanism in `sync` repairs a node that returns or gains a "
      "partition, so the fence opens at once");
}

// The delays are each for one rule.
void add_delays(const StoreOptions& store, std::vector<std::string>& out) {
  const StoreOptions usual;
  const auto add = [&](TombstoneRule rule, const char* key, bool changed, const char* name) {
    if (!changed || store.tombstones == rule) return;
    out.push_back("`tombstones." + std::string(key) + "` applies to the rule " + name +
                  ", but another rule is set");
  };
  add(TombstoneRule::grace, "grace", store.tombstone_grace != usual.tombstone_grace, "grace");
  add(TombstoneRule::after_repair, "repair-delay",
      store.tombstone_repair_delay != usual.tombstone_repair_delay, "after-repair");
  add(TombstoneRule::all_ack, "ack-delay", store.tombstone_ack_delay != usual.tombstone_ack_delay,
      "all-ack");
}

void add_tombstones(const Schedule& schedule, std::vector<std::string>& out) {
  const StoreOptions& store = schedule.node.store;
  add_delays(store, out);
  if (store.tombstones == TombstoneRule::keep || store.tombstones == TombstoneRule::none) return;
  if (store.versions == VersionScheme::none) {
    out.emplace_back(
        "`tombstones` are kept forever: without `versions`, a collected tombstone cannot be "
        "distinguished from one that never arrived");
    return;
  }
  // Who has only taken does not know what the other lacks.
  const bool gives = any_mechanism(schedule, [](const MechanismSpec&, const Params& params) {
    return params.has("direction") && params.get<std::string>("direction") != "pull";
  });
  if (store.tombstones != TombstoneRule::after_repair || gives) return;
  out.emplace_back(
      "`tombstones` are kept forever: the rule after-repair waits for comparisons that push data "
      "to peers (direction both or push), and no mechanism in `sync` makes any");
}

// What puts one value in place of another without knowing which is newer.
void add_blind(const Schedule& schedule, std::vector<std::string>& out) {
  const auto& chosen = schedule.node.sync.mechanisms;
  const bool copies = has_mechanism(schedule.node.sync, &MechanismSpec::overwrites);
  for (const SyncOptions::Mechanism& each : chosen) {
    const MechanismSpec* const spec = Mechanisms::find(each.name);
    if (spec == nullptr || algo::count(spec->conditions, "versions", &Condition::name) == 0)
      continue;
    if (schedule.node.store.versions == VersionScheme::none) {
      out.push_back("`" + each.name +
                    "` merges by version, but versions are off, so fetched data also replaces "
                    "newer data: set `versions: timestamp` or a stronger scheme");
    } else if (copies) {
      out.push_back("`hook-copy` overwrites data that `" + each.name + "` has merged by version");
    }
  }
}

// With a leader, the strategy's parameters say who must answer.
void add_levels(const Schedule& schedule, std::vector<std::string>& out) {
  const auto has_level = [](const Step& step) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    return (operate != nullptr && operate->level) ||
           (workload != nullptr && (workload->read_level || workload->write_level));
  };
  const ClientOptions& client = schedule.client;
  if (client.write != Consistency::one || client.read != Consistency::one ||
      algo::any_of(schedule.timeline, has_level)) {
    out.push_back("consistency levels have no effect with `replicate: " +
                  schedule.node.replication.name + "`");
  }
}

// Empty if every partition spans as many domains as it can.
std::string crowding_in(const PartitionMap& map, const FailureDomains& domains,
                        const Schedule& schedule) {
  const Layout layout = layout_of(schedule);
  TreeSet<std::string> usable;  // a domain without capacity can hold no copy
  for (NodeId node(1); node.value <= schedule.cluster.nodes; node = node.next()) {
    const auto domain = domains.of_node.find(node.value);
    if (layout.of(node).capacity != 0)
      usable.insert(domain == domains.of_node.end() ? to_name(node) : domain->second->name);
  }
  std::uint64_t crowded = 0;
  std::string example;
  std::size_t most = 0;
  for (std::uint32_t p = 0; p < map.partition_count(); ++p) {
    const std::vector<NodeId>& owners = map.owners[p];
    TreeMap<std::string, std::size_t> copies;
    std::size_t spanned = 0;
    for (const NodeId owner : owners) {
      const auto domain = domains.of_node.find(owner.value);
      if (domain == domains.of_node.end() || ++copies[domain->second->name] == 1) ++spanned;
    }
    if (spanned >= std::min(owners.size(), usable.size())) continue;
    ++crowded;
    for (const auto& [site, count] : copies) {
      if (count <= most) continue;
      most = count;
      example = to_name(PartitionId(p)) + " has " + std::to_string(count) + " of its " +
                std::to_string(owners.size()) + " copies in `" + site + "`";
    }
  }
  if (crowded == 0) return {};
  return grouped(crowded) + " of " + grouped(std::uint64_t{map.partition_count()}) +
         " partitions span fewer sites than they could (" + example + ")";
}

}  // namespace

bool has_repair(const Schedule& schedule) {
  return any_mechanism(schedule, [](const MechanismSpec& spec, const Params& params) {
    return spec.repairs != nullptr && spec.repairs(params);
  });
}

// It checks the map, because a plugin may know the topology by other means than the layout.
std::optional<std::string> placement_warning(const Schedule& schedule) {
  if (schedule.topology.sites.empty() || !capabilities_of(schedule).reports_partitions)
    return std::nullopt;
  std::vector<NodeId> nodes;
  for (std::uint32_t n = 1; n <= schedule.cluster.nodes; ++n) nodes.emplace_back(n);
  const PartitioningOptions& options = schedule.node.partitioning;
  const PlacementSpec* const placement = Placements::find(options.placement);
  if (placement != nullptr && placement->uses_zones) return std::nullopt;
  const auto map = make_map(Epoch{}, options, std::move(nodes), nullptr, layout_of(schedule));
  if (!map) return std::nullopt;
  using Level = TopologyOptions::Kind;
  for (const Level level : {Level::region, Level::zone, Level::rack}) {
    const std::string crowding = crowding_in(*map, failure_domains(schedule, level), schedule);
    if (crowding.empty()) continue;
    return "placement `" + options.placement + "` ignores zones: " + crowding +
           ", so the loss of one site can make keys unavailable or lose them";
  }
  return std::nullopt;
}

std::vector<std::string> doubts_about(const Schedule& schedule) {
  std::vector<std::string> out;
  if (replication_of(schedule.node).has_leader) {
    add_levels(schedule, out);
    for (const std::string& path : unused_settings(schedule))
      out.push_back("`" + path +
                    "` has no effect with `replicate: " + schedule.node.replication.name + "`");
  } else {
    add_blind(schedule, out);
    add_gate(schedule, out);
    add_tombstones(schedule, out);

    if (schedule.node.partitioning.prefer_primary != PartitioningOptions().prefer_primary) {
      out.emplace_back(
          "`cluster.prefer-primary` has no effect without `replicate: primary` or `raft`");
    }
    if (schedule.client.timestamps != ClientOptions().timestamps &&
        schedule.node.store.versions == VersionScheme::none) {
      out.emplace_back("`client.timestamps` has no effect without `versions`");
    }
  }
  if (schedule.host.queue != 0 && schedule.host.service == Duration::zero() &&
      schedule.host.bytes_per_s == 0) {
    out.emplace_back("`host.queue` has no effect unless a fault slows a node; set `host.service`");
  }
  const PlacementSpec* const placement = Placements::find(schedule.node.partitioning.placement);
  const auto is_weight = [](const auto& each) { return each.second > 1; };
  if (placement != nullptr && !placement->uses_capacities &&
      algo::any_of(schedule.cluster.capacities, is_weight)) {
    out.push_back("placement `" + std::string(placement->name) +
                  "` ignores capacities above 0, so only the load metrics use them");
  }
  if (schedule.node.partitioning.transfers != PartitioningOptions().transfers &&
      !is_staged(partitioning_of(schedule.node))) {
    out.emplace_back("`cluster.transfers` has no effect without `cluster.rebalance: staged`");
  }
  const auto is_leave = [](const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    return traits_of(step).removes_member && !Faults::find(inject->fault)->destroys;
  };
  if (schedule.node.sync.mechanisms.empty() && !is_staged(partitioning_of(schedule.node)) &&
      schedule.cluster.nodes > schedule.node.partitioning.replication &&
      algo::any_of(schedule.timeline, is_leave)) {
    out.emplace_back(
        "nothing copies the data of a node that leaves: name a mechanism in `sync`, or set "
        "`cluster.rebalance: staged`");
  }
  const SyncOptions& sync = schedule.node.sync;
  if ((sync.pass_at != 0ns || sync.pass_turn != 0) && pass_cycle(schedule.node) == 0ns)
    out.emplace_back(
        "`fetch.pass-at` and `fetch.pass-turn` have no effect without periodic passes");
  if (auto warning = placement_warning(schedule)) out.push_back(*std::move(warning));
  return out;
}

}  // namespace rejoin::sim
