// Registered systems: what a run makes of what they do and show, and what is refused before it.
#include <doctest/doctest.h>

#include <string>

#include "model/algo.hpp"
#include "model/run_events.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::own_system_test {
namespace {

// A store on node-1 that others send clients to. With `does` it does one thing that is wrong.
class TestStore final : public Replica {
 public:
  TestStore(Machine& machine, const Params& params)
      : machine_(machine), does_(params.get<std::string>("does")) {}

  void start() override {
    machine_.read("log", 0);
    if (does_ == "floods") machine_.arm(1, Duration{});
    if (does_ == "claims") machine_.claim("the leader", to_name(machine_.node()));
    if (does_ == "leads" || machine_.node() == NodeId(1)) machine_.show_leading(true);
    if (does_ == "varies") machine_.arm(1, Duration(++ever_started));
    if (does_ == "strays") machine_.send(NodeId(9), "hello", "");
    if (does_ == "fails") machine_.fail("two leaders in my own log");
  }
  void on_message(NodeId /*from*/, std::string_view /*kind*/, std::string_view /*body*/) override {}
  void on_timer(std::uint64_t timer) override {
    if (does_ == "floods") machine_.arm(timer, Duration{});
  }
  void on_io(std::uint64_t token, IoStatus /*status*/, ByteView data) override {
    if (token != 0) {
      const SystemRequest request = syncing_.at(token);
      if (does_ != "hides") machine_.show_stored(request.key, request.value);
      return machine_.answer(request, {.result = ResultKind::ok});
    }
    std::string_view rest(reinterpret_cast<const char*>(data.data()), data.size());
    while (!rest.empty()) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      const std::size_t space = line.find(' ');
      data_[Key(line.substr(0, space))] = Value(line.substr(space + 1));
      rest.remove_prefix(line.size() + 1);
    }
    for (const auto& [key, value] : data_) machine_.show_stored(key, value);
  }
  void on_request(const SystemRequest& request) override {
    if (machine_.node() != NodeId(1)) return machine_.answer(request, {.instead = NodeId(1)});
    if (request.kind == OperationKind::read) {
      const auto found = data_.find(request.key);
      if (found == data_.end()) return machine_.answer(request, {.result = ResultKind::not_found});
      return machine_.answer(request, {.result = ResultKind::value, .value = found->second});
    }
    if (does_ == "refuses") return machine_.answer(request, {.result = ResultKind::unavailable});
    data_[request.key] = request.value;
    syncing_[++syncs_] = request;
    machine_.append("log", as_bytes(request.key + " " + request.value + "\n"));
    machine_.sync("log", syncs_);
  }

  static inline std::int64_t ever_started = 0;  // what no replica may keep

 private:
  Machine& machine_;
  const std::string does_;
  TreeMap<Key, Value> data_;
  TreeMap<std::uint64_t, SystemRequest> syncing_;
  std::uint64_t syncs_ = 0;
};

[[maybe_unused]] const bool registered = Systems::add({.name = "test-store",
                                                       .help = "a store on node-1",
                                                       .params = {{.name = "does",
                                                                   .type = ParamType::text,
                                                                   .unit = "",
                                                                   .fallback = "nothing",
                                                                   .help = "that is wrong",
                                                                   .choices = {}}},
                                                       .make = &make_replica<TestStore>});

Schedule schedule_of(const std::string& lines, std::uint64_t seed = 1) {
  const auto scenario = read_scenario("t.yaml", "format: 1\n" + lines, linked_vocabulary());
  REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
  const auto schedule = scenario->materialise(seed);
  REQUIRE(schedule.has_value());
  return *schedule;
}

constexpr const char* kTimeline =
    "timeline:\n"
    "  - { label: write, write: key-1..key-5 }\n"
    "  - { label: die, crash: node-1 }\n"
    "  - { label: back, after: 1s, restart: node-1 }\n"
    "  - { label: read, after: 1s, read: key-1..key-5 }\n";

RunRecord run_of(const std::string& does, const std::string& check, std::uint64_t seed = 1) {
  return run(schedule_of("cluster: { nodes: 3, system: { test-store: { does: " + does + " } } }\n" +
                             kTimeline + "check: [" + check + "]\n",
                         seed));
}

std::string broken(const RunRecord& record, const std::string& invariant) {
  for (const Violation& violation : record.violations) {
    if (violation.invariant == invariant) return violation.says;
  }
  return {};
}

TEST_CASE("a system of somebody else serves clients, crashes and comes back with what it stored") {
  const RunRecord record = run_of("nothing", "linearizable, acknowledged-writes-survive");
  CHECK(record.verdict == Verdict::pass);
  CHECK(record.system == "test-store");
  CHECK(record.metrics.at("acknowledged_writes") == 5);
  CHECK(record.reads.size() == 5);
  for (const ReadRecord& read : record.reads) CHECK(read.operation.result == ResultKind::value);
  CHECK(record.judged.at("linearizable") == 10);
  CHECK(record.transitions.back().nodes[0].keys == 5);
  CHECK(record.transitions.back().nodes[1].keys == 0);
  CHECK(record.transitions.back().nodes[1].missing_keys == 5);
  // Of the built-in node alone.
  CHECK_FALSE(record.metrics.contains("repair_bytes"));
}

TEST_CASE("the same seed is the same run") {
  CHECK(run_of("nothing", "linearizable").digest == run_of("nothing", "linearizable").digest);
  CHECK(run_of("nothing", "linearizable").digest != run_of("nothing", "linearizable", 2).digest);
}

TEST_CASE("what no program may do fails the run, and says what it was") {
  CHECK(broken(run_of("floods", "linearizable"), "programs-behave") ==
        "node-3: it never lets time pass: 10000 events of it at one instant, the last of them "
        "timer 1");
  CHECK(broken(run_of("strays", "linearizable"), "programs-behave") ==
        "node-1: it sent `hello` to node 9, and there is none");
  CHECK(broken(run_of("fails", "linearizable"), "programs-behave") ==
        "node-1: two leaders in my own log");
}

TEST_CASE(
    "a replica that does not always do the same is found in the runs that tell events twice") {
  TestStore::ever_started = 0;
  CHECK(broken(run_of("varies", "linearizable"), "programs-behave") ==
        "node-1: it does not always do the same: told twice of its start, it asked for arm(1, 1) "
        "and for arm(1, 2)");
  CHECK(broken(run_of("varies", "linearizable", 2), "programs-behave").empty());
}

TEST_CASE("two who claim different things of one subject break claims-agree") {
  const RunRecord record = run_of("claims", "claims-agree");
  CHECK(broken(record, "claims-agree") ==
        "the leader is node-1 according to node-1, but node-2 according to node-2");
}

TEST_CASE("two who lead at once are both shown") {
  const Schedule schedule = schedule_of("cluster: { nodes: 3, system: { test-store: leads } }\n" +
                                        std::string(kTimeline) + "check: [linearizable]\n");
  RunEvents events;
  const RunRecord record = run(schedule, {.events = &events});
  for (const auto& spans : events.spans) {
    CHECK(algo::any_of(spans, [](const auto& span) { return span.what.leader; }));
  }
  const std::vector<NodeSnapshot>& nodes = record.transitions.front().nodes;
  CHECK(nodes[0].leader);
  CHECK(nodes[1].leader);
  CHECK(nodes[2].leader);
}

TEST_CASE("a page makes up no message that was never sent: what messages carry is not known") {
  RunEvents events;
  // node-2 and node-3 hold nothing, and a diagram of the built-in node would say why.
  (void)run(schedule_of("cluster: { nodes: 3, system: test-store }\n"
                        "timeline: [{ label: w, write: key-1 }]\ncheck: [linearizable]\n"),
            {.events = &events});
  CHECK(events.ghosts.empty());
}

TEST_CASE("a refused write is no write: a value that comes of it was never written") {
  const RunRecord record = run_of("refuses", "linearizable");
  CHECK(record.violations.empty());
  CHECK(record.reason.says.starts_with("inconclusive: no write was acknowledged"));
  CHECK(record.history.front().result == ResultKind::unavailable);
  CHECK(record.metrics.at("acknowledged_writes") == 0);
}

TEST_CASE("judges of stores judge nothing where none is shown") {
  const RunRecord record =
      run(schedule_of("cluster: { nodes: 3, system: { test-store: hides } }\n"
                      "timeline: [{ label: write, write: key-1 }]\n"
                      "check: [replicas-converge]\n"));
  CHECK(record.verdict == Verdict::vacuous);
  CHECK(record.unjudged.at("replicas-converge") ==
        "the system does not report what its nodes store");
  CHECK_FALSE(record.shows_keys);
}

TEST_CASE("what a system cannot do or does not show is refused before the run") {
  const auto complaint = [](const std::string& lines) {
    const std::vector<Complaint> all =
        complaints_about(schedule_of("cluster: { nodes: 3, system: test-store }\n" + lines));
    return all.empty() ? "" : all.front().what;
  };
  const std::string none = "timeline: []\n";
  CHECK(complaint(none + "check: [linearizable]\n").empty());
  CHECK(complaint(none + "check: [raft-log-matching]\n") ==
        "raft-log-matching checks state that test-store does not expose");
  CHECK(complaint(none + "check: [membership-agrees]\n") ==
        "membership-agrees checks state that test-store does not expose");
  CHECK(complaint("timeline: [{ label: w, when: { removed: node-1 }, write: key-1 }]\n") ==
        "step w waits for an event that only the built-in node reports");
  CHECK(complaint("timeline: [{ label: s, set: { mode: fast } }]\n") ==
        "test-store does not support configure");
  CHECK(complaint("timeline: [{ label: d, write: key-1 }, { label: e, delete: key-1 }]\n") ==
        "test-store does not support delete");
  CHECK(complaint("timeline: [{ label: w, write: { key: key-1, level: all } }]\n") ==
        "only the built-in node has consistency levels");
  CHECK(complaint(none + "check: [writes-follow-reads]\n") ==
        "writes-follow-reads checks reads that return several values, but test-store returns only "
        "one");
  CHECK(complaint("timeline: [{ label: c, crash: member }]\n").empty());
  CHECK(complaint("timeline: [{ label: w, write: k }, { label: c, crash: owner(k) }]\n") ==
        "the owners of a key are unknown without `cluster.system.owners`");
  CHECK(complaint("timeline: [{ label: m, move: node-1 }]\n") == "move is for the built-in node");
  CHECK(complaint("timeline: [{ label: m, restart: { target: node-1, wipe: data } }]\n") ==
        "only the built-in node separates consensus files from data files");
  CHECK(complaint("client: { tries: 3 }\n" + none) ==
        "client.tries makes clients retry, but test-store does not declare that it detects "
        "duplicate requests");
}

TEST_CASE("a nemesis draws nothing that the system has no place for" *
          doctest::test_suite("extended")) {
  const std::string lines =
      "cluster: { nodes: 3, system: test-store }\n"
      "timeline: [{ label: w, write: key-1 }]\nnemesis: all\ncheck: [linearizable]\n";
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    const std::vector<Complaint> all = complaints_about(schedule_of(lines, seed));
    CHECK_MESSAGE(all.empty(), (all.empty() ? "" : all.front().what));
  }
}

}  // namespace
}  // namespace rejoin::sim::own_system_test
