// Hints, from when they are taken to when their owner has them: which are kept, who is thought to
// be reachable, and what is sent when.
//
// A hint goes to its owner. When that owns the key's partition no more, it goes to all who own it
// now: in a sloppy quorum it may be the only durable copy of a write that was acknowledged, and
// those who copied the partition from its old owners did not ask here. It is kept all the same, as
// long as any: its owner gets it when it is back and owns the partition again. What that missed
// while it owned nothing was kept for nobody, and is for other mechanisms.
//
// Invariants:
// 1. A hint ends as `delivered` only when everyone whom it goes to has said that it, or what is
//    newer, is durable there. Any other end is published with its reason; one that others have got
//    in its owner's place ends as delivered to them.
// 2. No more than kInFlightMax hints are unanswered, and no more bytes are sent than the throttle
//    allows, averaged over one hint.
// 3. A node that left a hint unanswered gets no further hint before it has answered a later probe.
//    A probe carries no value. It is sent in each round, and when the node is heard of.
//
// Not here: files (hint_log.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/membership/absences.hpp"
#include "protocols/node/send_window.hpp"
#include "protocols/sync/context.hpp"
#include "protocols/sync/coordination.hpp"
#include "protocols/sync/hints/hint_log.hpp"
#include "protocols/sync/hints/hint_messages.hpp"
#include "protocols/sync/transfer/outbox.hpp"

namespace rejoin::sync_detail {

struct HintOptions {
  // How long an owner may be away until nothing more is kept for it.
  Duration window = 3h;
  std::uint64_t cap = 100'000;                     // hints in all
  std::uint64_t throttle_bytes_per_s = 1U << 20U;  // 0: unlimited
  bool throttle_shared = false;                    // divided by the number of other members
  bool durable = true;                             // in a file; else in memory
  bool newest_first = false;
  bool by_incarnation = false;  // a hint is for that life of the owner alone
  Duration retry = 10s;         // from one round, in which every owner is tried, to the next
  Duration lifetime{};          // of a stored hint; zero: the window
  std::uint64_t compact_bytes = HintLog::kWasteBytesMax;
};

class HintReplay final : public HintKeeper {
 public:
  static constexpr std::size_t kInFlightMax = 64;

  HintReplay(SyncContext& context, const HintOptions& options)
      : context_(context),
        options_(options),
        log_(context.env, context.bus, options.durable, options.compact_bytes) {}

  void start();

  // ---- What the coordinator asks and tells ----
  [[nodiscard]] bool ready() const override;
  std::optional<std::uint64_t> keep(NodeId owner, const Record& record) override;
  [[nodiscard]] std::uint64_t durable_sequence() const override { return log_.durable_sequence(); }
  void heard(Address from) override;
  [[nodiscard]] Absences* absences() override { return &absences_; }

  void on_io(const IoDone& done);
  void on_timer();
  void on_store_ready() { on_timer(); }
  void on_store_durable();
  void on_cluster_changed(const local::ClusterChanged& changed);
  // False when no node that works would send it.
  [[nodiscard]] bool on_delivered(Address from, const HintDelivered& message);
  [[nodiscard]] bool on_probed(Address from, const HintProbeReply& reply);

  void audit(const ArmedTimers& timers) const;

 private:
  // What is kept for one owner.
  struct Line {
    TreeSet<std::uint64_t> waiting;        // to be sent
    TreeMap<Key, std::uint64_t> newest;    // of each key, kept or under way
    std::optional<MonotonicTime> missing;  // since when nothing was heard of it
    bool reachable = false;
    bool is_overdue = false;      // it is heard, but does not answer hints: one at a time
    bool probing = false;         // it is only hoped to be reachable
    TreeSet<std::uint64_t> lent;  // others own their keys now, and have them or are no members
    bool refused = false;         // it has another map than this node, or had
    std::size_t under_way = 0;
    NodeId silent;  // it left one of these hints unanswered, and has not answered a probe since
    std::uint32_t early_probes = 0;  // the number of the last probe before `silent` was set
    MonotonicTime next_probe{};

    [[nodiscard]] bool may_be_sent() const {
      return reachable && !refused && !waiting.empty() &&
             ((!probing && !is_overdue) || under_way == 0);
    }
  };
  struct Sent {
    NodeId owner;
    TreeSet<NodeId> targets;    // that have not answered yet
    bool to_owner = true;       // false: to those who own its key in its place
    std::uint64_t own_seq = 0;  // of this node's store, when it is one of them
    MonotonicTime deadline{};
  };

  void adopt(const Hint& hint);
  void forget(std::uint64_t seq, const std::string& how);
  [[nodiscard]] std::optional<std::string> hopeless(const Hint& hint) const;
  [[nodiscard]] std::vector<NodeId> owners_of(const Key& key) const;
  [[nodiscard]] bool owns(NodeId node, const Key& key) const;
  [[nodiscard]] std::vector<NodeId> targets_of(const Hint& hint) const;
  void note_heard(Address from);
  void begin_round();
  void drop_hopeless();
  // True if it has sent a probe, because one of the targets may still be away.
  [[nodiscard]] bool probe(NodeId owner, const std::vector<NodeId>& targets);
  void take_back_lent();
  void make_room();
  // Nothing waits to be sent, or is under way: there may be hints that are lent.
  [[nodiscard]] bool idle() const;
  [[nodiscard]] bool is_for_owner(const Hint& hint) const;
  void take_back_overdue();
  void pump();
  // False if the hint must wait for the throttle of the node.
  [[nodiscard]] bool take_permit(NodeId target);
  [[nodiscard]] Duration lifetime() const {
    return options_.lifetime == Duration::zero() ? options_.window : options_.lifetime;
  }
  [[nodiscard]] std::optional<std::uint64_t> choose();
  void send(const Hint& hint, const std::vector<NodeId>& targets);
  void held_by(std::uint64_t seq, NodeId target);
  void take_back(std::uint64_t seq);
  void arm();

  SyncContext& context_;
  HintOptions options_;
  HintLog log_;
  TreeMap<NodeId, Line> lines_;
  TreeMap<NodeId, MonotonicTime> last_heard_;
  Absences absences_{options_.window};
  NodeId last_served_;
  TreeMap<std::uint64_t, Sent> in_flight_;
  TreeSet<std::uint64_t> held_elsewhere_;           // by those who owned the key meanwhile
  TreeMap<std::uint64_t, std::uint32_t> attempts_;  // of hints that were sent before
  MonotonicTime may_send_{};
  MonotonicTime next_round_{};
  Permit permit_;
  TreeMap<NodeId, std::uint32_t> probes_;  // by owner
  TreeSet<std::pair<WallTime::rep, std::uint64_t>> by_age_;
  bool must_check_owners_ = true;  // otherwise only age can have made a hint hopeless
};

// The side of the owner.
class HintTaker {
 public:
  explicit HintTaker(SyncContext& context) : context_(context) {}

  // False when it cannot be a hint for this node.
  [[nodiscard]] bool on_delivery(Address from, const HintDelivery& message);
  [[nodiscard]] bool on_probe(Address from, const HintProbe& probe);
  void on_store_durable() { answers_.on_durable(); }
  void on_store_ready();
  void retry_probes();  // Call it when a map may have arrived.

 private:
  SyncContext& context_;
  Outbox answers_{context_};  // while it is full, hints are left unanswered
  // Those that arrived while the store was loading, by sender and sequence.
  TreeMap<std::pair<Address, std::uint64_t>, HintDelivery> early_;
  TreeMap<std::pair<Address, NodeId>, HintProbe> early_probes_;
};

}  // namespace rejoin::sync_detail
