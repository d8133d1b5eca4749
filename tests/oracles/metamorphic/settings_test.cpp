// No setting of the built-in node is silently ignored under any kind of replication.
#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/system/system.hpp"
#include "tests/oracles/metamorphic/relations.hpp"

namespace rejoin::sim::metamorphic::settings_test {

namespace {

// A node is evicted, cannot rejoin at first, and needs snapshots and repairs that are interrupted.
const std::string kProbe = R"(
cluster: { nodes: 4, clients: 3, partitions: 3, rebalance-delay: 300ms }
versions: timestamp
membership: { interval: 200ms, timeout: 100ms, join-timeout: 300ms, join-backoff: 100ms, orphan-timeout: 700ms }
raft: { snapshot-entries: 4, trailing-entries: 1, append-backoff: 20ms }
client: { cached-map: true, try-timeout: 300ms }
limits: { events: 60000, settle: 3s }
timeline:
  - workload: { keys: key-1..key-20, for: 11s, clients: 3, think: 100ms, mix: { read: 40%, write: 40%, delete: 20% } }
    background: true
  - { at: 1s, crash: node-3, for: 2s }
  - { label: leader, at: 2s, crash: leader, for: 200ms }
  - { at: 2900ms, isolate: node-3, for: 2s }
  - { at: 5s, flap: { period: 400ms, share: 30% }, for: 2s }
  - { label: wipe, at: 8s, restart: { target: node-1, wipe: true } }
)";

// Settings that others depend on. The first two only save time: most settings show early in a run.
const std::vector<std::vector<Override>> kContexts = {
    {{"limits.events", "300"}},
    {{"limits.events", "2000"}},
    {},
    {{"sync", "rejoin-sync"}, {"fetch.timeout", "20ms"}, {"client.write", "all"}},
    {{"cluster.nodes", "3"}},
    {{"sync", "digest-list"}, {"cluster.partitions", "1"}},
    {{"client.read", "quorum"}},
    {{"timeline.leader", "{ at: 7s, background: true, set: { a: 1 } }"},
     {"timeline.wipe", "{ at: 7s, client: client-2, set: { b: " + std::string(80, 'x') + " } }"},
     {"disk.sync", "100ms"}},
    {{"timeline.leader", "{ at: 7s, isolate: leader, for: 4s }"},
     {"network.latency", "5ms"},
     {"timeline.wipe.remove", "true"}},
    {{"network.latency-by-purpose.repair", "700ms"}},
    {{"raft.snapshot-entries", "8192"}},
    {{"sync", "hook-copy"}, {"cluster.partitions", "16"}},
    {{"cluster.rebalance-delay", "2s"}}};

std::vector<ParamValue> other_values(const Field& field, const ParamValue& value) {
  std::vector<ParamValue> out;
  for (const std::string_view choice : field.choices) out.emplace_back(std::string(choice));
  if (field.rules.plugins != nullptr) {
    for (const std::string& name : names_of(registries().*field.rules.plugins))
      out.emplace_back(name);
  }
  const std::int64_t least = std::max<std::int64_t>(field.rules.least, 1);
  if (field.type == ParamType::flag) out = {true, false};
  if (field.type == ParamType::integer) out = {least, least + 2};
  if (field.type == ParamType::size)
    out = {Size{std::max<std::uint64_t>(static_cast<std::uint64_t>(least), 64)}};
  if (field.type == ParamType::duration) out = {Duration(30ms), Duration(1ms)};
  if (field.type == ParamType::duration_range) out = {DurationRange{400ms, 500ms}};
  std::erase(out, value);
  return out;
}

struct Probe {
  Schedule schedule;
  Hash128 digest;
  std::vector<std::string> doubts;
  TreeMap<std::string, std::uint64_t> judged;

  [[nodiscard]] bool notices(const Field& field) const {
    bool is_ever_accepted = false;
    for (const ParamValue& value : other_values(field, field.get(schedule, field))) {
      Schedule changed = schedule;
      field.set(changed, value, field);
      if (!read_scenario("case.yaml", to_yaml(changed), registries()) ||
          !check_schedule(changed).empty()) {
        // The names that remain may be synonyms, such as `auto` and what it chooses.
        if (std::holds_alternative<std::string>(value)) return true;
        continue;
      }
      is_ever_accepted = true;
      if (system_of(changed)->doubts() != doubts) return true;
      const auto outcome = run(changed, {.verdict_only = true});
      if (outcome.digest != digest || outcome.judged != judged) return true;
    }
    return !is_ever_accepted;
  }
};

}  // namespace

TEST_CASE("every setting changes some run of each kind of replication, or gets a warning there") {
  for (const std::string& replicate : names_of(registries().replications)) {
    std::vector<Probe> probes;
    for (std::vector<Override> context : kContexts) {
      context.push_back({"replicate", replicate});
      const Schedule schedule = schedule_from(kProbe, context);
      if (!check_schedule(schedule).empty()) continue;
      const auto outcome = run(schedule, {.verdict_only = true});
      probes.push_back({schedule, outcome.digest, system_of(schedule)->doubts(), outcome.judged});
    }
    std::string ignored;
    for (const Field& field : fields()) {
      if (!field.is(Field::kBuiltinNode) && field.section != "client") continue;
      if (field.key == "profile") continue;  // it only selects the defaults of the others
      const auto notices = [&field](const Probe& probe) { return probe.notices(field); };
      if (algo::none_of(probes, notices))
        append_item(ignored, std::string(field.section) + "." + std::string(field.key));
    }
    CHECK_MESSAGE(ignored == "", replicate);
  }
}

}  // namespace rejoin::sim::metamorphic::settings_test
