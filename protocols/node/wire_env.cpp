#include "protocols/node/wire_env.hpp"

#include <algorithm>
#include <utility>

#include "model/mutant.hpp"
#include "protocols/node/cluster_fence.hpp"
#include "protocols/node/throttle.hpp"

namespace rejoin {

REGISTER_MESSAGE(FormatRejected, Purpose::membership);

void WireEnv::reject_if_too_new(Address from, ByteView bytes) {
  if (bytes.empty()) return;
  const std::uint32_t format = bytes[0] & 0xfU;
  if (format <= reads_ || format > std::uint32_t{bytes[0]} >> 4U) return;
  send_by_size(*this, from, FormatRejected{format}, Purpose::membership,
               static_cast<std::uint64_t>(now().time_since_epoch().count()));
}

void WireEnv::learn(Address peer, WireFormat reads) {
  if (reads > kFirstFormat) {
    peers_[peer] = reads;
  } else {
    peers_.erase(peer);  // a downgrade
  }
}

void WireEnv::send(Address to, Transport transport, ByteView frame, const Tag& tag) {
  if (throttle_ != nullptr && tag.purpose == Purpose::repair)
    throttle_->on_send(to, size_of(frame));
  if (fence_ != nullptr) {
    frame = fence_->wrap(to, tag.kind, frame);
    transport = transport_for(size_of(frame), transport);
  }
  if (reads_ == kFirstFormat) return machine_.send(to, transport, frame, tag);
  const auto peer = peers_.find(to);
  WireFormat format = peer == peers_.end() ? kFirstFormat : std::min(peer->second, reads_);
  if (MUTANT("wire-eager")) format = reads_;
  machine_.send(to, transport, reframe(frame, format, reads_), tag);
}

}  // namespace rejoin
