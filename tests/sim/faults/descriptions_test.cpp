#include <doctest/doctest.h>

#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"

namespace descriptions_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

std::string described(std::string_view name, const TreeMap<std::string_view, std::string>& given) {
  const FaultSpec& fault = *Faults::find(name);
  Params params = default_params(fault.params);
  for (const ParamSpec& spec : fault.params) {
    if (given.contains(spec.name))
      params.set(spec.name, parse_param(spec, {given.at(spec.name)}).value());
  }
  return describe_fault(fault, params);
}

}  // namespace

TEST_CASE("the description of a fault rounds drawn values") {
  CHECK(described("loss", {{"share", "24.9123%"}}) == "24.9% of datagrams are lost");
  CHECK(described("crash-loop", {{"target", "node-1"}, {"down", "271554us"}, {"up", "500ms"}}) ==
        "node-1 crashes every 772ms, for 272ms each time");
  CHECK(described("slow-link", {{"extra", "12345us..1234567us"}}) ==
        "messages take 12.3ms..1.23s longer");
  CHECK(readable_value(Duration(-1234567us)) == "-1.23s");
  const auto says = [](const char* fault, const char* name, const char* value) {
    return doctest::String(described(fault, {{"target", "node-1"}, {name, value}}).c_str());
  };
  using doctest::Contains;
  CHECK(says("clock-drift", "rate", "-999000ppm") == Contains("drifts by -99.9%"));
  CHECK(says("clock-drift", "rate", "200ppm") == Contains("drifts by +200ppm"));
  CHECK(says("slow-disk", "extra", "646091us..1254999us") == Contains("646ms..1.25s"));
  CHECK(says("slow-disk", "extra", "999999us..9844078ms") == Contains("1s..2h44m"));
  CHECK(says("slow-disk", "extra", "10049us..59999ms") == Contains("10ms..1m"));
  CHECK(says("slow-link", "extra", "646091us..1h10m30s") == Contains("646ms..1h10m30s"));
}

TEST_CASE("the description of a fault keeps values that a user would type") {
  for (const std::string share : {"0.2%", "0.0001%", "33.33%", "99.999%"})
    CHECK(readable_value(parse_share(share).value()) == share);
  for (const std::string time : {"1500ms", "1234ms", "10250ms", "12.5s", "1m30500ms", "25m1s"})
    CHECK(readable_value(parse_duration(time).value()) == time);
  for (const std::string size : {"1499B", "65535B", "3MiB"})
    CHECK(readable_value(Size{parse_size(size).value()}) == size);
}

TEST_CASE("the description of a fault names the parameters that matter") {
  CHECK(described("slow-cpu", {{"target", "node-3"}, {"bytes_per_s", "5KiB"}}) ==
        "node-3 processes 5KiB of messages a second");
  CHECK(described("weather", {}) ==
        "links have 10ms..100ms delay and 5% loss in 20% of slots of 5s");
  CHECK(described("restart", {{"target", "nodes"}, {"wipe", "data"}}) ==
        "all nodes restart without their data");
}

}  // namespace descriptions_test
