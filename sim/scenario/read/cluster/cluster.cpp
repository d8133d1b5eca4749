// Keys of `cluster`, `membership` and `raft` that are more than one value: plugins with their
// parameters, capacities, and initial logs.
#include <algorithm>

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

constexpr std::int64_t kCapacityMax = 100'000;
constexpr std::int64_t kInitialTermMax = 1'000'000'000;
constexpr std::size_t kInitialEntriesMax = 10'000;

// `node-1..node-4: VALUE` for consecutive nodes with one value.
template <class T, class Write>
Tree by_node_ranges(const TreeMap<NodeId, T>& values, Write write) {
  Tree out = make_map({});
  for (auto first = values.begin(); first != values.end();) {
    auto last = first;
    for (auto next = std::next(last);
         next != values.end() && next->first == last->first.next() && next->second == first->second;
         ++next) {
      last = next;
    }
    out.entries.push_back(
        {to_name(first->first) + (last == first ? "" : ".." + to_name(last->first)),
         {},
         write(first->second)});
    first = std::next(last);
  }
  return out;
}

// A key such as `node-3` or `node-1..node-4`. Empty after a complaint.
std::vector<NodeId> read_node_range(ReadContext& in, const Entry& entry, std::string_view name) {
  const std::size_t dots = entry.key.find("..");
  const auto node = [&](const std::string& text) {
    return read_as<NodeId>(in, make_scalar(text, entry.mark), name, ParamType::node);
  };
  const auto first = node(entry.key.substr(0, dots));
  const auto last = dots == std::string::npos || !first ? first : node(entry.key.substr(dots + 2));
  std::vector<NodeId> out;
  if (!first || !last) return out;
  if (*last < *first || first->is_none()) {
    wrong(in, make_scalar(entry.key, entry.mark), name, "nodes such as node-1, or node-1..node-4");
    return out;
  }
  for (NodeId each = *first; each <= *last; each = each.next()) out.push_back(each);
  return out;
}

void read_initial_logs(ReadContext& in, const Tree& map) {
  if (!want_map(in, map, "initial")) return;
  for (const Entry& entry : map.entries) {
    if (is_ignored(entry.key) || !want_map(in, entry.value, entry.key)) continue;
    InitialLog log;
    read_form(in, entry.value, "an initial log", kInitialLogForm, log);
    const Term last = log.entries.empty() ? Term(1) : log.entries.back();
    if (entry.value.find("term") == nullptr) log.term = last;
    if (!std::ranges::is_sorted(log.entries)) {
      in.problems.add(mark_of(entry.value, "log", entry.mark),
                      "the terms of a log must not decrease");
    } else if (log.term < last) {
      in.problems.add(
          mark_of(entry.value, "term", entry.mark),
          "`term` must be at least that of the last entry, " + std::to_string(last.value));
    }
    for (const NodeId node : read_node_range(in, entry, "initial"))
      in.schedule.cluster.initial_logs[node] = log;
  }
}

}  // namespace

const Form<Schedule> kClusterForm = {
    {"system", "system", "System under test (default: the built-in node)", nullptr},
    {"roles", "roles",
     "Groups of nodes by name. Each also takes the keys of `system`, and inherits those that it "
     "lacks from `cluster.system`"},
    {"setup", "setup",
     "Commands for real programs, written like `run` steps. They run in order once all nodes "
     "listen, and the timeline starts when all are ready and one leads"},
    {"capacity", "capacities",
     "Share of the data by node or range, such as { node-1..node-4: 2 } (default: 1; 0: no data)",
     nullptr},  // read last
};

const Form<Schedule> kRaftForm = {
    {"initial", "initial-logs", "Term and log of initial members at the start, by node or range",
     by<read_initial_logs>},
};

const Form<InitialLog> kInitialLogForm = {
    {"term", "positive", "Current term (default: that of the last entry, or 1)",
     [](ReadContext& in, const Entry& entry, InitialLog& out) {
       out.term = Term(read_count(in, entry.value, "term", kInitialTermMax));
     },
     [](const InitialLog& log) { return member_tree(log.term.value); }, kAlways},
    {"log", "terms",
     "Terms of the entries after the founding snapshot, which has index 1 and term 1",
     [](ReadContext& in, const Entry& entry, InitialLog& out) {
       if (!entry.value.is_list() || entry.value.items.size() > kInitialEntriesMax) {
         return wrong(in, entry.value, "log", "a list of up to 10,000 terms, such as [1, 2, 2]");
       }
       for (const Tree& item : entry.value.items) {
         out.entries.emplace_back(read_count(in, item, "log", kInitialTermMax));
       }
     },
     [](const InitialLog& log) {
       Tree out = make_list({});
       for (const Term term : log.entries) out.items.push_back(member_tree(term.value));
       return out;
     }},
};

void add_nodes_settings(const Schedule& schedule, Tree& file) {
  const auto add = [&file](std::string_view section, std::string_view key, Tree value) {
    if (value.entries.empty()) return;
    if (file.find(section) == nullptr) file.set(section, make_map({}));
    file.find(section)->set(key, std::move(value));
  };
  add("cluster", "capacity",
      by_node_ranges(schedule.cluster.capacities, member_tree<std::uint32_t>));
  add("raft", "initial", by_node_ranges(schedule.cluster.initial_logs, [](const InitialLog& log) {
        return write_form(kInitialLogForm, log);
      }));
}

void read_capacities(ReadContext& in, const Tree& map) {
  if (!want_map(in, map, "capacity")) return;
  for (const Entry& entry : map.entries) {
    if (is_ignored(entry.key)) continue;
    const std::int64_t capacity =
        entry.value.is_scalar() ? parse_integer(entry.value.text).value_or(-1) : -1;
    if (capacity < 0 || capacity > kCapacityMax) {
      wrong(in, entry.value, "capacity", "a whole number from 0 to " + std::to_string(kCapacityMax),
            "capacities are relative: write 2 for a node that holds twice as much as the others");
      continue;
    }
    // A later key overrides an earlier one, so that `--set` can change one node of a range.
    for (const NodeId node : read_node_range(in, entry, "capacity")) {
      in.schedule.cluster.capacities[node] = static_cast<std::uint32_t>(capacity);
    }
  }
}

// A name, or a map of one name to its parameters.
void read_plugin(ReadContext& in, const Tree& value, const Field& field) {
  const Entry* const entry =
      value.is_map() && !value.entries.empty() ? &value.entries.back() : nullptr;
  if (entry != nullptr && value.entries.size() > 1) {
    return wrong(in, value, field.key, "one name, or a map of one name to its parameters",
                 "did you mean `{ " + std::prev(entry)->key + ": { " + entry->key + ": ... } }`?");
  }
  if (value.is_list()) {
    return wrong(in, value, field.key, "one name",
                 "expected one of: " + join(names_of(in.vocabulary.*field.rules.plugins)));
  }
  const Tree named = entry == nullptr ? value : make_scalar(entry->key, entry->mark);
  std::optional<std::string> name = read_as<std::string>(in, named, field.key, ParamType::text);
  if (!name) return;
  read_plugin_name(in, named, field, *name);
  const Vocabulary::Plugin* const plugin = find_plugin(in.vocabulary.*field.rules.plugins, *name);
  if (plugin == nullptr) return;
  field.set(in.schedule, *name, field);
  field.rules.params(in.schedule) =
      read_params(in, entry == nullptr ? Tree{} : entry->value, *plugin, named.mark, false);
}

// After the section: the detector's defaults apply to the keys that the file does not set.
void follow_detector(ReadContext& in, const Tree& membership) {
  const auto* const detector =
      find_plugin(in.vocabulary.detectors, in.schedule.node.membership.detector);
  if (detector == nullptr || !membership.is_map()) return;
  for (const auto& [key, value] : detector->field_defaults.all()) {
    const Field& field = *find_field("membership", key);
    if (membership.find(key) == nullptr) field.set(in.schedule, value, field);
  }
  for (const std::string& key : detector->unused_fields) {
    if (membership.find(key) == nullptr || in.is_generated) continue;
    in.notes.insert("`membership." + key + "` has no effect with the detector `" + detector->name +
                    "`");
  }
}

}  // namespace rejoin::sim
