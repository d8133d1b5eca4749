// A system during one run: it starts its nodes, takes the requests of clients, and provides its
// observers and a reader of its replicas. Only add_nodes has no default.
//
// Invariants:
// 1. It is made before the kernel and outlives it, so its processes may refer to it.
// 2. The checkers learn from it only through facts, which its nodes publish or RunPorts::report
//    takes.
// 3. A run first asks for its parts, and then calls the other functions in the order below.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "model/probes.hpp"
#include "protocols/client/client.hpp"
#include "sim/system/health/machine_view.hpp"
#include "sim/system/measures/recovery_cost.hpp"
#include "sim/system/ports.hpp"

namespace rejoin::sim {

class ReplicaReader;  // sim/system/reads/replica_reader.hpp

// Chooses the sampled key for an operation of a scaled run. Both return an index into the sample.
class KeySample {
 public:
  virtual ~KeySample() = default;

  // Neighbouring values of `position` have the same owners, and `within` picks one of their keys.
  [[nodiscard]] virtual std::uint32_t uniform(std::uint64_t position,
                                              std::uint64_t within) const = 0;
  // A key with the same owners as all.at(rank), and the same relative rank among their keys.
  [[nodiscard]] virtual std::uint32_t standing_for(const NumberedKeys& all,
                                                   std::uint64_t rank) const = 0;
};

class RunningSystem {
 public:
  explicit RunningSystem(const RunPorts& run) : run_(run) {}
  RunningSystem(const RunningSystem&) = delete;
  RunningSystem& operator=(const RunningSystem&) = delete;
  virtual ~RunningSystem() = default;

  // ---- Its parts, which live as long as it does ----
  [[nodiscard]] virtual std::vector<RunObserver*> observers() { return {}; }
  // Null if its nodes publish what they store, or if nothing can show that.
  [[nodiscard]] virtual ReplicaReader* replicas() { return nullptr; }
  // The evidence for the cost of a repair. None if the run does not measure that. By default, it
  // is measured if the schedule asks for it, by reading the replicas and counting whole messages.
  [[nodiscard]] virtual std::optional<RecoveryCost::Sources> repair_evidence();
  [[nodiscard]] virtual std::unique_ptr<MachineView> view_machines();
  // These two are empty unless the run is scaled.
  [[nodiscard]] virtual MessageWeigher weigher() const { return {}; }
  [[nodiscard]] virtual const KeySample* key_sample() const { return nullptr; }
  // The coverage marks and audits of its nodes. Null if they have none.
  [[nodiscard]] virtual const Instruments* instruments() const { return nullptr; }

  // ---- The start ----
  // Adds a host for each node, at node_address. It is down, and its disk has its first contents.
  virtual void add_nodes() = 0;
  // Replaces the plain process of a client, if it needs more.
  virtual void equip_client(HostSpec& /*host*/) {}
  struct Readiness {
    End end = End::settled;                  // Anything else ends the run.
    std::optional<MonotonicTime> delayed{};  // the start of the timeline, if it had to wait
  };
  // Runs the event loop until the nodes are ready for the timeline.
  [[nodiscard]] virtual Readiness await_readiness() { return {}; }
  // Returns true for a control event that await_readiness has scheduled.
  [[nodiscard]] virtual bool takes_control(std::uint64_t /*id*/) { return false; }

  // ---- The run ----
  // It takes the requests of that client. Clients never crash, so it is there from the first event.
  [[nodiscard]] virtual Client& client(ClientId client);
  // See KernelListener.
  virtual void on_repair_sent(Address /*from*/, Address /*to*/, ByteView /*frame*/,
                              const Tag& /*tag*/, std::uint64_t /*bytes*/) {}
  // Whether the run is worth continuing after a program on a node has failed.
  [[nodiscard]] virtual bool outlives_failure() const { return true; }
  // The bytes that its nodes serve from memory, and that a disk would serve in production.
  [[nodiscard]] virtual std::uint64_t bytes_read_from_memory() const { return 0; }
  // Returns until when the recovery phase has to go on, so that a repair can be measured.
  [[nodiscard]] virtual MonotonicTime awaited_repair(MonotonicTime /*recovery_began*/,
                                                     MonotonicTime /*next_pass*/) {
    return {};
  }

  // Calls `run`, which runs another schedule. Its packets and files are not kept for the user.
  virtual void run_aside(const std::function<void()>& run) { run(); }

  // ---- The end. The first three add to RunPorts::record. ----
  // The record has the metrics that every system has.
  virtual void add_metrics() {}
  // It also has the results of the checkers.
  virtual void add_findings() {}
  // It also has its verdict.
  virtual void annotate() {}
  // The ports are about to go away. The processes are destroyed afterwards.
  virtual void detach() {}

 protected:
  [[nodiscard]] const RunPorts& run() const { return run_; }

 private:
  const RunPorts& run_;
};

}  // namespace rejoin::sim
