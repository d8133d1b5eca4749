#include "protocols/node/wire_env.hpp"

#include <algorithm>
#include <utility>

#include "model/mutant.hpp"
#include "protocols/node/cluster_fence.hpp"

namespace rejoin {

void WireEnv::learn(Address peer, WireFormat reads) {
  if (reads > kFirstFormat) {
    peers_[peer] = reads;
  } else {
    peers_.erase(peer);  // a downgrade
  }
}

void WireEnv::send(Address to, Transport transport, ByteView frame, const Tag& tag) {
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
