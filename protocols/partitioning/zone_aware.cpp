// Placement as an optimization, after Garage (Oulamara and Auvolat 2023). In order of priority:
// 1. Each partition is spread over the zones as evenly as their nodes allow.
// 2. Each node's load is in proportion to its capacity as far as (1) allows, to within one replica.
// 3. As few replicas as possible move.

#include <algorithm>
#include <cmath>
#include <numeric>
#include <string>
#include <utility>

#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/random.hpp"
#include "model/records/node_list.hpp"
#include "model/tree_map.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/partitioning/zone_aware/min_cost_flow.hpp"

namespace rejoin::partitioning::zone_aware {

namespace {

// The network has an edge from each partition to each node, at about 100 bytes.
constexpr std::uint64_t kPairsMax = 4'200'000;

struct Zone {
  std::vector<std::uint32_t> nodes;  // indices of members
  std::uint32_t least = 0;           // replicas of each partition
  std::uint32_t most = 0;
};

// Raises `level` from 0 until `total(level)`, which never falls, reaches `wanted`.
template <class Total>
double level_for(double wanted, double highest, Total total) {
  double low = 0;
  double high = highest;
  for (int step = 0; step < 80; ++step) {
    const double middle = (low + high) / 2;
    (total(middle) < wanted ? low : high) = middle;
  }
  return high;
}

class Problem {
 public:
  Problem(const PlacementInput& input, const Params& params)
      : input_(input),
        copies_(static_cast<std::uint32_t>(
            std::min<std::size_t>(input.replication, input.members.size()))),
        partitions_(input.partitions) {
    const std::string& level = params.get<std::string>("level");
    const std::size_t kind = level == "region" ? 0 : level == "zone" ? 1 : 2;
    TreeMap<std::uint32_t, Zone> by_domain;
    for (std::uint32_t i = 0; i < input.members.size(); ++i) {
      by_domain[input.layout.of(input.members[i]).domains[kind]].nodes.push_back(i);
    }
    for (auto& [domain, zone] : by_domain) zones_.push_back(std::move(zone));
    // Deals the replicas out to the zones. The last round may reach only some of them.
    spare_ = copies_;
    while (spare_ != 0) {
      std::uint32_t open = 0;
      for (Zone& zone : zones_) {
        zone.most = std::min(zone.least + 1, static_cast<std::uint32_t>(zone.nodes.size()));
        open += zone.most - zone.least;
      }
      if (open > spare_) break;
      for (Zone& zone : zones_) zone.least = zone.most;
      spare_ -= open;
    }
  }

  [[nodiscard]] std::size_t zone_count() const { return zones_.size(); }

  // The ideal number of replicas on each member, as a fraction.
  [[nodiscard]] std::vector<double> shares() const {
    const auto bounded = [this](const Zone& zone, double level) {
      return std::clamp(load_of(zone, level), partitions_ * zone.least, partitions_ * zone.most);
    };
    const double level = level_for(partitions_ * copies_, partitions_, [&](double tried) {
      double total = 0;
      for (const Zone& zone : zones_) total += bounded(zone, tried);
      return total;
    });
    std::vector<double> out(input_.members.size());
    for (const Zone& zone : zones_) {
      const double own = level_for(bounded(zone, level), partitions_,
                                   [&](double tried) { return load_of(zone, tried); });
      for (const std::uint32_t node : zone.nodes) out[node] = load_of(node, own);
    }
    return out;
  }

  // source -> partition -> (partition, zone) -> node -> sink. The source feeds the replicas that a
  // zone must have directly to (partition, zone).
  [[nodiscard]] std::vector<std::vector<NodeId>> solve() const {
    constexpr std::uint32_t kFirstNode = 2;
    const auto nodes = static_cast<std::uint32_t>(input_.members.size());
    std::uint32_t vertices = kFirstNode + nodes;
    std::vector<FlowEdge> edges;
    std::vector<std::pair<std::size_t, std::uint32_t>> choices;  // an edge to a node, its partition
    std::vector<std::uint32_t> all_zones(zones_.size());
    std::iota(all_zones.begin(), all_zones.end(), 0U);
    for (std::uint32_t p = 0; p < input_.partitions; ++p) {
      const std::uint32_t partition = vertices++;
      if (spare_ != 0) edges.push_back({kSource, partition, static_cast<std::int32_t>(spare_), 0});
      for (const std::uint32_t z : shuffled(all_zones, p)) {
        const Zone& zone = zones_[z];
        const std::uint32_t in_zone = vertices++;
        if (zone.least != 0)
          edges.push_back({kSource, in_zone, static_cast<std::int32_t>(zone.least), 0});
        if (zone.most > zone.least) edges.push_back({partition, in_zone, 1, 0});
        // Shuffled, or the same few nodes would share all their partitions.
        for (const std::uint32_t node : shuffled(zone.nodes, mix(p, in_zone))) {
          choices.emplace_back(edges.size(), p);
          edges.push_back({in_zone, kFirstNode + node, 1, held(p, input_.members[node]) ? 0 : 1});
        }
      }
    }
    // A path changes each node at most once. So no savings in moves pay for rounding a share up
    // while another node is below its share rounded down.
    const auto rounding_cost = static_cast<std::int32_t>(nodes + 1);
    constexpr double kError = 1e-7;
    const std::vector<double> ideal = shares();
    for (std::uint32_t node = 0; node < nodes; ++node) {
      const auto whole = static_cast<std::int32_t>(ideal[node] + kError);
      edges.push_back({kFirstNode + node, kSink, whole, 0});
      if (ideal[node] > whole + kError)
        edges.push_back({kFirstNode + node, kSink, 1, rounding_cost});
    }
    const std::vector<std::int32_t> flow = min_cost_flow(vertices, edges);
    std::vector<std::vector<NodeId>> owners(input_.partitions);
    for (const auto& [edge, p] : choices) {
      if (flow[edge] != 0) owners[p].push_back(input_.members[edges[edge].to - kFirstNode]);
    }
    for (std::uint32_t p = 0; p < input_.partitions; ++p) {
      CHECK_THAT(owners[p].size() == copies_);
      keep_order(p, owners[p]);
    }
    return owners;
  }

 private:
  // With `level` replicas for each unit of capacity. A node has at most one of each partition.
  [[nodiscard]] double load_of(std::uint32_t node, double level) const {
    return std::min(partitions_, level * input_.layout.of(input_.members[node]).capacity);
  }
  [[nodiscard]] double load_of(const Zone& zone, double level) const {
    double total = 0;
    for (const std::uint32_t node : zone.nodes) total += load_of(node, level);
    return total;
  }

  [[nodiscard]] bool held(std::uint32_t p, NodeId node) const {
    return p < input_.previous.size() && contains(input_.previous[p], node);
  }

  [[nodiscard]] static std::vector<std::uint32_t> shuffled(std::vector<std::uint32_t> items,
                                                           std::uint64_t key) {
    for (std::size_t left = items.size(); left > 1; --left) {
      const std::uint64_t random = draw({.domain = Domain::process, .who = key, .what = left});
      std::swap(items[left - 1], items[static_cast<std::size_t>(below(random, left))]);
    }
    return items;
  }

  // Owners that stay come first and in their old order, so that the primary stays too.
  void keep_order(std::uint32_t p, std::vector<NodeId>& owners) const {
    if (p >= input_.previous.size()) return;
    auto next = owners.begin();
    for (const NodeId node : input_.previous[p]) {
      const auto at = std::find(next, owners.end(), node);
      if (at != owners.end()) std::iter_swap(next++, at);
    }
  }

  const PlacementInput& input_;
  std::uint32_t copies_;
  double partitions_;
  std::vector<Zone> zones_;
  std::uint32_t spare_ = 0;  // replicas of each partition that are tied to no zone
};

std::string refuses(const PlacementInput& input, const Params& params) {
  if (std::uint64_t{input.partitions} * input.members.size() > kPairsMax) {
    return "partitions times nodes must be at most " + grouped(kPairsMax);
  }
  const Problem problem(input, params);
  const std::string& level = params.get<std::string>("level");
  const auto wanted = static_cast<std::uint64_t>(params.get<std::int64_t>("min_zones"));
  if (wanted > input.replication) {
    return count_text(input.replication, "replica") + " cannot span " + count_text(wanted, level);
  }
  if (wanted > problem.zone_count()) {
    return "min-zones asks for " + count_text(wanted, level) +
           ", but the nodes with capacity are in " + std::to_string(problem.zone_count());
  }
  const auto limit = static_cast<double>(params.get<std::int64_t>("max_load"));
  if (limit == 0) return {};
  const std::vector<double> shares = problem.shares();
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const double room = limit * input.layout.of(input.members[i]).capacity;
    if (shares[i] <= room + 1e-7) continue;
    return to_name(input.members[i]) + " has room for " +
           count_text(static_cast<std::uint64_t>(room), "replica") +
           ", but the most even layout gives it " +
           std::to_string(static_cast<std::uint64_t>(std::ceil(shares[i] - 1e-7))) +
           "; add nodes or capacity to its " + level + ", or raise max-load";
  }
  return {};
}

[[maybe_unused]] const bool registered = Placements::add(
    {.name = "zone-aware",
     .help = "spreads each partition over the zones, loads nodes by their capacity, and moves as "
             "little as possible",
     .params = {param_spec("level", ParamType::choice, "zone", "the kind of site to spread over",
                           {"region", "zone", "rack"}),
                param_spec("min_zones", ParamType::integer, "1",
                           "the map stays as it is while the members are in fewer sites"),
                param_spec("max_load", ParamType::integer, "0",
                           "most replicas for each unit of a node's capacity; 0 means no limit")},
     .place = [](const PlacementInput& input,
                 const Params& params) { return Problem(input, params).solve(); },
     .details =
         "Spreading comes first: with three zones and three replicas, each zone holds a full "
         "copy, however small it is. Within that rule, each node's load is proportional to "
         "its capacity, to within one replica. Among those layouts, a minimum-cost flow finds "
         "one with the fewest moves. A node outside all sites is a zone of its own.",
     .refuses = &refuses,
     .uses_previous = true,
     .uses_capacities = true,
     .is_staged = true,
     .uses_zones = true});

}  // namespace

}  // namespace rejoin::partitioning::zone_aware
