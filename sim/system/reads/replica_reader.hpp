// Reads the replicas of a system that does not publish what it stores. It returns their copies and
// the owners of keys, and awaits their convergence.
//
// It is complete for nodes that answer direct reads alone. A system whose nodes may forward them
// overrides the functions of the last group.
//
// Invariant: the checkers see its results only as facts.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/system/reads/convergence_watch.hpp"
#include "sim/system/reads/copy_guard.hpp"
#include "sim/system/reads/copy_probe.hpp"
#include "sim/system/reads/copy_source.hpp"

namespace rejoin::sim {

class ReplicaReader : public RunObserver {
 public:
  ReplicaReader(const RunPorts& run, std::unique_ptr<CopySource> source);

  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  virtual void on_recovery() { is_recovering_ = true; }

  // ---- Copies and owners ----
  // Fills in the probe's copies, at its time.
  void read_copies(CopyProbe& probe, const std::function<void()>& done);
  // Asks who owns the keys now. The most common reply counts.
  void find_owners(std::vector<Key> keys, const std::function<void()>& done);
  [[nodiscard]] const TreeMap<Key, std::vector<NodeId>>& owners() const { return owners_; }
  [[nodiscard]] CopyGuard& guard() { return guard_; }

  // ---- Convergence ----
  // Waits until the replicas agree, for at most limits.settle. `is_violated` says that the cluster
  // is healthy, and that the last reads violate an invariant of `check`.
  virtual void converge(const std::function<void(bool is_violated)>& done);
  // Whether the run has to end with `converge`.
  [[nodiscard]] virtual bool has_final_check() const { return checks_replicas(); }
  // Reports the last reads as fact::ReplicasRead, if an invariant goes by them.
  void report_copies() const;
  // Starts to measure the time until the replicas agree.
  void watch_convergence(RecoveryCost& cost);
  // Null without that.
  [[nodiscard]] ConvergenceWatch* watch() { return watch_ ? &*watch_ : nullptr; }
  // `is_complete` says that the run has ended with `converge`.
  virtual void add_warnings(RunRecord& record, bool is_complete) const;

  // ---- Nodes that may forward reads ----
  // Finds out whether the reads so far were answered alone. It changes nothing between the nodes.
  virtual void examine_reads(const std::function<void()>& done) { done(); }
  // If they were not, the run has to end with `read_cut_off`. That first gives the replicas the
  // rest of limits.settle, because forwarded reads do not show when they have caught up.
  [[nodiscard]] virtual bool needs_cut() const { return false; }
  virtual void read_cut_off(const std::function<void()>& done) { done(); }
  // The scenario has not asked for this cut, so only a segmentation fault during it counts.
  [[nodiscard]] virtual bool has_cut() const { return false; }
  // Whether reads in the middle of the run have turned out not to show the nodes' own copies.
  [[nodiscard]] virtual bool has_trusted_forwarded_reads() const { return false; }
  // The copies that were compared, if forwarded reads may have repaired them before. A control run
  // then gets them as RunPorts::Wishes::unread_copies.
  [[nodiscard]] virtual std::optional<ReplicaReads> repairable_copies() const {
    return std::nullopt;
  }

 protected:
  // Decides which of the invariants in `check` get reads. At first, all do that can use them.
  void select_checks(const std::function<bool(const std::string& invariant)>& is_served);
  [[nodiscard]] bool checks_agreement() const { return checks_agreement_; }
  [[nodiscard]] bool checks_replicas() const { return checks_loss_ || checks_agreement_; }
  [[nodiscard]] bool is_recovering() const { return is_recovering_; }
  [[nodiscard]] CopySource& source() const { return *source_; }

  // It sees the result of every read of a key.
  virtual void witness(const CopyReads& reads);
  // No key counts as settled before this holds, except after the deadline.
  [[nodiscard]] virtual bool may_converge() const;
  // Adds what is known only once the nodes have had their time.
  virtual void complete(ReplicaCensus& /*census*/) const {}

  const RunPorts& run_;
  const Schedule& schedule_;
  ReplicaReads reads_;  // of the last `converge`

 private:
  [[nodiscard]] bool is_violated() const;
  void note_undecided_wait();
  void warn_of_weak_checks(RunRecord& record) const;

  std::unique_ptr<CopySource> source_;
  CopyGuard guard_;
  std::optional<ConvergenceWatch> watch_;
  bool checks_loss_ = false;
  bool checks_agreement_ = false;
  bool is_recovering_ = false;
  bool has_final_reads_ = false;  // The last `converge` was in the recovery phase.
  std::string undecided_wait_;    // about the first `wait: converged` without a result
  std::optional<MonotonicTime> first_timeout_;  // of a `wait: converged` that the timeline outlived
  TreeMap<Key, std::vector<NodeId>> owners_;
};

}  // namespace rejoin::sim
