// One node's knowledge of one write at one instant, and the reason if it lacks that write.
#pragma once

#include <functional>
#include <span>

#include "sim/run/causes/why_parts.hpp"

namespace rejoin::sim::why {

// Whether a node was down from before the write until every message about it must have ended.
[[nodiscard]] bool outlasts(const Span& down, const Operation& write);

class Replica {
 public:
  // The log and the write must outlive it. With `counts_siblings`, a later write replaces this one
  // only if its writer had seen it.
  Replica(const CausalLog& log, const Operation& write, NodeId node, Instant now,
          bool counts_siblings = false);

  // Whether it has the write, or a newer one.
  [[nodiscard]] bool has() const { return !copies_.empty() && covers(copies_.back()); }
  [[nodiscard]] bool ever_had() const { return last_holding() != copies_.size(); }
  // Returns when it last lost the write, which is the start of the run unless it has lost it.
  [[nodiscard]] MonotonicTime lost_at() const {
    return has() || !ever_had() ? MonotonicTime{} : copies_[last_holding() + 1].cause.at;
  }
  // Whether it has any record of the key. A tombstone is a record.
  [[nodiscard]] bool has_record() const { return has_record_; }

  // Returns one tree that explains why it lacks the write, and optionally why no repair brought it.
  [[nodiscard]] Links lack(bool with_repairs) const;
  // Explains why no repair or hint brought the write after that time.
  [[nodiscard]] Links unrepaired(MonotonicTime since) const;
  // Returns a link about the write, or about the newer one that the node has in its place.
  [[nodiscard]] CauseLink holding(LinkKind kind) const;
  // Returns one tree for a node that has applied a delete, and has no record of it.
  [[nodiscard]] Links forgotten_delete() const;
  // Returns a link about this node and this write.
  [[nodiscard]] CauseLink link(LinkKind kind, std::optional<MonotonicTime> at = {}) const;
  // Returns a link about this node and another version of the key.
  [[nodiscard]] CauseLink link(LinkKind kind, MonotonicTime at, RequestId other) const;

 private:
  using Copy = CausalLog::Copy;

  struct Loss {
    Links links;
    std::optional<MonotonicTime> repairable_since{};  // None if no repair could have helped.
  };

  [[nodiscard]] bool covers(const Copy& copy) const;
  [[nodiscard]] std::size_t last_holding() const;
  [[nodiscard]] const Noted* last_fact(const std::function<bool(const Noted&)>& is) const;
  [[nodiscard]] std::optional<Span> span(const std::vector<Span>& spans, MonotonicTime begun,
                                         MonotonicTime lasted) const;
  [[nodiscard]] std::optional<Span> during_write(const std::vector<Span>& spans) const;
  [[nodiscard]] CauseLink during(LinkKind kind, const Span& time) const;
  [[nodiscard]] CauseLink arrival() const;
  [[nodiscard]] CauseLink tombstone_fate() const;
  [[nodiscard]] Links overwritten(const Noted& end) const;
  [[nodiscard]] Links stale_source(const Noted& end) const;
  [[nodiscard]] Links destroyed(const Noted& end) const;
  [[nodiscard]] Loss never_stored() const;
  [[nodiscard]] Loss never_sent(MonotonicTime done) const;
  [[nodiscard]] how::Arrival fate_on_arrival(const ValueHop& hop) const;
  [[nodiscard]] Links last_repair(MonotonicTime since) const;
  [[nodiscard]] Links other_repairs() const;
  [[nodiscard]] Links omission(const Noted& start, const fact::RepairCompleted& end) const;

  const CausalLog& log_;
  const Operation& write_;
  NodeId node_;
  Instant now_;
  bool counts_siblings_;
  PartitionId partition_ = log_.world().partition_of_key(write_.key);
  bool is_opaque_ = !log_.world().system().reports_internals;
  bool has_leader_ = write_.level == kUnstatedConsistency;
  std::span<const Copy> copies_;  // From the invocation of the write until now.
  bool has_record_ = false;
};

}  // namespace rejoin::sim::why
