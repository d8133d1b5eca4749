// Answers the checkers' questions about the machines (sim/invariants/machines.hpp). Each reason
// for which a healthy majority owes no service is returned as an excuse. A system that knows its
// own timeouts overrides the time bounds.
#pragma once

#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/machines.hpp"
#include "sim/system/health/disturbances.hpp"
#include "sim/system/health/fault_spans.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class MachineView : public Machines, public RunObserver {
 public:
  static constexpr FactSet kFacts =
      fact_set<fact::FaultInjected, fact::FaultEnded, fact::ProcessStarted, fact::ProcessCrashed,
               fact::ProcessHalted, fact::MembersApplied, fact::OperationInvoked,
               fact::MemberUpdated, fact::MemberAdded, fact::ContextRequested>();

  MachineView(const RunView& run, Kernel& kernel);

  [[nodiscard]] FactSet interests() const override { return kFacts; }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;

  [[nodiscard]] const HealthyCore& core() const override;
  [[nodiscard]] const HealthyCore& core_without_gray_nodes() const override;
  [[nodiscard]] TimeBound time_to_serve(const Operation& operation) const override;
  [[nodiscard]] TimeBound time_to_lead(std::optional<PartitionId> partition) const override;
  [[nodiscard]] TimeBound time_to_detect() const override;
  [[nodiscard]] const Excuse* why_unreachable(ClientId client,
                                              const HealthyCore& from) const override;
  void watch(ClientId client, ClientWatcher& watcher) const override;
  [[nodiscard]] MonotonicTime calm_since(NodeId one, NodeId other) const override;
  [[nodiscard]] std::uint32_t failure_limit() const override { return 0; }
  [[nodiscard]] std::uint64_t backlog_bytes() const override { return 0; }
  [[nodiscard]] const Params* hint_params() const override { return nullptr; }
  [[nodiscard]] std::uint64_t disk_space(NodeId node, std::string_view prefix) const override;

 protected:
  // The first excuse that applies is the one that is reported.
  static void add_excuse(TimeBound& bound, const Excuse* excuse) {
    if (bound.excuse == nullptr) bound.excuse = excuse;
  }
  [[nodiscard]] TimeBound time_to_elect() const;
  [[nodiscard]] Duration added_round_trip() const { return disturbances_.added_round_trip(); }

  const Schedule& schedule_;
  const World& world_;
  Kernel& kernel_;

 private:
  // What a gray fault means for the healthy majority. The last also omits the nodes of the others.
  enum class Gray : std::uint8_t { excuses, omits_nodes, bears_light_loss };

  void note_client(ClientId client);
  void notify_watcher();
  [[nodiscard]] NodeId node_at(Address address) const;
  [[nodiscard]] tl::expected<std::vector<NodeId>, const Excuse*> unimpaired_nodes(Gray gray) const;
  [[nodiscard]] tl::expected<HealthyCore, const Excuse*> find_core(Gray gray) const;
  [[nodiscard]] HealthyCore dated(HealthyCore core) const;
  [[nodiscard]] bool is_one_shot(NodeId node) const;
  [[nodiscard]] bool are_connected(Address a, Address b) const;

  const RunView& run_;
  std::optional<Duration> round_trip_;
  fact::FaultInjected announced_;
  mutable Disturbances disturbances_;  // A fault can begin to count without any fact.
  FaultSpans spans_;
  TreeMap<Address, MonotonicTime> published_;  // when the cluster committed each new address
  bool is_rolled_back_ = false;
  mutable ClientWatcher* watcher_ = nullptr;
  mutable std::optional<HealthyCore> core_;               // until something changes
  mutable std::optional<HealthyCore> core_without_gray_;  // valid with `core_`, if it differs
};

}  // namespace rejoin::sim
