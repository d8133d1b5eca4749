// Records when repairs moved data, so that any period of a run can be split into detection, waiting
// and transfer.
//
// Invariants:
// 1. Transfer is the time in which some repair works. A catch-up works from its start to its end. A
//    periodic pass works only on a partition for which it delivers records. A hint or a read repair
//    works while it is on its way, and so does a holder between two hints of one backlog.
// 2. A repair does not work between the loss of a message and its next data. Only a retry, or the
//    end of a fault during the repair, shows such a loss.
// 3. Detection is the other time before the cluster's first reaction: a change of members, the
//    start of a catch-up, or a record that nobody asked for. A pass is no reaction.
// 4. The rest is waiting.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "model/comparison_reasons.hpp"
#include "model/facts.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class RecoveryPhases {
 public:
  struct Message {
    NodeId from;
    NodeId to;
    bool has_records = false;  // that can reach the receiver
    bool is_retry = false;
  };

  // A longer pause between two hints is not part of their transfer.
  explicit RecoveryPhases(Duration timeout) : timeout_(timeout) {}

  [[nodiscard]] static FactSet interests();
  void on_fact(MonotonicTime at, NodeId node, const Fact& fact);
  void on_sent(MonotonicTime at, const Message& message);
  void on_fault_ended();

  [[nodiscard]] TimeSplit split(MonotonicTime from, Duration length) const;

 private:
  enum class Work : std::uint8_t { pass, catch_up, push };
  struct Span {
    MonotonicTime from;
    MonotonicTime until;
    Work work;
  };
  struct Repair {
    MonotonicTime since;  // Its earlier work is in `spans_`.
    Work work;
    std::vector<NodeId> sources;
    bool is_stalled = false;
    bool has_delivered = false;
  };
  struct MemberChange {
    MonotonicTime at;
    bool is_removal;
  };
  using Repairs = TreeMap<std::pair<NodeId, PartitionId>, Repair>;

  void add(const Span& span);
  void advance(Repair& repair, MonotonicTime at);
  void resume(Repair& repair, MonotonicTime at);
  void on_record(MonotonicTime at, NodeId node, PartitionId partition);
  void on_hint_delivered(MonotonicTime at, NodeId holder, NodeId owner);
  [[nodiscard]] std::pair<Repairs::iterator, Repairs::iterator> repairs_of(NodeId node);
  [[nodiscard]] MonotonicTime first_reaction(MonotonicTime from, MonotonicTime until,
                                             const std::optional<Span>& first_work) const;

  Duration timeout_;
  Repairs repairs_;                           // under way
  TreeMap<NodeId, MonotonicTime> last_sent_;  // records that this node has not yet stored
  // By holder and owner. An entry is erased when the next hint may have another reason to be late.
  TreeMap<std::pair<NodeId, NodeId>, MonotonicTime> last_hints_;
  std::vector<Span> spans_;
  std::vector<MonotonicTime> stalls_;  // when each ended
  std::vector<MonotonicTime> catch_ups_;
  std::vector<MemberChange> member_changes_;
};

}  // namespace rejoin::sim
