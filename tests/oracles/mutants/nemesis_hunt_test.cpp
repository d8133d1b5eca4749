// The same hostile worlds that the code survives, with a bug planted: so many of 200 seeds show it,
// by the invariant that must catch it. The floors are half of what was counted when they were
// written: a nemesis that has lost its edge falls below them.
#include <doctest/doctest.h>

#include <string>

#include "model/algo.hpp"
#include "model/mutant.hpp"
#include "model/tree_map.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::nemesis_hunt_test {
namespace {

constexpr std::uint64_t kSeeds = 200;

bool breaks(const RunRecord& record, std::string_view invariant) {
  return record.verdict == Verdict::fail &&
         algo::any_of(record.violations,
                      [&](const Violation& violation) { return violation.invariant == invariant; });
}

Scenario load(const std::string& file) {
  auto scenario =
      load_scenario(REJOIN_SOURCE_DIR "/scenarios/nemesis/" + file + ".yaml", linked_vocabulary());
  REQUIRE(scenario.has_value());
  return *scenario;
}

RunRecord run_seed(const Scenario& scenario, std::uint64_t seed) {
  const auto schedule = scenario.materialise(seed);
  REQUIRE(schedule.has_value());
  return run(*schedule);
}

void check_found(const std::string& file, std::string_view bug, std::uint64_t at_least) {
  INFO(bug);
  const auto spec =
      algo::find_if(mutants(), [&](const MutantSpec& mutant) { return mutant.name == bug; });
  REQUIRE(spec != mutants().end());
  const Scenario scenario = load(file);
  REQUIRE(plant_mutant(bug));
  std::uint64_t found = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    found += breaks(run_seed(scenario, seed), spec->invariant) ? 1U : 0U;
  }
  plant_mutant("");
  CHECK(found >= at_least);
}

void check_survives(const std::string& file, std::uint64_t seeds = kSeeds) {
  const Scenario scenario = load(file);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const RunRecord record = run_seed(scenario, seed);
    INFO(file << ", seed " << seed << ": " << record.reason.says);
    CHECK(record.verdict == Verdict::pass);
  }
}

}  // namespace

TEST_CASE("a bounded nemesis over T0-T5 finds a repair that replaces newer writes") {
  check_found("t0-t5-bounded", "sync-blind-merge", 24);  // of 49
}
TEST_CASE("a bounded nemesis against consensus finds a request that is applied twice") {
  check_found("raft", "cluster-apply-twice", 50);  // of 107
}
TEST_CASE("a bounded nemesis against consensus finds votes for a candidate that is behind") {
  check_found("raft", "raft-no-log-check", 11);  // of 22
}
TEST_CASE("a bounded nemesis of long partitions finds campaigns without a pre-vote") {
  check_found("raft-stable", "raft-no-pre-vote", 20);  // of 40
}

TEST_CASE("without a bug 200 seeds of a nemesis against consensus break nothing") {
  check_survives("raft");
}
TEST_CASE("without a bug 200 seeds of long partitions depose no leader that has a majority") {
  check_survives("raft-stable");
}

TEST_CASE("every bug is found in its own scenario within its budget of seeds") {
  // Some three times what the first stretch of seeds took when the scenario was made: whoever
  // weakens the search by more than that is told.
  const TreeMap<std::string, std::uint64_t> budgets = {
      {"client-backoff-stays", 5},
      {"client-drops-reply", 3},
      {"cluster-apply-twice", 10},
      {"cluster-drained-node-returns", 10},
      {"cluster-failures-never-reset", 30},
      {"cluster-rebalance-lost", 10},
      {"delta-copy-not-saved", 5},
      {"delta-gap-ignored", 3},
      {"delta-id-survives-restart", 60},
      {"delta-position-before-data", 10},
      {"phi-echo-is-heartbeat", 5},
      {"primary-answer-without-epoch", 5},
      {"primary-buffer-ignored", 5},
      {"primary-join-by-watermark", 140},
      {"primary-last-replica-standing", 5},
      {"primary-no-epochs", 5},
      {"primary-stale-in-sync-request", 30},
      {"primary-truncate-to-watermark", 10},
      {"raft-commit-old-term", 15},
      {"raft-config-before-commit", 15},
      {"raft-config-overlap", 5},
      {"raft-election-backoff", 30},
      {"raft-entry-not-synced", 5},
      {"raft-follower-never-wakes", 5},
      {"raft-joint-commit-incoming", 30},
      {"raft-lease-after-transfer", 20},
      {"raft-log-never-cut", 30},
      {"raft-no-check-quorum", 3},
      {"raft-no-log-check", 90},
      {"raft-no-pre-vote", 35},
      {"raft-no-resend", 10},
      {"raft-quiesce-lagging", 10},
      {"raft-read-before-commit", 150},
      {"raft-read-unconfirmed", 150},
      {"raft-restless", 5},
      {"raft-retry-applied-twice", 5},
      {"raft-snapshot-behind", 20},
      {"raft-snapshot-never-resumes", 30},
      {"raft-torn-tail-corrupt", 5},
      {"raft-transfer-never-ends", 30},
      {"raft-vote-not-synced", 10},
      {"rebalance-no-fence", 55},
      {"rebalance-old-quorum", 10},
      {"rebalance-one-source", 25},
      {"store-clock-not-restored", 30},
      {"store-drops-write", 3},
      {"store-keeps-value", 1},
      {"store-one-snapshot", 30},
      {"swim-no-reconnect", 50},
      {"swim-no-refutation", 10},
      {"swim-stale-alive", 20},
      {"sync-blind-hook", 5},
      {"sync-blind-merge", 10},
      {"sync-equal-keys-fetched", 5},
      {"sync-hint-not-durable", 10},
      {"sync-no-tombstones", 5},
      {"sync-repair-before-delete", 30},
      {"sync-repair-not-awaited", 20},
      {"sync-repair-skips-deletes", 20},
      {"sync-stale-tree", 8},
      {"sync-tombstone-early", 6},
      {"versions-actor-explosion", 1},
      {"versions-counter-restarts", 6},
      {"versions-dot-not-synced", 27},
      {"versions-hlc-not-merged", 8},
      {"versions-life-reused", 5},
      {"versions-sibling-explosion", 3},
      {"wire-eager", 20},
  };
  for (const MutantSpec& bug : mutants()) {
    CAPTURE(bug.name);
    const auto budget = budgets.find(std::string(bug.name));
    REQUIRE(budget != budgets.end());
    const auto scenario =
        load_scenario(REJOIN_SOURCE_DIR "/" + std::string(bug.scenario), linked_vocabulary());
    REQUIRE(scenario.has_value());
    REQUIRE(plant_mutant(bug.name));
    std::uint64_t seed = 1;
    while (seed <= budget->second && !breaks(run_seed(*scenario, seed), bug.invariant)) ++seed;
    plant_mutant("");
    MESSAGE(bug.name << ": " << seed << " seeds");
    CHECK(seed <= budget->second);
  }
}

TEST_CASE("without a bug, delta-log, range and rateless-iblt survive their nemeses") {
  for (const char* const file :
       {"delta-gaps", "delta-histories", "delta-positions", "sync-ranges", "sync-symbols"}) {
    check_survives(file, 100);
  }
}

TEST_CASE("without a bug the scenarios that are made for one break nothing") {
  for (const char* const file :
       {"raft-votes",        "raft-terms",     "raft-changes",    "raft-deaf",
        "raft-partial",      "raft-snapshots", "rebalances",      "store-values",
        "sync-hooks",        "sync-deletes",   "sync-hints",      "sync-reads",
        "sync-tombstones",   "sync-trees",     "versions-actors", "versions-clocks",
        "versions-counters", "versions-dots",  "versions-lives",  "versions-siblings",
        "phi-accrual",       "staged-moves",   "staged-reads",    "swim",
        "swim-evictions",    "raft-power"}) {
    check_survives(file, 100);
  }
}

TEST_CASE("without a bug the scenarios of Raft groups break nothing") {
  for (const char* const file :
       {"groups", "groups-idle", "groups-last-entries", "groups-registers", "groups-transfers"}) {
    check_survives(file, 100);
  }
}

TEST_CASE("without a bug the scenarios of decisions, availability and growth break nothing") {
  for (const char* const file : {"groups-broken-snapshot", "groups-dead-successor", "groups-joint",
                                 "groups-late-majority", "groups-long-outage", "light-loss",
                                 "primary-admissions", "store-restarts", "sync-collections"}) {
    check_survives(file, 20);
  }
}

TEST_CASE("without a bug the scenarios of waste and lasting harm break nothing") {
  for (const char* const file :
       {"client-backoff", "delta-copies", "primary-copies", "sync-leaves", "sync-read-deletes"}) {
    check_survives(file, 20);
  }
}

}  // namespace rejoin::sim::nemesis_hunt_test
