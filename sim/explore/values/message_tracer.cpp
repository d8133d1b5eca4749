#include "sim/explore/values/message_tracer.hpp"

#include <algorithm>
#include <utility>

#include "model/hash.hpp"
#include "sim/kernel/file_change.hpp"

namespace rejoin::sim {

namespace message_tracing {
namespace {

ValueEvent sending(const MessageTracer::Hop& hop) {
  return {.kind = ValueEvent::Kind::sent,
          .at = hop.at,
          .event = hop.event,
          .host = hop.from,
          .peer = hop.to,
          .sent_at = hop.at};
}

ValueEvent with_match(ValueEvent event, const ValueMatch& match) {
  event.write = match.write;
  event.is_certain = match.is_certain;
  event.size_bytes = match.size_bytes;
  return event;
}

}  // namespace
}  // namespace message_tracing

void MessageTracer::on_send(const Hop& hop, ByteView frame, std::uint64_t identity) {
  if (hop.from == hop.to || sightings_.is_full()) return;
  const OpenedMessage message = open_message(frame);
  if (message.packet.is_segment) return send_segment(hop, message, identity);
  if (is_client(hop.to)) return;  // The history has the answers that clients get.
  ValueEvent event = message_tracing::sending(hop);
  event.place = message.packet.request;
  std::vector<std::size_t> sent;
  for (const ValueMatch& match :
       finder_.find(message.data, ValueFinder::Medium::network, ValueFinder::Ending::closed)) {
    const auto is_same = [&](std::size_t each) {
      return sightings_[each].write == match.write && sightings_[each].is_certain;
    };
    // A message may name a write twice: as the id of its request, and as its value.
    if (sent.empty() || !is_same(sent.back()))
      sent.push_back(sightings_.add(message_tracing::with_match(event, match)));
  }
  if (sent.empty()) return;
  by_identity_[{hop.from, hop.to, identity}] = sent;
  by_hash_[{hop.from, hop.to, hash64(frame)}] = std::move(sent);
}

void MessageTracer::send_segment(const Hop& hop, const OpenedMessage& message,
                                 std::uint64_t identity) {
  const PacketInfo& packet = message.packet;
  const auto reverse = streams_.find({hop.to, hop.from, packet.to_port, packet.from_port});
  if (packet.resets) {
    if (reverse != streams_.end()) reverse->second.is_forgotten = true;
    return;
  }
  Stream& stream = streams_[{hop.from, hop.to, packet.from_port, packet.to_port}];
  if (const std::uint64_t first = packet.sequence + 1; packet.opens && stream.first != first)
    stream = {.first = first, .next = first, .arrived = first};
  // The process that accepts a connection may have started after its first SYN was sent.
  if (packet.opens && reverse != streams_.end()) reverse->second.is_forgotten = false;
  const std::uint64_t end = packet.sequence + message.data.size();
  if (packet.opens || packet.sequence > stream.next || is_client(hop.to)) return;

  if (end > stream.next || (packet.closes && !stream.open.events.empty())) {
    if (!packet.request.empty()) stream.request = packet.request;
    ValueEvent event = message_tracing::sending(hop);
    event.is_reply = stream.request.empty() && reverse != streams_.end();
    event.place = event.is_reply ? reverse->second.request : stream.request;
    search_stream(
        stream, std::string_view(message.data).substr(std::min(stream.next, end) - packet.sequence),
        event, packet.closes ? ValueFinder::Ending::closed : ValueFinder::Ending::open);
  }
  for (const Pending& each : stream.pending) {
    if (each.begin < end && each.end > packet.sequence)
      by_identity_[{hop.from, hop.to, identity}].push_back(each.sent);
  }
}

void MessageTracer::search_stream(Stream& stream, std::string_view data, const ValueEvent& event,
                                  ValueFinder::Ending ending) {
  const std::uint64_t start = stream.next - stream.tail.size();
  const std::uint64_t decided = stream.decided;
  stream.tail += data;
  stream.next += data.size();
  for (const ValueMatch& match : finder_.find(stream.tail, ValueFinder::Medium::network, ending)) {
    const std::uint64_t begin = start + match.begin;
    if (begin < decided) continue;
    if (!match.is_open) stream.decided = begin + 1;
    if (begin == stream.open.begin && sightings_.decide(stream.open, match)) continue;
    const std::size_t sent = sightings_.add(message_tracing::with_match(event, match));
    stream.pending.push_back({sent, begin, begin + match.size_bytes});
    if (!match.is_open) continue;
    if (begin != stream.open.begin) stream.open = {.begin = begin};
    stream.open.events.push_back(sent);
  }
  if (stream.tail.size() > FileChange::kContextBytes)
    stream.tail = stream.tail.substr(stream.tail.size() - FileChange::kContextBytes);
}

void MessageTracer::on_arrival(const Hop& hop, ByteView frame) {
  if (hop.from == hop.to || is_client(hop.to) || sightings_.is_full()) return;
  const OpenedMessage message = open_message(frame);
  if (message.packet.is_segment) return receive_segment(hop, message);
  const auto sent = by_hash_.find({hop.from, hop.to, hash64(frame)});
  if (sent == by_hash_.end()) return;
  for (const std::size_t each : sent->second) add_receipt(hop, each);
}

void MessageTracer::receive_segment(const Hop& hop, const OpenedMessage& message) {
  const PacketInfo& packet = message.packet;
  const auto found = streams_.find({hop.from, hop.to, packet.from_port, packet.to_port});
  if (found == streams_.end() || message.data.empty()) return;
  Stream& stream = found->second;
  // A segment of an earlier connection between these ports has other sequence numbers.
  if (packet.sequence < stream.first || packet.sequence >= stream.next) return;
  if (stream.is_forgotten) {
    for (const Pending& each : std::exchange(stream.pending, {}))
      add_loss(hop, each.sent, ValueEvent::Loss::reset, {});
    return;
  }
  std::uint64_t& end = stream.overtook[packet.sequence];
  end = std::max(end, packet.sequence + message.data.size());
  while (!stream.overtook.empty() && stream.overtook.begin()->first <= stream.arrived)
    stream.arrived =
        std::max(stream.arrived, stream.overtook.extract(stream.overtook.begin()).mapped());

  const auto has_arrived = [&stream](const Pending& each) { return each.end <= stream.arrived; };
  for (const Pending& each : stream.pending) {
    if (!has_arrived(each) || sightings_.is_withdrawn(each.sent)) continue;
    const std::size_t received = add_receipt(hop, each.sent);
    if (std::ranges::count(stream.open.events, each.sent) != 0)
      stream.open.events.push_back(received);
  }
  std::erase_if(stream.pending, has_arrived);
}

std::size_t MessageTracer::add_receipt(const Hop& hop, std::size_t sent) {
  ValueEvent event = sightings_[sent];
  event.kind = ValueEvent::Kind::received;
  event.at = hop.at;
  event.event = hop.event;
  std::swap(event.host, event.peer);
  return sightings_.add(std::move(event));
}

void MessageTracer::add_loss(const Hop& hop, std::size_t sent, ValueEvent::Loss loss,
                             const std::string& step) {
  if (sightings_.is_withdrawn(sent) || !losses_.emplace(sent, loss).second) return;
  ValueEvent event = sightings_[sent];
  event.kind = ValueEvent::Kind::lost;
  event.at = hop.at;
  event.event = hop.event;
  event.loss = loss;
  event.step = step;
  sightings_.add(std::move(event));
}

void MessageTracer::on_drop(const Hop& hop, std::uint64_t identity, ValueEvent::Loss loss,
                            const std::string& step) {
  const auto sent = by_identity_.extract({hop.from, hop.to, identity});
  if (sent.empty() || sightings_.is_full()) return;
  for (const std::size_t each : sent.mapped()) add_loss(hop, each, loss, step);
}

void MessageTracer::on_stop(Address host) {
  for (auto& [key, stream] : streams_) {
    if (std::get<1>(key) == host) stream.is_forgotten = true;
  }
}

}  // namespace rejoin::sim
