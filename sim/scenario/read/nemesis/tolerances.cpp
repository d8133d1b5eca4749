#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"

namespace rejoin::sim {

// Short faults probe recovery code. Long ones outlast elections, leases and sessions.
const std::vector<ToleranceSpec>& tolerances() {
  static const std::vector<ToleranceSpec> all = {
      {"kills", R"({
        kill: { fault: crash, of: process, every: 1s..6s, for: 200ms..2s } })"},
      {"cluster-kills", R"({
        cluster-kill: { fault: crash, of: process, target: nodes,
                        every: 3s..15s, for: 200ms..1s } })"},
      {"power-loss", R"({
        power-loss: { fault: crash, of: machine, target: random, minority: true,
                      every: 1s..5s, for: 200ms..1s } })"},
      {"cluster-power-loss", R"({
        cluster-power-loss: { fault: crash, of: machine, target: { pick: [nodes, random] },
                              every: 2s..10s, for: 200ms..1s } })"},
      {"stops", R"({
        stop: { every: 3s..12s, for: 1s..3s, timeout: 10s } })"},
      {"pauses", R"({
        pause: { every: 2s..8s, for: 200ms..6s },
        client-pause: { fault: pause, target: client-1, every: 1s..3s, for: 1s..6s } })"},
      {"partitions", R"({
        isolate: { every: 2s..8s, for: 200ms..3s },
        long-isolation: { fault: partition, groups: [[minority], [others]],
                          every: 1s..6s, for: 5s..20s },
        lost-replies: { fault: loss, share: 100%, from: nodes, to: clients, one-way: true,
                        every: 4s..15s, for: 200ms..1s } })"},
      {"delays", R"({
        slow-link: { extra: 50ms..500ms, every: 2s..8s, for: 1s..3s } })"},
      {"slow-disks", R"({
        slow-disk: { every: 2s..8s, for: 1s..3s } })"},
      {"clock-skew", R"({
        clock-offset: { every: 2s..8s, for: 1s..5s } })"},
      {"disk-errors", R"({
        io-error: { minority: true, every: 3s..12s, for: 1s..3s } })"},
      {"corruption", R"({
        bit-rot: { then: restart, bits: 1..8, every: 1s..6s, for: 200ms },
        corrupt-tail: { then: restart, every: 10s..40s } })"},
      {"splits", R"({
        split: { fault: partition, groups: [[random], [others]], every: 1s..8s, for: 1s..30s } })"},
      {"scale-out", R"({
        scale-out: { fault: join, every: 1s..12s } })"},
      {"scale-in", R"({
        scale-in: { fault: leave, target: random, keep-replicas: true, timeout: 1m,
                    every: 2s..20s } })"},
      {"replacements", R"({
        replacement: { fault: restart, target: random, wipe: true, every: 2s..20s } })"},
      {kAnyFilesystem, "{}"},
  };
  return all;
}

std::vector<std::string> tolerated_fault_names() {
  std::vector<std::string> out;
  Problems none;
  for (const ToleranceSpec& each : tolerances()) {
    const Tree faults = parse_yaml("tolerates", std::string(each.faults), none).value_or(Tree());
    for (const Entry& entry : faults.entries) out.push_back(entry.key);
  }
  return out;
}

std::vector<std::string> request_names() {
  std::vector<std::string> out = kNemesisPresets;
  for (const ToleranceSpec& each : tolerances()) out.emplace_back(each.name);
  out.insert(out.end(), {"limits.audit", "nemesis.lasting"});
  return out;
}

namespace tolerating {
namespace {

// NOLINTNEXTLINE(misc-no-recursion): the trees are those of the table above.
void move_to(Tree& tree, const Mark& mark) {
  tree.mark = mark;
  for (Tree& item : tree.items) move_to(item, mark);
  for (Entry& entry : tree.entries) {
    entry.mark = mark;
    move_to(entry.value, mark);
  }
}

void apply_change(Tree& all, const Entry& change, const Vocabulary& vocabulary,
                  Problems& problems) {
  if (Tree* const fault = all.find(change.key)) {
    for (const Entry& each : change.value.entries) {
      if (each.key == "fault" || (each.key == "of" && fault->find("of") != nullptr)) {
        problems.add(each.mark, "`" + each.key + "` would make `" + change.key + "` another fault",
                     "name its class in `tolerates` instead");
      }
      fault->set(each.key, each.value);
    }
    if (change.value.text == "false" || change.value.text == "none") return all.erase(change.key);
    if (!change.value.is_map())
      problems.add(change.mark, "`" + change.key + "` takes a map of changes, or false");
    return;
  }
  // An operator's steps are no failures, so no class has to allow them.
  const Tree* const other = change.value.find("fault");
  const auto* const plugin =
      find_plugin(vocabulary.faults, other != nullptr ? other->text : change.key);
  if (plugin != nullptr && (plugin->fault_class == "member" || !plugin->traits.command.empty()))
    return all.entries.push_back(change);
  problems.add(change.mark, "`" + change.key + "` is not among the faults of `tolerates`",
               known_hint(change.key, texts_of(all.entries, &Entry::key)));
}

std::vector<NodeId> replicas_of(const Schedule& schedule, bool are_initial) {
  std::vector<NodeId> out = nodes_that(schedule.cluster, &Role::holds_data);
  algo::erase_if(
      out, [&](NodeId node) { return is_initial_member(schedule.cluster, node) != are_initial; });
  return out;
}

std::optional<Omission> why_impossible(const Entry& fault, const Schedule& schedule) {
  using enum Omission::Cause;
  const ClusterOptions& cluster = schedule.cluster;
  const bool is_builtin = capabilities_of(schedule).has_node_options;
  const std::uint32_t copies = is_builtin ? schedule.node.partitioning.replication : cluster.copies;
  if (fault.value.find("groups") != nullptr && lasting_nodes(cluster).size() == 1)
    return Omission{inapplicable, "does-not-apply", "one node cannot be split",
                    "raise `cluster.nodes`"};
  if (fault.key == "scale-out" && replicas_of(schedule, false).empty())
    return Omission{settings, "no-spare-node", "every node is a member from the start",
                    "set `initial-members`"};
  if (fault.key == "scale-in" && cluster.nodes <= std::max(copies, 2U))
    return Omission{settings, "no-spare-member", "too few nodes would stay",
                    "raise `cluster.nodes`"};
  if (fault.key == "replacement" && is_builtin) {
    return Omission{settings, "needs-bounded",
                    "the built-in store loses disks only under a bounded nemesis",
                    "use `nemesis.preset: hosts` instead"};
  }
  if (needs_other_copies(fault.key) && !is_builtin && (copies == 1 || cluster.nodes == 1))
    return Omission{settings, "no-other-copy", "each key has only one copy",
                    "use more copies, or a step in the timeline"};
  return std::nullopt;
}

// Fills in the values that depend on the cluster.
void fit(Entry& fault, const Schedule& schedule) {
  const auto word = [&fault](const std::string& text) { return make_scalar(text, fault.mark); };
  std::vector<Tree> choices;
  if (fault.key == "scale-out") {
    for (const NodeId node : replicas_of(schedule, false)) choices.push_back(word(to_name(node)));
  }
  const std::size_t nodes = lasting_nodes(schedule.cluster).size();
  for (std::size_t size = 1; fault.key == "split" && 2 * size <= nodes; ++size) {
    choices.push_back(
        make_list({make_list({word("random(" + std::to_string(size) + ')')}, fault.mark),
                   make_list({word("others")}, fault.mark)},
                  fault.mark));
  }
  if (needs_other_copies(fault.key) && !schedule.cluster.roles.empty()) {
    for (const NodeId node : replicas_of(schedule, true)) choices.push_back(word(to_name(node)));
  }
  if (!choices.empty()) {
    fault.value.set(fault.key == "split" ? "groups" : "target",
                    make_map("pick", fault.mark, make_list(choices, fault.mark)));
  }
  const std::optional<Duration> notice = schedule.cluster.system.sharding.notices_after;
  if (notice && (fault.key == "kill" || fault.key == "split" || fault.key == "long-isolation"))
    fault.value.set("for", word("200ms.." + rejoin::to_text(200ms + 2 * *notice)));
}

std::vector<Tree> targets_of(const NemesisFault& fault) {
  std::vector<Tree> out;
  for (const NemesisFault::Value& value : fault.values) {
    for (std::uint64_t i = 0; value.param == "target" && i < value.draw.count; ++i)
      out.push_back(value.draw.at(i));
  }
  return out;
}

}  // namespace
}  // namespace tolerating

bool needs_other_copies(std::string_view fault) {
  return fault == "scale-in" || fault == "replacement";
}

void make_room_for(const Tree& classes, Schedule& schedule) {
  ClusterOptions& cluster = schedule.cluster;
  if (capabilities_of(schedule).has_node_options) return;
  for (const Tree& name : one_or_many(classes)) {
    const bool grows = same_name(name.text, "scale-out");
    if (!hides_spares(cluster)) cluster.hides_spares = grows || same_name(name.text, "scale-in");
    if (grows && cluster.roles.empty() && cluster.system.deployment.per_node.empty() &&
        tolerating::replicas_of(schedule, false).empty())
      cluster.founders = cluster.nodes++;
  }
}

Tree tolerated_faults(const Tree& classes, const Tree* faults, const Vocabulary& vocabulary,
                      const Schedule& schedule, std::vector<TestRequest>& requests,
                      Problems& problems) {
  Tree out = make_map({}, classes.mark);
  for (const Tree& name : one_or_many(classes)) {
    const ToleranceSpec* const row = find_named(tolerances(), name.text);
    if (row == nullptr) {
      problems.add(name.mark, "`tolerates` takes classes of fault, not " + found(name),
                   known_hint(name.text, names_of(tolerances())));
      continue;
    }
    if (find_named(requests, row->name) != nullptr) continue;
    // Each story and each seed reads the nemesis again.
    static TreeMap<const ToleranceSpec*, Tree> parsed;
    const auto [known, is_new] = parsed.try_emplace(row);
    if (is_new)
      known->second = parse_yaml("tolerates", std::string(row->faults), problems).value_or(Tree());
    Tree own = known->second;
    tolerating::move_to(own, name.mark);
    requests.push_back({.kind = RequestKind::fault_class,
                        .name = std::string(row->name),
                        .parts = texts_of(own.entries, &Entry::key)});
    for (Entry& entry : own.entries) {
      if (auto omission = tolerating::why_impossible(entry, schedule)) {
        requests.push_back(
            {.kind = RequestKind::fault, .name = entry.key, .omission = std::move(omission)});
        continue;
      }
      tolerating::fit(entry, schedule);
      out.entries.push_back(std::move(entry));
    }
  }
  if (faults == nullptr) return out;
  if (!faults->is_map()) return *faults;  // the reader rejects it
  for (const Entry& change : faults->entries) {
    tolerating::apply_change(out, change, vocabulary, problems);
  }
  return out;
}

TreeSet<NodeId> named_minority(const std::vector<NemesisFault>& faults, const Schedule& schedule) {
  TreeSet<NodeId> out;
  for (const NemesisFault& fault : faults) {
    if (!fault.is_of_minority) continue;
    for (const Tree& target : tolerating::targets_of(fault))
      out.merge(nodes_hit(target, schedule).nodes);
  }
  return out;
}

std::string problem_of_minority(const NemesisFault& fault, const Nemesis& nemesis,
                                const Schedule& schedule) {
  if (fault.keeps_damage && nemesis.mode == Nemesis::Mode::outages &&
      (!fault.is_of_minority || expendable(schedule) == 0)) {
    return "damages files, which mode outages allows only on a minority of three or more nodes; "
           "mode: unbounded has no such limit";
  }
  if (!fault.is_of_minority) return {};
  if (nemesis.mode == Nemesis::Mode::bounded)
    return "has `minority`, which needs mode: outages or mode: unbounded";
  std::vector<NemesisFault> all = nemesis.faults;
  all.push_back(fault);
  const std::uint32_t most = std::max(expendable(schedule), 1U);
  bool fits = named_minority(all, schedule).size() <= most;
  for (const Tree& target : tolerating::targets_of(fault)) {
    const NodesHit hit = nodes_hit(target, schedule);
    fits = fits && hit.least <= most && (hit.roving == 0 || draws_hosts(target));
  }
  if (fits) return {};
  return "is limited to one minority, so its `target` must be `random`, or name the same " +
         count_text(most, "node") + " as the other such faults";
}

}  // namespace rejoin::sim
