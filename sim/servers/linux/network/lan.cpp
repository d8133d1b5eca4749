#include "sim/servers/linux/network/lan.hpp"

#include <netinet/in.h>
#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::real {

Lan::Lan(std::vector<Host> hosts) {
  TreeSet<std::string> chosen;
  for (const Host& each : hosts) chosen.insert(each.names.begin(), each.names.end());
  for (Host& each : hosts) {
    const IpAddress usual = host_of(each.node);
    for (const std::string& name : each.names)
      names_.emplace_back(each.address.value_or(usual), name);
    // A deployment may number its own `node-N` from 0.
    if (!chosen.contains(to_name(each.node))) names_.emplace_back(usual, to_name(each.node));
    if (each.address) extra_addresses_[*each.address] = each.node;
    hosts_[each.node] = std::move(each);
  }
}

std::string Lan::hosts_file() const {
  std::string out = "127.0.0.1 localhost\n::1 localhost ip6-localhost";
  const IpAddress* last = nullptr;
  for (const auto& [address, name] : names_) {
    if (last == nullptr || *last != address) out += '\n' + to_text(address);
    out += ' ' + name;
    last = &address;
  }
  return out + '\n';
}

std::vector<IpAddress> Lan::addresses_of(std::string_view name) const {
  const std::string wanted = ascii_lower(name);
  if (wanted == "localhost") return {kLoopback};
  std::vector<IpAddress> out;
  for (const auto& [address, each] : names_) {
    if (ascii_lower(each) == wanted && algo::count(out, address) == 0) out.push_back(address);
  }
  return out;
}

std::string Lan::name_of(const IpAddress& address) const {
  const auto found = algo::find(names_, address, &decltype(names_)::value_type::first);
  return found == names_.end() ? "" : found->second;
}

TreeMap<std::string, NodeId> Lan::other_names() const {
  TreeMap<std::string, NodeId> out;
  const auto add = [&out](const std::string& name, NodeId node) {
    if (out.try_emplace(name, node).first->second != node) out[name] = {};
  };
  for (const auto& [node, each] : hosts_) {
    for (const std::string& name : each.names) add(name, node);
    if (each.address) add(to_text(*each.address), node);
  }
  for (const auto& [key, claims] : claims_) {
    for (const Claim& each : claims) {
      if (key.first != IPPROTO_TCP) break;
      add(':' + std::to_string(key.second), each.node);
      if (each.host.is_loopback() && each.host != kLoopback) add(to_text(each.host), each.node);
    }
  }
  algo::erase_if(out, [](const auto& each) { return each.second.is_none(); });
  return out;
}

const Lan::Host& Lan::host(NodeId node) const {
  static const Host kPlain;
  const auto found = hosts_.find(node);
  return found == hosts_.end() ? kPlain : found->second;
}

NodeId Lan::node_at(const IpAddress& address) const {
  const auto found = extra_addresses_.find(address);
  return found == extra_addresses_.end() ? NodeId{} : found->second;
}

void Lan::note_bound(NodeId node, int protocol, const PortBinding& binding) {
  if (!host(node).shares_localhost) return;
  std::vector<Claim>& claims = claims_[{protocol, binding.local.port}];
  const Claim claim{node, binding.local.host, binding.sharing.is_v6_only};
  if (algo::count(claims, claim) == 0) claims.push_back(claim);
}

NodeId Lan::owner_of(int protocol, const Endpoint& at, NodeId asker) const {
  const auto claims = claims_.find({protocol, at.port});
  if (claims == claims_.end() || !host(asker).shares_localhost) return {};
  NodeId out;
  for (const Claim& each : claims->second) {
    if (!each.host.covers(at.host, each.is_v6_only)) continue;
    if (each.node == asker || (!out.is_none() && out != each.node)) return {};
    out = each.node;
  }
  return out;
}

PortRange Lan::ephemeral_ports(NodeId node) const {
  const PortRange all;
  if (!host(node).shares_localhost) return all;
  const std::size_t count = all.count / hosts_.size();
  const auto index = static_cast<std::size_t>(std::distance(hosts_.begin(), hosts_.find(node)));
  return {.first = static_cast<std::uint16_t>(all.first + index * count),
          .count = static_cast<std::uint16_t>(count)};
}

}  // namespace rejoin::sim::real
