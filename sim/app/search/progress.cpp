#include "sim/app/search/progress.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "model/listing.hpp"
#include "reports/campaign/campaign.hpp"
#include "sim/app/commit.hpp"

namespace rejoin::app {

namespace {

// Negative if it cannot be estimated.
double seconds_left(const sim::FuzzProgress& progress) {
  const double limit =
      progress.seconds_max == 0 ? -1 : std::max(0.0, progress.seconds_max - progress.seconds);
  if (progress.awaited_seed) return limit;
  if (progress.seconds <= 0.2 || progress.done == 0 || progress.all <= progress.done) return limit;
  const double rate = static_cast<double>(progress.done) / progress.seconds;
  const double rest = static_cast<double>(progress.all - progress.done) / rate;
  return limit < 0 ? rest : std::min(limit, rest);
}

}  // namespace

std::string progress_text(const sim::FuzzProgress& progress) {
  std::string line = progress.doing + ": " + grouped(progress.done);
  if (progress.all != 0) line += " of " + grouped(progress.all);
  if (progress.all == 0) line += progress.done == 1 ? " run" : " runs";
  if (progress.seconds > 0.2 && progress.done != 0 && progress.all != 0) {
    line += ", " + reports::speed_text(progress.done, progress.seconds, progress.unit);
  }
  if (progress.awaited_seed)
    line += fmt::format(", waiting for seed {}, which may hang", *progress.awaited_seed);
  const double left = seconds_left(progress);
  if (left >= 0) line += ", " + clock_text(left) + " left";
  if (progress.behind != 0) line += fmt::format(", {} more to shrink", progress.behind);
  for (const auto& [what, count] : progress.failures) line += fmt::format(", {} x{}", what, count);
  return line;
}

bool is_long_search(const sim::FuzzProgress& progress) {
  constexpr double kSecondsToEstimate = 2;
  constexpr double kLongSeconds = 30;
  double total = progress.seconds + std::max(0.0, seconds_left(progress));
  if (progress.seconds_max != 0) total = std::min(total, progress.seconds_max);
  return progress.seconds >= kSecondsToEstimate && total >= kLongSeconds;
}

void show_search(ProgressLine& line, const sim::FuzzProgress& progress) {
  static bool mentioned = false;  // one command may search several files
  if (is_quick_build() && is_long_search(progress) && !std::exchange(mentioned, true)) {
    line.clear();
    std::fputs("note: this build is barely optimized; `./dev install` builds a faster one\n",
               stderr);
  }
  line.show(progress_text(progress));
}

}  // namespace rejoin::app
