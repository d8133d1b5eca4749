#include "sim/servers/clients/requests/owners.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/printable.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/hosting/deep_json.hpp"

namespace rejoin::sim::real {

namespace owner_lists {
namespace {

using Nodes = std::vector<NodeId>;
using Json = nlohmann::json;

// The nodes of the cluster, and what else they may be called.
struct Known {
  const Nodes& all;
  const TreeMap<std::string, NodeId>& other_names;
};

// By their names or addresses.
Nodes named_in(const std::string& text, const Known& nodes) {
  TreeMap<std::size_t, NodeId> by_place;
  const auto find = [&](const std::string& name, NodeId node, bool (*continues)(char)) {
    for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name, at + 1)) {
      const bool begins = at == 0 || name.front() == ':' || !continues(text[at - 1]);
      if (begins && !continues(text[at + name.size()])) by_place[at] = node;
    }
  };
  for (const NodeId node : nodes.all) {
    for (const std::string& name : {to_name(node), ip_address_of(node)}) find(name, node, is_digit);
  }
  for (const auto& [name, node] : nodes.other_names) find(name, node, is_name_char);
  Nodes out;
  for (const auto& [at, node] : by_place) {
    if (algo::count(out, node) == 0) out.push_back(node);
  }
  return out;
}

// By words that end with their {number}, such as `3` or `n3`. Empty unless every word is one.
Nodes numbered_in(const std::string& text, const Nodes& nodes) {
  constexpr const char* kSeparators = "[]\", \t\r\n";
  Nodes out;
  for (std::size_t at = 0; (at = text.find_first_not_of(kSeparators, at)) != std::string::npos;) {
    const std::string word = text.substr(at, text.find_first_of(kSeparators, at) - at);
    at += word.size();
    const std::size_t digits = std::min(word.find_first_of("0123456789"), word.size());
    const NodeId node(parse_number<std::uint32_t>(word.substr(digits)).value_or(0));
    if (algo::count(nodes, node) == 0) return {};
    out.push_back(node);
  }
  return out;
}

Nodes nodes_in(const Json& part, const Known& nodes) {
  const std::string text = part.is_string() ? part.get<std::string>() : part.dump();
  const Nodes named = named_in(text, nodes);
  return named.empty() ? numbered_in(text, nodes.all) : named;
}

// The parts of an object that name nodes, and the lists that are empty, by their JSON pointers.
// NOLINTNEXTLINE(misc-no-recursion): reject_deep_json limits the depth.
void find_candidates(const Json& part, const Json::json_pointer& at, const Known& nodes,
                     TreeMap<std::string, Nodes>& out) {
  if (part.is_object() && (at.empty() || at.back() != "owners")) {
    for (const auto& item : part.items())
      find_candidates(item.value(), at / item.key(), nodes, out);
    return;
  }
  const bool is_list = at.empty() || part.is_array();
  const Nodes found = is_list ? nodes_in(part, nodes) : named_in(part.dump(), nodes);
  if (!found.empty() || part.empty() || (at.empty() && part == "")) out[at.to_string()] = found;
}

}  // namespace
}  // namespace owner_lists

tl::expected<std::vector<NodeId>, std::string> owners_in(
    const std::string& json, const std::string& pointer, const std::vector<NodeId>& all,
    const TreeMap<std::string, NodeId>& other_names) {
  using owner_lists::Json;
  const owner_lists::Known nodes{all, other_names};
  reject_deep_json(json, "the server");
  const Json reply = Json::parse(json, nullptr, false);
  const std::string subject = "the reply to `owners`, " + printable(excerpt(json, "`")) + ", ";
  TreeMap<std::string, std::vector<NodeId>> candidates;
  const Json::json_pointer place(pointer == "reply" ? "" : pointer);
  if (pointer.empty()) {
    owner_lists::find_candidates(reply, Json::json_pointer(), nodes, candidates);
  } else if (!reply.contains(place)) {
    return tl::unexpected(subject + "has nothing at " + excerpt(pointer, "`"));
  } else {
    const Json& part = reply.at(place);
    std::vector<NodeId> found = owner_lists::nodes_in(part, nodes);
    if (!found.empty() || part.empty()) return found;
  }
  for (const auto& [at, found] : candidates) {
    if (ascii_lower(at).ends_with("/owners")) return found;
  }
  if (candidates.empty()) {
    return tl::unexpected(subject +
                          "names no node; it has to contain the {node}, {address} or "
                          "{number} of each owner");
  }
  algo::erase_if(candidates, [](const auto& each) { return each.second.empty(); });
  if (candidates.size() <= 1)
    return candidates.empty() ? std::vector<NodeId>() : candidates.begin()->second;
  return tl::unexpected(subject +
                        "names nodes in several places; say which part has the owners, "
                        "as in `owners: { request: ..., output: " +
                        printable(candidates.rbegin()->first) + " }`, or `output: reply` for all");
}

}  // namespace rejoin::sim::real
