#include "sim/app/cli/run_progress.hpp"

#include <unistd.h>

#include <algorithm>

#include "model/time.hpp"

namespace rejoin::app {

RunProgress::RunProgress(const std::string& run, bool is_tracing)
    : line_(!is_tracing), process_(::getpid()), began_(progress_seconds()), shown_(began_) {
  line_.describe("running " + run);
}

void RunProgress::on_sample(const sim::ActivitySample& sample) {
  if (::getpid() != process_) return;
  const std::string_view name = sample.program.substr(sample.program.rfind('/') + 1);
  ++samples_[std::string(sample.node) + " (" + std::string(name) + ")"];
  const double now = progress_seconds();
  if (now < shown_ + 1) return;
  shown_ = now;
  int all = 0;
  for (const auto& [who, count] : samples_) all += count;
  const auto busiest = std::max_element(samples_.begin(), samples_.end(),
                                        [](auto& a, auto& b) { return a.second < b.second; });
  line_.show("running: " + to_seconds_text(MonotonicTime(Duration(sample.virtual_time_ns))) +
             " of virtual time after " + std::to_string(static_cast<long>(now - began_)) +
             "s; busiest: " + busiest->first + ", " +
             std::to_string(busiest->second * 100 / std::max(all, 1)) + "%");
  samples_.clear();
}

}  // namespace rejoin::app
