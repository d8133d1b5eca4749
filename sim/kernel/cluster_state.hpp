// State that the hosting code of all nodes shares during one run, such as the open requests of a
// protocol in which any node may reply. The system under test cannot see it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/system.hpp"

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

// A thread that spins without repeating its state can only be stopped at a point that depends on
// real time. So the run starts again, and preempts that thread before it begins to spin.
struct KnownSpins {
  static constexpr std::size_t kMax = 24;
  std::set<std::uint64_t> turns{};  // in which an earlier attempt has found a thread spinning
  std::uint64_t turn = 0;           // counts how often any thread of the cluster was resumed
  bool is_exact = true;             // another attempt would have the same turns
  bool must_restart = false;
};

// Requests that the run itself makes on a node's machine. They do not cross the network, and are
// not part of the history.
struct Inspections {
  // Their ids are those of client-1 from this number on.
  static constexpr std::uint64_t kFirstNumber = 1ULL << 40U;
  // This signal makes a machine take its requests. It is just below the timers of a client.
  static constexpr TimerId kSignal{(static_cast<std::uint64_t>(Channel::client) << 56U) - 1};

  std::map<NodeId, std::vector<SystemRequest>> waiting{};  // by machine
  std::function<void(std::uint64_t number, const SystemAnswer& answer)> on_answer{};
};

struct ClusterSlot {
  const Schedule* schedule = nullptr;
  std::unique_ptr<ClusterState> state{};  // made by the first node that needs it
  // The commands that upgrades have installed, by node and process. They outlive its machine.
  std::map<std::pair<NodeId, std::string>, std::string> installed{};
  KnownSpins spins{};
  // Why some assertions of a program may not have been read. Empty if all were.
  std::string unread_assertions{};
  Inspections inspections{};
  std::set<NodeId> leaving{};  // They were told to leave, and have not got a new disk since.
  std::function<bool(NodeId)> awaits_exit{};  // whether a step waits for the node to halt
};

// Implemented by the Machine that a run gives to a registered system.
class ClusterMember {
 public:
  [[nodiscard]] virtual ClusterSlot& cluster() = 0;

 protected:
  ~ClusterMember() = default;
};

}  // namespace rejoin::sim
