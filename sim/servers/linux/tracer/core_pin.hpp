// Keeps this process and its guests on one processor core. Only one of them runs at a time, and a
// handover between two cores takes about six times as long as one on the same core.
//
// Invariants:
// 1. The core is in the affinity mask that this process was given. That mask is restored when the
//    last pin is destroyed, and in every forked child.
// 2. A process that shares its core moves to a free one within about 0.1 s of work.
// 3. The choice of core has no effect on a run.
#pragma once

#include <sys/types.h>

namespace rejoin::sim::real {

class CorePin {
 public:
  CorePin();
  CorePin(const CorePin&) = delete;
  CorePin& operator=(const CorePin&) = delete;
  ~CorePin();

  // Call this before each handover, while all guests are stopped. True if this process has changed
  // its core since the last call: the guest's threads must then follow.
  [[nodiscard]] bool has_moved();
  // Puts a thread on the core of this process. The threads that it creates inherit that.
  static void bring(::pid_t thread);

 private:
  int core_ = -1;
};

}  // namespace rejoin::sim::real
