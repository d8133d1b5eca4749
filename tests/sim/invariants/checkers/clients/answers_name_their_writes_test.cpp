#include "model/tree_map.hpp"
#include "tests/sim/invariants/story.hpp"

namespace answers_name_their_writes_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {
const std::string kName = "answers-name-their-writes";
constexpr Consistency kQuorum = Consistency::quorum;

Story& change(Story& story, RequestId id, OperationKind kind, const Value& value) {
  Operation operation;
  operation.id = id;
  operation.kind = kind;
  operation.key = "k";
  operation.value = value;
  return story.invoke(operation).answer(id, ResultKind::ok);
}

// A read that was answered `value`, as if it showed these changes.
Story& read(Story& story, std::uint64_t n, const Value& value, std::vector<RequestId> named) {
  return story.begin_read(request(9, n), "k", 1, false, kQuorum)
      .misname(request(9, n), value, std::move(named));
}
}  // namespace

TEST_CASE("answers-name-their-writes accepts values, siblings, tombstones, and NOT FOUND") {
  Story story({kName});
  story.cluster().write(request(1, 1), "k").begin_write(request(2, 1), "k");
  story.begin_remove(request(3, 1), "k");
  story.direct_read(request(4, 1), "k", 1, {request(1, 1)});
  story.direct_read(request(4, 2), "k", 1, {request(3, 1), request(2, 1), request(1, 1)});
  story.direct_read(request(4, 3), "k", 1, {request(3, 1)}).direct_read(request(4, 4), "k", 1, {});
  story.begin_read(request(4, 5), "k", 1).answer(request(4, 5), ResultKind::unavailable);
  CHECK(story.violations().empty());
  CHECK(story.judged(kName) == 4);
}

TEST_CASE("answers-name-their-writes rejects an old value under the name of a new write") {
  // The others go by what the value says: before they did, each of these let it pass.
  Story story({kName, "linearizable", "monotonic-reads", "no-stale-read"});
  story.cluster().at(10s).write(request(1, 1), "k", kQuorum).write(request(1, 2), "k", kQuorum);
  story.read(request(2, 1), "k", kQuorum, {request(1, 2)});
  story.begin_read(request(2, 2), "k", 1, false, kQuorum);
  story.misname(request(2, 2), "v1.1", {request(1, 2)}).end();
  TreeMap<std::string, std::string> says;
  for (const Violation& each : story.violations()) says[each.invariant] = each.says;
  CHECK(says.size() == 4);
  CHECK(says[kName] ==
        "a read of k at level quorum through node-1 returned \"v1.1\" and named "
        "\"v1.2\" (client-1/2) as its source, but \"v1.1\" was written by client-1/1");
  CHECK(says["no-stale-read"].starts_with(
      "a read of k at level quorum through node-1 returned \"v1.1\" (client-1/1), but should have "
      "seen the write of \"v1.2\" (client-1/2)"));
}

TEST_CASE("answers-name-their-writes rejects a value of nobody, and of another key") {
  Story story({kName});
  story.cluster().write(request(1, 1), "other").write(request(1, 2), "k");
  story.begin_read(request(2, 1), "k", 1).misname(request(2, 1), "v1.1", {request(1, 1)});
  check_says(story,
             "a direct read of k at node-1 returned \"v1.1\" and named \"v1.1\" "
             "(client-1/1) as its source, but no client wrote \"v1.1\" to k");
}

TEST_CASE("answers-name-their-writes rejects a NOT FOUND that names a write") {
  Story story({kName});
  story.cluster().write(request(1, 1), "k").begin_read(request(2, 1), "k", 1);
  story.answer(request(2, 1), ResultKind::not_found, {request(1, 1)});
  check_says(story,
             "a direct read of k at node-1 returned NOT FOUND and named \"v1.1\" "
             "(client-1/1) as its source, but client-1/1 wrote \"v1.1\"");
}

TEST_CASE("answers-name-their-writes adds up what a counter shows") {
  Story story({kName});
  change(story.cluster(), request(1, 1), OperationKind::increment, "2");
  change(story, request(1, 2), OperationKind::increment, "3");
  change(story, request(2, 1), OperationKind::increment, "-1");
  read(story, 1, "5", {request(1, 2)});
  read(story, 2, "4", {request(2, 1), request(1, 2)});
  read(story, 3, "2", {request(1, 1)});
  CHECK(story.violations().empty());
  read(story, 4, "2", {request(1, 2)});
  check_says(story,
             "a read of k at level quorum through node-1 returned \"2\" and named \"3\" "
             "(client-1/2) as its source, but these updates do not add up to \"2\"");
}

TEST_CASE("answers-name-their-writes finds the elements of a set among the additions named") {
  Story story({kName});
  change(story.cluster(), request(1, 1), OperationKind::add, "a, b");
  change(story, request(1, 2), OperationKind::add, "c");
  change(story, request(2, 1), OperationKind::discard, "c");
  read(story, 1, "a, b, c", {request(1, 2), request(1, 1)});
  read(story, 2, "a, b", {request(1, 2), request(1, 1)});  // the last change, discarded since
  read(story, 3, "a, b", {request(2, 1), request(1, 1)});
  CHECK(story.violations().empty());
  read(story, 4, "a, b", {request(2, 1), request(1, 1), request(1, 2)});
  check_says(story,
             "a read of k at level quorum through node-1 returned \"a, b\" and named "
             "\"c\" (client-2/1), \"a, b\" (client-1/1) and \"c\" (client-1/2) as its source, but "
             "these updates "
             "do not add up to \"a, b\"");
}

}  // namespace answers_name_their_writes_test
