// Base classes of the invariants that check one key at a time.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

// At the end of a run, checks each key that has an acknowledged write and a live owner.
class AcknowledgedKeys : public Invariant {
 public:
  explicit AcknowledgedKeys(FactSet interests = FactSet{0}) : Invariant(interests) {}

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) final {
    count_judgement(world.untouched_keys());
    for (const auto& [key, history] : world.keys()) {
      if (history.acknowledged.empty()) continue;
      const std::vector<NodeId> owners = world.live_owners(history.partition);
      if (owners.empty()) continue;
      count_judgement();
      check(world, key, history, owners, at, event);
    }
  }
  [[nodiscard]] std::string why_vacuous() const final {
    return "no partition with an acknowledged write had a live owner at the end";
  }

 private:
  virtual void check(const World& world, const Key& key, const KeyHistory& history,
                     const std::vector<NodeId>& owners, MonotonicTime at, std::uint64_t event) = 0;
};

// Checks each answer that a coordinator gives for a counter or a set: a key that has had an
// operation of the kind `update`.
class MergedReads : public Invariant {
 public:
  MergedReads(OperationKind update, const Params& params)
      : Invariant(fact_set<fact::OperationReturned>()),
        update_(update),
        step_(params.get<std::string>("reads")) {}

  void after(const FactEvent& event, const World& world) final {
    const Operation& read = std::get<fact::OperationReturned>(event.fact).operation;
    if (!is_answered_read(read) || read.direct) return;
    const KeyHistory* const history = world.history_of(read.key);
    if (history == nullptr) return;
    const std::vector<Operation>& writes = history->writes;
    if (std::ranges::find(writes, update_, &Operation::kind) == writes.end()) return;
    count_judgement();
    check(event, read, writes, world);
  }

  [[nodiscard]] static ParamSpec reads_param() {
    return param_spec("reads", ParamType::text, "all",
                      "label of the step whose reads must show all updates; other reads may lag");
  }

 protected:
  [[nodiscard]] bool must_be_complete(const Operation& read) const {
    return step_ == "all" || read.label == step_;
  }

 private:
  virtual void check(const FactEvent& event, const Operation& read,
                     const std::vector<Operation>& writes, const World& world) = 0;

  OperationKind update_;
  std::string step_;
};

}  // namespace rejoin::sim
