#include "protocols/partitioning/rebalance.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "protocols/node/move_sources.hpp"

namespace rejoin {

namespace rebalance_detail {

namespace {

// Replaces `from` by `to`. Either may be none.
std::vector<NodeId> replaced(std::vector<NodeId> owners, NodeId from, NodeId to) {
  if (from.is_none()) owners.push_back(to);
  std::ranges::replace(owners, from, to);
  std::erase(owners, NodeId{});
  return owners;
}

class Planner {
 public:
  explicit Planner(const RebalanceInput& input) : in_(input), next_(input.map) {
    next_.epoch = input.map.epoch.next();
    next_.changed.resize(next_.partition_count());
    next_.moves.clear();
  }

  RebalanceStep plan() {
    for (std::uint32_t p = 0; !in_.departed.empty() && p < next_.partition_count(); ++p) {
      if (in_.replicas_vote) {
        retire_voter(PartitionId(p));
      } else {
        write_off(PartitionId(p));
      }
    }
    for (const Move& move : in_.map.moves) {
      if (next_.changed_at(move.partition) != next_.epoch) advance(move);
    }
    // Partitions that have lost a replica come first.
    for (const bool is_urgent : {true, false}) {
      for (std::uint32_t p = 0; p < next_.partition_count(); ++p) begin(PartitionId(p), is_urgent);
    }
    algo::stable_sort(next_.moves, {}, &Move::partition);
    if (algo::count(next_.changed, next_.epoch) != 0) out_.map = std::move(next_);
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool is_member(NodeId node) const {
    return std::ranges::binary_search(in_.members, node);
  }
  [[nodiscard]] const local::MoveProgress& progress_of(NodeId node) const {
    const auto at = in_.progress.find(node);
    return at == in_.progress.end() ? no_progress_ : at->second;
  }

  // A copy that waits for a leader, or for a node that is down, would only take the place of one
  // that can proceed.
  [[nodiscard]] bool can_copy(const Move& move) const {
    const std::vector<NodeId> sources = transfer_sources(next_.owners_of(move.partition), move.from,
                                                         in_.members, in_.options.replication);
    const auto is_down = [this](NodeId node) { return in_.down.contains(node); };
    return !in_.stalled.contains(move.partition) && is_member(move.to) && !is_down(move.to) &&
           !sources.empty() && algo::none_of(sources, is_down);
  }

  // The exception to invariant 2. A voter that never returns would still count towards a majority.
  void retire_voter(PartitionId p) {
    std::vector<NodeId>& owners = next_.owners[p.value];
    const auto is_owner = [&](NodeId node) { return contains(owners, node); };
    if (in_.map.move_of(p) != nullptr || in_.stalled.contains(p) ||
        !algo::all_of(in_.target.owners_of(p), is_owner))
      return;
    const auto is_departed = [this](NodeId node) { return contains(in_.departed, node); };
    if (algo::erase_if(owners, is_departed) != 0) next_.changed[p.value] = next_.epoch;
  }

  // The exception to invariant 3. The partition then gains replicas one at a time.
  void write_off(PartitionId p) {
    const auto is_departed = [this](NodeId node) { return contains(in_.departed, node); };
    const auto has_lost_majority = [&](const std::vector<NodeId>& owners) {
      // After one write-off, the few owners that are left may depart too.
      const auto departed = algo::count_if(owners, is_departed);
      return std::cmp_greater(departed, in_.options.replication / 2) ||
             (departed != 0 && departed == std::ssize(owners));
    };
    std::vector<NodeId>& owners = next_.owners[p.value];
    const Move* const move = in_.map.move_of(p);
    const bool has_old_owners = move != nullptr && move->is_switched;
    if (!has_lost_majority(owners) &&
        !(has_old_owners && has_lost_majority(replaced(owners, move->to, move->from))))
      return;
    algo::erase_if(owners, is_departed);
    if (owners.empty()) owners = in_.target.owners_of(p);
    next_.changed[p.value] = next_.epoch;
  }

  void advance(Move move) {
    const PartitionId p = move.partition;
    const Epoch since = in_.map.changed_at(p);
    if (move.is_switched) {
      const std::vector<NodeId> old = covering_owners(
          replaced(next_.owners_of(p), move.to, move.from), in_.members, in_.options.replication);
      const auto is_fenced = [&](NodeId node) { return progress_of(node).durable >= since; };
      // Epochs of leaders shut out a former owner, so the move need not wait for its fence.
      const bool is_waived =
          in_.has_leaders && !is_member(move.from) && (old.empty() || in_.stalled.contains(p));
      if (!is_waived && (old.empty() || !algo::all_of(old, is_fenced)))
        return next_.moves.push_back(move);
    } else if (in_.target.owns(move.to, p) && !in_.target.owns(move.from, p) && can_copy(move)) {
      const auto& copied = progress_of(move.to).copied;
      if (const auto at = copied.find(p); at == copied.end() || at->second != since) {
        ++copying_;
        return next_.moves.push_back(move);
      }
      move.is_switched = true;
      next_.owners[p.value] = replaced(next_.owners_of(p), move.from, move.to);
      next_.moves.push_back(move);
    }
    next_.changed[p.value] = next_.epoch;
  }

  void begin(PartitionId p, bool is_urgent) {
    if (in_.map.move_of(p) != nullptr || next_.changed_at(p) == next_.epoch) return;
    const std::vector<NodeId>& owners = next_.owners_of(p);
    const std::vector<NodeId>& target = in_.target.owners_of(p);
    Move move{.partition = p};
    for (const NodeId owner : owners) {
      const bool is_better = move.from.is_none() || (is_member(move.from) && !is_member(owner));
      if (is_better && !contains(target, owner) && owners.size() >= target.size())
        move.from = owner;
    }
    if (is_urgent == is_member(move.from)) return;
    move.to = successor(move, target);
    if (move.to.is_none()) return;
    if (!out_.stranded && covering_owners(owners, in_.members, in_.options.replication).empty())
      out_.stranded = p;
    if (copying_ >= in_.options.transfers || !can_copy(move)) return;
    ++copying_;
    next_.moves.push_back(move);
    next_.changed[p.value] = next_.epoch;
  }

  // The missing owner that shares its region, zone and rack with the fewest of those that stay.
  // Unless the partition has lost a replica, it is worth waiting for while it is down.
  [[nodiscard]] NodeId successor(const Move& move, const std::vector<NodeId>& target) const {
    using Rank = std::tuple<std::array<std::uint32_t, 3>, bool, NodeId>;
    const std::vector<NodeId>& owners = next_.owners_of(move.partition);
    std::optional<Rank> best;
    for (const NodeId node : target) {
      const bool is_down = in_.down.contains(node);
      if (contains(owners, node) || (is_down && !is_member(move.from))) continue;
      std::array<std::uint32_t, 3> neighbors{};
      for (const NodeId owner : owners) {
        for (std::size_t level = 0; owner != move.from && level < neighbors.size(); ++level) {
          if (in_.layout.of(owner).domains[level] == in_.layout.of(node).domains[level]) {
            ++neighbors[level];
          }
        }
      }
      const Rank rank(neighbors, is_down, node);
      if (!best || rank < *best) best = rank;
    }
    return best ? std::get<NodeId>(*best) : NodeId{};
  }

  const RebalanceInput& in_;
  const local::MoveProgress no_progress_{};
  PartitionMap next_;
  RebalanceStep out_;
  std::uint32_t copying_ = 0;
};

}  // namespace

}  // namespace rebalance_detail

RebalanceStep next_step(const RebalanceInput& input) {
  return rebalance_detail::Planner(input).plan();
}

PartitionMap with_moves_done(const PartitionMap& map) {
  PartitionMap out{.epoch = map.epoch, .owners = map.owners};
  for (const Move& move : map.moves) {
    std::vector<NodeId>& owners = out.owners[move.partition.value];
    if (!move.is_switched) owners = rebalance_detail::replaced(owners, move.from, move.to);
  }
  return out;
}

}  // namespace rejoin
