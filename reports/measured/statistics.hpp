// What several runs say about a strategy: ranks, intervals, tests, fronts, exponents.
//
// Invariants:
// 1. Every answer is the same bytes on every compiler and machine. Ranks and intervals are integer
//    arithmetic. Fits are not: they take logarithms of libm, and are told to three digits only,
//    far above its last bit.
// 2. An answer about one strategy does not depend on which others there are.
// 3. What is said of a and b is what is said of b and a, the other way round.
//
// Not here: what is compared with what (comparison.hpp).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::reports {

// The value of what never came about, as the time until a run converged that did not: more than any
// other. As a difference: the one never, and the other did; negative, the other way round.
inline constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
// Or a difference to it.
[[nodiscard]] inline bool is_never(std::int64_t value) {
  return value == kNever || value == -kNever;
}
[[nodiscard]] std::int64_t difference(std::int64_t a, std::int64_t b);

// Of differences in ascending order, not empty: the mean of the two in the middle, of an even
// number; the one that is nearer to 0 where the other is never.
[[nodiscard]] std::int64_t middle(const std::vector<std::int64_t>& sorted);

struct Interval {
  std::int64_t low = 0;
  std::int64_t high = 0;
  [[nodiscard]] bool holds_zero() const { return low <= 0 && high >= 0; }
  friend bool operator==(const Interval&, const Interval&) = default;
};
// Fewer seeds cannot tell a difference at 95%: of n seeds that all have one sign, chance makes
// 2 in 2^n, and below 6 that is more than one in twenty.
inline constexpr std::size_t kPairsForInterval = 6;
inline constexpr std::size_t kResamples = 2'000;
// A difference, and the seed that it is of: differences of one seed are no independent witnesses.
struct Paired {
  std::int64_t value = 0;
  std::size_t seed = 0;  // an index
};
// The 95% interval of the median by bootstrap (Efron 1979), percentiles of kResamples resamples of
// the seeds, each with all that is of it, further out the fewer seeds there are. Of an even number
// the lower end is of the lower value in the middle, the upper end of the upper one. None for fewer
// than kPairsForInterval seeds.
[[nodiscard]] std::optional<Interval> median_interval(std::vector<Paired> values);

// How many seeds have less, and how many more; of several values a seed, what most of them have.
struct Signs {
  std::size_t less = 0;
  std::size_t more = 0;
  std::size_t same = 0;
};
[[nodiscard]] Signs signs_of(const std::vector<Paired>& values);
// How likely chance alone makes signs that are as far apart, or further (0..1): the sign test,
// exact up to 1,000 seeds (Dixon and Mood 1946).
[[nodiscard]] double chance_of(const Signs& signs);

// A statistic of independent samples.
struct Estimate {
  double value = 0;
  std::optional<std::array<double, 2>> interval{};  // 95%; none if there are too few samples
};
// With Student's t. `samples` is not empty.
[[nodiscard]] Estimate mean_estimate(const std::vector<std::int64_t>& samples);
// `scale` times hits / trials, with Wilson's interval. `trials` is above 0.
[[nodiscard]] Estimate share_estimate(std::size_t hits, std::size_t trials, double scale);
// The Clopper-Pearson lower bound: a smaller share gives so many hits with a chance below `doubt`.
[[nodiscard]] double least_share(std::uint64_t hits, std::uint64_t trials, double doubt);
// By nearest rank, between the order statistics that the binomial distribution gives. The quantile
// is in millionths. `sorted` is not empty.
[[nodiscard]] Estimate quantile_estimate(const std::vector<std::int64_t>& sorted,
                                         std::uint32_t quantile);

// The mean number of steps until a Markov chain that starts in state 0 leaves the given states.
// `chain[i][j]` is the probability of a step from i to j.
[[nodiscard]] double steps_to_absorption(const std::vector<std::vector<double>>& chain);

// For each row whether no other beats it. `beats(a, b)` need not be transitive; where it leaves
// nobody, nobody is beaten.
template <class Beats>
[[nodiscard]] std::vector<bool> unbeaten(std::size_t rows, const Beats& beats) {
  std::vector<bool> out(rows, true);
  bool any = rows == 0;
  for (std::size_t b = 0; b < rows; ++b) {
    for (std::size_t a = 0; a < rows && out[b]; ++a) out[b] = a == b || !beats(a, b);
    any = any || out[b];
  }
  return any ? out : std::vector<bool>(rows, true);
}

// value ~ size^exponent, with a factor of its own for each group.
struct Sample {
  double size = 0;  // above 0
  std::int64_t value = 0;
  std::size_t group = 0;
};
struct Fit {
  double exponent = 0;  // rounded to three digits, as its 95% interval (Student's t) is
  double low = 0;
  double high = 0;
  std::size_t left_out = 0;  // values of 0 or less: they have no logarithm
  // By which factor the medians are off the line at most: far above 1, they are on no line.
  double off = 1;  // rounded to one digit
};
inline constexpr std::size_t kSizesForFit = 3;
// Least squares of the logarithms. The error says why there is none.
[[nodiscard]] tl::expected<Fit, std::string> fit_exponent(const std::vector<Sample>& samples);
// Of each seed its own, from what it has at all sizes; their mean, and its interval. Of one seed
// that of its own fit. Refused where half of the seeds or more have none.
[[nodiscard]] tl::expected<Fit, std::string> fit_growth(
    const std::vector<std::vector<Sample>>& of_seeds);

}  // namespace rejoin::reports
