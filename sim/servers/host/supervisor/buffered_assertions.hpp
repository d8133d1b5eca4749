// Finds signs that a process has made assertions that it has not written yet.
#pragma once

#include <string>
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

// The reason to think so, as the rest of a sentence about the program. Empty if there is none.
[[nodiscard]] std::string unwritten_assertions(const GuestProcess& process);

}  // namespace rejoin::sim::real
