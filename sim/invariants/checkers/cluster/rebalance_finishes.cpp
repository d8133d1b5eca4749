
#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::rebalance_finishes {

namespace {

class RebalanceFinishes final : public Invariant {
 public:
  explicit RebalanceFinishes(const Params& params)
      : Invariant(fact_set<fact::MapApplied, fact::RecordWritten>()),
        timeout_(params.get<Duration>("timeout")) {}

  void after(const FactEvent& event, const World& world) override {
    if (const auto* written = std::get_if<fact::RecordWritten>(&event.fact)) {
      if (written->cause != fact::WriteCause::repair || !written->stored) return;
      const Move* const move = world.map().move_of(written->partition);
      if (move != nullptr && move->to == event.source.node) changed_ = event.at;
      return;
    }
    if (epoch_ == world.map().epoch) return;
    epoch_ = world.map().epoch;
    changed_ = event.at;
    has_moved_ = has_moved_ || !world.map().moves.empty();
  }

  [[nodiscard]] MonotonicTime waits_until(const World& world) const override {
    return world.map().moves.empty() ? MonotonicTime{} : changed_ + timeout_;
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    const std::vector<Move>& moves = world.map().moves;
    if (!has_moved_) return;
    if (moves.empty()) return count_judgement();
    if (at - changed_ < timeout_) return;
    const auto stuck = algo::find_if(
        moves, [&](const Move& move) { return could_proceed(world, move.partition); });
    if (stuck == moves.end()) return;
    count_judgement();
    Evidence evidence;
    evidence.add_event(changed_, "rebalancing", "last makes progress");
    report(
        at, event,
        {.says = "the move of " + to_name(stuck->partition) + " to " + to_name(stuck->to) +
                 " is unfinished " + to_text(timeout_) +
                 " after the last progress, although all of its replicas are running",
         .evidence = evidence.lines(),
         .code = stuck->is_switched ? "never-released" : "never-copied",
         .fields = Details().add("partition", stuck->partition.value).add("to", stuck->to).take()});
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override {
    return has_moved_ ? "the last moves waited for a node, or had just begun"
                      : "no partition moved in stages";
  }

 private:
  [[nodiscard]] bool could_proceed(const World& world, PartitionId partition) const {
    const NodeId leader = world.leader();
    return !leader.is_none() && algo::all_of(world.nodes(), [&](const auto& each) {
      const auto& [id, node] = each;
      return !world.map().takes_writes(id, partition) || (node.up && can_talk(leader, id));
    });
  }

  Duration timeout_;
  Epoch epoch_;
  MonotonicTime changed_{};
  bool has_moved_ = false;
};

[[maybe_unused]] const bool registered = register_invariant<RebalanceFinishes>(
    "rebalance-finishes", "staged rebalancing does not get stuck",
    "Checked at the end of a run in which a partition has moved in stages. The recovery phase "
    "continues until no move is under way, or until `timeout` has passed without a new map or a "
    "record stored by a new owner. A move that is unfinished by then is a violation, unless one of "
    "its replicas is down or cut off from the leader. Under `primary` and `raft`, the records of a "
    "full copy are stored at its end, so `timeout` must exceed the longest copy.",
    {.example = "versions: hlc\n"
                "cluster: { nodes: 4, initial-members: 3, rebalance: staged }\n"
                "timeline:\n"
                "  - { write: key-1..key-50 }\n"
                "  - { join: node-4 }\n"
                "check:\n"
                "  - rebalance-finishes: { timeout: 5m }",
     .blind_spot = "moves that are slow but make progress, or whether they copied everything"},
    true, {param_spec("timeout", ParamType::duration, "10m", "the longest time without progress")});

}  // namespace

}  // namespace rejoin::sim::invariants::rebalance_finishes
