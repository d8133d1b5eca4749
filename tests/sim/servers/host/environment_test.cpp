#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::environment_test {
namespace {

TEST_CASE("variables of the scenario go before ours, and Python keeps back no line") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("environment");
  folder.write("home.py", "import os, time\nprint(os.environ['HOME'])\ntime.sleep(100)\n");
  Written written;
  (void)folder.run("{ program: \"python3 home.py\", environment: \"HOME=/x\" }",
                   "timeline: [{ label: w, at: 5s, wait: true }]", 1, &written);
  CHECK(written.lines == std::vector<std::string>{"/x"});
}

}  // namespace
}  // namespace rejoin::sim::real::environment_test
