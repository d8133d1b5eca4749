// The primary of one partition in one epoch. It follows Kafka's Partition and Replica classes.
//
// Invariants:
// 1. Followers get only entries that are durable here.
// 2. Until the controller has answered a change of the in-sync set, the watermark respects both the
//    old set and the new one.
// 3. Reads wait until the watermark has reached the start of this epoch, since an earlier primary
//    may have committed up to there.
// 4. Once it has named a successor, it appends nothing.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "protocols/client/messages.hpp"
#include "protocols/replication/primary/context.hpp"

namespace rejoin::replication::primary {

class Leader {
 public:
  Leader(Context& context, PartitionId partition, Log& log);

  // False if it cannot serve the request for now.
  [[nodiscard]] bool serve(Address client, const ClientRequest& request);
  void on_position(const LogFetch& fetch, const Position& position);
  // After a sync, a tick, or a change of the leadership or the map.
  void review();

 private:
  struct Progress {
    Holder holder{};
    std::uint64_t serial = 0;
    EpochOffset asked{};
    std::optional<Offset> end{};  // up to which its log is known to agree with this one
    bool is_waiting = false;      // for entries
    bool is_repair = false;
    std::optional<MonotonicTime> sent{};  // of data that has not been acknowledged
    std::uint64_t copied = 0;             // the place of that data in a full copy
    std::optional<MonotonicTime> copy_asked{};
    std::shared_ptr<const FullCopy> copy{};
    std::optional<std::size_t> chunk_due{};  // the first record of a chunk that waits for a sync
    MonotonicTime caught_up{};
    MonotonicTime fetched{};
    Offset end_when_fetched = 0;  // of this log
  };
  struct Unanswered {
    Address client;
    ClientReply reply;
    Offset end = 0;
  };

  [[nodiscard]] const Versioned& known() const { return context_.leaderships[partition_.value]; }
  [[nodiscard]] Offset end_of(NodeId node) const;
  [[nodiscard]] Offset held_by(const Holders& holders) const;
  [[nodiscard]] bool is_lagging(NodeId node) const;
  [[nodiscard]] bool is_fenced() const;
  [[nodiscard]] bool takes_writes() const;
  [[nodiscard]] NodeId successor() const;
  [[nodiscard]] std::optional<Holders> wanted_set() const;

  void advance();
  void propose();
  Batch& answer(const Progress& follower);
  void send_entries(Progress& follower);
  void ask_for_chunk(Progress& follower, const Position& position);
  void send_chunk(Progress& follower);

  Context& context_;
  PartitionId partition_;
  Log& log_;
  Epoch epoch_;
  Offset epoch_start_;
  MonotonicTime began_;
  std::map<NodeId, Progress> followers_;
  std::map<ClientId, Unanswered> unanswered_;
  std::optional<Change> proposed_;
  MonotonicTime may_propose_{};
  NodeId named_;  // as successor
};

}  // namespace rejoin::replication::primary
