// Tells an observer which real program is using the processor, for progress reports.
//
// Invariant: samples are taken by real time, so nothing in a run may depend on them.
#pragma once

#include <cstdint>
#include <string_view>

namespace rejoin::sim {

struct ActivitySample {
  std::string_view node{};
  std::string_view program{};  // path
  std::int64_t virtual_time_ns = 0;
};

// While it lives, it receives up to 100 samples a second from the runs of this thread, in the midst
// of their events. There is one at a time.
class ActivityObserver {
 public:
  ActivityObserver();
  ActivityObserver(const ActivityObserver&) = delete;
  ActivityObserver& operator=(const ActivityObserver&) = delete;
  virtual ~ActivityObserver();

  static void report(const ActivitySample& sample);

 private:
  virtual void on_sample(const ActivitySample& sample) = 0;
};

}  // namespace rejoin::sim
