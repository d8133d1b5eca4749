// The only file that includes Eigen and Boost.Math, which are slow to compile.
#include "reports/measured/statistics.hpp"

#include <Eigen/Core>
#include <Eigen/LU>
#include <algorithm>
#include <boost/math/distributions/binomial.hpp>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <limits>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

// How often each seed is in each resample: the same draws for whatever is asked, so that an answer
// depends on the values alone.
std::vector<std::size_t> resampled(std::size_t resample, std::size_t seeds) {
  std::vector<std::size_t> times(seeds);
  for (std::size_t i = 0; i < seeds; ++i) {
    const std::uint64_t random =
        draw({.seed = seeds, .domain = Domain::pick, .who = resample, .what = i, .attempt = 0});
    ++times[below(random, seeds)];
  }
  return times;
}

// The width of long double differs between architectures.
using InDoubles = boost::math::policies::policy<boost::math::policies::promote_double<false>>;
using Binomial = boost::math::binomial_distribution<double, InDoubles>;
using StudentsT = boost::math::students_t_distribution<double, InDoubles>;

constexpr double kNormalQuantile = 1.959964;  // 97.5% are below

double t_quantile(std::size_t freedom) {
  return quantile(StudentsT(static_cast<double>(freedom)), 0.975);
}

// Half of the 95% interval of the mean of at least two values.
double half_width(const Eigen::ArrayXd& values) {
  const auto count = static_cast<double>(values.size());
  const double variance = (values - values.mean()).square().sum() / (count - 1);
  return t_quantile(static_cast<std::size_t>(values.size()) - 1) * std::sqrt(variance / count);
}

// Resamples on either side of the interval. As many as 2.5% of them make it too narrow for few
// seeds: the "expanded percentile interval" of Hesterberg 2015, "What Teachers Should Know About
// the Bootstrap", section 5.
std::size_t resamples_outside(std::size_t seeds) {
  const auto n = static_cast<double>(seeds);
  const double reach = std::sqrt(n / (n - 1)) * t_quantile(seeds - 1);
  const double share = std::erfc(reach / std::sqrt(2.0)) / 2;
  return std::max<std::size_t>(1, static_cast<std::size_t>(share * kResamples));
}

}  // namespace

std::int64_t difference(std::int64_t a, std::int64_t b) {
  if (a == b) return 0;
  if (a == kNever) return kNever;
  return b == kNever ? -kNever : a - b;
}

std::int64_t middle(const std::vector<std::int64_t>& sorted) {
  CHECK_THAT(!sorted.empty());
  const std::int64_t low = sorted[(sorted.size() - 1) / 2];
  const std::int64_t high = sorted[sorted.size() / 2];
  if (low == high) return low;
  if (!is_never(low) && !is_never(high)) return (low + high) / 2;
  if (low < 0 && high > 0) return 0;
  return low < 0 ? high : low;
}

std::optional<Interval> median_interval(std::vector<Paired> values) {
  // By value, so that medians are found by counting; ties by seed change no median.
  algo::stable_sort(values, {},
                    [](const Paired& each) { return std::pair(each.value, each.seed); });
  TreeMap<std::size_t, std::size_t> seeds;  // to their ranks among those that there are
  for (const Paired& each : values) seeds.emplace(each.seed, 0);
  if (seeds.size() < kPairsForInterval) return std::nullopt;
  if (values.front().value == values.back().value) {
    return Interval{values.front().value, values.front().value};
  }
  std::size_t count = 0;
  for (auto& [seed, rank] : seeds) rank = count++;
  for (Paired& each : values) each.seed = seeds.at(each.seed);
  std::vector<std::int64_t> lower;
  std::vector<std::int64_t> upper;
  for (std::size_t resample = 0; resample < kResamples; ++resample) {
    const std::vector<std::size_t> times = resampled(resample, count);
    std::size_t all = 0;
    for (const Paired& each : values) all += times[each.seed];
    std::size_t at = 0;
    std::size_t seen = times[values[0].seed];
    while (seen < (all + 1) / 2) seen += times[values[++at].seed];
    lower.push_back(values[at].value);
    while (seen < all / 2 + 1) seen += times[values[++at].seed];
    upper.push_back(values[at].value);
  }
  std::sort(lower.begin(), lower.end());
  std::sort(upper.begin(), upper.end());
  const std::size_t outside = resamples_outside(count);
  return Interval{lower[outside - 1], upper[kResamples - outside]};
}

Signs signs_of(const std::vector<Paired>& values) {
  TreeMap<std::size_t, std::int64_t> balance;
  for (const Paired& each : values) {
    balance[each.seed] += each.value > 0 ? 1 : each.value < 0 ? -1 : 0;
  }
  Signs out;
  for (const auto& [seed, sum] : balance) ++(sum > 0 ? out.more : sum < 0 ? out.less : out.same);
  return out;
}

double chance_of(const Signs& signs) {
  const std::size_t all = signs.less + signs.more;
  const std::size_t fewer = std::min(signs.less, signs.more);
  if (all == 0 || 2 * fewer == all) return 1;
  return std::min(1.0,
                  2 * cdf(Binomial(static_cast<double>(all), 0.5), static_cast<double>(fewer)));
}

namespace {

// Of each group its medians lie on a line of that slope, and each is off it by some factor.
double off_the_line(const std::vector<Sample>& samples, double exponent) {
  TreeMap<std::pair<std::size_t, double>, std::vector<std::int64_t>> values;  // by group and size
  for (const Sample& each : samples) {
    if (each.value > 0) values[{each.group, each.size}].push_back(each.value);
  }
  TreeMap<std::size_t, std::vector<double>> rests;
  for (auto& [of, all] : values) {
    std::sort(all.begin(), all.end());
    rests[of.first].push_back(std::log(static_cast<double>(nearest_rank(all, 50))) -
                              exponent * std::log(of.second));
  }
  double most = 0;
  for (const auto& [group, all] : rests) {
    double mean = 0;
    for (const double rest : all) mean += rest / static_cast<double>(all.size());
    for (const double rest : all) most = std::max(most, std::abs(rest - mean));
  }
  return std::round(std::exp(most) * 10) / 10;
}

double rounded(double value) {
  constexpr double kDigits = 1'000;
  const double out = std::round(value * kDigits) / kDigits;
  return out == 0 ? 0 : out;  // no negative zero
}

}  // namespace

tl::expected<Fit, std::string> fit_exponent(const std::vector<Sample>& samples) {
  Fit out;
  std::size_t taken = 0;
  TreeSet<double> sizes;
  TreeMap<std::size_t, std::vector<Sample>> groups;
  bool has_slope = false;  // differences between groups go into their intercepts
  for (const Sample& sample : samples) {
    CHECK_THAT(sample.size > 0);
    if (sample.value <= 0) {
      ++out.left_out;
      continue;
    }
    ++taken;
    sizes.insert(sample.size);
    std::vector<Sample>& group = groups[sample.group];
    group.push_back(sample);
    has_slope = has_slope || sample.size != group.front().size;
  }
  if (taken == 0) return tl::unexpected(std::string("every value is 0"));
  const std::size_t unknown = 1 + groups.size();
  if (sizes.size() < kSizesForFit || taken <= unknown) {
    return tl::unexpected("a fit takes " + std::to_string(kSizesForFit) +
                          " sizes with values above 0, and there are " +
                          std::to_string(sizes.size()));
  }
  if (!has_slope) return tl::unexpected(std::string("no group has two sizes"));
  // Least squares with an intercept for each group gives the same slope and residuals as a line
  // through the origin after each group's means are subtracted (Frisch-Waugh-Lovell).
  Eigen::ArrayXd x(static_cast<Eigen::Index>(taken));
  Eigen::ArrayXd y(x.size());
  Eigen::Index row = 0;
  for (const auto& [group, members] : groups) {
    const Eigen::Index first = row;
    for (const Sample& sample : members) {
      x(row) = std::log(sample.size);
      y(row++) = std::log(static_cast<double>(sample.value));
    }
    for (Eigen::ArrayXd* const column : {&x, &y}) {
      auto part = column->segment(first, row - first);
      part -= part.mean();
    }
  }
  const double spread = (x * x).sum();
  const double slope = (x * y).sum() / spread;
  const std::size_t freedom = taken - unknown;
  y -= slope * x;
  const double residual = (y * y).sum() / static_cast<double>(freedom);
  const double width = t_quantile(freedom) * std::sqrt(residual / spread);
  out.exponent = rounded(slope);
  out.low = rounded(slope - width);
  out.high = rounded(slope + width);
  return out;
}

tl::expected<Fit, std::string> fit_growth(const std::vector<std::vector<Sample>>& of_seeds) {
  std::vector<Fit> fits;
  std::vector<Sample> all;
  Fit out;
  for (const std::vector<Sample>& samples : of_seeds) {
    const auto fit = fit_exponent(samples);
    all.insert(all.end(), samples.begin(), samples.end());
    for (const Sample& sample : samples) out.left_out += sample.value <= 0 ? 1U : 0U;
    if (fit) fits.push_back(*fit);
  }
  // The few that have one are not what the others would have.
  if (fits.size() * 2 <= of_seeds.size()) {
    const auto of_all = fit_exponent(all);
    if (!of_all) return tl::unexpected(of_all.error());
    return tl::unexpected("half of the seeds or more lack values above 0 at " +
                          std::to_string(kSizesForFit) + " sizes");
  }
  Eigen::ArrayXd exponents(std::ssize(fits));
  std::ranges::transform(fits, exponents.data(), &Fit::exponent);
  const double mean = exponents.mean();
  out.low = fits.size() == 1 ? fits[0].low : rounded(mean - half_width(exponents));
  out.high = fits.size() == 1 ? fits[0].high : rounded(mean + half_width(exponents));
  out.exponent = rounded(mean);
  out.off = off_the_line(all, mean);
  return out;
}

Estimate mean_estimate(const std::vector<std::int64_t>& samples) {
  const Eigen::ArrayXd values =
      Eigen::ArrayX<std::int64_t>::Map(samples.data(), std::ssize(samples)).cast<double>();
  Estimate out{.value = values.mean()};
  if (samples.size() == 1) return out;
  const double width = half_width(values);
  out.interval = {out.value - width, out.value + width};
  return out;
}

Estimate share_estimate(std::size_t hits, std::size_t trials, double scale) {
  const auto n = static_cast<double>(trials);
  const auto k = static_cast<double>(hits);
  const double z2 = kNormalQuantile * kNormalQuantile;
  const double centre = (k + z2 / 2) / (n + z2);
  const double width = kNormalQuantile * std::sqrt(k * (n - k) / n + z2 / 4) / (n + z2);
  return {.value = scale * k / n,
          .interval = {{hits == 0 ? 0 : scale * (centre - width), scale * (centre + width)}}};
}

double least_share(std::uint64_t hits, std::uint64_t trials, double doubt) {
  return Binomial::find_lower_bound_on_p(static_cast<double>(trials), static_cast<double>(hits),
                                         doubt);
}

Estimate quantile_estimate(const std::vector<std::int64_t>& sorted, std::uint32_t quantile) {
  const auto at = [&sorted](std::uint64_t rank) {
    return static_cast<double>(
        sorted[static_cast<std::size_t>(std::max<std::uint64_t>(rank, 1) - 1)]);
  };
  Estimate out{.value = at((std::uint64_t{sorted.size()} * quantile + 999'999) / 1'000'000)};
  const auto n = static_cast<double>(sorted.size());
  const double q = quantile / 1e6;
  const double width = kNormalQuantile * std::sqrt(n * q * (1 - q));
  const double low = std::floor(n * q - width + 0.5);
  const double high = std::ceil(n * q + width + 0.5);
  if (low >= 1 && high <= n)
    out.interval = {at(static_cast<std::uint64_t>(low)), at(static_cast<std::uint64_t>(high))};
  return out;
}

// Solves (I - Q) t = 1.
double steps_to_absorption(const std::vector<std::vector<double>>& chain) {
  const Eigen::Index states = std::ssize(chain);
  Eigen::MatrixXd system = Eigen::MatrixXd::Identity(states, states);
  for (Eigen::Index i = 0; const std::vector<double>& row : chain)
    system.row(i++) -= Eigen::RowVectorXd::Map(row.data(), states);
  return system.partialPivLu().solve(Eigen::VectorXd::Ones(states)).eval()(0);
}

}  // namespace rejoin::reports
