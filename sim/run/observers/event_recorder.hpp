// The event recorder: all that pictures of a run show, as the run goes on. It watches the kernel as
// a trace does, and the world after it has absorbed each fact; it has no influence on either.
//
// Invariants:
// 1. A run with a recorder has the digest of one without.
// 2. Of more than kMessagesMax messages or kFactsMax facts some are left out (thin), of more than
//    ReplicaTimes::kSpansMax spans of a node some are joined, above kGhostsMax there are no more
//    ghosts; all are counted. What replicas held grows with the history of operations, as the
//    world's own shadow does.
//
// Not here: the rows of messages and facts (event_rows.hpp), and who draws what (reports/).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "model/run_events.hpp"
#include "model/tree_map.hpp"
#include "sim/run/observers/cluster_times.hpp"
#include "sim/run/observers/replica_times.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class EventRows;

class EventRecorder final : public RunObserver {
 public:
  static constexpr std::size_t kMessagesMax = 200'000;
  static constexpr std::size_t kFactsMax = 200'000;
  static constexpr std::size_t kGhostsMax = 2'000;
  // A run that omits its history records only this many messages and routine facts after its start,
  // after each fault and after its first stale read.
  static constexpr std::uint64_t kRowsAfterMark = 10'000;

  // `messages` false: records no messages, facts or ghosts.
  EventRecorder(const RunView& run, RunEvents& events, bool messages);
  ~EventRecorder() override;
  EventRecorder(const EventRecorder&) = delete;
  EventRecorder& operator=(const EventRecorder&) = delete;

  // A read that returned was stale.
  void on_stale(const Operation& read, const Operation& missed, const std::string& why);

  [[nodiscard]] FactSet interests() const override { return ~FactSet(); }
  [[nodiscard]] bool wants_trace() const override { return messages_; }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override {
    times_.on_fact(at, source, fact);
    cluster_.on_fact(at, source, fact);
  }
  void on_injected(const Step&, const std::string&, const Injection&) override {
    cluster_.on_fault();
  }
  void on_end(const RunRecord& record) override;
  void on_event(const TraceEvent& event) override;
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override;
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;
  void on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
               DropReason reason) override;
  void on_mishap(MonotonicTime at, std::uint64_t event, Address from, Address to, const Tag& tag,
                 Mishap mishap) override;

 private:
  void add_ghost(NodeId lacks, const Operation& write);
  [[nodiscard]] std::string why_never(NodeId lacks, const Operation& write) const;

  RunEvents& events_;
  const bool messages_;
  const World& world_;
  ReplicaTimes times_;
  ClusterTimes cluster_;
  const std::unique_ptr<EventRows> rows_;
  TreeSet<std::pair<std::uint32_t, RequestId>> haunted_;  // host and write: has its ghost
};

}  // namespace rejoin::sim
