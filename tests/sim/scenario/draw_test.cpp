// How seeds are shared between a file and its incidents, and how a timeline is stretched.
#include <algorithm>

#include "model/tree_map.hpp"
#include "sim/scenario/draw/deal.hpp"
#include "sim/scenario/draw/time_warp.hpp"
#include "support.hpp"

namespace draw_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

Schedule outage() {
  return schedule_of(with_steps(R"(
  - { label: load, at: 1s, write: key-1..key-4 }
  - { label: down, at: 5s, crash: node-3, for: 10s }
  - { label: missed, after: 2s, write: key-5..key-8 }
  - { label: look, at: 20s, read: key-5..key-8 }
)"));
}

Schedule warped(Schedule schedule, std::uint64_t seed) {
  const Variation variation = Variation::of_seed(seed);
  warp_times(schedule, NemesisDice(variation));
  return schedule;
}

}  // namespace

TEST_CASE("a file gets one seed in four, numbered without gaps, and its incidents share the rest") {
  std::vector<std::uint64_t> own;
  TreeMap<std::size_t, int> turns;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const DealtSeed dealt = deal_seed(Variation::of_seed(seed), {.stories = 5});
    if (dealt.story) ++turns[*dealt.story];
    if (!dealt.story) own.push_back(dealt.own.strikes);
    CHECK(dealt.own.weather == seed);
  }
  CHECK(own == std::vector<std::uint64_t>{1, 2, 3, 4, 5});
  for (std::size_t story = 0; story < 5; ++story) CHECK(turns[story] == 3);
}

TEST_CASE("the seed that a file names runs that file, unless it has only incidents") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    const Variation variation = Variation::of_seed(seed);
    CHECK_FALSE(deal_seed(variation, {.stories = 3, .file_seed = seed}).story.has_value());
    CHECK(deal_seed(variation, {.stories = 3, .has_own = false, .file_seed = seed}).story ==
          (seed - 1) % 3);
  }
}

TEST_CASE("a stretched timeline keeps its order, and gives a read its time after the last fault") {
  const Schedule written = outage();
  REQUIRE(nominal_starts(written.timeline) == std::vector<Duration>{1s, 5s, 7s, 20s});
  TreeSet<Duration> outages;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    const std::vector<Step> steps = warped(written, seed).timeline;
    const std::vector<Duration> starts = nominal_starts(steps);
    const Duration lasts = std::get<action::Inject>(steps[1].action).lasts.value_or(0ns);
    outages.insert(lasts);
    CHECK(std::is_sorted(starts.begin(), starts.end()));
    CHECK(starts[1] >= 5s);
    CHECK(starts[2] < starts[1] + lasts);
    CHECK(starts[3] - (starts[1] + lasts) >= 5s);
    // The read follows the write, if that has gained keys.
    CHECK(std::get<action::Operate>(steps[3].action).keys ==
          std::get<action::Operate>(steps[2].action).keys);
  }
  CHECK(*outages.begin() < 5s);
  CHECK(*outages.rbegin() > 1min);
}

}  // namespace draw_test
