// Values as people, phones and spreadsheets spell them: each is refused with what was meant.
#include "support.hpp"

namespace typed_values_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

void check_meant(const std::string& key, const std::string& typed, const std::string& right) {
  CAPTURE(key);
  CAPTURE(typed);
  const std::string told = complaints(with_timeline(key + typed));
  CHECK(told.find("did you mean `" + right + "`") != std::string::npos);
  CHECK(complaints(with_timeline(key + right)).empty());
}

}  // namespace

TEST_CASE("durations, sizes, shares and numbers are told with their right spelling") {
  const std::string duration = "raft:\n  heartbeat: ";
  for (const std::string typed : {"5 s", "5\u00a0s", "5S", "5 seconds", "5sec", "5,0s", "５s"}) {
    CAPTURE(typed);
    const std::string told = complaints(with_timeline(duration + typed));
    CHECK((told.find("did you mean `5s`") != std::string::npos ||
           told.find("did you mean `5.0s`") != std::string::npos));
  }
  check_meant(duration, "1,5s", "1.5s");
  check_meant(duration, ".5s", "0.5s");
  check_meant(duration, "2500µs", "2500us");
  check_meant(duration, "1 h 30 m", "1h30m");
  check_meant(duration, "1:30", "1m30s");
  check_meant(duration, "00:00:05", "5s");
  check_meant(duration, "1m30", "1m30s");
  check_meant(duration, "५s", "5s");
  check_meant(duration, "5s;", "5s");
  check_meant(duration, "5s // often", "5s");
  check_meant("raft:\n  election: ", "150ms–300ms", "150ms..300ms");
  check_meant("raft:\n  election: ", "150-300ms", "150ms..300ms");
  check_meant("raft:\n  election: ", "150ms to 300ms", "150ms..300ms");
  check_meant("network:\n  loss: ", "10 %", "10%");
  check_meant("network:\n  loss: ", "0,5", "0.5");
  check_meant("network:\n  loss: ", "10 percent", "10%");
  check_meant("network:\n  loss: ", "50", "50%");
  check_meant("network:\n  loss: ", "٥٠٪", "50%");
  check_meant("network:\n  queue: ", "64 KB", "64kB");
  check_meant("seed: ", "1,000", "1000");
  check_meant("trials: ", "3.0", "3");
  check_meant("fifo: ", "True", "true");
  check_meant("fifo: ", "ture", "true");
  check_meant("seed: ", "[7]", "7");
  check_meant("seed: ", "1 000", "1000");
  CHECK(complaints(with_timeline("seed: 3 5")).find("did you mean") == std::string::npos);
  // Two numbers are not one.
  CHECK(complaints(with_timeline("trials: 4,5")).find("`45`") == std::string::npos);
  // Either may be meant.
  CHECK(complaints(with_timeline(duration + "1,500ms")).find("`1.500ms` or `1500ms`") !=
        std::string::npos);
}

TEST_CASE("a decimal comma within braces ends the value: both halves say so") {
  const std::string told = complaints(with_timeline("raft: { heartbeat: 1,5s }"));
  CHECK(told.find("2:20: error: `heartbeat` takes") != std::string::npos);
  CHECK(told.find("did you mean `1.5s`? a comma ends a value here") != std::string::npos);
  CHECK(told.find("the unit is missing") == std::string::npos);
  CHECK(complaints(with_timeline("network: { loss: 0,5 }")).find("did you mean `0.5`?") !=
        std::string::npos);
}

TEST_CASE("names of nodes are told with their right spelling, not as all nodes") {
  for (const std::string typed : {"Node-3", "node3", "node_3", "node 3", "NODE-3", "“node-3”",
                                  "node-03", "nodes-3", "n3", "3", "node-३"}) {
    CAPTURE(typed);
    const std::string told = complaints(with_steps("  - { label: T0, crash: " + typed + " }\n"));
    CHECK(told.find("did you mean `node-3`?") != std::string::npos);
    CHECK(told.find("`nodes`") == std::string::npos);
  }
  CHECK(complaints(with_steps("  - { label: T0, crash: [node-1 node-2] }\n"))
            .find("3:26: error: `target` takes a host") != std::string::npos);
}

TEST_CASE("selectors, lists and sets of hosts are told with their right spelling") {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"crash: random 2", "random(2)"},
      {"crash: random(2", "random(2)"},
      {"crash: twin(node3)", "twin(node-3)"},
      {"crash: node-1-node-2", "[node-1, node-2]"},
      {"crash: node-1–2", "[node-1, node-2]"},
      {"crash: node-1 and node-2", "[node-1, node-2]"},
      {"partition: [node-1, others]", "[[node-1], [others]]"},
      {"partition: [[node-1, node-2], others]", "[[node-1, node-2], [others]]"}};
  for (const auto& [typed, right] : all) {
    CAPTURE(typed);
    const std::string told = complaints(with_steps("  - { label: T0, " + typed + " }\n"));
    CHECK(told.find("did you mean `" + right + "`?") != std::string::npos);
  }
  CHECK(complaints(with_steps("  - { label: T0, crash: random[2] }\n"))
            .find("write random(...), with round brackets") != std::string::npos);
  CHECK(complaints(with_steps("  - { label: T0, crash: (node-1, node-2) }\n"))
            .find("put several values in brackets: `[node-1, node-2]`") != std::string::npos);
}

TEST_CASE("the name of a site is corrected to its selector") {
  const std::string topology =
      "topology:\n"
      "  sites: { east: node-1..node-2, west: node-3 }\n"
      "  links: [{ between: [east, west], latency: 40ms }]\n";
  for (const std::string step :
       {"crash: east", "crash: [node-3, east]", "partition: [[east], [others]]"}) {
    CAPTURE(step);
    const std::string steps = "timeline: [{ " + step + " }]\n";
    CHECK(complaints(topology + steps).find("did you mean `zone(east)`?") != std::string::npos);
    CHECK(complaints(steps).find("zone(east)") == std::string::npos);
  }
}

TEST_CASE("a parameter written beside its fault is told where it belongs") {
  for (const std::string keys : {"restart: node-1, wipe: true", "wipe: true, restart: node-1"}) {
    CAPTURE(keys);
    CHECK(complaints(with_steps("  - { " + keys + " }\n"))
              .find("write `restart: { target: ..., wipe: ... }`") != std::string::npos);
  }
  CHECK(complaints(with_steps("  - restart: { target: node-1, wipe: true }\n")).empty());
  CHECK(complaints(with_steps("  - { crash: node-1, wipe: true }\n")).find("parameter of") ==
        std::string::npos);
}

TEST_CASE("a mistyped key of a step is no second action") {
  const std::string told = complaints(with_steps("  - { label: T0, att: 3s, crash: node-1 }\n"));
  CHECK(told.find("unknown action or key `att` in a step") != std::string::npos);
  CHECK(told.find("did you mean `at`?") != std::string::npos);
  CHECK(told.find("two actions") == std::string::npos);
  CHECK(complaints(with_steps("  - label: T0\n    write:\n    keys: key-1\n"))
            .find("indent the parameters of `write` further than that key") != std::string::npos);
  for (const std::string typed : {"crash node-1", "{ crash = node-1 }"}) {
    CAPTURE(typed);
    CHECK(complaints(with_steps("  - " + typed + "\n")).find("did you mean `crash: node-1`?") !=
          std::string::npos);
  }
  CHECK(complaints(with_steps("  - { label: T0, heal: true, crash: node-1 }\n"))
            .find("two actions: `heal` and `crash` in one step") != std::string::npos);
}

TEST_CASE("a list without brackets is told as a list") {
  CHECK(complaints(with_timeline("sync: hook-copy, rejoin-sync"))
            .find("did you mean `[hook-copy, rejoin-sync]`?") != std::string::npos);
  CHECK(complaints(with_timeline("check: no-stale-read, replicas-converge"))
            .find("did you mean `[no-stale-read, replicas-converge]`?") != std::string::npos);
  CHECK(complaints(with_timeline("thresholds: [{ metric: missing-reads, at-most: 1, sync: a b }]"))
            .find("strategies as --sync names them, in a list") != std::string::npos);
}

TEST_CASE("characters that do not show are named in keys, with their column") {
  CHECK(complaints(with_timeline("se\u200bed: 5"))
            .find("column 3 has a zero-width space (U+200B); did you mean `seed`?") !=
        std::string::npos);
  CHECK(complaints(with_timeline("raft: { \u00a0heartbeat: 50ms }"))
            .find("column 9 has a no-break space (U+00A0); did you mean `heartbeat`?") !=
        std::string::npos);
}

TEST_CASE("a setting is any text, and one with characters that look like others is noted") {
  const auto notes = [](const std::string& set) {
    return read(with_steps("  - { label: T0, set: " + set + " }\n"))->notes();
  };
  CHECK(notes("{ mode: fast }").empty());
  CHECK(notes("{ mode: \"“fast”\" }").empty());
  for (const std::string set : {"{ “mode”: fast }", "{ mode: “fast” }"}) {
    CAPTURE(set);
    REQUIRE(notes(set).size() == 1);
    CHECK(notes(set)[0].ends_with("has a typographic quote (U+201C)"));
  }
}

TEST_CASE("a site with a character that does not look like itself is noted, also when unused") {
  const auto notes = [](const std::string& name) {
    return read(with_timeline("topology: { sites: { " + name + ": { nodes: node-1 } } }"))->notes();
  };
  CHECK(notes("eu").empty());
  CHECK(notes("caf\u00e9").empty());
  REQUIRE(notes("e\u200bu").size() == 1);
  CHECK(notes("e\u200bu")[0].ends_with("has a zero-width space (U+200B)"));
}

TEST_CASE("a pick that is none says why") {
  CHECK(complaints(with_timeline("seed: { “pick”: 1..5 }")).find("a typographic quote (U+201C)") !=
        std::string::npos);
  CHECK(complaints(with_timeline("seed: { pick: 3, 5 }"))
            .find("put the alternatives in brackets: { pick: [3, 5] }") != std::string::npos);
}

}  // namespace typed_values_test
