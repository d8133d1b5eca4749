#include "sim/hosting/real/clients/sharding_forms.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "model/excerpt.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/hosting/real/machine_settings.hpp"

namespace rejoin::sim::real {

namespace sharding_forms {
namespace {

using Nodes = std::vector<NodeId>;
using Json = nlohmann::json;

constexpr std::size_t kMisdirectedRequest = 421;  // RFC 9110, 15.5.20

// Returns a sentence if `not-owner` is wrong.
std::string add_not_owner(const std::vector<std::string>& answers, bool is_http, FormOptions& out) {
  if (!is_http) {
    out.not_owner_errors = answers;
    const auto is_code = [](std::string_view code) {
      return code.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == std::string_view::npos;
    };
    return std::ranges::all_of(answers, is_code)
               ? ""
               : "`not-owner` takes the codes of Redis errors, such as MOVED or [MOVED, ASK]";
  }
  const auto statuses = parse_statuses(rejoin::join(answers), std::to_string(kMisdirectedRequest));
  if (!statuses) return "`not-owner` " + statuses.error();
  if ((*statuses & out.not_found).any() || statuses->test(200)) {
    return "`not-owner` must differ from 200 and from `not-found`; if your server gives the same "
           "answer for both, remove `not-owner` and add `owners`";
  }
  out.not_owner = *statuses;
  if (answers.empty()) out.not_owner[kMisdirectedRequest] = !out.not_found[kMisdirectedRequest];
  return {};
}

// These values need no escaping in any syntax.
std::string on_node(std::string request, NodeId node) {
  const std::map<std::string, std::string> values = {{"{node}", to_name(node)},
                                                     {"{address}", ip_address_of(node)},
                                                     {"{number}", std::to_string(node.value)}};
  for (const auto& [name, value] : values) {
    for (std::size_t at = 0; (at = request.find(name)) != std::string::npos;)
      request.replace(at, name.size(), value);
  }
  return request;
}

// The nodes of the cluster, and what else they may be called.
struct Known {
  const Nodes& all;
  const std::map<std::string, NodeId>& other_names;
};

// By their names or addresses.
Nodes named_in(const std::string& text, const Known& nodes) {
  std::map<std::size_t, NodeId> by_place;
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
    if (std::ranges::count(out, node) == 0) out.push_back(node);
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
    if (std::ranges::count(nodes, node) == 0) return {};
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
                     std::map<std::string, Nodes>& out) {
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
}  // namespace sharding_forms

tl::expected<ShardingForms, std::string> ShardingForms::of(const SystemOptions& options,
                                                           FormOptions shared, NodeId self) {
  const Sharding& sharding = options.sharding;
  std::string problem;
  const auto parse = [&](const std::string& name,
                         std::string text) -> std::unique_ptr<RequestForm> {
    if (text.empty()) return nullptr;
    text = sharding_forms::on_node(text, self);
    const auto bare = RequestForm::parse(text, {});
    if (!bare) {
      problem = '`' + name + "`: " + bare.error();
      return nullptr;
    }
    auto form =
        RequestForm::parse(text, {.headers = shared.headers, .not_found = {}, .auth = shared.auth})
            .value();
    for (const std::string& each : (*bare)->placeholders()) {
      if (each == "key" && name == "owners") continue;
      problem = '`' + name + "` has {";
      problem += each + "}, which has no value there";
    }
    if (name == "owners" && !form->lacks(OperationKind::read).empty())
      problem = "`owners` " + form->lacks(OperationKind::read);
    return form;
  };
  ShardingForms out{.owners = parse("owners", sharding.owners.request),
                    .repaired = parse("repaired", sharding.repaired.request),
                    .leave = parse("leave", sharding.leave.request)};
  if (sharding.owners.output != "reply" && !is_json_pointer(sharding.owners.output))
    problem = "`owners` needs a JSON pointer as its `output`, such as /result/owners";
  if (!problem.empty()) return tl::unexpected(problem);

  std::string read = text_param(options, "direct_read");
  if (read.empty()) read = text_param(options, "read");
  if (const auto plain = RequestForm::parse(read, shared)) {
    problem = sharding_forms::add_not_owner(sharding.not_owner, (*plain)->is_http(), shared);
    out.own_copy = RequestForm::parse(read, shared).value();
  } else if (!sharding.not_owner.empty() && options.role.empty()) {
    problem = "`not-owner` needs `direct-read`; a client program answers with the result not-owner";
  }
  if (!problem.empty()) return tl::unexpected(problem);
  return out;
}

tl::expected<std::vector<NodeId>, std::string> owners_in(
    const std::string& json, const std::string& pointer, const std::vector<NodeId>& all,
    const std::map<std::string, NodeId>& other_names) {
  using sharding_forms::Json;
  const sharding_forms::Known nodes{all, other_names};
  reject_deep_json(json, "the server");
  const Json reply = Json::parse(json, nullptr, false);
  const std::string subject = "the reply to `owners`, " + printable(excerpt(json, "`")) + ", ";
  std::map<std::string, std::vector<NodeId>> candidates;
  const Json::json_pointer place(pointer == "reply" ? "" : pointer);
  if (pointer.empty()) {
    sharding_forms::find_candidates(reply, Json::json_pointer(), nodes, candidates);
  } else if (!reply.contains(place)) {
    return tl::unexpected(subject + "has nothing at " + excerpt(pointer, "`"));
  } else {
    const Json& part = reply.at(place);
    std::vector<NodeId> found = sharding_forms::nodes_in(part, nodes);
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
  std::erase_if(candidates, [](const auto& each) { return each.second.empty(); });
  if (candidates.size() <= 1)
    return candidates.empty() ? std::vector<NodeId>() : candidates.begin()->second;
  return tl::unexpected(subject +
                        "names nodes in several places; say which part has the owners, "
                        "as in `owners: { request: ..., output: " +
                        printable(candidates.rbegin()->first) + " }`, or `output: reply` for all");
}

}  // namespace rejoin::sim::real
