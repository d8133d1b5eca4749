// Unwinds and symbolizes the stack of a crashed thread with libdw, of elfutils.
//
// The library is loaded at the first crash, so that rejoin and the programs that link it also run
// without it. Debug information is never fetched from a server.
#pragma once

#include <sys/types.h>
#include <string>
#include <vector>

namespace rejoin::sim::real {

// The frames, innermost first: `find_record (store.c:18)`. The thread must be in a ptrace stop.
[[nodiscard]] std::vector<std::string> stack_of(::pid_t thread);

}  // namespace rejoin::sim::real
