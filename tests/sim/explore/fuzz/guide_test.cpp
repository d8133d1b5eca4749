// Guided search: mutants stay within their nemesis, repeat their parents, hit what they aim at, and
// depend neither on the workers nor on chunks.
#include "sim/explore/fuzz/guide.hpp"
#include "model/algo.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>

#include "model/wire.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/wording.hpp"
#include "sim/explore/fuzz/fuzz.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"

namespace rejoin::sim::guide_test {
namespace {

Scenario scenario_of(const std::string& text) {
  auto scenario = read_scenario("t.yaml", "format: 1\n" + text, linked_vocabulary());
  if (!scenario) FAIL(to_text(scenario.error().front()));
  return *std::move(scenario);
}

Scenario all_faults(const std::string& mode) {
  return scenario_of(
      "cluster: { nodes: 5, replication: 5 }\ntimeline: [{ label: end, at: 70s }]\n"
      "nemesis: { swarm: false, from: 5s, until: 60s, mode: " +
      mode + " }\n");
}

const std::string kSmall = R"(cluster: { nodes: 3, partitions: 1 }
timeline: [{ label: load, at: 500ms, write: { keys: key-1..key-6, every: 400ms } }]
nemesis:
  from: 500ms
  until: 3s
  mode: outages
  faults: { crash: { every: 100ms..1s, for: 200ms..400ms, target: random } }
limits: { settle-quiet: 1s }
check: [raft-election-safety]
)";

MonotonicTime time_of(const Step& step) {
  return std::get<trigger::At>(step.trigger).time;
}

// Each mutant is the parent of the next. Half of the aims ignore their window, as no guide does.
template <class Check>
void for_wild_mutants(const Scenario& scenario, Check check) {
  DrawKey key;
  const auto roll = [&key] {
    ++key.attempt;
    return draw(key);
  };
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    Variation variation = Variation::of_seed(seed);
    variation.bias = seed % 2 * roll();
    for (int generation = 0; generation < 6; ++generation) {
      std::vector<StrikeWindow> windows;
      const Schedule schedule = scenario.vary(variation, &windows).value();
      CHECK(check_schedule(schedule).empty());
      check(schedule);
      const DurationRange anywhen{0s, time_of(schedule.timeline.back()).time_since_epoch()};
      for (const StrikeWindow& window : windows) {
        const MonotonicTime at =
            roll() % 2 == 0 ? window.from : MonotonicTime(uniform(roll(), anywhen));
        const NodeId node(static_cast<std::uint32_t>(roll() % 7));
        if (roll() % 3 == 0) variation.aims.push_back({window.strike, at, node});
      }
      variation.redraws.push_back(
          {MonotonicTime(uniform(roll(), anywhen)), roll(), roll() % 2 == 0});
    }
  }
}

// Also checks that every fault lies between `from` and `until`.
TreeSet<NodeId> who_loses_disks(const Schedule& schedule) {
  TreeSet<NodeId> out;
  for (const Step& step : schedule.timeline) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr) continue;
    const FaultSpec& fault = *Faults::find(inject->fault);
    CHECK(time_of(step) >= MonotonicTime(5s));
    CHECK(inject->lasts.has_value() == fault.ends);
    if (inject->lasts) CHECK(time_of(step) + *inject->lasts <= MonotonicTime(60s));
    const auto destroys = fault.nemesis.destroys;
    if (!(destroys != nullptr ? destroys(inject->params) : fault.destroys)) continue;
    out.merge(nodes_hit(inject->params.all().find("target")->second, schedule).nodes);
  }
  return out;
}

std::size_t away_at(const Schedule& schedule, MonotonicTime at) {
  NodesHit away;
  for (const Step& step : schedule.timeline) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    if (inject == nullptr || time_of(step) > at) continue;
    if (time_of(step) + inject->lasts.value_or(1ns) <= at) continue;
    const NemesisSpec& spec = Faults::find(inject->fault)->nemesis;
    if (spec.alone) ++away.roving;
    if (spec.alone || spec.out.empty()) continue;
    NodesHit hit = nodes_hit(inject->params.all().find(spec.out)->second, schedule);
    away.nodes.merge(hit.nodes);
    away.roving += hit.roving;
  }
  return away.nodes.size() + away.roving;
}

std::string steps_before(Schedule schedule, MonotonicTime at) {
  algo::erase_if(schedule.timeline, [at](const Step& step) { return time_of(step) >= at; });
  return to_yaml(schedule);
}

std::vector<Trial> trials_of(const Work& work, SeedRange seeds, Guide guide, std::uint32_t jobs) {
  struct Keep final : CampaignListener {
    bool on_trial(const Trial& trial) override {
      trials.push_back(trial);
      return true;
    }
    std::vector<Trial> trials;
  } keep;
  Workers workers({.count = jobs}, work);
  CHECK(run_campaign(seeds, workers, keep, guide) == CampaignEnd::all_seeds);
  return keep.trials;
}

Trial guided_run(const Scenario& scenario, std::uint64_t seed, const Bytes& variation = {}) {
  return decode<Trial>(trial_work(scenario, {})(task_of_guided(seed, variation))).value();
}

bool is_mutant(const Trial& trial) {
  return !trial.variation.empty();
}

}  // namespace

TEST_CASE("bounded mutants leave a majority in action, and cost at most one node its disk") {
  std::size_t most_away = 0;
  std::size_t most_losers = 0;
  for_wild_mutants(all_faults("bounded"), [&](const Schedule& schedule) {
    most_losers = std::max(most_losers, who_loses_disks(schedule).size());
    for (const Step& step : schedule.timeline) {
      most_away = std::max(most_away, away_at(schedule, time_of(step)));
    }
  });
  CHECK(most_away == 2);
  CHECK(most_losers == 1);
}

TEST_CASE("mutants of outages end every fault and destroy no disk") {
  for_wild_mutants(all_faults("outages"),
                   [](const Schedule& schedule) { CHECK(who_loses_disks(schedule).empty()); });
}

TEST_CASE("mutants keep the file's `every` and `for`") {
  for_wild_mutants(scenario_of(kSmall), [](const Schedule& schedule) {
    MonotonicTime ended(500ms);
    for (const Step& step : schedule.timeline) {
      const auto* const inject = std::get_if<action::Inject>(&step.action);
      if (inject == nullptr) continue;
      CHECK((time_of(step) - ended >= 100ms && time_of(step) - ended <= 1s));
      CHECK((*inject->lasts >= 200ms && *inject->lasts <= 400ms));
      ended = time_of(step) + *inject->lasts;
    }
  });
}

TEST_CASE("a redraw changes steps after its time and none before") {
  const Scenario scenario = all_faults("bounded");
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    Variation variation = Variation::of_seed(seed);
    for (const Duration time : {20s, 35s, 12s}) {
      const MonotonicTime from(time);
      const Schedule parent = scenario.vary(variation).value();
      variation.redraws.push_back({from, mix(seed, variation.redraws.size()), seed % 2 == 0});
      const Schedule child = scenario.vary(variation).value();
      CHECK(steps_before(child, from) == steps_before(parent, from));
      CHECK(to_yaml(child) != to_yaml(parent));
    }
  }
}

TEST_CASE("an aimed crash hits its node within a microsecond of what depended on it") {
  const Scenario scenario = scenario_of(kSmall);
  std::size_t after_writes = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const Trial parent = guided_run(scenario, seed);
    for (const StrikeAim& aim : parent.leads.aims) {
      if (aim.at > MonotonicTime(2800ms)) continue;  // too late for the shortest strike
      Variation variation = Variation::of_seed(seed);
      variation.aims = {aim};
      const Schedule child = scenario.vary(variation).value();
      const auto step =
          algo::find_if(child.timeline, [&](const Step& each) { return time_of(each) == aim.at; });
      REQUIRE(step != child.timeline.end());
      const Params& params = std::get<action::Inject>(step->action).params;
      CHECK(nodes_hit(params.all().find("target")->second, child).nodes == TreeSet{aim.node});
      CHECK(steps_before(child, aim.at) == steps_before(*scenario.materialise(seed), aim.at));
      // The clients' history is the judge: the watch has no part in it.
      const RunRecord record = run(child);
      for (const Operation& write : record.history) {
        if (write.returned < aim.at && write.returned >= aim.at - 1us) ++after_writes;
      }
    }
  }
  CHECK(after_writes >= 10);
}

TEST_CASE("guided runs depend neither on the workers nor on chunks of whole blocks" *
          doctest::test_suite("extended")) {
  const Work work = trial_work(scenario_of(kSmall), {});
  const std::vector<Trial> whole = trials_of(work, {7, 1'046}, Guide::coverage, 5);
  std::vector<Trial> chunks = trials_of(work, {7, 1'006}, Guide::whole_blocks, 1);
  for (const Trial& each : trials_of(work, {1'007, 1'046}, Guide::coverage, 2))
    chunks.push_back(each);
  CHECK(whole == chunks);
  CampaignRecord record;
  TreeSet<std::string> digests;
  for (std::size_t i = 0; i < whole.size(); ++i) {
    CHECK(whole[i].seed == 7 + i);
    tally_guidance(whole[i], record);
    digests.insert(whole[i].digest);
  }
  CHECK(record.mutations.size() == 3);
  CHECK(digests.size() > 950);  // few mutants are wasted on repeating a run
  CHECK(trials_of(work, {1, 20}, Guide::whole_blocks, 1) ==
        trials_of(work, {1, 20}, Guide::random, 1));
  CHECK(trials_of(work, {~0ULL - 9, ~0ULL}, Guide::coverage, 2).size() == 10);
}

TEST_CASE("a run is repeated from its seed and its variation") {
  const Scenario scenario = scenario_of(kSmall);
  const Work work = trial_work(scenario, {});
  const std::vector<Trial> trials = trials_of(work, {1, 60}, Guide::coverage, 1);
  CHECK(algo::count_if(trials, is_mutant) > 30);
  Workers workers({}, work);
  for (const Trial& trial : trials) {
    const std::string file = to_yaml(drawn(workers, trial.seed, trial.variation).value());
    const Scenario saved = read_scenario("t.yaml", file, linked_vocabulary()).value();
    CHECK(to_hex(run(*saved.materialise(saved.seed())).digest) == trial.digest);
    if (!is_mutant(trial)) CHECK(file == to_yaml(*scenario.materialise(trial.seed)));
  }
  CHECK_FALSE(drawn(workers, 1, Bytes{0xff}).has_value());
}

TEST_CASE("a mutant that kills its worker is saved, and its seed is not offered as a replay") {
  const Scenario scenario = scenario_of(kSmall);
  const Work work = trial_work(scenario, {});
  const Trial mutant = trials_of(work, {1, 5}, Guide::coverage, 1).back();
  REQUIRE(is_mutant(mutant));
  std::string folder = std::filesystem::temp_directory_path() / "rejoin-guide-XXXXXX";
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  FuzzOptions options{.seeds = {1, 12}, .guide = Guide::coverage, .shrinks = false, .version = "0"};
  options.reproduce_seed = [](std::uint64_t) { return "--seed"; };
  options.work = [&](ByteView task) {
    if (std::ranges::equal(task, task_of_guided(5, mutant.variation))) std::_Exit(9);
    return work(task);
  };
  auto place = FuzzPlace::open(folder);
  const CampaignRecord record = fuzz(scenario, linked_vocabulary(), *place, options).record;
  CHECK(record.ran == 12);
  REQUIRE(record.groups.size() == 1);
  CHECK(record.groups[0].mutant);
  CHECK(record.groups[0].reproduce.empty());
  CHECK_FALSE(record.mutations.empty());
  const Scenario saved = load_scenario(record.groups[0].saved, linked_vocabulary()).value();
  CHECK(to_hex(run(*saved.materialise(saved.seed())).digest) == mutant.digest);
  std::filesystem::remove_all(folder);
}

TEST_CASE("the guide prefers the run with rare features as a parent, unless it failed") {
  const auto children_of_second = [](bool rare, bool fails) {
    CoverageGuide guide(1);
    int children = 0;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      Trial trial;
      trial.seed = seed;
      trial.variation = guide.plan().variation;
      trial.leads.features = {1};
      if (seed == 2 && rare) trial.leads.features = {1, 2, 3};
      if (seed == 2 && fails) trial.signatures.emplace_back();
      if (is_mutant(trial) && decode<Variation>(trial.variation)->swarms.front() == 2) ++children;
      guide.tell(trial);
    }
    return children;
  };
  CHECK(children_of_second(true, false) > 130);
  CHECK(children_of_second(true, true) == 0);
  CHECK(children_of_second(false, false) == 0);
}

TEST_CASE("a strike counts for the phases of its victim, and the report says what was never hit") {
  const Scenario scenario = scenario_of(R"(timeline:
  - { label: a, at: 3s, pause: follower, for: 20ms }
  - { label: b, at: 4s, crash: leader }
  - { label: c, at: 4001ms, isolate: node-1, for: 20ms }
)");
  CampaignRecord record;
  tally_guidance(run_trial(*scenario.materialise(1), {}), record);
  record.injected["pause"] = 1;
  CHECK(record.struck_in.at("crash") ==
        TreeMap<std::string, std::uint64_t>{{"consensus: leading", 1}});
  TreeMap<std::string, std::vector<std::string>> never;
  for (const auto& row : reports::campaign_report::phase_rows(record)) never[row.phase] = row.never;
  CHECK(never.at("consensus: leading") == std::vector<std::string>{"isolate", "pause"});
  CHECK(never.at("consensus: no leader") == std::vector<std::string>{"crash", "pause"});
  CHECK_FALSE(never.contains("hints: just stored"));
  CHECK(reports::campaign_text(record, {}).find("isolate, pause") != std::string::npos);
  CHECK(reports::campaign_json({record}).find("\"consensus: no leader\": [") != std::string::npos);
}

TEST_CASE("a system of others has phases, features and aims, and watching changes no digest" *
          doctest::test_suite("extended")) {
  const Scenario scenario =
      load_scenario(REJOIN_SOURCE_DIR "/scenarios/systems/raft-python/raft.yaml",
                    linked_vocabulary(), {{"nemesis.swarm", "false"}})
          .value();
  const Trial trial = guided_run(scenario, 1);
  CHECK(trial.digest == to_hex(run(*scenario.materialise(1)).digest));
  CHECK(trial.leads.features.size() > 50);
  CHECK_FALSE(trial.leads.aims.empty());
  CampaignRecord record;
  tally_guidance(trial, record);
  for (const char* phase :
       {"consensus: leading", "disk: sync under way", "client: just acknowledged"}) {
    CHECK(record.phases_entered.contains(phase));
  }
}

TEST_CASE("coverage is the default only for the built-in node under a nemesis with swarms") {
  CHECK(default_guide(scenario_of(kSmall), "") == Guide::whole_blocks);
  CHECK(default_guide(scenario_of(kSmall), "redis-server") == Guide::random);
  CHECK(default_guide(all_faults("bounded"), "") == Guide::random);
  CHECK(default_guide(scenario_of("timeline: [{ write: key-1 }]\n"), "") == Guide::random);
}

TEST_CASE("guided search finds nothing in sound compositions" * doctest::test_suite("extended")) {
  for (const std::string file : {"partition-rejoin", "outages"}) {
    const Scenario scenario =
        load_scenario(REJOIN_SOURCE_DIR "/scenarios/fuzz/" + file + ".yaml", linked_vocabulary())
            .value();
    const Work work = trial_work(scenario, {.expectations = false});
    for (const Trial& trial : trials_of(work, {1, 80}, Guide::coverage, 2)) {
      CHECK_MESSAGE(!trial.failed(), file, " ", trial.seed, ": ", trial.says);
    }
  }
}

}  // namespace rejoin::sim::guide_test
