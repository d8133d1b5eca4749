// Checks that a node recovers all the records, hints and votes that it called durable.
#include <algorithm>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/invariants/world/contents.hpp"

namespace rejoin::sim::invariants::recovery_complete {

namespace {

class RecoveryComplete final : public Invariant {
 public:
  RecoveryComplete()
      : Invariant(fact_set<fact::StoreDurable, fact::StoreRecovered, fact::HintStored,
                           fact::HintsDurable, fact::HintEnded, fact::HintsRecovered,
                           fact::VoteGranted, fact::LogRecovered, fact::PartitionDropped,
                           fact::DiskWiped, fact::DiskRestored, fact::FaultInjected>()) {}

  void after(const FactEvent& event, const World& world) override {
    const Fact& what = event.fact;
    if (const auto* fault = std::get_if<fact::FaultInjected>(&what)) {
      for (const NodeId node : fault->nodes) {
        if (fault->traits.founds_cluster) disks_[node].votes.clear();  // It begins a new log.
      }
      return;
    }
    if (!world.system().reports_internals) return;
    Promised& disk = disks_[event.source.node];
    // Whether a fault has harmed the component since the node last read these files.
    const auto find_excuse = [&](const char* component, MonotonicTime& last_read) {
      const bool is_harmed = world.ledger().was_harmed(event.source.node, component,
                                                       std::exchange(last_read, event.at));
      excuse_ = is_harmed ? &excuse::kDiskHarmed : nullptr;
    };
    if (const auto* durable = std::get_if<fact::StoreDurable>(&what)) {
      disk.store = durable->up_to;
    } else if (const auto* hint = std::get_if<fact::HintStored>(&what)) {
      disk.hints[hint->seq] = {hint->owner, hint->origin};
    } else if (const auto* hints = std::get_if<fact::HintsDurable>(&what)) {
      disk.hints_durable = hints->up_to;
    } else if (const auto* ended = std::get_if<fact::HintEnded>(&what)) {
      algo::erase_if(disk.hints, [ended](const auto& each) {
        return each.second == std::pair(ended->owner, ended->origin);
      });
    } else if (const auto* vote = std::get_if<fact::VoteGranted>(&what)) {
      disk.votes[vote->group] = *vote;
    } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&what)) {
      disk.votes.erase(group_of_partition(dropped->partition));
    } else if (const auto* store = std::get_if<fact::StoreRecovered>(&what)) {
      find_excuse("store", disk.store_read);
      check(event, *store, disk, world);
    } else if (const auto* found = std::get_if<fact::HintsRecovered>(&what)) {
      find_excuse("sync", disk.hints_read);
      check(event, *found, disk);
    } else if (const auto* log = std::get_if<fact::LogRecovered>(&what)) {
      find_excuse("raft", disk.logs_read[log->group]);
      check(event, *log, disk);
    } else {
      disk = {};  // It was wiped or restored.
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no node restarted"; }

 private:
  struct Promised {
    std::uint64_t store = 0;
    std::uint64_t hints_durable = 0;
    TreeMap<std::uint64_t, std::pair<NodeId, RequestId>> hints;
    TreeMap<GroupId, fact::VoteGranted> votes;
    MonotonicTime store_read{};
    MonotonicTime hints_read{};
    TreeMap<GroupId, MonotonicTime> logs_read;
  };

  void fail(const FactEvent& event, const char* code, const std::string& how,
            const std::vector<RequestId>& writes = {}) {
    const NodeId node = event.source.node;
    report(event, {.node = node,
                   .says = to_name(node) + " restarted " + how,
                   .evidence = Evidence().add_summary(event.at, node).citing(writes).lines(),
                   .code = code,
                   .fields = Details().add("restarted", event.at).take(),
                   .excuse = excuse_});
  }

  void check(const FactEvent& event, const fact::StoreRecovered& found, Promised& disk,
             const World& world) {
    const ShadowNode& node = world.node(event.source.node);
    const std::uint64_t promised = std::exchange(disk.store, found.up_to);
    if (node.starts <= 1) return;
    count_judgement();
    if (found.up_to < promised) {
      return fail(event, "writes-lost",
                  "with its store at sequence " + std::to_string(found.up_to) + ", although " +
                      std::to_string(promised) + " had been durable");
    }
    std::uint64_t contents = 0;
    for (std::uint32_t p = 0; p < world.map().partition_count(); ++p)
      contents += contents_of(node, PartitionId(p));
    if (found.contents.value_or(contents) != contents)
      fail(event, "records-differ",
           "with other records than its store had at sequence " + std::to_string(found.up_to));
  }

  void check(const FactEvent& event, const fact::HintsRecovered& found, Promised& disk) {
    algo::erase_if(disk.hints, [&](const auto& each) {
      count_judgement();
      if (std::ranges::binary_search(found.seqs, each.first)) return false;
      if (each.first <= disk.hints_durable)
        fail(event, "hint-lost", "without its durable hint of write " + to_name(each.second.second),
             {each.second.second});
      return true;
    });
  }

  void check(const FactEvent& event, const fact::LogRecovered& found, Promised& disk) {
    if (!disk.votes.contains(found.group)) return;
    count_judgement();
    const fact::VoteGranted& vote = disk.votes.at(found.group);
    if (found.term > vote.term || (found.term == vote.term && found.vote == vote.candidate)) return;
    fail(event, "vote-lost",
         "without its vote for " + to_name(vote.candidate) + " in term " +
             std::to_string(vote.term.value) + group_suffix(found.group));
    disk.votes.erase(found.group);
  }

  TreeMap<NodeId, Promised> disks_;
  const Excuse* excuse_ = nullptr;  // for the files that are being checked
};

[[maybe_unused]] const bool registered = register_invariant<RecoveryComplete>(
    "recovery-complete", "a node recovers all the records, hints and votes that it called durable",
    "Checked whenever a built-in node has read its disk. Its store must also hold exactly the "
    "records that it had at the recovered sequence. A wipe or restore clears its promises. A loss "
    "is "
    "excused if a fault has harmed those files since the node last read them. Raft's entries are "
    "checked by raft-acknowledged-entries-survive, and its configurations by replica-states-match.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [recovery-complete]",
     .blind_spot =
         "the loss of data that was not yet synced, or the disk of a node that never restarts"},
    false, {}, {.needs_audit = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::recovery_complete
