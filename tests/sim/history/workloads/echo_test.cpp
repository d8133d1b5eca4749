#include <doctest/doctest.h>

#include "tests/sim/history/histories.hpp"

namespace rejoin::sim::history::testing {

TEST_CASE("echo: an answer must repeat its request") {
  constexpr std::string_view request = R"([["echo",null,"a"]])";
  CHECK(Script().ok(1, request, R"(["a"])").codes("echo") == Codes{});
  CHECK(Script().ok(1, request, R"(["b"])").codes("echo") == Codes{"wrong-echo"});
  CHECK(Script().unknown(1, request).failed(1, request).codes("echo") == Codes{"vacuous"});
}

}  // namespace rejoin::sim::history::testing
