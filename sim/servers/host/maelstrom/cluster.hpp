// The state that all nodes and services of a Maelstrom run share: their names, the open requests,
// and the counts of messages.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/hosting/attach/cluster_state.hpp"
#include "sim/servers/host/maelstrom/storm.hpp"

namespace rejoin::sim::real::maelstrom {

class Cluster final : public ClusterState {
 public:
  // Of the run that the machine belongs to.
  [[nodiscard]] static Cluster& of(Machine& machine);
  explicit Cluster(const Schedule& schedule);

  // Whether a step has a `model`. Scenarios without one keep the checks and the order of messages
  // that their saved failures depend on.
  [[nodiscard]] bool has_model() const { return has_model_; }

  [[nodiscard]] std::string name_of(NodeId node) const;
  // These return none if there is no such node or client.
  [[nodiscard]] NodeId node_named(std::string_view name) const;
  [[nodiscard]] static ClientId client_named(std::string_view name);

  // For every message that is sent, even if it is lost (Maelstrom's net/checker.clj).
  void count_message(std::string_view source, std::string_view destination);

  [[nodiscard]] bool ends_run() const override { return has_storm; }
  void add_to(RunRecord& record) const override;

  // Any node may reply to a request.
  TreeMap<RequestId, SystemRequest> open_requests;
  StormDetector storms;
  bool has_storm = false;
  std::uint64_t deliveries = 0;

 private:
  [[nodiscard]] std::string description() const;

  const Schedule& schedule_;
  const std::int64_t first_node_;
  bool has_model_ = false;
  std::int64_t client_messages_ = 0;
  std::int64_t server_messages_ = 0;
  // Maelstrom stops its nodes after the last operation, whereas a run goes on until it is quiet.
  std::int64_t server_messages_until_last_client_ = 0;
};

}  // namespace rejoin::sim::real::maelstrom
