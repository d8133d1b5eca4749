// Establishes whether nodes answer direct reads alone, and reads their own copies if they do not.
//
// Invariants:
// 1. An answer is a node's own copy if the node sent nothing to another node between the request
//    and the answer, or if it was cut off from them. What the scenario declares does not matter.
// 2. Background traffic is told from forwarding by repeating the read. So the links between nodes
//    are left alone unless some read is never answered in silence.
// 3. The nodes are cut off at most once, and stay so until the run ends. A cut that healed could
//    start a repair which the system would not have made, or abort one that it would have finished.
// 4. A driver could ask any node, so it is cut off from all but the one that it has to read.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "model/tree_map.hpp"
#include "sim/hosting/inspect/prober.hpp"

namespace rejoin::sim {

class OwnCopies {
 public:
  using Done = std::function<void()>;

  explicit OwnCopies(Prober& prober);

  // Repeats the reads that may have been forwarded. With `tries_absent_key`, it also reads a key
  // that nobody has written, because some nodes ask the others only for the keys that they lack.
  void examine(const ReplicaReads& reads, bool tries_absent_key, const Done& done);
  // Whether `examine` has found a read that is never answered alone, and whether it is of a key
  // that clients have written.
  [[nodiscard]] bool has_suspect() const { return suspect_.has_value(); }
  [[nodiscard]] bool hides_copies() const { return suspect_ && suspect_->answer; }

  // Needs a suspect. Cuts all nodes off from each other, repeats the suspect read, and then
  // replaces each answer in `copies` that may not be the node's own. `copies` may be null.
  void cut_off(ReplicaReads* copies, const Done& done);
  // The same without a suspect.
  void read_cut_off(ReplicaReads& copies, const Done& done);
  [[nodiscard]] bool has_cut() const { return has_cut_; }
  // Whether the suspect read waits for other nodes, rather than just sending them something.
  [[nodiscard]] bool is_forwarded() const { return is_forwarded_; }

 private:
  struct Sample {
    NodeId node{};
    Key key{};
    std::optional<Operation> answer{};  // to the ordinary read; none for the absent key
    Duration latency{};                 // of a read with all links up
    int attempts = 0;
  };
  // The reads that are made one after another.
  struct Lane {
    std::deque<CopyRead*> reads{};
    TreeMap<NodeId, int> slow_failures{};
  };

  void cut();
  void add_absent_key(const Done& done);
  void examine_next(const Done& done);
  void read(NodeId node, const Key& key, const std::function<void(const CopyRead&)>& done);
  void read_copies(ReplicaReads& copies, const Done& done);
  void read_lane(const std::shared_ptr<Lane>& lane, const Done& done);
  [[nodiscard]] std::vector<Address> addresses_except(NodeId node) const;

  Prober& prober_;
  const bool has_driver_;
  std::deque<Sample> samples_;
  std::optional<Sample> suspect_;
  bool has_cut_ = false;
  bool is_forwarded_ = false;
};

}  // namespace rejoin::sim
