#include "protocols/assembly/wire_env.hpp"

#include <algorithm>
#include <utility>

#include "model/mutant.hpp"
#include "protocols/assembly/cluster_fence.hpp"
#include "protocols/audit/node_audit.hpp"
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
  if (audit_ != nullptr) audit_->on_sent(to, tag.kind, frame);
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

void WireEnv::arm(TimerId timer, MonotonicTime deadline) {
  if (audit_ != nullptr) audit_->on_armed(timer, deadline);
  machine_.arm(timer, deadline);
}

void WireEnv::disarm(TimerId timer) {
  if (audit_ != nullptr) audit_->on_disarmed(timer);
  machine_.disarm(timer);
}

void WireEnv::halt(std::string_view reason) {
  if (audit_ != nullptr) audit_->on_halted();
  machine_.halt(reason);
}

void WireEnv::halt_with(HaltCode code, std::string_view reason) {
  if (audit_ != nullptr) audit_->on_halted();
  machine_.halt_with(code, reason);
}

}  // namespace rejoin
