// What a scenario file may name beyond the format itself: the registered plugins and the metrics
// of a run. The composition root fills it, because this folder knows no registry of sim/ or
// protocols/.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/fault_traits.hpp"
#include "model/listing.hpp"
#include "model/nemesis.hpp"
#include "model/params.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "model/value_problem.hpp"

namespace rejoin::sim {

struct Tree;  // sim/scenario/parse/tree.hpp

struct Vocabulary {
  struct Plugin {
    std::string name;
    std::vector<ParamSpec> params = {};  // of a fault: the first may be given alone
    std::string help = {};
    // Of faults, as FaultSpec has them.
    std::string fault_class = {};
    bool ends = false;
    bool needs_disk = false;
    bool destroys = false;
    bool of_builtin_node = false;
    NemesisSpec nemesis = {};
    std::function<std::optional<ValueProblem>(const Params&, const Schedule&)> problem = {};
    // Of conflict resolvers: what clients do to such values; empty: they write and delete.
    std::vector<OperationKind> operations = {};
    // Of mechanisms and conflict resolvers: why it makes no sense in such a cluster; empty: it
    // does.
    std::function<std::string(const Params&, const Schedule&)> refuses = {};
    // Of systems, as SystemSpec has it, and of mechanisms that run a program.
    bool takes_settings = false;
    // Of detectors: their own defaults for keys of `membership`, and the keys that they ignore.
    Params field_defaults = {};
    std::vector<std::string> unused_fields = {};
    FaultTraits traits = {};
  };
  // A name for several mechanisms and what goes with them.
  struct Preset {
    std::string name;
    std::string help;
    std::string settings;  // YAML, as a file has them; `sync` is there
    std::string caveat{};  // where it differs from the real system
  };
  std::vector<Plugin> faults;
  std::vector<Plugin> mechanisms;
  std::vector<Plugin> invariants;
  std::vector<Plugin> workloads{};
  std::vector<Plugin> placements;
  std::vector<Plugin> systems;  // that run on the nodes in place of the built-in one
  std::vector<Plugin> detectors;
  std::vector<Plugin> conflicts;     // resolvers
  std::vector<Preset> presets;       // of mechanisms
  std::vector<std::string> metrics;  // as the run record spells them
  std::vector<Plugin> replications{};
  // Whether the placement leaves every quorum intact without these nodes. May be null.
  bool (*keeps_majorities)(const Schedule& schedule, const TreeSet<NodeId>& lost) = nullptr;
  // Why a schedule cannot run, in sentences. May be null.
  std::vector<std::string> (*check)(const Schedule& schedule) = nullptr;
  // For a program that lacks some plugins: see report_unknown_plugin. May be null.
  void (*on_unknown_plugin)(const std::string& what) = nullptr;
  // See parse_known_override.
  mutable TreeMap<std::pair<std::string, std::string>, std::shared_ptr<const Tree>> parsed{};
};

// The plugin with that name (`-` and `_` alike), or null.
[[nodiscard]] inline const Vocabulary::Plugin* find_plugin(
    const std::vector<Vocabulary::Plugin>& among, std::string_view name) {
  for (const Vocabulary::Plugin& each : among) {
    if (same_name(each.name, name)) return &each;
  }
  return nullptr;
}
using rejoin::names_of;

// Call this before rejecting a system, a model, a mechanism or an invariant. Unless the name looks
// like a misspelling of a known one, it may belong to a plugin that is not linked.
inline void report_unknown_plugin(const Vocabulary& vocabulary, const std::string& kind,
                                  const std::string& name, const std::vector<std::string>& known) {
  if (vocabulary.on_unknown_plugin != nullptr && !is_misspelled(name, known))
    vocabulary.on_unknown_plugin("the " + kind + " `" + name + "`");
}

}  // namespace rejoin::sim
