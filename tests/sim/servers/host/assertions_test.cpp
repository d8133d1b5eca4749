#include "sim/servers/host/supervisor/assertions.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <string>

#include "model/input_error.hpp"

namespace rejoin::sim::real::assertions_test {

TEST_CASE("details that are not valid JSON do not hide an assertion") {
  const TreeMap<std::string, std::string> shown_as = {
      {R"("log-\udcff")", R"("log-?")"},
      {R"("\ud83d\ud83d\ude00 \\udcff \"nan")", "\"?\U0001F600 \\\\udcff \\\"nan\""},
      {"\"a\xff\tb\"", R"("a??b")"},
      {"[nan, -inf, NaN, -Infinity, 1e999, -1.5e3, true, null]",
       R"(["nan","-inf","NaN","-Infinity","1e999",-1500.0,true,null])"}};
  for (const auto& [details, shown] : shown_as) {
    const fact::Asserted found =
        assertion_in(R"({"antithesis_assert": {"details": {"x": )" + details +
                     R"(}, "assert_type": "always", "message": "sorted", "must_hit": true, )"
                     R"("hit": true, "condition": false}})")
            .value_or(fact::Asserted{});
    CHECK(found.message == "sorted");
    CHECK(found.details == R"({"x":)" + shown + "}");
    CHECK_FALSE(found.holds);
  }
}

TEST_CASE("a line that is not a message of an SDK is still an input error") {
  for (const char* const line : {"started", "hello world", R"({"antithesis_assert": {"hit": tru)"})
    CHECK_THROWS_AS((void)assertion_in(line), InputError);
}

}  // namespace rejoin::sim::real::assertions_test
