#include "tests/sim/invariants/story.hpp"

namespace operations_succeed_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

const std::string kName = "operations-succeed";

// `result` none: it times out.
void perform(Story& story, std::uint64_t n, const std::string& micro_op, ResultKind result) {
  Operation operation;
  operation.id = request(1, n);
  operation.kind = OperationKind::transaction;
  operation.key = "cas-register";
  operation.value = "[" + micro_op + "]";
  story.invoke(operation);
  if (result == ResultKind::none) {
    story.abandon(operation.id);
  } else {
    story.answer(operation.id, result);
  }
}

const std::string kWrite = R"(["write",0,1])";
const std::string kRead = R"(["read",0,null])";

}  // namespace

TEST_CASE("operations-succeed needs one success of each type") {
  Story story({kName});
  perform(story, 1, kWrite, ResultKind::ok);
  perform(story, 2, kRead, ResultKind::unavailable);
  perform(story, 3, kRead, ResultKind::none);
  SUBCASE("one is enough") {
    perform(story, 4, kRead, ResultKind::ok);
    CHECK(story.end().violations().empty());
    CHECK(story.judged(kName) == 4);
  }
  SUBCASE("none is not") {
    check_says(story.end(), "no `read` operation succeeded (1 rejected, 1 timed out)");
    CHECK(story.violations().front().code == "never-succeeded");
  }
}

TEST_CASE("operations-succeed blames a rejected cas only if it expected the current value") {
  Story story({kName});
  perform(story, 1, kWrite, ResultKind::ok);
  perform(story, 2, R"(["cas",0,[2,3]])", ResultKind::unavailable);
  SUBCASE("another value") {
    CHECK(story.end().violations().empty());
  }
  SUBCASE("a write may have changed it") {
    perform(story, 3, R"(["write",0,4])", ResultKind::none);
    perform(story, 4, R"(["cas",0,[1,3]])", ResultKind::unavailable);
    CHECK(story.end().violations().empty());
  }
  SUBCASE("the current value") {
    perform(story, 3, R"(["cas",0,[1,3]])", ResultKind::unavailable);
    check_says(story.end(), "no `cas` operation succeeded (2 rejected, 0 timed out)");
  }
  SUBCASE("no reply") {
    perform(story, 3, R"(["cas",0,[2,3]])", ResultKind::none);
    check_says(story.end(), "no `cas` operation succeeded (1 rejected, 1 timed out)");
  }
}

TEST_CASE("operations-succeed compares the share of successes with `availability`") {
  Params params;
  params.set("availability", Share{.ppm = 500'000});
  Story story({kName}, {}, {{kName, params}});
  perform(story, 1, kRead, ResultKind::ok);
  perform(story, 2, kRead, ResultKind::unavailable);
  SUBCASE("exactly enough") {
    CHECK(story.end().violations().empty());
  }
  SUBCASE("too few") {
    perform(story, 3, kRead, ResultKind::none);
    check_says(story.end(), "1 of 3 operations succeeded, but 50% must (1 rejected, 1 timed out)");
    CHECK(story.violations().front().code == "low-availability");
  }
}

}  // namespace operations_succeed_test
