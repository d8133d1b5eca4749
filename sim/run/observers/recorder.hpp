// The recorder: turns facts into what a run record holds. It counts, and keeps the table of
// transitions, the reads and the history; it judges nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/run/metrics/fewest_copies.hpp"
#include "sim/run/metrics/stale_time.hpp"
#include "sim/run/timeline/step_words.hpp"
#include "sim/system/measures/convergence.hpp"
#include "sim/system/measures/figures.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class EventRecorder;
class Timeline;

class Recorder final : public RunObserver {
 public:
  // `events` receives the stale reads; it may be null.
  Recorder(const RunView& run, const RunOptions& options, RunRecord& record, EventRecorder* events);

  // Before the world absorbs the fact.
  void before_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
    if (rows_due_ == kForever) return;
    if (at > rows_due_ ||
        is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted>(fact))
      close_rows(at, source, fact);
    if (is_any<fact::RecordWritten, fact::RecordRemoved, fact::PartitionDropped>(fact))
      close_rows_of_starts(at, source, fact);
  }
  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_fired(const Step& step) override;
  void on_completed(const Step& step) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  void on_expired(const Step& step) override;
  // Before the verdict: the effects of faults, traffic and metrics.
  void finish(const Timeline& timeline, const WriteTally& writes);

 private:
  [[nodiscard]] std::size_t index_of(const Step& step) const {
    return static_cast<std::size_t>(&step - schedule_.timeline.data());
  }
  const std::vector<NodeSnapshot>& row();
  void take_row(std::size_t transition);
  void complete_row(std::size_t transition, bool writes, bool starts_nodes);
  void close_rows(MonotonicTime at, const FactSource& source, const Fact& fact);
  void close_rows_of_starts(MonotonicTime at, const FactSource& source, const Fact& fact);
  void take_late_rows();
  void take_rows_of(NodeId returned);
  void take_cells_of(NodeId started, MonotonicTime at);
  void on_read(const Operation& read);
  void note_unanswered(const Operation& operation);
  void add_answers();
  void count(const FactSource& source, const Fact& fact);
  void note(MonotonicTime at, const FactSource& source, const Fact& fact);
  void keep_history(MonotonicTime at, const Fact& fact);
  [[nodiscard]] bool count_streamed(MonotonicTime at, const Fact& fact);
  void add_effects(const Timeline& timeline);
  void add_metrics(const WriteTally& writes);
  void warn(const DeclaredDiagnosis& warning);
  void note_overruled(const fact::RecordWritten& written);
  void count_conflicts();
  void set_metric(const std::string& name, std::uint64_t value);

  const Schedule& schedule_;
  const Kernel& kernel_;
  const World& world_;
  RunRecord& record_;
  EventRecorder* events_;
  std::vector<WrongRead>* unexplained_;
  bool verdict_only_;
  bool keeps_history_;
  TreeMap<std::size_t, std::size_t> row_of_step_;
  TreeMap<std::size_t, std::size_t> fault_of_step_;  // index into record_.faults
  TreeMap<std::size_t, std::string> endings_;        // by step: the sentence for its expiry
  // Rows that are taken later than their step completes, but before the next step fires: a write
  // that one replica has acknowledged is still on its way to the others; nodes that restart are
  // shown when they are back in the cluster, or, where the next step does not wait for that, as
  // they are when their process runs. A row is never taken more than a second late, or after a
  // process has started or stopped for another reason. The row of a start is also taken before any
  // store changes, so it shows the keys of its own time.
  struct LateRow {
    TreeSet<NodeId> awaited;
    bool taken = false;  // when one of them was back
    bool over = false;   // the next step has fired
    bool writes = false;
  };
  TreeMap<std::size_t, LateRow> late_rows_;
  MonotonicTime rows_due_ = kForever;           // of the first late row that is not over
  FlatMap<std::size_t, RequestId> operations_;  // index into record_.history
  TreeMap<RequestId, MonotonicTime> given_up_;  // operations that were abandoned
  // By label. The operations of a long run's workloads are counted, and left out of the history.
  TreeMap<std::string_view, Answers> streamed_;
  ClientFigures figures_;
  TreeSet<std::string> read_steps_;                  // labels
  TreeMap<NodeId, std::vector<Span>> absences_;      // when it was down
  FlatMap<std::uint64_t, std::string_view> counts_;  // by metric
  std::vector<NodeSnapshot> row_;                    // the last that was taken
  WriteTally row_writes_;
  bool is_row_current_ = false;  // no fact since then can have changed it
  StaleTime stale_time_;
  Convergence convergence_;
  FewestCopies fewest_copies_;
  // A leader that replays its log after a restart applies these again.
  TreeSet<std::tuple<LogIndex, NodeId, Incarnation>> removals_;
  TreeSet<std::pair<Epoch, std::uint64_t>> maps_;  // with their fingerprints
  TreeSet<Key> resurrected_;                       // read after their delete
  // Writes that a concurrent one replaced at some replica, or kept from it; and those that a rule
  // hides behind a concurrent one, wherever they are.
  TreeSet<RequestId> overruled_;
  TreeSet<RequestId> hidden_;
};

}  // namespace rejoin::sim
