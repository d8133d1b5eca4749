// Checks that a cluster takes writes again after its faults, and that it then survives another
// outage. Unlike healthy-cluster-serves and majority-serves, these checks let every node but one
// refuse writes, as the followers of many stores do.
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/schedule.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/machines.hpp"

namespace rejoin::sim::invariants::writes_resume {

namespace {

constexpr Duration kRecovery = 1min;

// Follows the writes that begin at least kRecovery after the latest fault or process start. Each
// such period is checked when it ends, so that a later fault hides nothing.
class LateWrites : public Invariant {
 public:
  LateWrites()
      : Invariant(fact_set<fact::FaultInjected, fact::FaultEnded, fact::ProcessStarted,
                           fact::OperationReturned, fact::OperationAbandoned>()) {}

  void after(const FactEvent& event, const World& world) final {
    if (const auto* const returned = std::get_if<fact::OperationReturned>(&event.fact))
      return note(returned->operation, event, world);
    if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&event.fact))
      return note(abandoned->operation, event, world);
    if (event.at == period_.start) return;  // One step can cause several facts.
    check_period(world);
    period_ = {.start = event.at, .follows_rest = period_.has_success && period_.is_whole};
  }

  void at_end(const World& world, MonotonicTime /*at*/, std::uint64_t /*event*/) final {
    check_period(world);
  }

 protected:
  struct Period {
    MonotonicTime start{};
    bool follows_rest = false;  // In the previous period, the whole cluster accepted a write.
    // The others are as of its latest write.
    bool is_whole = false;
    bool has_success = false;
    std::vector<NodeId> obliged{};
    TreeMap<NodeId, unsigned> failures{};
    Operation last_write{};
    FactTime last_time{};
  };

  // The nodes of which some server has to accept the write. Empty if nothing is owed.
  [[nodiscard]] virtual std::vector<NodeId> obliged_nodes(const Period& period,
                                                          const Operation& write,
                                                          const World& world) const = 0;
  // Why they had to, as a clause.
  [[nodiscard]] virtual std::string reason(const Period& period) const = 0;

 private:
  [[nodiscard]] const Role* role_at(NodeId node) const {
    const Schedule* const schedule = aftermath().schedule;
    return schedule == nullptr ? nullptr : role_of(schedule->cluster, node);
  }

  [[nodiscard]] bool is_whole(const World& world) const {
    const auto is_down = [this](const auto& each) {
      const Role* const role = role_at(each.first);
      return each.second.starts != 0 && !each.second.up && !is_client_machine(each.first) &&
             (role == nullptr || !role->system.deployment.is_one_shot);
    };
    return !(aftermath().has_faults && aftermath().has_faults()) &&
           algo::none_of(world.nodes(), is_down);
  }

  void note(const Operation& write, const FactEvent& event, const World& world) {
    if (write.kind != OperationKind::write || write.invoked < period_.start + kRecovery ||
        period_.has_success)
      return;
    period_.is_whole = is_whole(world);
    period_.has_success = write.result == ResultKind::ok;
    period_.obliged = obliged_nodes(period_, write, world);
    if (period_.obliged.empty()) return;
    if (period_.has_success) return count_judgement();
    ++period_.failures[write.via.is_none() ? write.served_by : write.via];
    period_.last_write = write;
    period_.last_time = {event.at, event.event};
  }

  void check_period(const World& world) {
    constexpr unsigned kTriesMin = 2;  // The first write may only wake a node up.
    std::vector<NodeId> servers = period_.obliged;
    algo::erase_if(servers, [this](NodeId node) {
      return is_client_machine(node) || (role_at(node) != nullptr && !role_at(node)->serves);
    });
    if (period_.has_success || servers.empty()) return;
    // An unanswered write without `via` names no node, so it counts only if there was no choice.
    const unsigned unnamed = servers.size() == 1 ? period_.failures[NodeId()] : 0;
    for (const NodeId node : servers) {
      if (period_.failures[node] + unnamed < kTriesMin) return;
    }
    count_judgement();
    const Operation& write = period_.last_write;
    report(period_.last_time.at, period_.last_time.event,
           {.key = write.key,
            .says = "no node accepted a write, although " + reason(period_) + " since " +
                    to_seconds_text(period_.start),
            .evidence = Evidence().add(write).lines(world.time_digits()),
            .code = "no-write-accepted",
            .fields = Details().add("request", to_name(write.id)).take()});
  }

  Period period_;
};

class WritesResume final : public LateWrites {
 public:
  [[nodiscard]] std::string why_vacuous() const override {
    return "no write succeeded, and not every node got two, a minute after the last fault";
  }

 private:
  [[nodiscard]] std::vector<NodeId> obliged_nodes(const Period& period, const Operation& /*write*/,
                                                  const World& world) const override {
    std::vector<NodeId> out;
    for (const auto& [id, node] : world.nodes()) {
      if (node.up && (period.is_whole || period.has_success)) out.push_back(id);
    }
    return out;
  }

  [[nodiscard]] std::string reason(const Period& /*period*/) const override {
    return "nothing had disturbed the cluster";
  }
};

// If a node has not caught up, no read may show it, but the majority fails once it needs that node.
class RedundancyReturns final : public LateWrites {
 public:
  [[nodiscard]] std::string why_vacuous() const override {
    return "no write came a minute into an outage of a minority that began in a recovered cluster";
  }

 private:
  [[nodiscard]] std::vector<NodeId> obliged_nodes(const Period& period, const Operation& write,
                                                  const World& /*world*/) const override {
    const Machines* const machines = aftermath().machines;
    if (!period.follows_rest || period.is_whole || machines == nullptr) return {};
    const HealthyCore& core = machines->core();
    if (core.hears_outsider || machines->why_unreachable(write.id.client, core) != nullptr)
      return {};
    return core.nodes;
  }

  [[nodiscard]] std::string reason(const Period& period) const override {
    std::string names;
    for (const NodeId node : period.obliged) append_item(names, to_name(node));
    return "a majority (" + names + ") had been healthy";
  }
};

[[maybe_unused]] const bool registered = register_invariant<WritesResume>(
    "writes-resume", "a minute after the last fault, some node accepts a write",
    "Checked on the writes that begin at least a minute after the last fault or process start. It "
    "is violated if none of them succeeds, although all nodes are up, and each that serves clients "
    "has got two with `via`. A store that can never write again may still answer every read "
    "correctly.",
    {.example = "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { crash: node-3, for: 5s }\n"
                "  - { after: 2m, write: key-1 }\n"
                "check: [writes-resume]",
     .blind_spot = "keys or nodes that stay unwritable while others work"});

[[maybe_unused]] const bool has_registered_redundancy = register_invariant<RedundancyReturns>(
    "redundancy-returns", "a cluster that has recovered survives the loss of a minority again",
    "Checked if the whole cluster accepts a write a minute after its last fault, and a minority is "
    "then down or cut off for another minute. It is violated if no later write succeeds, although "
    "every server of the majority has got two with `via`. This shows a node that has not caught "
    "up, without reading its copy.",
    {.example = "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { after: 70s, write: key-1 }\n"
                "  - { crash: node-3, for: 80s }\n"
                "  - { after: 70s, write: key-1 }\n"
                "check: [redundancy-returns]",
     .blind_spot = "a node that is behind, but that the majority does not need"});

}  // namespace

}  // namespace rejoin::sim::invariants::writes_resume
