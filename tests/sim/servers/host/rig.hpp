// Scenarios of real programs in a folder of their own.
#pragma once

#include <doctest/doctest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/skip.hpp"

namespace rejoin::sim::real {

namespace fs = std::filesystem;

// What does not let programs be traced here; empty: nothing.
[[nodiscard]] std::string why_not();

// REJOIN_SEEDS, which is a single seed here, or else 1. A test must pass with every seed.
[[nodiscard]] std::uint64_t test_seed();

// Such a test case says that it was skipped, and why.
#define SKIP_WITHOUT_TRACING                             \
  if (const std::string why = why_not(); !why.empty()) { \
    test::skip(why);                                     \
    return;                                              \
  }

class ScenarioFolder {
 public:
  explicit ScenarioFolder(const std::string& name = "real")
      : path_(fs::temp_directory_path() / ("rejoin-" + name + "-" + std::to_string(::getpid()))) {
    fs::create_directories(path_);
  }
  ~ScenarioFolder() { fs::remove_all(path_); }
  ScenarioFolder(const ScenarioFolder&) = delete;
  ScenarioFolder& operator=(const ScenarioFolder&) = delete;

  void write(const std::string& name, const std::string& text) const {
    std::ofstream(path_ / name) << text;
  }
  // `system` is what stands behind `system:`; `more` begins with a key of the file.
  [[nodiscard]] tl::expected<Schedule, std::string> schedule(const std::string& system,
                                                             const std::string& more,
                                                             int nodes = 1) const {
    const std::string text = "format: 1\ncluster: { nodes: " + std::to_string(nodes) +
                             ", system: " + system + " }\n" + more + "\n";
    const auto scenario = read_scenario((path_ / "t.yaml").string(), text, linked_vocabulary());
    if (!scenario) return tl::unexpected(scenario.error().front().message);
    return scenario->materialise(test_seed()).map_error([](const Diagnostics& all) {
      return all.front().message;
    });
  }
  [[nodiscard]] RunRecord run(const std::string& system, const std::string& more, int nodes = 1,
                              TraceSink* trace = nullptr) const {
    const auto found = schedule(system, more, nodes);
    REQUIRE_MESSAGE(found.has_value(), (found ? "" : found.error()));
    CHECK(complaints_about(*found).empty());
    return sim::run(*found, {.trace = trace});
  }
  [[nodiscard]] std::string path() const { return path_.string(); }

 private:
  fs::path path_;
};

// What programs write, in order.
class Written final : public TraceSink {
 public:
  std::vector<std::string> lines;
  void on_event(const TraceEvent& /*event*/) override {}
  void on_fact(MonotonicTime /*at*/, std::uint64_t /*event*/, const FactSource& /*source*/,
               const Fact& fact) override {
    if (const auto* const logged = std::get_if<fact::Logged>(&fact)) lines.push_back(logged->text);
  }
  void on_send(MonotonicTime /*at*/, std::uint64_t /*event*/, Address /*from*/, Address /*to*/,
               ByteView /*frame*/, const Tag& /*tag*/) override {}
  void on_drop(MonotonicTime /*at*/, std::uint64_t /*event*/, Address /*from*/, Address /*to*/,
               const Tag& /*tag*/, DropReason /*reason*/) override {}
};

// What `programs-behave` says; empty: nothing.
[[nodiscard]] std::string failure_of(const RunRecord& record);

}  // namespace rejoin::sim::real
