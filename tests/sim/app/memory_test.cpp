// Whose memory a cluster must fit into.
#include <doctest/doctest.h>

#include "tests/support/process.hpp"

namespace rejoin::app::memory_test {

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
