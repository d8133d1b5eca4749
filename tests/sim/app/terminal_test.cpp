#include "sim/app/cli/terminal.hpp"
#include "sim/app/search/progress.hpp"

#include <doctest/doctest.h>

namespace rejoin::app::terminal_test {

TEST_CASE("progress shows a slow rate as seconds for each seed") {
  sim::FuzzProgress progress{.doing = "seeds", .done = 4, .all = 10, .seconds = 14, .unit = "seed"};
  CHECK(progress_text(progress) == "seeds: 4 of 10, 3.5 s/seed, 0:21 left");
  progress.seconds = 2;
  CHECK(progress_text(progress) == "seeds: 4 of 10, 2.0 seeds/s, 0:03 left");
}

TEST_CASE("progress names a seed that is awaited, with the time until the wait ends") {
  CHECK(progress_text({.doing = "seeds",
                       .done = 70,
                       .all = 71,
                       .seconds = 70,
                       .seconds_max = 210,
                       .unit = "seed",
                       .awaited_seed = 71}) ==
        "seeds: 70 of 71, 1.0 seeds/s, waiting for seed 71, which may hang, 2:20 left");
}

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
