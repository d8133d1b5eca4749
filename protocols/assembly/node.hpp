// A node: a list of components on one Env, and the bus between them.
//
// Invariants:
// 1. Outside events (start, message, timer, completion) go to one component; then the local events
//    that it posted are drained, in order, each to every component in the order of the list,
//    until none is left. The list is raft, membership, partitioning, store, coordinator,
//    replication, decommission, and then NodeConfig::components.
// 2. A frame that is corrupt, of an unknown kind, or refused by its component changes no state and
//    is published as MessageRejected.
// 3. Each component has a channel of its own, from 1 to kChannelMax, and not Channel::client.
//    Otherwise the node halts when it starts, and names the channel.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "model/env.hpp"
#include "model/facts.hpp"
#include "model/options.hpp"
#include "protocols/node/component.hpp"
#include "protocols/partitioning/layout.hpp"

namespace rejoin {

struct ClusterState;
class ClusterStateMachine;
class Store;
namespace raft {
class Consensus;
}  // namespace raft

// The kernel counts traffic for this many channels.
inline constexpr unsigned kChannelMax = 15;

// What a component is made from. The references outlive the component.
struct NodeParts {
  NodeId node;
  Env& machine;  // the component wraps it in a SubEnv with its own channel
  NodeBus& bus;
  const ClusterStateMachine& cluster;
  raft::Consensus& consensus;
  Store& store;
};
using ComponentFactory = std::function<std::unique_ptr<Component>(const NodeParts&)>;

struct NodeConfig {
  NodeId node;
  std::vector<Address> seeds;  // whom to ask to join, never itself; in order
  NodeOptions options;
  WireFormat reads = kFirstFormat;     // the newest that this software reads and speaks
  std::shared_ptr<Commons> commons{};  // with the other nodes of a simulation; may be null
  // Made anew at each start. A channel needs no enumerator: write `Channel{9}`.
  std::vector<ComponentFactory> components{};
  Layout layout{};
  // The id of the cluster that existed first. Set it if another may be founded (cluster_fence.hpp).
  ClusterId first_cluster{};
  // See bootstrap.hpp.
  bool is_first_seed = false;
  bool forces_new_cluster = false;
  // Resolves the host names of `seeds` again. Empty if their addresses never change.
  std::function<std::vector<Address>()> resolve_seeds{};
};

class Node final : public Process {
 public:
  Node(Env& env, Observer& observer, const NodeConfig& config);
  ~Node() override;

  void start() override;
  void on_message(Address from, ByteView frame) override;
  void on_timer(TimerId timer) override;
  void on_io(const IoDone& done) override;
  void on_refused(Address by, MessageKind kind) override;
  void on_overload(Address from, ByteView bytes) override;

  // Returns the values of its copy as a client would see them, or nothing before the store has read
  // its files. It is for observers, and does not count as a read.
  [[nodiscard]] std::optional<std::vector<Value>> values_of(const Key& key) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

class PreloadedData;

// A founding member.
struct Founder {
  NodeId node;
  Address address;
};

// The birth of a cluster: one identical snapshot (cluster id, configuration, map of epoch 1) for
// every founding member, whose machine has it and its own identity before its first start. A
// machine without them joins through its seeds.
class Founding {
 public:
  Founding(ClusterId cluster, const std::vector<Founder>& founders, const NodeOptions& options,
           Commons* commons = nullptr, const Layout& layout = {});
  // `log`: null for an empty one. `data`: null for none.
  [[nodiscard]] std::vector<DiskFile> files_of(NodeId self, const InitialLog* log = nullptr,
                                               const PreloadedData* data = nullptr) const;

 private:
  ClusterId cluster_;
  NodeOptions options_;
  std::shared_ptr<const ClusterState> first_;
  std::vector<DiskFile> shared_;  // by all of them
};

}  // namespace rejoin
