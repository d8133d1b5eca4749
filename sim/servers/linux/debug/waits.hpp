// Describes what the threads of a machine wait for, and the system calls that fail unusually. It
// changes nothing that a program could notice.
#pragma once

#include <memory>
#include <optional>

#include "model/records/stall/stall.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

class WaitTracker {
 public:
  explicit WaitTracker(Linux& os) : os_(&os) {}

  // Call it after each system call, while the thread still has its arguments.
  void on_outcome(const GuestThread& thread, const Outcome& outcome, MonotonicTime now);
  // All processes have been killed.
  void forget() { threads_.clear(); }

  // Adds the threads and the listeners.
  void describe(MonotonicTime now, MachinePicture& out);

 private:
  struct Tracked {
    MonotonicTime call_began{};
    std::weak_ptr<OpenFile> connection{};  // the accepted one from which it last read
    MonotonicTime read_at{};
    std::uint64_t bytes_sent = 0;  // on that connection until then
  };

  static void add_request(const Tracked& tracked, ThreadWait& out);

  Linux* os_;
  TreeMap<int, Tracked> threads_;
};

// Returns nothing unless the call has failed in a way that may explain why a server gives up.
[[nodiscard]] std::optional<Stall::CallError> unusual_error(const GuestThread& thread,
                                                            const Outcome& outcome);

}  // namespace rejoin::sim::real
