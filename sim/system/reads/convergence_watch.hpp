// Measures `converged_after_ns` by direct reads (`limits.measure-repair`).
//
// Invariants:
// 1. After each start or end of a fault, it repeats the first key whose owners do not agree, and
//    then goes on with the others. The replicas have converged when all keys in a row were settled,
//    and they did so when the last key that had been behind was seen to have caught up.
// 2. A key that clients have changed since the fault needs only the writes from before it.
// 3. It keeps reading a few keys a second after that. A cluster can seem to agree before it has
//    noticed the fault, so a key that falls behind or changes its owners starts another pass.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/system/measures/recovery_cost.hpp"
#include "sim/system/reads/copy_source.hpp"

namespace rejoin::sim {

class ConvergenceWatch {
 public:
  // The source and the cost must outlive it. While `is_fault_timed`, a fault has yet to end, so
  // reads would be wasted.
  ConvergenceWatch(CopySource& source, RecoveryCost& cost, std::function<bool()> is_fault_timed);
  ConvergenceWatch(const ConvergenceWatch&) = delete;
  ConvergenceWatch& operator=(const ConvergenceWatch&) = delete;

  [[nodiscard]] bool is_waiting() const { return state_ == State::waiting; }
  [[nodiscard]] MonotonicTime last_fault() const { return cost_.last_fault(); }
  // If it is still waiting, this reads every key once more, and stops waiting after that.
  void finish();

  // Sets the metric, or the reason why there is none.
  void add_to(RunRecord& record, bool are_reads_forwarded) const;

 private:
  enum class State : std::uint8_t { no_fault, waiting, converged, finished };
  enum class Result : std::uint8_t { settled, behind, unknown };

  void on_fault();
  void begin_pass();
  void after(Duration delay);
  void read_next();
  void on_read(const CopyReads& reads);
  void on_last_read(Result result, const CopyReads& reads);
  [[nodiscard]] Result assess(const Key& key, const CopyReads& reads) const;
  [[nodiscard]] bool have_owners_changed(const Key& key, const CopyReads& reads);

  CopySource& source_;
  RecoveryCost& cost_;
  const std::function<bool()> is_fault_timed_;
  State state_ = State::no_fault;
  MonotonicTime fault_{};   // since which it measures
  std::uint64_t pass_ = 0;  // The callbacks of earlier passes do nothing.
  std::vector<Key> keys_;
  std::size_t next_ = 0;
  std::size_t in_a_row_ = 0;
  bool was_behind_ = false;
  TreeMap<Key, std::vector<NodeId>> owners_;
  // The results of the last pass.
  bool is_last_pass_ = false;
  std::int64_t unrepaired_ = 0;
  std::int64_t undeleted_ = 0;
  std::int64_t timeouts_ = 0;
  std::string unread_;
};

}  // namespace rejoin::sim
