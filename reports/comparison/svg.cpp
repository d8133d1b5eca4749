// The charts of a comparison as one SVG for a paper: black on white, strategies by shape and name,
// text as text. A mark is hollow where its strategy broke a promise, in every chart.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "reports/comparison/comparison.hpp"
#include "reports/comparison/words.hpp"
#include "reports/export/markup.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace {

constexpr double kPlot = 560;    // what charts take
constexpr double kLetter = 6.8;  // the widest of most texts, at this size
constexpr double kChart = 300;
constexpr double kRow = 22;
constexpr double kTitle = 34;
constexpr double kLeftOfChart = 80;
constexpr const char* kCentred = "text-anchor=\"middle\"";

// A shape a strategy, so that print without colour tells them apart; from the ninth on with a ring.
std::string mark_at(std::size_t which, double x, double y, bool filled) {
  constexpr const char* kStar =
      "m0 -6.5l1.9 4.2 4.6 .4-3.4 3.1 1 4.5-4.1 -2.4-4.1 2.4 1 -4.5-3.4 -3.1 4.6 -.4z";
  constexpr const char* kShapes[] = {"m-5 0a5 5 0 1 0 10 0a5 5 0 1 0 -10 0z",  // circle
                                     "m-4.5 -4.5h9v9h-9z",                     // square
                                     "m0 -5.5l5.5 10h-11z",                    // triangle
                                     "m0 -6l6 6l-6 6l-6 -6z",                  // diamond
                                     "m0 5.5l5.5 -10h-11z",                 // triangle, on its head
                                     "m-2 -6h4v4h4v4h-4v4h-4v-4h-4v-4h4z",  // cross
                                     "m-6 -2.5h12v5h-12z",                  // bar
                                     kStar};
  std::string out = fmt::format("<path d=\"M{:.1f} {:.1f}{}\" fill=\"{}\" stroke=\"#000\"/>\n", x,
                                y, kShapes[which % std::size(kShapes)], filled ? "#000" : "#fff");
  if (which >= std::size(kShapes)) {
    out += fmt::format(
        "<circle cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"8.5\" fill=\"none\" stroke=\"#000\"/>\n", x, y);
  }
  return out;
}

// Room for the longest name, and what follows it.
double names_width(const Analysis& analysis, double more) {
  std::size_t longest = 0;
  for (const StrategySummary& strategy : analysis.strategies) {
    longest = std::max(longest, display_width(strategy.name));
  }
  return kLetter * static_cast<double>(longest) + more;
}

// Logarithmic, from a tick below the least value that is not 0 to one above the most. 0 has a place
// of its own below, where there is one. Ticks are powers of 10, of bytes powers of 4.
struct Axis {
  double low = 0;   // pixels of 0, or of the least tick
  double high = 0;  // of the most
  double gap = 0;   // share of the way from 0 to the least tick
  std::vector<std::int64_t> ticks{};

  [[nodiscard]] double at(std::int64_t value) const {
    if (value <= 0) return low;
    const auto from = std::log(static_cast<double>(ticks.front()));
    const auto to = std::log(static_cast<double>(ticks.back()));
    const double share = (std::log(static_cast<double>(value)) - from) / (to - from);
    return low + (high - low) * (gap + (1 - gap) * std::max(0.0, share));
  }
};

Axis axis_of(double low, double high, const std::vector<std::int64_t>& values,
             const std::string& metric) {
  const std::int64_t base = unit_of(metric) == MetricUnit::bytes ? 4 : 10;
  constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();
  std::int64_t least = kMost;
  std::int64_t most = 1;
  for (const std::int64_t value : values) {
    if (value > 0) least = std::min(least, value);
    most = std::max(most, value);
  }
  least = std::min(least, most);
  Axis out{.low = low, .high = high};
  std::int64_t tick = 1;
  while (tick <= least / base) tick *= base;
  out.ticks.push_back(tick);
  while (tick < most && tick <= kMost / base) out.ticks.push_back(tick *= base);
  if (out.ticks.size() == 1) out.ticks.push_back(tick * base);
  const bool has_zero = algo::any_of(values, [](std::int64_t value) { return value <= 0; });
  if (has_zero) out.gap = 0.15;
  return out;
}

// Those that are labelled: at most six, and 0.
std::vector<std::int64_t> labels_of(const Axis& axis) {
  std::vector<std::int64_t> out;
  if (axis.gap > 0) out.push_back(0);
  const std::size_t step = axis.ticks.size() / 6 + 1;
  for (std::size_t i = 0; i < axis.ticks.size(); i += step) out.push_back(axis.ticks[i]);
  return out;
}

// None where the median is that it never came about: a chart has no place for that.
const MetricSummary* summary_of(const Outcome& outcome, const std::string& metric) {
  const MetricSummary& summary = outcome.of(metric);
  return summary.median.value_or(kNever) == kNever ? nullptr : &summary;
}

// An end of a line: of what never came about, the median.
std::int64_t end_of(const MetricSummary& summary, const std::optional<std::int64_t>& end) {
  return end && *end != kNever ? *end : *summary.median;
}

// The title, both axes and the labels of the vertical axis.
std::string chart_frame(const std::string& title, const Axis& up, const std::string& metric) {
  std::string out = svg_text(kLeftOfChart, up.high - kTitle + 16, title, "font-weight=\"bold\"");
  out += svg_line(kLeftOfChart, up.low, kPlot, up.low);
  out += svg_line(kLeftOfChart, up.low, kLeftOfChart, up.high);
  for (const std::int64_t tick : labels_of(up)) {
    const double y = up.at(tick);
    out += svg_line(kLeftOfChart - 4, y, kLeftOfChart, y);
    out += svg_text(kLeftOfChart - 6, y + 4, value_text(metric, tick), "text-anchor=\"end\"");
  }
  return out;
}

std::string legend_row(std::size_t strategy, double top, bool filled, const std::string& name) {
  const double y = top + kTitle + 8 + kRow * static_cast<double>(strategy);
  return mark_at(strategy, kPlot + 30, y - 4, filled) + svg_text(kPlot + 44, y, name);
}

// Staleness against repair cost, with lines from p10 to p90 in both directions.
std::string scatter(const Analysis& analysis, std::size_t cell, double top) {
  const std::string cost = kFrontMetrics[0];
  const std::string stale = kFrontMetrics[1];
  std::vector<std::size_t> drawn;
  std::vector<std::int64_t> costs;  // p10, median and p90 of each drawn strategy
  std::vector<std::int64_t> stales;
  std::string out;
  for (std::size_t s = 0; s < analysis.strategies.size(); ++s) {
    const Outcome& outcome = analysis.strategies[s].in(cell);
    out += legend_row(s, top, outcome.kept_its_word(),
                      analysis.strategies[s].name + (outcome.front ? " *" : ""));
    const MetricSummary* const x = summary_of(outcome, cost);
    const MetricSummary* const y = summary_of(outcome, stale);
    if (x == nullptr || y == nullptr) continue;
    drawn.push_back(s);
    for (const auto& value : {x->p10, x->median, x->p90}) costs.push_back(end_of(*x, value));
    for (const auto& value : {y->p10, y->median, y->p90}) stales.push_back(end_of(*y, value));
  }
  const double bottom = top + kTitle + kChart;
  const Axis across = axis_of(kLeftOfChart, kPlot, costs, cost);
  const Axis up = axis_of(bottom, top + kTitle, stales, stale);
  out += chart_frame(metric_words(stale) + " by " + metric_words(cost) + ": medians, p10 to p90",
                     up, stale);
  for (const std::int64_t tick : labels_of(across)) {
    out += svg_line(across.at(tick), bottom, across.at(tick), bottom + 4);
    out += svg_text(across.at(tick), bottom + 16, value_text(cost, tick), kCentred);
  }
  out += svg_text((kLeftOfChart + kPlot) / 2, bottom + 32, metric_words(cost) + " (log)", kCentred);
  for (std::size_t i = 0; i < drawn.size(); ++i) {
    const double x = across.at(costs[3 * i + 1]);
    const double y = up.at(stales[3 * i + 1]);
    out += svg_line(across.at(costs[3 * i]), y, across.at(costs[3 * i + 2]), y, "#777");
    out += svg_line(x, up.at(stales[3 * i]), x, up.at(stales[3 * i + 2]), "#777");
    out += mark_at(drawn[i], x, y, analysis.strategies[drawn[i]].in(cell).kept_its_word());
  }
  const double below = top + kTitle + 12 + kRow * static_cast<double>(analysis.strategies.size());
  out += svg_text(kPlot + 24, below, "* on the Pareto front");
  return out + svg_text(kPlot + 24, below + kRow, "hollow: guarantee violated");
}

// Paired differences with their intervals, a row a strategy. One that is endless, since only one of
// the two ever converged, has no place on the line: its name says so.
std::string forest(const ComparisonRecord& record, const Analysis& analysis, std::size_t cell,
                   const std::string& metric, double& top) {
  std::int64_t reach = 0;
  std::vector<std::size_t> rows;
  for (std::size_t s = 0; s < analysis.strategies.size(); ++s) {
    const MetricSummary* const of = summary_of(analysis.strategies[s].in(cell), metric);
    if (of == nullptr || !of->interval) continue;
    const Interval& interval = *of->interval;
    if (interval.low == -kNever || interval.high == kNever) continue;
    rows.push_back(s);
    reach = std::max({reach, std::abs(interval.low), std::abs(interval.high)});
  }
  if (rows.empty() || reach == 0) return {};
  const double left = names_width(analysis, 40);
  const double right = kPlot + 20;
  const auto at = [&](std::int64_t value) {
    return (left + right) / 2 +
           (right - left) / 2 * static_cast<double>(value) / static_cast<double>(reach);
  };
  std::string out = svg_text(10, top + 16,
                             metric_words(metric) + ": difference from " +
                                 record.strategies[record.reference] + ", 95% interval",
                             "font-weight=\"bold\"");
  double y = top + kTitle;
  const double bottom = y + kRow * static_cast<double>(rows.size());
  out += svg_line(at(0), y - 4, at(0), bottom, "#777");
  for (const std::size_t s : rows) {
    const StrategySummary& strategy = analysis.strategies[s];
    const MetricSummary& of = *summary_of(strategy.in(cell), metric);
    const double row = y + kRow / 2;
    out += svg_text(10, row + 4, strategy.name);
    out += svg_line(at(of.interval->low), row, at(of.interval->high), row);
    out += mark_at(s, at(*of.difference), row, strategy.in(cell).kept_its_word());
    y += kRow;
  }
  for (const std::int64_t tick : {-reach, std::int64_t{0}, reach}) {
    out += svg_text(at(tick), bottom + 14, signed_text(metric, tick), kCentred);
  }
  top = bottom + 30;
  return out;
}

// The places of what was varied, logarithmic; none where it is no quantity.
std::vector<double> places_of(const VariedPath& varied, double left, double right) {
  double least = 0;
  double most = 0;
  for (const auto& size : varied.sizes) {
    if (!size || *size <= 0) return {};
    least = least == 0 ? *size : std::min(least, *size);
    most = std::max(most, *size);
  }
  if (most <= least) return {};
  std::vector<double> out;
  for (const auto& size : varied.sizes) {
    out.push_back(left + (right - left) * std::log(*size / least) / std::log(most / least));
  }
  return out;
}

// The metric by what was varied, both logarithmic, with the exponents.
std::string growth(const ComparisonRecord& record, const Analysis& analysis,
                   const std::string& metric, double& top) {
  if (record.vary.size() != 1 || record.cells() < 2) return {};
  const VariedPath& varied = record.vary.front();
  const std::vector<double> across = places_of(varied, kLeftOfChart + 15, kPlot - 15);
  std::vector<std::int64_t> values;
  for (const StrategySummary& strategy : analysis.strategies) {
    for (const Outcome& cell : strategy.cells) {
      if (const MetricSummary* const of = summary_of(cell, metric)) values.push_back(*of->median);
    }
  }
  if (across.empty() || values.empty()) return {};
  const double bottom = top + kTitle + kChart;
  const Axis up = axis_of(bottom, top + kTitle, values, metric);
  std::string out = chart_frame(metric_words(metric) + " by " + varied.path, up, metric);
  for (std::size_t i = 0; i < across.size(); ++i) {
    out += svg_text(across[i], bottom + 16, varied.values[i], kCentred);
  }
  for (std::size_t s = 0; s < analysis.strategies.size(); ++s) {
    const StrategySummary& strategy = analysis.strategies[s];
    std::string path;
    std::string marks;
    for (std::size_t cell = 0; cell < strategy.cells.size(); ++cell) {
      const MetricSummary* const of = summary_of(strategy.cells[cell], metric);
      if (of == nullptr) continue;
      const double y = up.at(*of->median);
      path += fmt::format("{}{:.1f} {:.1f}", path.empty() ? "M" : "L", across[cell], y);
      marks += mark_at(s, across[cell], y, strategy.in(cell).kept_its_word());
    }
    if (!path.empty()) out += "<path d=\"" + path + "\" fill=\"none\" stroke=\"#777\"/>\n";
    out += marks;
    std::string name = strategy.name;
    for (const FitSummary& fit : analysis.fits) {
      if (fit.strategy != strategy.name || fit.metric != metric || !fit.fit) continue;
      name += fmt::format(": n^{:.2f}", fit.fit->exponent);
    }
    out += legend_row(s, top, strategy.all.kept_its_word(), name);
  }
  top = bottom + 50;
  return out;
}

}  // namespace

std::string comparison_svg(const ComparisonRecord& record, const Analysis& analysis) {
  std::string body;
  double top = 10;
  body += svg_text(
      10, top + 14,
      fmt::format("{}: {}, starting at {}{}", record.scenario, counted(record.seeds, "seed"),
                  record.first_seed,
                  record.scale > 1 ? fmt::format(", estimated at 1/{} scale", record.scale) : ""),
      "font-size=\"15\" font-weight=\"bold\"");
  top += 30;
  if (!record.stopped.empty()) {
    body += svg_text(10, top + 14, stopped_text(record), R"(font-size="14")");
    top += 30;
  }
  const double legend = kTitle + 16 + kRow * static_cast<double>(analysis.strategies.size() + 2);
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    if (record.cells() > 1) {
      body += svg_text(10, top + 14, "with " + record.name_of(cell), "font-size=\"14\"");
      top += kRow;
    }
    body += scatter(analysis, cell, top);
    top += std::max(kTitle + kChart + 50, legend);
    body += forest(record, analysis, cell, kFrontMetrics[0], top);
    body += forest(record, analysis, cell, kFrontMetrics[1], top);
  }
  body += growth(record, analysis, kFrontMetrics[0], top);
  body += growth(record, analysis, kFrontMetrics[2], top);
  top += 10;
  const double width = std::max(kPlot + 44 + names_width(analysis, 70), kPlot + 190);
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{0:.0f}\" height=\"{1:.0f}\" "
      "viewBox=\"0 0 {0:.0f} {1:.0f}\" font-family=\"Helvetica, Arial, sans-serif\" "
      "font-size=\"12\" fill=\"#000\" stroke-width=\"1.2\">\n"
      "<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n{2}</svg>\n",
      width, top, body);
}

}  // namespace rejoin::reports
