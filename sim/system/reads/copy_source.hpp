// Asks the running nodes of a system for their own copies of keys. A kind of system implements
// fetch, and ReplicaReader builds everything else on it.
//
// Invariants:
// 1. These requests are not part of the history: a replica may be stale while it catches up.
// 2. Each callback runs exactly once, in a later control event, unless the run ends first.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "model/system.hpp"
#include "sim/invariants/reads/copies.hpp"
#include "sim/system/ports.hpp"

namespace rejoin::sim {

class CopySource {
 public:
  using Done = std::function<void(const CopyReads& reads)>;
  // Which nodes also list the owners of the key, if they can. A suspect has refused the read, or
  // is behind.
  enum class Lists : std::uint8_t { of_suspects, of_all };

  explicit CopySource(const RunPorts& run) : run_(run) {}
  CopySource(const CopySource&) = delete;
  CopySource& operator=(const CopySource&) = delete;
  virtual ~CopySource() = default;

  // The results are in the order of `nodes`.
  void read_key(const Key& key, const std::vector<NodeId>& nodes, const Done& done,
                Lists lists = Lists::of_suspects);
  // The witness sees the result of every read_key first.
  void set_witness(Done witness) { witness_ = std::move(witness); }
  // Fills in only CopyRead::owners. By default, no node can list them.
  virtual void ask_for_owners(const Key& key, const std::vector<NodeId>& nodes, const Done& done);

  // The running nodes that hold data, and can be read.
  [[nodiscard]] virtual std::vector<NodeId> replicas() const;
  // By default, a node that does not own a key says so.
  [[nodiscard]] virtual ReplicaCensus census() const;
  // Returns a read that begins now, and has no answer yet.
  [[nodiscard]] CopyRead unanswered(const Key& key, NodeId node) const;
  [[nodiscard]] CopyReads unanswered(const Key& key, const std::vector<NodeId>& nodes) const;

  void after(Duration delay, std::function<void()> act) const {
    run_.alarms.after(delay, std::move(act));
  }
  [[nodiscard]] const Schedule& schedule() const { return run_.view.schedule; }
  [[nodiscard]] const World& world() const { return run_.view.world; }
  [[nodiscard]] Kernel& kernel() const { return run_.kernel; }
  [[nodiscard]] MonotonicTime now() const { return run_.kernel.now(); }

 protected:
  // Asks the node of each read, and completes those that are answered with take_answer.
  virtual void fetch(CopyReads reads, Lists lists, const Done& done) = 0;
  void take_answer(const SystemAnswer& answer, bool is_alone, CopyRead& copy) const;
  // Call for each request, so that observers do not take its traffic for that of an idle cluster.
  void announce_request() const { run_.observers.notify(&RunObserver::on_inspection); }
  // The nodes that hold data, and have joined the cluster and not left it.
  [[nodiscard]] virtual std::vector<NodeId> members() const;

 private:
  const RunPorts& run_;
  Done witness_;
};

}  // namespace rejoin::sim
