#include "sim/scenario/migrate/migrate.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/lookalikes.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/migrate/relocation.hpp"

namespace rejoin::sim {
namespace migrate_file {
namespace {

// Nothing of a file of another format is read: what its keys mean there is not known here. One that
// names none is taken for one of today.
void check_format(Tree& file, Problems& problems, std::vector<std::string>& notes) {
  const std::string known = std::to_string(kFormat);
  const Tree* const format = file.find("format");
  if (format == nullptr) {
    const std::string name = file.mark.source != nullptr ? file.mark.source->file : "";
    notes.push_back(name + " has no `format`; assuming `format: " + known +
                    "`. Add that as its first line");
    file.set("format", make_scalar(known, file.mark));
    return;
  }
  const auto number = parse_integer(format->is_scalar() ? format->text : "");
  if (!number) {
    problems.add(format->mark, "`format` takes " + known + ", not " + found(*format));
  } else if (*number != kFormat) {
    const bool newer = *number > kFormat;
    problems.add(format->mark,
                 "the file has format " + format->text + ", and this rejoin reads format " + known,
                 newer ? "upgrade rejoin to read this file" : "the first format is 1");
  }
}

Tree added(Tree value) {
  value.is_migrated = true;
  return value;
}

bool is_failure_from_before(const Tree& file, std::int64_t simulation_version) {
  const Tree* const found = file.find("found");
  if (found == nullptr) return false;
  const Tree* const version = found->find("simulation-version");
  return version == nullptr || parse_integer(version->text).value_or(0) < simulation_version;
}

// A failure that was saved before runs waited for an external system keeps its course.
void start_without_waiting(Tree& file) {
  constexpr std::int64_t kFirstWaitingVersion = 12;
  if (!is_failure_from_before(file, kFirstWaitingVersion)) return;
  const Mark mark = file.find("found")->mark;
  const Tree* const cluster = file.find("cluster");
  const bool is_external = cluster != nullptr && (cluster->find("system") != nullptr ||
                                                  cluster->find("roles") != nullptr);
  if (!is_external && file.find("extends") == nullptr) return;
  if (file.find("limits") == nullptr) file.set("limits", added(make_map({}, mark)));
  Tree& limits = *file.find("limits");
  if (limits.is_map() && limits.find("await-system") == nullptr)
    limits.set("await-system", added(make_scalar("false", mark)));
}

// Calls `visit` with `cluster.system` and with each role. A system's parameters may stand in these
// maps, or in a map below its name.
template <class Visit>
void for_each_system(Tree& file, const Visit& visit) {
  Tree* const cluster = file.find("cluster");
  if (cluster == nullptr) return;
  if (Tree* const system = cluster->find("system")) visit(*system);
  if (Tree* const roles = cluster->find("roles")) {
    for (Entry& role : roles->entries) visit(role.value);
  }
}

// The map that has the parameters of a system of real programs. Null for any other system.
Tree* machine_params_of(Tree& system) {
  for (const char* const name : {"program", "maelstrom"}) {
    if (Tree* const value = system.find(name))
      return value->is_map() && !is_pick(*value) ? value : &system;
  }
  return nullptr;
}

// A failure that was saved before clocks had noise, and before machines had the mounts and the
// files of a container, keeps its course.
void keep_plain_machines(Tree& file) {
  constexpr std::int64_t kFirstContainerVersion = 20;
  if (!is_failure_from_before(file, kFirstContainerVersion)) return;
  // A role inherits what the system states.
  const Tree* shared = file.find("cluster");
  if (shared != nullptr) shared = shared->find("system");
  const auto states = [](const Tree* map, const char* key) {
    return map != nullptr && map->find(key) != nullptr;
  };
  for_each_system(file, [&](Tree& system) {
    Tree* const params = machine_params_of(system);
    if (params == nullptr) return;
    for (const char* const key : {"clock-noise", "container"}) {
      if (!states(params, key) && !states(&system, key) && !states(shared, key))
        params->set(key, added(make_scalar("false", params->mark)));
    }
  });
}

// Calls `visit` with the `functions` of each system.
template <class Visit>
void for_each_functions(Tree& file, const Visit& visit) {
  for_each_system(file, [&visit](Tree& system) {
    for (Tree* const map : {&system, system.find("program")}) {
      if (map != nullptr && map->find("functions") != nullptr) visit(*map->find("functions"));
    }
  });
}

// Earlier versions saved `functions` as one text, with lines such as `cas: REQUEST` and
// `cas.false-if: 412`. Returns the map, which keeps that text, or a null tree for any other text.
Tree functions_of_lines(const std::string& lines, const Mark& mark) {
  Tree out = make_map({}, mark);
  for (const std::string& line : split_at(lines, "\n")) {
    if (line.empty()) continue;
    const std::string path = line.substr(0, line.find(": "));
    if (path.size() == line.size() || path.find(' ') != std::string::npos) return {};
    const std::string name = path.substr(0, path.find('.'));
    const std::string field = name == path ? "request" : path.substr(name.size() + 1);
    Tree value =
        make_scalar(std::string(trimmed(std::string_view(line).substr(path.size() + 1))), mark);
    value.quoted = true;
    if (out.find(name) == nullptr) out.set(name, make_map({}, mark));
    Tree& function = *out.find(name);
    if (Tree* const first = function.find(field)) {
      if (!first->is_list()) *first = make_list({*first}, mark);
      first->items.push_back(std::move(value));
    } else {
      function.set(field, std::move(value));
    }
  }
  out.text = lines;
  return out;
}

void split_functions(Tree& functions) {
  if (!functions.is_scalar()) return;
  Tree map = functions_of_lines(functions.text, functions.mark);
  if (map.is_map()) functions = std::move(map);
}

bool is_same_tree(const Tree& one, const Tree& other) {
  const auto is_same_entry = [](const Entry& a, const Entry& b) {
    return a.key == b.key && is_same_tree(a.value, b.value);
  };
  return one.text == other.text && std::ranges::equal(one.items, other.items, is_same_tree) &&
         std::ranges::equal(one.entries, other.entries, is_same_entry);
}

// Undoes split_functions, unless an override has changed the map since.
void join_functions(Tree& functions) {
  if (functions.is_map() && !functions.text.empty() &&
      is_same_tree(functions, functions_of_lines(functions.text, {})))
    functions = make_scalar(functions.text, functions.mark);
}

// Names that look like a range, such as `key-1-key-2`, used to be written without quotes.
void quote_keys(Tree& keys) {
  if (Tree* const inner = keys.find("keys")) quote_keys(*inner);
  for (Tree& item : keys.items) quote_keys(item);
  const std::string& key = keys.text;
  if (keys.quoted || key.find('-') == key.npos || key.find_first_of(" .,;*?~>") != key.npos) return;
  if (const auto odd = find_lookalike(key); !odd || odd->of_script)
    keys.quoted = keys.is_migrated = true;
}

void migrate_steps(std::vector<Tree>& steps) {
  // Before steps had an origin, only the label showed that a nemesis had drawn one.
  const bool has_origins =
      algo::any_of(steps, [](const Tree& step) { return step.find("origin") != nullptr; });
  for (Tree& step : steps) {
    for (const char* const action :
         {"write", "overwrite", "delete", "read", "increment", "add", "discard", "workload"}) {
      if (Tree* const keys = step.find(action)) quote_keys(*keys);
    }
    const Tree* const label = step.find("label");
    if (!has_origins && label != nullptr && looks_drawn(label->text))
      step.set("origin", make_scalar("nemesis", label->mark));
  }
}

void unquote_keys(Tree& tree) {
  if (tree.is_migrated) tree.quoted = false;
  for (Tree& item : tree.items) unquote_keys(item);
  for (Entry& entry : tree.entries) unquote_keys(entry.value);
}

}  // namespace
}  // namespace migrate_file

Tree migrate(Tree tree, const std::string& file, bool is_base, std::vector<std::string>& notes,
             Problems& problems) {
  migrate_file::check_format(tree, problems, notes);
  use_current_names(tree, problems);
  relocate_saved_failure(tree, file, notes);
  migrate_file::for_each_functions(tree, migrate_file::split_functions);
  if (!is_base) {
    migrate_file::start_without_waiting(tree);
    migrate_file::keep_plain_machines(tree);
  }
  if (Tree* const timeline = tree.find("timeline"); timeline != nullptr && is_generated(tree))
    migrate_file::migrate_steps(timeline->items);
  return tree;
}

Tree hashed_form(Tree file) {
  migrate_file::for_each_functions(file, migrate_file::join_functions);
  use_old_names(file);
  if (Tree* const timeline = file.find("timeline")) {
    migrate_file::unquote_keys(*timeline);
    for (Tree& step : timeline->items) step.erase("origin");
  }
  const auto is_added = [](const Entry& entry) { return entry.value.is_migrated; };
  migrate_file::for_each_system(file, [&](Tree& system) {
    algo::erase_if(system.entries, is_added);
    if (Tree* const params = migrate_file::machine_params_of(system))
      algo::erase_if(params->entries, is_added);
  });
  if (Tree* const limits = file.find("limits")) {
    algo::erase_if(limits->entries, is_added);
    if (limits->is_migrated && limits->entries.empty()) file.erase("limits");
  }
  return file;
}

bool looks_drawn(std::string_view label) {
  return label.starts_with("nemesis-");
}

bool is_generated(const Tree& file) {
  const auto has = [&file](std::string_view key) { return file.find(key) != nullptr; };
  return has("found") || (has("seed") && has("profile") && !has("extends"));
}

const BuiltinFile* keyed_form_of(const std::string& file) {
  constexpr std::string_view kMaelstrom = "builtin:maelstrom/";
  if (!file.starts_with(kMaelstrom)) return nullptr;
  const auto found =
      builtins_named(std::string(kMaelstrom) + "keyed-" + file.substr(kMaelstrom.size()));
  return found.empty() ? nullptr : found.front();
}

bool gives_keys_to_model(const Tree& tree) {
  const Tree* const timeline = tree.find("timeline");
  return timeline != nullptr && algo::any_of(timeline->items, [](const Tree& step) {
           const Tree* const workload = step.find("workload");
           const auto has = [workload](std::string_view key) {
             return workload->find(key) != nullptr;
           };
           return workload != nullptr && has("model") &&
                  (has("keys") || has("mix") || has("elements") || has("popularity") ||
                   has("value-size") || (has("final") && has("operations")));
         });
}

}  // namespace rejoin::sim
