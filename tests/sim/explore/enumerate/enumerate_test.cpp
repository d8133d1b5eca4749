// `rejoin enumerate` as a user runs it, judged by closed formulas and by the unreduced space.
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

#include "model/tree_map.hpp"
#include "tests/support/process.hpp"

namespace rejoin::test::enumerate_test {
namespace {

using Json = nlohmann::json;

std::vector<std::string> split(const std::string& line) {
  std::istringstream in(line);
  return {std::istream_iterator<std::string>(in), {}};
}

class Desk {
 public:
  [[nodiscard]] std::string line(const std::string& flags) const {
    return "enumerate " + flags + " --save-dir " + scratch.path("saved");
  }
  [[nodiscard]] Finished types(const std::string& flags, const std::string& bug = "") const {
    if (bug.empty()) return rejoin(split(line(flags)));
    return run_program(REJOIN_BINARY_DIR "/rejoin-hunt", split("--bug " + bug + " " + line(flags)));
  }
  // Without what tells two runs of one enumeration apart.
  [[nodiscard]] Json report(const std::string& flags, const std::string& bug = "") const {
    const Finished done = types(flags + " --no-shrink --format json", bug);
    REQUIRE_MESSAGE(done.status <= 1, done.err);
    Json out = Json::parse(done.out);
    CHECK(done.status == (out["failed"] == 0 ? 0 : 1));
    out.erase("wall_seconds");
    out.erase("resumed_at");
    return out;
  }
  // A scenario of votes.py, which tells the `order` of the votes or their `number`.
  [[nodiscard]] std::string votes(const std::string& tells) const {
    std::filesystem::copy(REJOIN_SOURCE_DIR "/tests/sim/explore/enumerate/votes.py",
                          scratch.path("votes.py"));
    // A version manager's shim takes longer to start than all the rest.
    const std::string python =
        std::filesystem::exists("/usr/bin/python3") ? "/usr/bin/python3" : "python3";
    return scratch.write("votes.yaml",
                         "format: 1\nnetwork: { latency: 1ms }\n"
                         "timeline: [{ label: over, at: 500ms, wait: true }]\n"
                         "cluster: { nodes: 5, system: { handler: " +
                             python + " -S votes.py " + tells + " } }\n");
  }
  void refuses(const std::string& flags, const std::string& says) const {
    const Finished done = types(flags);
    CAPTURE(flags);
    CHECK(done.status == 2);
    CHECK(done.out.empty());
    CHECK_MESSAGE(done.err.find(says) != std::string::npos, done.err);
  }

  Scratch scratch;
};

// In how many schedules of the unreduced space each failure shows: by the word of votes.py, or else
// by signature.
TreeMap<std::string, int> outcomes(const Json& report) {
  TreeMap<std::string, int> out;
  for (const Json& failure : report["failures"]) {
    const std::string says = failure["says"];
    const std::size_t open = says.find('<');
    out[open == says.npos ? failure["signature"].get<std::string>()
                          : says.substr(open + 1, says.find('>') - open - 1)] +=
        failure["count_unreduced"].get<int>();
  }
  return out;
}

TEST_CASE("three holds of depth three give all 24 orders of four messages" *
          doctest::test_suite("extended")) {
  const Desk desk;
  const Json report = desk.report(desk.votes("order") + " --reorders 3 --depth 3");
  CHECK(report["size_by_faults"] == Json{1, 4 * 3, 6 * 9, 4 * 27});  // C(4, k) 3^k
  CHECK(report["exhausted"] == true);
  const auto seen = outcomes(report);
  CHECK(seen.size() == 24);
  std::string order = "wxyz";
  do {
    CHECK(seen.contains(order));
  } while (std::next_permutation(order.begin(), order.end()));
}

TEST_CASE("crashes of four like voters give the binomial counts, with symmetry and without" *
          doctest::test_suite("extended")) {
  const Desk desk;
  const std::string flags =
      desk.votes("number") + " --crashes 2 --nodes node-2,node-3,node-4,node-5";
  const Json whole = desk.report(flags + " --no-symmetry");
  CHECK(whole["size_by_faults"] == Json{1, 4 * 2, 6 * 4});  // C(4, k) 2^k: before or after the send
  CHECK(outcomes(whole) ==
        TreeMap<std::string, int>{{"vvvv", 1 + 4 + 6}, {"vvv", 4 + 6 * 2}, {"vv", 6}});
  const Json reduced = desk.report(flags);
  CHECK(reduced["size_by_faults"] == Json{1, 4 * 2, 3 * 4});
  CHECK(reduced["assumes_symmetry"] == true);
  CHECK(reduced["size_unreduced"] == whole["size"]);
  CHECK(outcomes(reduced) == outcomes(whole));
}

TEST_CASE("nodes that only look alike are told apart by --exact, or by a file that names them" *
          doctest::test_suite("extended")) {
  const Desk desk;
  const std::string flags = desk.votes("order") + " --crashes 1";
  CHECK(outcomes(desk.report(flags)).size() == 2);
  CHECK(outcomes(desk.report(flags + " --exact")).size() == 5);
  CHECK(outcomes(desk.report(flags + " --set limits.core=node-4")).contains("zxw"));
}

TEST_CASE("merged crash points fail exactly as often as the unreduced space does" *
          doctest::test_suite("extended")) {
  const Desk desk;
  const std::string flags = "one-write --from write --faults 2 --down 5ms";
  const Json whole = desk.report(flags + " --no-symmetry", "versions-dot-not-synced");
  const Json merged = desk.report(flags + " --exact", "versions-dot-not-synced");
  CHECK(whole["exhausted"] == true);
  CHECK(whole["failed"] > 0);
  CHECK(merged["size"] < whole["size"]);
  CHECK(merged["size_unreduced"] == whole["size"]);
  CHECK(outcomes(merged) == outcomes(whole));
}

TEST_CASE("planted bugs are found, shrunk and replayed, in spaces that the sound node exhausts" *
          doctest::test_suite("extended")) {
  const TreeMap<std::string, std::string> spaces = {
      {"versions-dot-not-synced", "one-write --from write --faults 2"},
      {"sync-hint-not-durable", "one-hint --from write --crashes 1"},
      {"sync-repair-not-awaited", "two-reads --from first --reorders 2 --depth 2"}};
  for (const auto& space : spaces) {
    CAPTURE(space.first);
    const Desk desk;
    const Json sound = desk.report(space.second);
    CHECK(sound["exhausted"] == true);
    CHECK(sound["failed"] == 0);
    const Finished found = desk.types(space.second + " -x --format json", space.first);
    REQUIRE(found.status == 1);
    const Json failure = Json::parse(found.out)["failures"][0];
    CHECK_FALSE(failure["added"].empty());
    const std::string file = failure["saved"];
    CHECK(failure["shrunk_to"].get<std::string>().ends_with(" runs"));  // and is minimal
    CHECK(file.ends_with("shrunk.yaml"));
    CHECK(
        run_program(REJOIN_BINARY_DIR "/rejoin-hunt", {"--bug", space.first, "run", file}).status ==
        1);
    CHECK(rejoin({"run", file}).status == 0);
  }
}

TEST_CASE("the report of a shrunk failure marks the faults of the original schedule") {
  const Desk desk;
  const std::string flags =
      desk.scratch.write("write.yaml",
                         "format: 1\ncluster: { nodes: 2, partitions: 1, replication: 1 }\n"
                         "raft: { heartbeat: 100ms, election: 300ms..600ms }\n"
                         "store: { fsync: 10s }\ncheck: [acknowledged-writes-survive]\n"
                         "timeline: [{ label: write, at: 1s, write: key-1 }, "
                         "{ after: 50ms, wait: true }]\n") +
      " --from write -x -j 1";
  const std::string whole = desk.types(flags + " --no-shrink").out;
  CHECK(whole.find("from 999ms on, node-2 will crash") != std::string::npos);
  CHECK(whole.find("before shrinking") == std::string::npos);

  // Shrinking removes node-2, so only the description of the original schedule may name it.
  const std::string shrunk = desk.types(flags).out;
  CAPTURE(shrunk);
  const std::size_t original = shrunk.find("before shrinking: from 999ms on, node-2");
  REQUIRE(original != std::string::npos);
  CHECK(shrunk.find("shrunk to  1 node") < original);
  CHECK(shrunk.find("node-2") > original);
}

TEST_CASE("a system that does not run the same way twice exhausts nothing" *
          doctest::test_suite("extended")) {
  const Desk desk;
  const Finished done = desk.types(desk.votes("tiring") + " --reorders 1 -j 1");
  CHECK(done.status == 3);
  CHECK(done.out.find("not exhausted: 5 of 5") != std::string::npos);
}

TEST_CASE("an enumeration that the time limit cuts short does not pass" *
          doctest::test_suite("extended")) {
  const Desk desk;
  // A slow host needs more time to count the schedules.
  Finished done;
  for (const std::string limit : {"1s", "4s", "16s"}) {
    done = desk.types("t0-t5 --depth 100 -j 1 --format json --max-time " + limit);
    if (done.status != 2 && Json::parse(done.out)["ran"] != 0) break;
  }
  const Json report = Json::parse(done.out);
  CHECK(report["ran"] < report["size"]);
  CHECK(report["verdict"] == "unknown");
  CHECK(done.status == 1);
}

TEST_CASE("what a file expects to break is no failure, unless --no-expect says so") {
  const Desk desk;
  const std::string flags = "t0-t5 --from T5 --reorders 1";
  const Json report = desk.report(flags);
  CHECK(report["failed"] == 0);
  CHECK(report["expected"]["replicas-converge"] == report["size"]);
  CHECK(desk.report(flags + " --no-expect")["failed"] == report["size"]);
}

TEST_CASE("a stopped enumeration resumes to the same report, unless something has changed" *
          doctest::test_suite("extended")) {
  const Desk desk;
  const std::string flags = desk.votes("order") + " --reorders 2";
  desk.refuses(flags + " --resume", "is missing");
  const Json unbroken = desk.report(flags + " -j 1");
  const Json part = desk.report(flags + " -j 3 --max-failures 4");
  CHECK(part["ran"] == 4);
  CHECK(part["exhausted"] == false);
  CHECK(desk.report(flags + " -x --resume")["ran"] == 5);
  CHECK(desk.report(flags + " -j 2 --resume") == unbroken);
  desk.refuses(flags + " --resume --depth 2", "--depth changed from `1` to `2`");
  desk.refuses(flags + " --resume --seed 2", "the seed changed");
  desk.refuses(flags + " --resume --set network.latency=2ms", "the scenario changed");
  CHECK(desk.types(flags + " --resume", "wire-eager").err.find("the program changed") !=
        std::string::npos);
  std::ofstream(desk.scratch.path("votes.py"), std::ios::app) << "pass\n";
  desk.refuses(flags + " --resume", "votes.py changed");
  std::ofstream(desk.scratch.path("saved/progress"), std::ios::app) << 'x';
  desk.refuses(flags + " --resume", "is damaged");
}

TEST_CASE("an enumeration that is interrupted or killed keeps its progress" *
          doctest::test_suite("extended")) {
  for (const int signal : {SIGINT, SIGKILL}) {
    const Desk desk;
    const std::string flags = "t0-t5 --no-expect --depth 20 -j 1";
    Running running(split(desk.line(flags)));
    while (running.alive() && !std::filesystem::exists(desk.scratch.path("saved/progress"))) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    CHECK(running.end(signal) == 128 + signal);
    CHECK(desk.report(flags + " --resume -x")["ran"] > 1);
  }
}

TEST_CASE("a space that is too large, and bounds that mean nothing, are refused" *
          doctest::test_suite("extended")) {
  const Desk desk;
  const std::string votes = desk.votes("order");
  desk.refuses(votes + " --reorders 1 --depth 5 --max-schedules 20",
               "the space has 21 schedules, and the limit is 20\n  hint: lower --depth");
  desk.refuses("one-write --faults 3 --max-schedules 500", "a sample suggests about");
  desk.refuses("one-write --from wirte", "did you mean `write`?");
  desk.refuses("one-write --from 2s --until 1s", "is later than --until");
  desk.refuses("one-write --from 20s", "no node sends, receives or syncs");
  desk.refuses("one-write --nodes node-4", "the cluster has no node-4");
  desk.refuses("one-write --messages ReplicaWrit", "did you mean `ReplicaWrite`?");
  desk.refuses("one-write --boundaries after-snd", "did you mean `after-send`?");
  desk.refuses("one-write --crashes 0", "allow no fault");
  desk.refuses("one-write --crashes 1 --depth 2", "--depth would have no effect");
  desk.refuses("one-write --down 5", "--down: `5` is not valid");
  desk.refuses("one-write t0-t5", "one scenario file at a time");
}

}  // namespace
}  // namespace rejoin::test::enumerate_test
