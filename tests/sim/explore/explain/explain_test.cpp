// Fresh weather, the two searches against brute force, and what `rejoin explain` says of failures
// whose causes are known because they were made so.
#include "sim/explore/explain/explain.hpp"
#include "model/algo.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <nlohmann/json.hpp>

#include "model/random.hpp"
#include "sim/rerun/searches.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/process.hpp"

namespace rejoin::sim::explaining::explain_test {
namespace {

using Json = nlohmann::json;
using Causes = std::vector<Labels>;

Schedule load(const std::string& file) {
  static const Vocabulary words = linked_vocabulary();
  const auto scenario = load_scenario(REJOIN_SOURCE_DIR "/scenarios/" + file, words);
  REQUIRE(scenario.has_value());
  return scenario->materialise(1).value();
}

struct Watcher final : TraceSink {
  std::vector<Hash128> chain;
  bool dies_at_crash = false;

  void on_event(const TraceEvent& event) override { chain.push_back(event.chain); }
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact& fact) override {
    if (dies_at_crash && is_any<fact::ProcessCrashed>(fact)) std::_Exit(1);
  }
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}
};

std::vector<Hash128> events_of(const Schedule& schedule, const FreshWeather* weather) {
  Watcher watcher;
  (void)run(schedule, {.trace = &watcher, .weather = weather});
  return watcher.chain;
}

Json explained(std::vector<std::string> words) {
  words.insert(words.begin(), {"explain", "--format", "json"});
  const test::Finished finished = test::rejoin(words);
  INFO(finished.err);
  REQUIRE(finished.status == 0);
  return Json::parse(finished.out);
}

void check_says(const Json& part, const Labels& in_order) {
  const std::string text = part.dump();
  std::size_t at = 0;
  for (const std::string& words : in_order) {
    INFO(words << " in " << text);
    at = text.find(words, at);
    REQUIRE(at != std::string::npos);
  }
}

}  // namespace

TEST_CASE("fresh weather leaves every earlier event as it was, and changes what follows") {
  const Schedule schedule = load("seed/t0-t5.yaml");
  const std::vector<Hash128> original = events_of(schedule, nullptr);
  for (const int kept : {0, 1, 500, 4'358, 6'000}) {
    const FreshWeather weather{.after_event = static_cast<std::uint64_t>(kept), .seed = 77};
    const std::vector<Hash128> fresh = events_of(schedule, &weather);
    const auto same = std::ranges::mismatch(original, fresh).in1 - original.begin();
    CHECK(same >= kept);
    CHECK(same < kept + 20);
  }
}

TEST_CASE("fresh weather from the start leaves no draw of the kernel to the old seed") {
  Schedule schedule = load("cases/why-not-synced.yaml");
  const FreshWeather weather{.after_event = 0, .seed = 77};
  const RunRecord fresh = run(schedule, {.weather = &weather});
  schedule.seed = 77;
  const RunRecord other = run(schedule);
  CHECK(fresh.events == other.events);
  CHECK((fresh.history.back().returned == other.history.back().returned));
}

TEST_CASE("every cause fails and needs each of its faults, whatever decides what fails") {
  const Labels faults{"a", "b", "c", "d", "e", "f", "g"};
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const auto fails = [&](const Labels& kept) {
      std::uint64_t hash = seed;
      for (const std::string& each : kept) hash = mix(hash, hash64(each));
      return kept == faults || hash % 3 == 0;
    };
    const Causes causes = causes_among(faults, fails);
    REQUIRE(!causes.empty());
    for (const Labels& cause : causes) {
      CHECK(fails(cause));
      for (const std::string& each : cause) CHECK_FALSE(fails(except(cause, {each})));
    }
  }
  Causes found = causes_among(faults, [](const Labels& kept) {
    return has(kept, "g") || (has(kept, "a") && (has(kept, "c") || has(kept, "e")));
  });
  std::ranges::sort(found);
  CHECK(found == Causes{{"a", "c"}, {"a", "e"}, {"g"}});
}

TEST_CASE("the last chance is the last one, also where the chance comes back") {
  const auto measure = [](std::uint64_t at) { return at < 10 || (at > 70 && at < 83) ? 5U : 0U; };
  Passes passes{{0, 5}, {50, 0}, {75, 5}, {100, 0}};
  CHECK(last_fall(passes, 0, measure).value_or(0) == 83);
  CHECK_FALSE(last_fall(passes, 5, measure).has_value());
}

TEST_CASE("T0-T5 needs the crash, whose restart is kept, and no luck") {
  const Json it = explained({"t0-t5", "--reseeds", "5"});
  CHECK(it["causes"].get<Causes>() == Causes{Labels{"T1"}});
  CHECK(it["faults"][1]["cure"] == true);
  CHECK(it["faults"][0]["without"]["result"] == "passes");
  CHECK(it["faults"][0]["without"]["pinned"].get<Labels>() == Labels{"T2"});
  CHECK(it["faults"][1]["without"]["result"] == "undecided");  // Nobody answers the read.
  CHECK(it["last_chance"].is_null());
  CHECK(it["decisive_step"]["label"] == "T4");
  check_says(it["chain"], {"node-3 crashes", "node-1 stores write client-1/125",
                           "the write never reached it", "node-3 restarts", "NOT FOUND"});
  check_says(it["twin"]["partings"], {"on node-3", "NOT FOUND", "client-1/125"});
}

TEST_CASE("explain prints one screen, and the full report with -v or --out text") {
  const auto printed = [](const std::string& flag) {
    const test::Finished done = test::rejoin({"explain", "t0-t5", "--weathers", "1", flag});
    return done.out + done.err;
  };
  const std::string summary = printed("-j1");
  CHECK(algo::count(summary, '\n') <= 35);
  check_says(summary,
             {"fails with no-stale-read", "Cause: ", "step T1 causes", "node-3 crashes", "Next: "});
  const std::string full = printed("-v");
  check_says(full, {"Which faults are necessary?", "counterfactual run"});
  CHECK(printed("--out=text=-") == full);
}

TEST_CASE("one message that is lost 3 times in 10 leaves a chance of 70% until it is sent" *
          doctest::test_suite("extended")) {
  Labels words{
      "why-lost-message", "--set", "timeline.loss.loss.share=30%", "--seed", "2", "-j", "1"};
  const Json it = explained(words);
  // Three standard deviations of Binomial(100, 0.7).
  CHECK(std::abs(it["last_chance"]["before"].get<int>() - 70) <= 14);
  CHECK(it["last_chance"]["after"] == 0);
  check_says(it["last_chance"], {"ReplicaWrite to node-3 (never arrives: lost)"});
  words.back() = std::to_string(3);
  CHECK(explained(words) == it);
}

TEST_CASE("two faults that each suffice are redundant, and the twin lacks both") {
  const test::Scratch scratch;
  const Json it = explained({"--reseeds", "0", scratch.write("two.yaml", R"(format: 1
timeline:
  - { label: idle, at: 2s, pause: node-2, for: 10ms }
  - { label: loss, at: 5s, loss: { share: 100%, from: node-1, to: node-3 }, for: 1s }
  - { label: down, crash: node-3, for: 1s }
  - { label: put, write: { key: key-1, via: node-1 } }
  - { label: ask, after: 4s, read: { key: key-1, via: node-3, direct: true } }
check: [no-stale-read]
)")});
  CHECK(it["causes"].get<Causes>() == Causes{{"loss"}, {"down"}});
  check_says(it["faults"], {"unneeded", "redundant", "redundant"});
  CHECK(it["twin"]["without"].get<Labels>() == Labels{"loss", "down"});
  CHECK(it["twin"]["outcome"]["result"] == "passes");
}

TEST_CASE("a failure may need no fault, and a file may not fail") {
  const Json it = explained({"read-before-acknowledged", "--reseeds", "2"});
  CHECK(it["causes"].get<Causes>() == Causes{Labels{}});
  CHECK(it["decisive_step"]["label"] == "slow");
  CHECK(explained({"t0-t5", "--sync", "rejoin-sync", "--no-expect"})["failure"].is_null());
}

TEST_CASE("a write that was not synced is lost in the crash") {
  const Json it = explained({"why-not-synced", "--reseeds", "0", "--without", "crash"});
  check_says(it["chain"],
             {"node-3 stores write client-1/2", "node-3 crashes", "before it was durable"});
  CHECK(it["twin"]["without"].get<Labels>() == Labels{"crash"});
}

TEST_CASE("a write that a node reads back from its disk after a crash is not said to be lost") {
  const test::Scratch scratch;
  const Json it = explained({"--reseeds", "0", scratch.write("back.yaml", R"(format: 1
versions: timestamp
timeline:
  - { label: slow, at: 5s, slow-disk: { target: node-2, extra: 2s }, for: 500ms }
  - { label: cut, isolate: node-3, for: 1s }
  - { label: put, write: { key: key-1, via: node-1 } }
  - { label: kill, after: 100ms, crash: { target: node-2, of: process }, for: 3s }
  - { label: kept, at: 12s, read: { key: key-1, via: node-2, direct: true }, expect: value }
  - { label: ask, read: { key: key-1, via: node-3, direct: true } }
check: [no-stale-read]
)")});
  CHECK(it["failures"].size() == 1);
  for (const Json& link : it["chain"]) {
    if (link["kind"] == "lost") check_says(link, {"to node-3"});
  }
}

TEST_CASE("an external system that reads its data back after a restart has lost nothing") {
  const test::Scratch scratch;
  const std::string file = scratch.write("own.yaml", R"(format: 1
cluster: { nodes: 3, system: { primary-backup: { acks: 1 } } }
timeline:
  - { label: cut, at: 2s, partition: [[node-3], [node-1, node-2]], for: 4s }
  - { label: put, write: { key: key-1, via: node-1 } }
  - { label: again, at: 3s, restart: node-2 }
  - { label: ask, at: 5s, read: { key: key-1, via: node-3, direct: true } }
check: [no-stale-read]
)");
  const Json it = explained({"--reseeds", "0", file});
  for (const Json& link : it["chain"]) {
    if (link["kind"] == "lost") check_says(link, {"node-3"});
  }
  const Labels why{"node-3 has not stored it. In force at that time: the network splits"};
  check_says(it["says"]["chain"], why);
  check_says(Json::parse(test::rejoin({"run", file, "--format", "json"}).out)["reads"], why);
}

TEST_CASE("run and explain give the same cause" * doctest::test_suite("extended")) {
  for (const std::string name :
       {"t0-t5", "why-clock-behind", "why-coordinated", "why-cut-off", "why-lost-message",
        "why-not-synced", "why-old-identity", "why-removed", "why-wiped-data", "why-wiped-disk"}) {
    CAPTURE(name);
    const std::string summary = explained({name, "--reseeds", "0", "-j", "1"})["says"]["chain"][0];
    const Json report = Json::parse(test::rejoin({"run", name, "--format", "json"}).out);
    std::size_t same = 0;
    for (const Json& read : report["reads"])
      same += read["why"].is_string() &&
              summary.starts_with("Cause: " + std::string(read["why"]) + ".");
    CHECK(same != 0);
  }
}

TEST_CASE("a failure without a read has a cause too") {
  const test::Scratch scratch;
  const Json it = explained({"--reseeds", "0", scratch.write("half.yaml", R"(format: 1
client: { write: all, tries: 1 }
timeline:
  - { label: down, at: 2s, crash: node-3, for: 4s }
  - { label: put, at: 3s, write: { key: key-1, via: node-1 } }
check: [replicas-converge]
)")});
  check_says(it["failure"], {"1 with a write that was never acknowledged"});
  check_says(it["says"]["chain"], {"got no acknowledgement", "node-3 was down from 2.000s"});
  // The twin lacks the fault, and so its end.
  check_says(it["twin"]["steps"], {"down ends", "(removed)"});
  const Json alone = explained({"--reseeds", "0", scratch.write("alone.yaml", R"(format: 1
timeline:
  - { label: down, at: 2s, crash: [node-1, node-2] }
  - { label: put, set: { colour: blue }, expect: ok }
)"),
                                "--failure", "expect-put"});
  check_says(alone["says"]["chain"], {"no majority", "(step down)"});
}

TEST_CASE("a node that never returns to its cluster is a failure to explain" *
          doctest::test_suite("extended")) {
  const test::Scratch scratch;
  const Json it = explained({"--reseeds", "0", scratch.write("founder.yaml", R"(format: 1
cluster: { nodes: 3, founders: 1 }
timeline:
  - { label: others, at: 2s, restart: [node-2, node-3] }
  - { label: wipe, at: 20s, restart: { target: node-1, wipe: true } }
  - { label: later, at: 1m, wait: true }
check: [raft-election-safety]
limits: { core: nodes }
)")});
  CHECK(it["failure"]["name"] == "unmet");
}

TEST_CASE("the chain says when a crash that waited for its boundary came") {
  const test::Scratch scratch;
  const Json it = explained({"--reseeds", "0", scratch.write("trap.yaml", R"(format: 1
timeline:
  - label: trap
    at: 2s
    crash-at: { target: node-3, boundary: before-receive, message: ReplicaWrite, down: 1s }
  - { label: put, at: 3s, write: { key: key-1, via: node-1 } }
  - { label: ask, after: 4s, read: { key: key-1, via: node-3, direct: true } }
check: [no-stale-read]
)")});
  check_says(it["chain"], {"node-3 will crash", "node-3 crashes", "NOT FOUND"});
}

TEST_CASE("the chain has no fault and no request that the cause and the violation do not name") {
  const test::Scratch scratch;
  const std::string chain = explained({"--reseeds", "0", scratch.write("noise.yaml", R"(format: 1
timeline:
  - { label: noise, at: 1s, pause: node-2, for: 500ms }
  - { label: cut, at: 2s, isolate: node-3, for: 1s }
  - { label: put, write: { keys: [mine, other], via: node-1 } }
  - { label: ask, at: 4s, read: { key: mine, via: node-3, direct: true } }
check: [no-stale-read]
)")})["chain"]
                                .dump();
  check_says(chain, {"step cut:", "write of mine", "step cut ends", "NOT FOUND"});
  CHECK(chain.find("noise") == std::string::npos);
  CHECK(chain.find("of other") == std::string::npos);
}

TEST_CASE("a cut that was healed does not end a second time") {
  const std::string chain =
      explained({"cases/partial-partition", "--reseeds", "0"})["chain"].dump();
  CHECK(chain.find("the network heals") != std::string::npos);
  CHECK(chain.find("step cut ends") == std::string::npos);
}

TEST_CASE("a repair that comes between the look at a copy and the answer is not denied") {
  const test::Scratch scratch;
  const Json it = explained({"--reseeds", "0", scratch.write("late.yaml", R"(format: 1
cluster: { nodes: 3, clients: 2, partitions: 1 }
network: { latency: 1ms }
versions: timestamp
sync: { read-repair: { mode: async } }
client: { write: one, read: quorum }
timeline:
  - { label: apart, partition: [[node-1], [others]], for: 20ms }
  - { label: write, write: { keys: key-1, via: node-1 }, client: client-2 }
  - { label: first, after: 30ms, read: { key: key-1, via: node-1 } }
  - { label: second, after: 5ms, read: { key: key-1, via: node-3 } }
  - { label: late-read, at: 32ms, hold: { target: node-3, message: ReplicaRead } }
  - { label: late-repair, at: 32ms, hold: { target: node-2, message: ReplicaRepair } }
check: [monotonic-reads]
)")});
  check_says(it, {"node-2 got it only after its copy was read"});
}

TEST_CASE("a run that kills its process is explained up to its last event") {
  Watcher watcher;
  watcher.dies_at_crash = true;
  const auto it = explain_failure(load("cases/why-not-synced.yaml"),
                                  {.weathers = 2, .run = {.trace = &watcher}});
  REQUIRE((it && it->failure));
  CHECK(it->failure->name == "crash");
  CHECK(it->causes == Causes{{"crash"}});
  CHECK((it->failure->at > MonotonicTime(5s) && it->failure->at < MonotonicTime(5200ms)));
}

TEST_CASE("a good guess of the cause saves runs, and a bad one does not change the result") {
  const Labels faults = {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"};
  const auto runs_with = [&faults](const Labels& likely) {
    int runs = 0;
    const auto fails = [&runs](const Labels& kept) {
      ++runs;
      return has(kept, "c") && has(kept, "j");
    };
    CHECK(causes_among(faults, fails, {}, likely) == Causes{{"c", "j"}});
    return runs;
  };
  CHECK(2 * runs_with({"c", "j"}) < runs_with({}));
  CHECK(runs_with({"a", "c"}) == runs_with({}) + 1);
}

TEST_CASE("a run that ends at a violation has the same first violation as the whole run") {
  const Schedule schedule = load("seed/t0-t5.yaml");
  const RunRecord whole = run(schedule, {.expectations = false});
  const Violation& first = whole.violations.at(0);
  const RunRecord part =
      run(schedule, {.expectations = false, .ends_at_violation_of = first.invariant});
  CHECK(part.verdict == Verdict::fail);
  CHECK(part.violations.at(0).says == first.says);
  CHECK(part.violations.at(0).event == first.event);
  CHECK(part.events < whole.events);
}

TEST_CASE("an interrupt keeps the finished parts and nothing of the others" *
          doctest::test_suite("extended")) {
  std::uint64_t runs = 0;
  const auto it =
      explain_failure(load("seed/t0-t5.yaml"),
                      {.stop = [&runs] { return runs > 20; },
                       .progress = [&runs](std::string_view, std::uint64_t now) { runs = now; }});
  REQUIRE(it.has_value());
  CHECK((it->interrupted && it->twin && it->causes.size() == 1));
  CHECK((it->curve.empty() && !it->step));
}

TEST_CASE("explain knows names, and refuses what it cannot use") {
  check_says(test::rejoin({"explain", "judged-by"}).out, {"checked-by: your own checker"});
  check_says(test::rejoin({"explain", "crash"}).out, {"Listed under faults", "crash: "});
  CHECK(explained({"t0-t5", "--reseeds", "0", "--failure",
                   "replicas_converge"})["failure"]["name"] == "replicas-converge");
  const std::vector<std::pair<Labels, std::string>> wrong = {
      {{"explain"}, "one scenario file or one name"},
      {{"explain", "no-stale-raed"}, "did you mean `no-stale-read`"},
      {{"explain", "crash", "--open"}, "--open applies to a scenario"},
      {{"explain", "t0-t5", "--failure", "linearizable"}, "replicas-converge"},
      {{"explain", "t0-t5", "--without", "T3"}, "faults: T1, T4"},
      {{"explain", "t0-t5", "--reseeds", "many"}, "a whole number"},
      {{"explain", "t0-t5", "--out", "csv"}, "html"}};
  for (const auto& [words, says] : wrong) {
    const test::Finished finished = test::rejoin(words);
    CHECK(finished.status == 2);
    check_says(finished.err, {says});
  }
}

}  // namespace rejoin::sim::explaining::explain_test
