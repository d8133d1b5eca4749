// Everything that a run learns about an external system by asking its nodes directly.
//
// Requests change the course of a run. So unless the schedule uses `direct-read`, sharding, claims
// or rounds, the first one comes in the recovery phase.
#pragma once

#include <functional>
#include <optional>

#include "sim/hosting/inspect/gain_watch.hpp"
#include "sim/hosting/inspect/own_copies.hpp"
#include "sim/hosting/inspect/return_watch.hpp"
#include "sim/system/reads/replica_reader.hpp"

namespace rejoin::sim {

// Later rounds would add nothing to a crash or a false claim.
[[nodiscard]] bool ends_at_first_failure(const Schedule& schedule);

// With RunPorts::Wishes::unread_copies, it reads no replica except in `read_cut_off`.
class Inspector final : public ReplicaReader {
 public:
  Inspector(const RunPorts& run, ClusterSlot& cluster);

  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_recovery() override;

  void converge(const std::function<void(bool is_violated)>& done) override;
  [[nodiscard]] bool has_final_check() const override {
    return checks_replicas() || checks_claims_;
  }
  void add_warnings(RunRecord& record, bool is_complete) const override;

  void examine_reads(const std::function<void()>& done) override;
  [[nodiscard]] bool needs_cut() const override {
    return own_copies_.has_suspect() || unread_copies_;
  }
  void read_cut_off(const std::function<void()>& done) override;
  [[nodiscard]] bool has_cut() const override { return own_copies_.has_cut(); }
  [[nodiscard]] bool has_trusted_forwarded_reads() const override {
    return has_doubtful_read_ && own_copies_.is_forwarded();
  }
  [[nodiscard]] std::optional<ReplicaReads> repairable_copies() const override;

 private:
  void tell_gain_watch(const FactSource& source, const Fact& fact);
  void witness(const CopyReads& reads) override;
  [[nodiscard]] bool may_converge() const override;
  void complete(ReplicaCensus& census) const override;
  void cut_off(const std::function<void()>& done);
  void read_unread_copies(const std::function<void()>& done);
  void warn_of_unread_copies(RunRecord& record) const;
  void warn_of_unchecked_claims(RunRecord& record) const;

  ClusterSlot& cluster_;
  Prober& prober_;
  RepairClaims claims_;
  ReturnWatch returns_{prober_, claims_};
  std::optional<GainWatch> gains_;  // only if some claim covers gained keys
  OwnCopies own_copies_{prober_};
  bool checks_claims_ = false;
  bool watches_returns_ = false;
  bool has_doubtful_read_ = false;  // A claim or the watch has relied on one that was not alone.
  bool has_shared_read_ = false;    // Some read was not answered alone.
  MonotonicTime last_stop_{};
  std::optional<MonotonicTime> final_reads_began_;
  std::optional<ReplicaReads> unread_copies_;  // of a control run
};

}  // namespace rejoin::sim
