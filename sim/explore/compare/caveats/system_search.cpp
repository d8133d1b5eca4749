#include "sim/explore/compare/caveats/system_search.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/listing.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/merge/incidents.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/parsed_file.hpp"

namespace rejoin::sim {

namespace system_search {
namespace {

constexpr std::string_view kSeeds = "search";
constexpr std::string_view kCheckup = "checkup/";
constexpr std::uint64_t kSeedCount = 3;
// These say how a system is tested, whereas the other keys say what is tested.
constexpr const char* kTestKeys[] = {"timeline",  "nemesis", "check",  "limits", "expect",
                                     "incidents", "checkup", "around", "seed"};

// The scenario's tree with the test of its system file, if it has one.
Tree own_test(const Scenario& scenario) {
  Tree out = scenario.tree();
  if (scenario.has_system_file()) {
    static const Vocabulary vocabulary = linked_vocabulary();
    for (const char* const key : kTestKeys) out.erase(key);
    // The scenario has read this file before.
    if (const auto file = parse_scenario(scenario.system_file(), vocabulary)) {
      for (const Entry& each : file->parts().tree.entries) {
        if (out.find(each.key) == nullptr) out.set(each.key, each.value);
      }
    }
    // A flag may have changed the time to recover, which the scenario has from this file.
    const Tree* const limits = scenario.tree().find("limits");
    if (limits != nullptr && limits->find("settle") != nullptr) {
      if (out.find("limits") == nullptr) out.set("limits", make_map({}, limits->mark));
      out.find("limits")->set("settle", *limits->find("settle"));
    }
  } else if (out.find("nemesis") == nullptr) {
    // The comparison has already run this timeline.
    for (const char* const key : kTestKeys) out.erase(key);
  }
  erase_question(out);
  for (const char* const key : {"trials", "incident", "about"}) out.erase(key);
  return out;
}

// Adds the sections that the tree lacks.
void add_defaults(Tree& tree, const std::string& yaml) {
  Problems none;
  const Tree defaults = parse_yaml("the default search", yaml, none).value_or(Tree());
  for (const Entry& each : defaults.entries) {
    if (tree.find(each.key) == nullptr) tree.set(each.key, each.value);
  }
}

// Without its own steps, a file's checks and expectations may not fit those that it gets here.
void complete_test(Tree& test, const Schedule& schedule, bool has_rounds) {
  const bool has_steps = test.find("nemesis") != nullptr || test.find("timeline") != nullptr;
  if (!has_steps && test.find("incidents") == nullptr) {
    test.erase("check");
    test.erase("expect");
  }
  if (has_steps && has_rounds) return;
  const std::string classes =
      "kills, cluster-kills, power-loss, cluster-power-loss, pauses, slow-disks";
  add_defaults(test, "check: " + checks_for(schedule) + "\nlimits: { settle: " +
                         rejoin::to_text(settle_for(schedule)) + " }\nnemesis: { " +
                         (has_rounds ? "rounds: 3, " : "") + "tolerates: [" + classes +
                         (schedule.cluster.nodes > 1 ? ", partitions, splits" : "") + "] }\n");
}

// Without an incident, the result has all of them.
tl::expected<Scenario, Diagnostics> with_checkup(const Scenario& scenario, const Schedule& schedule,
                                                 const std::string& incident = {}) {
  Tree test = own_test(scenario);
  test.erase("checkup");
  test.erase("around");
  const Tree* const own = test.find("incidents");
  const bool is_checkup = own == nullptr || algo::all_of(own->entries, is_of_checkup);
  std::vector<Override> overrides;
  if (own == nullptr) overrides.push_back({"incidents", "standard"});
  if (!incident.empty()) overrides.push_back({kIncidentPath, incident});
  if (is_checkup) complete_test(test, schedule, /*has_rounds=*/false);
  return read_again(scenario, std::move(test), overrides);
}

tl::expected<Scenario, Diagnostics> with_seeds(const Scenario& scenario, const Schedule& schedule) {
  Tree test = own_test(scenario);
  // Other incidents are parts of their own.
  if (const Tree* const own = test.find("incidents");
      own != nullptr && !algo::all_of(own->entries, is_of_checkup))
    test.erase("incidents");
  complete_test(test, schedule, /*has_rounds=*/true);
  return read_again(scenario, std::move(test), {});
}

}  // namespace
}  // namespace system_search

bool is_part_of_search(std::string_view hazard) {
  return hazard == system_search::kSeeds ||
         (hazard.starts_with(system_search::kCheckup) && hazard != system_search::kCheckup);
}

std::vector<Hazard> parts_of_search(const Scenario& scenario) {
  std::vector<Hazard> out;
  const auto add = [&out](std::string name, std::string title, std::uint64_t seeds) {
    out.push_back({.name = std::move(name),
                   .title = std::move(title),
                   .steps = {},
                   .seeds = seeds,
                   .is_of_search = true});
  };
  const auto add_incident = [&add](const std::string& name) {
    add(std::string(system_search::kCheckup) + name, "the incident " + name, 1);
  };
  add(std::string(system_search::kSeeds), "the first seeds of a search", system_search::kSeedCount);
  const auto all =
      scenario.materialise(scenario.seed()).and_then([&scenario](const Schedule& schedule) {
        return system_search::with_checkup(scenario, schedule);
      });
  if (!all) {
    // Its run then says why the checkup does not fit.
    add_incident("missed-writes");
    return out;
  }
  for (const CheckupIncident& each : all->checkup()) {
    if (!each.omission) add_incident(each.name);
  }
  std::ranges::for_each(all->question().incidents, add_incident);
  return out;
}

tl::expected<Scenario, Diagnostics> with_part_of_search(const Scenario& scenario,
                                                        const std::string& name) {
  return scenario.materialise(scenario.seed()).and_then([&](const Schedule& schedule) {
    return name == system_search::kSeeds
               ? system_search::with_seeds(scenario, schedule)
               : system_search::with_checkup(scenario, schedule,
                                             name.substr(system_search::kCheckup.size()));
  });
}

std::string checks_for(const Schedule& schedule) {
  const bool shows_copies = capabilities_of(schedule).reads_own_copy ||
                            algo::count(schedule.check, "replicas-converge") != 0;
  return shows_copies ? "[acknowledged-writes-survive, replicas-converge]"
                      : "[acknowledged-writes-survive]";
}

Duration settle_for(const Schedule& schedule) {
  return std::max<Duration>(schedule.limits.settle, 70s);
}

Duration start_for(const Scenario& scenario) {
  constexpr Duration kEarliest = 5s;
  const Tree test = system_search::own_test(scenario);
  const Tree* const nemesis = test.find("nemesis");
  const Tree* const from = nemesis == nullptr ? nullptr : nemesis->find("from");
  return from == nullptr ? kEarliest
                         : std::max(kEarliest, parse_duration(from->text).value_or(kEarliest));
}

}  // namespace rejoin::sim
