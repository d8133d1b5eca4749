// The status of a real node: a log line for each notable event, and the text of INFO.
#pragma once

#include <optional>
#include <string>

#include "model/tree_map.hpp"
#include "protocols/assembly/node.hpp"
#include "sim/serve/peers.hpp"

namespace rejoin::serve {

class Status final : public Observer {
 public:
  Status(NodeId node, const Peers& peers) : node_(node), peers_(peers) {}

  // For NodeConfig::components.
  [[nodiscard]] ComponentFactory component();
  void on_fact(const FactSource& source, const Fact& fact) override;
  void log(const std::string& line) const;
  // Only while the node exists.
  [[nodiscard]] std::string info() const;

 private:
  class Tap;

  [[nodiscard]] std::string members() const;

  NodeId node_;
  const Peers& peers_;
  const ClusterStateMachine* cluster_ = nullptr;
  const Store* store_ = nullptr;
  std::optional<NodeId> leader_;
  TreeSet<PartitionId> repairing_;
  std::uint64_t repairs_ = 0;
  std::uint64_t failures_ = 0;
  std::uint64_t repaired_records_ = 0;
};

}  // namespace rejoin::serve
