// Decides which direct reads test a node's claim to be repaired, and reports them to the checkers.
//
// Invariants:
// 1. A claim belongs to one process, and covers the writes acknowledged before that started.
// 2. It covers the keys that the node has owned ever since, and with `repaired-covers: gained-keys`
//    all that it answers for as an owner. See tenure.hpp.
#pragma once

#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/hosting/inspect/tenure.hpp"
#include "sim/invariants/reads/copies.hpp"
#include "sim/system/ports.hpp"

namespace rejoin::sim {

class RepairClaims {
 public:
  // `owns_all` says that every node owns every key.
  RepairClaims(const RunPorts& run, bool owns_all)
      : run_(run), owns_all_(owns_all), knows_owners_(owns_all) {}

  struct Claim {
    MonotonicTime started{};
    MonotonicTime at{};
    Tenure::Terms terms{};
    TreeMap<Key, Tenure> tenures{};
  };
  void add(NodeId node, const Claim& claim) { claims_[node] = claim; }
  void withdraw(NodeId node) { claims_.erase(node); }
  void on_disturbance(MonotonicTime at);
  // Without this, a node that lacks a key may just not own it, so the reads are held back.
  void on_owners_known();

  void observe(const CopyRead& copy);
  // A client's read does not show ownership.
  void observe(const Operation& read);

  [[nodiscard]] bool has_claim(NodeId node) const { return claims_.contains(node); }
  // Null unless the node's running process had made its claim when the read began.
  [[nodiscard]] const Claim* claim_before(const Operation& read) const;
  // Whether some node has answered with less than it would have to if it owned every key.
  [[nodiscard]] bool has_stale_answer() const { return has_stale_answer_; }
  [[nodiscard]] bool knows_owners() const { return knows_owners_; }
  [[nodiscard]] bool has_false_claim() const { return knows_owners_ && has_stale_answer_; }
  // Stale answers of an owner that came too late to be covered.
  [[nodiscard]] std::uint64_t skipped() const { return knows_owners_ ? skipped_ : 0; }

 private:
  void test(const Operation& read, const Claim& claim, std::optional<MonotonicTime> disowned);

  const RunPorts& run_;
  const bool owns_all_;
  bool knows_owners_;
  TreeMap<NodeId, Claim> claims_;
  bool has_stale_answer_ = false;
  std::uint64_t skipped_ = 0;
  std::vector<std::pair<FactTime, fact::RepairClaimTested>> held_back_;
};

}  // namespace rejoin::sim
