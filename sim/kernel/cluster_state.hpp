// State that the hosting code of all nodes shares during one run, such as the open requests of a
// protocol in which any node may reply. The system under test cannot see it.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "model/run_record.hpp"
#include "model/schedule.hpp"

namespace rejoin::sim {

class ClusterState {
 public:
  ClusterState() = default;
  ClusterState(const ClusterState&) = delete;
  ClusterState& operator=(const ClusterState&) = delete;
  virtual ~ClusterState() = default;

  // A node has reported a failure after which the run is not worth continuing.
  [[nodiscard]] virtual bool ends_run() const = 0;
  // At the end of the run, before the verdict.
  virtual void add_to(RunRecord& record) const = 0;
};

struct ClusterSlot {
  const Schedule* schedule = nullptr;
  std::unique_ptr<ClusterState> state{};  // made by the first node that needs it
  // The commands that upgrades have installed, by node and process. They outlive its machine.
  std::map<std::pair<NodeId, std::string>, std::string> installed{};
};

// Implemented by the Machine that a run gives to a registered system.
class ClusterMember {
 public:
  [[nodiscard]] virtual ClusterSlot& cluster() = 0;

 protected:
  ~ClusterMember() = default;
};

}  // namespace rejoin::sim
