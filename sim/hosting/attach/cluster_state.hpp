// State that the hosting code of all nodes shares during one run, such as the open requests of a
// protocol in which any node may reply. The system under test cannot see it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/os/programs/known_spins.hpp"

namespace rejoin::sim {

namespace real {
class Lan;
struct ClientCommons;
}  // namespace real

class StallWatch;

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

// Requests that the run itself makes on a node's machine. They do not cross the network, and are
// not part of the history.
struct Inspections {
  // Their ids are those of client-1 from this number on.
  static constexpr std::uint64_t kFirstNumber = 1ULL << 40U;
  // This signal makes a machine take its requests. It is just below the timers of a client.
  static constexpr TimerId kSignal{(static_cast<std::uint64_t>(Channel::client) << 56U) - 1};

  TreeMap<NodeId, std::vector<SystemRequest>> waiting{};  // by machine
  std::function<void(std::uint64_t number, const SystemAnswer& answer)> on_answer{};
};

struct ClusterSlot {
  const Schedule* schedule = nullptr;
  KnownSpins& spins;                      // They outlive the attempt.
  std::unique_ptr<ClusterState> state{};  // made by the first node that needs it
  // The commands that upgrades have installed, by node and process. They outlive its machine.
  TreeMap<std::pair<NodeId, std::string>, std::string> installed{};
  // Why some assertions of a program may not have been read. Empty if all were.
  std::string unread_assertions{};
  Inspections inspections{};
  TreeSet<NodeId> leaving{};  // They were told to leave, and have not got a new disk since.
  std::function<bool(NodeId)> awaits_exit{};  // whether a step waits for the node to halt
  std::function<bool()> is_disturbed{};       // whether a fault is in force, or a node is down
  std::shared_ptr<real::Lan> lan{};           // made by the first machine of unmodified programs
  std::shared_ptr<real::ClientCommons> clients{};  // likewise
  // The states that the nodes have reached since the run began, for `start-after`.
  TreeSet<std::pair<NodeId, StartCondition::Kind>> milestones{};
  StallWatch* stall = nullptr;  // It is null if the run wants only a verdict.
};

// The Machine that the simulator gives to registered systems.
class SimulatedMachine : public Machine {
 public:
  [[nodiscard]] virtual Hardware& hardware() = 0;
  [[nodiscard]] virtual ClusterSlot& cluster() = 0;
  // As `log`, for a line of which only `text` may be shown.
  virtual void log_masked(const fact::Logged& line) = 0;
  virtual void halt_with(HaltCode code, std::string_view reason) = 0;
  virtual void show_assertion(const fact::Asserted& assertion) = 0;
};

}  // namespace rejoin::sim
