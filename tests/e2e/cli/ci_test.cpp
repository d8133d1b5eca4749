// The script of .github/actions/rejoin as the CI of another repository runs it: from a folder that
// is no checkout, with scenarios of its own.
#include <doctest/doctest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>

#include "model/tree_map.hpp"
#include "tests/support/golden.hpp"
#include "tests/support/process.hpp"

namespace rejoin::ci_test {
namespace {

using namespace test;
namespace fs = std::filesystem;
using Json = nlohmann::json;

const std::string kAction = REJOIN_SOURCE_DIR "/.github/actions/rejoin/";
const std::string kProgram = "REJOIN_PROGRAM=" REJOIN_BINARY_DIR "/rejoin";

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// With these variables alone: the CI that runs this test may have set others.
Finished search(const std::string& folder, const std::vector<std::string>& variables) {
  std::vector<std::string> words = {"-i", "-C", folder, "PATH=/usr/bin:/bin"};
  words.insert(words.end(), variables.begin(), variables.end());
  words.push_back(kAction + "fuzz.sh");
  return run_program("/usr/bin/env", std::move(words));
}

// Passes with the mechanisms that it names, and fails without any.
void copy_scenario(const Scratch& scratch, const std::string& name) {
  fs::copy_file(REJOIN_SOURCE_DIR "/scenarios/fuzz/partition-rejoin.yaml", scratch.path(name));
}

Json results_of(const Scratch& scratch) {
  return Json::parse(read_file(scratch.path("results/fuzz/rejoin.sarif")))["runs"][0]["results"];
}

// Keys of the map below the line `header`, which is indented less.
TreeSet<std::string> keys_below(const std::string& file, const std::string& header) {
  std::istringstream in(read_file(file));
  TreeSet<std::string> out;
  std::string indent;
  bool inside = false;
  for (std::string line; std::getline(in, line);) {
    if (inside && !line.empty() && line.find_first_not_of(' ') <= header.find_first_not_of(' ')) {
      break;
    }
    std::smatch match;
    static const std::regex key("( +)([A-Za-z_-]+):.*");
    if (inside && std::regex_match(line, match, key)) {
      if (indent.empty()) indent = match[1];
      if (match[1] == indent) out.insert(match[2].str());
    }
    inside = inside || line == header;
  }
  REQUIRE_FALSE(out.empty());
  return out;
}

}  // namespace

TEST_CASE("ci: scenarios that pass leave reports that say so, and exit status 0") {
  const Scratch scratch;
  copy_scenario(scratch, "my own.yaml");
  const Finished done = search(scratch.path(""), {kProgram, "REJOIN_SCENARIOS='my own.yaml'",
                                                  "REJOIN_RUNS=5", "REJOIN_ARGS=-j 2 --no-shrink"});
  CHECK_MESSAGE(done.status == 0, done.out << done.err);
  CHECK(has(done.out, "PASS partition-rejoin"));
  CHECK_FALSE(has(done.out, "::"));
  CHECK(has(read_file(scratch.path("results/fuzz/junit.xml")), "5 seeds that passed"));
  CHECK(results_of(scratch) == Json::array());
}

TEST_CASE("ci: on GitHub a failure is an annotation and in the summary, is kept, and is replayed") {
  const Scratch scratch;
  copy_scenario(scratch, "one.yaml");
  const std::vector<std::string> variables = {
      kProgram,          "REJOIN_SCENARIOS=*.yaml", "REJOIN_SYNC=none",
      "REJOIN_RUNS=5",   "REJOIN_SEED=1",           "REJOIN_ARGS=--no-shrink",
      "GITHUB_SHA=c66f", "GITHUB_ACTIONS=true",     "GITHUB_STEP_SUMMARY=summary.md"};
  const Finished first = search(scratch.path(""), variables);
  CHECK_MESSAGE(first.status == 1, first.out << first.err);
  // What a scenario prints is no command to the runner; annotations are, behind it.
  CHECK(first.out.starts_with("::stop-commands::"));
  const std::string token = first.out.substr(17, first.out.find('\n') - 17);
  const std::size_t again = first.out.find("\n::" + token + "::\n");
  REQUIRE(again != std::string::npos);
  CHECK(first.out.find("FAIL partition-rejoin") < again);
  CHECK(first.out.find("::error file=one.yaml,") > again);
  CHECK(has(read_file(scratch.path("summary.md")), "### ❌ partition-rejoin with none"));
  const Json results = results_of(scratch);
  REQUIRE_FALSE(results.empty());
  const std::string saved = results[0]["properties"]["saved"];
  CHECK(fs::exists(scratch.path(saved)));
  const Finished second = search(scratch.path(""), variables);
  CHECK(second.status == 1);
  CHECK(has(second.out, "still fails"));
  CHECK(results_of(scratch)[0]["partialFingerprints"] == results[0]["partialFingerprints"]);
}

TEST_CASE("ci: files to run first fail the whole, and the search goes on") {
  const Scratch scratch;
  copy_scenario(scratch, "one.yaml");
  scratch.write("mended.yaml",
                "format: 1\ntimeline:\n  - { label: a, write: { keys: key-1 } }\n"
                "check: [raft-election-safety]\nexpect: { violates: [raft-election-safety] }\n");
  const Finished done = search(scratch.path(""), {kProgram, "REJOIN_SCENARIOS=one.yaml",
                                                  "REJOIN_RUN=mended.yaml", "REJOIN_RUNS=5"});
  CHECK(done.status == 1);
  CHECK(has(done.out, "FAIL mended"));
  CHECK(has(done.out, "PASS partition-rejoin"));
}

TEST_CASE("ci: bad input ends with status 2, says what is wrong, and leaves no old report") {
  const Scratch scratch;
  copy_scenario(scratch, "one.yaml");
  struct Mistake {
    std::vector<std::string> variables;
    std::string err;
  };
  const std::vector<Mistake> mistakes = {
      {{kProgram}, "names no file to search"},
      {{kProgram, "REJOIN_SCENARIOS=two*.yaml"}, "two*.yaml"},
      {{kProgram, "REJOIN_SCENARIOS='one.yaml"}, "a quote is not closed"},
      {{kProgram, "REJOIN_SCENARIOS=one.yaml", "REJOIN_ARGS=--set \"a"}, "a quote is not closed"},
      {{kProgram, "REJOIN_SCENARIOS=one.yaml", "REJOIN_MAX_TIME=ten"}, "--max-time: `ten`"},
      {{kProgram, "REJOIN_SCENARIOS=one.yaml", "REJOIN_SEEDS=1..9", "REJOIN_RUNS=3"}, "--seeds"},
      {{kProgram, "REJOIN_SCENARIOS=one.yaml", "REJOIN_SYNC=$(touch run)"}, "--sync"},
      {{"REJOIN_PROGRAM=./none", "REJOIN_SCENARIOS=one.yaml"},
       "`./none` is not an executable program"}};
  fs::create_directories(scratch.path("results/fuzz"));
  for (const Mistake& mistake : mistakes) {
    CAPTURE(mistake.err);
    const Finished refused = search(scratch.path(""), mistake.variables);
    CHECK(refused.status == 2);
    CHECK_MESSAGE(has(refused.err, mistake.err), refused.err);
  }
  scratch.write("results/fuzz/junit.xml", "of an earlier run");
  (void)search(scratch.path(""), {kProgram, "REJOIN_SCENARIOS=none.yaml"});
  CHECK_FALSE(fs::exists(scratch.path("results/fuzz/junit.xml")));
  CHECK_FALSE(fs::exists(scratch.path("run")));
}

TEST_CASE(
    "ci: this project's workflow uses inputs that the action has, and all of them do something") {
  const std::string workflow = REJOIN_SOURCE_DIR "/.github/workflows/fuzz.yml";
  const TreeSet<std::string> inputs = keys_below(kAction + "action.yml", "inputs:");
  for (const std::string& name : keys_below(workflow, "        with:")) {
    CHECK_MESSAGE(inputs.contains(name), name);
  }
  const std::string action = read_file(kAction + "action.yml");
  for (const std::string& name : inputs) {
    CHECK_MESSAGE(has(action, "${{ inputs." + name + " }}"), name);
  }
  const std::string script = read_file(kAction + "fuzz.sh");
  for (const std::string& name : keys_below(kAction + "action.yml", "      env:")) {
    CHECK_MESSAGE(has(script, "${" + name + ":-"), name);
  }
}

TEST_CASE("ci: every advised container allows exact replays, and no action needs Node 20") {
  const std::string root = REJOIN_SOURCE_DIR "/";
  const std::regex outdated(
      R"((checkout|cache/\w+|upload-artifact)@v[1-4]\b|upload-sarif@v[1-3]\b)");
  const std::string guide = root + "sim/manual/guides/ci.md";
  for (const std::string& file :
       {guide, root + ".github/workflows/fuzz.yml",
        root + "sim/init/templates/common/dot-github/workflows/rejoin.yml",
        root + "sim/init/templates/cpp/dot-github/workflows/rejoin.yml"}) {
    CAPTURE(file);
    CHECK(has(read_file(file), "options: --security-opt seccomp=unconfined"));
    CHECK_FALSE(std::regex_search(read_file(file), outdated));
  }
  CHECK_FALSE(std::regex_search(read_file(kAction + "action.yml"), outdated));
  CHECK(has(read_file(guide), "actions: read"));
}

// As the workflow asks for it, with fewer seeds.
TEST_CASE("ci: every scenario that this project searches passes its first seeds" *
          doctest::test_suite("extended")) {
  const Scratch scratch;
  fs::create_directory_symlink(REJOIN_SOURCE_DIR "/scenarios", scratch.path("scenarios"));
  const Finished done =
      search(scratch.path(""), {kProgram, "REJOIN_SCENARIOS=scenarios/fuzz/*.yaml", "REJOIN_RUNS=3",
                                "GITHUB_SHA=c66f405d2f1e3b07d1e2f3a4b5c6d7e8f9a0b1c2"});
  CHECK_MESSAGE(done.status == 0, done.out << done.err);
  std::size_t searched = 0;
  for (const auto& file : fs::directory_iterator(REJOIN_SOURCE_DIR "/scenarios/fuzz")) {
    searched += file.path().extension() == ".yaml" ? 1U : 0U;
  }
  const std::string junit = read_file(scratch.path("results/fuzz/junit.xml"));
  std::size_t suites = 0;
  for (auto at = junit.find("<testsuite "); at != std::string::npos;
       at = junit.find("<testsuite ", at + 1)) {
    ++suites;
  }
  CHECK(suites == searched);
}

}  // namespace rejoin::ci_test
