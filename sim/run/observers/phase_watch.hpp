// Follows the phases that each node is in, and fills the Sightings of a run.
//
// Invariants:
// 1. It watches, and changes nothing of the run.
// 2. It needs no help from the system: the machine tells of processes, syncs and messages, and the
//    clients of operations. Facts of protocols add phases where a system publishes them.
// 3. Features name no node, key or time, so runs that differ only in those look alike.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/run/observers/sightings.hpp"
#include "sim/run/timeline/targets.hpp"

namespace rejoin::sim {

class PhaseWatch final : public TraceSink {
 public:
  // `guides`: features and reliances are wanted, too. `out` outlives the watch.
  PhaseWatch(const Schedule& schedule, bool guides, Sightings& out);

  // After the world has absorbed the fact.
  void watch(MonotonicTime at, const FactSource& source, const Fact& fact, const World& world);
  // The phases are read before the fault changes them, and count once it has touched something.
  void before_strike(const action::Inject& inject, const Moment& moment);
  void after_strike(const action::Inject& inject, MonotonicTime at);
  void finish(const Kernel& kernel);

  // A system of others publishes few facts, so its messages stand in for them.
  [[nodiscard]] bool wants_messages() const { return guides_ && !is_builtin_; }
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;
  void on_event(const TraceEvent&) override {}
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}

 private:
  // In the order of kNodePhaseNames.
  enum Phase : std::uint8_t {
    down,
    restarted,
    syncing,
    operation_open,
    acknowledged,
    leading,
    leaderless,
    elected,
    voted,
    uncommitted,
    committed,
    snapshot,
    suspected,
    removed,
    new_map,
    repairing,
    repair_source,
    hinting,
    kPhases,
  };
  static_assert(kPhases == kNodePhaseNames.size());
  struct Node {
    std::array<MonotonicTime, kPhases> until{};  // it is in a phase before that time
    MonotonicTime stored{};                      // when it last wrote a record or began a sync
    std::uint64_t last_sync = 0;
    std::uint64_t last_message = 0;  // a hash of its name
    LogIndex appended{};
  };

  [[nodiscard]] Node& node_of(NodeId id);
  void enter(NodeId id, Phase phase, MonotonicTime until = kForever);
  void leave(NodeId id, Phase phase) { node_of(id).until[phase] = {}; }
  void set_leading(MonotonicTime at, NodeId id, bool leads);
  [[nodiscard]] NodePhases phases_of(NodeId id, MonotonicTime at, const World& world);
  void on_machine(MonotonicTime at, NodeId id, const Fact& fact);
  void on_consensus(MonotonicTime at, NodeId id, const Fact& fact);
  void on_cluster(MonotonicTime at, NodeId id, const Fact& fact, const World& world);
  void on_acknowledged(MonotonicTime at, const Operation& operation, const World& world);
  void rely(Reliance::Kind kind, MonotonicTime at, NodeId id);
  void see(std::uint64_t feature, MonotonicTime at);

  const bool guides_;
  const bool is_builtin_;
  Sightings& out_;
  std::vector<Node> nodes_;  // by id; the first stands for whoever is no node of the cluster
  std::uint32_t leaders_ = 0;
  std::uint32_t down_ = 0;
  NodePhases struck_ = 0;  // of the victims of the fault that is about to strike
  std::uint64_t struck_message_ = 0;
  std::map<std::uint64_t, MonotonicTime> in_force_;  // by the hash of a fault's name: until when
  std::vector<bool> seen_;                           // by feature
  std::array<std::uint64_t, std::variant_size_v<Fact>> facts_{};  // how many of each kind
};

}  // namespace rejoin::sim
