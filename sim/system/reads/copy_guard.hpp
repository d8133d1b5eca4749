// Finds a moment at which nodes can be wiped or removed without taking a last copy along.
//
// At that moment:
// 1. Another running process has returned the last acknowledged write of each key, without
//    asking another node.
// 2. No other member has a value that an acknowledged delete has removed. NOT FOUND does not show a
//    tombstone, so all of them must have answered, now or when the replicas last agreed.
// 3. No operation is open, because its acknowledgement may already be on its way.
// 4. No other node is leaving, and no other guard is at work.
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/reads/copy_source.hpp"

namespace rejoin::sim {

class CopyGuard {
 public:
  static constexpr Duration kPatience = 10s;
  // `obstacle` is empty at such a moment. After kPatience, it says what is missing.
  using Done = std::function<void(const std::string& obstacle)>;

  explicit CopyGuard(CopySource& source) : source_(source) {}

  void await(const std::vector<NodeId>& victims, const Done& done);
  // All members have just agreed on all keys.
  void on_agreement();
  void on_leave(const Injection& injection) { departures_.push_back(injection); }
  [[nodiscard]] bool is_node_leaving() const;

 private:
  struct Request {
    std::vector<NodeId> victims;
    Done done;
    MonotonicTime deadline;
  };
  struct Proof {
    std::size_t acknowledged = 0;  // the number of changes of the key that it covers
    NodeId holder{};
    std::uint32_t starts = 0;  // of the holder
  };

  void look();
  void check_next(int attempt = 1);
  [[nodiscard]] bool is_proven(const Key& key) const;
  [[nodiscard]] bool prove(const Key& key, const CopyReads& reads);
  [[nodiscard]] bool is_victim(NodeId node) const;
  void retry(Duration delay, const std::string& obstacle);
  void finish(const std::string& obstacle);

  CopySource& source_;
  std::deque<Request> requests_;  // The first is at work.
  std::vector<Injection> departures_;
  std::vector<Key> unproven_;
  TreeMap<Key, Proof> proofs_;
  bool is_outdated_ = false;          // The proofs have to be made again once they are complete.
  TreeMap<Key, std::size_t> agreed_;  // as Proof::acknowledged
};

}  // namespace rejoin::sim
