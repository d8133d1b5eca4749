// Detects message storms, which would otherwise keep a run from ending.
//
// A storm is one of these:
// 1. A loop that multiplies: within a second, a node gets a message back that it has sent, and
//    copies it to several nodes again, more than kLoopsMax times. A message counts as a copy only
//    if the node's last input had the same body and no timer has fired since, so gossip and retries
//    never count, however frequent.
// 2. A flood: within a second, a link delivers more than kFloodBase messages plus kFloodPerRequest
//    for each client request so far. The allowance covers a backlog after a partition.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "model/flat_map.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::real::maelstrom {

class StormDetector {
 public:
  static constexpr std::uint64_t kLoopsMax = 100;
  static constexpr std::uint64_t kFloodBase = 10'000;
  static constexpr std::uint64_t kFloodPerRequest = 20;

  // A message from one node to another, as its sender or its receiver sees it.
  struct Sighting {
    NodeId from;
    NodeId to;
    std::string_view line;
    MonotonicTime at{};
    std::uint64_t timers_fired = 0;  // so far, on the node that sees it
  };

  void on_request(NodeId node);
  void on_service_reply(NodeId node) { last_inputs_.erase(node); }
  // Returns the number of messages of a flood.
  [[nodiscard]] std::optional<std::uint64_t> on_delivery(const Sighting& message);
  // `payload` is the body without its ids. Returns the nodes of a loop, or none.
  [[nodiscard]] std::vector<NodeId> on_send(const Sighting& message, std::string_view payload);

 private:
  struct Lineage {
    std::uint64_t payload = 0;      // a hash
    std::vector<NodeId> senders{};  // of the message and of those that it is a copy of
  };
  struct Input {
    Lineage lineage{};
    std::uint64_t timers_fired = 0;
    std::uint64_t copies = 0;
  };

  void start_second(MonotonicTime at);

  std::uint64_t requests_ = 0;
  FlatMap<Lineage> sent_;  // by the hash of the line
  TreeMap<NodeId, Input> last_inputs_;
  std::int64_t second_ = 0;
  FlatMap<std::uint64_t> loops_;       // in that second, by node and payload
  FlatMap<std::uint64_t> deliveries_;  // in that second, by link
};

}  // namespace rejoin::sim::real::maelstrom
