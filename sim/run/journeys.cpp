#include "sim/run/journeys.hpp"

#include <algorithm>
#include <variant>

#include "protocols/coordinator/messages.hpp"

#include "model/node_map.hpp"

namespace rejoin::sim {

namespace {

template <class M>
std::optional<M> message_in(ByteView frame) {
  const std::optional<Frame> decoded = decode_frame(frame);
  return decoded && decoded->kind == M::kind ? decode<M>(decoded->body) : std::nullopt;
}

bool loses_data(const Fact& fact) {
  return std::holds_alternative<fact::ProcessCrashed>(fact) ||
         std::holds_alternative<fact::ProcessHalted>(fact) ||
         std::holds_alternative<fact::StoreRecovered>(fact) ||
         std::holds_alternative<fact::DiskWiped>(fact) ||
         std::holds_alternative<fact::PartitionDropped>(fact);
}

Holding::Cause cause_of(const Fact& fact) {
  if (std::holds_alternative<fact::StoreRecovered>(fact)) return Holding::Cause::recovery;
  if (std::holds_alternative<fact::DiskWiped>(fact)) return Holding::Cause::wipe;
  if (std::holds_alternative<fact::PartitionDropped>(fact)) return Holding::Cause::drop;
  return Holding::Cause::crash;
}

Holding::Cause cause_of(fact::WriteCause cause) {
  switch (cause) {
    case fact::WriteCause::foreground:
      return Holding::Cause::write;
    case fact::WriteCause::repair:
      return Holding::Cause::repair;
    case fact::WriteCause::collection:
      return Holding::Cause::collection;
  }
  return Holding::Cause::write;
}

}  // namespace

Journeys::Journeys(const ClusterShape& shape, const std::vector<WrongRead>& wrong,
                   Listener& listener)
    : world_(shape), listener_(listener) {
  for (const WrongRead& each : wrong) {
    reads_[each.read];
    journeys_[each.missed];
    of_key_[each.key];  // what was written to it before counts, too
  }
  // Whoever has not joined yet has not been a member since the start.
  for (const auto& [id, node] : world_.nodes())
    nodes_[id].removed.push_back({.from = {}, .until = {}});
}

Asking Journeys::of_read(RequestId read, NodeId coordinator) const {
  const auto known = reads_.find(read);
  if (known == reads_.end()) return {};
  const auto at = known->second.find(coordinator);
  return at == known->second.end() ? Asking{} : at->second;
}

std::optional<Stamp> Journeys::stamp_of(RequestId write) const {
  const auto at = stamps_.find(write);
  return at == stamps_.end() ? std::nullopt : std::optional(at->second);
}

// What is not older counts for it: a read that shows it misses nothing.
bool Journeys::has(NodeId node, RequestId write) const {
  const auto journey = journeys_.find(write);
  if (journey == journeys_.end()) return false;
  const ShadowRecord* const record = world_.remembered(node, journey->second.key);
  if (record == nullptr) return false;
  const std::vector<RequestId> held = record->origins();
  return std::any_of(held.begin(), held.end(),
                     [&](RequestId each) { return !world_.older(each, write); });
}

// ---- Messages ------------------------------------------------------------------------------

// A former member is still where it was.
NodeId Journeys::node_at(Address address) const {
  const auto& members = world_.members();
  const auto unmoved = place_of(members, &fact::MemberInfo::node, NodeId(address.value));
  if (unmoved != members.end() && unmoved->address == address) return unmoved->node;
  const auto member = std::find_if(members.begin(), members.end(),
                                   [address](const auto& each) { return each.address == address; });
  if (member != members.end()) return member->node;
  const NodeId at_first(address.value);
  return world_.nodes().contains(at_first) ? at_first : NodeId();
}

Delivery* Journeys::under_way(Address from, Address to, const Tag& tag) {
  for (auto& [id, journey] : journeys_) {
    for (Delivery& delivery : journey.deliveries) {
      if (delivery.fate == Delivery::Fate::under_way && delivery.identity == tag.identity &&
          delivery.attempt == tag.attempt && delivery.from == node_at(from) &&
          delivery.to == node_at(to)) {
        return &delivery;
      }
    }
  }
  return nullptr;
}

void Journeys::on_send(MonotonicTime at, std::uint64_t /*event*/, Address from, Address to,
                       ByteView frame, const Tag& tag) {
  if (tag.kind == ReplicaWrite::kind) {
    const auto write = message_in<ReplicaWrite>(frame);
    if (!write || !of_key_.contains(write->record.key)) return;
    if (write->version != Version{}) stamps_.try_emplace(write->id, Stamp{write->version, at});
    const auto journey = journeys_.find(write->id);
    if (journey == journeys_.end()) return;
    journey->second.owners = write->owners;
    journey->second.deliveries.push_back({.from = node_at(from),
                                          .to = node_at(to),
                                          .identity = tag.identity,
                                          .attempt = tag.attempt,
                                          .sent = at});
  } else if (tag.kind == ReplicaWriteReply::kind) {
    const auto reply = message_in<ReplicaWriteReply>(frame);
    if (!reply || reply->accepted) return;
    const auto journey = journeys_.find(reply->id);
    if (journey != journeys_.end()) journey->second.replicas[reply->replica].declined = at;
  } else if (tag.kind == ReplicaRead::kind) {
    const auto read = message_in<ReplicaRead>(frame);
    const auto known = read ? reads_.find(read->id) : reads_.end();
    if (known == reads_.end()) return;
    Asking& asking = known->second[node_at(from)];
    if (asking.attempt != read->attempt)
      asking = {.attempt = read->attempt, .asked = {}, .heard = {}};
    asking.asked.insert(node_at(to));
  } else if (tag.kind == ClientReply::kind) {
    const auto reply = message_in<ClientReply>(frame);
    const auto known = reply ? reads_.find(reply->id) : reads_.end();
    if (known != reads_.end()) known->second[node_at(from)].answered = true;
  }
}

void Journeys::on_event(const TraceEvent& event) {
  if (event.kind != EventKind::deliver) return;
  if (event.message == ReplicaWrite::kind) {
    const auto write = message_in<ReplicaWrite>(event.payload);
    const auto journey = write ? journeys_.find(write->id) : journeys_.end();
    if (journey == journeys_.end()) return;
    for (Delivery& delivery : journey->second.deliveries) {
      if (delivery.fate != Delivery::Fate::under_way || delivery.attempt != write->attempt ||
          delivery.from != node_at(event.from) || delivery.to != node_at(event.host)) {
        continue;
      }
      delivery.fate = Delivery::Fate::arrived;
      delivery.ended = event.at;
      return;
    }
  } else {
    follow_read(event);
  }
}

void Journeys::follow_read(const TraceEvent& event) {
  const NodeId node = is_client(event.host) ? NodeId() : node_at(event.host);
  if (event.message == ReplicaReadReply::kind) {
    const auto reply = message_in<ReplicaReadReply>(event.payload);
    const auto read = reply && reply->accepted ? reads_.find(reply->id) : reads_.end();
    if (read == reads_.end()) return;
    Asking& asking = read->second[node];
    if (!asking.answered && asking.attempt == reply->attempt) asking.heard.insert(reply->replica);
  } else if (event.message == ReplicaRead::kind) {
    const auto read = message_in<ReplicaRead>(event.payload);
    if (read && reads_.contains(read->id)) listener_.on_look(event.at, read->id, node);
  } else if (event.message == ClientRequest::kind) {
    const auto read = message_in<ClientRequest>(event.payload);
    if (read && reads_.contains(read->id)) listener_.on_look(event.at, read->id, node);
  }
}

void Journeys::on_drop(MonotonicTime at, std::uint64_t /*event*/, Address from, Address to,
                       const Tag& tag, DropReason reason) {
  if (tag.kind != ReplicaWrite::kind) return;
  Delivery* const delivery = under_way(from, to, tag);
  if (delivery == nullptr) return;
  delivery->fate = Delivery::Fate::lost;
  delivery->ended = at;
  delivery->reason = reason;
}

// ---- Facts ---------------------------------------------------------------------------------

void Journeys::on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                       const Fact& fact) {
  world_.absorb(at, event, source, fact);
  if (source.twin) {
    const auto* const written = std::get_if<fact::RecordWritten>(&fact);
    const auto journey = written == nullptr ? journeys_.end() : journeys_.find(written->origin);
    if (journey != journeys_.end()) journey->second.replicas[source.node].taken_by_twin = true;
  } else if (!source.node.is_none()) {
    follow_node(at, source.node, fact);
  } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    const auto journey = journeys_.find(invoked->operation.id);
    if (journey == journeys_.end()) return;
    journey->second.key = invoked->operation.key;
    journey->second.partition = world_.partition_of_key(invoked->operation.key);
    of_key_[invoked->operation.key].push_back(invoked->operation.id);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    if (reads_.contains(returned->operation.id)) listener_.on_returned(returned->operation);
  }
}

void Journeys::follow_node(MonotonicTime at, NodeId node, const Fact& fact) {
  NodeStory& story = nodes_[node];
  const bool stops = std::holds_alternative<fact::ProcessCrashed>(fact) ||
                     std::holds_alternative<fact::ProcessHalted>(fact);
  if (stops) {
    story.down.push_back({.from = at, .until = {}});
  } else if (std::holds_alternative<fact::ProcessStarted>(fact)) {
    if (!story.down.empty() && !story.down.back().until) story.down.back().until = at;
  }
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    follow_record(at, node, *written);
  } else if (std::holds_alternative<fact::MembersApplied>(fact)) {
    follow_members(at);
  } else if (loses_data(fact)) {
    look_at_all(at, node, cause_of(fact));
  } else {
    follow_repair(at, node, fact);
    follow_hint(at, node, fact);
  }
}

void Journeys::follow_members(MonotonicTime at) {
  if (std::exchange(view_, world_.view()) == world_.view()) return;
  for (const auto& [id, node] : world_.nodes()) {
    std::vector<Span>& removed = nodes_[id].removed;
    const bool out = !removed.empty() && !removed.back().until;
    if (node.member && out) removed.back().until = at;
    if (!node.member && !out) removed.push_back({.from = at, .until = {}});
  }
}

void Journeys::follow_record(MonotonicTime at, NodeId node, const fact::RecordWritten& written) {
  const auto writes = of_key_.find(written.key);
  if (writes == of_key_.end()) return;
  for (const RequestId write : writes->second) {
    if (written.stored) {
      look_at(at, node, write, cause_of(written.cause), written.origin);
    } else if (written.origin == write && !has(node, write)) {
      journeys_[write].replicas[node].refusals.push_back(
          {.at = at,
           .kept = written.replaced.value_or(RequestId{}),
           .repair = written.cause == fact::WriteCause::repair});
    }
  }
}

void Journeys::look_at_all(MonotonicTime at, NodeId node, Holding::Cause cause) {
  for (const auto& [write, journey] : journeys_) {
    if (!journey.key.empty()) look_at(at, node, write, cause, {});
  }
}

void Journeys::look_at(MonotonicTime at, NodeId node, RequestId write, Holding::Cause cause,
                       RequestId by) {
  std::vector<Holding>& holdings = journeys_[write].replicas[node].holdings;
  const bool held = !holdings.empty() && holdings.back().holds;
  const bool holds = has(node, write);
  if (holds == held) return;
  holdings.push_back({.at = at, .holds = holds, .cause = cause, .by = by});
}

// ---- What might have brought it later --------------------------------------------------------

void Journeys::follow_repair(MonotonicTime at, NodeId node, const Fact& fact) {
  if (const auto* started = std::get_if<fact::RepairStarted>(&fact)) {
    for (auto& [write, journey] : journeys_) {
      if (journey.key.empty() || journey.partition != started->partition) continue;
      journey.replicas[node].repairs.push_back(
          {.started = at, .sources = started->sources, .ended = {}, .failed = {}});
    }
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    end_repair(at, node, completed->partition, {});
  } else if (const auto* failed = std::get_if<fact::RepairFailed>(&fact)) {
    end_repair(at, node, failed->partition, failed->reason);
  }
}

void Journeys::end_repair(MonotonicTime at, NodeId node, PartitionId partition,
                          const std::string& failed) {
  for (auto& [write, journey] : journeys_) {
    if (journey.key.empty() || journey.partition != partition) continue;
    std::vector<RepairOfReplica>& repairs = journey.replicas[node].repairs;
    if (repairs.empty() || repairs.back().ended) continue;
    RepairOfReplica& repair = repairs.back();
    repair.ended = at;
    repair.failed = failed;
    repair.sources_had = std::any_of(repair.sources.begin(), repair.sources.end(),
                                     [&, id = write](NodeId source) { return has(source, id); });
  }
}

void Journeys::follow_hint(MonotonicTime at, NodeId node, const Fact& fact) {
  if (const auto* stored = std::get_if<fact::HintStored>(&fact)) {
    const auto journey = journeys_.find(stored->origin);
    if (journey == journeys_.end()) return;
    journey->second.replicas[stored->owner].hints.push_back(
        {.keeper = node, .at = at, .ended = {}, .how = {}});
  } else if (const auto* ended = std::get_if<fact::HintEnded>(&fact)) {
    const auto journey = journeys_.find(ended->origin);
    if (journey == journeys_.end()) return;
    for (HintOfWrite& hint : journey->second.replicas[ended->owner].hints) {
      if (hint.keeper != node || hint.ended) continue;
      hint.ended = at;
      hint.how = ended->how;
    }
  }
}

}  // namespace rejoin::sim
