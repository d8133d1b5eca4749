// Writes the core file of a process, as core(5) and fs/binfmt_elf.c describe it.
#pragma once

#include "sim/os/programs/captures.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

// `first` is the thread that a debugger selects, and `signal` may be 0. The process cannot run on
// afterwards, because its system calls are interrupted.
void write_core(Linux& os, const GuestThread& first, int signal, CoreRequest& request);

}  // namespace rejoin::sim::real
