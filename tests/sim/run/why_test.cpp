// Why reads were wrong: a file scenarios/cases/why-* a cause, and its explanation in
// golden/why.txt, to be understood without the file. Also what a run says of operations and
// restarts in its rows.
#include "sim/run/causes/why.hpp"
#include "model/algo.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "model/run_events.hpp"
#include "sim/run/run.hpp"
#include "sim/run/timeline/step_words.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/golden.hpp"
#include "tests/support/seed_schedule.hpp"

namespace rejoin::sim::why_test {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> files() {
  std::vector<std::string> out;
  for (const auto& entry : fs::directory_iterator(REJOIN_SOURCE_DIR "/scenarios/cases")) {
    const std::string name = entry.path().filename().string();
    if (name.starts_with("why-")) out.push_back(entry.path().string());
  }
  std::sort(out.begin(), out.end());
  return out;
}

// As `rejoin run` does.
RunRecord explained(const Schedule& schedule) {
  std::vector<WrongRead> unexplained;
  const RunOptions options{.unexplained = &unexplained};
  RunRecord record = run(schedule, options);
  explain(schedule, options, unexplained, record);
  return record;
}

Schedule schedule_of(const std::string& yaml) {
  const auto scenario = read_scenario("t.yaml", "format: 1\n" + yaml, linked_vocabulary());
  REQUIRE(scenario.has_value());
  return scenario->materialise(1).value();
}

// Checks that the first stale read of that step is explained with these words, in this order.
void check_why(const RunRecord& record, const std::string& label,
               const std::vector<std::string>& in_order) {
  const auto read = algo::find_if(record.reads, [&label](const ReadRecord& each) {
    return each.stale && each.operation.label == label;
  });
  REQUIRE(read != record.reads.end());
  std::size_t at = 0;
  for (const std::string& words : in_order) {
    INFO(words << " in: " << read->why);
    at = read->why.find(words, at);
    REQUIRE(at != std::string::npos);
  }
}

// `down=dead delete=dead`: the state of node-3 in each row.
std::string states_of_node_3(const std::string& yaml) {
  std::string out;
  for (const Transition& row : run(schedule_of(yaml)).transitions)
    out += (out.empty() ? "" : ", ") + row.label + "=" + std::string(to_name(row.nodes[2].state));
  return out;
}

constexpr const char* kMissedDelete = R"(versions: timestamp
membership: { detector: none }
timeline:
  - { label: load, write: { key: key-1, level: all } }
  - { label: down, at: 2s, crash: node-3 }
  - { label: delete, after: 1s, delete: { key: key-1, via: node-1, level: quorum } }
  - { label: back, after: 20s, restart: node-3 }
  - { label: there, after: 2s, read: { key: key-1, via: node-3, direct: true } }
  - { label: all, read: { key: key-1, level: all } }
  - { label: again, after: 1s, read: { key: key-1, via: node-1, direct: true } }
)";

}  // namespace

TEST_CASE("a key that returns for want of a tombstone is not blamed on the conflict rule") {
  const std::vector<std::pair<std::string, std::string>> rules = {
      {"{ rule: none }", "kept no tombstone"},
      {"{ rule: grace, grace: 5s }", "discarded the tombstone at "}};
  for (const auto& [rule, words] : rules) {
    const RunRecord record =
        explained(schedule_of("sync: read-repair\ntombstones: " + rule + "\n" + kMissedDelete));
    check_why(record, "all",
              {"node-1 and node-2 had applied the delete but " + words, "could not override",
               "node-3 was down from 2.000s", "the delete never reached it"});
    check_why(record, "again", {words, "so it accepted the value of 0.000s", "a repair"});
  }
}

TEST_CASE("a repair that cannot bring a delete says that its source kept no tombstone") {
  const RunRecord record = explained(
      schedule_of(std::string("sync: rejoin-sync\ntombstones: { rule: none }\n") + kMissedDelete));
  check_why(record, "there", {"never reached it; the repair from", "kept no tombstone"});
}

TEST_CASE("a replica that had the write is not left unexplained") {
  check_why(
      explained(schedule_of(R"(timeline:
  - { label: first, write: { key: key-1, level: all } }
  - { label: cut, at: 2s, isolate: node-3, for: 1s }
  - { label: second, write: { key: key-1, via: node-1 } }
  - { label: ask, at: 5s, read: { key: key-1, via: node-3, level: all } }
)")),
      "ask",
      {"node-1 and node-2 had the write", "without versions", "network between them was cut"});
  check_why(explained(schedule_of(R"(versions: dvv
conflict: lww
cluster: { clients: 2 }
timeline:
  - { label: slow, at: 2s, clock-offset: { target: node-2, by: -3s } }
  - { label: cut, at: 4s, partition: [[node-2], [node-1, node-3]], for: 1500ms }
  - { label: first, at: 5s, write: { key: key-1, via: node-1 } }
  - { label: second, after: 1s, write: { key: key-1, via: node-2 }, client: client-2 }
  - { label: ask, after: 1s, read: { key: key-1, via: node-3, direct: true } }
)")),
            "ask", {"node-3 had it", "(step first)", "the conflict rule `lww`"});
}

TEST_CASE("a node that had not been started is not said to have gone down or been removed") {
  check_why(explained(schedule_of(R"(cluster: { nodes: 3, founders: 2 }
timeline:
  - { label: put, at: 2s, write: key-1 }
  - { label: start, at: 4s, restart: node-3 }
  - { label: ask, at: 15s, read: { key: key-1, via: node-3, direct: true } }
)")),
            "ask", {"node-3 was not running until 4.000s"});
}

TEST_CASE("a row shows a node as down until its outage ends, and that end has a row") {
  CHECK(states_of_node_3(R"(timeline:
  - { label: down, at: 2s, crash: node-3, for: 3s }
  - { label: put, at: 3s, write: key-1 }
  - { label: late, at: 4900ms, write: { key: key-2, via: node-1 } }
  - { label: look, at: 9s, read: key-1 }
)") == "down=dead, put=dead, late=dead, down ends=alive, look=alive");
  // An `end` step has its own row.
  CHECK(states_of_node_3(R"(timeline:
  - { label: down, at: 2s, crash: node-3, for: 3s }
  - { label: stop, at: 3s, end: down }
  - { label: look, at: 9s, wait: true }
)") == "down=dead, stop=alive, look=alive");
}

TEST_CASE("the row of a write does not show what happens long after it") {
  CHECK(states_of_node_3(R"(timeline:
  - { label: down, at: 2s, crash: node-3 }
  - { label: put, at: 3s, write: key-1 }
  - { label: look, at: 40s, read: key-1 }
)") == "down=dead, put=dead, look=offline");
  // The fault restarts the node without a step or a `for:`.
  CHECK(states_of_node_3(R"(timeline:
  - label: trap
    at: 2s
    crash-at: { target: node-3, boundary: before-receive, message: ReplicaWrite, down: 500ms }
  - { label: spring, at: 3s, write: { key: key-1, via: node-1 } }
  - { label: put, at: 3200ms, write: { key: key-2, via: node-1 } }
  - { label: look, at: 9s, read: key-1 }
)")
            .find("put=dead, look=alive") != std::string::npos);
}

TEST_CASE("a row shows a node as not started until the step that starts it") {
  CHECK(states_of_node_3(R"(cluster: { nodes: 3, founders: 1 }
timeline:
  - { label: second, at: 2s, restart: node-2 }
  - { label: third, at: 4s, restart: node-3 }
)") == "second=unstarted, third=alive");
}

TEST_CASE("each cause of a wrong read is told as it was") {
  std::string text;
  for (const std::string& file : files()) {
    const auto scenario = load_scenario(file, linked_vocabulary());
    REQUIRE_MESSAGE(scenario.has_value(), file);
    const auto schedule = scenario->materialise(scenario->seed());
    REQUIRE_MESSAGE(schedule.has_value(), file);
    const RunRecord record = explained(*schedule);
    text += record.scenario + "\n";
    for (const ReadRecord& read : record.reads) {
      CHECK(read.stale == !read.why.empty());
      text += "  " + read.operation.label + ": " + (read.stale ? read.why : "right") + ".\n";
    }
  }
  test::check_golden("tests/sim/run/golden/why.txt", text);
}

// Else the same run would be told in two ways.
TEST_CASE("a plain run is explained without a replay, as a replay would explain it") {
  const Schedule schedule = test::seed_schedule();
  RunEvents events;
  std::vector<WrongRead> unexplained;
  const RunOptions options{.events = &events, .unexplained = &unexplained};
  RunRecord record = run(schedule, options);
  CHECK(unexplained.empty());
  REQUIRE(record.reads.size() == 1);
  const std::string plain = record.reads.front().why;
  CHECK(plain.find("was down from") != std::string::npos);
  const RequestId read = record.reads.front().operation.id;
  explain(schedule, options,
          {{.read = read,
            .missed = events.stale_reads.at(read).missed,
            .key = record.reads.front().operation.key}},
          record);
  CHECK(record.reads.front().why == plain);
}

TEST_CASE("an operation that got no answer says so in its row and among the reads") {
  const auto scenario =
      load_scenario(REJOIN_SOURCE_DIR "/scenarios/cases/unanswered.yaml", linked_vocabulary());
  REQUIRE(scenario.has_value());
  const auto schedule = scenario->materialise(1);
  REQUIRE(schedule.has_value());
  const RunRecord record = run(*schedule);
  std::string text;
  for (const Transition& step : record.transitions) text += step.label + ": " + step.what + "\n";
  for (const ReadRecord& read : record.reads) {
    text += read.operation.label + ": " + std::string(to_name(read.operation.result)) + "\n";
  }
  test::check_golden("tests/sim/run/golden/unanswered.txt", text);
}

TEST_CASE("the row of a restart shows each node after it, also when its disk was wiped") {
  const auto scenario = read_scenario("wiped.yaml", R"(format: 1
versions: timestamp
timeline:
  - { label: first, write: { keys: key-1..key-9 } }
  - { label: wipe, at: 5s, restart: { target: [node-2, node-3], wipe: data } }
  - { label: end, at: 30s }
)",
                                      linked_vocabulary());
  REQUIRE(scenario.has_value());
  const auto schedule = scenario->materialise(1);
  REQUIRE(schedule.has_value());
  const RunRecord record = run(*schedule);
  REQUIRE(record.transitions.size() == 3);
  for (const std::size_t node : {1U, 2U}) {
    const NodeSnapshot& wiped = record.transitions[1].nodes[node];
    CHECK(wiped.state != NodeState::dead);
    CHECK(wiped.keys == 0);
    CHECK(wiped.missing_keys == 9);
  }
}

TEST_CASE("the row of a restart shows the node up, also when the next step does not wait for it") {
  const auto scenario = read_scenario("at-once.yaml", R"(format: 1
versions: timestamp
timeline:
  - { label: first, write: key-1 }
  - { label: crash, at: 5s, crash: node-3 }
  - { label: back, at: 6s, restart: node-3 }
  - { label: next, write: key-2 }
)",
                                      linked_vocabulary());
  REQUIRE(scenario.has_value());
  const RunRecord record = run(*scenario->materialise(1));
  REQUIRE(record.transitions.size() == 4);
  REQUIRE(record.transitions[3].at == record.transitions[2].completed);
  CHECK(record.transitions[1].nodes[2].state == NodeState::dead);
  CHECK(record.transitions[2].nodes[2].state == NodeState::alive);
  CHECK(record.transitions[2].nodes[2].keys == 1);
}

TEST_CASE("a node that was asked and does not own the key is told with the owners") {
  const auto scenario =
      load_scenario(REJOIN_SOURCE_DIR "/scenarios/cases/hooks-lost.yaml", linked_vocabulary());
  REQUIRE(scenario.has_value());
  const auto schedule = scenario->materialise(1);
  REQUIRE(schedule.has_value());
  std::vector<WrongRead> unexplained;
  const RunOptions options{.unexplained = &unexplained};
  RunRecord record = run(*schedule, options);
  explain(*schedule, options, unexplained, record);
  std::size_t wrong = 0;
  for (const ReadRecord& read : record.reads) {
    if (!read.stale) continue;
    ++wrong;
    CHECK(read.why.find("; node-4 does not own partition-") != std::string::npos);
    CHECK(read.why.find(" (node-1, node-2 and node-3 do), so it need not have a current copy") !=
          std::string::npos);
  }
  CHECK(wrong == 14);
}

TEST_CASE("a restart of whoever is down is a whole sentence, with a wiped disk and without") {
  const auto words = [](const std::string& wipe) {
    const auto scenario = read_scenario(
        "t.yaml",
        "format: 1\ntimeline: [{ label: T0, restart: { target: node-3, if-down: true" + wipe +
            " } }]",
        linked_vocabulary());
    REQUIRE(scenario.has_value());
    return words_of(scenario->materialise(1)->timeline.front());
  };
  CHECK(words("") == "node-3 restarts, if it is down");
  CHECK(words(", wipe: true") == "node-3 restarts, if it is down, on an empty disk");
}

TEST_CASE("keys that a step names several times are listed and counted once") {
  const auto words = [](const std::string& keys) {
    const auto scenario =
        read_scenario("t.yaml", "format: 1\ntimeline: [{ label: T0, write: " + keys + " }]\n",
                      linked_vocabulary());
    REQUIRE(scenario.has_value());
    return words_of(scenario->materialise(1)->timeline.front());
  };
  CHECK(words("key-1..key-4") == "write key-1..key-4 (4 keys)");
  CHECK(words("[key-1..key-4, key-1..key-4]") == "write key-1..key-4 (4 keys, 8 operations)");
  CHECK(words("[key-1, key-1]") == "write key-1 (1 key, 2 operations)");
  CHECK(words("key-1") == "write key-1");
}

TEST_CASE("a long setting is cut in its row, with its length") {
  const auto scenario = read_scenario("long.yaml", R"(format: 1
timeline:
  - { label: large, set: { big: { size: 20KiB }, mode: fast } }
)",
                                      linked_vocabulary());
  REQUIRE(scenario.has_value());
  const std::string words = words_of(scenario->materialise(1)->timeline.front());
  CHECK(words.starts_with("set big="));
  CHECK(words.ends_with("... (20,480 bytes) mode=fast"));
  CHECK(words.size() < 100);
}

TEST_CASE("what clients were answered is counted, unless all of it went well") {
  const auto words = [](const std::vector<std::pair<ResultKind, int>>& results) {
    Answers answers;
    for (const auto& [result, count] : results) {
      Operation operation;
      operation.result = result;
      for (int i = 0; i < count; ++i) answers.count(operation);
    }
    return answers.words();
  };
  CHECK(words({{ResultKind::ok, 5}}).empty());
  CHECK(words({{ResultKind::none, 2}}) == "no answer");
  CHECK(words({{ResultKind::unavailable, 1}}) == "refused");
  CHECK(words({{ResultKind::ok, 7}, {ResultKind::none, 3}}) == "7 acknowledged, 3 no answer");
  CHECK(words({{ResultKind::value, 2}, {ResultKind::not_found, 1}}) == "2 found, 1 NOT FOUND");
  // Of a workload: what was found is no news.
  CHECK(words({{ResultKind::ok, 7}, {ResultKind::value, 2}, {ResultKind::not_found, 1}}).empty());
  CHECK(words({{ResultKind::ok, 7}, {ResultKind::value, 2}, {ResultKind::none, 1}}) ==
        "1 of 10 no answer");
}

}  // namespace rejoin::sim::why_test
