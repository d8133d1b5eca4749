#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <string_view>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/replica_reads.hpp"

namespace rejoin::sim::invariants::replicas_converge {

namespace {

constexpr std::size_t kExamplesMax = 5;

// A key of which one owner lacks what others have.
struct Difference {
  Key key;
  OwnerCopy copy;
  std::vector<RequestId> held_there;  // by `others`
  std::vector<NodeId> others;         // who hold what it should
};

struct Differences : WrongCopies {
  std::uint64_t concurrent = 0;  // of `diverged`
  bool is_alone = true;          // in each of these keys, no other owner holds the same
  std::vector<Difference> examples;
  Subject subject{};  // of one of them, if possible of one that is guaranteed
};

// A key whose last acknowledged write no live owner has: they may well agree.
struct Lost {
  Key key;
  std::vector<OwnerCopy> copies;
  Subject subject;
  std::string premise;
};

struct Found {
  TreeMap<NodeId, Differences> by_node;
  std::vector<Lost> lost;
};

class ReplicasConverge final : public ReplicaInvariant {
 public:
  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    has_reads_ = world.replica_reads() != nullptr;
    if (has_reads_) return check_reads_agree(world, {at, event});
    std::vector<std::vector<const ShadowKey*>> acknowledged(world.partition_count());
    for (const auto& [key, history] : world.keys()) {
      if (!history.acknowledged.empty())
        acknowledged[history.partition.value].push_back(history.stored);
    }
    std::array<Found, 2> all;  // those that count, and those that are excused
    TreeMap<NodeId, std::uint64_t> keys_judged;
    std::uint64_t keys_in_all = 0;
    for (std::uint32_t p = 0; p < world.partition_count(); ++p) {
      const std::vector<NodeId> owners = world.live_owners(PartitionId(p));
      if (owners.size() < 2) continue;
      count_judgement();
      const auto keys = keys_of(world, owners, PartitionId(p), std::move(acknowledged[p]));
      for (const ShadowKey* key : keys) {
        if (!all_hold_the_last_write(world, owners, *key)) compare(world, owners, key->key, all);
      }
      for (const NodeId owner : owners) keys_judged[owner] += keys.size();
      keys_in_all += keys.size();
    }
    for (const Found& found : all) {
      if (!found.lost.empty())
        report(at, event, lost_everywhere(world, at, found.lost, keys_in_all));
      for (const auto& [node, differences] : found.by_node)
        report(at, event, finding(world, at, node, differences, keys_judged[node]));
    }
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override {
    if (has_reads_)
      return "no written key could be read directly at two replicas; the keys of a `model` are not "
             "read";
    return "no partition had two live owners at the end";
  }

 private:
  // The acknowledged keys, and the others that an owner has, in order.
  static std::vector<const ShadowKey*> keys_of(const World& world,
                                               const std::vector<NodeId>& owners,
                                               PartitionId partition,
                                               std::vector<const ShadowKey*> keys) {
    const std::size_t acknowledged = keys.size();
    for (const NodeId owner : owners) {
      const auto* const places = world.node(owner).records.find(partition.value);
      if (places == nullptr) continue;
      for (const ShadowNode::Place place : *places) {
        const KeyHistory* const history = place.of->history;
        const bool is_there =
            history != nullptr && !history->acknowledged.empty() && history->partition == partition;
        if (place.record() && !is_there) keys.push_back(place.of);
      }
    }
    if (keys.size() == acknowledged) return keys;
    algo::stable_sort(keys, {}, &ShadowKey::key);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return keys;
  }

  static bool all_hold_the_last_write(const World& world, const std::vector<NodeId>& owners,
                                      const ShadowKey& key) {
    return key.history != nullptr && algo::all_of(owners, [&](NodeId owner) {
             const ShadowRecord* const record = key.remembered_by(world.node(owner));
             return record != nullptr && !record->deleted && record->others.empty() &&
                    record->origin == key.history->writes.back().id;
           });
  }

  static std::vector<OwnerCopy> copies_of(const World& world, const std::vector<NodeId>& owners,
                                          const Key& key) {
    std::vector<OwnerCopy> copies;
    copies.reserve(owners.size());
    for (const NodeId owner : owners) {
      OwnerCopy copy{.node = owner};
      std::vector<RequestId> held;
      if (const ShadowRecord* record = world.stored(owner, key)) {
        held = record->origins();
        if (!record->deleted) copy.live = held;
        // Nor is it next to values that were written at the same time.
        algo::erase_if(copy.live, [&world](RequestId id) {
          const Operation* const write = world.find_write(id);
          return write != nullptr && write->kind == OperationKind::remove;
        });
        if (copy.live.size() > 1) algo::stable_sort(copy.live);
      }
      copy.has_value = !copy.live.empty();
      copy.missed = world.missed_write(key, held, kForever);
      copies.push_back(std::move(copy));
    }
    return copies;
  }

  // Otherwise two current copies differ because of a write or delete that was never acknowledged.
  static bool hold_concurrent_writes(const World& world, const Key& key,
                                     const std::vector<NodeId>& nodes) {
    std::vector<RequestId> held;
    for (const NodeId node : nodes) {
      const ShadowRecord* const record = world.remembered(node, key);
      if (record != nullptr && record->origins().size() > 1) return true;  // These are siblings.
      if (record != nullptr) std::ranges::copy(record->origins(), std::back_inserter(held));
    }
    return algo::any_of(held, [&](RequestId a) {
      return algo::any_of(
          held, [&](RequestId b) { return a != b && !world.older(a, b) && !world.older(b, a); });
    });
  }

  // If every copy is wrong, no owner is the odd one out, and the write is reported as lost.
  void compare(const World& world, const std::vector<NodeId>& owners, const Key& key,
               std::array<Found, 2>& all) const {
    std::vector<OwnerCopy> copies = copies_of(world, owners, key);
    const Agreement agreement = agreement_of(copies);
    const OwnerCopy* const right = agreement.right;
    if (right == nullptr) {
      const bool agree =
          algo::count(copies, copies.front().live, &OwnerCopy::live) == std::ssize(copies);
      const Subject subject{.write = copies.front().missed->id};
      const std::string premise = agree ? "acknowledged-writes-survive" : "";
      all[rule(subject, premise).excuse == nullptr ? 0 : 1].lost.push_back(
          {key, std::move(copies), subject, premise});
      return;
    }
    for (const OwnerCopy& copy : copies) {
      if (agreement.is_right(copy)) continue;
      Subject subject{.key = key};
      if (copy.missed != nullptr) subject.write = copy.missed->id;
      const Ruling ruling = rule(subject);
      Differences& differences = all[ruling.excuse == nullptr ? 0 : 1].by_node[copy.node];
      if (differences.examples.empty() || ruling.is_guaranteed) differences.subject = subject;
      differences.add(copy);
      if (copy.missed == nullptr && hold_concurrent_writes(world, key, {copy.node, right->node}))
        ++differences.concurrent;
      if (algo::count(copies, copy.live, &OwnerCopy::live) > 1) differences.is_alone = false;
      if (differences.examples.size() >= kExamplesMax) continue;
      Difference& example = differences.examples.emplace_back();
      example.key = key;
      example.copy = copy;
      example.held_there = right->live;
      for (const OwnerCopy& other : copies) {
        if (agreement.is_right(other)) example.others.push_back(other.node);
      }
    }
  }

  static Finding finding(const World& world, MonotonicTime at, NodeId node,
                         const Differences& differences, std::uint64_t keys_judged) {
    const std::uint64_t total = differences.total();
    std::string counts;
    const auto count = [&counts](std::uint64_t number, const char* what) {
      if (number != 0) append_item(counts, std::to_string(number) + what);
    };
    count(differences.missing, " missing");
    count(differences.stale, " stale");
    count(differences.concurrent, " of concurrent writes");
    count(differences.diverged - differences.concurrent,
          " with a write that was never acknowledged");
    Evidence evidence;
    for (const Difference& each : differences.examples) {
      evidence.add_event(at, node, difference_text(world, each))
          .citing(each.copy.live)
          .citing(each.held_there)
          .with_peers(each.others);
      if (each.copy.missed != nullptr) evidence.citing({each.copy.missed->id});
    }
    if (total > differences.examples.size()) {
      evidence.add_event(at, node,
                         "and " + count_text(total - differences.examples.size(), "more key"));
    }
    return {.node = node,
            .says = "at the end " + to_name(node) + " differs from " +
                    (differences.is_alone ? "" : "some of ") + "the other replicas in " +
                    std::to_string(total) + " of " + count_text(keys_judged, "key") + ": " + counts,
            .evidence = evidence.lines(),
            .code = differences.code(),
            .fields = Details()
                          .add("keys", keys_judged)
                          .add("missing", differences.missing)
                          .add("stale", differences.stale)
                          .add("diverged", differences.diverged)
                          .take(),
            .subject = differences.subject};
  }

  static std::string difference_text(const World& world, const Difference& difference) {
    const Operation* const missed = difference.copy.missed;
    std::string out = "holds " + seen_text(difference.copy.live, world) + " for " + difference.key;
    bool hold_it = false;
    if (missed != nullptr) {
      out += ", though the " + version_text(missed->id, world) + " was acknowledged at " +
             to_seconds_text(*missed->returned);
      hold_it = difference.held_there == std::vector<RequestId>{missed->id};
    }
    return out + "; " + list_text(difference.others) +
           (difference.others.size() == 1 ? " holds " : " hold ") +
           (hold_it ? "it" : seen_text(difference.held_there, world));
  }

  // One finding for all of their owners: none of them is the odd one out.
  Finding lost_everywhere(const World& world, MonotonicTime at, const std::vector<Lost>& lost,
                          std::uint64_t keys_judged) const {
    std::vector<std::string> keys;
    for (const Lost& each : lost) keys.push_back(each.key);
    Finding out;
    if (lost.size() == 1) out.key = lost.front().key;
    const auto deletes = static_cast<std::size_t>(algo::count_if(lost, [](const Lost& each) {
      return each.copies.front().missed->kind == OperationKind::remove;
    }));
    out.code = "lost-everywhere";
    out.fields =
        Details().add("keys", keys_judged).add("lost", lost.size()).add("deletes", deletes).take();
    const auto differing = algo::count(lost, "", &Lost::premise);
    if (differing != 0) out.fields["differing"] = std::to_string(differing);
    const Lost& worst = *std::ranges::max_element(lost, {}, [this](const Lost& each) {
      return rule(each.subject, each.premise).is_guaranteed;
    });
    out.subject = worst.subject;
    out.premise = worst.premise;
    out.says = std::string("at the end no live replica ") +
               (deletes == lost.size() ? "knows of the last acknowledged delete of "
                : deletes == 0         ? "holds the last acknowledged write of "
                                       : "holds the last acknowledged write or delete of ") +
               (lost.size() == 1 ? keys.front()
                                 : std::to_string(lost.size()) + " of " +
                                       count_text(keys_judged, "key") + ": " + name_ranges(keys));
    Evidence evidence;
    for (std::size_t i = 0; i < std::min(lost.size(), kExamplesMax); ++i) {
      const Operation& missed = *lost[i].copies.front().missed;
      evidence
          .add_event(*missed.returned, missed.id.client,
                     "receives the acknowledgement of the " + version_text(missed.id, world) +
                         " of " + missed.key)
          .citing({missed.id});
      evidence.add_event(at, lost[i].key,
                         held_instead(world, lost[i]) + "; " + left_on(world, lost[i]));
      for (const OwnerCopy& copy : lost[i].copies)
        evidence.citing(copy.live).with_peers({copy.node});
    }
    if (lost.size() > kExamplesMax) {
      evidence.add_event(at, "others", "and " + count_text(lost.size() - kExamplesMax, "more key"));
    }
    out.evidence = evidence.lines();
    return out;
  }

  // `node-1 and node-2 hold "old", node-3 holds nothing`.
  static std::string held_instead(const World& world, const Lost& lost) {
    TreeMap<std::vector<RequestId>, std::vector<NodeId>> holders;
    for (const OwnerCopy& copy : lost.copies) holders[copy.live].push_back(copy.node);
    return join(holders, ", ", [&world](const auto& each) {
      const auto& [live, nodes] = each;
      return list_text(nodes) + (nodes.size() == 1 ? " holds " : " hold ") + seen_text(live, world);
    });
  }

  // Where else the write, or what is newer, still is.
  static std::string left_on(const World& world, const Lost& lost) {
    std::vector<std::string> left;
    for (const auto& [id, node] : world.nodes()) {
      const ShadowRecord* const record = world.stored(id, lost.key);
      if (record == nullptr || world.missed_write(lost.key, record->origins(), kForever)) continue;
      left.push_back(to_name(id) + (!node.up       ? " (down)"
                                    : !node.member ? " (removed)"
                                                   : " (not an owner)"));
    }
    return left.empty() ? "no node has it any more" : "it remains on " + list_text(left);
  }

  bool has_reads_ = false;
};

[[maybe_unused]] const bool registered = register_invariant<ReplicasConverge>(
    "replicas-converge", "at the end, all live replicas of a partition hold the same data",
    "Checked at the end of the run, for each partition with at least two owners in the newest map "
    "that are up and members. They must store the same version of each key, and none may lack an "
    "acknowledged write. A tombstone is equivalent to an absent key. One violation is reported for "
    "each node that differs from the others, and one for all keys whose last acknowledged write is "
    "on no live replica. Each includes counts and examples. If this invariant is only a guarantee, "
    "and the strategy "
    "does not guarantee acknowledged-writes-survive for the run, a loss on which all replicas "
    "agree is reported as uncovered instead. For unmodified programs, each written key is read "
    "directly at each live replica, until they agree or limits.settle has passed. "
    "If an external system has `cluster.replication`, its running owners must agree, be ready, and "
    "be that many. "
    "Without `not-owner` answers or `owners`, the check only counts the current copies.",
    {.example = "versions: hlc\n"
                "sync: merkle\n"
                "check: [replicas-converge]",
     .blind_spot = "replicas that differed only during the run, or that are down at its end",
     .rank = Rank::core},
    true, {}, {.reads_replicas = true, .is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::replicas_converge
