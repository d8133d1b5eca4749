#include "sim/scenario/format/read.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/yaml/merge.hpp"

namespace rejoin::sim {

const Vocabulary::Plugin* find_plugin(const std::vector<Vocabulary::Plugin>& among,
                                      std::string_view name) {
  return find_named(among, name);
}

std::vector<std::string> names_of(const std::vector<Vocabulary::Plugin>& plugins) {
  std::vector<std::string> out;
  for (const auto& plugin : plugins) out.push_back(plugin.name);
  return out;
}

namespace {

// Whether this program has written it: `found` is in what it saves, and its schedules have all
// three of the others. It did not always quote names that look like several keys (`key-1-key-2`).
bool is_written_here(const Tree& file) {
  const auto has = [&file](std::string_view key) { return file.find(key) != nullptr; };
  return has("found") || (has("name") && has("seed") && has("profile") && !has("extends"));
}

// `cluster` for `nodes`. Empty: no section has such a key, or more than one.
std::string_view only_section_with(std::string_view key) {
  std::string_view out;
  for (const Field& field : fields()) {
    if (!same_name(field.key, key)) continue;
    if (field.section.empty() || !out.empty()) return {};
    out = field.section;
  }
  return out;
}

}  // namespace

const Form<Schedule> ScheduleReader::kFile = {
    {"format", "format", nullptr, "the version of the file format", kRequired},
    {"name", "text", by<&Self::read_name>, "of the scenario; else the file's stem"},
    {"about", "text", into<&Schedule::about>, "for reports; else the comment at the top"},
    {"extends", "string", nullptr,
     "a file to build on, relative to this one, or a built-in one: builtin:seed/t0-t5.yaml"},
    {"trials", "count", by<&Self::read_trials>, "runs of one command, with seeds from `seed` on"},
    {"found", "anything", nullptr, "what a saved failure showed"},
    {"network", "network", by<&Self::read_network>, "what a message meets on its way"},
    {"topology", "topology", by<&Self::read_topology>, "where hosts are, and the links between"},
    {"sync", "sync", by<&Self::read_sync>, "how a node gets data that it missed"},
    {"timeline", "steps", by<&Self::read_timeline>, "what happens, step by step"},
    {"nemesis", "nemesis", nullptr, "faults that a seed draws"},  // after all else
    {"check", "check", by<&Self::read_check>, "invariants to judge, besides what is promised"},
    {"expect", "expect", by<&Self::read_expect>, "what must be seen"},
    {"thresholds", "thresholds", nullptr, "what `rejoin compare` must find"},  // of no run
};

const Form<Schedule> ScheduleReader::kCluster = {
    {"system", "system", by<&Self::read_system>, "what runs on the nodes"},
};

Schedule ScheduleReader::read(const Tree& file) {
  if (!file.is_map()) {
    problems_.add(file.mark, "a scenario is a map of keys, not " + found(file));
    return {};
  }
  home_ = file.mark;
  written_here_ = is_written_here(file);
  // The profile sets defaults, and the cluster says which nodes exist: before all else.
  if (const Tree* const profile = file.find("profile")) {
    read_field(*profile, *find_field("", "profile"));
  }
  apply_profile(schedule_);
  if (const Tree* const cluster = file.find("cluster")) read_section(*cluster, "cluster", kCluster);
  read_section(file, "", kFile);
  read_nemesis_section(file);
  schedule_.expect.nothing = file.find("found") != nullptr;
  check_whole(file);
  return std::move(schedule_);
}

// `form`: its keys that are no fields.
void ScheduleReader::read_section(const Tree& tree, const std::string& section,
                                  const Form<Schedule>& form) {
  if (!want_map(tree, section)) return;
  const bool is_file = section.empty();
  const std::string called = is_file ? "a scenario" : "`" + section + "`";
  const std::vector<std::string> within = is_file ? sections() : sections_within(section);
  for (const Entry& entry : tree.entries) {
    const std::string name = written_name(normal_name(entry.key));
    if (is_ignored(entry.key) || (is_file && (name == "profile" || name == "cluster"))) continue;
    if (const auto* const key = find_named(form, name)) {
      if (key->read != nullptr) key->read(*this, entry, schedule_);
    } else if (const Field* const field = find_field(section, name)) {
      read_field(entry.value, *field);
    } else if (std::find(within.begin(), within.end(), name) != within.end()) {
      read_section(entry.value, is_file ? name : section + "." + name, {});
    } else if (const std::string home(only_section_with(name)); !home.empty()) {
      problems_.add(entry.mark, "unknown key `" + entry.key + "` in " + called,
                    "it belongs to `" + home + "`: `" + home + "." + entry.key + "`");
    } else {
      std::vector<std::string> known = keys_of_section(section);
      known.insert(known.end(), within.begin(), within.end());
      unknown_key(entry, called, known_keys(form, std::move(known)));
    }
  }
}

void ScheduleReader::read_name(const Tree& value) {
  const auto name = read_as<std::string>(value, "name", ParamType::text);
  if (name && name->empty()) wrong(value, "name", "a text");
  schedule_.name = name.value_or("");
}

void ScheduleReader::read_trials(const Tree& value) {
  (void)read_count(value, "trials");  // the scenario keeps it, not a schedule
}

void ScheduleReader::read_field(const Tree& value, const Field& field) {
  // No hosts is a value: a nemesis may have named some, where the file says nothing.
  const std::string_view fallback = field.type == ParamType::hosts ? "none" : "";
  const auto read =
      read_value(value, {field.key, field.type, {}, fallback, field.help, field.choices});
  if (read && check_bounds(value, field, *read)) {
    field.set(schedule_, *read, field);
  } else if (field.section == "cluster") {
    cluster_known_ = false;
  }
}

// ---- Sync ----------------------------------------------------------------------------------

void ScheduleReader::read_sync(const Tree& sync) {
  if (sync.kind == Tree::Kind::null || is_pick(sync)) {
    return wrong(sync, "sync", "a mechanism, or none");
  }
  std::set<std::string> seen;
  const Tree mechanisms = normal_sync(sync);
  for (const Tree& item : mechanisms.items) {
    if (!item.is_map() || item.entries.size() != 1) {
      wrong(item, "sync", "names of mechanisms");
      continue;
    }
    const Entry& entry = item.entries[0];
    if (normal_name(entry.key) == "none") {
      if (mechanisms.items.size() > 1) {
        problems_.add(entry.mark, "`none` is no mechanism at all, so it stands alone");
      }
      continue;
    }
    const Vocabulary::Plugin* const plugin = find_plugin(vocabulary_.mechanisms, entry.key);
    if (plugin == nullptr) {
      const auto known =
          known_keys(vocabulary_.mechanisms, known_keys(vocabulary_.presets, {"none"}));
      problems_.add(entry.mark, "unknown mechanism `" + entry.key + "`",
                    known_hint(entry.key, known));
      continue;
    }
    if (!seen.insert(plugin->name).second) {
      problems_.add(entry.mark, "the mechanism `" + plugin->name + "` twice");
    }
    schedule_.node.sync.mechanisms.push_back(
        {plugin->name, read_params(entry.value, *plugin, entry.mark, false)});
  }
}

// ---- What must be seen ---------------------------------------------------------------------

// Names, and maps of one name and its parameters.
void ScheduleReader::read_check(const Tree& list) {
  Tree names = make_list({}, list.mark);
  for (const Tree& item : one_or_many(list)) {
    if (!item.is_map() || item.entries.size() != 1 || is_pick(item)) {
      names.items.push_back(item);
      continue;
    }
    const Entry& entry = item.entries[0];
    names.items.push_back(make_scalar(entry.key, entry.mark));
    const Vocabulary::Plugin* plugin = find_plugin(vocabulary_.invariants, entry.key);
    if (plugin == nullptr) continue;  // told below
    const bool first_alone = !plugin->params.empty() && plugin->params.front().fallback.empty();
    Params params = read_params(entry.value, *plugin, entry.mark, first_alone);
    if (plugin->params.empty()) continue;
    if (!schedule_.check_params.emplace(plugin->name, std::move(params)).second) {
      problems_.add(entry.mark, "the invariant `" + plugin->name + "` twice");
    }
  }
  const bool is_one = list.is_scalar() || list.is_list() || list.is_map();
  schedule_.check = read_invariants(is_one ? names : list, "check");
  for (const std::string& name : schedule_.check) {
    const Vocabulary::Plugin* plugin = find_plugin(vocabulary_.invariants, name);
    if (plugin == nullptr || plugin->params.empty()) continue;
    if (schedule_.check_params.contains(name)) continue;
    schedule_.check_params.emplace(name,
                                   read_params(make_map({}, list.mark), *plugin, list.mark, false));
  }
}

std::vector<std::string> ScheduleReader::read_invariants(const Tree& list, std::string_view key) {
  std::vector<std::string> out;
  if (!list.is_list() && !list.is_scalar()) {
    wrong(list, key, "a list of invariants");
    return out;
  }
  for (const Tree& item : one_or_many(list)) {
    const Vocabulary::Plugin* plugin =
        item.is_scalar() ? find_plugin(vocabulary_.invariants, item.text) : nullptr;
    // A fault that touches nothing is vacuous, too.
    if (plugin == nullptr && item.is_scalar() && key == "vacuous") {
      plugin = find_plugin(vocabulary_.faults, item.text);
    }
    if (plugin != nullptr) {
      out.push_back(plugin->name);
    } else if (key == "vacuous" && (item.text == "reads" || item.text == "writes")) {
      out.push_back(item.text);
    } else if (item.is_scalar()) {
      problems_.add(item.mark, "unknown invariant `" + item.text + "`",
                    known_hint(item.text, names_of(vocabulary_.invariants)));
    } else {
      wrong(item, key, "names of invariants");
    }
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

const Form<Expectation> ScheduleReader::kExpect = {
    {"violates", "invariants", by<&Self::read_expected>, "exactly these invariants break"},
    {"vacuous", "invariants-or-faults", by<&Self::read_expected>,
     "these may have judged, or touched, nothing"},
    {"metrics", "metrics", by<&Self::read_metrics>},
};

const Form<MetricBound> ScheduleReader::kBound = {
    {"at-least", "figure", into<&MetricBound::at_least>},
    {"at-most", "figure", into<&MetricBound::at_most>},
    {"equals", "figure", into<&MetricBound::equals>},
};

void ScheduleReader::read_expect(const Tree& expect) {
  if (want_map(expect, "expect")) read_form(expect, "`expect`", kExpect, schedule_.expect);
}

void ScheduleReader::read_expected(const Entry& entry, Expectation& out) {
  const std::string key = normal_name(entry.key);
  (key == "violates" ? out.violates : out.vacuous) = read_invariants(entry.value, key);
}

void ScheduleReader::read_metrics(const Tree& metrics) {
  if (!want_map(metrics, "metrics")) return;
  for (const Entry& metric : metrics.entries) {
    if (!is_ignored(metric.key)) read_metric(metric);
  }
}

std::optional<std::string> ScheduleReader::known_metric(const Mark& mark, const std::string& name) {
  const auto known = std::find_if(vocabulary_.metrics.begin(), vocabulary_.metrics.end(),
                                  [&](const std::string& each) { return same_name(each, name); });
  if (known != vocabulary_.metrics.end()) return *known;
  problems_.add(mark, "unknown metric `" + name + "`", known_hint(name, vocabulary_.metrics));
  return std::nullopt;
}

// Metrics are whole numbers: of nanoseconds or bytes, too, where their names end so.
std::optional<std::int64_t> ScheduleReader::read_figure(const Tree& value, std::string_view name) {
  std::optional<std::int64_t> out;
  if (value.is_scalar()) {
    if (const auto plain = parse_integer(value.text)) out = *plain;
    if (const auto time = parse_duration(value.text)) out = time->count();
    if (const auto size = parse_size(value.text)) out = static_cast<std::int64_t>(*size);
  }
  if (!out) wrong(value, name, "a whole number, a duration or a size");
  return out;
}

void ScheduleReader::read_metric(const Entry& entry) {
  const std::optional<std::string> known = known_metric(entry.mark, entry.key);
  if (!known) return;
  MetricBound bound;
  bound.where = to_text(entry.mark);
  if (!entry.value.is_map()) {
    bound.equals = read_figure(entry.value, entry.key);
  } else {
    read_form(entry.value, "a bound", kBound, bound);
    if (!bound.at_least && !bound.at_most && !bound.equals && problems_.empty()) {
      wrong(entry.value, entry.key, "at-least, at-most or equals");
    }
    if (bound.at_least && bound.at_most && *bound.at_least > *bound.at_most) {
      problems_.add(entry.mark, "no value of `" + entry.key + "` is both at least " +
                                    std::to_string(*bound.at_least) + " and at most " +
                                    std::to_string(*bound.at_most));
    }
  }
  schedule_.expect.metrics.insert_or_assign(*known, bound);
}

void ScheduleReader::check_name(const Tree* section, std::string_view key,
                                const std::vector<Vocabulary::Plugin>& among, std::string& name) {
  const Tree* const value = section != nullptr ? section->find(key) : nullptr;
  if (const auto* plugin = find_plugin(among, name)) {
    name = plugin->name;
  } else if (value != nullptr && value->is_scalar()) {
    problems_.add(value->mark, "unknown " + std::string(key) + " `" + name + "`",
                  known_hint(name, names_of(among)));
  }
}

void ScheduleReader::check_whole(const Tree& file) {
  const Tree* const cluster = file.find("cluster");
  check_name(cluster, "placement", vocabulary_.placements, schedule_.node.partitioning.placement);
  check_name(file.find("membership"), "detector", vocabulary_.detectors,
             schedule_.node.membership.detector);
  check_name(&file, "conflict", vocabulary_.conflicts, schedule_.node.store.conflict);
  check_compositions(file);
  check_system(file);
  if (cluster_known_ && schedule_.cluster.founders > schedule_.cluster.nodes) {
    problems_.add(cluster->find("founders")->mark,
                  "more founders than nodes: " + std::to_string(schedule_.cluster.founders) +
                      " of " + std::to_string(schedule_.cluster.nodes));
  }
  if (schedule_.timeline.empty() && file.find("timeline") == nullptr) {
    problems_.add(file.mark, "a scenario needs a `timeline`");
  }
  check_steps();
}

// What the steps that this reader has read refer to.
void ScheduleReader::check_steps() {
  check_keys();
  check_sites();
  check_ends();
  check_faults();
}

// What is right by itself and makes no sense together.
void ScheduleReader::check_compositions(const Tree& file) {
  if (!problems_.empty()) return;
  const auto mark_of = [&file](std::string_view key) {
    const Tree* const value = file.find(key);
    return value != nullptr ? value->mark : file.mark;
  };
  const auto* const conflict = find_plugin(vocabulary_.conflicts, schedule_.node.store.conflict);
  if (conflict != nullptr && conflict->refuses) {
    const std::string why = conflict->refuses({}, schedule_);
    const bool by_conflict = file.find("conflict") != nullptr;
    if (!why.empty()) problems_.add(mark_of(by_conflict ? "conflict" : "versions"), why);
  }
  for (const SyncOptions::Mechanism& each : schedule_.node.sync.mechanisms) {
    const auto* const mechanism = find_plugin(vocabulary_.mechanisms, each.name);
    if (mechanism == nullptr || !mechanism->refuses) continue;
    const std::string why = mechanism->refuses(each.params, schedule_);
    if (!why.empty()) problems_.add(mark_of("sync"), "`" + each.name + "`: " + why);
  }
  check_operations();
}

void ScheduleReader::check_sites() {
  std::vector<std::string> known;
  for (const TopologyOptions::Site& site : schedule_.topology.sites) known.push_back(site.name);
  for (const Use& use : sites_) {
    if (std::find(known.begin(), known.end(), use.name) != known.end()) continue;
    problems_.add(use.mark, "there is no site `" + use.name + "`",
                  known.empty() ? "the scenario has no `topology`" : known_hint(use.name, known));
  }
}

// What a fault says about its own parameters, in this cluster.
void ScheduleReader::check_faults() {
  if (!problems_.empty()) return;  // the values may be none that a file can have
  for (const FaultUse& use : faults_) {
    if (!use.fault->problem) continue;
    if (const auto problem = use.fault->problem(use.params, schedule_)) {
      const auto mark = use.marks.find(problem->value);
      problems_.add(mark != use.marks.end() ? mark->second : use.mark,
                    "`" + use.fault->name + "`: " + problem->says);
    }
  }
}

}  // namespace rejoin::sim
