// `rejoin compare` as a user runs it.
#include <doctest/doctest.h>
#include <signal.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "tests/support/golden.hpp"
#include "tests/support/process.hpp"

namespace rejoin::compare_test {
namespace {

using namespace test;
using nlohmann::json;
namespace fs = std::filesystem;

const std::string kFile = "scenarios/compare/rejoin.yaml";

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// However it was wrapped.
std::string in_one_line(const std::string& text) {
  std::istringstream in(text);
  std::string out;
  for (std::string word; in >> word;) out += word + ' ';
  return out;
}

Finished compare(std::vector<std::string> words) {
  words.insert(words.begin(), {"compare", kFile});
  return rejoin(std::move(words));
}

// What is said of wrong words, with nothing run.
void check_refused(std::vector<std::string> words, const std::vector<std::string>& parts) {
  const Finished done = compare(std::move(words));
  INFO(done.err);
  CHECK(done.status == 2);
  CHECK(done.out.empty());
  for (const std::string& part : parts) CHECK(has(done.err, part));
}

// A scenario of its own, so that what is kept below results/ is of this test alone.
struct Own {
  Own() {
    const std::string base = fs::path(REJOIN_SOURCE_DIR) / kFile;
    name = fs::path(scratch.path("x")).parent_path().filename().string();
    file = scratch.write("own.yaml", "format: 1\nextends: " + base + "\nname: " + name + "\n");
  }
  ~Own() {
    fs::remove_all(REJOIN_SOURCE_DIR "/results/baselines/" + name);
    fs::remove_all(REJOIN_SOURCE_DIR "/results/" + name);
  }
  Own(const Own&) = delete;
  Own& operator=(const Own&) = delete;
  Finished run(std::vector<std::string> words) const {
    words.insert(words.begin(), {"compare", file});
    return rejoin(std::move(words));
  }
  Scratch scratch;
  std::string name;
  std::string file;
};

}  // namespace

TEST_CASE("compare: the report, JSON and CSV are the same bytes whatever -j" *
          doctest::test_suite("extended")) {
  for (const std::string kind : {"text", "json", "csv", "markdown", "svg"}) {
    const std::vector<std::string> words = {"--sync", "none,rejoin-sync", "--seeds", "7",
                                            "--out",  kind + "=-"};
    std::vector<std::string> one = words;
    one.emplace_back("-j1");
    std::vector<std::string> three = words;
    three.emplace_back("-j3");
    const Finished a = compare(one);
    CHECK(a.status == 0);
    CHECK(a.out.size() > 100);
    CHECK(a.out == compare(three).out);
  }
}

TEST_CASE("compare: removing a strategy changes no other strategy's numbers" *
          doctest::test_suite("extended")) {
  const auto of = [](const std::string& sync) {
    const Finished done = compare({"--sync", sync, "--seeds", "8", "--out", "json=-"});
    TreeMap<std::string, json> out;
    json found = json::parse(done.out);
    for (json& each : found.at("strategies")) {
      each.erase("front");  // whether others are better is about the others
      const std::string name = each.at("name");
      out[name] = std::move(each);
    }
    return out;
  };
  auto all = of("none,merkle,hook-copy,rejoin-sync");
  auto fewer = of("none,rejoin-sync");
  CHECK(all.size() == 4);
  CHECK(all["none"] == fewer["none"]);
  CHECK(all["rejoin-sync"] == fewer["rejoin-sync"]);
  CHECK(all["merkle"]["summary"] != all["none"]["summary"]);
}

TEST_CASE("compare: strategies may stand apart, as people type them") {
  for (const std::vector<std::string>& sync :
       {std::vector<std::string>{"--sync", "none", "merkle+read-repair"},
        {"--sync", "none, merkle + read-repair"},
        {"--sync", "none", "--sync", "merkle+read-repair"}}) {
    std::vector<std::string> words = {"compare", kFile, "--seeds", "1", "--out", "json=-"};
    words.emplace_back("--no-hazards");
    words.insert(words.end(), sync.begin(), sync.end());
    const Finished done = rejoin(words);
    REQUIRE_MESSAGE(done.status == 0, done.err);
    const json strategies = json::parse(done.out).at("strategies");
    REQUIRE(strategies.size() == 2);
    CHECK(strategies[0].at("name") == "none");
    CHECK(strategies[1].at("name") == "merkle+read-repair");
  }
}

TEST_CASE("compare: a short peak of stale copies is exact, and only a promise can be kept") {
  const Scratch scratch;
  const std::string file = scratch.write("peak.yaml", R"(format: 1
extends: builtin:compare/base.yaml
timeline:
  - { label: down, at: 20s, crash: node-3, for: 1m }
  - { label: missed, after: 10s, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: settled, at: 90s, wait: true }
check: [acknowledged-writes-survive, replicas-converge]
)");
  const Finished done =
      rejoin({"compare", file, "--sync", "merkle,hook-copy", "--seeds", "1", "-v"});
  const std::string text = in_one_line(done.out);
  INFO(done.out);
  CHECK(has(text, "merkle held hook-copy none"));
  const std::size_t curves = text.find("peak merkle ");
  REQUIRE(curves != std::string::npos);
  CHECK(text.find(" 50 hook-copy ", curves) < text.find("Each character", curves));
}

TEST_CASE("compare: the summary has every result row, and -v adds the intervals") {
  const Scratch scratch;
  const std::string file = scratch.write("many.yaml", "timeline: [{ label: T0, write: key-1 }]\n");
  std::vector<std::string> words = {"compare", file,
                                    "--seeds", "1",
                                    "--sync",  "none,hook-copy,rejoin-sync",
                                    "--vary",  "client.timeout=5s,6s,7s,8s",
                                    "--vary",  "cluster.nodes=3,4,5"};
  words.emplace_back("--no-hazards");
  const Finished brief = rejoin(words);
  INFO(brief.err, brief.out);
  CHECK(brief.out.starts_with("PASS"));
  CHECK(has(brief.err, "note: "));
  CHECK_FALSE(has(brief.out, "more rows"));
  CHECK(algo::count(brief.out, '\n') > 3 * 4 * 3);
  words.emplace_back("-v");
  CHECK(has(rejoin(words).out, "95% interval"));
}

TEST_CASE("compare: wrong words are said, with what is allowed" * doctest::test_suite("extended")) {
  check_refused({}, {"needs --sync", "--sync none,rejoin-sync"});
  check_refused({"--sync", "none,merkel"},
                {"there is no mechanism `merkel`", "did you mean `merkle`?"});
  check_refused({"--sync", "merkel", "--set", "sync.merkle.period=5s"},
                {"there is no mechanism `merkel`"});
  check_refused({"--sync", "none,rejoin-sync", "--set", "sync.merkle.period=5s"},
                {"none of the compared strategies has the mechanism `merkle`", "rejoin_sync"});
  check_refused({"--sync", "none,,merkle"}, {"has an empty item"});
  check_refused({"--sync", "merkle,merkle"}, {"`merkle` twice"});
  check_refused({"--sync", "none", "--seeds", "0"}, {"--seeds: `0`", "A..B"});
  check_refused({"--sync", "none", "--seeds", "9..3"}, {"is empty"});
  check_refused({"--sync", "none", "--seeds", "x"}, {"--seeds: `x`"});
  check_refused({"--sync", "none,merkle", "--reference", "riak"},
                {"`riak` is not compared", "none, merkle"});
  check_refused({"--sync", "none", "--metrics", "repair-bites"},
                {"there is no metric `repair-bites`", "did you mean `repair_bytes`?"});
  check_refused({"--sync", "none", "--vary", "timeline.nowhere.after=1s,2s"},
                {"--vary timeline.nowhere.after=1s", "no step has the label `nowhere`"});
  check_refused({"--sync", "none", "--vary", "network.losses=1%,2%"}, {"losses", "loss"});
  check_refused({"--sync", "none", "--vary", "timeline.back.after=10,20"},
                {"--vary timeline.back.after=10", "duration"});
  check_refused({"--sync", "none", "--vary", "timeline.back.after"}, {"is not PATH=A,B"});
  check_refused({"--sync", "none", "--vary", "cluster.nodes=3,1"},
                {"with cluster.nodes=1:", "there is no node-3"});
  check_refused({"--sync", "none", "--vary", "sync=none,merkle"}, {"--sync A,B"});
  check_refused({"--sync", "none", "--out", "pdf"}, {"no format `pdf`", "csv, markdown, svg"});
  check_refused({"--sync", "none", "--out", "json=/nowhere/x"}, {"cannot write `/nowhere/x`"});
  check_refused({"--sync", "none", "--out", "json=" + kFile}, {"is the scenario"});
  check_refused({"--sync", "none", "--baseline", "../x"}, {"is not a valid baseline name"});
  check_refused({"--sync", "none", "--baseline", "never"}, {"there is no baseline `never`"});
  const Finished two = rejoin({"compare", kFile, kFile, "--sync", "none"});
  CHECK(two.status == 2);
  CHECK(has(two.err, "one scenario file at a time"));
}

TEST_CASE("compare: what there is to note of a file is told once, not once a strategy") {
  const Scratch scratch;
  const std::string file = scratch.write("plain.yaml", "timeline: [{ label: T0, write: key-1 }]\n");
  const Finished done = rejoin({"compare", file, "--sync", "none,hook-copy", "--seeds", "1"});
  CHECK(done.status == 0);
  const std::size_t first = done.err.find("note: ");
  REQUIRE(first != std::string::npos);
  // On a slow machine, another note says how long the comparison will take.
  const std::string note = done.err.substr(first, done.err.find('\n', first) - first);
  CHECK(has(note, "format"));
  CHECK(done.err.find(note, first + 1) == std::string::npos);
}

TEST_CASE("compare: a strategy that a scenario refuses is bad input that says why") {
  check_refused({"--sync", "none,versioned-merge", "--set", "versions=none"},
                {"versioned-merge", "version"});
}

TEST_CASE("compare: too few seeds give no interval, and it is said how many it takes" *
          doctest::test_suite("extended")) {
  const Finished few = compare({"--sync", "none,rejoin-sync", "--seeds", "5"});
  CHECK(few.status == 0);
  CHECK(has(few.out, "too few seeds"));
  CHECK(has(in_one_line(few.out), "An interval needs 6 seeds."));
  const Finished enough = compare({"--sync", "none,rejoin-sync", "--seeds", "6"});
  CHECK_FALSE(has(enough.out, "too few seeds"));
}

TEST_CASE("compare: what is varied makes cells, and fits where there are sizes enough" *
          doctest::test_suite("extended")) {
  const Finished done =
      rejoin({"compare", "scenarios/compare/size.yaml", "--sync", "rejoin-sync,merkle", "--vary",
              "timeline.load.write.keys=key-1..key-30,key-1..key-300,key-1..key-3000", "--seeds",
              "1", "--out", "json=-"});
  REQUIRE(done.status == 0);
  const json found = json::parse(done.out);
  CHECK(found.at("cells").size() == 3);
  TreeMap<std::string, double> exponents;
  for (const json& fit : found.at("fits")) {
    if (fit.at("metric") == "repair_bytes")
      exponents[fit.at("strategy").get<std::string>()] = fit.at("exponent");
  }
  CHECK(exponents.at("rejoin-sync") > 0.7);
  CHECK(exponents.at("merkle") < 0.3);
}

TEST_CASE("compare: thresholds are printed with the actual value, and fail the comparison" *
          doctest::test_suite("extended")) {
  const Own own;
  const std::string text = read_file(own.file);
  const auto with = [&](const std::string& limit) {
    own.scratch.write("own.yaml", text + "thresholds:\n  - { metric: repair-bytes, of: p90, " +
                                      limit + ", sync: rejoin-sync }\n");
    return own.run({"--sync", "none,rejoin-sync", "--seeds", "6", "-v"});
  };
  const Finished missed = with("at-most: 1KiB");
  CHECK(missed.status == 1);
  CHECK(has(missed.out, "p90 of repair bytes at most 1.0 KiB"));
  CHECK(has(missed.out, "MISSED"));
  CHECK(has(missed.out, "FAIL"));
  const Finished held = with("at-most: 1MiB");
  CHECK(held.status == 0);
  CHECK(has(held.out, "  met\n"));
  const Finished wrong = with("at-most: 1lightyear");
  CHECK(wrong.status == 2);
  CHECK(has(wrong.err, "own.yaml:5:"));
}

TEST_CASE("compare: a baseline is kept, compared with, and refused to other comparisons" *
          doctest::test_suite("extended")) {
  const Own own;
  const Finished saved =
      own.run({"--sync", "none,rejoin-sync", "--seeds", "6", "--save-baseline", "before"});
  CHECK(saved.status == 0);
  CHECK(has(saved.err, "results/baselines/" + own.name + "/before.json"));
  const Finished same =
      own.run({"--sync", "none,rejoin-sync", "--seeds", "6", "--baseline", "before", "-v"});
  CHECK(same.status == 0);
  CHECK(has(same.out, "Compared with baseline before"));
  CHECK_FALSE(has(same.out, "WORSE"));

  // Names are of files, so what was kept can be made to be of something else.
  const std::string path = REJOIN_SOURCE_DIR "/results/baselines/" + own.name + "/before.json";
  json file = json::parse(read_file(path));
  for (json& run : file["runs"]) {
    if (run["metrics"]["repair_bytes"] != 0) run["metrics"]["repair_bytes"] = 17;
  }
  const auto keep = [&](const json& what) {
    std::ostringstream text;
    text << what;
    fs::remove(path);
    Scratch scratch;
    fs::copy_file(scratch.write("x", text.str()), path);
  };
  keep(file);
  const Finished worse =
      own.run({"--sync", "none,rejoin-sync", "--seeds", "6", "--baseline", "before", "-v"});
  CHECK(worse.status == 1);
  CHECK(has(worse.out, "WORSE"));
  CHECK(has(worse.out, "worse than the baseline in repair bytes"));

  const auto refused = [&](std::vector<std::string> words, const std::string& why) {
    words.insert(words.end(), {"--baseline", "before"});
    const Finished done = own.run(words);
    INFO(done.err);
    CHECK(done.status == 2);
    CHECK(has(done.err, why));
  };
  refused({"--sync", "merkle", "--seeds", "6"}, "has none of these strategies");
  refused({"--sync", "none", "--seeds", "7..9"}, "has none of these seeds");
  refused({"--sync", "none", "--seeds", "6", "--set", "client.read=one"},
          "was saved with different settings");
  refused({"--sync", "none", "--vary", "timeline.back.after=1s,2s"},
          "has none of these configurations");
  json other = file;
  other["scenario"] = "another";
  keep(other);
  refused({"--sync", "none"}, "belongs to the scenario `another`");
  file["runs"].erase(0);
  keep(file);
  refused({"--sync", "none"}, "is damaged");
  const Finished unknown = own.run({"--sync", "none", "--baseline", "befor"});
  CHECK(has(unknown.err, "did you mean `before`?"));
}

// Runs a comparison of one seed with the scratch directory as the current one.
Finished compare_in(const Scratch& scratch, const std::string& file, const std::string& flag) {
  return run_program(
      "/bin/sh", {"-c", R"(cd "$1" && exec "$2" compare "$3" --sync none --seeds 1 "$4" old)", "sh",
                  scratch.path(""), REJOIN_BINARY_DIR "/rejoin", file, flag});
}

TEST_CASE("compare: a baseline survives a new description, but not new settings") {
  const Scratch scratch;
  const std::string settings = "format: 1\nextends: builtin:compare/rejoin.yaml\n";
  const std::string file = scratch.write("own.yaml", "# Before.\n" + settings);
  REQUIRE(compare_in(scratch, file, "--save-baseline").status == 0);
  scratch.write("own.yaml",
                "# After.\n" + settings + "thresholds: [{ metric: lost-writes, at-most: 9 }]\n");
  const Finished reworded = compare_in(scratch, file, "--baseline");
  CHECK(reworded.status == 0);
  CHECK_FALSE(has(reworded.err, "warning"));
  scratch.write("own.yaml", "# Before.\n" + settings + "client: { read: one }\n");
  const Finished changed = compare_in(scratch, file, "--baseline");
  CHECK(changed.status == 2);
  CHECK(has(changed.err, "was saved with different settings"));
}

TEST_CASE("compare: an older baseline with another fingerprint opens only for a shipped scenario" *
          doctest::test_suite("extended")) {
  const Scratch scratch;
  const std::string shipped = REJOIN_SOURCE_DIR "/" + kFile;
  const std::string own = scratch.write("rejoin.yaml", "format: 1\nextends: " + shipped + "\n");
  REQUIRE(compare_in(scratch, shipped, "--save-baseline").status == 0);
  const std::string path = scratch.path("results/baselines/rejoin/old.json");
  json saved = json::parse(read_file(path));
  const json fingerprint = saved["fingerprint"];
  saved["fingerprint"] = saved["settings_fingerprint"] = "0123";
  std::ofstream(path) << saved;
  CHECK(compare_in(scratch, shipped, "--baseline").status == 2);

  saved.erase("settings_fingerprint");
  std::ofstream(path) << saved;
  for (const std::string& file : {shipped, std::string("builtin:compare/rejoin.yaml")}) {
    const Finished opened = compare_in(scratch, file, "--baseline");
    CHECK(opened.status == 0);
    CHECK(has(opened.err, "cannot verify that the file and --set values are the same"));
  }
  const Finished rejected = compare_in(scratch, own, "--baseline");
  CHECK(rejected.status == 2);
  CHECK(has(rejected.err, "was saved with different settings"));

  saved["fingerprint"] = fingerprint;
  std::ofstream(path) << saved;
  const Finished same = compare_in(scratch, shipped, "--baseline");
  CHECK(same.status == 0);
  CHECK_FALSE(has(same.err, "warning"));
}

TEST_CASE("compare: without a file outputs go below results/, with latest beside them") {
  const Own own;
  const Finished done =
      own.run({"--sync", "none", "--seeds", "2", "--out", "html", "--out", "csv", "--out", "svg",
               "--out", "markdown", "--out", "json", "--out", "text"});
  CHECK(done.status == 0);
  const std::string folder = REJOIN_SOURCE_DIR "/results/" + own.name + "/latest/";
  for (const char* const name : {"comparison.html", "runs.csv", "comparison.svg", "comparison.md",
                                 "comparison.json", "comparison.txt"}) {
    CHECK_MESSAGE(fs::file_size(folder + name) > 100, name);
  }
  CHECK(has(read_file(folder + "comparison.html"), "\"kind\":\"comparison\""));
}

TEST_CASE("compare: the first signal ends it with the seeds that are whole" *
          doctest::test_suite("extended")) {
  const Own own;
  const std::string report = own.scratch.path("comparison.json");
  Running running({"compare", own.file, "--sync", "none,merkle", "--seeds", "1..100000", "-j", "1",
                   "--out", "json=" + report});
  while (!running.has_children()) {
    REQUIRE(running.alive());
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  std::this_thread::sleep_for(std::chrono::seconds(1));  // most often some seeds have ended
  CHECK(running.end(SIGINT) == 130);
  const json said = json::parse(read_file(report));
  CHECK(said.at("seeds_asked") == 100'000);
  CHECK(said.at("seeds") < 100'000);
  for (const json& strategy : said.at("strategies")) {
    CHECK(strategy.at("runs").size() == said.at("seeds").get<std::size_t>());
  }
}

}  // namespace rejoin::compare_test
