#include "sim/init/deployments/compose_names.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"

namespace rejoin::app::deployments {

namespace {

void add_alias(Instance& instance, const std::string& name) {
  if (!name.empty() && name != instance.hostname && !is_any_of(name, instance.aliases))
    instance.aliases.push_back(name);
}

// Docker has more names for a container than a short scenario should list. Those that no service
// mentions are left out.
void name_instances(const Json& model, const std::string& mentioned, Service& service,
                    Notes& notes) {
  const Json& definition = model.at("services").at(service.name);
  const bool is_scaled = service.instances.size() > 1;
  const auto is_mentioned = [&](const std::string& name) {
    return mentioned.find(name) != std::string::npos;
  };
  for (std::size_t i = 0; i < service.instances.size(); ++i) {
    Instance& instance = service.instances[i];
    const std::string numbered = service.name + '-' + std::to_string(i + 1);
    instance.title = is_scaled ? numbered : service.name;
    instance.hostname = definition.value("hostname", instance.title);
    add_alias(instance, service.name);
    const std::string container =
        definition.value("container_name", text_field(model, "name") + '-' + numbered);
    if (definition.contains("container_name") || is_scaled || is_mentioned(container))
      add_alias(instance, container);
    if (definition.contains("domainname"))
      add_alias(instance, instance.hostname + '.' + text_field(definition, "domainname"));
    for (const auto& [network, settings] : field(definition, "networks").items()) {
      for (const Json& alias : field(settings, "aliases")) add_alias(instance, alias);
      const std::string domain = '.' + text_field(field(field(model, "networks"), network), "name");
      for (const std::string& name : {service.name, container, instance.hostname}) {
        if (domain.size() > 1 && is_mentioned(name + domain)) add_alias(instance, name + domain);
      }
      const std::string address = text_field(settings, "ipv4_address");
      if (address.empty()) continue;
      if (i == 0 && instance.address.empty()) {
        instance.address = address;
      } else {
        notes.add("Only the first `ipv4_address` of {} is honoured, on one node.", service.name);
      }
    }
  }
}

// `extra_hosts` is a list of `name=address` or `name:address`, or a map.
void read_extra_hosts(const Json& hosts, const Service& service, std::vector<Service>& all,
                      Notes& notes) {
  for (const auto& host : hosts.items()) {
    const Json& value = host.value().is_array() ? host.value().at(0) : host.value();
    const std::string text = (hosts.is_object() ? host.key() + '=' : "") + value.get<std::string>();
    const std::size_t split = text.find_first_of("=:");
    const auto owner = algo::find(all, text.substr(split + 1), [](const Service& each) {
      return each.instances.front().address;
    });
    if (owner != all.end()) {
      add_alias(owner->instances.front(), text.substr(0, split));
    } else {
      notes.add("The `extra_hosts` entry `" + text.substr(0, split) +
                    "` of {} is not honoured: it is the address of no service.",
                service.name);
    }
  }
}

void read_network_mode(const std::string& mode, Service& service, std::vector<Service>& all,
                       Notes& notes) {
  if (mode == "host") {
    service.localhost = "shared";
  } else if (mode.starts_with("service:")) {
    service.localhost = "shared";
    const auto other = algo::find(all, mode.substr(mode.find(':') + 1), &Service::name);
    if (other != all.end()) other->localhost = "shared";
    notes.add(
        "The network that {} would share with another service becomes `localhost: shared`. Each "
        "node keeps an address of its own.",
        service.name);
  } else if (!is_any_of(mode, {"", "bridge", "default"})) {
    notes.add("`network_mode: " + mode + "` of {} is not honoured: all nodes are on one network.",
              service.name);
  }
}

void note_isolation(const Json& model, const std::vector<Service>& services, Notes& notes) {
  for (const Service& a : services) {
    const Json& own = field(model.at("services").at(a.name), "networks");
    for (const Service& b : services) {
      const Json& other = field(model.at("services").at(b.name), "networks");
      bool is_apart = !own.empty() && !other.empty();
      for (const auto& network : own.items()) is_apart = is_apart && !other.contains(network.key());
      if (!is_apart) continue;
      notes.add(
          "Separate networks keep some of {} from reaching each other. In the simulation, all "
          "nodes "
          "are on one network.",
          a.name);
    }
  }
}

}  // namespace

void read_names(const Json& model, std::vector<Service>& services, Notes& notes) {
  const std::string mentioned = model.dump();
  for (Service& service : services) {
    service.localhost = "own";
    name_instances(model, mentioned, service, notes);
  }
  for (Service& service : services) {
    const Json& definition = model.at("services").at(service.name);
    for (const Json& link : field(definition, "links")) {
      const Words parts = split_at(link.get<std::string>(), ":");
      const auto other = algo::find(services, parts.front(), &Service::name);
      if (other == services.end()) continue;
      for (Instance& instance : other->instances) add_alias(instance, parts.back());
      if (parts.size() > 1 && parts.back() != parts.front()) {
        notes.add("All nodes know the alias {} of `links`, and not only the service that has it.",
                  '`' + parts.back() + '`');
      }
    }
    read_extra_hosts(field(definition, "extra_hosts"), service, services, notes);
    read_network_mode(text_field(definition, "network_mode"), service, services, notes);
  }
  note_isolation(model, services, notes);
}

Outcome settle_addresses(const Json& model, const std::vector<Role>& roles, Notes& notes) {
  std::vector<Instance*> nodes;
  TreeMap<std::string, const Instance*> usual;
  for (const Role& role : roles) {
    for (Service* service : role.services) {
      for (Instance& instance : service->instances) {
        nodes.push_back(&instance);
        usual[ip_address_of(NodeId(static_cast<std::uint32_t>(nodes.size())))] = &instance;
      }
    }
  }
  std::string texts;
  for (const Json& service : model.at("services")) {
    for (const char* key : {"entrypoint", "command", "environment", "healthcheck"})
      texts += field(service, key).dump();
  }
  const Words words = split_at(texts, "\" ,=:/@;'");
  for (Instance* node : nodes) {
    if (!usual.contains(node->address)) continue;
    const std::string address = std::exchange(node->address, {});
    if (usual.at(address) == node) continue;
    if (is_any_of(address, words)) {
      return tl::unexpected("the `ipv4_address` " + address + " of " + node->title +
                            " is the one that rejoin gives to " + usual.at(address)->title +
                            ": use host names, or a subnet outside 10.0.0.0/15");
    }
    notes.add(
        "The `ipv4_address` of {} is not honoured, since rejoin gives it to another node. If a "
        "mounted file has it, use a subnet outside 10.0.0.0/15.",
        node->title);
  }
  return {};
}

}  // namespace rejoin::app::deployments
