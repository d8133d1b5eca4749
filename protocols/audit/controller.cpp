// The rules by which the controller changes the leadership of a partition. See primary.hpp.

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "protocols/audit/primary.hpp"

namespace rejoin::replication::primary {

namespace {

struct DecisionAudit {
  NodeBus& bus;
  const Leadership& before;
  const Situation& in;
  const Leadership& next;
  const Settings& settings = in.settings;
  bool is_promotion = in.change != nullptr && in.change->is_promotion();
  // The in-sync set that the decision starts from.
  const Holders& named =
      in.change != nullptr && !is_promotion ? in.change->in_sync : before.in_sync;
  bool has_eligible = settings.eligible && settings.acks == Acks::in_sync;

  void expect(bool holds, const char* claim) const {
    bus.audit(holds, claim, AUDIT_VALUES(before, next));
  }

  static bool has(const Holders& holders, NodeId node) {
    return find_holder(holders, node) != nullptr;
  }

  [[nodiscard]] bool is_running(const Holder& holder) const {
    return in.live.contains(holder.node) && in.registered.at(holder.node) == holder;
  }

  // Whether the node's latest process still has all that this one had.
  [[nodiscard]] bool is_intact(const Holder* holder) const {
    if (holder == nullptr || !in.registered.contains(holder->node)) return holder != nullptr;
    const Holder& now = in.registered.at(holder->node);
    const bool survives_restart =
        settings.acks == Acks::majority || (settings.durable_log && !settings.syncs_late);
    return now.disk == holder->disk && (now.boot == holder->boot || survives_restart);
  }

  [[nodiscard]] bool is_complete(NodeId node) const {
    return is_intact(find_holder(named, node)) ||
           (has_eligible && (is_intact(find_holder(before.in_sync, node)) ||
                             is_intact(find_holder(before.eligible, node))));
  }

  void check_sets() const {
    expect(next.eligible.empty() || next.in_sync.size() < settings.min_in_sync,
           "replicas are eligible only while the watermark stands still");
    for (const Holder& each : next.eligible)
      expect(is_complete(each.node), "a replica that may have lost data is not eligible");
    for (const Holder& each : next.in_sync) {
      if (each.node == next.last || (next.in_sync.size() == 1 && !has_eligible)) continue;
      expect(is_intact(find_holder(named, each.node)),
             "a replica that may have lost data is not in sync");
      expect(
          in.live.contains(each.node) || settings.acks == Acks::majority || settings.goes_by_size(),
          "a replica that is down leaves the in-sync set");
    }
    if (next.epoch == before.epoch || is_intact(find_holder(named, next.last))) {
      for (const Holder& each : named) {
        expect(has(next.in_sync, each.node) || !is_intact(&each) ||
                   (!in.live.contains(each.node) && settings.acks != Acks::majority),
               "a healthy replica stays in the in-sync set");
      }
    }
    if (!has_eligible || settings.unclean || is_promotion || settings.failover == Failover::none ||
        next.in_sync.size() >= settings.min_in_sync)
      return;
    // KIP-966: the watermark stands still now, so these replicas stay complete.
    for (const Holder& each : before.in_sync) {
      expect(!is_intact(&each) || has(next.in_sync, each.node) || has(next.eligible, each.node),
             "a replica stays eligible if too few remain in sync");
    }
  }

  void check_primary() const {
    expect(next.primary == before.primary || next.epoch > before.epoch,
           "another process leads only in a new epoch");
    const NodeId primary = next.primary.node;
    expect(primary.is_none() || is_running(next.primary), "the primary is a live process");
    if (in.change != nullptr && !in.change->successor.is_none()) return;
    if (is_running(before.primary))
      return expect(next.epoch == before.epoch, "a live primary keeps its epoch");
    if (settings.failover == Failover::none)
      return expect(primary.is_none() || primary == before.last,
                    "`failover: none` waits for the last primary");
    if (settings.resume && !primary.is_none() && primary == before.primary.node) return;
    const auto can_lead = [this](NodeId owner) {
      return in.live.contains(owner) && is_complete(owner);
    };
    if (primary.is_none()) {
      const auto is_candidate = [&](NodeId owner) {
        return can_lead(owner) && has(next.in_sync.empty() ? next.eligible : next.in_sync, owner);
      };
      return expect(
          settings.failover != Failover::in_sync || algo::none_of(in.owners, is_candidate),
          "a live owner that has all committed entries takes over");
    }
    if (settings.failover == Failover::longest_log) check_ballots(primary);
    if (is_complete(primary) || settings.elects_any_replica()) return;
    const auto is_left = [this](const Holder& each) { return is_complete(each.node); };
    const bool is_any_left = has_eligible && (algo::any_of(before.in_sync, is_left) ||
                                              algo::any_of(before.eligible, is_left));
    expect(
        algo::none_of(in.owners, can_lead) &&
            (settings.unclean || (!is_any_left && (primary == before.last || has(named, primary)))),
        "an election is unclean only as a last resort");
  }

  void check_ballots(NodeId winner) const {
    const auto ballot_of = [this](NodeId node) -> std::optional<EpochOffset> {
      const auto at = in.ballots.find(node);
      if (at == in.ballots.end() || at->second.epoch != before.epoch ||
          !is_running(at->second.holder))
        return std::nullopt;
      return at->second.end;
    };
    std::size_t cast = 0;
    for (const Holder& each : next.in_sync) {
      cast += ballot_of(each.node) ? 1U : 0U;
      expect(ballot_of(each.node) <= ballot_of(winner) || contains(in.leaving, each.node) ||
                 !contains(in.owners, each.node),
             "the longest log wins an election");
    }
    expect(ballot_of(winner) && (settings.acks != Acks::majority || 2 * cast > next.in_sync.size()),
           "an election counts enough ballots of its own epoch");
  }
};

}  // namespace

void audit_decision(NodeBus& bus, const Versioned& before, const Situation& in,
                    const Leadership& next) {
  bus.audit(in.change == nullptr || in.change->version == before.version,
            "a change applies only to the version that it names",
            AUDIT_VALUES(*in.change, before.version));
  if (before.state.epoch.is_none()) return;
  const DecisionAudit decision{bus, before.state, in, next};
  decision.check_sets();
  decision.check_primary();
}

}  // namespace rejoin::replication::primary
