// The runs that shrinking makes and saves. Nothing is simulated: the workers answer by the words in
// their tasks, and list those tasks in a file.
#include <doctest/doctest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"
#include "sim/explore/shrink/candidate_runs.hpp"
#include "sim/explore/shrink/lighter.hpp"
#include "sim/explore/shrink/shrink.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/process.hpp"

namespace rejoin::sim::frugal_test {
namespace {

const Vocabulary& words() {
  static const Vocabulary all = linked_vocabulary();
  return all;
}

const Signature kLost{.what = "acknowledged-writes-survive", .role = {}, .shape = {}};
constexpr const char* kProgram =
    "cluster: { system: { program: /bin/true, read: 'GET :1/{key}', write: 'PUT :1/{key} {value}' "
    "} }\n";
constexpr const char* kTimeline = R"(timeline:
  - { label: early-write, at: 1s, write: key-1..key-3 }
  - { label: needed-write, at: 20s, write: key-4 }
  - { label: other-crash, at: 30s, crash: node-1, for: 5s }
  - { label: needed-crash, at: 40s, crash: node-2, for: 30s }
  - { label: last, at: 50s, read: key-1..key-4 }
check: [acknowledged-writes-survive, no-stale-read]
)";

Schedule schedule_from(const std::string& yaml) {
  const auto scenario = read_scenario("t.yaml", "format: 1\n" + yaml, words());
  REQUIRE(scenario.has_value());
  return scenario->materialise(1).value();
}

bool mentions(ByteView task, std::string_view word) {
  return !std::ranges::search(task, as_bytes(word)).empty();
}

class FakeRuns {
 public:
  // A run fails if it has both needed steps. `amend` may change its trial, or never return.
  [[nodiscard]] Work work(std::function<void(ByteView, Trial&)> amend = {}) const {
    return [file = scratch_.path("runs"), amend = std::move(amend)](ByteView task) {
      std::ofstream(file, std::ios::app)
          << hash64(task) << (mentions(task, "no-stale-read") ? " heavy\n" : "\n");
      Trial trial;
      trial.digest = "same";
      if (mentions(task, "needed-write") && mentions(task, "needed-crash")) {
        trial.signatures = {kLost};
        trial.broke = {"it has both steps"};
      }
      if (amend) amend(task, trial);
      return Bytes(encode(trial));
    };
  }
  [[nodiscard]] std::vector<std::string> made() const {
    std::ifstream file(scratch_.path("runs"));
    std::vector<std::string> out;
    for (std::string line; std::getline(file, line);) out.push_back(line);
    return out;
  }
  // The run does not end. Its process is waiting once `is_stuck` is true.
  void get_stuck() const {
    scratch_.write("stuck", "");
    while (true) pause();
  }
  [[nodiscard]] bool is_stuck() const { return std::filesystem::exists(scratch_.path("stuck")); }
  void forget_stuck() const { std::filesystem::remove(scratch_.path("stuck")); }

 private:
  test::Scratch scratch_;
};

std::vector<std::string> labels_of(const Schedule& schedule) {
  std::vector<std::string> out;
  for (const Step& step : schedule.timeline) out.push_back(step.label);
  return out;
}

}  // namespace

TEST_CASE("shrink: a candidate runs once, and a confirmation is always a real run") {
  const FakeRuns fake;
  Workers workers({}, fake.work());
  CandidateRuns runs(workers, kLost, [] { return false; });
  const Schedule schedule = schedule_from(kTimeline);
  for (int n = 0; n < 3; ++n) CHECK(runs.result_of(schedule, 1'000).value().failure != nullptr);
  CHECK(fake.made().size() == 1);
  CHECK(runs.count() == 1);
  CHECK(runs.repeat(schedule, TrialDetail::verdict).has_value());
  CHECK(fake.made().size() == 2);
}

TEST_CASE("shrink: the results of inexact runs are not remembered") {
  const FakeRuns fake;
  const auto warn = [](ByteView, Trial& trial) { trial.warning_codes = {kReplayMayDiffer}; };
  Workers workers({}, fake.work(warn));
  CandidateRuns runs(workers, kLost, [] { return false; });
  const Schedule passing = schedule_from("timeline: [{ write: key-1 }]");
  for (int n = 0; n < 2; ++n) CHECK(runs.result_of(passing, 1'000).value().failure == nullptr);
  CHECK(fake.made().size() == 2);
  runs.assume_inexact();
  CHECK(runs.result_of(passing, 1'000).value().failure == nullptr);
  CHECK(fake.made().size() == 2 + kInexactAttempts);
}

TEST_CASE("shrink: a run that was cut short has no result, and is made again") {
  const FakeRuns fake;
  Workers workers({}, fake.work([&fake](ByteView, Trial&) {
    if (fake.made().size() == 1) fake.get_stuck();
  }));
  CandidateRuns runs(workers, kLost, [&fake] { return fake.is_stuck(); });
  const Schedule schedule = schedule_from(kTimeline);
  CHECK_FALSE(runs.result_of(schedule, 1'000).has_value());
  CHECK(runs.count() == 0);
  fake.forget_stuck();
  CHECK(runs.result_of(schedule, 1'000).value().failure != nullptr);
}

TEST_CASE("shrink: a stop in the middle of an endless candidate keeps the progress so far") {
  const FakeRuns fake;
  Workers workers({}, fake.work([&fake](ByteView task, Trial&) {
    if (!mentions(task, "other-crash") && !mentions(task, "early-write")) fake.get_stuck();
  }));
  const auto found = shrink(schedule_from(std::string(kProgram) + kTimeline), kLost, words(),
                            workers, {.stop = [&fake] { return fake.is_stuck(); }});
  REQUIRE(found.has_value());
  CHECK_FALSE(found->minimal);
  CHECK_FALSE(found->unstable);
  CHECK(size_of(found->schedule).faults == 1);
  CHECK(found->schedule.timeline.front().label == "early-write");
  CHECK(workers.open() == 0);
}

TEST_CASE("shrink: a program loses its other checks first, and no schedule is run twice") {
  const Schedule schedule = schedule_from(std::string(kProgram) + kTimeline);
  const FakeRuns fake;
  Workers workers({}, fake.work());
  const auto found = shrink(schedule, kLost, words(), workers);
  REQUIRE(found.has_value());
  CHECK(found->minimal);
  CHECK(labels_of(found->schedule) == std::vector<std::string>{"needed-write", "needed-crash"});
  const std::vector<std::string> made = fake.made();
  CHECK(TreeSet(made.begin(), made.end()).size() == made.size());
  CHECK(algo::count_if(made, [](auto& each) { return each.ends_with("heavy"); }) == 1);
  CHECK(made.size() < 60);

  Workers several({.count = 3}, fake.work());
  const auto again = shrink(schedule, kLost, words(), several);
  REQUIRE(again.has_value());
  CHECK(to_yaml(again->schedule) == to_yaml(found->schedule));
  CHECK(again->runs == found->runs);
}

TEST_CASE("shrink: a bound on runs gives the same result with any number of workers") {
  const FakeRuns fake;
  TreeSet<std::string> results;
  for (const std::uint32_t count : {1U, 4U}) {
    Workers workers({.count = count}, fake.work());
    const auto found = shrink(schedule_from(kTimeline), kLost, words(), workers, {.runs_max = 20});
    REQUIRE(found.has_value());
    CHECK_FALSE(found->minimal);
    results.insert(to_yaml(found->schedule) + to_text(*found));
  }
  CHECK(results.size() == 1);
}

TEST_CASE("shrink: a program that has failed only once is not shrunk") {
  const FakeRuns fake;
  Workers workers({}, fake.work([&fake](ByteView, Trial& trial) {
    if (fake.made().size() > 1) trial.signatures.clear();
  }));
  CHECK_FALSE(shrink(schedule_from(std::string(kProgram) + kTimeline), kLost, words(), workers));
}

TEST_CASE("shrink: shorter waits keep a step within its fault") {
  const Schedule schedule = with_short_waits(schedule_from(kTimeline), 2s).value();
  const auto start = [&schedule](std::size_t step) {
    return std::get<trigger::At>(schedule.timeline[step].trigger).time.time_since_epoch();
  };
  CHECK(start(0) == 1s);
  CHECK(start(3) == 9s);
  CHECK(start(4) == 11s);
  CHECK(std::get<action::Inject>(schedule.timeline[3].action).lasts == 4s);
  CHECK_FALSE(with_short_waits(schedule, 2s).has_value());
}

}  // namespace rejoin::sim::frugal_test
