// Follows each node's disks, to see whether one that has departed becomes a member again.
#include <algorithm>
#include <string>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::departures_are_final {

namespace {

class DeparturesAreFinal final : public Invariant {
 public:
  DeparturesAreFinal()
      : Invariant(fact_set<fact::JoinRequested, fact::DiskWiped, fact::DiskBackedUp,
                           fact::DiskRestored, fact::ClusterFounded, fact::MemberRemoved,
                           fact::MemberAdded, fact::Logged, fact::ProcessHalted>()) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    const NodeId source = event.source.node;
    if (source.is_none()) return;
    follow_disk(nodes_[source], event);
    if (const auto* removed = std::get_if<fact::MemberRemoved>(&event.fact)) {
      Incarnation& last = nodes_[removed->node].last_removed;
      last = std::max(last, removed->incarnation);
    } else if (const auto* halted = std::get_if<fact::ProcessHalted>(&event.fact)) {
      if (halted->code == HaltCode::departed) depart(source, event.source.incarnation, event.at);
    } else if (const auto* departed = logged_as<logged::MemberDeparted>(event.fact)) {
      if (const auto node = nodes_.find(departed->node); node != nodes_.end())
        depart(departed->node, node->second.last_removed, event.at);
    } else if (const auto* added = std::get_if<fact::MemberAdded>(&event.fact)) {
      check(event, added->member);
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no node left the cluster, or was removed by an operator";
  }

 private:
  // Counts the times that a node has lost its identity file.
  using Disk = std::uint32_t;
  struct Node {
    Disk disk = 0;
    Disk newest_disk = 0;
    TreeMap<std::string, Disk> backups{};
    TreeMap<Incarnation, Disk> disk_of{};
    TreeMap<Disk, MonotonicTime> departed{};
    Incarnation last_removed{};
    Incarnation last_added{};
  };

  void follow_disk(Node& node, const FactEvent& event) {
    if (const auto* wiped = std::get_if<fact::DiskWiped>(&event.fact)) {
      if (wiped->part != "data") node.disk = ++node.newest_disk;
    } else if (const auto* backup = std::get_if<fact::DiskBackedUp>(&event.fact)) {
      node.backups[backup->name] = node.disk;
    } else if (const auto* restored = std::get_if<fact::DiskRestored>(&event.fact)) {
      node.disk = node.backups[restored->name];
      rolled_back_.insert(event.source.node);
    } else if (is_any<fact::ClusterFounded>(event.fact)) {
      has_new_cluster_ = true;
    } else if (is_any<fact::JoinRequested>(event.fact) && !event.source.incarnation.is_none()) {
      node.disk_of.try_emplace(event.source.incarnation, node.disk);
    }
  }

  void depart(NodeId id, Incarnation incarnation, MonotonicTime at) {
    Node& node = nodes_[id];
    const auto disk = node.disk_of.find(incarnation);
    if (disk == node.disk_of.end()) return;
    if (node.departed.try_emplace(disk->second, at).second) count_judgement();
  }

  void check(const FactEvent& event, const fact::MemberInfo& member) {
    Node& node = nodes_[member.node];
    // Every node applies the addition, and does so again after each restart.
    if (member.incarnation <= node.last_added) return;
    node.last_added = member.incarnation;
    const auto disk = node.disk_of.find(member.incarnation);
    const auto gone =
        disk == node.disk_of.end() ? node.departed.end() : node.departed.find(disk->second);
    if (gone == node.departed.end()) return;
    // The cluster's log, which holds the departure, may have been replaced by an older one.
    const bool is_forgotten =
        has_new_cluster_ || rolled_back_.size() > rolled_back_.count(member.node);
    const std::string name = to_name(member.node);
    Evidence evidence;
    evidence.add_event(gone->second, member.node, "is out of the cluster for good")
        .add_event(event.at, member.node,
                   "is admitted as incarnation " + std::to_string(member.incarnation.value));
    report(event,
           {.node = member.node,
            .says = name + " was out of the cluster for good at " + to_seconds_text(gone->second) +
                    ", but became a member again with its old disk at " + to_seconds_text(event.at),
            .evidence = evidence.lines(),
            .code = "old-disk-admitted",
            .fields = Details().add("departed", gone->second).take(),
            .excuse = is_forgotten ? &excuse::kOperator : nullptr});
  }

  TreeMap<NodeId, Node> nodes_;
  TreeSet<NodeId> rolled_back_;
  bool has_new_cluster_ = false;
};

[[maybe_unused]] const bool registered = register_invariant<DeparturesAreFinal>(
    "departures-are-final",
    "a node that has left or was removed never becomes a member again with its old disk",
    "Checked in every run of the built-in store that has a `leave` or `remove` step. A node has "
    "departed once the leader has reported that, or once the node has exited for that reason. Only "
    "a disk that has lost its identity since then may join, and a backup counts as the disk that "
    "it was taken from. A `force-new-cluster`, or a `restore` of another node, excuses a return, "
    "because the cluster may have forgotten the departure. Reports name this invariant only if it "
    "is violated, or if the file names it.",
    {.example = "timeline:\n"
                "  - { leave: node-3 }\n"
                "  - { when: { halted: node-3 }, restart: node-3 }\n"
                "check: [departures-are-final]",
     .blind_spot = "a twin of the node, or a disk that `wipe: half` has left its identity"},
    false, {}, {.names_cause = true, .is_implicit = true});

}  // namespace

}  // namespace rejoin::sim::invariants::departures_are_final
