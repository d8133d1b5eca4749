#include "protocols/replication/primary/leadership.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/mutant.hpp"
#include "model/records/node_list.hpp"

namespace rejoin::replication::primary {

const Holder* find_holder(const Holders& holders, NodeId node) {
  const auto at = algo::find(holders, node, &Holder::node);
  return at == holders.end() ? nullptr : &*at;
}

namespace {

class Decision {
 public:
  Decision(const Leadership& before, const Situation& situation)
      : in_(situation), settings_(situation.settings), before_(before), next_(before) {}

  Leadership take() {
    if (before_.epoch.is_none()) {
      found();
      return next_;
    }
    if (in_.change != nullptr && in_.change->is_promotion()) {
      const Holders live = live_owners();
      if (const Holder* const chosen = find_holder(live, in_.change->successor)) {
        follow_restarts_and_failures();
        appoint_any(*chosen);
        return next_;
      }
    } else if (in_.change != nullptr) {
      next_.in_sync = in_.change->in_sync;
      if (MUTANT("primary-stale-in-sync-request")) {
        for (Holder& each : next_.in_sync) {
          if (find_holder(before_.in_sync, each.node) == nullptr) each = latest(each);
        }
      }
      const Holder* const successor = find_holder(next_.in_sync, in_.change->successor);
      if (successor != nullptr) appoint(*successor);
    }
    const Holder primary = next_.primary;
    const bool is_live = in_.live.contains(primary.node);
    const bool has_restarted = is_live && latest(primary) != primary;
    const bool resumes =
        settings_.resume && (settings_.resume_empty || latest(primary).disk == primary.disk);
    if (has_restarted && resumes) appoint(latest(primary));
    follow_restarts_and_failures();
    if (!is_live || (has_restarted && !resumes)) elect();
    return next_;
  }

 private:
  [[nodiscard]] Holder latest(const Holder& holder) const {
    const auto at = in_.registered.find(holder.node);
    return at == in_.registered.end() ? holder : at->second;
  }
  [[nodiscard]] bool counts_votes() const { return settings_.acks == Acks::majority; }
  [[nodiscard]] bool keeps_eligible() const {
    return settings_.eligible && settings_.acks == Acks::in_sync &&
           !MUTANT("primary-last-replica-standing");
  }
  // A process that restarts cannot tell whether the page cache has survived.
  [[nodiscard]] bool may_have_lost_data(const Holder& holder) const {
    const Holder now = latest(holder);
    const bool is_unsynced = !counts_votes() && (settings_.syncs_late || !settings_.durable_log);
    return now.disk != holder.disk || (now.boot != holder.boot && is_unsynced);
  }
  [[nodiscard]] Holders live_owners() const {
    Holders out;
    for (const NodeId node : in_.owners) {
      if (in_.live.contains(node)) out.push_back(in_.registered.at(node));
    }
    return out;
  }

  void found() {
    const Holders live = live_owners();
    const std::size_t least = in_.is_patient   ? in_.owners.size()
                              : counts_votes() ? in_.owners.size() / 2 + 1
                                               : 1;
    if (live.empty() || live.size() < least) return;
    next_.in_sync = live;
    appoint(live.front());
  }

  void appoint(const Holder& holder) {
    next_.epoch = next_.epoch.next();
    next_.primary = holder;
    next_.last = holder.node;
    const auto is_it = [&holder](const Holder& each) { return each.node == holder.node; };
    algo::erase_if(next_.eligible, is_it);
    std::ranges::replace_if(next_.in_sync, is_it, holder);
    if (find_holder(next_.in_sync, holder.node) == nullptr) next_.in_sync = {holder};
    // KIP-966: the watermark can advance from now on, so the others may fall behind it.
    if (next_.in_sync.size() >= settings_.min_in_sync) next_.eligible.clear();
  }

  void follow_restarts_and_failures() {
    const Holders members = next_.in_sync;
    algo::erase_if(next_.in_sync, [this](const Holder& each) {
      const bool must_be_live = !counts_votes() && !settings_.goes_by_size();
      return may_have_lost_data(each) || (must_be_live && !in_.live.contains(each.node));
    });
    if (!keeps_eligible() && next_.in_sync.empty() && !members.empty()) {
      const Holder* const last = find_holder(members, next_.last);
      next_.in_sync = {last != nullptr ? *last : members.front()};
    }
    if (keeps_eligible()) {
      for (const Holder& each : before_.in_sync) next_.eligible.push_back(each);
      const bool is_enough = next_.in_sync.size() >= settings_.min_in_sync;
      algo::erase_if(next_.eligible, [&](const Holder& each) {
        return is_enough || may_have_lost_data(each) ||
               find_holder(next_.in_sync, each.node) != nullptr;
      });
    }
    for (Holder& each : next_.in_sync) each = latest(each);
    for (Holder& each : next_.eligible) each = latest(each);
  }

  // The live replicas that may lead, in order of preference.
  [[nodiscard]] Holders candidates() const {
    const bool is_last_live = in_.live.contains(next_.last);
    Holders last = is_last_live ? Holders{in_.registered.at(next_.last)} : Holders{};
    if (settings_.failover == Failover::none) return last;
    Holders out = live_owners();
    if (settings_.elects_any_replica()) return out.empty() ? last : out;
    const Holders& safe = next_.in_sync.empty() ? next_.eligible : next_.in_sync;
    algo::erase_if(out,
                   [&](const Holder& each) { return find_holder(safe, each.node) == nullptr; });
    // A former owner may be the only one with all entries. One that is leaving must not take
    // writes, because its removal may already be under way.
    for (const Holder& each : safe) {
      if (!counts_votes() && each.node != next_.last && contains(in_.leaving, each.node)) continue;
      if (in_.live.contains(each.node) && find_holder(out, each.node) == nullptr) {
        out.push_back(each);
      }
    }
    // The primary that has just restarted comes last.
    if (out.size() > 1 && out.front().node == next_.last) {
      std::rotate(out.begin(), out.begin() + 1, out.end());
    }
    if (out.empty() && safe.empty()) out = last;
    return out.empty() && settings_.unclean ? live_owners() : out;
  }

  // None while ballots are missing.
  [[nodiscard]] std::optional<Holder> longest_log(const Holders& among) const {
    const Ballot* best = nullptr;
    std::size_t cast = 0;
    for (const Holder& each : among) {
      const auto at = in_.ballots.find(each.node);
      if (at == in_.ballots.end() || at->second.holder != each) continue;
      if (at->second.epoch != next_.epoch) continue;
      ++cast;
      if (best == nullptr || best->end < at->second.end) best = &at->second;
    }
    const std::size_t needed = counts_votes() ? next_.in_sync.size() / 2 + 1 : among.size();
    return best != nullptr && cast >= needed ? std::optional(best->holder) : std::nullopt;
  }

  void elect() {
    const Holders among = candidates();
    const bool compares = settings_.failover == Failover::longest_log;
    if (!next_.primary.node.is_none() && (compares || among.empty())) {
      next_.epoch = next_.epoch.next();
      next_.primary = {};
      return;
    }
    if (among.empty()) return;
    const std::optional<Holder> winner = compares ? longest_log(among) : among.front();
    if (winner) appoint_any(*winner);
  }

  void appoint_any(const Holder& holder) {
    // An unclean election starts a history that the eligible replicas do not have.
    const bool is_known = find_holder(next_.in_sync, holder.node) != nullptr ||
                          find_holder(next_.eligible, holder.node) != nullptr;
    if (!is_known) next_.eligible.clear();
    appoint(holder);
  }

  const Situation& in_;
  const Settings& settings_;
  const Leadership& before_;
  Leadership next_;
};

}  // namespace

Leadership decide(const Leadership& before, const Situation& situation) {
  return Decision(before, situation).take();
}

}  // namespace rejoin::replication::primary
