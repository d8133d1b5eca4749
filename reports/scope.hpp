// The scope of a verdict, in the same words for every report of runs and searches.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/scope.hpp"
#include "model/tree_map.hpp"
#include "reports/json.hpp"

namespace rejoin::reports {

struct ScopeReport {
  const TreeMap<std::string, std::uint64_t>& judged;
  const VerdictScope& scope;
  std::uint64_t runs = 1;
  const char* unit = "seeds";

  // `Checked: a, b.` Empty if there were no invariants.
  [[nodiscard]] std::string checked() const;
  // The same for a first screen, which leaves out internal audits unless there is nothing else.
  [[nodiscard]] std::string brief_checked() const;
  // For the first screen of a PASS: one short line each for the anomalies that were seen, the
  // excuses, and durability or convergence that went unchecked.
  [[nodiscard]] std::vector<std::string> brief_gaps() const;
  // ` (within 12s)` if the invariant derived its own time limit, and otherwise empty.
  [[nodiscard]] std::string bound_suffix(const std::string& invariant) const;
  enum class Detail : std::uint8_t {
    names,    // one line names the withdrawn guarantees, without their reasons
    reasons,  // in plain words
    codes,    // also the codes of the excuses
  };
  // Sentences for the uncovered anomalies, each reason to withdraw guarantees, and the excuses.
  [[nodiscard]] std::vector<std::string> gaps(Detail detail = Detail::reasons) const;
  // The gaps and every request that was not exercised, for a full report.
  [[nodiscard]] std::vector<std::string> all_limits() const;
  // The checks, the gaps and the missed requests, for a page.
  [[nodiscard]] std::vector<std::string> overview() const;
  [[nodiscard]] Json json() const;
};

[[nodiscard]] Json requests_json(const RequestLedger& requests);

}  // namespace rejoin::reports
