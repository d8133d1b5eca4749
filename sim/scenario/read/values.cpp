#include <algorithm>
#include <iterator>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/lookalikes.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/parse/hints/bit_units.hpp"
#include "sim/scenario/parse/hints/respell.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/selectors.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {

namespace {

// Replaces each `node-1..node-3` by its nodes, until `budget` names have been made.
void expand_node_ranges(Tree& hosts, std::uint32_t& budget) {
  const auto nodes_of = [&budget](const Tree& item) {
    std::vector<Tree> out;
    const std::size_t dots = item.is_scalar() ? item.text.find("..") : std::string::npos;
    if (dots == std::string::npos) return out;
    const NodeId first = node_from_name(item.text.substr(0, dots));
    const NodeId last = node_from_name(item.text.substr(dots + 2));
    if (first.is_none() || last < first || last.value - first.value >= budget) return out;
    for (std::uint32_t i = 0; i <= last.value - first.value; ++i, --budget)
      out.push_back(make_scalar(to_name(NodeId(first.value + i)), item.mark));
    return out;
  };
  if (std::vector<Tree> nodes = nodes_of(hosts); !nodes.empty()) {
    hosts.kind = Tree::Kind::list;
    hosts.text.clear();
    hosts.items = std::move(nodes);
    return;
  }
  for (Tree& item : std::exchange(hosts.items, {})) {
    std::vector<Tree> nodes = nodes_of(item);
    if (item.is_list()) expand_node_ranges(item, budget);
    if (nodes.empty()) nodes.push_back(std::move(item));
    std::ranges::move(nodes, std::back_inserter(hosts.items));
  }
}

Tree with_node_ranges(Tree value, ParamType type) {
  std::uint32_t budget = 100'000;
  if (type == ParamType::hosts || type == ParamType::host_sets) expand_node_ranges(value, budget);
  return value;
}

bool is_bare_number(std::string_view text) {
  return !text.empty() && algo::all_of(text, [](char c) { return is_digit(c) || c == '.'; });
}

// 2 of `client-2`.
std::optional<std::int64_t> client_number(std::string_view text) {
  constexpr std::string_view prefix = "client-";
  if (!text.starts_with(prefix)) return std::nullopt;
  const auto number = parse_integer(text.substr(prefix.size()));
  return number ? std::optional(*number) : std::nullopt;
}

// `[node-1, node-2]` as a list; any other text as it is.
ParamText as_written(const std::string& text) {
  if (!text.starts_with('[')) return {text};
  std::string items = text.substr(1, text.size() - 2);
  std::erase(items, ' ');
  return {split_at(items, ",")};
}

// A host that a set before its own has named already; null: there is none.
const Tree* in_two_sets(const Tree& value, const ParamSpec& spec) {
  if (spec.type != ParamType::host_sets || !value.is_list()) return nullptr;
  TreeSet<std::string> seen;
  for (const Tree& set : value.items) {
    for (const Tree& host : set.items) {
      if (host.is_scalar() && !seen.insert(host.text).second) return &host;
    }
  }
  return nullptr;
}

// The first item that names no host; null: it is no list of names, or each does.
const Tree* no_host(const Tree& value, ParamType type) {
  const bool sets = type == ParamType::host_sets;
  if ((type != ParamType::hosts && !sets) || !value.is_list()) return nullptr;
  for (const Tree& item : value.items) {
    if (sets && item.is_list()) {
      if (const Tree* const inner = no_host(item, ParamType::hosts)) return inner;
    } else if (!sets && item.is_scalar() && !parse_selector(item.text)) {
      return &item;
    }
  }
  return nullptr;
}

// What made a map of a value: `{ pick: 3, 5 }`, or a `pick` in quotes of a word processor.
std::string hint_for_map(const Tree& map) {
  for (const Entry& entry : map.entries) {
    if (const auto odd = find_lookalike(entry.key)) return "`" + entry.key + "` has " + odd->name;
  }
  const bool is_cut = map.entries.size() > 1 && normal_name(map.entries[0].key) == "pick";
  return is_cut ? "put the alternatives in brackets: { pick: [3, 5] }" : "";
}

// `[node-3]` where one value stands, and `[node-1, others]` where sets do.
std::string hint_for_list(const Tree& list, const ParamSpec& spec) {
  if (spec.type != ParamType::host_sets) {
    const bool one = list.items.size() == 1 && list.items[0].is_scalar();
    const bool right = one && parse_param(spec, {list.items[0].text}).has_value();
    return right ? "did you mean `" + list.items[0].text + "`? a single value takes no brackets"
                 : "";
  }
  Tree sets = list;
  std::string out;
  for (Tree& item : sets.items) {
    if (!item.is_list()) item = make_list({item}, item.mark);
    append_item(out, "[" + join(item.items, ", ", &Tree::text) + "]");
  }
  const std::optional<ParamText> text = as_param_text(sets);
  if (sets.items.size() < 2 || !text || !parse_param(spec, *text)) return {};
  return "did you mean `[" + out + "]`? each set needs its own brackets";
}

void check_host(ReadContext& in, const Mark& mark, const Selector& host, ParamType type) {
  using Kind = Selector::Kind;
  const ClusterOptions& cluster = in.schedule.cluster;
  switch (host.kind) {
    case Kind::node:
      if (!in.is_cluster_known || host.node.value <= cluster.nodes) return;
      return in.problems.add(mark, "there is no " + to_name(host.node),
                             "the cluster has node-1 to " + to_name(NodeId(cluster.nodes)));
    case Kind::client:
      if (!in.is_cluster_known || host.client.value <= cluster.clients) return;
      return in.problems.add(mark, "there is no " + to_name(host.client),
                             "the cluster has client-1 to " + to_name(ClientId(cluster.clients)) +
                                 " (cluster.clients)");
    case Kind::random:
      if (!in.is_cluster_known || host.count <= cluster.nodes) return;
      return in.problems.add(mark, "`" + to_text(host) + "` exceeds the cluster's " +
                                       std::to_string(cluster.nodes) + " nodes");
    case Kind::owner:
    case Kind::owners:
    case Kind::primary:
    case Kind::follower_of:
      return in.references.keys.push_back({mark, {host.argument}});
    case Kind::zone:
      return in.references.sites.push_back({mark, host.argument});
    case Kind::role:
    case Kind::random_in_role:
      return check_role(in, mark, host.argument);
    case Kind::others:
      if (type == ParamType::host_sets) return;
      return in.problems.add(mark, "`others` is only allowed in a list of sets",
                             "such as partition: [[node-1], [others]]");
    case Kind::twin:
      return check_host(in, mark, select(host.node), type);
    case Kind::leader:
    case Kind::follower:
    case Kind::followers:
    case Kind::member:
    case Kind::members:
    case Kind::majority:
    case Kind::minority:
    case Kind::nodes:
    case Kind::clients:
    case Kind::all:
      return;
  }
}

// Who is named must exist. Each complaint is placed at the name, where that has a place of its own.
void check_hosts(ReadContext& in, const Tree& value, const ParamSpec& spec,
                 const ParamValue& read) {
  const auto check_all = [&](const Tree& names, const Selectors& hosts) {
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      check_host(in, names.is_list() ? names.items[i].mark : names.mark, hosts[i], spec.type);
    }
  };
  if (const auto* node = std::get_if<NodeId>(&read)) {
    if (!node->is_none()) check_host(in, value.mark, select(*node), spec.type);
  } else if (const auto* hosts = std::get_if<Selectors>(&read)) {
    check_all(value, *hosts);
  } else if (const auto* sets = std::get_if<std::vector<Selectors>>(&read)) {
    for (std::size_t i = 0; i < sets->size(); ++i) check_all(value.items[i], (*sets)[i]);
  }
}

// Clients keep nothing on disk.
void check_disks(ReadContext& in, const Tree& value, const ParamSpec& spec,
                 const Vocabulary::Plugin& fault) {
  if (!fault.needs_disk || spec.type != ParamType::hosts) return;
  for (const Tree& name : one_or_many(value)) {
    const auto host =
        name.is_scalar() ? parse_selector(name.text) : tl::expected<Selector, std::string>{};
    if (!host) continue;
    using Kind = Selector::Kind;
    if (host->kind != Kind::client && host->kind != Kind::clients && host->kind != Kind::all) {
      continue;
    }
    in.problems.add(name.mark, "`" + fault.name + "` needs a disk, and clients have none",
                    "`nodes` is every node");
  }
}

}  // namespace

std::optional<ParamText> as_param_text(const Tree& tree) {
  if (tree.is_scalar()) return ParamText{tree.text};
  if (!tree.is_list()) return std::nullopt;
  const auto is_flat = [](const Tree& list) {
    return list.is_list() && algo::all_of(list.items, &Tree::is_scalar);
  };
  if (is_flat(tree)) return ParamText{texts_of(tree.items, &Tree::text)};
  if (!algo::all_of(tree.items, is_flat)) return std::nullopt;
  std::vector<std::vector<std::string>> sets;
  for (const Tree& set : tree.items) sets.push_back(texts_of(set.items, &Tree::text));
  return ParamText{std::move(sets)};
}

std::string hint_for(const Tree& value, const ParamSpec& spec) {
  if (value.is_list()) return hint_for_list(value, spec);
  if (!value.is_scalar()) return {};
  const std::string& text = value.text;
  if (std::string split = split_by_comma(value); !split.empty()) return split;
  const bool is_size = spec.type == ParamType::size;
  const bool is_time = spec.type == ParamType::duration || spec.type == ParamType::duration_range ||
                       spec.type == ParamType::latency || spec.type == ParamType::offset;
  if ((is_time || is_size) && is_bare_number(text) && text.size() < 20) {
    return "the unit is missing: " + text + (is_time ? "s or " : "B or ") + text +
           (is_time ? "ms?" : "KiB?");
  }
  if (is_size && (spec.name.ends_with("bandwidth") || spec.name == "rate")) {
    if (std::string bits = hint_for_bits(text, true); !bits.empty()) return bits;
  }
  std::string meant = did_you_mean(text, [&spec](const std::string& other) {
    return parse_param(spec, as_written(other)).has_value();
  });
  if (!meant.empty()) return meant;
  std::string near;
  if (spec.type == ParamType::choice) {
    near = nearest_name(text, {spec.choices.begin(), spec.choices.end()});
  } else if (spec.type == ParamType::hosts) {
    near = nearest_name(text, selector_words());
  } else if (spec.type == ParamType::flag) {
    near = nearest_name(text, {"true", "false"});
  }
  return near.empty() ? "" : "did you mean `" + near + "`?";
}

void wrong(ReadContext& in, const Tree& value, std::string_view name, std::string_view wanted,
           std::string hint) {
  // A pick that could not be resolved was complained about already.
  if (is_pick(value)) return;
  if (hint.empty() && value.is_map()) hint = hint_for_map(value);
  // If a map or a list is wanted, its size is what is wrong with it.
  std::string given = found(value);
  if ((value.is_map() || value.is_list()) && wanted.find(given) != std::string_view::npos) {
    const std::size_t size = value.entries.size() + value.items.size();
    given = size == 0 ? "an empty one"
                      : "one with " + count_text(size, value.is_map() ? "key" : "item");
  }
  in.problems.add(value.mark,
                  "`" + written_name(value.alias.empty() ? name : value.alias) + "` takes " +
                      std::string(wanted) + ", not " + given,
                  std::move(hint));
}

void unknown_key(ReadContext& in, const Entry& entry, std::string_view called,
                 const std::vector<std::string>& known) {
  std::string stray = hint_for_stray(entry);
  if (stray.empty() && algo::count(known, "on") != 0) stray = hint_for_true(entry.key);
  in.problems.add(entry.mark, "unknown key `" + entry.key + "` in " + std::string(called),
                  stray.empty() ? hint_for_name(entry.key, known) : stray);
}

bool want_map(ReadContext& in, const Tree& value, std::string_view name) {
  if (value.is_map() && !is_pick(value)) return true;
  wrong(in, value, name, "a map");
  return false;
}

std::optional<ParamValue> read_value(ReadContext& in, const Tree& given, const ParamSpec& spec) {
  const Tree value = with_node_ranges(given, spec.type);
  if (spec.type == ParamType::latency && value.is_map() && !is_pick(value)) {
    const std::size_t before = in.problems.size();
    LatencyOptions latency;
    read_latency(in, value, latency);
    if (in.problems.size() != before) return std::nullopt;
    return Delay(std::move(latency));
  }
  if (spec.type == ParamType::text && value.kind == Tree::Kind::null) {
    wrong(in, value, spec.name, "a text");
    return std::nullopt;
  }
  const std::optional<ParamText> text = as_param_text(value);
  // The sentence of a type for a value of no type at all.
  const ParamText nothing{std::vector<std::string>{}};
  auto read = parse_param(spec, text ? *text : nothing);
  if (read && text) {
    check_hosts(in, value, spec, *read);
    return *std::move(read);
  }
  const auto hint = [&in](const Tree& written, const ParamSpec& wanted) {
    const std::vector<std::string> sites = names_of(in.schedule.topology.sites);
    const bool is_site = wanted.type == ParamType::hosts && algo::count(sites, written.text) > 0;
    return is_site ? "did you mean `zone(" + written.text + ")`?" : hint_for(written, wanted);
  };
  if (const Tree* const twice = in_two_sets(value, spec)) {
    in.problems.add(twice->mark, "`" + twice->text + "` is in two sets of `" +
                                     written_name(spec.name) + "`: a host can be in only one");
  } else if (const Tree* const item = no_host(value, spec.type)) {
    const ParamSpec hosts{spec.name, ParamType::hosts, {}, {}, {}, {}};
    wrong(in, *item, spec.name, parse_selector(item->text).error(), hint(*item, hosts));
  } else {
    wrong(in, value, spec.name, read ? "one value" : read.error(), hint(value, spec));
  }
  return std::nullopt;
}

std::uint32_t read_count(ReadContext& in, const Tree& value, std::string_view name,
                         std::uint32_t most, const std::string& most_called) {
  const std::int64_t count = read_as<std::int64_t>(in, value, name, ParamType::integer).value_or(1);
  if (count >= 1 && count <= most) return static_cast<std::uint32_t>(count);
  wrong(in, value, name, "a number from 1 to " + most_called + std::to_string(most));
  return 1;
}

bool check_bounds(ReadContext& in, const Tree& value, const Field& field, const ParamValue& read) {
  std::int64_t number = 0;
  if (const auto* integer = std::get_if<std::int64_t>(&read)) {
    number = *integer;
  } else if (const auto* duration = std::get_if<Duration>(&read)) {
    number = duration->count();
  } else if (const auto* range = std::get_if<DurationRange>(&read)) {
    number = range->min.count();
  } else if (const auto* size = std::get_if<Size>(&read)) {
    number = static_cast<std::int64_t>(size->bytes);
  } else {
    return true;
  }
  const bool is_integer = field.type == ParamType::integer;
  const bool is_time = field.type == ParamType::duration || field.type == ParamType::duration_range;
  const std::string name = "`" + std::string(value.alias.empty() ? field.key : value.alias) + "`";
  if (number < field.rules.least) {
    std::string wanted = " must be above zero, not ";
    if (is_integer) wanted = " must be at least " + std::to_string(field.rules.least) + ", not ";
    if (is_time && field.rules.least > 1) {
      wanted = " must be at least " + rejoin::to_text(Duration(field.rules.least)) + ", not ";
    }
    in.problems.add(value.mark, name + wanted + found(value));
    return false;
  }
  if (number > field.rules.most) {
    in.problems.add(value.mark, name + " must be at most " + std::to_string(field.rules.most) +
                                    ", not " + found(value));
    return false;
  }
  return true;
}

// One of the cluster's, by its name.
std::optional<ClientId> read_client(ReadContext& in, const Tree& value) {
  const std::string text = value.is_scalar() ? value.text : "";
  const std::uint32_t count = in.schedule.cluster.clients;
  const std::string there =
      count == 1 ? "only client-1" : "client-1 to " + to_name(ClientId(count));
  const std::string known = "the cluster has " + there + " (cluster.clients)";
  if (const auto number = client_number(text)) {
    if (*number >= 1 && *number <= count) return ClientId(static_cast<std::uint32_t>(*number));
    // A wrong number of clients was complained about already.
    if (in.is_cluster_known) in.problems.add(value.mark, "there is no " + text, known);
  } else if (!node_from_name(text).is_none()) {
    wrong(in, value, "client", "a client", known + "; use `via` to choose a node");
  } else {
    const std::string typed = is_bare_number(text) ? "client " + text : text;
    const std::string meant = did_you_mean(typed, [count](const std::string& other) {
      return client_number(other).value_or(0) >= 1 && *client_number(other) <= count;
    });
    wrong(in, value, "client", "one client by name", meant.empty() ? known : meant);
  }
  return std::nullopt;
}

std::optional<Address> read_address(ReadContext& in, const Tree& value, std::string_view name) {
  if (value.is_scalar() && client_number(value.text)) {
    const auto client = read_client(in, value);
    if (!client) return std::nullopt;
    return client_address(*client);
  }
  const auto node = read_as<NodeId>(in, value, name, ParamType::node);
  if (!node) return std::nullopt;
  return Address(node->value);
}

TreeMap<std::string, Mark> marks_of(const Tree& value, const Vocabulary::Plugin& plugin) {
  TreeMap<std::string, Mark> out;
  for (const ParamSpec& spec : plugin.params) {
    if (const Tree* const given = value.find(spec.name)) out.emplace(spec.name, given->mark);
  }
  const bool alone = value.is_scalar() || value.is_list();
  if (alone && !plugin.params.empty()) out.emplace(plugin.params.front().name, value.mark);
  return out;
}

Params read_params(ReadContext& in, const Tree& value, const Vocabulary::Plugin& plugin,
                   const Mark& name, bool first_alone) {
  Params out = default_params(plugin.params);
  TreeSet<std::string_view> given;
  const auto read = [&](const Tree& text, const ParamSpec& spec) {
    const auto odd = spec.type == ParamType::text && text.is_scalar() && !text.quoted
                         ? find_lookalike(text.text)
                         : std::nullopt;
    if (odd && !odd->of_script) {
      wrong(in, text, spec.name, "plain text", "quote text that contains such characters");
      return out.set(spec.name, false);
    }
    if (auto parsed = read_value(in, text, spec)) {
      check_disks(in, text, spec, plugin);
      if (spec.type == ParamType::folder) {
        parsed = folder_at(in, text.mark, std::get<std::string>(*parsed));
      }
      out.set(spec.name, *std::move(parsed));
      given.insert(spec.name);
    } else {
      out.set(spec.name, false);  // wrong, but not missing
    }
  };
  const bool nothing = value.kind == Tree::Kind::null ||
                       (value.is_scalar() && value.text == "true" && plugin.params.empty());
  if (value.is_map() && !is_pick(value)) {
    for (const Entry& entry : value.entries) {
      if (is_ignored(entry.key)) continue;
      if (const ParamSpec* const spec = find_named(plugin.params, entry.key)) {
        read(entry.value, *spec);
        continue;
      }
      std::vector<std::string> known;
      for (const ParamSpec& each : plugin.params) known.push_back(written_name(each.name));
      if (plugin.takes_settings) known.emplace_back("settings");
      if (plugin.name == "program") {
        known = known_keys(kDeploymentForm, known_keys(kShardingForm, std::move(known)));
        known = known_keys(kRequestsForm, std::move(known));
      }
      if (plugin.takes_settings && !in.schedule.cluster.roles.empty())
        known = known_keys(kRoleForm, std::move(known));
      unknown_key(in, entry, "`" + plugin.name + "`", known);
    }
  } else if (!nothing) {
    if (first_alone && !plugin.params.empty()) {
      read(value, plugin.params.front());
    } else {
      wrong(in, value, plugin.name,
            plugin.params.empty() ? "no parameters" : "a map of parameters");
    }
  }
  for (const ParamSpec& spec : plugin.params) {
    if (out.has(spec.name)) {
      const bool is_beside = spec.type == ParamType::folder && !given.contains(spec.name);
      if (is_beside) out.set(spec.name, folder_at(in, name, std::string(spec.fallback)));
      continue;
    }
    in.problems.add(name, "`" + plugin.name + "` needs `" + written_name(spec.name) +
                              "`: " + std::string(spec.help));
  }
  return out;
}

// Metrics are whole numbers: of nanoseconds or bytes, too, where their names end so.
std::optional<std::int64_t> read_figure(ReadContext& in, const Tree& value, std::string_view name) {
  std::optional<std::int64_t> out;
  if (value.is_scalar()) {
    if (const auto plain = parse_integer(value.text)) out = *plain;
    if (const auto time = parse_duration(value.text)) out = time->count();
    if (const auto size = parse_size(value.text)) out = static_cast<std::int64_t>(*size);
  }
  if (!out) wrong(in, value, name, "a whole number, a duration or a size");
  return out;
}

void read_plugin_name(ReadContext& in, const Tree& value, const Field& field, std::string& name) {
  const std::vector<Vocabulary::Plugin>& among = in.vocabulary.*field.rules.plugins;
  if (const auto* plugin = find_plugin(among, name)) {
    name = plugin->name;
  } else {
    in.problems.add(value.mark, "unknown " + std::string(field.key) + " `" + name + "`",
                    known_hint(name, names_of(among)));
  }
}

}  // namespace rejoin::sim
