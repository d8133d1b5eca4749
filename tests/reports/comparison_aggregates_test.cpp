// Every aggregate that a comparison or several trials report agrees with an independent computation
// from the runs. The checks read the JSON and the page's document, and fail on a key that they do
// not know, so a new aggregate needs a check here.
#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>
#include <nlohmann/json.hpp>
#include <numeric>
#include <sstream>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/comparison.hpp"
#include "reports/run/aggregate.hpp"

namespace rejoin::reports::comparison_aggregates_test {
namespace {

using nlohmann::json;
using Numbers = std::vector<double>;
using Runs = std::vector<const ComparedRun*>;

constexpr double kInfinity = std::numeric_limits<double>::infinity();
constexpr std::size_t kSeeds = 9;
constexpr std::size_t kCells = 6;
constexpr std::int64_t kSlotMs = 2;

// Four strategies, with three sizes in each of two modes. `lazy` promises nothing and often never
// converges. `fragile` breaks its promise in one cell, and a run of it dies in another.
class Grid {
 public:
  explicit Grid(std::uint64_t seed) : seed_(seed) {
    record.scenario = "grid";
    record.strategies = {"copy", "tree", "lazy", "fragile"};
    record.vary = {{.path = "size", .values = {"1", "10", "100"}, .sizes = {1, 10, 100}},
                   {.path = "mode", .values = {"a", "b"}, .sizes = {std::nullopt, std::nullopt}}};
    record.first_seed = 5;
    record.seeds = record.seeds_asked = kSeeds;
    for (std::size_t i = 0; i < 4 * kCells * kSeeds; ++i)
      add(i / kSeeds / kCells, i / kSeeds % kCells);
    record.runs[(3 * kCells + 1) * kSeeds + 2].broken = {{"linearizable", true}};
    record.runs[(3 * kCells + 4) * kSeeds + 7] = {};
    for (const char* const of : {"min", "p10", "median", "p90", "p99", "max"}) {
      record.thresholds.push_back(
          {.metric = "converged_after_ns", .of = threshold_of(of).value(), .at_most = 500});
    }
  }

  [[nodiscard]] Runs runs(std::size_t strategy, std::size_t cell, std::size_t cells = 1) const {
    Runs out;
    for (std::size_t i = 0; i < cells * kSeeds; ++i) {
      out.push_back(&record.runs[(strategy * kCells + cell) * kSeeds + i]);
    }
    return out;
  }
  // How many copies were stale during that millisecond; the last count after the end.
  [[nodiscard]] std::int64_t stale(const ComparedRun& run, std::int64_t ms) const {
    const auto& counts = stale_[static_cast<std::size_t>(&run - record.runs.data())];
    return counts[std::min(static_cast<std::size_t>(ms), counts.size() - 1)];
  }

  ComparisonRecord record;

 private:
  std::int64_t random(std::uint64_t bound) {
    return static_cast<std::int64_t>(
        below(draw({.seed = seed_, .domain = Domain::pick, .what = drawn_++}), bound));
  }

  void add(std::size_t strategy, std::size_t cell) {
    ComparedRun& run = record.runs.emplace_back();
    const bool lacks_crash = record.runs.size() % (2 + strategy + cell) == 0;
    run.requests.count({.kind = RequestKind::fault, .name = "crash"},
                       lacks_crash ? std::optional(Omission{}) : std::nullopt);
    std::vector<std::int64_t>& counts =
        stale_.emplace_back(static_cast<std::size_t>(3 + random(9)));
    run.end = RunEnd::whole;
    run.length = 1ms * std::ssize(counts);
    run.staleness.slot = 1ms * (1 + random(kSlotMs));
    for (std::size_t ms = 0; ms < counts.size(); ++ms) {
      counts[ms] = random(700);
      const std::size_t slot = ms / static_cast<std::size_t>(run.staleness.slot / 1ms);
      run.staleness.copies_ns.resize(slot + 1);
      run.staleness.copies_ns[slot] += static_cast<std::uint64_t>(counts[ms]) * 1'000'000;
    }
    const std::int64_t size = std::llround(*record.vary[0].sizes[cell / 2]);
    // `tree` is dearer than `copy` at the smallest size, and cheaper at the others.
    const std::int64_t bytes = strategy == 1 ? 5'000 + 10 * size : 1'000 * size;
    run.metrics = {{"repair_bytes", bytes + random(200)},
                   {"stale_key_ns", (strategy == 2 ? 9'000 : 0) + random(1'000)},
                   {"converged_after_ns", random(1'000)},
                   {"unavailable_ns", 0},
                   {"stale_copies_max", std::ranges::max(counts)},
                   {"stale_keys", counts.back()}};
    run.lags = {{"back", static_cast<std::uint64_t>(random(50))}};
    run.promises = strategy == 2 ? 0 : 2;
    run.promises_checked = strategy == 1 && cell == 0 ? 0 : run.promises;
    if (strategy != 2 || random(2) == 0) return;
    run.metrics["converged_after_ns"] = std::nullopt;
    run.broken = {{"replicas-converge", false}};
  }

  std::uint64_t seed_;
  std::uint64_t drawn_ = 0;
  std::vector<std::vector<std::int64_t>> stale_;
};

bool is_whole(const ComparedRun* run) {
  return run->end == RunEnd::whole;
}

double value_of(const ComparedRun* run, const std::string& metric) {
  const auto value = run->metrics.at(metric);
  return value ? static_cast<double>(*value) : kInfinity;
}

Numbers values(const Runs& runs, const std::string& metric) {
  Numbers out;
  for (const ComparedRun* run : runs) {
    if (is_whole(run)) out.push_back(value_of(run, metric));
  }
  return out;
}

Numbers differences(const Runs& runs, const Runs& others, const std::string& metric) {
  Numbers out;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (!is_whole(runs[i]) || !is_whole(others[i])) continue;
    const double a = value_of(runs[i], metric);
    const double b = value_of(others[i], metric);
    out.push_back(a == b ? 0 : a - b);
  }
  return out;
}

double count_up_to(const Numbers& all, double limit) {
  return static_cast<double>(algo::count_if(all, [limit](double x) { return x <= limit; }));
}

// The least value that at least so many percent do not exceed.
double percentile(const Numbers& all, double percent) {
  double out = kInfinity;
  for (const double each : all) {
    const bool enough = 100 * count_up_to(all, each) >= percent * count_up_to(all, kInfinity);
    if (enough) out = std::min(out, each);
  }
  return out;
}

Numbers negated(Numbers all) {
  for (double& each : all) each = -each;
  return all;
}

double median_difference(const Numbers& all) {
  const double low = percentile(all, 50);
  const double high = -percentile(negated(all), 50);
  if (low == high) return low;
  if (std::isfinite(low + high)) return std::trunc((low + high) / 2);
  return std::clamp(0.0, low, high);
}

// The chance of at least `least` successes in n trials.
double binomial_tail(double n, double least, double p) {
  double out = 0;
  for (int more = 0; least + more <= n; ++more) {
    const double k = least + more;
    out += std::tgamma(n + 1) / std::tgamma(k + 1) / std::tgamma(n - k + 1) * std::pow(p, k) *
           std::pow(1 - p, n - k);
  }
  return out;
}

// The two-sided sign test.
double p_value(const Numbers& all) {
  const double less = count_up_to(all, -0.5);
  const double more = count_up_to(negated(all), -0.5);
  return std::min(1.0, 2 * binomial_tail(less + more, std::max(less, more), 0.5));
}

double number(const json& value) {
  if (value.is_string()) return value == "inf" ? kInfinity : -kInfinity;
  return value.is_null() ? kInfinity : value.get<double>();
}

void check_keys(const json& object, const std::string& known) {
  for (const auto& item : object.items()) {
    CHECK_MESSAGE(known.find(" " + item.key() + " ") != std::string::npos, item.key());
  }
}

// The distribution of a resampled median is known exactly. The lower end of the interval must
// leave at most 2.5% of it below, and must not be needlessly far out.
void check_lower_end(const Numbers& all, double end) {
  const auto n = static_cast<double>(all.size());
  const auto chance = [&](double limit) {
    return binomial_tail(n, std::ceil(n / 2), count_up_to(all, limit) / n);
  };
  const double below_end = end == -kInfinity ? 0 : chance(std::nextafter(end, -kInfinity));
  CHECK(below_end <= 0.025);
  CHECK(chance(end) >= 0.001);
}

void check_summary(const json& said, const Runs& runs, const Runs& reference,
                   const std::string& metric) {
  CAPTURE(metric);
  check_keys(said, " n absent median p10 p90 p99 pairs difference low high same inconclusive ");
  const Numbers all = values(runs, metric);
  const auto absent = static_cast<std::size_t>(algo::count(all, kInfinity));
  CHECK(said.at("absent").get<std::size_t>() == absent);
  CHECK(said.at("n").get<std::size_t>() == all.size() - absent);
  CHECK(number(said.at("median")) == percentile(all, 50));
  for (const int percent : {10, 90, 99}) {
    CHECK(number(said.at("p" + std::to_string(percent))) == percentile(all, percent));
  }
  const Numbers paired = runs == reference ? Numbers() : differences(runs, reference, metric);
  CHECK(said.at("pairs").get<std::size_t>() == paired.size());
  CHECK(said.at("difference").is_null() == paired.empty());
  if (paired.empty()) return;
  CHECK(number(said.at("difference")) == median_difference(paired));
  const double low = number(said.at("low"));
  const double high = number(said.at("high"));
  const bool same = low == 0 && high == 0;
  CHECK(said.at("same").get<bool>() == same);
  CHECK(said.at("inconclusive").get<bool>() == (low <= 0 && high >= 0 && !same));
  CHECK(low <= median_difference(paired));
  CHECK(high >= median_difference(paired));
  if (runs.size() != kSeeds) return;  // Over several cells, whole seeds are resampled.
  check_lower_end(paired, low);
  check_lower_end(negated(paired), -high);
}

std::string promises(const Runs& runs) {
  const auto any = [&runs](const auto& is) { return algo::any_of(runs, is); };
  if (any([](auto* run) { return !run->broken.empty() && run->broken[0].promised; })) {
    return "broken";
  }
  if (!algo::all_of(runs, is_whole)) return "unknown";
  if (any([](auto* run) { return run->promises_checked != 0; })) return "kept";
  return any([](auto* run) { return run->promises != 0; }) ? "unchecked" : "none";
}

void check_broken(const json& said, const Runs& runs) {
  TreeMap<std::string, std::pair<int, int>> expected;
  for (const ComparedRun* run : runs) {
    for (const BrokenInvariant& each : run->broken) {
      ++expected[each.invariant].first;
      expected[each.invariant].second += each.promised ? 1 : 0;
    }
  }
  CHECK(said.size() == expected.size());
  for (const json& each : said) {
    const auto& counts = expected.at(each.at("invariant").get<std::string>());
    CHECK(each.at("runs").get<int>() == counts.first);
    CHECK(each.at("promised").get<int>() == counts.second);
  }
}

bool on_front(const Grid& grid, std::size_t strategy, std::size_t cell) {
  const auto competes = [&](std::size_t s) {
    const std::string status = promises(grid.runs(s, cell));
    return status != "broken" && status != "unknown";
  };
  for (std::size_t other = 0; other < 4; ++other) {
    TreeSet<bool> better;
    for (const char* const metric :
         {"repair_bytes", "stale_key_ns", "converged_after_ns", "unavailable_ns"}) {
      const Numbers all = differences(grid.runs(other, cell), grid.runs(strategy, cell), metric);
      if (p_value(all) <= 0.05) better.insert(percentile(all, 50) < 0);
    }
    if (competes(other) && better == TreeSet{true}) return false;
  }
  return competes(strategy);
}

void check_curve(const json& said, const Grid& grid, Runs runs) {
  algo::erase_if(runs, [](const ComparedRun* run) { return !is_whole(run); });
  const Duration longest = std::ranges::max(runs, {}, &ComparedRun::length)->length;
  Numbers expected;
  for (std::int64_t ms = 0; ms < longest / 1ms; ms += kSlotMs) {
    Numbers averages;
    for (const ComparedRun* run : runs) {
      averages.push_back(static_cast<double>(grid.stale(*run, ms) + grid.stale(*run, ms + 1)) / 2);
    }
    expected.push_back(percentile(averages, 50));
  }
  CHECK(said.at("slot_ns").get<std::int64_t>() == kSlotMs * 1'000'000);
  CHECK(said.at("copies").get<Numbers>() == expected);
}

std::size_t index_of(const Grid& grid, const json& figure) {
  const std::vector<std::string>& names = grid.record.strategies;
  const auto name = figure.at("strategy").get<std::string>();
  return static_cast<std::size_t>(algo::find(names, name) - names.begin());
}

struct Reported {
  Grid grid{1};
  Analysis analysis = analyse(grid.record);
  json all = json::parse(comparison_json(grid.record, analysis));
  json page = json::parse(comparison_page(grid.record, analysis));
};

const Reported& reported() {
  static const Reported once;
  return once;
}

}  // namespace

TEST_CASE("aggregates: the JSON and the page have the results of each cell" *
          doctest::test_suite("extended")) {
  const Grid& grid = reported().grid;
  TreeSet<std::string> statuses;
  for (std::size_t s = 0; s < 4; ++s) {
    CAPTURE(s);
    const json& said = reported().all.at("strategies").at(s);
    const json& shown = reported().page.at("strategies").at(s);
    check_keys(said,
               " name front front_by_cell promises promises_by_cell died unbounded cut_short "
               "vacuous unknown broken summary cells runs requests_by_cell ");
    check_keys(shown, " name cells points ");
    bool always_on_front = true;
    for (std::size_t cell = 0; cell < kCells; ++cell) {
      CAPTURE(cell);
      const Runs runs = grid.runs(s, cell);
      const json& outcome = shown.at("cells").at(cell);
      check_keys(outcome, " invalid seeds broken front promises peak summary curve ");
      CHECK(outcome.at("seeds") == runs.size());
      CHECK(outcome.at("summary").size() == 4);
      for (const auto& item : said.at("cells").at(cell).items()) {
        check_summary(item.value(), runs, grid.runs(0, cell), item.key());
        CHECK(outcome.at("summary").at(item.key()).dump() == item.value().dump());
      }
      const auto has_crash = [](const ComparedRun* run) {
        return !run->requests.outcomes.empty() && run->requests.outcomes.front().exercised != 0;
      };
      CHECK(said.at("requests_by_cell").at(cell).at(0).at("exercised").get<std::ptrdiff_t>() ==
            algo::count_if(runs, has_crash));
      const bool front = on_front(grid, s, cell);
      always_on_front = always_on_front && front;
      CHECK(outcome.at("front").get<bool>() == front);
      CHECK(said.at("front_by_cell").at(cell).get<bool>() == front);
      CHECK(outcome.at("promises").get<std::string>() == promises(runs));
      CHECK(said.at("promises_by_cell").at(cell).get<std::string>() == promises(runs));
      statuses.insert(promises(runs));
      const Numbers peaks = values(runs, "stale_copies_max");
      CHECK(number(outcome.at("peak")) == std::ranges::max(peaks));
      CHECK(outcome.at("invalid").get<std::size_t>() == kSeeds - peaks.size());
      check_broken(outcome.at("broken"), runs);
      check_curve(outcome.at("curve"), grid, runs);
      Numbers lags;
      for (const ComparedRun* run : runs) {
        if (is_whole(run)) lags.push_back(static_cast<double>(run->lags[0].copies));
      }
      const StepLag& lag = reported().analysis.strategies[s].in(cell).lags.at(0);
      CHECK(static_cast<double>(lag.copies) == percentile(lags, 50));
    }
    const Runs runs = grid.runs(s, 0, kCells);
    CHECK(said.at("front").get<bool>() == always_on_front);
    CHECK(said.at("promises").get<std::string>() == promises(runs));
    CHECK(number(said.at("died")) == (s == 3 ? 1 : 0));
    for (const char* end : {"unbounded", "cut_short", "vacuous"}) CHECK(number(said.at(end)) == 0);
    check_broken(said.at("broken"), runs);
    for (const auto& item : said.at("summary").items()) {
      check_summary(item.value(), runs, grid.runs(0, 0, kCells), item.key());
    }
  }
  CHECK(statuses.size() == 5);
  CHECK(on_front(grid, 0, 0) != on_front(grid, 0, 5));
}

TEST_CASE("aggregates: text, Markdown and SVG show the front, promises and peak of each cell" *
          doctest::test_suite("extended")) {
  const Grid& grid = reported().grid;
  const ComparisonRecord& record = grid.record;
  const std::string text = comparison_text(record, reported().analysis, {.width = 400});
  const std::string markdown = comparison_markdown(record, reported().analysis);
  const std::string svg = comparison_svg(record, reported().analysis);
  // The words of one row of a table, after the strategy and the cell.
  const auto row = [&](const std::string& title, std::size_t s, std::size_t cell) {
    const std::size_t rows = text.find("\n  " + record.strategies[s] + " ", text.find(title));
    const std::size_t from = text.find(record.name_of(cell), rows) + record.name_of(cell).size();
    std::istringstream line(text.substr(from, text.find('\n', from) - from));
    return std::vector<std::string>(std::istream_iterator<std::string>(line), {});
  };
  for (std::size_t s = 0; s < 4; ++s) {
    for (std::size_t cell = 0; cell < kCells; ++cell) {
      const std::string& name = record.strategies[s];
      INFO(name, " with ", record.name_of(cell));
      const Runs runs = grid.runs(s, cell);
      const bool front = on_front(grid, s, cell);
      const bool kept = promises(runs) == "kept";
      CHECK((row("Cost (medians)", s, cell).at(0) == "*") == front);
      CHECK((row("Invariants", s, cell).at(0) == "held") == kept);
      CHECK((row("Invariants", s, cell).at(0) == "none") == (name == "lazy"));
      CHECK(std::stod(row("copies over time", s, cell).back()) ==
            std::ranges::max(values(runs, "stale_copies_max")));
      const std::string begins =
          "| " + name + " | " + record.name_of(cell) + (front ? " | yes | " : " |  | ");
      CHECK(markdown.find(begins) != std::string::npos);
      CHECK((markdown.find(begins + "held |") != std::string::npos) == kept);
      const std::size_t label = svg.find(">" + name, svg.find("with " + record.name_of(cell)));
      CHECK((svg.substr(label + 1 + name.size(), 2) == " *") == front);
    }
  }
}

TEST_CASE("aggregates: thresholds and exponents" * doctest::test_suite("extended")) {
  const Grid& grid = reported().grid;
  const TreeMap<std::string, double> percents = {{"min", 0},  {"p10", 10}, {"median", 50},
                                                 {"p90", 90}, {"p99", 99}, {"max", 100}};
  CHECK(reported().all.at("thresholds").size() == percents.size() * 4 * kCells);
  for (const json& said : reported().all.at("thresholds")) {
    check_keys(said, " metric of at_least at_most strategy cell cell_name actual held ");
    const Runs runs = grid.runs(index_of(grid, said), said.at("cell").get<std::size_t>());
    const double actual = percentile(values(runs, "converged_after_ns"),
                                     percents.at(said.at("of").get<std::string>()));
    CHECK(number(said.at("actual")) == actual);
    CHECK(said.at("held").get<bool>() == (actual <= 500));
  }
  int fits = 0;
  for (const json& said : reported().all.at("fits")) {
    const std::size_t s = index_of(grid, said);
    if (said.at("metric") != "repair_bytes" || s == 3) continue;
    ++fits;
    check_keys(said, " strategy metric path exponent low high off left_out ");
    const auto logs = [&](std::size_t cell) {
      Numbers out = values(grid.runs(s, cell), "repair_bytes");
      for (double& each : out) each = std::log10(each);
      return out;
    };
    // Through three evenly spaced points, least squares has the slope of the outer two.
    Numbers slopes;
    for (std::size_t i = 0; i < kSeeds; ++i) {
      slopes.push_back((logs(4)[i] - logs(0)[i] + logs(5)[i] - logs(1)[i]) / 4);
    }
    const double mean = std::accumulate(slopes.begin(), slopes.end(), 0.0) / kSeeds;
    double variance = 0;
    for (const double slope : slopes) variance += (slope - mean) * (slope - mean) / (kSeeds - 1);
    const double width = 2.306 * std::sqrt(variance / kSeeds);
    CHECK(std::abs(number(said.at("exponent")) - mean) < 0.0015);
    CHECK(std::abs(number(said.at("low")) - (mean - width)) < 0.0015);
    CHECK(std::abs(number(said.at("high")) - (mean + width)) < 0.0015);
    double off = 0;
    for (std::size_t mode = 0; mode < 2; ++mode) {
      const Numbers rests = {percentile(logs(mode), 50), percentile(logs(2 + mode), 50) - mean,
                             percentile(logs(4 + mode), 50) - 2 * mean};
      const double centre = (rests[0] + rests[1] + rests[2]) / 3;
      for (const double rest : rests) off = std::max(off, std::abs(rest - centre));
    }
    CHECK(std::abs(number(said.at("off")) - std::pow(10, off)) < 0.06);
    CHECK(number(said.at("left_out")) == 0);
  }
  CHECK(fits == 3);
}

TEST_CASE("aggregates: each cell is compared with the same cell of the baseline" *
          doctest::test_suite("extended")) {
  const Grid before(1);
  Grid now(1);
  now.record.baseline = read_baseline(baseline_json(before.record)).value().baseline;
  // Pooled over the cells, these two changes would cancel out.
  for (std::size_t i = 0; i < kSeeds; ++i) {
    *now.record.runs[i].metrics["repair_bytes"] += 300 + static_cast<std::int64_t>(i);
    *now.record.runs[kSeeds + i].metrics["repair_bytes"] -= 300;
    *now.record.runs[2 * kSeeds + i].metrics["stale_key_ns"] += i < 6 ? 40 : -40;
  }
  now.record.runs[3 * kSeeds] = {};
  const json figures =
      json::parse(comparison_json(now.record, analyse(now.record))).at("baseline").at("figures");
  CHECK(figures.size() == 4 * kCells * 6);
  for (const json& said : figures) {
    INFO(said.dump());
    check_keys(said, " strategy metric cell before after pairs difference low high change ");
    const auto cell = said.at("cell").get<std::size_t>();
    const auto metric = said.at("metric").get<std::string>();
    const Runs after = now.runs(index_of(now, said), cell);
    Runs then = before.runs(index_of(now, said), cell);
    const Numbers paired = differences(after, then, metric);
    for (std::size_t i = 0; i < kSeeds; ++i) then[i] = is_whole(after[i]) ? then[i] : after[i];
    CHECK(number(said.at("before")) == percentile(values(then, metric), 50));
    CHECK(number(said.at("after")) == percentile(values(after, metric), 50));
    CHECK(said.at("pairs").get<std::size_t>() == paired.size());
    CHECK(number(said.at("difference")) == median_difference(paired));
    check_lower_end(paired, number(said.at("low")));
    check_lower_end(negated(paired), -number(said.at("high")));
    // Three figures changed, so Holm's method asks at most for a third of 5%.
    std::string change = median_difference(paired) > 0 ? "worse" : "better";
    if (p_value(paired) > 0.05 / 3) change = "inconclusive";
    if (paired == Numbers(paired.size())) change = "same";
    CHECK(said.at("change").get<std::string>() == change);
  }
}

TEST_CASE("aggregates: the spread of several trials") {
  const Grid grid(2);
  const Runs runs = grid.runs(2, 0, kCells);
  std::vector<RunRecord> trials;
  for (const ComparedRun* run : runs) trials.emplace_back().metrics = run->metrics;
  for (const auto& [metric, spread] : spreads(trials)) {
    Numbers all = values(runs, metric);
    CHECK(spread.absent == std::erase(all, kInfinity));
    CHECK(spread.count == all.size());
    CHECK(spread.mean * static_cast<double>(all.size()) ==
          doctest::Approx(std::accumulate(all.begin(), all.end(), 0.0)));
    for (const auto& [percent, said] : TreeMap<double, std::int64_t>{{0, spread.min},
                                                                     {50, spread.p50},
                                                                     {90, spread.p90},
                                                                     {99, spread.p99},
                                                                     {100, spread.max}}) {
      CHECK(static_cast<double>(said) == percentile(all, percent));
    }
  }
}

}  // namespace rejoin::reports::comparison_aggregates_test
