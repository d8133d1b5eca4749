// Reads and writes the keys in which the nodes of one role may differ, and `per-node`.

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {
namespace container_keys {
namespace {

std::string read_text(ReadContext& in, const Tree& value, std::string_view name) {
  return read_as<std::string>(in, value, name, ParamType::text).value_or("");
}

tl::expected<std::string, std::string> filled(const ReadContext& in, std::string_view text) {
  const std::vector<NodeId> nodes = {NodeId(1)};
  return fill_in(text, {nodes.front(), nodes, in.schedule.cluster.system}, true);
}

std::optional<NodeId> read_node(ReadContext& in, const Entry& entry, std::string_view name) {
  const auto node = read_as<NodeId>(in, make_scalar(entry.key, entry.mark), name, ParamType::node);
  if (!node || node->value <= in.schedule.cluster.nodes) return node;
  in.problems.add(entry.mark, "there is no " + entry.key,
                  "the last node is " + to_name(NodeId(in.schedule.cluster.nodes)));
  return std::nullopt;
}

// ---- Files ---------------------------------------------------------------------------------

void read_files(ReadContext& in, const Entry& files, Container& out) {
  const Tree& map = files.value;
  if (!want_map(in, map, "files")) return;
  for (const Entry& entry : map.entries) {
    if (is_ignored(entry.key)) continue;
    if (!entry.key.starts_with('/') || entry.key.ends_with('/')) {
      in.problems.add(entry.mark, "`" + entry.key + "` is not the absolute path of a file");
    }
    ConfigFile& file = out.files[entry.key];
    if (entry.value.is_map()) read_form(in, entry.value, "a file", kConfigFileForm, file);
    if (file.source.empty() == file.text.empty()) {
      wrong(in, entry.value, entry.key, "either { template: FILE } or { text: TEXT }");
    }
    if (const auto text = filled(in, file.text); !text)
      in.problems.add(mark_of(entry.value, "text", entry.mark), text.error());
  }
}

Tree files_tree(const Container& container) {
  Tree out = make_map({});
  for (const auto& [path, file] : container.files)
    out.entries.push_back({path, {}, write_form(kConfigFileForm, file)});
  return out;
}

// A map from paths on the node, or a list of them, each of which then gets `of_item` or itself.
TreeMap<std::string, std::string> read_places(ReadContext& in, const Tree& value,
                                              const std::string& name, std::string_view of_item) {
  TreeMap<std::string, std::string> out;
  const auto add = [&](std::string path, const Mark& mark, const std::string& content) {
    while (path.ends_with('/')) path.pop_back();
    if (!path.starts_with('/')) {
      in.problems.add(mark, "`" + name + "` needs absolute paths on the node, other than /",
                      path.empty() ? "`root: DIR` runs the node from another root directory"
                                   : "such as `" + name + ": { /opt/env: ../env }`");
    }
    out[path] = content;
  };
  for (const Entry& entry : value.entries) {
    if (!is_ignored(entry.key)) add(entry.key, entry.mark, read_text(in, entry.value, name));
  }
  if (value.is_map()) return out;
  for (const Tree& item : one_or_many(value)) {
    const std::string path = read_text(in, item, name);
    add(path, item.mark, of_item.empty() ? path : std::string(of_item));
  }
  return out;
}

void read_mounts(ReadContext& in, const Entry& entry, Container& out) {
  out.mounts = read_places(in, entry.value, "mounts", "");
}

void read_volumes(ReadContext& in, const Entry& entry, Container& out) {
  out.volumes = read_places(in, entry.value, "volumes", kImageVolume);
}

void read_workdir(ReadContext& in, const Entry& entry, Container& out) {
  const Tree& value = entry.value;
  out.workdir = read_text(in, value, "workdir");
  if (value.is_scalar() && !out.workdir.starts_with('/'))
    wrong(in, value, "workdir", "an absolute path on the node", "the scenario's folder is /app");
}

// ---- Names ---------------------------------------------------------------------------------

std::string read_host_name(ReadContext& in, const Tree& value, std::string_view key) {
  constexpr std::size_t kHostNameMax = 253;  // RFC 1035, 2.3.4
  std::string text = read_text(in, value, key);
  const auto name = filled(in, text);
  const auto is_allowed = [](char c) { return is_name_char(c) || c == '.'; };
  if (!name) {
    in.problems.add(value.mark, name.error());
  } else if (value.is_scalar() &&
             (name->empty() || name->size() > kHostNameMax || !algo::all_of(*name, is_allowed))) {
    wrong(in, value, key, "a host name of letters, digits, `-`, `_` and `.`");
  }
  return text;
}

void read_hostname(ReadContext& in, const Entry& entry, Container& out) {
  out.hostname = read_host_name(in, entry.value, "hostname");
}

void read_ip_address(ReadContext& in, const Tree& value, NodeVariant& out) {
  out.address = read_text(in, value, "address");
  const std::vector<std::string> parts = split_at(out.address, ".");
  const auto is_byte = [](const std::string& part) {
    return std::to_string(parse_number<std::uint8_t>(part).value_or(0)) == part;
  };
  if (algo::count(out.address, '.') != 3 || parts.size() != 4 || !algo::all_of(parts, is_byte) ||
      parts[0] == "0" || parts[0] == "127" || parse_number<int>(parts[0]) >= 224) {
    return wrong(in, value, "address", "the IPv4 address of a host, such as 172.20.0.2");
  }
  for (NodeId node(1); node.value <= in.schedule.cluster.nodes; node = node.next()) {
    if (ip_address_of(node) != out.address) continue;
    in.problems.add(value.mark, out.address + " is the usual address of " + to_name(node),
                    "choose one outside of 10.0.0.0/15");
  }
}

void read_ports(ReadContext& in, const Tree& map, NodeVariant& out) {
  if (!want_map(in, map, "ports")) return;
  for (const Entry& entry : map.entries) {
    const std::uint16_t asked = parse_number<std::uint16_t>(entry.key).value_or(0);
    out.ports[asked] = parse_number<std::uint16_t>(entry.value.text).value_or(0);
    if (asked != 0 && out.ports[asked] != 0) continue;
    in.problems.add(asked == 0 ? entry.mark : entry.value.mark,
                    "`ports` takes ports from 1 to 65535",
                    "`ports: { 2379: 22379 }` sends the requests for 2379 to 22379");
  }
}

Tree ports_tree(const NodeVariant& variant) {
  Tree out = make_map({});
  for (const auto& [asked, own] : variant.ports) out.set(std::to_string(asked), member_tree(own));
  return out;
}

// ---- Starting ------------------------------------------------------------------------------

void read_start_after(ReadContext& in, const Entry& given, Container& out) {
  const Tree& value = given.value;
  std::vector<Entry> entries = value.entries;
  for (const Tree& item : one_or_many(value)) {
    if (!value.is_map()) entries.push_back({item.text, item.mark, make_scalar("started")});
  }
  for (const Entry& entry : entries) {
    const auto node = read_node(in, entry, "start-after");
    if (!node) continue;
    StartCondition& condition = out.start_after[*node];
    const bool is_delay = !entry.value.text.empty() && is_digit(entry.value.text.front());
    const Entry named{"start-after", entry.mark, entry.value};
    is_delay ? read_into(in, named, condition.delay) : read_into(in, named, condition.kind);
  }
}

Tree start_after_tree(const Container& container) {
  Tree out = make_map({});
  for (const auto& [node, condition] : container.start_after) {
    out.set(to_name(node),
            condition.delay == 0ns ? member_tree(condition.kind) : tree_of(condition.delay));
  }
  return out;
}

// ---- Rows ----------------------------------------------------------------------------------

template <auto Member>
void read_member(ReadContext& in, const Entry& entry, Container& out) {
  read_into(in, entry, out.*Member);
}

template <auto Member>
void read_command_member(ReadContext& in, const Entry& entry, Container& out) {
  out.*Member = read_command(in, entry.value, entry.key);
}

template <auto Member, auto ReadItem>
void read_list(ReadContext& in, const Entry& entry, Container& out) {
  for (const Tree& item : one_or_many(entry.value))
    (out.*Member).push_back(ReadItem(in, item, entry.key));
}

// A row for a part of the `container` of T.
template <class T, auto Read, auto Write>
FormKey<T> row(std::string_view name, std::string_view takes, std::string_view help) {
  return {name, takes, help,
          [](ReadContext& in, const Entry& entry, T& out) { Read(in, entry, out.container); },
          [](const T& value) { return Write(value.container); }};
}

template <class T, auto Member, auto Read = read_member<Member>>
FormKey<T> text_row(std::string_view name, std::string_view takes, std::string_view help) {
  return row<T, Read, as_text<Member, Container>>(name, takes, help);
}

template <class T>
Form<T> with_rows(Form<T> form) {
  using C = Container;
  const Form<T> rows = {
      text_row<T, &C::image>("image", "string",
                             "A container image to run from: an OCI or Docker archive, or a name "
                             "that Docker or Podman "
                             "can export. `program` replaces its entry point"),
      text_row<T, &C::arguments, read_command_member<&C::arguments>>(
          "arguments", "string",
          "Arguments for `program`, or for the image's entry point in place of its usual ones"),
      text_row<T, &C::workdir, read_workdir>(
          "workdir", "string", "The working directory on the node (default: the image's, or /app)"),
      text_row<T, &C::env_files, read_list<&C::env_files, read_text>>(
          "env-files", "strings",
          "Files of NAME=value lines with more variables, whose values are not copied to reports"),
      text_row<T, &C::hostname, read_hostname>(
          "hostname", "string", "The node's host name, such as kv{index} (default: {node})"),
      text_row<T, &C::aliases, read_list<&C::aliases, read_host_name>>(
          "aliases", "strings",
          "More names of the node; one of several nodes resolves to them all"),
      row<T, read_files, files_tree>(
          "files", "files", "Files that each node has from the start, by their absolute paths"),
      text_row<T, &C::mounts, read_mounts>(
          "mounts", "mounts",
          "Host directories or files that nodes can read, such as a conda environment: a list of "
          "absolute paths, or a map from the path on the node to that on the host"),
      text_row<T, &C::volumes, read_volumes>(
          "volumes", "mounts",
          "Writable mounts on the node's own disk: a list of paths, or a map from each to what it "
          "starts with: `empty`, `image`, or a directory or file of the host"),
      row<T, read_start_after, start_after_tree>(
          "start-after", "start-after",
          "The nodes that the first start waits for, each with `started`, `healthy`, `completed`, "
          "or the time since its start"),
      text_row<T, &C::healthy, read_command_member<&C::healthy>>(
          "healthy", "string",
          "A command that is repeated after the first start until it succeeds; the timeline waits "
          "for that"),
      row<T, read_member<&C::restart>, from<&C::restart, C>>(
          "restart", "restart-policy",
          "The exits after which a process is started again: never (default), on-failure or "
          "always"),
  };
  form.insert(form.end(), rows.begin(), rows.end());
  return form;
}

void read_variant_settings(ReadContext& in, const Tree& map, NodeVariant& out) {
  if (!want_map(in, map, "settings")) return;
  for (const Entry& entry : map.entries)
    out.settings[entry.key] = read_text(in, entry.value, entry.key);
}

// The nodes of the system that is being read.
std::vector<NodeId> own_nodes(const ClusterOptions& cluster) {
  return cluster.system.role.empty() ? lasting_nodes(cluster)
                                     : nodes_in_role(cluster, cluster.system.role);
}

}  // namespace
}  // namespace container_keys

const Form<ConfigFile> kConfigFileForm = {
    {"template", "string", "A file beside the scenario, whose placeholders are filled in",
     into<&ConfigFile::source>, as_text<&ConfigFile::source>},
    {"text", "string", "The content, with placeholders", into<&ConfigFile::text>,
     as_text<&ConfigFile::text>},
};

const Form<NodeVariant> kNodeVariantForm = container_keys::with_rows<NodeVariant>({
    {"program", "string", "Its own command",
     [](ReadContext& in, const Entry& entry, NodeVariant& out) {
       out.command = read_command(in, entry.value, "program");
     },
     as_text<&NodeVariant::command>},
    {"environment", "string", "Variables that it has in addition, or with other values",
     into<&NodeVariant::environment>, as_text<&NodeVariant::environment>},
    {"settings", "named-texts", "Its own values of placeholders",
     by<container_keys::read_variant_settings>, as_text<&NodeVariant::settings>},
    {"address", "string", "Another IPv4 address of the node, to which its host names resolve",
     by<container_keys::read_ip_address>, as_text<&NodeVariant::address>},
    {"ports", "ports", "Its own port for each one that requests and {peers:PORT} name",
     by<container_keys::read_ports>, container_keys::ports_tree},
});

Form<Deployment> with_container_keys(Form<Deployment> form) {
  return container_keys::with_rows(std::move(form));
}

void declare_settings(ReadContext& in, const Tree& variants) {
  for (const Entry& variant : variants.entries) {
    const Tree* const settings = variant.value.find("settings");
    for (const Entry& setting : settings == nullptr ? std::vector<Entry>() : settings->entries) {
      if (!in.schedule.cluster.system.settings.emplace(setting.key, setting.value.text).second)
        continue;
      in.references.settings.emplace(setting.key, setting.mark);
      for (const NodeId node : container_keys::own_nodes(in.schedule.cluster)) {
        const Tree* const own = variants.find(to_name(node));
        const Tree* const its = own == nullptr ? nullptr : own->find("settings");
        if (its != nullptr && its->find(setting.key) != nullptr) continue;
        in.problems.add(setting.mark, to_name(node) + " has no value for `" + setting.key + "`",
                        "give it one, or add a default to the `settings` of all nodes");
        break;
      }
    }
  }
}

void read_variants(ReadContext& in, const Tree& variants, Deployment& out) {
  if (!want_map(in, variants, "per-node") || variants.entries.empty()) return;
  const ClusterOptions& cluster = in.schedule.cluster;
  for (const NodeId node : container_keys::own_nodes(cluster)) out.per_node[node] = {};
  for (const Entry& entry : variants.entries) {
    if (is_ignored(entry.key)) continue;
    const auto node = container_keys::read_node(in, entry, "per-node");
    if (!node || !want_map(in, entry.value, entry.key)) continue;
    if (out.per_node.contains(*node)) {
      read_form(in, entry.value, "a node of `per-node`", kNodeVariantForm, out.per_node[*node]);
      continue;
    }
    in.problems.add(entry.mark,
                    entry.key + " has the role `" + role_of(cluster, *node)->name + "`, not `" +
                        cluster.system.role + "`",
                    "nodes are numbered through all roles, in their order");
  }
}

Tree variants_tree(const Deployment& deployment) {
  Tree out = make_map({});
  for (const auto& [node, variant] : deployment.per_node) {
    if (variant == NodeVariant{}) continue;
    out.entries.push_back({to_name(node), {}, write_form(kNodeVariantForm, variant)});
  }
  return out;
}

void check_containers(ReadContext& in, const Mark& mark) {
  const ClusterOptions& cluster = in.schedule.cluster;
  if (!in.problems.empty() || !has_setup_phase(cluster)) return;
  TreeMap<NodeId, TreeMap<NodeId, StartCondition>> waiting;
  TreeSet<std::string> addresses;
  for (NodeId node(1); node.value <= cluster.nodes; node = node.next()) {
    const std::string& address = system_on(cluster, node).deployment.variant_of(node).address;
    if (!address.empty() && !addresses.insert(address).second)
      return in.problems.add(mark, "two nodes have the `address` " + address);
    waiting[node] = system_on(cluster, node).deployment.container_of(node).start_after;
    for (const auto& [other, condition] : waiting[node]) {
      const std::string what = "`start-after`: " + to_name(node) + " waits for " + to_name(other);
      if (condition.kind == StartCondition::Kind::completed &&
          !system_on(cluster, other).deployment.is_one_shot)
        return in.problems.add(mark, what + " to complete, but its role is not `one-shot`");
      if (is_initial_member(cluster, node) && !is_initial_member(cluster, other))
        return in.problems.add(mark, what + ", which is not an initial member");
    }
  }
  for (std::size_t before = 0; std::exchange(before, waiting.size()) != waiting.size();) {
    algo::erase_if(waiting, [&waiting](const auto& each) {
      return algo::none_of(each.second,
                           [&](const auto& other) { return waiting.contains(other.first); });
    });
  }
  if (waiting.empty()) return;
  in.problems.add(mark, "`start-after` has a cycle, so these nodes would never start: " +
                            join(waiting, ", ", [](auto& each) { return to_name(each.first); }));
}

}  // namespace rejoin::sim
