// Shadow state of failure detection: how healthy each member considers the others.
//
// Invariants:
// 1. A view lasts as long as its process, and its entries as long as the members' incarnations.
// 2. If the detector runs on every member, each of them has a view. Otherwise only the leader's
//    counts, because the others may have stopped checking.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim {

class HealthViews {
 public:
  static constexpr FactSet kFacts = fact_set<fact::HealthChanged, fact::HealthChecked,
                                             fact::ProcessCrashed, fact::ProcessHalted>();

  struct Entry {
    Incarnation incarnation{};
    fact::Health health = fact::Health::alive;
    std::uint64_t version = 0;
    MonotonicTime since{};
  };
  using View = TreeMap<NodeId, Entry>;  // of the members that are not alive in it
  struct Change {
    NodeId target;
    Entry before;
    Entry after;
  };

  // None if the fact changes no member's health in the view of `observer`.
  std::optional<Change> absorb(MonotonicTime at, NodeId observer, const Fact& fact,
                               const World& world);

  // The running members whose views count.
  [[nodiscard]] std::vector<NodeId> observers(const World& world) const;
  [[nodiscard]] bool is_distributed() const { return is_distributed_; }
  // False if no failure detector has ever run.
  [[nodiscard]] bool is_used() const { return is_used_; }
  [[nodiscard]] const View& view_of(NodeId observer) const;
  [[nodiscard]] Entry entry_of(NodeId observer, const fact::MemberInfo& member) const;

 private:
  bool is_used_ = false;
  bool is_distributed_ = false;
  TreeMap<NodeId, View> views_;
  View empty_;
};

// Null if the node is not a member.
[[nodiscard]] const fact::MemberInfo* member_named(NodeId node, const World& world);

// An invariant that the views must not stay wrong for longer than `within`, once the faults are
// over.
class ViewsSettle : public Invariant {
 public:
  // The run lasts at least `warm_up` after the last start, because a new view trusts everybody.
  explicit ViewsSettle(const Params& params, Duration warm_up = {});
  [[nodiscard]] static std::vector<ParamSpec> params();

  void before(const FactEvent& event, const World& world) final;
  void after(const FactEvent& event, const World& world) final;
  [[nodiscard]] MonotonicTime waits_until(const World& world) const final;
  void at_end(const World& world, MonotonicTime at, std::uint64_t event) final;

 protected:
  // An observer whose view of a member is wrong.
  struct Disagreement {
    NodeId observer;
    fact::MemberInfo member;
    std::string says;  // what is wrong, after the name of the observer
    std::string code;
  };
  [[nodiscard]] virtual std::optional<Disagreement> find(const std::vector<NodeId>& observers,
                                                         const World& world) const = 0;
  // How many things there are to check.
  [[nodiscard]] virtual std::uint64_t cases(const World& world) const = 0;
  [[nodiscard]] const HealthViews& views() const { return views_; }
  // The observers whose views must be right, in order.
  [[nodiscard]] std::vector<NodeId> checked_observers(const World& world) const;

 private:
  [[nodiscard]] MonotonicTime deadline() const;
  [[nodiscard]] std::optional<Disagreement> disagreement(const World& world) const;
  void report_once(const Disagreement& wrong, MonotonicTime at, std::uint64_t event);

  Duration within_;
  Duration warm_up_;
  HealthViews views_;
  MonotonicTime disturbed_{};  // when a process last started or stopped
  MonotonicTime agreed_{};     // when the views were last right
};

}  // namespace rejoin::sim
