#include "sim/hosting/trace/message_tracer.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "sim/kernel/file_change.hpp"

namespace rejoin::sim {

namespace message_tracing {
namespace {

CarriedValue value_of(const ValueMatch& match) {
  return {.write = match.write, .size_bytes = match.size_bytes, .is_certain = match.is_certain};
}

}  // namespace
}  // namespace message_tracing

MessageValues MessageTracer::on_send(const MessageEvent& now, const OpenedMessage& message) {
  if (message.packet.is_segment) return {.parts = send_segment(now, message)};
  if (is_client(now.to)) return {};
  MessageValues out{.name = message.packet.request};
  for (const ValueMatch& match :
       finder_.find(message.data, ValueFinder::Medium::network, ValueFinder::Ending::closed)) {
    // A message may name a write twice: as the id of its request, and as its value.
    if (out.values.empty() || out.values.back().write != match.write ||
        !out.values.back().is_certain)
      out.values.push_back(message_tracing::value_of(match));
  }
  return out;
}

std::vector<std::size_t> MessageTracer::send_segment(const MessageEvent& now,
                                                     const OpenedMessage& message) {
  const PacketInfo& packet = message.packet;
  const auto reverse = streams_.find({now.to, now.from, packet.to_port, packet.from_port});
  if (packet.resets) {
    if (reverse != streams_.end()) reverse->second.is_forgotten = true;
    return {};
  }
  Stream& stream = streams_[{now.from, now.to, packet.from_port, packet.to_port}];
  if (const std::uint64_t first = packet.sequence + 1; packet.opens && stream.first != first)
    stream = {.first = first, .next = first, .arrived = first};
  // The process that accepts a connection may have started after its first SYN was sent.
  if (packet.opens && reverse != streams_.end()) reverse->second.is_forgotten = false;
  const std::uint64_t end = packet.sequence + message.data.size();
  if (packet.opens || packet.sequence > stream.next || is_client(now.to)) return {};

  if (end > stream.next || (packet.closes && !stream.open.events.empty())) {
    if (!packet.request.empty()) stream.request = packet.request;
    const bool is_reply = stream.request.empty() && reverse != streams_.end();
    search_stream(
        stream, std::string_view(message.data).substr(std::min(stream.next, end) - packet.sequence),
        {is_reply ? reverse->second.request : stream.request, is_reply}, now,
        packet.closes ? ValueFinder::Ending::closed : ValueFinder::Ending::open);
  }
  std::vector<std::size_t> parts;
  for (const Pending& each : stream.pending) {
    if (each.begin < end && each.end > packet.sequence) parts.push_back(each.sent);
  }
  return parts;
}

void MessageTracer::search_stream(Stream& stream, std::string_view data, const Request& request,
                                  const MessageEvent& now, ValueFinder::Ending ending) {
  const std::uint64_t start = stream.next - stream.tail.size();
  const std::uint64_t decided = stream.decided;
  stream.tail += data;
  stream.next += data.size();
  for (const ValueMatch& match : finder_.find(stream.tail, ValueFinder::Medium::network, ending)) {
    const std::uint64_t begin = start + match.begin;
    if (begin < decided) continue;
    if (!match.is_open) stream.decided = begin + 1;
    if (begin == stream.open.begin && stream.open.decide(match, log_)) continue;
    const std::size_t sent =
        log_.add_sending(now, message_tracing::value_of(match), request.name, request.is_reply);
    stream.pending.push_back({sent, begin, begin + match.size_bytes});
    if (!match.is_open) continue;
    if (begin != stream.open.begin) stream.open = {.begin = begin};
    stream.open.events.push_back(sent);
  }
  if (stream.tail.size() > FileChange::kContextBytes)
    stream.tail = stream.tail.substr(stream.tail.size() - FileChange::kContextBytes);
}

void MessageTracer::on_arrival(const MessageEvent& now, const OpenedMessage& message) {
  const PacketInfo& packet = message.packet;
  const auto found = streams_.find({now.from, now.to, packet.from_port, packet.to_port});
  if (!packet.is_segment || found == streams_.end() || message.data.empty()) return;
  Stream& stream = found->second;
  // A segment of an earlier connection between these ports has other sequence numbers.
  if (packet.sequence < stream.first || packet.sequence >= stream.next) return;
  if (stream.is_forgotten) {
    for (const Pending& each : std::exchange(stream.pending, {}))
      log_.add_loss(now, each.sent, DropReason::reset);
    return;
  }
  std::uint64_t& end = stream.overtook[packet.sequence];
  end = std::max(end, packet.sequence + message.data.size());
  while (!stream.overtook.empty() && stream.overtook.begin()->first <= stream.arrived)
    stream.arrived =
        std::max(stream.arrived, stream.overtook.extract(stream.overtook.begin()).mapped());

  const auto has_arrived = [&stream](const Pending& each) { return each.end <= stream.arrived; };
  for (const Pending& each : stream.pending) {
    if (!has_arrived(each) || log_.is_withdrawn(each.sent)) continue;
    const std::size_t received = log_.add_receipt(now, each.sent);
    if (algo::count(stream.open.events, each.sent) != 0) stream.open.events.push_back(received);
  }
  algo::erase_if(stream.pending, has_arrived);
}

void MessageTracer::on_stop(Address host) {
  for (auto& [key, stream] : streams_) {
    if (std::get<1>(key) == host) stream.is_forgotten = true;
  }
}

}  // namespace rejoin::sim
