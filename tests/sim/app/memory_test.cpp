// Whose memory a cluster must fit into.
#include "sim/app/memory.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "tests/support/process.hpp"

namespace rejoin::app::memory_test {
namespace {

// A machine with 8 GiB, half of which is available, and with these further files.
HostMemory memory_with(TreeMap<std::string, std::string> files) {
  const test::Scratch root;
  files["proc/meminfo"] = "MemTotal: 8388608 kB\nHugePages_Total: 0\nMemAvailable: 4194304 kB\n";
  for (const auto& [name, text] : files) {
    std::filesystem::create_directories(std::filesystem::path(root.path(name)).parent_path());
    root.write(name, text);
  }
  return host_memory(root.path("."));
}

}  // namespace

TEST_CASE("the memory of a machine counts unless a cgroup has a lower limit") {
  const HostMemory memory =
      memory_with({{"proc/self/cgroup", "0::/\n"}, {"sys/fs/cgroup/memory.max", "17179869184\n"}});
  CHECK(to_clause(memory.limit) == "this machine has 8.0 GiB");
  CHECK(memory.free_bytes == std::uint64_t{4} << 30U);
}

TEST_CASE("the limit of an enclosing cgroup counts, and its cached files are free") {
  const HostMemory memory = memory_with(
      {{"proc/self/cgroup", "0::/jobs/one\n"},
       {"sys/fs/cgroup/jobs/one/memory.max", "max\n"},
       {"sys/fs/cgroup/jobs/memory.max", "1000\n"},
       {"sys/fs/cgroup/jobs/memory.current", "900\n"},
       {"sys/fs/cgroup/jobs/memory.stat", "anon 600\nactive_file 100\ninactive_file 200\n"}});
  CHECK(memory.limit.bytes == 1'000);
  CHECK(memory.free_bytes == 400);
}

TEST_CASE("a cgroup of version 1 counts, even if a container does not see its own path") {
  const HostMemory memory =
      memory_with({{"proc/self/cgroup", "5:cpu:/\n4:memory:/docker/abc\n"},
                   {"sys/fs/cgroup/memory/memory.limit_in_bytes", "1073741824\n"}});
  CHECK(to_clause(memory.limit) == "this container has 1.0 GiB");
}

TEST_CASE("jobs are reduced only if their runs do not fit, and never below one") {
  CHECK(jobs_that_fit(8, 1'000) == 8);
  CHECK(jobs_that_fit(8, 0) == 8);
  CHECK(jobs_that_fit(8, std::uint64_t{1} << 60U) == 1);
}

TEST_CASE("every command that runs in workers refuses a cluster that fits no worker") {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  MESSAGE("not checked: a sanitizer reserves terabytes, so its workers have no memory limit");
#else
  for (const std::string command : {"fuzz", "shrink", "enumerate", "explain"}) {
    const test::Finished finished =
        test::rejoin({command, "partition-rejoin", "--set", "cluster.nodes=12000"});
    INFO(command << ": " << finished.err);
    CHECK(finished.status == 2);
    CHECK(finished.err.find("12,000 nodes") != std::string::npos);
  }
#endif
}

}  // namespace rejoin::app::memory_test
