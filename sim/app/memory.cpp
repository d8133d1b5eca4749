#include "sim/app/memory.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>
#include <new>

#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/explore/workers.hpp"

namespace rejoin::app {

sim::MemoryLimit memory_limit(bool of_worker) {
  const auto of_machine =
      static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE));
  sim::MemoryLimit least{.bytes = of_machine, .of = "this machine has"};
  const auto lower = [&least](std::uint64_t bytes, std::string_view of) {
    if (bytes < least.bytes) least = {.bytes = bytes, .of = of};
  };
  std::uint64_t of_group = 0;
  if (std::ifstream("/sys/fs/cgroup/memory.max") >> of_group) lower(of_group, "this container has");
  ::rlimit limit{};
  if (::getrlimit(RLIMIT_AS, &limit) == 0) lower(limit.rlim_cur, "`ulimit -v` allows");
  // The workers of a search have this one.
  if (::getrlimit(RLIMIT_DATA, &limit) == 0) lower(limit.rlim_cur, "one run may take");
  if (of_worker) lower(sim::WorkerOptions().memory_max_bytes, "one run may take");
  return least;
}

void report_out_of_memory() noexcept {
  try {
    print_error(error_text("out of memory: " + to_clause(memory_limit())));
  } catch (const std::bad_alloc&) {
    std::fputs("error: out of memory\n", stderr);
  }
}

bool report_workers_out_of_memory() {
  const std::uint64_t runs = sim::Workers::out_of_memory_count();
  if (runs == 0) return false;
  print_error(error_text(
      "out of memory in " + reports::counted(runs, "run") + ": " + to_clause(memory_limit(true)),
      "these runs have no verdict; allow more memory, lower -j, or make the scenario smaller"));
  return true;
}

}  // namespace rejoin::app
