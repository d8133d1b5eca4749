// Observes descriptors, threads and messages for `resources-are-bounded`.
//
// Invariants:
// 1. It adds no events to the run, and counts descriptors only when a node stops or starts.
// 2. The run is traced only if the file limits messages.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/resources/usage.hpp"
#include "sim/run/causes/values/hop_recorder.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

// It has only the nodes that run programs.
[[nodiscard]] Census take_census(const RunView& run);

class ResourceWatch final : public RunObserver, public ResourceEvidence {
 public:
  using Soak = std::function<std::vector<Census>(const SoakPlan& plan)>;

  [[nodiscard]] static bool is_needed_by(const Schedule& schedule);

  explicit ResourceWatch(const RunView& run);
  ResourceWatch(const ResourceWatch&) = delete;
  ResourceWatch& operator=(const ResourceWatch&) = delete;

  void add_to(Observers& all);
  // Before the run starts. `has_faults` is as in RunPorts.
  void connect(std::function<bool()> has_faults, Soak soak);

  [[nodiscard]] const ResourceUsage& finish() override;
  [[nodiscard]] std::vector<Census> soak(const SoakPlan& plan) override { return soak_(plan); }

  [[nodiscard]] FactSet interests() const override;
  [[nodiscard]] bool wants_trace() const override { return hops_.has_value(); }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_fired(const Step& step) override;
  void on_completed(const Step& step) override { commands_.erase(step.label); }
  void on_inspection() override { begin_span(); }
  void on_event(const TraceEvent& event) override;
  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag) override;

 private:
  void on_stop(NodeId node, const Fact& fact);
  void end_outage(NodeId node);
  void on_value(const ValueEvent& event);
  // Keeps the span that ends now, if it is long enough to matter.
  void begin_span();
  [[nodiscard]] bool is_busy() const;
  [[nodiscard]] NodeId node_at(Address address) const;

  const RunView& run_;
  std::function<bool()> has_faults_;
  Soak soak_;
  std::optional<HopRecorder> hops_;
  ResourceUsage usage_;
  IdleSpan span_;
  MonotonicTime next_look_{};
  MonotonicTime last_request_{};
  TreeSet<RequestId> open_operations_;
  TreeSet<std::string_view> commands_;  // the labels of the steps that are running one
  TreeMap<NodeId, std::size_t> down_;   // with their places in ResourceUsage::outages
  TreeMap<Address, NodeId> nodes_;
  TreeMap<NodeId, TreeSet<RequestId>> known_;  // the values that each process has had
};

}  // namespace rejoin::sim
