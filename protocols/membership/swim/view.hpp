// One member's view of the others in SWIM: their health, the suspicions that are running out, and
// the rumors that it still has to pass on.
//
// Invariants:
// 1. A higher version overrides a lower one. At one version, down overrides suspect, which
//    overrides alive (SWIM, section 4.2). Only a higher version brings back a member that is down.
// 2. Rumors about an incarnation that is not a member have no effect.
// 3. Members that have never been suspected take no memory.
//
// Not here: probes, and the choice of who gets the rumors (swim.cpp).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/membership/swim/messages.hpp"

namespace rejoin::membership::swim {

struct ViewOptions {
  Duration interval{};  // between probes
  std::int64_t suspicion_mult = 4;
  std::int64_t suspicion_max_mult = 6;  // 1: confirmations do not shorten a suspicion
  std::int64_t retransmit_mult = 4;
  Duration forget_after = 30s;  // a member that is down for longer does not count in size()
};

// How long a suspicion lasts in a cluster of `members` (Lifeguard, section IV-B).
[[nodiscard]] Duration suspicion_timeout(const ViewOptions& options, std::uint64_t members,
                                         std::uint64_t confirmations);
// How often a member sends each rumor.
[[nodiscard]] std::int64_t retransmit_limit(const ViewOptions& options, std::uint64_t members);

class View {
 public:
  // The host outlives the view.
  View(const DetectorHost& host, const ViewOptions& options) : host_(host), options_(options) {}

  // True if the rumor was about this member, which has refuted it.
  bool apply(const Rumor& rumor);
  // Declares down the members whose suspicion has run out.
  void expire();
  [[nodiscard]] std::optional<MonotonicTime> next_expiry() const;
  void forget(NodeId node);

  [[nodiscard]] fact::Health health_of(NodeId node) const;
  [[nodiscard]] Duration down_for(NodeId node) const;  // zero unless it is down
  [[nodiscard]] std::vector<NodeId> down() const;
  // The size of the cluster, by which timeouts and retransmissions scale (resetNodes in state.go).
  [[nodiscard]] std::uint64_t size() const;
  // The rumor by which this member would accuse the other one now.
  [[nodiscard]] Rumor suspicion_of(MemberId member) const;
  [[nodiscard]] std::vector<Rumor> all() const;

  [[nodiscard]] bool has_gossip() const { return !queue_.empty(); }
  // For one datagram, those sent least often first.
  [[nodiscard]] std::vector<Rumor> take_gossip();

  // For audits (protocols/audit/swim.cpp).
  struct Belief {
    std::uint64_t version = 0;
    fact::Health health{};
    MonotonicTime since{};
    std::size_t accusers = 0;
    std::optional<std::int64_t> times_sent{};  // of the rumor that is queued
    friend bool operator==(const Belief&, const Belief&) = default;
    REJOIN_FIELDS(version, health, since, accusers, times_sent)
  };
  [[nodiscard]] Belief belief_about(NodeId node) const;
  void audit_rumor(const Rumor& rumor, const Belief& before) const;
  void audit() const;

 private:
  struct Entry {
    Rumor rumor{};
    MonotonicTime since{};
    std::vector<NodeId> accusers{};  // of a suspicion; all but the first confirm it
    std::uint64_t members = 0;       // size() when the suspicion began
  };
  struct Queued {
    Rumor rumor{};
    std::int64_t sent = 0;
  };

  [[nodiscard]] bool refute(const Rumor& rumor, Entry& self);
  void confirm(const Rumor& rumor, Entry& entry);
  void adopt(const Rumor& rumor, Entry& entry);
  void enqueue(const Rumor& rumor);
  [[nodiscard]] MonotonicTime expiry_of(const Entry& entry) const;

  const DetectorHost& host_;
  ViewOptions options_;
  TreeMap<NodeId, Entry> entries_;
  std::vector<Queued> queue_;  // one for each member at most, by `sent` and then newest first
};

}  // namespace rejoin::membership::swim
