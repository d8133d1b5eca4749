// The limits of a recommendation, found by runs that the question did not ask for.
//
// Invariant: neither the ranking nor the verdict of a comparison depends on them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/time.hpp"

namespace rejoin {

// `--set hazard=NAME` replaces the timeline of a scenario with a standard hazard.
inline constexpr const char* kHazardPath = "hazard";

// In ascending order of severity.
enum class HazardHarm : std::uint8_t {
  none,
  undecided,     // A check had no result, so the hazard counts as untested.
  failure,       // of any other check
  stale,         // Replicas do not converge.
  resurrection,  // A deleted key returns.
  loss,          // An acknowledged write is lost.
};

// The result of one run of a hazard.
struct HazardRun {
  std::string title{};  // `a clock that is 500ms fast`
  HazardHarm harm = HazardHarm::none;
  std::string detail{};  // `2 writes lost`
  friend bool operator==(const HazardRun&, const HazardRun&) = default;
  REJOIN_FIELDS(title, harm, detail)
};

struct HazardResult {
  enum class Outcome : std::uint8_t {
    survived,
    late,  // It survived, but copies were stale until a periodic pass.
    harmed,
    untested,
  };
  std::string name;   // `fast-clock`
  std::string title;  // `a clock that is 500ms fast`
  Outcome outcome = Outcome::untested;
  std::string detail{};  // the harm, or the reason why it was not tested
  std::uint64_t seed = 0;
  Duration period{};  // of the candidate's passes
  HazardHarm harm = HazardHarm::none;
  bool is_of_search = false;  // It is a part of the short search of an external system.
  // Only a winner has these, for a hazard that harms every qualifying candidate. The first has the
  // settings, each as `PATH=VALUE`, with which a rerun survived. The other is only advice.
  std::vector<std::string> remedy{};
  std::string usual_remedy{};
};

struct AttackedCandidate {
  std::string name;
  std::size_t strategy = 0;
  std::size_t cell = 0;  // The hazards ran with the settings of this cell.
  std::vector<HazardResult> results{};
  bool is_external = false;
};

// The hazards of one winner of one condition.
struct Attack {
  std::size_t condition = 0;  // an index of Recommendations::conditions
  AttackedCandidate winner;
  // The cheapest qualifying candidate that survives more hazards, and its cost.
  std::optional<AttackedCandidate> alternative{};
  std::optional<std::int64_t> alternative_cost{};
};

// A hazard that harms every qualifying candidate in every condition.
struct SharedHazard {
  std::string name;
  std::string title{};   // It is empty if it differs between the candidates.
  std::string detail{};  // So is this.
};

// The amount of data from which another candidate is cheaper than the winner.
struct BreakEven {
  std::string candidate;
  std::int64_t added_keys = 0;
  std::int64_t saved_bytes_per_key = 0;
};

struct TombstoneNeed {
  std::string incident;
  std::vector<std::string> candidates;  // They pass it, but not with `tombstones.rule: none`.
};

struct Caveats {
  std::vector<Attack> attacks{};
  std::vector<SharedHazard> shared{};
  std::optional<BreakEven> break_even{};
  std::vector<TombstoneNeed> tombstones{};
};

}  // namespace rejoin
