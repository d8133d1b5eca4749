// Checks that a minute after the last fault, every operation is served.
#include <algorithm>
#include <string>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/machines.hpp"
#include "sim/invariants/world/stopped_followers.hpp"

namespace rejoin::sim::invariants::healthy_cluster_serves {

namespace {

class HealthyClusterServes final : public Invariant {
 public:
  HealthyClusterServes()
      : Invariant(fact_set<fact::FaultInjected, fact::FaultEnded, fact::ProcessStarted,
                           fact::OperationReturned, fact::OperationAbandoned, fact::RepairStarted,
                           fact::RepairFailed>()) {}

  void after(const FactEvent& event, const World& world) override {
    if (stopped_.note(event.source.node, event.fact)) return;
    const Fact& what = event.fact;
    if (const auto* returned = std::get_if<fact::OperationReturned>(&what))
      return check(event, returned->operation, world);
    if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&what))
      return check(event, abandoned->operation, world);
    last_event_ = event.at;
    // The machines know which faults could delay a recovery.
    if (aftermath().machines == nullptr || !is_any<fact::FaultInjected, fact::FaultEnded>(what))
      disturbed_ = event.at;
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no operation began a minute after the last fault";
  }

 private:
  static constexpr Duration kRecovery = 1min;

  void check(const FactEvent& event, const Operation& operation, const World& world) {
    if (operation.direct || operation.invoked < std::max(last_event_, disturbed_ + kRecovery))
      return;
    if (aftermath().machines != nullptr)
      disturbed_ = std::max(disturbed_, aftermath().machines->core().since);
    if (operation.invoked < disturbed_ + kRecovery) return;
    if (!operation.via.is_none() && !world.node(operation.via).up) return;
    if (aftermath().has_faults && aftermath().has_faults()) return;
    const auto is_well = [](const auto& each) {
      return each.second.starts == 0 || (each.second.up && each.second.member);
    };
    if (world.members().size() < world.copies_wanted() || !algo::all_of(world.nodes(), is_well))
      return;
    const auto has_stopped = [&](const auto& each) {
      return stopped_.contains(each.first, world.partition_of_key(operation.key));
    };
    if (world.has_primaries() && algo::any_of(world.nodes(), has_stopped)) return;
    count_judgement();
    if (operation.returned && operation.result != ResultKind::unavailable) return;
    report(event,
           {.says = "the " + std::string(to_name(operation.kind)) + " of " + operation.key +
                    " at " + to_seconds_text(operation.invoked) +
                    " failed, although nothing had disturbed the cluster since " +
                    to_seconds_text(disturbed_),
            .evidence = Evidence().add(operation).lines(),
            .code = operation.returned ? "unavailable" : "no-answer",
            .fields =
                Details().add("request", to_name(operation.id)).add("disturbed", disturbed_).take(),
            .subject = {.key = operation.key, .since = operation.invoked}});
  }

  MonotonicTime last_event_{};  // Even a minor fault can cost an operation that overlaps it.
  MonotonicTime disturbed_{};
  StoppedFollowers stopped_;
};

[[maybe_unused]] const bool registered = register_invariant<HealthyClusterServes>(
    "healthy-cluster-serves", "a minute after the last fault, every operation is served",
    "Checked on each operation that begins at least a minute after the last fault or process "
    "start, "
    "if every node that has ever run is a member and is up, and none has stopped following the "
    "partition. Direct reads are not checked. "
    "Overload, a repair that keeps reads fenced for that long, or timeouts that are too short for "
    "the "
    "network, violate it too.",
    {.example = "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { crash: node-3, for: 5s }\n"
                "  - { after: 2m, read: key-1 }\n"
                "check: [healthy-cluster-serves]",
     .blind_spot = "failures within a minute of a fault, or while any node is down, or whether the "
                   "answers are correct"});

}  // namespace

}  // namespace rejoin::sim::invariants::healthy_cluster_serves
