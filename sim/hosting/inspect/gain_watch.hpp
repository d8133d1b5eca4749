// Reads the keys that a node may have gained since its claim of repair, if the claim covers them.
// RepairClaims judges the answers.
//
// A node may serve such a key without its data for only a millisecond, and reading every key that
// often would be far too slow. So a node is read at these moments:
// 1. A value is on its way to it, and no client explains that. The read takes no network hop, so it
//    comes just before the data, which is the most likely time for a wrong answer.
// 2. It prints a line, as many systems do when their members change. This and the next rules also
//    work if the traffic is encrypted or compressed, but they read only a few of the keys.
// 3. At growing intervals after each fault, start and stop, because the data may never be sent.
// 4. It, or another node, is seen to have gained a key.
#pragma once

#include <deque>
#include <memory>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/hosting/inspect/prober.hpp"
#include "sim/hosting/inspect/repair_claims.hpp"

namespace rejoin::sim {

// Finds the values of clients in a message. It needs a library that the core does not link.
class ValueSpotter {
 public:
  virtual ~ValueSpotter() = default;
  virtual void add(const Operation& operation) = 0;
  [[nodiscard]] virtual std::vector<RequestId> writes_in(std::string_view message) = 0;
};
using MakeValueSpotter = std::unique_ptr<ValueSpotter> (*)();
bool register_value_spotter(MakeValueSpotter make);

class GainWatch {
 public:
  GainWatch(Prober& prober, const RepairClaims& claims);

  void on_disturbance();
  void on_stop(NodeId node);
  void on_output(NodeId node);
  void on_invoked(const Operation& operation);
  void on_returned(const Operation& operation);
  // Call it for every read of a copy. A key is watched from its first read after the claim on.
  void observe(const CopyRead& copy);
  // No read begins after this.
  void end() { has_ended_ = true; }

 private:
  struct Copy {
    // The last answer of the node. It holds a key if it has all that its claim requires.
    enum class State : std::uint8_t { disowned, awaited, held };
    State state = State::awaited;
    MonotonicTime read_at{};
    MonotonicTime next_arrival{};  // Its values cause no read before this.
  };
  // One process that has made a claim.
  struct Claimant {
    NodeId node{};
    TreeMap<Key, Copy> copies{};
    std::deque<Key> queue{};
    TreeSet<Key> queued{};
    TreeSet<Key> open{};
    MonotonicTime lines_paid_until{};  // This limits the reads of a node that prints a lot.
    bool is_over = false;
  };
  using ClaimantPtr = std::shared_ptr<Claimant>;

  void on_message(Address to, ByteView frame);
  void on_gain();
  void poll(std::uint64_t disturbance, MonotonicTime since);
  // Queues so many of the keys that the node does not hold, those with the oldest answers first.
  void sample(const ClaimantPtr& claimant, std::size_t count);
  void go_on(const ClaimantPtr& claimant);
  void read(const ClaimantPtr& claimant, const Key& key);
  [[nodiscard]] bool is_stale(const Operation& read) const;

  Prober& prober_;
  const RepairClaims& claims_;
  TreeMap<NodeId, ClaimantPtr> claimants_;
  std::unique_ptr<ValueSpotter> spotter_;     // null if none is registered
  TreeMap<Key, MonotonicTime> in_use_until_;  // by clients, whose requests also move values
  std::uint64_t disturbances_ = 0;
  MonotonicTime next_gain_{};  // Gains before this belong to the same change of members.
  bool has_ended_ = false;
};

}  // namespace rejoin::sim
