#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/invariants/world/catch_up_targets.hpp"

namespace rejoin::sim::invariants::no_stale_read_after_repair {

namespace {

class NoStaleReadAfterRepair final : public Invariant {
 public:
  NoStaleReadAfterRepair()
      : Invariant(fact_set<fact::RepairStarted, fact::RepairCompleted, fact::GateOpened,
                           fact::GateClosed, fact::OperationReturned, fact::ProcessStarted,
                           fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
                           fact::MapApplied, fact::RepairClaimTested>() |
                  CatchUpTargets::kInterests) {}

  void after(const FactEvent& event, const World& world) override {
    const NodeId node = event.source.node;
    if (CatchUpTargets::kInterests.contains(event.fact.index())) {
      targets_.absorb(event.at, node, event.fact);
    } else if (const auto* started = std::get_if<fact::RepairStarted>(&event.fact)) {
      started_[node][started->partition] = event.at;
    } else if (const auto* repaired = std::get_if<fact::RepairCompleted>(&event.fact)) {
      const MonotonicTime since = start_of_repair(event, repaired->partition);
      if (repaired->claims) claim(node, repaired->partition, {event.at, since, Claim::By::repair});
    } else if (const auto* opened = std::get_if<fact::GateOpened>(&event.fact)) {
      if (const auto fence = fenced_.find({node, opened->partition}); fence != fenced_.end())
        fence->second = std::min(fence->second, event.at);
      // It may promise more than it has to, and not less.
      const ShadowNode& shadow = world.node(node);
      const MonotonicTime since = std::max({opened->since, shadow.started, shadow.member_since});
      if (opened->claims_repaired)
        claim(node, opened->partition, {event.at, since, Claim::By::gate});
      targets_.forget(node, group_of_partition(opened->partition));
    } else if (const auto* closed = std::get_if<fact::GateClosed>(&event.fact)) {
      fenced_[{node, closed->partition}] = kForever;
    } else if (const auto* applied = std::get_if<fact::MapApplied>(&event.fact)) {
      // Who does not own a partition is free to forget it.
      if (applied->map == nullptr) return;
      algo::erase_if(claims_[node],
                     [&](const auto& each) { return !applied->map->owns(node, each.first); });
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&event.fact)) {
      judge(event, returned->operation, world);
    } else if (const auto* tested = std::get_if<fact::RepairClaimTested>(&event.fact)) {
      const Claim made{.at = tested->claimed,
                       .since = tested->started,
                       .by = Claim::By::process,
                       .disowned = tested->disowned};
      check(event, *tested->read, made, world, tested->role);
    } else {
      claims_.erase(node);  // a claim is made by one life of the node
      started_.erase(node);
      targets_.forget(node);
      stopped_[node] = event.at;
    }
  }

  void at_end(const World& world, MonotonicTime /*at*/, std::uint64_t /*event*/) override {
    has_partitions_ = world.system().reports_partitions;
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return has_partitions_ ? "no node answered reads of a partition that it had reported repaired"
                           : "no node started after an acknowledged write, passed `repaired`, and "
                             "answered a direct read";
  }

 private:
  struct Claim {
    // A partition is claimed by the end of its repair, or by lifting its fence without one. A
    // process claims all of its keys, by passing `repaired`.
    enum class By : std::uint8_t { repair, gate, process };
    MonotonicTime at{};
    MonotonicTime since{};  // It covers the writes that were acknowledged before this.
    By by{};
    bool is_dated_by_leader = false;
    std::optional<MonotonicTime> disowned{};  // The process gained the key of the read after this.
  };

  // When it was seen to begin, whatever the node says. One that nobody saw begins as it ends.
  MonotonicTime start_of_repair(const FactEvent& event, PartitionId partition) {
    auto& of_node = started_[event.source.node];
    const auto found = of_node.find(partition);
    if (found == of_node.end()) return event.at;
    const MonotonicTime started = found->second;
    of_node.erase(found);
    return started;
  }

  void claim(NodeId node, PartitionId partition, Claim claim) {
    const MonotonicTime outdated = targets_.outdated_at(node, group_of_partition(partition));
    claim.is_dated_by_leader = outdated < claim.since;
    claim.since = std::min(claim.since, outdated);
    claims_[node][partition].push_back(claim);
  }

  // The strongest claim made before the read was invoked.
  [[nodiscard]] std::optional<Claim> claim_before(NodeId node, PartitionId partition,
                                                  MonotonicTime time) const {
    const auto of_node = claims_.find(node);
    if (of_node == claims_.end()) return std::nullopt;
    const auto of_partition = of_node->second.find(partition);
    if (of_partition == of_node->second.end()) return std::nullopt;
    std::optional<Claim> best;
    for (const Claim& each : of_partition->second) {
      if (each.at < time && (!best || each.since > best->since)) best = each;
    }
    return best;
  }

  // The answer may be that of any owner.
  [[nodiscard]] std::optional<Claim> weakest_claim(PartitionId partition, MonotonicTime time,
                                                   const World& world) const {
    std::optional<Claim> weakest;
    for (const NodeId owner : world.map().owners_of(partition)) {
      const std::optional<Claim> made = claim_before(owner, partition, time);
      // A process that has stopped may have answered before that.
      const auto stopped = stopped_.find(owner);
      if (!world.node(owner).up && (stopped == stopped_.end() || stopped->second < time)) continue;
      if (!made) return std::nullopt;
      if (!weakest || made->since < weakest->since) weakest = made;
    }
    return weakest;
  }

  void judge(const FactEvent& event, const Operation& read, const World& world) {
    if (!is_answered_read(read)) return;
    const bool asks_all = !read.direct && read.level == Consistency::first;
    if (!read.direct && read.level != Consistency::one && !asks_all) return;
    const NodeId node = server_of(read);
    const PartitionId partition = world.partition_of_key(read.key);
    const std::optional<Claim> made = asks_all ? weakest_claim(partition, read.invoked, world)
                                               : claim_before(node, partition, read.invoked);
    if (!made) return;
    // Until all its mechanisms have finished, a fenced coordinator asks another replica.
    const auto fence = fenced_.find({node, partition});
    if (!read.direct && !asks_all && fence != fenced_.end() && fence->second > read.invoked) return;
    check(event, read, *made, world);
  }

  // The rule for every kind of system. The claim was made before the read, and covers its key.
  void check(const FactEvent& event, const Operation& read, const Claim& made, const World& world,
             const std::string& role = {}) {
    count_judgement();
    const NodeId node = made.by == Claim::By::process ? read.via : server_of(read);
    const Operation* missed = world.missed_write(read.key, read.observed, made.since);
    if (missed == nullptr || !is_new(node, read.key)) return;
    Evidence evidence;
    evidence.add_observed(read, world).add(*missed);
    Details details;
    details.write("missed", *missed).add("repaired_as_of", made.since);
    const std::string claimed = made.by == Claim::By::process
                                    ? describe_process(event.at, read, made, world, evidence)
                                    : describe_partition(read, made, world, evidence, details);
    report(event,
           {.node = node,
            .key = read.key,
            .says = to_name(node) + claimed + " with " + returned_text(read, world) +
                    ", older than the " + version_text(missed->id, world) + " acknowledged at " +
                    to_seconds_text(missed->returned.value_or(missed->invoked)),
            .evidence = evidence.lines(),
            .code = made.by == Claim::By::gate ? "never-repaired"
                    : made.disowned            ? "gained-key"
                                               : "incomplete-repair",
            .fields = details.take(),
            .role = role,
            .subject = {.write = missed->id}});
  }

  // These two add the claim and the read to the evidence, and return them as a clause.
  static std::string describe_process(MonotonicTime now, const Operation& read, const Claim& made,
                                      const World& world, Evidence& evidence) {
    const std::string what = "a direct read of " + read.key;
    evidence.add_event(made.since, read.via, "starts")
        .add_event(made.at, read.via, "claims to be repaired");
    if (made.disowned)
      evidence.add_event(*made.disowned, read.via, "says that it does not own " + read.key);
    evidence.add_event(now, read.via, "answers " + what + " with " + returned_text(read, world))
        .citing(read.observed);
    const std::string claimed = " started at " + to_seconds_text(made.since) +
                                " and claimed to be repaired at " + to_seconds_text(made.at);
    if (!made.disowned) return claimed + ", then answered " + what;
    return claimed + ". It later gained " + read.key + ", and as its owner answered a direct read";
  }

  static std::string describe_partition(const Operation& read, const Claim& made,
                                        const World& world, Evidence& evidence, Details& details) {
    const PartitionId partition = world.partition_of_key(read.key);
    const std::string name = to_name(partition);
    const std::string since = to_seconds_text(made.since);
    const bool by_gate = made.by == Claim::By::gate;
    const std::string what =
        made.is_dated_by_leader
            ? "reports that " + name + " has the state that its leader had until " + since
        : by_gate ? "opens " + name +
                        " without a repair, and so claims that it was up to date when it became "
                        "a member at " +
                        since
                  : "reports the repair of " + name + ", started at " + since + ", complete";
    evidence.add_event(made.at, server_of(read), what).add(read);
    details.read(read).add("partition", partition.value);
    return (by_gate ? " served " + name + " as if repaired since "
                    : " reported " + name + " repaired as of ") +
           since + ", then answered " + read_text(read);
  }

  bool has_partitions_ = true;
  TreeMap<NodeId, TreeMap<PartitionId, std::vector<Claim>>> claims_;
  TreeMap<NodeId, TreeMap<PartitionId, MonotonicTime>> started_;  // repairs under way
  TreeMap<NodeId, MonotonicTime> stopped_;
  CatchUpTargets targets_;
  TreeMap<std::pair<NodeId, PartitionId>, MonotonicTime> fenced_;  // until when
};

[[maybe_unused]] const bool registered = register_invariant<NoStaleReadAfterRepair>(
    "no-stale-read-after-repair",
    "after a repair, a node serves data at least as fresh as the start of that repair",
    "Checked on every direct read and every read at level one, if the answering node had reported "
    "the key's partition as repaired before the read began. At level `first`, every running owner "
    "must have, and the weakest report counts. After RepairCompleted, the data must "
    "be at least as fresh as the start of that repair. If the node lifted its read fence without a "
    "repair, the data must be as fresh as the latest of three times: the start of the process, the "
    "node's admission to the cluster, and the time that the node reports. A report remains in "
    "force until the process ends or the node stops owning the partition. A Raft follower need "
    "only be as fresh as the commit index that its leader sent it, which may have been delayed. "
    "In an external system, `cluster.system.repaired` says how a node claims a repair. rejoin then "
    "reads its keys at once, and those that it has owned since the claim must be as fresh as the "
    "start of its process. With `repaired-covers: gained-keys`, so must those that it gains later.",
    {.example = "versions: hlc\n"
                "sync: rejoin-sync\n"
                "timeline:\n"
                "  - { crash: node-3 }\n"
                "  - { write: key-1 }\n"
                "  - { after: 1m, restart: node-3 }\n"
                "  - { after: 30s, read: { key: key-1, via: node-3, direct: true } }\n"
                "check: [no-stale-read-after-repair]",
     .blind_spot = "stale reads before the repair completes, or missed writes that were made after "
                   "it began",
     .rank = Rank::core},
    false, {}, {.is_main = true, .reads_claims = true});

}  // namespace

}  // namespace rejoin::sim::invariants::no_stale_read_after_repair
