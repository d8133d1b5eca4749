// Founds a new cluster on a node's disk, before any component has started. There are two ways.
//
// By force, like etcd's --force-new-cluster: the node keeps its data and the cluster state, and
// becomes the only member. etcd drops the entries that it does not know to be committed. This log
// has no commit index, so all of it is applied, as by RecoverCluster of hashicorp/raft.
//
// Alone, like Akka's first seed node: a node without an identity asks its seeds for a cluster, and
// founds an empty one if none of them answers within MembershipOptions::found_after.
//
// Invariant: no crash leaves the new cluster's Raft state under the old cluster's identity.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "protocols/assembly/node.hpp"

namespace rejoin {

// It has the machine to itself until it is done. It then has no timer or file operation left.
class Bootstrap {
 public:
  [[nodiscard]] static bool is_needed(const NodeConfig& config);
  Bootstrap(Env& env, NodeBus& bus, NodeConfig config);

  void start();
  void on_message(const Frame& frame);
  void on_timer();
  void on_io(const IoDone& done);
  [[nodiscard]] bool is_done() const { return phase_ == Phase::done; }

 private:
  enum class Phase : std::uint8_t { reading, probing, writing, done, halted };

  void on_read();
  void force();
  void found_alone();
  [[nodiscard]] ClusterId new_cluster_id();
  void write_next();
  void halt(HaltCode code, const std::string& reason);

  Env& env_;
  NodeBus& bus_;
  NodeConfig config_;
  Phase phase_ = Phase::reading;
  std::array<Bytes, 3> read_;  // identity, Raft log, Raft snapshot
  std::size_t done_ = 0;       // files that have been read, or written
  MonotonicTime deadline_{};
  std::uint32_t probes_ = 0;
  ClusterId cluster_;
  std::vector<DiskFile> files_;  // to write, in order
};

}  // namespace rejoin
