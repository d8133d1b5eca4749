#include "sim/app/memory.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <new>

#include "model/system.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/rerun/workers.hpp"
#include "sim/system/system.hpp"

namespace rejoin::app {

namespace memory_files {
namespace {

// The number after `name` in a file with one name and number on each line.
std::optional<std::uint64_t> field(const std::string& path, std::string_view name) {
  std::ifstream file(path);
  std::uint64_t number = 0;
  for (std::string word; file >> word >> number; std::getline(file, word)) {
    if (word == name) return number;
  }
  return std::nullopt;
}

// None for `max`, too.
std::optional<std::uint64_t> number_in(const std::string& path) {
  std::uint64_t number = 0;
  return std::ifstream(path) >> number ? std::optional(number) : std::nullopt;
}

struct Hierarchy {
  const char* mount;
  const char* limit;
  const char* usage;
  const char* statistics_prefix;
};
constexpr Hierarchy kVersion1{"/sys/fs/cgroup/memory", "/memory.limit_in_bytes",
                              "/memory.usage_in_bytes", "total_"};
constexpr Hierarchy kVersion2{"/sys/fs/cgroup", "/memory.max", "/memory.current", ""};

// The limit of every ancestor applies. A container may see only the topmost of these folders.
void lower_to_cgroups(const std::string& root, const Hierarchy& files, std::string cgroup,
                      HostMemory& out) {
  for (;; cgroup.erase(cgroup.rfind('/'))) {
    std::string folder = root + files.mount;
    folder += cgroup;
    if (const auto limit = number_in(folder + files.limit)) {
      std::uint64_t used = number_in(folder + files.usage).value_or(0);
      for (const char* const list : {"active_file", "inactive_file"}) {
        const std::string name = std::string(files.statistics_prefix) + list;
        used -= std::min(used, field(folder + "/memory.stat", name).value_or(0));
      }
      if (*limit < out.limit.bytes) out.limit = {.bytes = *limit, .of = "this container has"};
      out.free_bytes = std::min(out.free_bytes, *limit - std::min(*limit, used));
    }
    if (!cgroup.starts_with('/')) return;
  }
}

// A lower bound for the nodes that are processes. An idle program in C takes 1.2 MiB with its page
// tables and its simulated Linux, which a handler does not have. Spares may never start.
std::uint64_t process_bytes(const Schedule& schedule) {
  const ClusterOptions& cluster = schedule.cluster;
  if (!has_trait(cluster.system, &SystemSpec::is_outside)) return 0;
  const std::uint64_t kibibytes = has_trait(cluster.system, &SystemSpec::is_program) ? 768 : 128;
  return (kibibytes << 10U) * (cluster.founders != 0 ? cluster.founders : cluster.nodes);
}

}  // namespace
}  // namespace memory_files

HostMemory host_memory(const std::string& root) {
  const auto kibibytes = [&root](std::string_view name) {
    return memory_files::field(root + "/proc/meminfo", name);
  };
  const auto pages = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES));
  const std::uint64_t total =
      kibibytes("MemTotal:")
          .value_or(pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE)) >> 10U);
  HostMemory out{.limit = {.bytes = total << 10U, .of = "this machine has"},
                 .free_bytes = kibibytes("MemAvailable:").value_or(total) << 10U};
  // Each line is ID:CONTROLLERS:PATH, and that of version 2 has no controllers (cgroups(7)).
  std::ifstream cgroups(root + "/proc/self/cgroup");
  for (std::string id, controllers, path; std::getline(cgroups, id, ':') &&
                                          std::getline(cgroups, controllers, ':') &&
                                          std::getline(cgroups, path);) {
    if (controllers.empty()) {
      memory_files::lower_to_cgroups(root, memory_files::kVersion2, path, out);
    } else if (("," + controllers + ",").find(",memory,") != std::string::npos) {
      memory_files::lower_to_cgroups(root, memory_files::kVersion1, path, out);
    }
  }
  return out;
}

namespace memory_files {
namespace {

// A file with many trials asks once for each.
const sim::MemoryLimit& host_limit() {
  static const sim::MemoryLimit limit = host_memory().limit;
  return limit;
}

}  // namespace
}  // namespace memory_files

sim::MemoryLimit memory_limit(bool of_worker) {
  sim::MemoryLimit least = memory_files::host_limit();
  const auto lower = [&least](std::uint64_t bytes, std::string_view of) {
    if (bytes < least.bytes) least = {.bytes = bytes, .of = of};
  };
  ::rlimit limit{};
  if (::getrlimit(RLIMIT_AS, &limit) == 0) lower(limit.rlim_cur, "`ulimit -v` allows");
  // The workers of a search have this one.
  if (::getrlimit(RLIMIT_DATA, &limit) == 0) lower(limit.rlim_cur, "one run may take");
  if (of_worker) lower(sim::WorkerOptions().memory_max_bytes, "one run may take");
  return least;
}

std::optional<sim::Complaint> memory_complaint(const Schedule& schedule, bool in_worker) {
  const std::uint64_t bytes = memory_files::process_bytes(schedule);
  // Each process has rlimits of its own.
  if (const sim::MemoryLimit& limit = memory_files::host_limit(); bytes > limit.bytes) {
    return sim::Complaint{
        .where = {},
        .what = "the processes of " + reports::counted(schedule.cluster.nodes, "node") +
                " need at least " + sim::memory_text(bytes) + " of memory, and " + to_clause(limit),
        .allowed = "lower cluster.nodes"};
  }
  return sim::lack_of_memory(schedule, memory_limit(in_worker));
}

std::uint64_t run_memory_bytes(const Schedule& schedule) {
  const auto system = sim::system_of(schedule);
  return system->memory_bytes() + system->estimate().bytes() +
         memory_files::process_bytes(schedule);
}

std::uint32_t jobs_that_fit(std::uint32_t jobs, std::uint64_t run_bytes) {
  if (jobs == 1 || run_bytes == 0) return jobs;
  const std::uint64_t free_bytes = host_memory().free_bytes;
  const auto fit =
      static_cast<std::uint32_t>(std::clamp<std::uint64_t>(free_bytes / run_bytes, 1, jobs));
  if (fit < jobs) {
    print_error(fmt::format(
        "note: using {} instead of {}, because a run needs about {} of memory, and {} is free\n",
        reports::counted(fit, "job"), jobs, sim::memory_text(run_bytes),
        sim::memory_text(free_bytes)));
  }
  return fit;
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
