// The rounds that a nemesis draws for a system without a timeline, and runs of them.
#include <doctest/doctest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "tests/sim/system/fake_scenario.hpp"

namespace rejoin::sim::fake_store::rounds_test {
namespace {

constexpr const char* kAll = "kills, splits, scale-out, scale-in, replacements";

Schedule rounds_of(const std::string& tolerates, std::uint64_t seed,
                   const std::vector<Override>& settings = {}) {
  return schedule_in(
      "extends: builtin:servers/eventual.yaml\nformat: 1\n"
      "cluster: { nodes: 5, system: { fake: { mistake: none } } }\n"
      "limits: { settle: 5s }\nnemesis: { keys: 12, tolerates: [" +
          tolerates + "] }\n",
      settings, seed);
}

const action::Inject* fault_of(const Step& step) {
  return std::get_if<action::Inject>(&step.action);
}

std::optional<MonotonicTime> start_of(const Step& step) {
  const auto* const at = std::get_if<trigger::At>(&step.trigger);
  return at == nullptr ? std::nullopt : std::optional(at->time);
}

// Zero for any other step than a crash or a partition that ends.
Duration length_of_outage(const Step& step) {
  const action::Inject* const fault = fault_of(step);
  const bool is_outage =
      fault != nullptr && (fault->fault == "crash" || fault->fault == "partition");
  return is_outage ? fault->lasts.value_or(0s) : 0s;
}

bool is_during(const Step& step, const Step& outage) {
  const auto at = start_of(step);
  const auto from = start_of(outage);
  return at && from && *from <= *at && *at < *from + length_of_outage(outage);
}

// The steps between the waits for the replicas. Those of the first round follow the first load.
std::vector<std::vector<Step>> parts_of(const Schedule& schedule) {
  std::vector<std::vector<Step>> out(1);
  for (const Step& step : schedule.timeline)
    awaits_replicas(step) ? void(out.emplace_back()) : out.back().push_back(step);
  return out;
}

// Returns the length of the longest outage of each round, in ascending order.
std::vector<Duration> outages(const std::vector<Override>& settings) {
  std::vector<Duration> out;
  for (std::uint64_t seed = 1; seed <= 16; ++seed) {
    for (const std::vector<Step>& part : parts_of(rounds_of("kills, splits", seed, settings))) {
      Duration longest{};
      for (const Step& step : part) longest = std::max(longest, length_of_outage(step));
      if (longest != 0s) out.push_back(longest);
    }
  }
  algo::stable_sort(out);
  REQUIRE(out.size() > 40);
  return out;
}

}  // namespace

TEST_CASE("the outages of rounds fall on both sides of notices-after") {
  for (const Duration notice : {Duration(3s), Duration(15s), Duration(300s)}) {
    const std::vector<Duration> all =
        outages({{"cluster.system.notices-after", rejoin::to_text(notice)}});
    const auto is_shorter = [notice](Duration each) { return notice / 10 < each && each < notice; };
    const auto is_longer = [notice](Duration each) { return each > notice; };
    CHECK(algo::count_if(all, is_shorter) > std::ssize(all) / 10);
    CHECK(algo::count_if(all, is_longer) > std::ssize(all) / 5);
  }
}

TEST_CASE("without notices-after, outages last up to two minutes, and most are short") {
  const std::vector<Duration> all = outages({});
  CHECK(all.front() < 3s);
  CHECK(all[all.size() / 2] >= 1s);
  CHECK(all[all.size() / 2] < 15s);
  CHECK(all.back() > 60s);
  CHECK(all.back() <= 120s);
}

TEST_CASE("each round has load and faults, and follows a wait for the replicas") {
  const auto is_load = [](const Step& step) {
    return std::holds_alternative<action::Operate>(step.action) ||
           std::holds_alternative<action::Workload>(step.action);
  };
  for (const char* const tolerates : {kAll, "replacements"}) {
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
      const auto parts = parts_of(rounds_of(tolerates, seed));
      REQUIRE(parts.size() == 6);
      for (std::size_t round = 1; round < parts.size(); ++round) {
        CHECK(algo::any_of(parts[round], is_load));
        CHECK(algo::count(parts[round], Step::Origin::nemesis, &Step::origin) != 0);
      }
    }
  }
}

TEST_CASE("splits have groups of any size, which both take writes") {
  TreeSet<std::size_t> sizes;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    const Schedule schedule = rounds_of("splits", seed);
    for (const Step& split : schedule.timeline) {
      if (fault_of(split) == nullptr || fault_of(split)->fault != "partition") continue;
      const Selectors group = fault_of(split)->params.get<std::vector<Selectors>>("groups").front();
      TreeSet<bool> sides;
      for (const Step& step : schedule.timeline) {
        const auto* const write = std::get_if<action::Operate>(&step.action);
        if (write != nullptr && !write->via.is_none() && is_during(step, split))
          sides.insert(algo::count(group, write->via, &Selector::node) != 0);
      }
      const auto nodes =
          static_cast<std::size_t>(algo::count(group, Selector::Kind::node, &Selector::kind));
      if (sides.size() == 2) sizes.insert(std::min(nodes, 5 - nodes));
    }
  }
  CHECK(sizes == TreeSet<std::size_t>{1, 2});
}

TEST_CASE("changes of the members are guarded, and overlap with outages") {
  Names overlapping;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const Schedule schedule = rounds_of(kAll, seed, {{"cluster.replication", "2"}});
    for (const Step& step : schedule.timeline) {
      const action::Inject* const fault = fault_of(step);
      if (fault == nullptr) continue;
      const bool wipes =
          fault->params.has("wipe") && rejoin::to_text(fault->params.all().at("wipe")) == "true";
      const std::string change = wipes ? "wipe" : fault->fault;
      if (change != "join" && change != "leave" && change != "wipe") continue;
      CHECK(fault->if_tolerated == (change != "join"));
      const auto covers_it = [&step](const Step& each) {
        return &each != &step && is_during(step, each);
      };
      if (algo::any_of(schedule.timeline, covers_it)) overlapping.insert(change);
    }
  }
  CHECK(overlapping == Names{"join", "leave", "wipe"});
}

TEST_CASE("a correct store survives every round, and a longer limit adds no waiting") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    const RunRecord record = run(rounds_of("kills, splits, replacements", seed));
    CHECK_MESSAGE(record.verdict == Verdict::pass, record.reason.says);
    CHECK(record.standstills.size() == 5);
    const Schedule patient =
        rounds_of("kills, splits, replacements", seed, {{"limits.settle", "5m"}});
    CHECK(run(patient).virtual_end == record.virtual_end);
  }
}

TEST_CASE("a run of rounds ends at the first one after which the replicas differ") {
  for (const char* const mistake : {"no-repair", "skips-deletes"}) {
    CAPTURE(mistake);
    const RunRecord record = run(rounds_of("splits", 1, {{"cluster.system.mistake", mistake}}));
    CHECK(record.verdict == Verdict::fail);
    CHECK(record.violations.front().invariant == kConverge);
    CHECK(record.standstills.size() < 5);
  }
}

}  // namespace rejoin::sim::fake_store::rounds_test
