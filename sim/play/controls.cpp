#include "sim/play/controls.hpp"

#include <array>

#include "model/algo.hpp"
#include "sim/run/timeline/step_words.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/merge/system_value.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/print.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::play {

namespace {

using sim::Tree;

// The durations in the value of one override, each end of a range by itself.
class Durations {
 public:
  Durations(std::string path, Tree whole, std::vector<Control>& out)
      : path_(std::move(path)), whole_(std::move(whole)), out_(out) {}

  void add(const std::string& name) { add(whole_, name); }

 private:
  void add(Tree& part, const std::string& name) {
    for (sim::Entry& entry : part.entries) {
      if (sim::is_ignored(entry.key)) continue;
      add(entry.value, sim::is_pick(part) ? name : name + " " + entry.key);
    }
    // Without a unit it is a number.
    if (!part.is_scalar() || parse_integer(part.text) || !parse_duration_range(part.text)) return;
    const std::size_t dots = part.text.find("..");
    if (dots == std::string::npos) return add(part, name, 0, part.text.size());
    add(part, name + ", from", 0, dots);
    add(part, name + ", to", dots + 2, part.text.size());
  }

  void add(Tree& scalar, const std::string& name, std::size_t from, std::size_t to) {
    const std::string text = scalar.text;
    scalar.text.replace(from, to - from, kHole);
    out_.push_back({.name = name,
                    .type = ParamType::duration,
                    .value = text.substr(from, to - from),
                    .path = path_,
                    .form = sim::print_flow(whole_)});
    scalar.text = text;
  }

  std::string path_;
  Tree whole_;
  std::vector<Control>& out_;
};

// Of a map whose entries are overridden one by one.
void add_entries(const std::string& path, const Tree& map, std::vector<Control>& out) {
  for (const sim::Entry& entry : map.entries) {
    if (sim::is_ignored(entry.key)) continue;
    Durations(path + "." + entry.key, entry.value, out).add(entry.key);
  }
}

std::string what_it_does(const Step& step) {
  const auto* const operate = std::get_if<action::Operate>(&step.action);
  const bool direct = operate != nullptr && operate->direct;
  return sim::words_of(step) + (direct ? ", from its own copy alone" : "");
}

void add_steps(const Loaded& loaded, std::vector<ControlGroup>& out) {
  const Tree* const timeline = loaded.scenario.tree().find("timeline");
  if (timeline == nullptr) return;
  for (const Tree& step : timeline->items) {
    const Tree* const label = step.find("label");
    if (label == nullptr) continue;
    ControlGroup group{.section = "timeline", .title = label->text};
    const auto drawn = algo::find(loaded.schedule.timeline, label->text, &Step::label);
    if (drawn != loaded.schedule.timeline.end()) group.says = what_it_does(*drawn);
    for (const sim::Entry& entry : step.entries) {
      if (&entry.value == label || sim::is_ignored(entry.key)) continue;
      const std::string path = "timeline." + label->text + "." + entry.key;
      if (sim::is_action(entry) && entry.value.is_map() && !sim::is_pick(entry.value)) {
        add_entries(path, entry.value, group.controls);
      } else {
        Durations(path, entry.value, group.controls).add(entry.key);
      }
    }
    out.push_back(std::move(group));
  }
}

void add_nemesis(Tree nemesis, std::vector<ControlGroup>& out) {
  const Tree faults = nemesis.find("faults") == nullptr ? Tree{} : *nemesis.find("faults");
  nemesis.erase("faults");
  out.push_back({.section = "nemesis"});
  add_entries("nemesis", nemesis, out.back().controls);
  for (const sim::Entry& fault : faults.entries) {
    out.push_back({.section = "nemesis", .title = fault.key});
    add_entries("nemesis.faults." + fault.key, fault.value, out.back().controls);
  }
}

void add_mechanisms(const Schedule& schedule, std::vector<ControlGroup>& out) {
  for (const SyncOptions::Mechanism& used : schedule.node.sync.mechanisms) {
    const auto& plugin = *sim::find_plugin(vocabulary().mechanisms, used.name);
    ControlGroup group{.section = "sync", .title = used.name, .says = plugin.help};
    for (const ParamSpec& spec : plugin.params) {
      const auto value = used.params.all().find(spec.name);
      if (value == used.params.all().end()) continue;
      const std::string name = sim::written_name(spec.name);
      group.controls.push_back({.name = name,
                                .help = std::string(spec.help),
                                .type = spec.type,
                                .value = to_text(value->second),
                                .choices = spec.choices,
                                .path = "sync." + used.name + "." + name});
    }
    out.push_back(std::move(group));
  }
}

struct Setting {
  std::string_view section;
  std::string_view key;
  std::string_view name;
};
constexpr std::array kSettings = {
    Setting{"cluster", "nodes", "nodes"},        Setting{"cluster", "replication", "copies"},
    Setting{"client", "write", "write to"},      Setting{"client", "read", "read from"},
    Setting{"", "versions", "versions"},         Setting{"membership", "interval", "health checks"},
    Setting{"network", "loss", "loss"},          Setting{"network", "duplicate", "duplicates"},
    Setting{"network", "reorder", "reordering"},
};

void add_settings(const Schedule& schedule, std::vector<ControlGroup>& out) {
  ControlGroup cluster{.section = "cluster"};
  ControlGroup network{.section = "network"};
  Durations("network.latency", sim::tree_of(schedule.network.latency), network.controls)
      .add("latency:");
  for (const auto& [section, key, name] : kSettings) {
    if (!capabilities_of(schedule).has_node_options && sim::is_of_builtin_node(section, key))
      continue;
    const sim::Field& field = *sim::find_field(section, key);
    (section == "network" ? network : cluster)
        .controls.push_back(
            {.name = std::string(name),
             .help = std::string(field.help),
             .type = field.type,
             .value = to_text(field.get(schedule, field)),
             .choices = field.choices,
             .path = std::string(section).append(section.empty() ? "" : ".").append(key)});
  }
  out.push_back(std::move(cluster));
  out.push_back(std::move(network));
}

}  // namespace

std::vector<ControlGroup> controls_of(const Loaded& loaded) {
  std::vector<ControlGroup> out;
  // A control would pin its setting, and so change what the seed draws for the others.
  if (loaded.scenario.features() != nullptr) return out;
  add_steps(loaded, out);
  if (const Tree* const nemesis = loaded.scenario.tree().find("nemesis"))
    add_nemesis(*nemesis, out);
  add_mechanisms(loaded.schedule, out);
  add_settings(loaded.schedule, out);

  return out;
}

}  // namespace rejoin::play
