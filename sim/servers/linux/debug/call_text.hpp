// Describes system calls in the manner of strace.
#pragma once

#include <string>
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class CallText {
 public:
  // Before the call, which may close its descriptor or end its thread.
  explicit CallText(const GuestThread& thread);

  // `thread 412: read(3</data/log>, "abc", 4096) = 3`
  [[nodiscard]] std::string with(const Outcome& outcome) const;

 private:
  GuestMemory memory_;
  GuestCall call_;
  int thread_;
  std::string_view signature_;
  std::vector<std::string> arguments_;
};

}  // namespace rejoin::sim::real
