#include "sim/invariants/evidence.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/text/value_excerpt.hpp"
#include "model/value_name.hpp"
#include "sim/history/history.hpp"

namespace rejoin::sim {

namespace {

// A value that nobody chose is the name of its write: that is said once.
std::string named(const Value& value, RequestId id) {
  return quoted(value) + (value == to_name(id) ? "" : " (" + to_name(id) + ")");
}

std::string level_text(Consistency level) {
  return level == kUnstatedConsistency ? "" : " at level " + std::string(to_name(level));
}

std::string request_text(const Operation& operation) {
  if (operation.kind == OperationKind::transaction) {
    return "invokes " + value_excerpt(operation.value) + " (" + to_name(operation.id) + ")";
  }
  std::string out = "invokes ";
  out += to_name(operation.kind);
  if (operation.kind == OperationKind::read && operation.direct) out = "invokes direct read";
  out += " of " + operation.key;
  if (operation.kind == OperationKind::write || operation.kind == OperationKind::configure) {
    out += " = " + quoted(operation.value);
  }
  if (!operation.direct && operation.kind != OperationKind::configure) {
    out += level_text(operation.level);
  }
  out += " (" + to_name(operation.id) + ")";
  if (!operation.via.is_none()) out += " at " + to_name(operation.via);
  return out;
}

std::string result_text(const Operation& operation) {
  std::string out(to_name(operation.result));
  if (operation.result == ResultKind::ok) {
    out = "the acknowledgement of its " + std::string(to_name(operation.kind));
  }
  if (operation.result == ResultKind::value) out = quoted(operation.value);
  if (operation.result == ResultKind::not_found) out = "NOT FOUND";
  const NodeId server = server_of(operation);
  return "receives " + out + (operation.result == ResultKind::ok ? " of " : " for ") +
         operation.key + " (" + to_name(operation.id) + ")" +
         (server.is_none() ? "" : " from " + to_name(server));
}

}  // namespace

std::string quoted(const Value& value) {
  return value_excerpt(value, "\"");
}

Evidence& Evidence::add(MonotonicTime at, std::string_view who, std::string_view what) {
  return add_item({.kind = EvidenceItem::Kind::text, .at = at, .node = node_from_name(who)}, who,
                  what);
}

Evidence& Evidence::add_event(MonotonicTime at, NodeId node, std::string_view what) {
  return add_item({.at = at, .node = node}, to_name(node), what);
}

Evidence& Evidence::add_event(MonotonicTime at, ClientId client, std::string_view what) {
  return add_item({.kind = EvidenceItem::Kind::operation, .at = at}, to_name(client), what);
}

Evidence& Evidence::add_event(MonotonicTime at, std::string_view who, std::string_view what) {
  return add_item({.at = at}, who, what);
}

Evidence& Evidence::add_item(EvidenceItem item, std::string_view who, std::string_view what) {
  item.text = std::string(who).append(": ").append(what);
  lines_.push_back(std::move(item));
  return *this;
}

Evidence& Evidence::add_summary(MonotonicTime at, NodeId node) {
  lines_.push_back({.kind = EvidenceItem::Kind::summary, .at = at, .node = node});
  return *this;
}

Evidence& Evidence::add(const Operation& operation) {
  const std::string who = to_name(operation.id.client);
  const auto add_line = [&](MonotonicTime at, NodeId server, const std::string& what) {
    EvidenceItem item{.kind = EvidenceItem::Kind::operation, .at = at, .requests = {operation.id}};
    if (!server.is_none()) item.peers.push_back(server);
    add_item(std::move(item), who, what);
  };
  add_line(operation.invoked, operation.via, request_text(operation));
  if (!operation.returned) return *this;
  add_line(*operation.returned, server_of(operation), result_text(operation));
  if (operation.result != ResultKind::value) return *this;
  const std::optional<RequestId> writer = writer_of(operation.value);
  return writer ? citing({*writer}) : *this;
}

Evidence& Evidence::add_observed(const Operation& read, const World& world) {
  for (const RequestId id : read.observed) {
    if (const Operation* seen = world.find_write(id)) add(*seen);
  }
  return *this;
}

Evidence& Evidence::add_held(MonotonicTime at, NodeId node, const Key& key, const World& world) {
  const ShadowRecord* const held = world.stored(node, key);
  return add_event(at, node, "stores " + held_text(held, world) + " for " + key).citing_held(held);
}

Evidence& Evidence::citing(const std::vector<RequestId>& requests) {
  CHECK_THAT(!lines_.empty());
  std::vector<RequestId>& all = lines_.back().requests;
  all.insert(all.end(), requests.begin(), requests.end());
  return *this;
}

Evidence& Evidence::citing_held(const ShadowRecord* record) {
  return record == nullptr ? *this : citing(record->origins());
}

Evidence& Evidence::with_peers(const std::vector<NodeId>& nodes) {
  CHECK_THAT(!lines_.empty());
  std::vector<NodeId>& all = lines_.back().peers;
  all.insert(all.end(), nodes.begin(), nodes.end());
  return *this;
}

Evidence& Evidence::in_group(GroupId group) {
  for (EvidenceItem& item : lines_) item.group = group;
  return *this;
}

EvidenceLines Evidence::lines(int time_digits) const {
  EvidenceLines out = lines_;
  algo::stable_sort(out, {}, &EvidenceItem::at);
  for (EvidenceItem& item : out) item.time = history::seconds_text(item.at, time_digits);
  return out;
}

Details& Details::add(std::string name, std::string value) {
  fields_.insert_or_assign(std::move(name), std::move(value));
  return *this;
}

Details& Details::add(std::string name, std::uint64_t value) {
  return add(std::move(name), std::to_string(value));
}

Details& Details::add(std::string name, NodeId node) {
  return add(std::move(name), to_name(node));
}

Details& Details::add(std::string name, const std::vector<NodeId>& nodes) {
  return add(std::move(name), join(nodes, ",", [](NodeId node) { return to_name(node); }));
}

Details& Details::add(const std::string& name, MonotonicTime time) {
  return add(name + "_ns", std::to_string(time.time_since_epoch().count()));
}

Details& Details::write(const std::string& name, const Operation& write) {
  add(name, to_name(write.id));
  if (write.returned && write.result == ResultKind::ok) {
    add(name + "_acknowledged", *write.returned);
  }
  return *this;
}

Details& Details::read(const Operation& read) {
  add("read", to_name(read.id)).add("result", std::string(to_name(read.result)));
  if (read.result == ResultKind::value) add("value", read.value);
  if (read.observed.empty()) return *this;
  return add("observed", join(read.observed, ",", [](RequestId id) { return to_name(id); }));
}

std::string stale_read_code(const Operation& read) {
  return std::string(read.direct ? "direct-" : "") +
         (read.observed.empty() ? "not-found" : "old-version");
}

std::string returned_text(const Operation& read, const World& world) {
  if (!read.observed.empty()) return seen_text(read.observed, world);
  return read.result == ResultKind::value ? quoted(read.value) : "NOT FOUND";
}

std::string version_text(RequestId id, const World& world) {
  const Operation* write = world.find_write(id);
  if (write == nullptr) return to_name(id);
  if (write->kind == OperationKind::remove) return "delete (" + to_name(id) + ")";
  const char* const kind = write->kind == OperationKind::increment ? "increment by "
                           : write->kind == OperationKind::add     ? "addition of "
                           : write->kind == OperationKind::discard ? "discard of "
                                                                   : "write of ";
  return kind + named(write->value, id);
}

std::string seen_text(const std::vector<RequestId>& observed, const World& world) {
  std::vector<std::string> items;
  for (const RequestId id : observed) {
    const Operation* write = world.find_write(id);
    if (write == nullptr) {
      items.push_back("a version of unknown origin (" + to_name(id) + ")");
    } else if (write->kind == OperationKind::remove) {
      items.push_back("a deletion (" + to_name(id) + ")");
    } else {
      items.push_back(named(write->value, id));
    }
  }
  return items.empty() ? "nothing" : list_text(items);
}

std::string held_text(const ShadowRecord* record, const World& world) {
  if (record == nullptr) return "nothing";
  return seen_text(record->origins(), world);
}

std::string write_cause_text(const fact::RecordWritten& written) {
  return written.cause == fact::WriteCause::repair ? "a repair" : "a client's write";
}

std::string list_text(const std::vector<std::string>& items) {
  return join_words(items);
}

std::string list_text(const std::vector<NodeId>& nodes) {
  std::vector<std::string> names;
  for (const NodeId node : nodes) names.push_back(to_name(node));
  return list_text(names);
}

NodeId server_of(const Operation& read) {
  return read.served_by.is_none() ? read.via : read.served_by;
}

std::string read_text(const Operation& read) {
  const NodeId server = server_of(read);
  if (read.direct) return "a direct read of " + read.key + " at " + to_name(server);
  std::string out = "a read of " + read.key + level_text(read.level);
  if (!server.is_none()) out += " through " + to_name(server);
  return out;
}

}  // namespace rejoin::sim
