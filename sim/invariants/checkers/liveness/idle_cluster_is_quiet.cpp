// Checks that a cluster without faults and writes comes to rest.
#include <algorithm>
#include <optional>
#include <tuple>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/machines.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::idle_cluster_is_quiet {

namespace {

// A snapshot whose transfer began before the last operation may have to be followed by a newer one.
constexpr std::size_t kSnapshotsMax = 2;

class IdleClusterIsQuiet final : public Invariant {
 public:
  explicit IdleClusterIsQuiet(const Params& params)
      : Invariant(fact_set<fact::OperationInvoked, fact::OperationAbandoned, fact::RecordWritten,
                           fact::RepairCompleted, fact::FullCopyBegun, fact::SnapshotInstalled,
                           fact::BecameLeader, fact::BecamePrimary, fact::MemberRemoved,
                           fact::MapApplied, fact::InSyncChanged, fact::HealthChanged,
                           fact::HealthChecked, fact::VoteGranted, fact::PreVoteStarted>()),
        after_(params.get<Duration>("after")),
        watch_(params.get<Duration>("for")) {}

  void before(const FactEvent& event, const World& world) override {
    if (aftermath().machines == nullptr) return;
    if (is_work(event, world)) worked_ = event.at;
    const std::optional<MonotonicTime> since = idle_since();
    if (!since || event.at - *since < rest()) return;
    const auto [code, did] = unrest(event, world);
    if (code == nullptr) return;
    count_judgement();
    fail(event, code, did);
  }

  [[nodiscard]] MonotonicTime waits_until(const World& /*world*/) const override {
    const std::optional<MonotonicTime> since = idle_since();
    return since && violations().empty() ? *since + rest() + watch_ : MonotonicTime{};
  }

  void at_end(const World& /*world*/, MonotonicTime at, std::uint64_t /*event*/) override {
    const std::optional<MonotonicTime> since = idle_since();
    if (!since || at - *since < rest()) return;
    count_judgement();
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "a fault or heavy loss was left, or no majority was running";
  }

 private:
  [[nodiscard]] Duration rest() const { return after_ + aftermath().rebalance_delay; }

  [[nodiscard]] std::optional<MonotonicTime> idle_since() const {
    const Machines* const machines = aftermath().machines;
    if (machines == nullptr || !machines->time_to_lead(std::nullopt) || aftermath().has_faults())
      return std::nullopt;
    return std::max(worked_, machines->core().disturbed);
  }

  // Recovery may take any time, as long as it does not repeat itself.
  bool is_work(const FactEvent& event, const World& world) {
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&event.fact)) {
      if (invoked->operation.direct) return false;
      copies_.clear();  // The operation can make them out of date.
      snapshots_.clear();
      return true;
    }
    if (const auto* removed = std::get_if<fact::MemberRemoved>(&event.fact))
      return !world.node(removed->node).up || world.ledger().drains(removed->node);
    const MonotonicTime disturbed = aftermath().machines->core().disturbed;
    if (std::exchange(disturbed_, disturbed) != disturbed) {
      done_.clear();
      copies_.clear();
      snapshots_.clear();
      repairs_.clear();
      detections_.clear();
    }
    const NodeId node = event.source.node;
    // A slow detector starts the recovery from a death only minutes later.
    const auto detects = [&](NodeId dead) {
      return !world.node(dead).up && detections_.emplace(node, dead).second;
    };
    if (const auto* changed = std::get_if<fact::HealthChanged>(&event.fact))
      return changed->health == fact::Health::down && detects(changed->target);
    if (const auto* checked = std::get_if<fact::HealthChecked>(&event.fact))
      return checked->is_down && detects(checked->target);
    if (const auto* written = std::get_if<fact::RecordWritten>(&event.fact))
      return written->stored && written->cause == fact::WriteCause::repair &&
             done_.emplace(node, written->partition, written->origin).second;
    if (const auto* repaired = std::get_if<fact::RepairCompleted>(&event.fact))
      return repaired->claims && repairs_[{node, repaired->partition}]++ <=
                                     aftermath().schedule->node.sync.mechanisms.size();
    if (const auto* installed = std::get_if<fact::SnapshotInstalled>(&event.fact)) {
      TreeSet<LogIndex>& indexes = snapshots_[{node, installed->group}];
      return indexes.insert(installed->index).second && indexes.size() <= kSnapshotsMax;
    }
    if (const auto* copy = std::get_if<fact::FullCopyBegun>(&event.fact))
      return copies_.emplace(copy->follower, group_of_partition(copy->partition)).second;
    return is_any<fact::OperationAbandoned>(event.fact);
  }

  // A group that has lost its majority rightly campaigns for ever.
  [[nodiscard]] bool can_elect(GroupId group) const {
    return group == kClusterGroup ||
           aftermath().machines->time_to_lead(partition_with(group)).excuse == nullptr;
  }

  [[nodiscard]] static PartitionId partition_with(GroupId group) {
    return PartitionId(group.value - group_of_partition(PartitionId(0)).value);
  }

  // A pre-vote changes nothing while there is a leader (Raft dissertation, 9.6).
  [[nodiscard]] bool starts_election(const FactEvent& event, const World& world) const {
    if (const auto* vote = std::get_if<fact::VoteGranted>(&event.fact))
      return vote->candidate == event.source.node && can_elect(vote->group);
    const auto* const asked = std::get_if<fact::PreVoteStarted>(&event.fact);
    if (asked == nullptr || !can_elect(asked->group)) return false;
    return asked->group == kClusterGroup ? world.leader().is_none()
                                         : !world.is_led(partition_with(asked->group));
  }

  [[nodiscard]] std::pair<const char*, std::string> unrest(const FactEvent& event,
                                                           const World& world) const {
    const Fact& what = event.fact;
    if (const auto* repaired = std::get_if<fact::RepairCompleted>(&what)) {
      if (repaired->claims) return {"copy", "repaired " + to_name(repaired->partition) + " again"};
    } else if (const auto* written = std::get_if<fact::RecordWritten>(&what)) {
      if (written->stored && !written->deleted)
        return {"copy", "stored a version of " + written->key + " again"};
    } else if (const auto* copy = std::get_if<fact::FullCopyBegun>(&what)) {
      return {"copy", "began a full copy of " + to_name(copy->partition)};
    } else if (const auto* removed = std::get_if<fact::MemberRemoved>(&what)) {
      return {"eviction", "evicted " + to_name(removed->node) + ", which was running"};
    } else if (const auto* applied = std::get_if<fact::MapApplied>(&what)) {
      if (applied->map != nullptr && applied->map->epoch > world.map().epoch)
        return {"map-change", "applied a new partition map"};
    } else if (is_any<fact::InSyncChanged>(what)) {
      return {"map-change", "applied a new in-sync set"};
    } else if (is_any<fact::SnapshotInstalled>(what)) {
      return {"copy", "installed a snapshot"};
    } else if (is_any<fact::BecameLeader, fact::BecamePrimary>(what)) {
      return {"election", "became a leader"};
    } else if (starts_election(event, world)) {
      return {"election", "started an election"};
    }
    return {};
  }

  [[nodiscard]] static Details details_of(const Fact& unrest) {
    Details out;
    if (const auto* removed = std::get_if<fact::MemberRemoved>(&unrest))
      out.add("member", removed->node);
    const auto add_partition = [&](const auto& each) {
      if constexpr (requires { each.partition.next(); }) {
        out.add("partition", each.partition.value);
      } else if constexpr (requires { each.group; }) {
        if (each.group > kClusterGroup) out.add("partition", partition_with(each.group).value);
      }
    };
    std::visit(add_partition, unrest);
    return out;
  }

  void fail(const FactEvent& now, const char* code, const std::string& did) {
    const NodeId node = now.source.node;
    const MonotonicTime since = *idle_since();
    report(now, {.says = to_name(node) + " " + did + " at " + to_seconds_text(now.at) +
                         ", although the cluster had been idle since " + to_seconds_text(since),
                 .evidence =
                     Evidence()
                         .add_event(since, "cluster", "has its last fault, operation or new data")
                         .add_event(now.at, node, did)
                         .lines(),
                 .code = code,
                 .fields = details_of(now.fact).add("idle_since", since).take()});
  }

  Duration after_;
  Duration watch_;
  MonotonicTime worked_{};
  MonotonicTime disturbed_{};
  TreeSet<std::pair<NodeId, GroupId>> copies_;                        // since then
  TreeSet<std::tuple<NodeId, PartitionId, RequestId>> done_;          // likewise
  TreeSet<std::pair<NodeId, NodeId>> detections_;                     // likewise
  TreeMap<std::pair<NodeId, GroupId>, TreeSet<LogIndex>> snapshots_;  // likewise
  // Each mechanism may repair a replica once, and so may a move.
  TreeMap<std::pair<NodeId, PartitionId>, std::size_t> repairs_;
};

[[maybe_unused]] const bool registered = register_invariant<IdleClusterIsQuiet>(
    "idle-cluster-is-quiet",
    "after recovery, an idle cluster makes no copies, elections, evictions or map changes",
    "Checked once the cluster has been idle for `after`: no fault is in force, no process has "
    "started, stopped or been found dead, no client has used it, and no repair has brought a node "
    "anything new. The "
    "recovery phase then continues for `for`. Periodic passes and the eviction of a dead node are "
    "allowed, but no node may store the same value again. An election counts even if nobody wins "
    "it, "
    "unless its group has lost its majority. A pre-vote counts while its group has no leader.",
    {.example = "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { crash: node-3, for: 30s }\n"
                "check: [idle-cluster-is-quiet]",
     .blind_spot = "needless work while clients are active, or messages that change nothing"},
    true,
    {param_spec("after", ParamType::duration, "1m",
                "how long the cluster may take to come to rest"),
     param_spec("for", ParamType::duration, "1m",
                "how long the recovery phase watches it after that")},
    {.is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::idle_cluster_is_quiet
