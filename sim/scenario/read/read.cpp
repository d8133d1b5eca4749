#include "sim/scenario/read/read.hpp"

#include <algorithm>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/migrate/migrate.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/expect.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/nemesis/section.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "sim/scenario/read/references.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/timeline/workload_clients.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

// `cluster` for `nodes`. Empty: no section has such a key, or more than one.
std::string_view only_section_with(std::string_view key) {
  std::string_view out;
  for (const Field& field : fields()) {
    if (!same_name(field.key, key) && !same_name(old_name(field.section, field.key), key)) continue;
    if (field.section.empty() || !out.empty()) return {};
    out = field.section;
  }
  return out;
}

FormKey<Schedule> with_example(FormKey<Schedule> key, std::string_view example) {
  key.example = example;
  return key;
}

// Without sites, all replicas are local. The checkers then know that any two quorums meet.
void widen_local_quorums(Schedule& schedule) {
  const auto widen = [](auto& level) {
    if (level == Consistency::local_quorum) level = Consistency::quorum;
  };
  widen(schedule.client.read);
  widen(schedule.client.write);
  for (Step& step : schedule.timeline) {
    if (auto* operate = std::get_if<action::Operate>(&step.action)) widen(operate->level);
    if (auto* workload = std::get_if<action::Workload>(&step.action)) {
      widen(workload->read_level);
      widen(workload->write_level);
    }
  }
}

void read_field(ReadContext& in, const Tree& value, const Field& field) {
  if (field.rules.params != nullptr) return read_plugin(in, value, field);
  if (field.is(Field::kMayBeNever) || field.is(Field::kMayBeAlways)) {
    const std::string word = field.is(Field::kMayBeNever) ? "never" : "always";
    if (value.is_scalar() && same_name(value.text, word)) {
      return field.set(in.schedule, word == "never" ? kNoLimit : Duration{}, field);
    }
    if (value.is_scalar() && !parse_duration(value.text)) {
      return wrong(in, value, field.key, "a duration such as 20s or 1h30m, or " + word);
    }
  }
  // No hosts is a value: a nemesis may have named some, where the file says nothing.
  const std::string_view fallback = field.type == ParamType::hosts ? "none" : "";
  auto read =
      read_value(in, value, {field.key, field.type, {}, fallback, field.help, field.choices});
  if (read && check_bounds(in, value, field, *read)) {
    if (field.rules.plugins != nullptr)
      read_plugin_name(in, value, field, std::get<std::string>(*read));
    field.set(in.schedule, *read, field);
  } else if (field.section == "cluster") {
    in.is_cluster_known = false;
  }
}

// `form`: its keys that are no fields.
void read_section(ReadContext& in, const Tree& tree, const std::string& section,
                  const Form<Schedule>& form) {
  if (!want_map(in, tree, section)) return;
  const bool is_file = section.empty();
  const std::string called = is_file ? "a scenario" : "`" + section + "`";
  const std::vector<Section> within = sections_within(section);
  for (const Entry& entry : tree.entries) {
    const std::string name = written_name(normal_name(entry.key));
    if (is_ignored(entry.key) || (is_file && (name == "profile" || name == "cluster"))) continue;
    if (const auto* const key = find_named(form, name)) {
      if (key->read != nullptr) key->read(in, entry, in.schedule);
    } else if (const Field* const field = find_field(section, name)) {
      read_field(in, entry.value, *field);
    } else if (is_file && name == "network") {
      read_section(in, entry.value, name, kNetworkForm);
      check_network(in, entry.value);
    } else if (is_file && name == "raft") {
      read_section(in, entry.value, name, kRaftForm);
    } else if (find_named(within, name) != nullptr) {
      read_section(in, entry.value, is_file ? name : section + "." + name, {});
    } else if (const std::string home(only_section_with(name)); !home.empty()) {
      in.problems.add(entry.mark, "unknown key `" + entry.key + "` in " + called,
                      "this key belongs in `" + home + "`: `" + home + "." + entry.key + "`");
    } else {
      std::vector<std::string> known = known_keys(within);
      for (const Field& each : fields()) {
        if (each.section == section) known.emplace_back(each.key);
      }
      unknown_key(in, entry, called, known_keys(form, std::move(known)));
    }
  }
}

void read_name(ReadContext& in, const Tree& value) {
  const auto name = read_as<std::string>(in, value, "name", ParamType::text);
  if (name && name->empty()) wrong(in, value, "name", "a text");
  in.schedule.name = name.value_or("");
}

void read_sync(ReadContext& in, const Tree& sync) {
  if (sync.kind == Tree::Kind::null || is_pick(sync)) {
    return wrong(in, sync, "sync", "a mechanism, or none");
  }
  TreeSet<std::string> seen;
  const Tree mechanisms = normal_sync(sync);
  for (const Tree& item : mechanisms.items) {
    if (!item.is_map() || item.entries.size() != 1) {
      wrong(in, item, "sync", "names of mechanisms");
      continue;
    }
    const Entry& entry = item.entries[0];
    if (normal_name(entry.key) == "none") {
      if (mechanisms.items.size() > 1) {
        in.problems.add(entry.mark, "`none` cannot be combined with other mechanisms");
      }
      continue;
    }
    const Vocabulary::Plugin* const plugin = find_plugin(in.vocabulary.mechanisms, entry.key);
    if (plugin == nullptr) {
      const auto known =
          known_keys(in.vocabulary.mechanisms, known_keys(in.vocabulary.presets, {"none"}));
      report_unknown_plugin(in.vocabulary, "mechanism", entry.key, known);
      in.problems.add(entry.mark, "unknown mechanism `" + entry.key + "`",
                      known_hint(entry.key, known));
      continue;
    }
    if (!seen.insert(plugin->name).second) {
      in.problems.add(entry.mark, "duplicate mechanism `" + plugin->name + "`");
    }
    in.schedule.node.sync.mechanisms.push_back(
        {plugin->name, plugin->takes_settings
                           ? read_program_params(in, entry, *plugin)
                           : read_params(in, entry.value, *plugin, entry.mark, false)});
  }
}

// What is right by itself and makes no sense together.
void check_compositions(ReadContext& in) {
  if (!in.problems.empty()) return;
  const auto* const conflict =
      find_plugin(in.vocabulary.conflicts, in.schedule.node.store.conflict);
  if (conflict != nullptr && conflict->refuses) {
    const std::string why = conflict->refuses({}, in.schedule);
    if (!why.empty())
      in.problems.add(mark_of(in.file, "conflict", mark_of(in.file, "versions", in.file.mark)),
                      why);
  }
  for (const SyncOptions::Mechanism& each : in.schedule.node.sync.mechanisms) {
    const auto* const mechanism = find_plugin(in.vocabulary.mechanisms, each.name);
    if (mechanism == nullptr || !mechanism->refuses) continue;
    const std::string why = mechanism->refuses(each.params, in.schedule);
    if (!why.empty())
      in.problems.add(mark_of(in.file, "sync", in.file.mark), "`" + each.name + "`: " + why);
  }
  check_operations(in);
}

void check_whole(ReadContext& in) {
  check_compositions(in);
  check_system(in);
  if (in.is_cluster_known && in.schedule.cluster.founders > in.schedule.cluster.nodes) {
    in.problems.add(
        in.file.find("cluster")->find("initial-members")->mark,
        "more initial members than nodes: " + std::to_string(in.schedule.cluster.founders) +
            " of " + std::to_string(in.schedule.cluster.nodes));
  }
  for (const char* const metric : {"converged_after_ns", "recovery_bytes", "idle_bytes_per_s"}) {
    if (in.schedule.expect.metrics.contains(metric) &&
        !capabilities_of(in.schedule).reports_internals)
      in.schedule.limits.measure_repair = true;
  }
  if (!in.schedule.limits.await_system && !capabilities_of(in.schedule).shows_readiness) {
    // Migration gives it to old saved failures, without knowing whether their system has it.
    in.schedule.limits.await_system = in.file.find("found") != nullptr;
    if (!in.schedule.limits.await_system)
      in.problems.add(mark_of(in.file, "limits", in.file.mark),
                      "`limits.await-system` applies only to a system with `program`");
  }
  const Tree* const nemesis = in.file.find("nemesis");
  const Tree* const rounds = nemesis == nullptr ? nullptr : nemesis->find("rounds");
  if (in.schedule.timeline.empty() && in.file.find("timeline") == nullptr && rounds == nullptr) {
    in.problems.add(in.file.mark, kNoTimeline);
  }
  check_steps(in);
}

}  // namespace

// The top-level keys that are neither fields nor sections. Plugins are written by write.cpp.
const Form<Schedule> kFileForm = {
    with_example({"format", "format", "Version of the file format", nullptr, nullptr, kRequired},
                 "format: 1"),
    with_example(
        {"name", "text", "Name of the scenario; it affects the digest (default: the file name)",
         by<read_name>, from<&Schedule::name>, kAlways},
        "name: replica-returns"),
    with_example(member<&Schedule::about>("about", "text",
                                          "Description for reports (default: the top comment)"),
                 "about: A replica misses writes while it is down."),
    with_example({"extends", "string",
                  "File to build on, relative to this one, or builtin:seed/t0-t5.yaml. Its steps "
                  "remain, and a step with the same label changes one"},
                 "extends: builtin:seed/t0-t5.yaml"),
    with_example(
        {"trials", "count", "Number of runs, with consecutive seeds from `seed` (default: 1)",
         [](ReadContext& in, const Entry& entry, Schedule&) {
           (void)read_count(in, entry.value, "trials");
         }},
        "trials: 20"),
    with_example({"found", "anything", "Details of a saved failure, written by `rejoin fuzz`"},
                 "found: { broke: no-stale-read }"),
    with_example(
        {"topology", "topology",
         "Sites and the links between them (default: all hosts in one place)", by<read_topology>},
        "topology:\n"
        "  sites: { eu: node-1..node-2, us: node-3 }\n"
        "  links: [{ between: [eu, us], latency: 40ms }]"),
    with_example({"sync", "sync",
                  "Repair mechanisms by which a node gets data that it missed (default: none)",
                  by<read_sync>},
                 "sync: [hinted-handoff, merkle]\n"
                 "versions: hlc"),
    with_example({"preload", "preload",
                  "Data that the built-in nodes start with; workloads use it by default", nullptr,
                  [](const Schedule& schedule) {
                    return schedule.preload.empty() ? Tree()
                                                    : write_form(kPreloadForm, schedule.preload);
                  }},
                 "preload: { keys: key-1..key-10000, value-size: 1KiB }"),
    with_example({"timeline", "steps", "The steps of the scenario, in order", by<read_timeline>},
                 "timeline:\n"
                 "  - { crash: node-3 }\n"
                 "  - { write: key-1..key-50 }\n"
                 "  - { after: 30s, restart: node-3 }\n"
                 "  - { read: key-1..key-50 }"),
    with_example({"nemesis", "nemesis", "Random faults, generated from the seed"},
                 "nemesis: { preset: network, until: 1m }"),  // read last
    with_example(
        {"check", "check", "Invariants to check in addition to the guarantees of the mechanisms",
         by<read_check>},
        "check: [no-stale-read, replicas-converge]"),
    with_example(
        {"expect", "expect", "Expected outcome of the run", by<read_expect>,
         [](const Schedule& schedule) { return write_form(kExpectForm, schedule.expect); }},
        "expect:\n"
        "  metrics: { lost-writes: 0, stale-reads: { at-most: 5 } }"),
    with_example({"thresholds", "thresholds",
                  "Limits on metrics for `rejoin compare`; single runs ignore them"},
                 "thresholds:\n"
                 "  - { metric: repair-bytes, of: p90, at-most: 16KiB }"),
    with_example({"goal", "goal",
                  "What `rejoin compare` minimizes and requires when it recommends a candidate"},
                 "goal: { minimize: repair-bytes, require: { redundant-after: 5m } }"),
    with_example(
        {"features", "settings",
         "Paths and the values that each seed draws; `rejoin fuzz` covers all valid pairs"},
        "features: { versions: [hlc, dvv], client.read: [one, quorum] }"),
    with_example({"knobs", "settings",
                  "Like `features`, but only some seeds draw each, and pairs are not counted"},
                 "knobs: { cluster.partitions: [1, 16] }"),
    with_example({"candidates", "candidates",
                  "Named strategies for `rejoin compare`: each as for --sync, or a map of paths as "
                  "for --set"},
                 "candidates: { hints: hinted-handoff, trees: merkle }"),
    with_example({"conditions", "conditions",
                  "Paths and the values that `rejoin compare` tries, as with --vary"},
                 "conditions: { network.loss: [0%, 5%] }"),
    with_example({"incidents", "incidents",
                  "Named variants, each written like a file that extends this one; `rejoin "
                  "compare` recommends a candidate that qualifies in all. `standard` stands for "
                  "the built-in checkup, which `rejoin fuzz` runs before its seeds"},
                 "incidents:\n"
                 "  outage: { timeline: [{ label: fault, crash: node-3, for: 1m }] }\n"
                 "  cut: { timeline: [{ label: fault, isolate: node-3, for: 5s }] }"),
    with_example({"incident", "string", "The one of `incidents` to run, usually given with --set"},
                 "incidents: { lossy: { network: { loss: 5% } } }\n"
                 "incident: lossy"),
    with_example(
        {"checkup", "checkup",
         "In an incident: `rejoin fuzz` runs it before the seeds, and its steps are fitted to the "
         "cluster"},
        "incidents:\n"
        "  outage:\n"
        "    checkup: true\n"
        "    timeline: [{ write: key-1 }, { crash: last-node, for: 5s }]"),
    with_example({"around", "flag",
                  "Each seed but the first varies the timeline, as with `rejoin fuzz --around` "
                  "(default: false)",
                  [](ReadContext& in, const Entry& entry, Schedule&) {
                    (void)read_as<bool>(in, entry.value, "around", ParamType::flag);
                  }},
                 "around: true"),
    with_example(
        {"measure", "measure", "Named quantities that `rejoin run` measures over the trials"},
        "measure:\n"
        "  moved: { metric: partitions-moved }"),
    with_example(
        {"published", "published", "Where the expected values of `measure` were published"},
        "published: { source: 'Demers et al., PODC 1987' }\n"
        "measure:\n"
        "  traffic: { metric: messages }"),
};

std::optional<Nemesis> read_schedule(ReadContext& in) {
  const Tree& file = in.file;
  if (!file.is_map()) {
    in.problems.add(file.mark, "a scenario must be a map, not " + found(file));
    return std::nullopt;
  }
  in.is_generated = is_generated(file);
  // The profile sets defaults, and the cluster says which nodes exist: before all else.
  if (const Tree* const profile = file.find("profile")) {
    read_field(in, *profile, *find_field("", "profile"));
  }
  in.schedule = profile_defaults(in.schedule.profile);
  if (file.find("preload") != nullptr) in.schedule.node.partitioning.founded_with_map = true;
  if (const Tree* const cluster = file.find("cluster")) {
    read_section(in, *cluster, "cluster", kClusterForm);
    if (const Tree* const capacity = cluster->find("capacity")) read_capacities(in, *capacity);
    read_systems(in, *cluster);
  }
  // The steps of a story may name the spare node.
  if (const Tree* const nemesis = file.find("nemesis");
      nemesis != nullptr && nemesis->find("tolerates") != nullptr &&
      file.find("checkup") != nullptr && in.is_cluster_known)
    make_room_for(*nemesis->find("tolerates"), in.schedule);
  if (const Tree* const preload = file.find("preload")) read_preload(in, *preload);
  read_section(in, file, "", kFileForm);
  if (const Tree* const membership = file.find("membership")) follow_detector(in, *membership);
  // A schedule that rejoin wrote omits `clients` only if there is one.
  if (in.problems.empty() && !in.is_generated) choose_clients(file, in.schedule);
  std::optional<Nemesis> nemesis = read_nemesis_section(in);
  if (const Tree* const found = file.find("found")) {
    // Expecting nothing allows unfinished steps, which would hide what such a file was saved for.
    const Tree* const code = found->is_map() ? found->find("code") : nullptr;
    in.schedule.expect.nothing = code == nullptr || code->text != "step-unfinished";
  }
  if (in.schedule.topology.sites.empty() && capabilities_of(in.schedule).has_levels)
    widen_local_quorums(in.schedule);
  check_whole(in);
  return nemesis;
}

}  // namespace rejoin::sim
