// Relations that hold for every preset, under random faults.
#include "model/tree_map.hpp"
#include "sim/explore/compare/compare.hpp"
#include "sim/explore/trial.hpp"
#include "tests/oracles/metamorphic/relations.hpp"

namespace rejoin::sim::metamorphic::presets_test {

namespace {

const std::string kSurvive = "acknowledged-writes-survive";
const std::string kSearch = R"(
cluster: { nodes: 3, partitions: 2, clients: 2 }
timeline:
  - { label: load, workload: { keys: key-1..key-30, for: 12s, clients: 2, think: 200ms } }
nemesis:
  mode: outages
  swarm: false
  from: 1s
  until: 14s
  faults:
    crash: { every: 2s..6s, for: 1s..3s, target: { pick: [random, nodes] } }
    isolate: { every: 2s..6s, for: 1s..5s }
check: [acknowledged-writes-survive]
)";

template <class Visit>
void for_each_schedule(const Visit& visit) {
  for (const Vocabulary::Preset& preset : registries().presets) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
      CAPTURE(preset.name);
      CAPTURE(seed);
      const Schedule schedule = schedule_from(kSearch, {{"sync", preset.name}}, seed);
      visit(schedule, run(schedule));
    }
  }
}

std::string settings_of(const std::string& text, const std::vector<Override>& changes = {}) {
  Schedule schedule = schedule_from(text, changes);
  schedule.about.clear();
  return to_yaml(schedule);
}

TreeSet<Key> keys_lost_in(const RunRecord& record) {
  TreeSet<Key> keys;
  for (const Violation& each : record.violations) {
    if (each.invariant == kSurvive) keys.insert(each.key);
  }
  return keys;
}

}  // namespace

TEST_CASE("a preset is the same in the file, by flag, over another preset and written out") {
  const std::string base = "timeline: [{ write: key-1 }]\n";
  for (const Vocabulary::Preset& preset : registries().presets) {
    CAPTURE(preset.name);
    const std::string file = base + "sync: " + preset.name + "\n";
    const Override flag{"sync", preset.name};
    const std::string expected = settings_of(file);
    CHECK(settings_of(base, {flag}) == expected);
    CHECK(settings_of(base + preset.settings) == expected);
    CHECK(settings_of(scenario_from(base, {flag}).resolved(true)) == expected);
    CHECK(settings_of(file, {{"sync", "none"}}) == settings_of(base));
    for (const Vocabulary::Preset& other : registries().presets) {
      CHECK(settings_of(base + "sync: " + other.name, {flag}) == expected);
      CHECK(settings_of(base, {{"sync", other.name}, flag}) == expected);
    }
    for (const Override& set :
         {Override{"versions", "hlc"}, Override{"membership", "{ detector: { swim: {} } }"}}) {
      const std::string changed = settings_of(file + set.path + ": " + set.value);
      CHECK(settings_of(base, {flag, set}) == changed);
      CHECK(settings_of(base, {set, flag}) == changed);
    }
  }
}

TEST_CASE("a seed is the same under run, fuzz and compare, and from its saved schedule") {
  for_each_schedule([](const Schedule& schedule, const RunRecord& record) {
    const Trial trial = run_trial(schedule, {});
    CHECK(trial.says == record.reason.says);
    CHECK(trial.digest == to_hex(record.digest));
    CHECK(trial.scope == record.scope);
    const ComparedRun compared = compared_run(schedule, {.costs = true});
    CHECK(compared.says == record.reason.says);
    for (const auto& metric : record.metrics)
      CHECK(compared.metrics.at(metric.first) == metric.second);
    const RunRecord saved =
        run(schedule_from(to_short_yaml(schedule, registries()), {}, schedule.seed));
    CHECK(outcome_of(saved) == outcome_of(record));
    CHECK(saved.digest == record.digest);
  });
}

TEST_CASE("a longer recovery phase only resolves UNKNOWN") {
  std::size_t resolved = 0;
  for_each_schedule([&](Schedule schedule, const RunRecord& record) {
    CHECK(record.verdict != Verdict::unknown);
    for (const Duration settle : std::initializer_list<Duration>{0s, 50ms, 3s, 5min}) {
      CAPTURE(settle.count());
      schedule.limits.settle = settle;
      const RunRecord other = run(schedule, {.verdict_only = true});
      if (other.verdict == Verdict::unknown) {
        ++resolved;
      } else {
        CHECK_MESSAGE(other.verdict == record.verdict, other.reason.says);
      }
    }
  });
  CHECK(resolved > 0);
}

TEST_CASE("appended writes and deletes hide no loss, and dropping its check only uncovers it") {
  std::size_t losses = 0;
  for_each_schedule([&](Schedule schedule, const RunRecord& record) {
    const TreeSet<Key> lost = keys_lost_in(record);
    CHECK(record.metrics.at("lost_writes") == std::ssize(lost));
    if (lost.empty()) return;
    ++losses;
    for (const std::string kind : {"write", "delete"}) {
      Schedule longer = schedule;
      longer.timeline.push_back(
          schedule_from("timeline: [write: key-1..key-30, { " + kind + ": key-1..key-30 }]")
              .timeline.back());
      longer.timeline.back().trigger = trigger::At{record.virtual_end};
      CHECK(std::ranges::includes(keys_lost_in(run(longer)), lost));
    }
    schedule.check.clear();
    RunRecord unchecked = run(schedule);
    CHECK(unchecked.digest == record.digest);
    CHECK(unchecked.scope.withdrawn.contains(kSurvive));
    CHECK(unchecked.scope.uncovered["lost_writes"].count == lost.size());
  });
  CHECK(losses > 3);
}

TEST_CASE("a step that harms no node withdraws no guarantee") {
  const std::string base =
      "cluster: { nodes: 4, initial-members: 3, partitions: 2 }\ntimeline:\n  - { at: 1s, write: "
      "key-1..key-5 }\n";
  for (const Vocabulary::Preset& preset : registries().presets) {
    CAPTURE(preset.name);
    const auto guarantees = [&](const std::string& text) {
      return join(run(schedule_from(text, {{"sync", preset.name}})).guarantees);
    };
    const std::string expected = guarantees(base);
    for (const std::string step :
         {"join: node-4", "crash: node-4", "restart: { target: node-1, wipe: true, if-down: true }",
          "misdirected-read: nodes", "crash-at: { target: node-1, nth: 1000000 }",
          "torn-write: nodes"}) {
      CHECK_MESSAGE(guarantees(base + "  - " + step) == expected, step);
    }
  }
}

TEST_CASE("the wording of a fact is not in the digest, but its code and a program's text are") {
  const auto facts = [](const std::string& words) {
    return std::vector<Fact>{fact::FaultInjected{"crash", words},
                             fact::ProcessHalted{words},
                             fact::MessageRejected{words},
                             fact::RebalanceRefused{words},
                             fact::NodeReady{false, words},
                             fact::StorageCorrupt{"log", 1, words},
                             fact::RepairFailed{PartitionId(1), words},
                             fact::ReplayMayDiffer{words},
                             fact::Logged{words, logged::Remark{}},
                             fact::Logged{words, logged::ReplyRejected{{}, {}, words}},
                             fact::Warned{"code", words},
                             fact::ProgramFailed{words, "code", {{"ending", words}}}};
  };
  CHECK(std::ranges::equal(facts("a"), facts("b"), [](const Fact& a, const Fact& b) {
    return encode_fact(a) == encode_fact(b);
  }));
  CHECK(encode_fact(fact::Logged{"a"}) != encode_fact(fact::Logged{"b"}));
  CHECK(encode_fact(fact::ProgramFailed{"", "a"}) != encode_fact(fact::ProgramFailed{"", "b"}));
}

}  // namespace rejoin::sim::metamorphic::presets_test
