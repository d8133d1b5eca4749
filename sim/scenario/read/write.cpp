// Schedules as scenario files: what fuzzing saves and shrinking writes.
#include <algorithm>
#include <limits>
#include <utility>

#include "model/outside.hpp"
#include "model/params.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/migrate/migrate.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/print.hpp"
#include "sim/scenario/read/read.hpp"
#include "sim/scenario/read/timeline/keys.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

Tree map_of(std::vector<std::pair<std::string, Tree>> entries) {
  Tree out = make_map({});
  for (auto& [key, value] : entries) out.entries.push_back({key, {}, std::move(value)});
  return out;
}

namespace {

// `4.82211065s`: whoever reads a file does not count nine digits.
std::string readable(Duration duration) {
  constexpr std::size_t kReadable = 7;  // `14500ms`
  const Duration rest = duration % Duration(1min);
  if (duration < 0ns || rejoin::to_text(rest).size() <= kReadable) return rejoin::to_text(duration);
  constexpr std::pair<Duration, std::string_view> kUnits[] = {{1s, "s"}, {1ms, "ms"}, {1us, "us"}};
  for (const auto& [unit, name] : kUnits) {
    if (rest < unit) continue;
    std::string digits = std::to_string(unit.count() + rest.count() % unit.count());
    digits.front() = '.';
    digits.erase(digits.find_last_not_of('0') + 1);
    const std::string whole = duration == rest ? "" : rejoin::to_text(duration - rest);
    return whole + std::to_string(rest / unit) + digits + std::string(name);
  }
  return rejoin::to_text(duration);
}

}  // namespace

Tree text_tree(const std::string& text) {
  Tree out = make_scalar(text);
  out.quoted = true;
  return text.empty() ? Tree() : out;
}

Tree texts_tree(const std::vector<std::string>& texts) {
  Tree out = make_list({});
  for (const std::string& text : texts) out.items.push_back(text_tree(text));
  return out;
}

Tree texts_tree(const TreeMap<std::string, std::string>& texts) {
  Tree out = make_map({});
  for (const auto& [name, text] : texts) {
    out.entries.push_back({name, {}, make_scalar(text)});
    out.entries.back().value.quoted = true;
  }
  return out;
}

Tree tree_of(Duration duration) {
  return make_scalar(readable(duration));
}

Tree tree_of(const ParamValue& value) {
  const auto hosts = [](const Selectors& list) {
    Tree out = make_list({});
    for (const Selector& each : list) out.items.push_back(make_scalar(rejoin::to_text(each)));
    return out;
  };
  if (const auto* list = std::get_if<Selectors>(&value); list && list->size() > 1) {
    return hosts(*list);
  }
  const auto* const sets = std::get_if<std::vector<Selectors>>(&value);
  if (sets != nullptr && !sets->empty()) {
    Tree out = make_list({});
    for (const auto& set : *sets) out.items.push_back(hosts(set));
    return out;
  }
  if (const auto* delay = std::get_if<Delay>(&value)) return tree_of(delay->options());
  return make_scalar(to_text(value));
}

Tree tree_of(const Params& params) {
  Tree out = make_map({});
  for (const auto& [name, value] : params.all()) out.set(written_name(name), tree_of(value));
  return out;
}

namespace {

// Those that differ from the plugin's defaults. `first_alone`: the first may stand for all.
Tree short_tree_of(const Params& params, const Vocabulary::Plugin& plugin, bool first_alone) {
  const Params defaults = default_params(plugin.params);
  Params chosen;
  for (const auto& [name, value] : params.all()) {
    const auto usual = defaults.all().find(name);
    if (usual == defaults.all().end() || usual->second != value) chosen.set(name, value);
  }
  Tree out = tree_of(chosen);
  if (!first_alone || out.entries.size() != 1 || plugin.params.empty()) return out;
  const Entry& only = out.entries.front();
  const bool is_first = only.key == written_name(plugin.params.front().name);
  return is_first && (only.value.is_scalar() || only.value.is_list()) ? Tree(only.value) : out;
}

// `key-7` followed by `key-8`? A name with `..` in it is written alone: it would be cut there.
bool follows(const Key& before, const Key& key) {
  if (before.find("..") != std::string::npos) return false;
  const std::size_t digits = before.find_last_not_of("0123456789") + 1;
  const auto number = parse_integer(std::string_view(before).substr(digits));
  return number && digits != 0 && *number != std::numeric_limits<std::int64_t>::max() &&
         key == before.substr(0, digits) + std::to_string(*number + 1);
}

// `vocabulary`: to be as short as it allows; none: whole.
Tree step_tree(const Step& step, const Vocabulary* vocabulary) {
  Tree out = map_of({{"label", make_scalar(step.label)}});
  add_trigger(step.trigger, out);
  if (const auto* operate = std::get_if<action::Operate>(&step.action)) {
    const bool sets = operate->kind == OperationKind::configure;
    out.set(sets ? "set" : to_name(operate->kind), operation_tree(*operate));
    out = write_form(kOperateOptions, *operate, std::move(out));
  } else if (const auto* workload = std::get_if<action::Workload>(&step.action)) {
    out.set("workload", write_form(kWorkloadForm, *workload));
    out = write_form(kWorkloadOptions, *workload, std::move(out));
  } else if (const auto* inject = std::get_if<action::Inject>(&step.action)) {
    const auto* const plugin =
        vocabulary == nullptr ? nullptr : find_plugin(vocabulary->faults, inject->fault);
    out.set(inject->fault, plugin == nullptr ? tree_of(inject->params)
                                             : short_tree_of(inject->params, *plugin, true));
    out = write_form(kFaultOptions, *inject, std::move(out));
  } else if (const auto* end = std::get_if<action::End>(&step.action)) {
    const Tree label = make_scalar(end->label);
    out.set("end", end->only_if_waiting ? make_map("waiting", {}, label) : label);
  } else if (awaits_replicas(step)) {
    out.set("wait", make_scalar("converged"));
  } else if (std::holds_alternative<trigger::Next>(step.trigger)) {
    out.set("wait", make_scalar("true"));
  }
  if (step.origin != Step::Origin::file || looks_drawn(step.label))
    out.set("origin", member_tree(step.origin));
  return out;
}

// The scalar keys that differ from the profile's defaults.
void add_fields(const Schedule& schedule, const Vocabulary* vocabulary, Tree& file) {
  const Schedule defaults = profile_defaults(schedule.profile);
  Schedule with_preload = defaults;
  with_preload.preload = schedule.preload;
  with_preload.cluster.nodes = schedule.cluster.nodes;
  with_preload.node.partitioning.replication = schedule.node.partitioning.replication;
  set_preload_defaults(with_preload);
  for (const Field& field : fields()) {
    if (!capabilities_of(schedule).has_node_options && field.is(Field::kBuiltinNode)) continue;
    const ParamValue value = field.get(schedule, field);
    const bool has_other_default =
        field.is(Field::kOfDetector) && !schedule.node.membership.detector_params.all().empty();
    if (!field.is(Field::kAlwaysWritten) && !has_other_default &&
        value == field.get(defaults, field) && value == field.get(with_preload, field))
      continue;
    // `network.bursts` is a map in a map.
    Tree* map = &file;
    for (std::string_view path = field.section; !path.empty();) {
      const std::string_view name = path.substr(0, path.find('.'));
      if (map->find(name) == nullptr) map->set(name, make_map({}));
      map = map->find(name);
      path.remove_prefix(std::min(path.size(), name.size() + 1));
    }
    const Params& params = field.params_in(schedule);
    map->set(
        field.key,
        params.all().empty()
            ? tree_of(value)
            : plugin_tree(std::get<std::string>(value), params,
                          vocabulary == nullptr ? nullptr : &(vocabulary->*field.rules.plugins)));
  }
}

}  // namespace

Tree tree_of(const std::vector<Key>& keys) {
  Tree out = make_list({});
  for (std::size_t i = 0; i < keys.size();) {
    std::size_t last = i;
    while (last + 1 < keys.size() && follows(keys[last], keys[last + 1])) ++last;
    out.items.push_back(make_scalar(last == i ? keys[i] : keys[i] + ".." + keys[last]));
    out.items.back().quoted = looks_like_several(out.items.back().text);
    i = last + 1;
  }
  if (out.items.size() != 1) return out;
  Tree one = std::move(out.items[0]);
  return one;
}

Tree plugin_tree(const std::string& name, const Params& params,
                 const std::vector<Vocabulary::Plugin>* among) {
  const auto* const plugin = among == nullptr ? nullptr : find_plugin(*among, name);
  if (plugin == nullptr) return map_of({{name, tree_of(params)}});
  Tree chosen = short_tree_of(params, *plugin, false);
  if (chosen.entries.empty()) return make_scalar(name);
  return map_of({{name, std::move(chosen)}});
}

namespace {

Tree check_tree(const Schedule& schedule, const Vocabulary* vocabulary) {
  Tree out = make_list({});
  for (const std::string& name : schedule.check) {
    const auto params = schedule.check_params.find(name);
    out.items.push_back(
        params == schedule.check_params.end()
            ? make_scalar(name)
            : plugin_tree(name, params->second,
                          vocabulary == nullptr ? nullptr : &vocabulary->invariants));
  }
  return out;
}

Tree sync_tree(const Schedule& schedule, const Vocabulary* vocabulary) {
  Tree sync = make_list({});
  for (const SyncOptions::Mechanism& mechanism : schedule.node.sync.mechanisms) {
    Params params;
    Tree settings = make_map({});
    for (const auto& [name, value] : mechanism.params.all()) {
      if (!name.starts_with(kSettingPrefix)) params.set(name, value);
    }
    for (const auto& [name, value] : settings_in(mechanism.params))
      settings.set(name, member_tree(value));
    Tree& written = sync.items.emplace_back(plugin_tree(
        mechanism.name, params, vocabulary == nullptr ? nullptr : &vocabulary->mechanisms));
    if (!settings.entries.empty())
      written.entries.front().value.set("settings", std::move(settings));
  }
  if (sync.items.empty()) return make_scalar("none");
  const bool is_short = vocabulary != nullptr && sync.items.size() == 1;
  return is_short ? Tree(sync.items.front()) : sync;
}

}  // namespace

Tree as_tree(const Schedule& schedule, const Vocabulary* vocabulary) {
  Tree file = write_form(kFileForm, schedule, map_of({{"format", member_tree(kFormat)}}));
  add_fields(schedule, vocabulary, file);
  add_nodes_settings(schedule, file);
  if (const SystemOptions& system = schedule.cluster.system; !system.name.empty()) {
    if (file.find("cluster") == nullptr) file.set("cluster", make_map({}));
    file.find("cluster")->set("system", system_tree(system, vocabulary));
  }
  add_deployments(schedule, file, vocabulary);
  add_network(schedule, file);
  if (capabilities_of(schedule).has_node_options) file.set("sync", sync_tree(schedule, vocabulary));
  Tree timeline = make_list({});
  for (const Step& step : schedule.timeline) timeline.items.push_back(step_tree(step, vocabulary));
  file.set("timeline", std::move(timeline));
  file.set("check", check_tree(schedule, vocabulary));
  return in_order(file);
}

Tree system_tree(const SystemOptions& system, const Vocabulary* vocabulary) {
  const Tree plugin = plugin_tree(system.name, system.params,
                                  vocabulary == nullptr ? nullptr : &vocabulary->systems);
  if (system.settings.empty() && system.requests == Requests{}) return plugin;
  Tree out = make_map({});
  const bool is_named = plugin.is_scalar();
  out.set(system.name, is_named ? make_map({}) : plugin.entries.front().value);
  if (!system.settings.empty()) out.find(system.name)->set("settings", texts_tree(system.settings));
  return write_form(kRequestsForm, system.requests, std::move(out));
}

}  // namespace rejoin::sim
