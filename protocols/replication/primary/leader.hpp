// The primary of one partition in one epoch, as a pure core (output.hpp). It follows Kafka's class
// Partition.
//
// Invariants:
// 1. Followers get only entries that are durable here.
// 2. Until the controller has answered a change of the in-sync set, the watermark respects both the
//    old set and the new one.
// 3. Reads wait until the watermark has reached the start of this epoch, since an earlier primary
//    may have committed up to there.
// 4. Once it has named a successor, it appends nothing.
#pragma once

#include <optional>

#include "model/tree_map.hpp"
#include "protocols/replication/primary/progress.hpp"

namespace rejoin::replication::primary {

class Leader {
 public:
  enum class State : std::uint8_t {
    recovering,  // it takes writes, and reads wait (invariant 3)
    serving,
    draining,  // writes wait until a successor has the whole log
    resigned,  // it has named that successor, and waits for the controller
    fenced,    // it has not heard the controller for a lease
  };

  Leader(const Seat& seat, const Input& in);

  // False if it cannot serve the request for now.
  [[nodiscard]] bool serve(const Input& in, Address client, const ClientRequest& request);
  // Why that request is not answered yet.
  [[nodiscard]] fact::Waiting reason_for(const Input& in, const ClientRequest& request) const;
  void on_position(const Input& in, const LogFetch& fetch, const Position& position);
  // Answers Output::permits_wanted.
  void on_permit(const Input& in, NodeId node);
  // After a sync, a tick, or a change of the log, the leadership or the map.
  void review(const Input& in);

  // After a review: the passing of time alone will not give it anything to do.
  [[nodiscard]] bool may_sleep(const Input& in) const { return rest_ && in.drained.empty(); }
  void on_idle_poll(NodeId node, std::uint64_t serial, MonotonicTime at) {
    followers_.at(node).on_idle_poll(serial, at);
  }

  [[nodiscard]] State state(const Input& in) const;
  [[nodiscard]] const TreeMap<NodeId, Progress>& followers() const { return followers_; }
  // The node is known to have the whole log.
  [[nodiscard]] bool is_current(NodeId node) const;
  // After a change of the map or the set: they may drop their logs, so their positions are void.
  void forget_former_replicas(const Input& in);

  // Up to where the node is known to have the log durably.
  [[nodiscard]] Offset end_of(NodeId node) const;

 private:
  friend class LeaderAudit;

  // What has to change before a primary at rest needs another review.
  struct Rest {
    std::uint64_t version = 0;
    Epoch map{};
    Offset end = 0;
    friend bool operator==(const Rest&, const Rest&) = default;
  };
  [[nodiscard]] bool is_at_rest(const Input& in) const;

  [[nodiscard]] bool is_replica(const Input& in, NodeId node) const;
  struct Unanswered {
    Address client;
    ClientReply reply;
    Offset end = 0;
  };

  [[nodiscard]] Offset watermark() const {
    return seat_.output.commit.value_or(seat_.log.watermark());
  }

  [[nodiscard]] Offset held_by(const Holders& holders) const;
  [[nodiscard]] bool is_assigned(const Input& in, NodeId node) const;
  [[nodiscard]] bool is_lagging(const Input& in, NodeId node) const;
  [[nodiscard]] bool is_out_of_sync(const Input& in, NodeId node) const;
  [[nodiscard]] bool has_enough_in_sync(const Input& in) const;
  [[nodiscard]] bool is_preferred(const Input& in, NodeId node) const;
  [[nodiscard]] NodeId successor(const Input& in) const;
  [[nodiscard]] std::optional<Holders> wanted_set(const Input& in) const;
  void append(std::optional<Record> record);
  void advance(const Input& in);
  void propose(const Input& in);

  Seat seat_;
  Epoch epoch_;
  Offset epoch_start_;
  MonotonicTime began_;
  TreeMap<NodeId, Progress> followers_;
  TreeMap<ClientId, Unanswered> unanswered_;
  std::optional<Change> proposed_;
  MonotonicTime may_propose_{};
  NodeId named_;  // as successor
  std::optional<Rest> rest_;
};

}  // namespace rejoin::replication::primary
