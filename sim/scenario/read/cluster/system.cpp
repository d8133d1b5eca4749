// `cluster.system`: what runs on the nodes, and what else a file may say of it.
#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/outside.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/merge/system_value.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/on_disk.hpp"
#include "sim/scenario/parse/path.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {

namespace {

// Text parameters that a file may also write as a list, or headers as a map.
bool takes_lines(std::string_view system, std::string_view param) {
  const std::string name = normal_name(param);
  return system == "program" && (name == "headers" || name == "acknowledged" ||
                                 name == "not_found" || name == "definitely_failed");
}

// One line for each item, or `key: value` for each entry.
Tree as_lines(const Entry& param, Problems& problems) {
  const Tree& value = param.value;
  const bool is_headers = same_name(param.key, "headers");
  if (!value.is_list() && !(is_headers && value.is_map() && !is_pick(value))) return value;
  Tree out = make_scalar("", value.mark);
  out.quoted = true;
  const auto add = [&](const std::string& prefix, const Tree& item) {
    if (!item.is_scalar() || item.text.find('\n') != std::string::npos) {
      problems.add(item.mark, "each item of `" + param.key + "` must be one line of text",
                   is_headers ? "put it in quotes" : "");
    }
    append_item(out.text, prefix + item.text, "\n");
  };
  for (const Tree& item : value.items) add("", item);
  for (const Entry& entry : value.entries) add(entry.key + ": ", entry.value);
  if (out.text.empty()) out.text = "none";
  return out;
}

// The deepest entry of the path with which a problem starts, as in "`write.before` has ...".
Mark mark_of_problem(const Tree& system, std::string_view says, const Mark& fallback) {
  if (says.starts_with("on node-")) says.remove_prefix(says.find(' ', 3) + 1);
  if (!says.starts_with('`')) return fallback;
  const Mark* out = &fallback;
  const Tree* map = &system;
  for (const std::string& key : split_at(std::string(says.substr(1, says.find('`', 1) - 1)), ".")) {
    const auto entry =
        algo::find_if(map->entries, [&key](const Entry& each) { return same_name(each.key, key); });
    if (entry == map->entries.end()) break;
    out = &entry->mark;
    map = &entry->value;
  }
  return *out;
}

}  // namespace

void read_system(ReadContext& in, const Tree& value) {
  Tree system = flat_system(value, in.vocabulary);
  if (Tree* const program = system.find(kProgramSystem);
      program != nullptr && program->kind == Tree::Kind::null && implies_program(system) &&
      system.find("command") == nullptr) {
    *program = make_scalar("none", program->mark);
  }
  const auto reject = [&in](const Mark& mark, const std::string& name) {
    // In a map, the first key may be any parameter, so no name counts as a misspelling.
    report_unknown_plugin(in.vocabulary, "system", name, {});
    in.problems.add(mark, "unknown system `" + name + "`",
                    known_hint(name, names_of(in.vocabulary.systems)));
  };
  if (!system.is_map() || system.entries.empty() || is_pick(system)) {
    if (system.is_scalar()) {
      reject(value.mark, value.text);
    } else {
      wrong(in, value, "system", "the name of a system, or a map of it to its parameters");
    }
    return;
  }
  const Entry& named = system.entries.front();
  const Vocabulary::Plugin* const plugin = find_plugin(in.vocabulary.systems, named.key);
  if (plugin == nullptr) return reject(named.mark, named.key);
  Tree params = make_map({}, system.mark);
  const Tree* settings = nullptr;
  Tree deployment = make_map({}, system.mark);
  Tree requests = make_map({}, system.mark);
  Tree sharding = make_map({}, system.mark);
  if (named.value.kind != Tree::Kind::null) {
    if (plugin->params.empty()) {
      wrong(in, named.value, plugin->name, "no parameters");
    } else {
      params.entries.push_back(
          {std::string(plugin->params.front().name), named.value.mark, named.value});
    }
  }
  for (const Entry& entry : system.entries) {
    if (&entry == &named) continue;
    if (plugin->takes_settings && normal_name(entry.key) == "settings") {
      settings = &entry.value;
    } else if (plugin->name == kProgramSystem &&
               find_named(kDeploymentForm, entry.key) != nullptr) {
      deployment.entries.push_back(entry);
    } else if (find_named(kShardingForm, entry.key) != nullptr &&
               find_named(plugin->params, entry.key) == nullptr) {
      if (entry.value.text != "none") sharding.entries.push_back(entry);
    } else if (plugin->name == kProgramSystem && find_named(kRequestsForm, entry.key) != nullptr) {
      requests.entries.push_back(entry);
    } else if (plugin->name == kProgramSystem && entry.key == "environment" &&
               (entry.value.is_list() || (entry.value.is_map() && !is_pick(entry.value)))) {
      wrong(in, entry.value, "environment", "one text, such as \"MODE=fast NAME='a b'\"");
    } else if (takes_lines(plugin->name, entry.key)) {
      params.entries.push_back({entry.key, entry.mark, as_lines(entry, in.problems)});
    } else {
      params.entries.push_back(entry);
    }
  }
  SystemOptions& out = in.schedule.cluster.system;
  out.name = plugin->name;
  out.params = read_params(in, params, *plugin, named.mark, false);
  if (settings != nullptr && want_map(in, *settings, "settings")) {
    for (const Entry& entry : settings->entries) {
      if (const auto text = read_as<std::string>(in, entry.value, entry.key, ParamType::text)) {
        out.settings.insert_or_assign(entry.key, *text);
        in.references.settings.emplace(entry.key, entry.mark);
      }
    }
  }
  // Commands are checked as they are read, and may refer to these.
  if (const Tree* const dotenv = deployment.find("dotenv")) out.deployment.dotenv = dotenv->text;
  if (const Tree* const variants = deployment.find("per-node")) declare_settings(in, *variants);
  read_entries(in, deployment, "`program`", kDeploymentForm, out.deployment);
  read_sharding(in, sharding, out);
  read_known(in, requests, kRequestsForm, out.requests);
  if (!in.problems.empty() || !plugin->problem) return;
  if (const auto problem = plugin->problem(out.params, in.schedule)) {
    in.problems.add(mark_of_problem(system, problem->says, named.mark),
                    "`" + plugin->name + "`: " + problem->says);
  }
}

Params read_program_params(ReadContext& in, const Entry& mechanism,
                           const Vocabulary::Plugin& plugin) {
  Tree params = mechanism.value;
  params.erase("settings");
  if (Tree* const list = params.find("guarantees"); list != nullptr && list->is_list()) {
    *list = as_lines({"guarantees", list->mark, *list}, in.problems);
    std::ranges::replace(list->text, '\n', ' ');
  }
  Params out = read_params(in, params, plugin, mechanism.mark, true);
  const Tree* const settings = mechanism.value.find("settings");
  if (settings == nullptr || !want_map(in, *settings, "settings")) return out;
  for (const Entry& entry : settings->entries) {
    if (const auto text = read_as<std::string>(in, entry.value, entry.key, ParamType::text))
      add_setting(out, entry.key, *text);
  }
  return out;
}

// A folder that a file names is beside the file; an override is beside the scenario. A scenario
// that travels in the program lies nowhere: then it is where the program was started.
std::string folder_at(const ReadContext& in, const Mark& mark, const std::string& given) {
  const auto is_file = [](const Mark& each) {
    return each.source != nullptr && !each.source->file.starts_with("--");
  };
  const Mark& at = is_file(mark) ? mark : in.file.mark;
  std::string path = file_beside(is_file(at) ? at.source->file : "", given);
  if (is_builtin(path)) path = given;
  return normal_path(absolute_path(path));
}

// What is about the built-in node, where another system runs in its place: nobody would hear of it.
void check_system(ReadContext& in) {
  if (capabilities_of(in.schedule).has_node_options) return;
  check_settings(in);
  const auto typed = [](const Entry& entry) {
    return entry.value.alias.empty() ? entry.key : entry.value.alias;
  };
  const auto refuse = [&in](const Entry& entry, const std::string& key) {
    in.problems.add(entry.mark,
                    "`" + key + "` applies only to the built-in node, but `cluster.system` runs " +
                        in.schedule.cluster.system.name + " instead",
                    "remove it");
  };
  for (const Entry& entry : in.file.entries) {
    const std::string key = normal_name(entry.key);
    const bool is_none = key == "sync" && entry.value.is_scalar() && entry.value.text == "none";
    if (is_none) continue;
    const bool is_profile = key == "profile" && in.schedule.profile == "clusterkit";
    if (is_profile || key == "sync" || is_of_builtin_node("", key)) {
      refuse(entry, typed(entry));
      continue;
    }
    for (const Entry& part : entry.value.entries) {
      if (key == "cluster" && part.key == "replication") continue;  // see ClusterOptions::copies
      if (is_of_builtin_node(key, part.key)) refuse(part, entry.key + "." + typed(part));
      const bool is_level =
          key == "client" && (same_name(part.key, "read") || same_name(part.key, "write"));
      if (is_level && !in.schedule.cluster.system.deployment.driver.empty()) {
        in.problems.add(part.mark, "a `driver` does not get `client." + typed(part) + "`",
                        "give the level in each step");
      }
    }
  }
}

}  // namespace rejoin::sim
