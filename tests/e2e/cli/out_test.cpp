// What `--out` writes, and where; `schema`; what a trace shows of faults.
#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "tests/support/golden.hpp"
#include "tests/support/process.hpp"

namespace rejoin::out_test {

namespace {

using Json = nlohmann::json;
namespace fs = std::filesystem;
const std::string kSeed = "scenarios/seed/t0-t5.yaml";

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

std::string digest_of(const std::string& file) {
  return Json::parse(test::rejoin({"run", file, "--format", "json"}).out)["digest"];
}

// A name that no other process uses, and its folder of results, gone with it.
struct OwnResults {
  std::string name = "out-test-" + std::to_string(::getpid());
  fs::path folder = fs::path(REJOIN_SOURCE_DIR) / "results" / name;
  ~OwnResults() { fs::remove_all(folder); }
};

}  // namespace

TEST_CASE("a schedule on standard output stands alone there, and runs to the same digest") {
  const test::Scratch scratch;
  const test::Finished written = test::rejoin(
      {"run", kSeed, "--seed", "5", "--sync", "rejoin-sync", "--no-expect", "--out", "schedule=-"});
  CHECK(written.status == 0);
  CHECK(written.err.empty());
  CHECK(written.out.starts_with("format: 1\n"));
  const std::string file = scratch.write("again.yaml", written.out);
  const Json first = Json::parse(test::rejoin({"run", kSeed, "--seed", "5", "--sync", "rejoin-sync",
                                               "--no-expect", "--format", "json"})
                                     .out);
  CHECK(digest_of(file) == first["digest"].get<std::string>());
}

TEST_CASE("reports go to the files that are named, besides the usual one") {
  const test::Scratch scratch;
  const std::string json = scratch.write("old.json", std::string(1'000'000, 'x'));
  const std::string text = scratch.path("new.txt");
  const test::Finished finished =
      test::rejoin({"run", kSeed, "-v", "--out", "json=" + json, "--out", "text=" + text});
  CHECK(finished.status == 0);
  CHECK(finished.err.empty());
  CHECK(test::read_file(text) == finished.out);
  CHECK(Json::parse(test::read_file(json))["verdict"] == "pass");
}

TEST_CASE("a report replaces a file atomically, keeps its permissions, and follows links") {
  const test::Scratch scratch;
  const std::string file = scratch.write("report.json", "old");
  const std::string target = scratch.write("target.txt", "old");
  const std::string link = scratch.path("link.txt");
  const fs::perms owner_only = fs::perms::owner_read | fs::perms::owner_write;
  fs::permissions(file, owner_only);
  fs::create_symlink(target, link);
  std::ifstream reader(file);
  CHECK(test::rejoin({"run", kSeed, "--out", file, "--out", link}).status == 0);
  CHECK(std::string(std::istreambuf_iterator<char>(reader), {}) == "old");
  CHECK(Json::parse(test::read_file(file))["verdict"] == "pass");
  CHECK(fs::status(file).permissions() == owner_only);
  CHECK(fs::is_symlink(link));
  CHECK(has(test::read_file(target), "PASS"));
}

TEST_CASE("a file says by its ending what is written to it") {
  const test::Scratch scratch;
  fs::create_directory(scratch.path("sync=none"));
  const std::string page = scratch.path("sync=none/page.html");
  const std::string table = scratch.path("runs.csv");
  const test::Finished finished =
      test::rejoin({"run", kSeed, "--out", page, "--out", table, "--out", scratch.path("a.md")});
  CHECK(finished.status == 0);
  CHECK(finished.err.empty());
  CHECK(test::read_file(page).starts_with("<!doctype html>"));
  CHECK(test::read_file(table).starts_with("file,scenario,seed,"));
  CHECK(has(test::read_file(scratch.path("a.md")), "|"));
  const test::Finished campaign =
      test::rejoin({"fuzz", "scenarios/fuzz/partition-rejoin.yaml", "--runs", "2", "--save-dir",
                    scratch.path("found"), "--out", scratch.path("report.xml")});
  CHECK(campaign.status == 0);
  CHECK(test::read_file(scratch.path("report.xml")).starts_with("<?xml"));
}

TEST_CASE("a history is written for checkers elsewhere, as EDN and as JSON lines") {
  const test::Finished registers = test::rejoin({"run", kSeed, "--out", "edn=-"});
  CHECK(has(registers.out, ":type :invoke, :f :write, :value [\"key-1\" \"client-1/"));
  CHECK(registers.out.ends_with("\n; not here, but in edn-all: 1 read of one node\n"));
  const test::Finished elle = test::rejoin({"run", kSeed, "--out", "edn-elle=-"});
  CHECK(has(elle.out, ":type :invoke, :f :txn, :value [[:w \"key-1\" \"client-1/"));
  const test::Finished edn = test::rejoin({"run", kSeed, "--out", "edn-all=-"});
  CHECK(edn.status == 0);
  CHECK(edn.out.starts_with("{:index 0, :time "));
  CHECK(has(edn.out, ":type :invoke, :f :write, :value [\"key-1\" \"client-1/"));
  CHECK(has(edn.out, ":type :ok, :f :direct-read, :value [\"key-125\" :absent]}"));
  const test::Finished lines = test::rejoin({"run", kSeed, "--out", "jsonl=-"});
  std::istringstream in(lines.out);
  std::size_t count = 0;
  for (std::string line; std::getline(in, line); ++count) {
    const Json operation = Json::parse(line);
    REQUIRE(operation["call"] <= operation["return"]);
  }
  CHECK(count > 100);
  const auto invokes = [&] {
    std::size_t out = 0;
    for (std::size_t at = 0; (at = edn.out.find(":type :invoke", at)) != std::string::npos; ++at) {
      ++out;
    }
    return out;
  }();
  CHECK(invokes == count);
}

TEST_CASE("sarif has what is no expectation: a result for each way, at the step before it") {
  const auto results = [](std::vector<std::string> words) {
    words.insert(words.begin(), {"run", kSeed, "--out", "sarif=-"});
    return Json::parse(test::rejoin(words).out)["runs"][0]["results"];
  };
  CHECK(results({}) == Json::array());
  const Json failed = results({"--no-expect", "--set", "trials=2", "--seed", "7"});
  REQUIRE(failed.size() >= 3);
  const std::string text = test::read_file(REJOIN_SOURCE_DIR "/" + kSeed);
  const auto line = 1 + algo::count(text.substr(0, text.find("label: T5")), '\n');
  TreeSet<std::string> rules;
  for (const Json& result : failed) {
    rules.insert(result["ruleId"].get<std::string>());
    const Json place = result["locations"][0]["physicalLocation"];
    CHECK(place["artifactLocation"]["uri"] == kSeed);
    CHECK(place["region"]["startLine"] == line);
    CHECK(result["occurrenceCount"] == 2);
    CHECK(result["properties"]["reproduce"] ==
          "rejoin run " + kSeed + " --seed 7 --set trials=2 --no-expect");
  }
  CHECK(rules.contains("no-stale-read"));
  CHECK(rules.contains("replicas-converge"));
}

TEST_CASE("without a file they go below results/, one folder a run, and latest points there") {
  const OwnResults own;
  for (int run = 1; run <= 2; ++run) {
    const test::Finished finished =
        test::rejoin({"run", kSeed, "--set", "name=" + own.name, "--set", "trials=2", "--out",
                      "json", "--out", "schedule", "--out", "text", "--out", "edn"});
    CHECK(has(finished.err, "results are in results/" + own.name + "/"));
    const fs::path latest = own.folder / "latest";
    CHECK(fs::is_symlink(latest));
    CHECK(has(finished.err, fs::read_symlink(latest).string() + "/\n"));
    TreeSet<std::string> files;
    for (const auto& entry : fs::directory_iterator(latest))
      files.insert(entry.path().filename().string());
    CHECK(files == TreeSet<std::string>{"history-1.edn", "history-2.edn", "report.json",
                                        "report.txt", "schedule-1.yaml", "schedule-2.yaml"});
    CHECK_FALSE(test::read_file((latest / "history-2.edn").string()).empty());
    CHECK(std::distance(fs::directory_iterator(own.folder), fs::directory_iterator()) == run + 1);
  }
  CHECK(test::rejoin({"validate", (own.folder / "latest" / "schedule-2.yaml").string()}).status ==
        0);
}

TEST_CASE("a name of a scenario leads nowhere else") {
  const test::Finished finished =
      test::rejoin({"run", kSeed, "--set", "name=../../out", "--out", "text"});
  CHECK(has(finished.err, "results are in results/out+40e1df7e2883/"));
  fs::remove_all(fs::path(REJOIN_SOURCE_DIR) / "results" / "out+40e1df7e2883");
}

TEST_CASE("the schema is draft 7, on standard output") {
  const test::Finished finished = test::rejoin({"schema"});
  CHECK(finished.status == 0);
  CHECK(finished.err.empty());
  CHECK(Json::parse(finished.out)["$schema"] == "http://json-schema.org/draft-07/schema#");
}

TEST_CASE("list tells of each fault what class it is of, whether it lasts and what it holds") {
  const std::string faults = test::rejoin({"list", "faults", "-v"}).out;
  CHECK(has(faults, "class: host\n"));
  std::string unwrapped;
  std::istringstream words(faults);
  for (std::string word; words >> word;) unwrapped += word + " ";
  CHECK(has(unwrapped, "The short form `crash: VALUE` sets `target`."));
  CHECK(has(unwrapped, "until `for` expires or a step `end`s it, and otherwise forever."));
  CHECK(has(unwrapped, "It cannot pause a host that is down"));
  CHECK(has(unwrapped, R"(links that it affects, and shows its effect as "messages lost".)"));
  CHECK(has(test::rejoin({"list", "distributions"}).out, "exponential: memoryless"));
  CHECK(has(test::rejoin({"list", "selectors"}).out, "owner(key-7): the first owner"));
}

TEST_CASE("faults stand out in a trace, also in one of the node that they name") {
  const std::string seed = "scenarios/faults/crash.yaml";
  const test::Finished all = test::rejoin({"run", seed, "--trace", "node=node-2"});
  CHECK(has(all.out, "world     ### FaultInjected{fault: \"crash\", target: \"node-2 crashes\"}"));
  CHECK_FALSE(has(test::rejoin({"run", seed, "--trace", "node=node-3"}).out, "FaultInjected"));
  const std::string raft = test::rejoin({"run", seed, "--trace", "group=1"}).out;
  CHECK(has(raft, "group: 1"));
  CHECK_FALSE(has(raft.substr(0, raft.find("\nPASS")), "timer"));
}

TEST_CASE("a trace names all hosts that a fault hit, however long that list is") {
  const std::string target =
      "the network splits into {node-1, node-2, node-3} | {the others (node-4, node-5)}";
  const test::Finished split =
      test::rejoin({"run", "scenarios/faults/partition.yaml", "--set", "cluster.nodes=5", "--set",
                    "timeline.cut.partition=[[node-1, node-2, node-3], [others]]", "--no-expect",
                    "--trace", "kind=FaultInjected"});
  CHECK(has(split.out, "### FaultInjected{fault: \"partition\", target: \"" + target + "\"}\n"));
}

TEST_CASE("a trace says why messages do not arrive, and what else befell them") {
  const test::Finished loss =
      test::rejoin({"run", "scenarios/faults/loss.yaml", "--trace", "never arrives"});
  CHECK(has(loss.out, "never arrives: lost\n"));
  const test::Finished cut =
      test::rejoin({"run", "scenarios/faults/partition.yaml", "--trace", "never arrives"});
  CHECK(has(cut.out, "never arrives: cut off\n"));
  const test::Finished twice =
      test::rejoin({"run", "scenarios/faults/duplicate.yaml", "--trace", "is duplicated"});
  CHECK(has(twice.out, "is duplicated\n"));
}

}  // namespace rejoin::out_test
