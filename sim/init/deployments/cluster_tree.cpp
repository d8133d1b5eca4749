#include "sim/init/deployments/cluster_tree.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"

namespace rejoin::app::deployments {

namespace {

using sim::Tree;
using NodesByService = TreeMap<std::string, Words>;

bool is_same_tree(const Tree& a, const Tree& b) {
  return a.text == b.text && std::ranges::equal(a.items, b.items, is_same_tree) &&
         std::ranges::equal(a.entries, b.entries, [](const sim::Entry& x, const sim::Entry& y) {
           return x.key == y.key && is_same_tree(x.value, y.value);
         });
}

// Appends, unless the value is empty. Tree::set would take `/a-b` and `/a_b` for one key.
void put(Tree& map, const std::string& key, Tree value) {
  if (value.text.empty() && value.items.empty() && value.entries.empty()) return;
  map.entries.push_back({key, {}, std::move(value)});
}

void put(Tree& map, const std::string& key, const std::string& text) {
  put(map, key, sim::make_scalar(text));
}

Tree list_tree(const Words& texts) {
  Tree out = sim::make_list({});
  for (const std::string& text : texts) out.items.push_back(sim::make_scalar(text));
  return out;
}

Tree map_tree(const TextMap& texts) {
  Tree out = sim::make_map({});
  for (const auto& [key, text] : texts) put(out, key, text);
  return out;
}

std::string variables_text(const TextMap& variables) {
  return quoted_words(
      texts_of(variables, [](const auto& each) { return each.first + '=' + each.second; }));
}

Tree volumes_tree(const Service& service) {
  TextMap volumes = service.volumes;
  const std::string usual = service.image.empty() ? kStartsEmpty : kStartsFromImage;
  Words paths;
  for (auto& [path, content] : volumes) {
    if (content == kStartsFromImage) content = usual;
    if (content == usual) paths.push_back(path);
  }
  return paths.size() == volumes.size() ? list_tree(paths) : map_tree(volumes);
}

// The keys that a role may have as well as a node.
Tree service_tree(const Service& service, const NodesByService& nodes) {
  Tree out = sim::make_map({});
  put(out, "image", service.image);
  put(out, "program", quoted_words(service.program));
  put(out, "arguments", quoted_words(service.arguments));
  put(out, "workdir", service.workdir);
  put(out, "env-files", list_tree(service.env_files));
  put(out, "volumes", volumes_tree(service));
  put(out, "mounts", map_tree(service.mounts));
  Tree files = sim::make_map({});
  for (const auto& [path, text] : service.files) put(files, path, map_tree({{"text", text}}));
  put(out, "files", files);
  Tree after = sim::make_map({});
  for (const auto& [other, condition] : service.start_after) {
    for (const std::string& node : nodes.at(other)) put(after, node, condition);
  }
  put(out, "start-after", after);
  put(out, "healthy", quoted_words(service.healthy));
  put(out, "restart", service.restart);
  return out;
}

TextMap shared_variables(const Role& role) {
  TextMap out = role.services.front()->environment;
  for (const Service* service : role.services) {
    algo::erase_if(out, [&](const auto& variable) {
      const auto own = service->environment.find(variable.first);
      return own == service->environment.end() || own->second != variable.second;
    });
  }
  return out;
}

std::string memory_text(const Role& role, Notes& notes) {
  TreeSet<std::uint64_t> limits;
  for (const Service* service : role.services) limits.insert(service->memory_bytes);
  const bool is_unlimited = limits.contains(0);
  if (limits.size() > 1) {
    notes.add(std::string("The nodes of {} differ in their memory limits, but a role has one: ") +
                  (is_unlimited ? "they get rejoin's default." : "they get the largest."),
              role.name);
  }
  if (is_unlimited) return {};
  constexpr std::uint64_t kMebibyte = std::uint64_t{1} << 20;
  const std::uint64_t size = (*limits.rbegin() + kMebibyte - 1) / kMebibyte;
  return size % 1024 == 0 ? std::to_string(size / 1024) + "GiB" : std::to_string(size) + "MiB";
}

void put_role(Tree& out, const Role& role, const NodesByService& nodes, Notes& notes) {
  Tree shared = service_tree(*role.services.front(), nodes);
  std::string localhost;
  std::string dotenv;
  for (const Service* service : role.services) {
    const Tree own = service_tree(*service, nodes);
    algo::erase_if(shared.entries, [&](const sim::Entry& entry) {
      return own.find(entry.key) == nullptr || !is_same_tree(*own.find(entry.key), entry.value);
    });
    if (localhost != "shared") localhost = service->localhost;
    if (dotenv.empty()) dotenv = service->dotenv;
  }
  const TextMap variables = shared_variables(role);
  Tree per_node = sim::make_map({});
  for (const Service* service : role.services) {
    TextMap own = service->environment;
    algo::erase_if(own, [&](const auto& variable) { return variables.contains(variable.first); });
    for (std::size_t i = 0; i < service->instances.size(); ++i) {
      const Instance& instance = service->instances[i];
      Tree node = sim::make_map({});
      put(node, "hostname", instance.hostname);
      put(node, "aliases", list_tree(instance.aliases));
      put(node, "address", instance.address);
      for (const sim::Entry& entry : service_tree(*service, nodes).entries) {
        if (shared.find(entry.key) == nullptr) put(node, entry.key, entry.value);
      }
      put(node, "environment", variables_text(own));
      put(per_node, nodes.at(service->name)[i], node);
    }
  }
  for (const sim::Entry& entry : shared.entries) put(out, entry.key, entry.value);
  put(out, "environment", variables_text(variables));
  put(out, "dotenv", dotenv);
  put(out, "memory", memory_text(role, notes));
  put(out, "localhost", localhost);
  put(out, "per-node", per_node);
}

// A port on which a well-known store serves clients, or else the one that most services name.
std::uint16_t client_port(const Role& role) {
  constexpr std::uint16_t kWellKnown[] = {2181, 2379, 3306, 4001, 4222, 5432, 5672,  5984,
                                          6379, 8123, 8500, 9042, 9092, 9200, 26257, 27017};
  std::vector<std::uint16_t> ports;
  for (const Service* service : role.services) {
    ports.insert(ports.end(), service->ports.begin(), service->ports.end());
    const Words words = split_at(join(service->command(), " "), " =");
    const auto option = algo::find(words, "--port");
    if (words.end() - option < 2) continue;
    if (const auto port = parse_number<std::uint16_t>(option[1])) ports.push_back(*port);
  }
  const auto best = std::ranges::max_element(ports, {}, [&](std::uint16_t port) {
    return std::pair(algo::count(kWellKnown, port), algo::count(ports, port));
  });
  return best == ports.end() ? std::uint16_t{0} : *best;
}

}  // namespace

ImportedCluster cluster_of(const std::vector<Role>& roles, Notes notes) {
  ImportedCluster out;
  NodesByService nodes;
  TreeMap<std::string, std::size_t> sizes;
  std::size_t count = 0;
  for (const Role& role : roles) {
    for (const Service* service : role.services) {
      for (const Instance& instance : service->instances) {
        nodes[service->name].push_back("node-" + std::to_string(++count));
        if (!instance.title.empty()) out.titles.push_back(service->name);
        ++sizes[role.name];
      }
    }
  }
  out.cluster = sim::make_map({});
  Tree all = sim::make_map({});
  if (roles.size() == 1) {
    put(out.cluster, "nodes", std::to_string(count));
    put_role(all, roles.front(), nodes, notes);
    put(out.cluster, "system", all);
  } else {
    for (const Role& role : roles) {
      Tree tree = map_tree({{"nodes", std::to_string(sizes[role.name])}});
      if (role.services.front()->is_one_shot) {
        put(tree, "one-shot", "true");
      } else if (&role != &roles.front()) {
        put(tree, "data", "false");
        put(tree, "serves", "false");
      }
      put_role(tree, role, nodes, notes);
      put(all, role.name, tree);
    }
    put(out.cluster, "roles", all);
  }
  out.notes = notes.sentences();
  out.likely_port = client_port(roles.front());
  return out;
}

}  // namespace rejoin::app::deployments
