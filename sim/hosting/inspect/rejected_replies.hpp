// Names the reason when rejoin's own client rejects a server's response. The history shows such an
// operation as refused or unanswered, which alone would suggest an outage.
//
// Invariants:
// 1. A failure gets a reason only if its own operation had a rejected response and never succeeded.
// 2. It changes no verdict and no signature.
#pragma once

#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class RejectedReplies final : public RunObserver {
 public:
  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  // After the verdict: adds warnings, and kFieldRejected to violations and unmet expectations.
  void add_to(RunRecord& record) const;

 private:
  TreeMap<std::string, std::string> by_request_;
  TreeMap<std::string, std::string> by_step_;
  std::vector<std::string> reasons_;  // the first few distinct ones
};

}  // namespace rejoin::sim
