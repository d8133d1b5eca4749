#include "sim/serve/peers.hpp"

#include <boost/endian/buffers.hpp>
#include <cstring>
#include <utility>

namespace rejoin::serve {

namespace {

constexpr std::size_t kUnsentBytesMax = 256U << 20U;  // and so the largest frame
constexpr Duration kDialTimeout = 1s;

struct Envelope {
  boost::endian::little_uint32_buf_t from;
  boost::endian::little_uint32_buf_t to;
  boost::endian::little_uint32_buf_t size;
};

template <class T>
std::string_view chars_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

}  // namespace

ClientId client_of(NodeId node, std::uint32_t slot, std::size_t nodes) {
  return ClientId(node.value + slot * static_cast<std::uint32_t>(nodes));
}

Peers::Peers(Loop& loop, NodeId self, ClusterId cluster, std::vector<Endpoint> nodes)
    : loop_(loop), self_(self), greeting_(1, kPeerMark), nodes_(std::move(nodes)) {
  greeting_ += chars_of(boost::endian::little_uint64_buf_t(cluster.value));
}

NodeId Peers::home_of(Address address) const {
  const auto count = static_cast<std::uint32_t>(nodes_.size());
  if (is_client(address)) return NodeId((address.value - kFirstClientAddress - 1) % count + 1);
  return address.value <= count ? NodeId(address.value) : NodeId();
}

void Peers::send(Route route, Transport transport, ByteView frame, const Tag& tag) {
  sent_[static_cast<std::size_t>(tag.purpose)] += frame.size();
  const NodeId node = home_of(route.to);
  if (node.is_none()) return;
  if (node == self_)
    return loop_.post(
        [this, route, copy = Bytes(frame.begin(), frame.end())] { deliver(route, copy); });
  Link& link = links_[{node, transport}];
  if (link.connection == nullptr) dial(node, link);
  if (link.connection->unsent_bytes() + frame.size() > kUnsentBytesMax)
    return link.connection->close();
  if (link.dialing && tag.refusal == Refusal::wanted)
    link.refusals.emplace_back(route.from, tag.kind);
  Envelope envelope{};
  envelope.from = route.from.value;
  envelope.to = route.to.value;
  envelope.size = static_cast<std::uint32_t>(frame.size());
  link.connection->write(chars_of(envelope));
  link.connection->write({reinterpret_cast<const char*>(frame.data()), frame.size()});
}

void Peers::dial(NodeId node, Link& link) {
  link.connection = loop_.connect(nodes_[node.value - 1], [this, node, &link](Loop::Dial result) {
    link.dialing = nullptr;
    const auto refusals = std::exchange(link.refusals, {});
    if (result == Loop::Dial::connected) {
      // A peer sends nothing back, so this read ends when the connection does.
      return link.connection->read(
          [&link](bool /*has_more*/) { std::exchange(link.connection, nullptr)->close(); });
    }
    link.connection = nullptr;
    for (const auto& [sender, kind] : refusals) {
      const auto host = hosts_.find(sender);
      if (result == Loop::Dial::refused && host != hosts_.end())
        host->second.on_refused(Address(node.value), kind);
    }
  });
  link.dialing = loop_.after(kDialTimeout, [&link] { link.connection->close(); });
  link.connection->write(greeting_);
}

void Peers::adopt(const ConnectionPtr& connection) {
  std::string& input = connection->input();
  if (input.size() < greeting_.size()) {
    return connection->read([this, connection](bool has_more) {
      if (has_more) adopt(connection);
    });
  }
  if (!input.starts_with(greeting_)) return;
  input.erase(0, greeting_.size());
  receive(connection);
}

void Peers::receive(const ConnectionPtr& connection) {
  std::string& input = connection->input();
  ByteView rest = as_bytes(input);
  for (Envelope envelope{}; rest.size() >= sizeof envelope;) {
    std::memcpy(&envelope, rest.data(), sizeof envelope);
    const std::size_t size = envelope.size.value();
    const Route route{Address(envelope.from.value()), Address(envelope.to.value())};
    if (size > kUnsentBytesMax || home_of(route.from).is_none() || home_of(route.to) != self_)
      return;
    if (rest.size() < sizeof envelope + size) break;
    deliver(route, rest.subspan(sizeof envelope, size));
    rest = rest.subspan(sizeof envelope + size);
  }
  input.erase(0, input.size() - rest.size());
  connection->read([this, connection](bool has_more) {
    if (has_more) receive(connection);
  });
}

void Peers::deliver(Route route, ByteView frame) {
  if (const auto host = hosts_.find(route.to); host != hosts_.end())
    host->second.on_message(route.from, frame);
}

}  // namespace rejoin::serve
