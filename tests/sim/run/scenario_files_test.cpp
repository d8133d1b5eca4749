// Every scenario that is shipped shows what it says: run with its own seed, many with two others.
// fault_files_test.cpp runs scenarios/faults.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/scenario_files.hpp"

namespace rejoin::sim::scenario_files_test {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> files_below(const std::string& folder) {
  std::vector<std::string> out;
  for (const auto& entry : fs::directory_iterator(REJOIN_SOURCE_DIR "/scenarios/" + folder)) {
    const std::string name = entry.path().filename().string();
    // What a folder's files share says nothing by itself.
    if (name.ends_with(".yaml") && name != "base.yaml") out.push_back(entry.path().string());
  }
  std::sort(out.begin(), out.end());
  return out;
}

void check_file(const std::string& file, std::uint64_t seeds) {
  const auto scenario = load_scenario(file, linked_vocabulary());
  REQUIRE(scenario.has_value());
  const bool is_full_size = fs::path(file).parent_path().filename() == "overload";
  for (std::uint64_t seed = scenario->seed(); seed < scenario->seed() + seeds; ++seed) {
    const auto schedule = scenario->materialise(seed);
    REQUIRE(schedule.has_value());
    const RunRecord record = run(is_full_size ? *schedule : test::shortened(*schedule));
    INFO(file << ", seed " << seed << ": " << record.reason.says);
    CHECK(record.verdict == Verdict::pass);
  }
}

void check_folder(const std::string& folder, std::size_t files_min, std::uint64_t seeds) {
  const std::vector<std::string> files = files_below(folder);
  CHECK(files.size() >= files_min);
  for (const std::string& file : files) check_file(file, seeds);
}

}  // namespace

TEST_CASE("each file of scenarios/seed shows what it says") {
  check_folder("seed", 30, 3);
}
TEST_CASE("each file of scenarios/clusterkit shows what it says") {
  check_folder("clusterkit", 4, 3);
}
TEST_CASE("each file of scenarios/cases shows what it says under its own mechanism") {
  check_folder("cases", 75, 1);
}
TEST_CASE("what was mended once stays mended") {
  check_folder("regressions", 18, 3);
}

TEST_CASE("each file of scenarios/nemesis survives what it says") {
  // The others get more seeds in nemesis_test.cpp, oracles/mutants or e2e/cluster.
  const TreeSet<std::string> only_here = {"departures",     "founders",      "primary",
                                          "primary-epochs", "primary-joins", "primary-majority"};
  const std::vector<std::string> files = files_below("nemesis");
  CHECK(files.size() >= 6);
  for (const std::string& file : files)
    check_file(file, only_here.contains(fs::path(file).stem().string()) ? 3 : 1);
}

TEST_CASE("each file of scenarios/overload shows what it says") {
  check_folder("overload", 6, 1);
}

TEST_CASE("each file of scenarios/topology shows what it says") {
  check_folder("topology", 1, 3);
}
// As `rejoin run` has them, under the strategy that each names. e2e/compare has more seeds.
TEST_CASE("each file of scenarios/compare shows what it says") {
  check_folder("compare", 11, 1);
}

}  // namespace rejoin::sim::scenario_files_test
