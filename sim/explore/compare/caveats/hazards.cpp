#include "sim/explore/compare/caveats/hazards.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/anti_entropy.hpp"
#include "reports/terminal/errors.hpp"
#include "sim/builtin/layout.hpp"
#include "sim/builtin/measures/upkeep.hpp"
#include "sim/explore/compare/caveats/system_search.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/parsed_file.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

const std::vector<Hazard>& hazards() {
  static const std::vector<Hazard> all = {
      {.name = "holder-dies",
       .title = "the death of {role}",
       .steps = R"(
  - { label: cut, after: 2s, isolate: {victim}, for: 5s }
  - { label: missed, background: true, {write}: { keys: {keys}{via} } }
  - { label: dies, after: 4s, crash: {holder} })",
       .nodes = 3,
       .goes_unnoticed = true},
      {.name = "holder-wiped",
       .title = "a wipe of {role}",
       .steps = R"(
  - { label: cut, after: 2s, isolate: {victim}, for: 5s }
  - { label: missed, background: true, {write}: { keys: {keys}{via} } }
  - { label: wiped, after: 4s, restart: { target: {holder}, wipe: true } })",
       .nodes = 3,
       .goes_unnoticed = true},
      {.name = "long-cut",
       .title = "a long cut{outlasts-hints}",
       .steps = R"(
  - { label: cut, after: 2s, isolate: {victim} }
  - { label: missed, background: true, {write}: { keys: {keys}{via} } }
  - { label: healed, after: {long}, end: cut })",
       .outlasts_retention = true},
      {.name = "old-deletes",
       .title = "deletes in a long outage{outlasts-tombstones}",
       .steps = R"(
  - { label: down, after: 2s, crash: {victim} }
  - { label: missed, background: true, delete: { keys: {keys}{via} } }
  - { label: back, after: {long}, end: down })",
       .outlasts_retention = true},
      {.name = "fast-clock", .title = "a clock that is {skew} fast", .steps = R"(
  - { label: skew, after: 2s, clock-offset: { target: {clock}, by: +{skew} } }
  - { label: first-1, {write}: { keys: key-1{via} } }
  - { label: second-1, after: 10ms, {write}: { keys: key-1{other} } }
  - { label: first-2, {write}: { keys: key-2{via} } }
  - { label: second-2, after: 10ms, {write}: { keys: key-2{other} } }
  - { label: corrected, end: skew })"},
      {.name = "message-loss", .title = "lost messages", .steps = R"(
  - { label: loss, after: 2s, loss: { share: 30%, from: {victim}, to: nodes } }
  - { label: missed, background: true, {write}: { keys: {keys}{via} } }
  - { label: healed, after: 5s, end: loss })"},
      {.name = "random-faults",
       .title = "random network and host faults",
       .steps = R"(
  - label: traffic
    workload: { keys: key-1..key-200, for: 30s, rate: 4/s, mix: { {mix} } })",
       .nemesis = "{ preset: [network, hosts], from: 12s, until: 40s }",
       .seeds = 5}};
  return all;
}

namespace hazard_scenario {
namespace {

// Returns null if no mechanism keeps hints.
const SyncOptions::Mechanism* hints_of(const Schedule& schedule) {
  for (const SyncOptions::Mechanism& each : schedule.node.sync.mechanisms) {
    if (Mechanisms::find(each.name)->keeps_hints) return &each;
  }
  return nullptr;
}

// Returns the field that says how long tombstones are kept, or nothing if the rule has no delay.
std::string tombstone_delay_of(const Schedule& schedule) {
  const TombstoneRule rule = schedule.node.store.tombstones;
  if (rule == TombstoneRule::grace) return "tombstones.grace";
  if (rule == TombstoneRule::after_repair) return "tombstones.repair-delay";
  return rule == TombstoneRule::all_ack ? "tombstones.ack-delay" : "";
}

std::vector<Override> short_retention(const Schedule& schedule) {
  constexpr const char* kRetention = "10s";
  std::vector<Override> out;
  const SyncOptions::Mechanism* const hints = hints_of(schedule);
  for (const char* const param : {"window", "lifetime"}) {
    if (hints != nullptr && hints->params.has(param))
      out.push_back({"sync." + hints->name + "." + param, kRetention});
  }
  // A node that would be removed before its hints expire must still be.
  const Duration removal = schedule.node.membership.remove_after;
  if (hints != nullptr && hints->params.has("window") && removal > 1s &&
      removal < hints->params.get<Duration>("window"))
    out.push_back({"membership.remove-after", "1s"});
  if (const std::string path = tombstone_delay_of(schedule); !path.empty())
    out.push_back({path, kRetention});
  return out;
}

bool is_external(const Schedule& schedule) {
  return !capabilities_of(schedule).has_node_options;
}

std::string recovery_steps(const Schedule& schedule) {
  Duration wait = 20s;
  const SyncOptions::Mechanism* const hints = hints_of(schedule);
  if (hints != nullptr && hints->params.has("retry")) wait += hints->params.get<Duration>("retry");
  std::string out = "\n  - { label: " + std::string(kBeforePassLabel) +
                    ", after: " + rejoin::to_text(ParamValue(wait)) + ", wait: true }";
  const Duration cycle = pass_cycle(schedule.node);
  if (cycle == 0ns) return out;
  const bool takes_orders = algo::any_of(schedule.node.sync.mechanisms, [](auto& each) {
    return pass_period(each) != 0ns && takes_repair_orders(*Mechanisms::find(each.name));
  });
  if (takes_orders) out += "\n  - { label: pass, after: 1s, repair: nodes }";
  const Duration length = schedule.node.sync.fetch_timeout + (takes_orders ? 1s : cycle);
  return out + "\n  - { label: after-pass, after: " + rejoin::to_text(ParamValue(length)) +
         ", wait: true }";
}

bool do_clients_stamp(const Schedule& schedule) {
  return !is_external(schedule) &&
         schedule.client.timestamps == decltype(schedule.client.timestamps)::client;
}

// Returns the step that changes a key, which is not `write` for counters and sets.
std::string verb_of(const Schedule& schedule) {
  for (const Step& step : schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    const auto* const load = std::get_if<action::Workload>(&step.action);
    const auto uses = [&](OperationKind kind) {
      return (operate != nullptr && operate->kind == kind) ||
             (load != nullptr && load->mix.contains(kind));
    };
    if (uses(OperationKind::increment)) return "increment";
    if (uses(OperationKind::add)) return "add";
  }
  return "write";
}

// The victim misses writes that the holder has. Both are owners of key-1.
std::string filled_in(std::string text, const Schedule& schedule) {
  const PartitionMap map = first_map(schedule);
  const auto& owners = map.owners_of(rejoin::partition_of("key-1", map.partition_count()));
  const bool has_leader = replication_of(schedule.node).has_leader;
  const bool has_hints = !has_leader && hints_of(schedule) != nullptr;
  const std::string holder = has_leader ? "primary(key-1)" : to_name(owners.front());
  const std::string victim = has_leader ? "follower(key-1)" : to_name(owners.back());
  const std::string other_client = do_clients_stamp(schedule) ? ", client: client-2" : "";
  // A node whose clock is further ahead drops all requests as expired.
  const Duration skew = std::min<Duration>(500ms, schedule.client.try_timeout / 2);
  const std::string write = verb_of(schedule);
  const std::string role = has_hints ? "the hints' holder" : "the coordinator";
  const std::pair<const char*, std::string> words[] = {
      {"{holder}", holder},
      {"{victim}", victim},
      {"{keys}", "key-1..key-50"},
      {"{long}", "40s"},
      {"{write}", write},
      {"{mix}", write == "write" ? "write: 90%, delete: 10%" : write + ": 100%"},
      {"{skew}", rejoin::to_text(ParamValue(skew))},
      {"{clock}", do_clients_stamp(schedule) ? "client-1" : holder},
      {"{via}", has_leader ? "" : ", via: " + holder},
      {"{other}", has_leader ? "" : ", via: " + victim + other_client},
      {"{role}", has_leader ? "a leader" : role},
      {"{outlasts-hints}", has_hints ? " that outlasts its hints" : ""},
      {"{outlasts-tombstones}",
       tombstone_delay_of(schedule).empty() ? "" : " that outlasts its tombstones"}};
  for (const auto& [name, value] : words) text = reports::replaced(text, name, value);
  return text;
}

std::string yaml_of(const Hazard& hazard, const Schedule& schedule) {
  std::string out = "about: " + hazard.title + R"(
check: [acknowledged-writes-survive, replicas-converge]
limits: { settle: 10m }
timeline:
  - { label: load, at: 10s, {write}: key-1..key-60 })" +
                    hazard.steps + recovery_steps(schedule);
  if (!hazard.nemesis.empty()) out += "\nnemesis: " + hazard.nemesis;
  return filled_in(out + "\n", schedule);
}

// The hazard becomes an incident of a checkup, whose words fit it to any cluster. It has fewer
// keys, because a request may wait for a peer that is cut off.
std::string yaml_for_system(const Hazard& hazard, const Schedule& schedule, Duration start) {
  std::string text = "about: " + hazard.title + "\ncheckup: true\ncheck: " + checks_for(schedule) +
                     "\nlimits: { settle: " + rejoin::to_text(settle_for(schedule)) + R"( }
timeline:
  - { label: load, at: {start}, {write}: key-1..key-16 }
  - { label: formed, wait: converged })" +
                     hazard.steps + "\n";
  const std::pair<const char*, std::string> words[] = {{"{start}", rejoin::to_text(start)},
                                                       {"{holder}", "first-node"},
                                                       {"{victim}", "last-node"},
                                                       {"{keys}", "key-1..key-12"},
                                                       {"{long}", "forgotten"},
                                                       {"{write}", verb_of(schedule)},
                                                       {"{skew}", "500ms"},
                                                       {"{clock}", "first-node"},
                                                       {"{via}", ", via: first-node"},
                                                       {"{other}", ", via: last-node"},
                                                       {"{role}", "the coordinator"},
                                                       {"{outlasts-hints}", ""},
                                                       {"{outlasts-tombstones}", ""}};
  for (const auto& [name, value] : words) text = reports::replaced(text, name, value);
  return text;
}

// Returns an empty string if the hazard fits.
std::string misfit_of(const Hazard& hazard, const Schedule& schedule) {
  if (is_external(schedule) && !hazard.nemesis.empty())
    return "it needs the built-in store; `--set hazard=search` takes its place";
  const ClusterOptions& cluster = schedule.cluster;
  const auto is_founder = [&cluster](NodeId node) { return is_initial_member(cluster, node); };
  if (std::cmp_less(algo::count_if(nodes_that(cluster, &Role::holds_data), is_founder),
                    hazard.nodes))
    return "it needs " + std::to_string(hazard.nodes) + " nodes";
  if (is_external(schedule) ? cluster.copies == 1 : schedule.node.partitioning.replication < 2)
    return "it needs two copies of each key";
  const std::vector<Complaint> complaints = complaints_about(schedule);
  return complaints.empty() ? "" : complaints.front().what;
}

std::vector<Override> settings_for(const Hazard& hazard, const Schedule& schedule) {
  std::vector<Override> out;
  if (is_external(schedule)) return out;
  if (hazard.outlasts_retention) out = short_retention(schedule);
  // If the cut removed the victim, the next fault would leave no majority.
  if (hazard.goes_unnoticed && schedule.node.membership.remove_after < 10s)
    out.push_back({"membership.remove-after", "10s"});
  if (do_clients_stamp(schedule) && schedule.cluster.clients < 2)
    out.push_back({"cluster.clients", "2"});
  return out;
}

}  // namespace
}  // namespace hazard_scenario

std::vector<Hazard> hazards_of(const Scenario& scenario) {
  std::vector<Hazard> out = hazards();
  const auto schedule = scenario.materialise(scenario.seed());
  if (!schedule || !hazard_scenario::is_external(*schedule)) return out;
  algo::erase_if(out, [](const Hazard& each) { return !each.nemesis.empty(); });
  for (Hazard& each : parts_of_search(scenario)) out.push_back(std::move(each));
  return out;
}

void erase_question(Tree& tree) {
  for (const char* const key : {"preload", "found", "measure", "published", "thresholds", "goal",
                                "candidates", "conditions", "features", "knobs"})
    tree.erase(key);
}

tl::expected<Scenario, Diagnostics> with_hazard(const Scenario& scenario, const std::string& name) {
  const std::string flag = "--set hazard=" + name;
  const auto rejected = [&](const std::string& why, const std::string& hint = "") {
    return tl::unexpected(Diagnostics{scenario.at(flag, why, hint)});
  };
  if (is_part_of_search(name)) return with_part_of_search(scenario, name);
  const Hazard* const hazard = find_named(hazards(), name);
  if (hazard == nullptr) {
    return rejected("there is no hazard `" + name + "`",
                    known_hint(name, names_of(hazards_of(scenario))));
  }
  const auto schedule = scenario.materialise(scenario.seed());
  if (!schedule) return tl::unexpected(schedule.error());
  if (const std::string why = hazard_scenario::misfit_of(*hazard, *schedule); !why.empty())
    return rejected(why);

  Problems problems;
  const auto own =
      parse_yaml(flag,
                 hazard_scenario::is_external(*schedule)
                     ? hazard_scenario::yaml_for_system(*hazard, *schedule, start_for(scenario))
                     : hazard_scenario::yaml_of(*hazard, *schedule),
                 problems);
  if (!own) return tl::unexpected(problems.take());
  Tree tree = scenario.tree();
  erase_question(tree);
  for (const char* const key : {"nemesis", "expect", "incidents", "checkup", "around"})
    tree.erase(key);
  for (const Entry& entry : own->entries) tree.set(entry.key, entry.value);
  std::vector<Override> overrides = hazard_scenario::settings_for(*hazard, *schedule);
  // Otherwise the other overrides would replace the description.
  overrides.push_back({"about", own->find("about")->text});
  return read_again(scenario, std::move(tree), overrides);
}

tl::expected<Scenario, Diagnostics> read_again(const Scenario& scenario, Tree tree,
                                               const std::vector<Override>& overrides) {
  ParsedFile::Parts parts;
  parts.files = scenario.files();
  parts.file = parts.files.front();
  parts.tree = std::move(tree);
  static const Vocabulary vocabulary = linked_vocabulary();
  return read_scenario(ParsedFile(std::move(parts), vocabulary), vocabulary, overrides);
}

}  // namespace rejoin::sim
