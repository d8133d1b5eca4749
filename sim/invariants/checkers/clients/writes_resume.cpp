// Checks that a cluster takes writes again after its faults. Unlike healthy-cluster-serves, it lets
// every node but one refuse them, as the followers of many stores do.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "model/roles.hpp"
#include "model/schedule.hpp"
#include "model/system.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::invariants::writes_resume {

namespace {

class WritesResume final : public Invariant {
 public:
  WritesResume()
      : Invariant(fact_set<fact::FaultInjected, fact::FaultEnded, fact::ProcessStarted,
                           fact::OperationReturned, fact::OperationAbandoned>()) {}

  void after(const FactEvent& event, const World& world) override {
    if (const auto* const returned = std::get_if<fact::OperationReturned>(&event.fact))
      return note(returned->operation, world);
    if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&event.fact))
      return note(abandoned->operation, world);
    disturbed_ = event.at;
    failures_.clear();
    has_resumed_ = false;
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    if (has_resumed_ || failures_.empty()) return;
    std::vector<NodeId> servers;
    for (const auto& [id, node] : world.nodes()) {
      if (node.up && serves_clients(id)) servers.push_back(id);
    }
    // An unanswered write without `via` names no node, so it counts only if there was no choice.
    const unsigned unnamed = servers.size() == 1 ? failures_[NodeId()] : 0;
    for (const NodeId node : servers) {
      if (failures_[node] + unnamed < kTriesMin) return;
    }
    count_judgement();
    report(at, event,
           {.key = last_failure_.key,
            .says = "no node accepted a write, although nothing had disturbed the cluster since " +
                    to_seconds_text(disturbed_),
            .evidence = Evidence().add(last_failure_).lines(world.time_digits()),
            .code = "no-write-accepted",
            .fields = Details().add("request", to_name(last_failure_.id)).take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no write succeeded, and not every node got two, a minute after the last fault";
  }

 private:
  static constexpr Duration kRecovery = 1min;
  static constexpr unsigned kTriesMin = 2;  // The first write may only wake a node up.

  [[nodiscard]] bool serves_clients(NodeId node) const {
    const Schedule* const schedule = aftermath().schedule;
    const Role* const role = schedule == nullptr ? nullptr : role_of(schedule->cluster, node);
    return !is_client_machine(node) && (role == nullptr || role->serves);
  }

  void note(const Operation& write, const World& world) {
    if (write.kind != OperationKind::write || write.invoked < disturbed_ + kRecovery ||
        has_resumed_)
      return;
    if (write.result == ResultKind::ok) {
      has_resumed_ = true;
      return count_judgement();
    }
    const auto is_down = [this](const auto& each) {
      return each.second.starts != 0 && !each.second.up && serves_clients(each.first);
    };
    if ((aftermath().has_faults && aftermath().has_faults()) ||
        std::ranges::any_of(world.nodes(), is_down))
      return;
    ++failures_[write.via.is_none() ? write.served_by : write.via];
    last_failure_ = write;
  }

  MonotonicTime disturbed_{};
  bool has_resumed_ = false;
  std::map<NodeId, unsigned> failures_;
  Operation last_failure_{};
};

[[maybe_unused]] const bool registered = register_invariant<WritesResume>(
    "writes-resume", "a minute after the last fault, some node accepts a write",
    "Checked on the writes that begin at least a minute after the last fault or process start. It "
    "is violated if none of them succeeds, although every node that serves clients is up and has "
    "got two with `via`. A store that can never write again may still answer every read correctly.",
    {.example = "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { crash: node-3, for: 5s }\n"
                "  - { after: 2m, write: key-1 }\n"
                "check: [writes-resume]",
     .blind_spot = "keys or nodes that stay unwritable while others work"});

}  // namespace

}  // namespace rejoin::sim::invariants::writes_resume
