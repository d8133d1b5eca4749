// The verdict of a search or an enumeration, as a pure function of its totals. The exit status and
// every report follow from it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "model/diagnosis.hpp"
#include "model/records/requests.hpp"

namespace rejoin {

enum class SearchVerdict : std::uint8_t { pass, fail, unknown, vacuous, interrupted };
[[nodiscard]] std::string_view to_name(SearchVerdict verdict);

struct SearchFindings {
  std::string unit = "seed";  // the word for one run
  std::uint64_t ran = 0;
  std::string stopped{};        // why it ended early, if it did
  bool broke_off = false;       // It ended early because of an error.
  bool is_interrupted = false;  // A signal ended it before its last run.
  bool has_failure = false;     // A run failed, or a saved failure still does.
  bool has_undecided = false;
  std::string why_undecided{};
  std::uint64_t vacuous = 0;
  std::string first_vacuous{};       // such as `seed 1 is inconclusive: ...`
  bool has_checked = true;           // Some run checked something.
  std::string never_served{};        // such as `no write was acknowledged`
  std::string only_before_faults{};  // the invariants that no run checked after a fault
  bool is_nemesis_idle = false;
  RequestLedger requests{};
  // No run satisfied some assertion, completed some command, or checked some listed invariant.
  bool has_unreached_goal = false;
  // The incidents of a checkup are not among `ran`.
  std::uint64_t incidents_ran = 0;
  std::uint64_t incidents_passed = 0;
  std::uint64_t incidents_not_run = 0;  // The search stopped before they had a result.
};

struct SearchConclusion {
  SearchVerdict verdict = SearchVerdict::pass;
  Diagnosis reason{};  // It has no sentence if the report lists the failures or goals instead.
};

[[nodiscard]] SearchConclusion decide_search(const SearchFindings& search);

}  // namespace rejoin
