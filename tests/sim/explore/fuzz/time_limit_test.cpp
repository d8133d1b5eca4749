// The runs of these tests never end, so a search that ends at all has kept its time limit.
#include "sim/explore/time_limit.hpp"
#include "model/algo.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>

#include "model/wire.hpp"
#include "sim/explore/fuzz/fuzz.hpp"
#include "sim/run/vocabulary.hpp"
#include "tests/support/process.hpp"

namespace rejoin::sim::time_limit_test {
namespace {

// Its workers answer only the tasks that a test has prepared, at once, and wait for ever in others.
struct StuckSearch {
  Vocabulary vocabulary = linked_vocabulary();
  Scenario scenario = load_scenario(REJOIN_SOURCE_DIR "/scenarios/fuzz/partition-rejoin.yaml",
                                    vocabulary, {{.path = "sync", .value = "none"}})
                          .value();
  test::Scratch scratch;
  TreeMap<Bytes, Bytes> replies;
  FuzzOptions options{.seeds = {1, 3}, .time_max = std::chrono::seconds(1), .file = "stuck.yaml"};

  void let_pass(std::uint64_t seed) {
    Trial trial;
    trial.seed = seed;
    trial.verdict = Verdict::pass;
    replies[task_of_seed(seed)] = encode(trial);
  }
  void let_fail(std::uint64_t seed) {
    for (const Bytes& task : {task_of_seed(seed), task_of_draw(seed)})
      replies[task] = trial_work(scenario, options.run)(task);
    REQUIRE(decode<Trial>(replies[task_of_seed(seed)]).value().failed());
  }

  [[nodiscard]] FuzzPlace place() const { return FuzzPlace::open(scratch.path("found")).value(); }

  CampaignRecord run() {
    options.work = [this](ByteView task) {
      const auto reply = replies.find(Bytes(task.begin(), task.end()));
      while (reply == replies.end()) ::pause();
      return reply->second;
    };
    FuzzPlace folder = place();
    FuzzResult result = fuzz(scenario, vocabulary, folder, options);
    CHECK_FALSE(result.failure);
    CHECK(result.record.stopped == kTimeLimitReached);
    return std::move(result.record);
  }
};

bool has_warning(const CampaignRecord& record, std::string_view start) {
  return algo::any_of(record.warnings,
                      [start](const std::string& each) { return each.starts_with(start); });
}

}  // namespace

TEST_CASE("a phase without a time limit never ends") {
  const TimeLimit none;
  CHECK_FALSE(none.is_over(-std::chrono::hours(1)));
  CHECK_FALSE(none.for_shrinking().left());
}

TEST_CASE("a seed that the time limit cuts short has no result, and is not run again later") {
  StuckSearch search;
  search.options.time_max = std::chrono::milliseconds(100);
  const CampaignRecord record = search.run();
  CHECK(record.ran + record.failed + record.unknown == 0);
  CHECK(record.groups.empty());
  CHECK(verdict_of(record) == "unknown");
  CHECK(search.place().journal.unfinished(search.options.file).empty());
}

TEST_CASE("the wait for a seed that may hang has a bound, and the report names that seed" *
          doctest::test_suite("extended")) {
  StuckSearch search;
  search.let_pass(1);
  search.options.time_max = std::chrono::seconds(2);
  search.options.hang_wait = std::chrono::seconds(1);
  const CampaignRecord record = search.run();
  CHECK(record.ran == 1);
  CHECK(record.failed + record.unknown == 0);
  CHECK(verdict_of(record) == "unknown");
  CHECK(why_inconclusive(record) == "seed 2 may hang");
  CHECK(has_warning(record, "seed 2 was far slower than the others"));
}

TEST_CASE("a search whose time ends between its checkup and its first seed does not pass") {
  StuckSearch search;
  const std::string file = search.scratch.write("checkup.yaml", R"(format: 1
sync: rejoin-sync
nemesis: { tolerates: [kills] }
check: [replicas-converge]
timeline: [{ write: key-1 }]
incidents:
  idle: { checkup: true, timeline: [{ write: key-1 }, { after: 1s, crash: node-3, for: 1s }] }
)");
  search.scenario = load_scenario(file, search.vocabulary).value();
  search.options.runs_checkup = true;
  const Bytes task = task_of_incident(search.scenario.checkup().at(0).variation);
  search.replies[task] = trial_work(search.scenario, search.options.run)(task);
  const CampaignRecord record = search.run();
  CHECK(record.checkup.count(CheckupResult::Outcome::pass) == 1);
  CHECK(verdict_of(record) == "unknown");
  CHECK(why_inconclusive(record).starts_with("the time limit ended before any seed did"));
}

TEST_CASE("a failure behind an endless seed is saved, although none of its later runs ends" *
          doctest::test_suite("extended")) {
  StuckSearch search;
  search.let_fail(2);
  search.options.jobs = 2;
  search.options.explains = true;
  search.options.reseeds = 3;
  const CampaignRecord found = search.run();
  CHECK(verdict_of(found) == "fail");
  CHECK(found.ran == 1);
  CHECK(found.failing == std::vector<std::uint64_t>{2});
  REQUIRE_FALSE(found.groups.empty());
  CHECK(found.groups[0].saved.ends_with("/schedule.yaml"));
  CHECK(found.groups[0].shrunk_to == "not shrunk: reached the time limit");
  CHECK(has_warning(found, "the time limit ended before every failure had its cause"));

  search.let_pass(1);
  search.options.time_max = std::chrono::milliseconds(100);
  const CampaignRecord replayed = search.run();
  REQUIRE_FALSE(replayed.replayed.empty());
  CHECK(replayed.replayed[0].outcome == ReplayedFailure::Outcome::unknown);
  CHECK(replayed.ran == 0);
  CHECK(verdict_of(replayed) == "unknown");
}

}  // namespace rejoin::sim::time_limit_test
