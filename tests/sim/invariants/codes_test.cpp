// Codes and fields of violations, and messages in the cases where they are easily untrue.
#include <filesystem>
#include <fstream>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "tests/sim/invariants/raft_facts.hpp"
#include "tests/sim/invariants/story.hpp"

namespace codes_test {

using namespace rejoin;
using namespace rejoin::sim;
using namespace rejoin::sim::raft_facts;
using Fields = TreeMap<std::string, std::string>;

namespace {

Violation first_of(const Story& story) {
  REQUIRE_FALSE(story.violations().empty());
  return story.violations().front();
}

bool says(const Story& story, std::string_view part) {
  return first_of(story).says.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("codes: a stale read has a code and fields") {
  Story story({"no-stale-read"});
  story.cluster().at(10s).write(request(1, 1), "k").write(request(1, 2), "k");
  story.direct_read(request(2, 1), "k", 3, {request(1, 1)});
  CHECK(first_of(story).code == "direct-old-version");
  CHECK(first_of(story).fields == Fields{{"invoked_ns", "10004000000"},
                                         {"missed", "client-1/2"},
                                         {"missed_acknowledged_ns", "10003000000"},
                                         {"observed", "client-1/1"},
                                         {"read", "client-2/1"},
                                         {"result", "value"},
                                         {"value", "v1.1"}});
}

TEST_CASE("codes: a plugin that gives no code gets the default one") {
  struct Plugin final : Invariant {
    Plugin() : Invariant(FactSet{0}) { report({}, 0, {.says = "something broke"}); }
  };
  CHECK(Plugin().violations().front().code == "unspecified");
}

TEST_CASE("codes: violations beyond the limit are counted in a field") {
  Story story({"no-stale-read"});
  story.cluster();
  for (std::uint64_t n = 1; n <= kViolationsMax + 2; ++n) {
    const Key key = "k" + std::to_string(n);
    story.write(request(1, n), key).direct_read(request(2, n), key, 3, {});
  }
  CHECK(story.violations().back().code == "more");
  CHECK(story.violations().back().fields == Fields{{"count", "2"}});
}

TEST_CASE("messages: a read of a value that no client wrote did not return NOT FOUND") {
  Story story({"no-stale-read"});
  story.cluster().write(request(1, 1), "k").begin_read(request(2, 1), "k", 3);
  story.misname(request(2, 1), "garbage", {});
  CHECK(says(story, "returned \"garbage\", but"));
}

TEST_CASE("messages: an increment is not called a write of its amount") {
  Story story;
  Operation increment;
  increment.id = request(1, 1);
  increment.kind = OperationKind::increment;
  increment.key = "k";
  increment.value = "5";
  story.cluster().invoke(increment);
  CHECK(version_text(increment.id, story.world()) == "increment by \"5\" (client-1/1)");
}

TEST_CASE("messages: a copy is not the last one while another node has it as a sibling") {
  Story story({"last-copy-survives"});
  story.cluster().begin_write(request(2, 1), "k").write(request(1, 1), "k");
  story.put_durably({1}, "k", request(1, 1));
  story.put(2, "k", request(2, 1), {.others = {request(1, 1)}}).sync(2).drop(1, "k");
  CHECK(story.violations().empty());
  CHECK(story.judged("last-copy-survives") == 1);
}

TEST_CASE("messages: two replicas that agree do not differ from all the others") {
  Story story({"replicas-converge"});
  story.cluster().write(request(1, 1), "k").put_durably({1}, "k", request(1, 1)).end();
  CHECK(says(story, "node-2 differs from some of the other replicas"));
}

TEST_CASE("messages: lost deletes are not called writes") {
  Story story({"replicas-converge"});
  story.cluster().write(request(1, 1), "a").put_durably({1, 2, 3}, "a", request(1, 1));
  story.write(request(1, 2), "b").put_durably({1, 2, 3}, "b", request(1, 2));
  story.remove(request(1, 3), "a").remove(request(1, 4), "b").end();
  CHECK(says(story, "the last acknowledged delete of 2 of 2 keys"));
}

TEST_CASE("messages: a session has not seen what is only older than what it read") {
  Story story({"writes-follow-reads"});
  story.cluster().write(request(1, 1), "k").write(request(1, 2), "k");
  story.read(request(2, 1), "k", Consistency::one, {request(1, 2)}).begin_write(request(2, 2), "k");
  story.put(3, "k", request(1, 1)).put(3, "k", request(2, 2), {.stored = false});
  CHECK(says(story, "had seen a version newer than the write of \"v1.1\""));
}

TEST_CASE("messages: entries of one term differ in their content") {
  Story story({"raft-state-machine-safety"});
  Fact other = applies(1, 1);
  ++std::get<fact::EntryApplied>(other).digest;
  story.tell(1, applies(1, 1)).tell(2, other);
  CHECK(says(story, "both of term 1, with different content"));
}

TEST_CASE("messages: an append is shown with the time at which that node made it") {
  Story story({"raft-log-matching"});
  story.at(1s).tell(1, appends(2, 3));
  story.tell(2, appends(1, 1)).at(2s).tell(2, appends(2, 3));
  story.tell(3, appends(1, 2)).tell(3, appends(2, 3));
  CHECK(first_of(story).evidence.front().line() == "2.000s node-2: has appended entry 2 of term 3");
}

}  // namespace codes_test
