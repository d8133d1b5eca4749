#include <doctest/doctest.h>

#include <string>

#include "model/tree_map.hpp"
#include "sim/history/custom_mix.hpp"
#include "tests/sim/history/histories.hpp"

namespace rejoin::sim::history::testing::custom_test {

TEST_CASE("custom: any operation fits, and a history without an answer is vacuous") {
  CHECK(Script().ok(1, R"([["vote",1,2]])", "[[3]]").codes("custom") == Codes{});
  CHECK(Script().unknown(1, R"([["vote",1,2]])").codes("custom") == Codes{"vacuous"});
}

TEST_CASE("custom: a mix draws its operations by share, and fills in their inputs") {
  Params params;
  params.set("mix", std::string(R"([["never", 0, null], ["take", 250000, "{unique}"],
      ["vote", 750000, ["{client}", "-1..1", {"one-of": ["a", "b"]}]]])"));
  const CustomMix mix(params);
  std::int64_t unique = 0;
  TreeSet<Datum> votes;
  for (std::uint64_t n = 0; n < 400; ++n) {
    Turn turn(ClientId(7), 9, n);
    const MicroOp drawn = mix.draw(turn, unique);
    if (drawn.function != "take") votes.insert(drawn.input);
  }
  CHECK(unique > 70);
  CHECK(unique < 130);
  CHECK(votes.size() == 6);
  CHECK(*votes.begin() == json(R"([7, -1, "a"])"));
}

}  // namespace rejoin::sim::history::testing::custom_test
