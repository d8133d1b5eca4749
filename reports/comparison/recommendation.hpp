// Which candidate meets the goal of a comparison at the least cost, in each condition.
//
// A candidate is a strategy with one value of each varied parameter of its own, such as a period.
// A condition is one value of everything else that is varied, such as the length of an outage.
//
// Invariants:
// 1. Conditions are never pooled.
// 2. A candidate qualifies only if all its runs are valid, keep its guarantees and meet every
//    requirement. One bad seed disqualifies it. If it has a run at full size, that run must be
//    valid too, and it alone decides whether the limits are met.
// 3. The qualifying candidate with the least median cost is the best. Another one is tied with it
//    unless the sign test over their paired seeds says that it costs more.
// 4. If the estimate of a candidate is refuted, its cost at full size ranks it instead.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/records/comparison_record.hpp"
#include "reports/statistics.hpp"

namespace rejoin::reports {

inline constexpr std::int64_t kEstimateErrorPercent = 25;  // the most that scaling should cause

// In order of merit.
enum class Rank : std::uint8_t { best, tied, beaten, disqualified };
[[nodiscard]] std::string_view to_name(Rank rank);

struct RankedCandidate {
  std::string name;  // `merkle`, or `merkle (period=1m)`
  std::size_t strategy = 0;
  std::size_t cell = 0;
  Rank rank = Rank::disqualified;
  std::optional<std::int64_t> cost{};            // the median; none if no run measured it
  std::optional<Interval> interval{};            // of the median; none with too few seeds
  std::string why{};                             // it loses: `costs 3.2 times as much`
  std::uint64_t seeds = 0;                       // that it ran
  std::optional<std::int64_t> full_size_cost{};  // of a winner of scaled runs
  // Only estimates disqualify it, and they are within kEstimateErrorPercent of the limits.
  bool is_near_limit = false;

  // Whether the run at full size differs from the estimate by more than kEstimateErrorPercent.
  [[nodiscard]] bool is_refuted() const;
  [[nodiscard]] std::optional<std::int64_t> ranked_cost() const {
    return is_refuted() ? full_size_cost : cost;
  }
};

struct Recommendation {
  std::vector<std::string> values;          // of Recommendations::paths
  std::vector<RankedCandidate> candidates;  // by rank, then by cost; never empty

  // Null if none qualifies.
  [[nodiscard]] const RankedCandidate* best() const { return qualifying(0); }
  [[nodiscard]] const RankedCandidate* runner_up() const { return qualifying(1); }
  // The best and those tied with it, in the order of the comparison.
  [[nodiscard]] std::vector<std::string> winners() const;

 private:
  [[nodiscard]] const RankedCandidate* qualifying(std::size_t place) const;
};

struct Recommendations {
  std::vector<std::string> paths;  // that make a condition
  // Empty if there is no choice to make. In ascending order if `is_ordered`.
  std::vector<Recommendation> conditions;
  std::uint32_t scale = 1;  // above 1, costs are estimates
  bool is_ordered = false;  // there is one path, and its values are quantities
};

}  // namespace rejoin::reports
