// Reads the keys of a node that has started after writes were acknowledged.
//
// With `repaired`, the reads begin in the instant of the claim, and RepairClaims judges them.
// Without it they begin with the process, and only measure how long the node returns stale data.
#pragma once

#include <memory>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/hosting/inspect/prober.hpp"
#include "sim/hosting/inspect/repair_claims.hpp"

namespace rejoin::sim {

class ReturnWatch {
 public:
  ReturnWatch(Prober& prober, RepairClaims& claims) : prober_(prober), claims_(claims) {}

  void on_start(NodeId node, MonotonicTime started);
  void on_stop(NodeId node);
  void on_line(NodeId node, const fact::Logged& line);

  // Whether a running node has yet to claim its repair, or to be read for the first time since.
  [[nodiscard]] bool is_pending() const;
  [[nodiscard]] bool has_claim() const { return has_claim_; }
  // The running nodes that fail a `repaired` probe which some process has passed. A missing line
  // of the log proves less: a node that has nothing to repair may print none.
  [[nodiscard]] std::vector<NodeId> unrepaired() const;
  // `is_complete` says that the nodes have had their time to recover.
  void add_warnings(RunRecord& record, bool is_complete) const;

 private:
  void warn_of_missing_claims(RunRecord& record) const;

  struct Life {
    NodeId node{};
    MonotonicTime started{};
    RepairClaim claim{};
    bool is_over = false;
    bool is_read = false;  // The reads have begun.
    MonotonicTime read_since{};
    std::vector<Key> keys{};   // left in this pass, with the most recent change last
    std::vector<Key> again{};  // for the next pass
    std::size_t open = 0;
    std::size_t passes = 0;
    TreeMap<Key, MonotonicTime> last_stale{};
  };
  struct Staleness {
    MonotonicTime started{};
    Duration seen{};                     // The last stale answer came this long after the start.
    std::optional<Duration> repaired{};  // And this is when that key was current.
  };
  using LifePtr = std::shared_ptr<Life>;

  void begin_reads(const LifePtr& life);
  void go_on(const LifePtr& life);
  [[nodiscard]] bool needs_another_read(Life& life, const CopyRead& copy);

  Prober& prober_;
  RepairClaims& claims_;
  TreeMap<NodeId, LifePtr> lives_;
  TreeMap<NodeId, Staleness> longest_;
  bool has_probe_passed_ = false;
  bool has_claim_ = false;  // by any node that has returned
};

}  // namespace rejoin::sim
