#include "sim/servers/host/maelstrom/storm.hpp"

#include <algorithm>

#include "model/hash.hpp"
#include "model/random.hpp"

namespace rejoin::sim::real::maelstrom {

void StormDetector::start_second(MonotonicTime at) {
  const std::int64_t second = at.time_since_epoch() / 1s;
  if (std::exchange(second_, second) == second) return;
  loops_.clear();
  deliveries_.clear();
  // Forgetting only delays a detection by one round of the loop.
  constexpr std::size_t kRememberedMax = 100'000;
  if (sent_.size() > kRememberedMax) sent_.clear();
}

void StormDetector::on_request(NodeId node) {
  ++requests_;
  last_inputs_.erase(node);
}

std::optional<std::uint64_t> StormDetector::on_delivery(const Sighting& message) {
  start_second(message.at);
  if (const Lineage* const sent = sent_.find(hash64(message.line))) {
    last_inputs_[message.to] = {.lineage = *sent, .timers_fired = message.timers_fired};
  } else {
    last_inputs_.erase(message.to);
  }
  const std::uint64_t link = std::uint64_t{message.from.value} << 32U | message.to.value;
  const std::uint64_t count = ++deliveries_[link];
  if (count <= kFloodBase + kFloodPerRequest * requests_) return std::nullopt;
  return count;
}

std::vector<NodeId> StormDetector::on_send(const Sighting& message, std::string_view payload) {
  start_second(message.at);
  Lineage lineage{.payload = hash64(payload)};
  bool is_loop = false;
  const auto input = last_inputs_.find(message.from);
  if (input != last_inputs_.end() && input->second.lineage.payload == lineage.payload &&
      input->second.timers_fired == message.timers_fired) {
    lineage.senders = input->second.lineage.senders;
    const bool came_back = std::erase(lineage.senders, message.from) != 0;
    // A single copy may be a request that two nodes pass to and fro until they agree on a leader.
    is_loop = ++input->second.copies == 2 && came_back;
  }
  lineage.senders.insert(std::ranges::upper_bound(lineage.senders, message.from), message.from);
  if (is_loop && ++loops_[mix(lineage.payload, message.from.value)] > kLoopsMax) {
    return lineage.senders;
  }
  sent_[hash64(message.line)] = std::move(lineage);
  return {};
}

}  // namespace rejoin::sim::real::maelstrom
