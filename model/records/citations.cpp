#include "model/records/citations.hpp"

#include <algorithm>
#include <charconv>

#include "model/algo.hpp"

namespace rejoin {
namespace citations {
namespace {

template <class Id>
void add(std::vector<Id>& all, Id id) {
  if (!id.is_none() && algo::find(all, id) == all.end()) all.push_back(id);
}

void add_item(Citations& out, const EvidenceItem& item) {
  for (const RequestId id : item.requests) add(out.requests, id);
  add(out.nodes, item.node);
  for (const NodeId peer : item.peers) add(out.nodes, peer);
}

// A field cites something only if its value is a name, or a list of names with commas.
void add_field(Citations& out, std::string_view value) {
  while (!value.empty()) {
    const std::string_view name = value.substr(0, value.find(','));
    add(out.nodes, node_from_name(name));
    for (const RequestId id : requests_named_in(name)) {
      if (to_name(id) == name) add(out.requests, id);
    }
    value.remove_prefix(std::min(name.size() + 1, value.size()));
  }
}

void add_text(Citations& out, std::string_view text) {
  constexpr std::string_view kPrefix = "node-";
  for (const RequestId id : requests_named_in(text)) add(out.requests, id);
  for (auto at = text.find(kPrefix); at != text.npos; at = text.find(kPrefix, at + 1)) {
    const std::size_t end = text.find_first_not_of("0123456789", at + kPrefix.size());
    add(out.nodes, node_from_name(text.substr(at, end - at)));
  }
}

}  // namespace
}  // namespace citations

Citations citations_of(const Violation& violation, std::size_t lines) {
  using Kind = EvidenceItem::Kind;
  const EvidenceLines& items = violation.evidence;
  Citations out;
  citations::add(out.nodes, violation.node);
  for (const auto& [name, value] : violation.fields) citations::add_field(out, value);
  for (const EvidenceItem& item : items) {
    if (item.kind == Kind::summary) citations::add_item(out, item);
  }
  if (items.empty() || algo::count(items, Kind::text, &EvidenceItem::kind) != 0)
    citations::add_text(out, violation.says);
  for (const EvidenceItem* const item : items.printed(lines)) {
    citations::add_item(out, *item);
    if (item->kind == Kind::text) citations::add_text(out, item->text);
  }
  return out;
}

std::vector<RequestId> requests_named_in(std::string_view text) {
  constexpr std::string_view kPrefix = "client-";
  const char* const end = text.data() + text.size();
  std::vector<RequestId> out;
  for (auto at = text.find(kPrefix); at != text.npos; at = text.find(kPrefix, at + 1)) {
    RequestId id;
    const char* const slash =
        std::from_chars(text.data() + at + kPrefix.size(), end, id.client.value).ptr;
    if (slash == end || *slash != '/') continue;
    if (std::from_chars(slash + 1, end, id.n).ec == std::errc()) citations::add(out, id);
  }
  return out;
}

}  // namespace rejoin
