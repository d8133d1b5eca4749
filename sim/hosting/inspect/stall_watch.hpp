// Collects the evidence about an external system that stops answering
// (model/records/stall/stall.hpp).
//
// Invariants:
// 1. It only reads the state of the run, so no digest depends on it.
// 2. Its memory is bounded. It drops the middle of a long run, and the record says so.
//
// A run that wants only a verdict, as those of a search do, has no StallWatch.
#pragma once

#include <functional>
#include <string>
#include <tuple>

#include "model/records/stall/stall.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

// Returns the parts of a program's failure that a cause shows.
[[nodiscard]] Stall::Failure stall_failure(const fact::ProgramFailed& failed);

class StallWatch final : public RunObserver {
 public:
  explicit StallWatch(const RunView& run) : run_(run) {}

  [[nodiscard]] MonotonicTime now() const { return run_.kernel.now(); }

  // ---- For the hosts of the nodes ----
  using Camera = std::function<MachinePicture()>;
  // An empty camera removes that of the node.
  void set_camera(NodeId node, Camera camera);
  void on_request(NodeId node, const SystemRequest& request);
  // The reason for a failure. It precedes the answer, if there is one.
  void on_trouble(NodeId node, RequestId request, Stall::Failed::How how, std::string says);
  void on_answer(NodeId node, RequestId request, const SystemAnswer& answer);
  [[nodiscard]] Stall::Flow& flow(NodeId from, NodeId to) { return stall_.flows[{from, to}]; }
  // The times of `error` are ignored.
  void on_call_error(NodeId node, Stall::CallError error);
  // Call it before the programs are killed.
  void on_ending(NodeId node, Stall::Failure failure);

  // ---- RunObserver ----
  [[nodiscard]] FactSet interests() const override;
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;

  // Call it once, when the run has ended and its machines still exist.
  void add_to(RunRecord& record);

 private:
  using WaitKey = std::tuple<ThreadWait::For, std::string, std::uint64_t>;
  struct Watched {
    Camera camera{};
    TreeMap<RequestId, Stall::Failed> open{};
    RequestId last_troubled{};
    bool is_healthy = false;  // Its last request has succeeded.
    TreeSet<WaitKey> idle_waits{};
    MonotonicTime next_idle_picture{};
    MonotonicTime next_picture{};
    Duration picture_spacing = 250ms;
  };

  void close(NodeId node, RequestId request);
  void note_idle_waits(Watched& watched) const;
  // Unless `is_needed`, it takes none if the last one is recent.
  void take_picture(NodeId node, bool is_needed);
  void take_pictures(bool is_needed);
  void add_line(LogLine line);

  const RunView& run_;
  Stall stall_;
  TreeMap<NodeId, Watched> watched_;
};

}  // namespace rejoin::sim
