// Limits on what a leader sends and accepts, after etcd's Inflights and uncommittedSize.
#include "model/sized_value.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

bool Core::has_room(const Progress& peer) const {
  const bool is_pipelined = peer.mode == Progress::Mode::replicate;
  if (peer.in_flight.size() >= (is_pipelined ? options_.appends_in_flight : 1)) return false;
  if (options_.in_flight_bytes == 0) return true;
  std::uint64_t bytes = 0;
  for (const Progress::InFlight& sent : peer.in_flight) bytes += sent.bytes;
  return bytes < options_.in_flight_bytes;
}

// Without the limit, a leader that has lost its quorum would append whatever clients send.
bool Core::exceeds_uncommitted(ByteView command) const {
  if (options_.uncommitted_bytes == 0) return false;
  std::uint64_t bytes = 0;
  for (LogIndex index = std::max(commit_, term_start_).next(); index <= log_.last_index();
       index = index.next()) {
    bytes += full_size(log_.at(index).command);
  }
  return bytes != 0 && bytes + full_size(command) > options_.uncommitted_bytes;
}

bool Core::take_permit(Progress& peer) {
  return !dynamic_.is_throttled ||
         peer.permit.take([&] { output_.permits_wanted.push_back(peer.server.node); });
}

void Core::on_permit(MonotonicTime now, NodeId node) {
  now_ = now;
  Progress* const peer = peers_.find(node);
  if (peer == nullptr) return;
  peer->permit.give();
  peer->mode == Progress::Mode::snapshot ? send_chunks(*peer) : replicate(*peer);
}

}  // namespace rejoin::raft
