#include "reports/measured/statistics.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>

#include "model/random.hpp"
#include "reports/values.hpp"

namespace rejoin::reports::statistics_test {
namespace {

using Values = std::vector<std::int64_t>;

using reports::median_interval;
// With one value for each seed.
std::optional<Interval> median_interval(const Values& values) {
  std::vector<Paired> pairs;
  for (std::size_t i = 0; i < values.size(); ++i) pairs.push_back({values[i], i});
  return median_interval(std::move(pairs));
}

// Uniform on -1000..1000: the true median is 0.
Values sample_of(std::uint64_t sample, std::uint64_t size) {
  Values out;
  for (std::uint64_t i = 0; i < size; ++i) {
    const std::uint64_t random =
        draw({.seed = 7, .domain = Domain::pick, .who = sample, .what = i});
    out.push_back(static_cast<std::int64_t>(below(random, 2001)) - 1000);
  }
  return out;
}

}  // namespace

TEST_CASE("percentiles are values that occurred, and what never came about comes last") {
  const Values ten = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};
  CHECK(nearest_rank(ten, 50) == 5);
  CHECK(nearest_rank(ten, 90) == 9);
  CHECK(nearest_rank(ten, 91) == 10);
  CHECK(nearest_rank(ten, 0) == 1);
  CHECK(nearest_rank(Values{7}, 99) == 7);
  CHECK(nearest_rank(Values{1, 2, kNever}, 50) == 2);
  CHECK(nearest_rank(Values{1, kNever, kNever}, 50) == kNever);
}

TEST_CASE("a difference to what never came about is endless, whichever way round") {
  CHECK(difference(7, 3) == 4);
  CHECK(difference(kNever, 3) == kNever);
  CHECK(difference(3, kNever) == -kNever);
  CHECK(difference(kNever, kNever) == 0);
}

TEST_CASE("the middle of an even number is between two, and that of the negatives its negative") {
  CHECK(middle({1, 2, 9}) == 2);
  CHECK(middle({1, 2, 4, 9}) == 3);
  CHECK(middle({-9, -4, -1, -1}) == -2);
  CHECK(middle({1, 1, 4, 9}) == 2);
  CHECK(middle({1, 5, kNever, kNever}) == 5);
  CHECK(middle({-kNever, -5, kNever, kNever}) == 0);
  CHECK(middle({-kNever, -kNever}) == -kNever);
}

TEST_CASE("five pairs give no interval, six do") {
  CHECK_FALSE(median_interval({1, 2, 3, 4, 5}).has_value());
  CHECK(median_interval({1, 2, 3, 4, 5, 6}).has_value());
  CHECK(median_interval({4, 4, 4, 4, 4, 4}) == Interval{4, 4});
}

TEST_CASE("differences of one seed are no independent witnesses") {
  // Six seeds; each is told ten times over.
  std::vector<Paired> told;
  for (std::size_t seed = 0; seed < 6; ++seed) {
    for (int i = 0; i < 10; ++i) told.push_back({static_cast<std::int64_t>(seed) - 2, seed});
  }
  const auto of_seeds = median_interval(told);
  REQUIRE(of_seeds.has_value());
  CHECK(of_seeds == median_interval(Values{-2, -1, 0, 1, 2, 3}));
  for (Paired& each : told) each.seed %= 5;
  CHECK_FALSE(median_interval(told).has_value());
}

TEST_CASE("an interval depends on its values, not on their order") {
  const Values values = {-3, 5, 8, -1, 2, 9, 4, 4, 0, 7};
  Values turned(values.rbegin(), values.rend());
  const auto interval = median_interval(values);
  REQUIRE(interval.has_value());
  CHECK(interval == median_interval(turned));
  CHECK(interval->low <= 4);
  CHECK(interval->high >= 4);
  CHECK(interval->low >= -3);
  CHECK(interval->high <= 9);
}

TEST_CASE("95% intervals of the median miss the true one as rarely below it as above" *
          doctest::test_suite("extended")) {
  constexpr std::size_t kSamples = 1'000;
  for (const std::uint64_t size : {6U, 8U, 12U, 30U}) {
    CAPTURE(size);
    std::size_t above = 0;  // it says more, and there is none
    std::size_t below_it = 0;
    for (std::uint64_t sample = 0; sample < kSamples; ++sample) {
      const auto interval = median_interval(sample_of(sample, size));
      above += interval->low > 0 ? 1U : 0U;
      below_it += interval->high < 0 ? 1U : 0U;
    }
    CHECK(above <= kSamples * 3 / 100);
    CHECK(below_it <= kSamples * 3 / 100);
    CHECK(above + below_it > 0);
  }
}

TEST_CASE("what is said of a and b is what is said of b and a, the other way round") {
  for (std::uint64_t sample = 0; sample < 200; ++sample) {
    const Values values = sample_of(sample, 7 + sample % 9);
    Values turned;
    for (const std::int64_t value : values) turned.push_back(-value);
    const Interval one = *median_interval(values);
    const Interval other = *median_interval(turned);
    CHECK(one == Interval{-other.high, -other.low});
  }
}

TEST_CASE("the sign test: six of six tell, five of six and five of five do not") {
  CHECK(chance_of({.less = 6}) == doctest::Approx(2.0 / 64));
  CHECK(chance_of({.less = 5}) == doctest::Approx(2.0 / 32));
  CHECK(chance_of({.less = 5, .more = 1}) == doctest::Approx(14.0 / 64));
  CHECK(chance_of({.less = 3, .more = 3, .same = 9}) == 1);
  CHECK(chance_of({.same = 30}) == 1);
  CHECK(chance_of({.less = 20, .more = 10}) == chance_of({.less = 10, .more = 20}));
  // Where it goes on by the normal distribution it goes on where it was.
  CHECK(chance_of({.less = 470, .more = 530}) ==
        doctest::Approx(chance_of({.less = 471, .more = 531})).epsilon(0.05));
}

TEST_CASE("of several values a seed has the sign of most") {
  const Signs signs = signs_of({{-1, 0}, {-2, 0}, {9, 0}, {1, 1}, {0, 1}, {3, 2}, {-3, 2}});
  CHECK(signs.less == 1);
  CHECK(signs.more == 1);
  CHECK(signs.same == 1);
}

TEST_CASE("the unbeaten are those whom nobody beats; a circle leaves all of it") {
  const auto less = [](std::size_t a, std::size_t b) { return a < b; };
  CHECK(unbeaten(3, less) == std::vector<bool>{true, false, false});
  const auto next = [](std::size_t a, std::size_t b) { return (a + 1) % 3 == b; };
  CHECK(unbeaten(3, next) == std::vector<bool>{true, true, true});
  CHECK(unbeaten(0, less).empty());
}

TEST_CASE("fits find the exponents of powers") {
  std::vector<Sample> square;
  std::vector<Sample> flat;
  for (const double n : {10.0, 100.0, 1000.0, 10000.0}) {
    square.push_back({.size = n, .value = static_cast<std::int64_t>(3 * n * n)});
    flat.push_back({.size = n, .value = 4711});
  }
  CHECK(fit_exponent(square)->exponent == doctest::Approx(2));
  CHECK(fit_exponent(square)->low == doctest::Approx(2));
  CHECK(fit_exponent(flat)->exponent == 0);
}

TEST_CASE("each group has a factor of its own") {
  std::vector<Sample> samples;
  for (const double n : {10.0, 100.0, 1000.0}) {
    samples.push_back({.size = n, .value = static_cast<std::int64_t>(n), .group = 0});
    samples.push_back({.size = n, .value = static_cast<std::int64_t>(500 * n), .group = 1});
  }
  const auto fit = fit_exponent(samples);
  REQUIRE(fit.has_value());
  CHECK(fit->exponent == doctest::Approx(1));
  CHECK(fit->high - fit->low < 0.01);
}

TEST_CASE("the interval of an exponent holds the truth in about 95 of 100 samples that scatter") {
  int held = 0;
  constexpr int kSamples = 200;
  for (std::uint64_t sample = 0; sample < kSamples; ++sample) {
    std::vector<Sample> samples;
    for (std::uint64_t i = 4; i <= 16; ++i) {
      const std::uint64_t random =
          draw({.seed = 3, .domain = Domain::pick, .who = sample, .what = i});
      const double noise = static_cast<double>(below(random, 100)) / 100 + 1;
      const auto n = static_cast<double>(std::uint64_t{1} << i);
      samples.push_back({.size = n, .value = static_cast<std::int64_t>(100 * n * noise)});
    }
    const auto fit = fit_exponent(samples);
    REQUIRE(fit.has_value());
    CHECK(fit->high - fit->low > 0.01);
    held += fit->low <= 1 && fit->high >= 1 ? 1 : 0;
  }
  CHECK(held >= kSamples * 91 / 100);
  CHECK(held <= kSamples * 99 / 100);
}

TEST_CASE("growth is the mean of what each seed grows by, and says how far from a line it is") {
  std::vector<std::vector<Sample>> straight;
  std::vector<std::vector<Sample>> bent;
  for (const double factor : {1.0, 2.0, 5.0, 9.0}) {
    straight.emplace_back();
    bent.emplace_back();
    for (const double n : {10.0, 100.0, 1000.0}) {
      straight.back().push_back({.size = n, .value = static_cast<std::int64_t>(factor * n)});
      bent.back().push_back(
          {.size = n, .value = static_cast<std::int64_t>(factor * (n < 1000 ? 40 : 4'000))});
    }
  }
  const auto line = fit_growth(straight);
  REQUIRE(line.has_value());
  CHECK(line->exponent == doctest::Approx(1));
  CHECK(line->high - line->low < 0.01);  // whatever factor a seed has
  CHECK(line->off == doctest::Approx(1));
  CHECK(fit_growth(bent)->off > 2);
  // Of three seeds two have zeros.
  const auto few =
      fit_growth({{{.size = 1, .value = 1}, {.size = 2, .value = 2}, {.size = 4, .value = 4}},
                  {{.size = 1, .value = 0}, {.size = 2, .value = 2}, {.size = 4, .value = 4}},
                  {{.size = 1, .value = 0}, {.size = 2, .value = 2}, {.size = 4, .value = 4}}});
  CHECK(few.error() == "half of the seeds or more lack values above 0 at 3 sizes");
  CHECK(fit_growth({{{.size = 1, .value = 1}}}).error() ==
        "a fit takes 3 sizes with values above 0, and there are 1");
}

TEST_CASE("too few sizes and zeros are said, not fitted") {
  CHECK(fit_exponent({{.size = 1, .value = 1}, {.size = 2, .value = 2}}).error() ==
        "a fit takes 3 sizes with values above 0, and there are 2");
  CHECK(fit_exponent({{.size = 1, .value = 0}, {.size = 2, .value = 0}, {.size = 3, .value = 0}})
            .error() == "every value is 0");
  const auto fit = fit_exponent({{.size = 1, .value = 0},
                                 {.size = 2, .value = 2},
                                 {.size = 4, .value = 4},
                                 {.size = 8, .value = 8}});
  REQUIRE(fit.has_value());
  CHECK(fit->left_out == 1);
  CHECK(fit->exponent == doctest::Approx(1));
  CHECK_FALSE(fit_exponent({{.size = 1, .value = 1, .group = 0},
                            {.size = 2, .value = 2, .group = 1},
                            {.size = 3, .value = 3, .group = 2},
                            {.size = 3, .value = 3, .group = 2},
                            {.size = 3, .value = 3, .group = 2}})
                  .has_value());
}

}  // namespace rejoin::reports::statistics_test
