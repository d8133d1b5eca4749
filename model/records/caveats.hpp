// The limits of a recommendation, found by runs that the question did not ask for.
//
// Invariant: neither the ranking nor the verdict of a comparison depends on them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/time.hpp"

namespace rejoin {

// `--set hazard=NAME` replaces the timeline of a scenario with a standard hazard.
inline constexpr const char* kHazardPath = "hazard";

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
};

struct AttackedCandidate {
  std::string name;
  std::size_t strategy = 0;
  std::size_t cell = 0;  // The hazards ran with the settings of this cell.
  std::vector<HazardResult> results{};
};

// The hazards of one winner of one condition.
struct Attack {
  std::size_t condition = 0;  // an index of Recommendations::conditions
  AttackedCandidate winner;
  // The cheapest qualifying candidate that survives more hazards, and its cost.
  std::optional<AttackedCandidate> alternative{};
  std::optional<std::int64_t> alternative_cost{};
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
  std::vector<std::string> external_winners{};  // The hazards are only for the built-in store.
  std::optional<BreakEven> break_even{};
  std::vector<TombstoneNeed> tombstones{};
};

}  // namespace rejoin
