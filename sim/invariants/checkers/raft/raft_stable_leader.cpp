#include <algorithm>
#include <optional>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_stable_leader {

namespace {

// How long a leader must have stood, undisturbed, to be taken for one that a quorum hears: many
// election timeouts, so that check-quorum would have made it step down.
constexpr Duration kStanding = 5s;
// How long after the heal it may not be deposed: long enough for every server to hear of it.
constexpr Duration kWindow = 10s;

class RaftStableLeader final : public Invariant {
 public:
  RaftStableLeader()
      : Invariant(RaftShadow::kInterests |
                  fact_set<fact::FaultInjected, fact::FaultEnded, fact::MembersApplied>()) {}

  void before(const FactEvent& event, const World& world) override {
    if (watch_ && event.at > watch_->healed + kWindow) close();
    if (const auto* fault = std::get_if<fact::FaultInjected>(&event.fact)) {
      on_fault(event, *fault);
    } else if (const auto* ended = std::get_if<fact::FaultEnded>(&event.fact)) {
      if (cuts_.erase(ended->label) != 0 && cuts_.empty() && !watch_) open(event, world);
    } else if (const auto* lost = std::get_if<fact::LostLeadership>(&event.fact)) {
      if (watch_ && lost->group == kClusterGroup && event.source.node == watch_->leader) {
        tell(event, "stepped-down", "stepped down from term " + std::to_string(lost->term.value));
      }
    } else if (const auto* won = std::get_if<fact::BecameLeader>(&event.fact)) {
      if (watch_ && won->group == kClusterGroup && won->term > watch_->term) {
        tell(event, "replaced",
             "was replaced by " + to_name(event.source.node) + " in term " +
                 std::to_string(won->term.value));
      }
    }
    shadow_.absorb(event);
  }

  void after(const FactEvent& event, const World& world) override {
    if (!watch_) return;
    if (!is_any<fact::ProcessCrashed, fact::ProcessHalted, fact::MembersApplied>(event.fact))
      return;
    const ShadowNode& leader = world.node(watch_->leader);
    if (!leader.up || !leader.member || !majority_is_up(world)) {
      give_up("the leader left, or lost its majority, within " + to_text(kWindow) + " of the heal");
    }
  }

  void at_end(const World& /*world*/, MonotonicTime /*at*/, std::uint64_t /*event*/) override {
    if (watch_) close();
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override { return lacked_; }

 private:
  struct Watch {
    NodeId leader;
    Term term;
    MonotonicTime led_since{};
    MonotonicTime healed{};
  };

  static bool majority_is_up(const World& world) {
    const auto& members = world.members();
    const auto up = algo::count_if(members, [&](const auto& m) { return world.node(m.node).up; });
    return static_cast<std::size_t>(up) * 2 > members.size();
  }

  void on_fault(const FactEvent& event, const fact::FaultInjected& fault) {
    if (fault.traits.ended_by_heal && !fault.nodes.empty()) cuts_.insert(fault.label);
    if (!fault.traits.heals && !fault.traits.starts) {
      // Whatever else is injected may cost the leader its quorum.
      give_up("another fault followed within " + to_text(kWindow) + " of the heal");
      last_fault_ = event.at;
    }
  }

  // The leader in the highest term counts as that of a majority when a majority elected it since
  // the last fault, or when no fault came for so long that it would have stepped down.
  void open(const FactEvent& event, const World& world) {
    const NodeId leader = world.leader();
    const ShadowServer* server = shadow_.find(kClusterGroup, leader);
    if (leader.is_none() || !world.node(leader).member || server == nullptr || !server->leads) {
      lacked_ = "no member led when the network healed";
      return;
    }
    if (!majority_is_up(world)) {
      lacked_ = "no majority of the members was up when the network healed";
      return;
    }
    const bool elected_since = last_fault_ && server->leads_since > *last_fault_;
    const MonotonicTime undisturbed_since =
        std::max(server->leads_since, last_fault_.value_or(MonotonicTime{}));
    if (!elected_since && event.at - undisturbed_since < kStanding) {
      lacked_ =
          "when the network healed, the leader had neither been elected since the last fault "
          "nor led for " +
          to_text(kStanding) + " after it";
      return;
    }
    watch_ = Watch{leader, server->leads_term, server->leads_since, event.at};
  }

  void give_up(std::string why) {
    if (watch_) lacked_ = std::move(why);
    watch_.reset();
  }

  void close() {
    count_judgement();
    watch_.reset();
  }

  void tell(const FactEvent& event, const char* code, const std::string& how) {
    const Watch watch = *watch_;
    close();
    if (!is_new(watch.leader, {})) return;
    Evidence evidence;
    evidence
        .add_event(watch.led_since, watch.leader,
                   "becomes leader of term " + std::to_string(watch.term.value))
        .add_event(watch.healed, "network", "the network heals")
        .add_event(event.at, watch.leader, how);
    report(event,
           {.node = watch.leader,
            .says = to_name(watch.leader) + " led a majority when the network healed at " +
                    to_seconds_text(watch.healed) + ", and " + how + " at " +
                    to_seconds_text(event.at) +
                    ", although it had neither crashed nor lost its quorum",
            .evidence = evidence.in_group(kClusterGroup).lines(),
            .code = code,
            .fields = Details().add("term", watch.term.value).add("healed", watch.healed).take()});
  }

  RaftShadow shadow_;
  TreeSet<std::string> cuts_;  // the labels of those in force
  std::optional<Watch> watch_;
  std::optional<MonotonicTime> last_fault_;
  std::string lacked_ = "no step healed the network";  // of the last heal, if there was one
};

[[maybe_unused]] const bool registered = register_invariant<RaftStableLeader>(
    "raft-stable-leader", "a minority that was cut off does not depose the leader when it returns",
    "Checked for 10 s after the last cut link is restored, provided that at that moment the leader "
    "of the highest "
    "term is a member, a majority of the members is up, and the leader either was elected after "
    "the last fault or has led for 5 s since it. The leader must not step down or be replaced. The "
    "check ends early if the leader crashes or is removed, if a majority is no longer up, or if "
    "any fault other than a restart is injected. See the Raft dissertation, sections 4.2.3 and "
    "9.6.",
    {.example = "timeline:\n"
                "  - { at: 2s, isolate: follower, for: 10s }\n"
                "check: [raft-stable-leader]",
     .blind_spot = "the groups of partitions, or changes of leader while links are cut, or more "
                   "than 10 s after they are restored"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::raft_stable_leader
