#include "tests/sim/servers/host/rig.hpp"

#include <cstdlib>

#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim::real {

std::uint64_t test_seed() {
  const char* const given = std::getenv("REJOIN_SEEDS");
  const std::string text = given != nullptr && *given != '\0' ? given : "1";
  REQUIRE_MESSAGE(text.find_first_not_of("0123456789") == std::string::npos,
                  "doctest cases take a single seed in REJOIN_SEEDS");
  return std::stoull(text);
}

std::string why_not() {
  static const std::string why = [] {
    const ScenarioFolder folder("tracing");
    const RunRecord record =
        folder.run("{ program: /bin/true }", "timeline: [{ label: w, wait: true }]");
    const std::string failure = failure_of(record);
    return failure.find("exit status 0") != std::string::npos ? std::string() : failure;
  }();
  return why;
}

std::string failure_of(const RunRecord& record) {
  for (const Violation& violation : record.violations) {
    if (violation.invariant == "programs-behave") return violation.says;
  }
  return {};
}

}  // namespace rejoin::sim::real
