#include "sim/app/cli/terminal.hpp"

#include <doctest/doctest.h>

namespace rejoin::app::terminal_test {

TEST_CASE("a search is long if its rate or its time limit says so") {
  CHECK(is_long_search({.doing = "seeds", .done = 10, .all = 1000, .seconds = 2}));
  CHECK(is_long_search({.doing = "seeds", .done = 10, .seconds = 2, .seconds_max = 600}));
  CHECK(is_long_search({.doing = "seeds", .done = 0, .all = 5, .seconds = 30}));
}

TEST_CASE("a search is not long if it will end soon, or has only just started") {
  CHECK_FALSE(is_long_search({.doing = "seeds", .done = 500, .all = 1000, .seconds = 2}));
  CHECK_FALSE(is_long_search({.doing = "seeds", .done = 1, .all = 1000, .seconds = 0.5}));
  for (const double seconds : {2.0, 6.0}) {
    CHECK_FALSE(is_long_search(
        {.doing = "seeds", .done = 10, .all = 1000, .seconds = seconds, .seconds_max = 5}));
  }
}

}  // namespace rejoin::app::terminal_test
