#include "protocols/partitioning/placement.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"

namespace rejoin {

namespace {

struct Placed {
  const PlacementSpec* by = nullptr;
  Params params;
  PlacementInput input;
  std::vector<std::vector<NodeId>> owners;
};

const Placed& placed(Placed wanted, std::vector<Placed>& known) {
  constexpr std::size_t kKnownMax = 8;
  for (const Placed& each : known) {
    if (each.by == wanted.by && each.params == wanted.params && each.input == wanted.input) {
      return each;
    }
  }
  if (known.size() == kKnownMax) known.erase(known.begin());
  wanted.owners = wanted.by->place(wanted.input, wanted.params);
  CHECK_THAT(wanted.owners.size() == wanted.input.partitions);
  return known.emplace_back(std::move(wanted));
}

}  // namespace

bool is_staged(const PartitioningOptions& options) {
  if (options.rebalance != Rebalance::automatic) return options.rebalance == Rebalance::staged;
  const PlacementSpec* const placement = Placements::find(options.placement);
  return placement != nullptr && placement->is_staged;
}

tl::expected<PartitionMap, std::string> make_map(Epoch epoch, const PartitioningOptions& options,
                                                 std::vector<NodeId> members, Commons* commons,
                                                 const Layout& layout, const PartitionMap* previous,
                                                 bool has_limits) {
  const PlacementSpec* placement = Placements::find(options.placement);
  if (placement == nullptr) {
    return tl::unexpected("no placement is called \"" + options.placement + "\"");
  }
  if (options.partitions == 0 || options.replication == 0) {
    return tl::unexpected(std::string("partitions and replication are at least 1"));
  }
  // Equal ids are the same member: no ties that could be seen.
  std::sort(members.begin(), members.end());
  members.erase(std::unique(members.begin(), members.end()), members.end());
  algo::erase_if(members, [&layout](NodeId node) { return layout.of(node).capacity == 0; });
  const bool is_short = members.size() < options.replication;
  if (members.empty() || (is_short && options.shortage == MapShortage::refuse)) {
    return tl::unexpected("not enough nodes: " + std::to_string(members.size()) + " of " +
                          std::to_string(options.replication));
  }
  std::vector<Placed> none;
  std::vector<Placed>& known = commons == nullptr ? none : commons->of<std::vector<Placed>>();
  Placed wanted{.by = placement,
                .params = with_defaults(options.placement_params, placement->params),
                .input = {.partitions = options.partitions,
                          .replication = options.replication,
                          .members = std::move(members),
                          .layout = layout},
                .owners = {}};
  if (placement->uses_previous && previous != nullptr) wanted.input.previous = previous->owners;
  if (has_limits && placement->refuses != nullptr) {
    std::string why = placement->refuses(wanted.input, wanted.params);
    if (!why.empty()) return tl::unexpected(std::move(why));
  }
  return PartitionMap{.epoch = epoch, .owners = placed(std::move(wanted), known).owners};
}

}  // namespace rejoin
