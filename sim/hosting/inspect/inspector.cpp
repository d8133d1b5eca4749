#include "sim/hosting/inspect/inspector.hpp"

#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

bool ends_at_first_failure(const Schedule& schedule) {
  return has_rounds(schedule) && schedule.expect.violates.empty();
}

Inspector::Inspector(const RunPorts& run, ClusterSlot& cluster)
    : ReplicaReader(run, std::make_unique<Prober>(run, cluster)),
      cluster_(cluster),
      prober_(static_cast<Prober&>(source())),
      claims_(run, schedule_.cluster.copies == 0 ||
                       schedule_.cluster.copies >= run.view.world.copies_wanted()) {
  if (const ReplicaReads* const copies = run.wishes.unread_copies) {
    unread_copies_ = *copies;
    select_checks([](const std::string& /*invariant*/) { return false; });
    return;
  }
  checks_claims_ = claims_repairs(schedule_.cluster);
  const ClusterOptions& options = schedule_.cluster;
  const auto is_guarded = [](const Step& step) {
    const auto* const inject = std::get_if<action::Inject>(&step.action);
    return inject != nullptr && inject->if_tolerated;
  };
  const bool may_ask_early = options.copies != 0 || claims_repairs(options) ||
                             has_rounds(schedule_) || options.system.sharding != Sharding{} ||
                             options.hides_spares || algo::any_of(schedule_.timeline, is_guarded);
  const bool can_read = run.view.world.system().is_checked_by_reads ||
                        (may_ask_early && !has_trait(options.system, &SystemSpec::is_program));
  select_checks([&](const std::string& name) {
    return can_read && (may_ask_early || algo::count(schedule_.expect.vacuous, name) == 0);
  });
  const bool has_direct_read = !options.system.requests.direct_read.empty();
  watches_returns_ = (may_ask_early || has_direct_read) && has_final_check();
  const auto covers_gains = [](const SystemOptions* system) {
    return system->sharding.repaired_covers == ClaimScope::gained_keys;
  };
  if (algo::any_of(systems_in(options), covers_gains)) gains_.emplace(prober_, claims_);
}

FactSet Inspector::interests() const {
  return fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
                  fact::FaultInjected, fact::Logged, fact::OperationReturned>() |
         (gains_ ? fact_set<fact::OperationInvoked, fact::FaultEnded>() : FactSet{});
}

void Inspector::tell_gain_watch(const FactSource& source, const Fact& fact) {
  if (const auto* const line = std::get_if<fact::Logged>(&fact)) {
    if (line->is<logged::Output>()) gains_->on_output(source.node);
    if (line->is<logged::ProcessRevived>()) gains_->on_stop(source.node);
  } else if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    gains_->on_invoked(invoked->operation);
  } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    gains_->on_returned(returned->operation);
  } else {
    if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) gains_->on_stop(source.node);
    gains_->on_disturbance();
  }
}

void Inspector::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (source.twin) return;
  if (gains_) tell_gain_watch(source, fact);
  if (is_any<fact::OperationInvoked, fact::FaultEnded>(fact)) return;
  if (const auto* const line = std::get_if<fact::Logged>(&fact))
    return returns_.on_line(source.node, *line);
  if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact))
    return claims_.observe(returned->operation);
  if (const auto* const injected = std::get_if<fact::FaultInjected>(&fact)) {
    if (!injected->traits.is_harmless) claims_.on_disturbance(at);
    for (const NodeId node : injected->nodes) {
      if (injected->traits.drains) prober_.on_leave(node);
    }
    return;
  }
  claims_.on_disturbance(at);
  if (source.node.is_none()) return;
  if (is_any<fact::DiskWiped, fact::ProcessHalted>(fact)) cluster_.leaving.erase(source.node);
  if (is_any<fact::DiskWiped>(fact)) return;
  if (!is_any<fact::ProcessStarted>(fact)) {
    last_stop_ = at;
    returns_.on_stop(source.node);
  } else if (watches_returns_) {
    returns_.on_start(source.node, at);
  }
}

void Inspector::on_recovery() {
  ReplicaReader::on_recovery();
  if (!checks_agreement() || std::exchange(watches_returns_, true)) return;
  for (const NodeId node : prober_.replicas())
    returns_.on_start(node, prober_.world().node(node).started);
}

void Inspector::witness(const CopyReads& reads) {
  if (guard().is_node_leaving()) claims_.on_disturbance(prober_.now());
  const bool has_driver = prober_.asks_driver();
  for (const CopyRead& each : reads) {
    const bool is_relied_on = is_answered_read(each.read) && !each.disowns &&
                              (watch() != nullptr || claims_.has_claim(each.read.via));
    has_doubtful_read_ = has_doubtful_read_ || (is_relied_on && (has_driver || !each.is_alone));
    has_shared_read_ = has_shared_read_ || (is_answered_read(each.read) && !each.is_alone);
    claims_.observe(each);
    if (gains_) gains_->observe(each);
  }
  ReplicaReader::witness(reads);
  if (prober_.shows_owners()) claims_.on_owners_known();
  if (checks_claims_ && claims_.has_false_claim() && ends_at_first_failure(schedule_))
    run_.loop.abort();
}

bool Inspector::may_converge() const {
  // The others move data only once they have noticed that a node stays down.
  const Duration notice = schedule_.cluster.system.sharding.notices_after.value_or(0ns);
  if (!prober_.census().down.empty() && prober_.now() < last_stop_ + notice * 3 / 2) return false;
  return !returns_.is_pending() && ReplicaReader::may_converge() &&
         prober_.starting_replicas().empty();
}

void Inspector::converge(const std::function<void(bool)>& done) {
  if (unread_copies_) return prober_.after(schedule_.limits.settle, [done] { done(false); });
  if (is_recovering() && !final_reads_began_) final_reads_began_ = prober_.now();
  ReplicaReader::converge(done);
}

void Inspector::complete(ReplicaCensus& census) const {
  census.unrepaired = returns_.unrepaired();
  census.unready = prober_.starting_replicas();
}

void Inspector::examine_reads(const std::function<void()>& done) {
  // The nodes may now be cut off from each other, and the keys that they gain then do not count.
  if (gains_) gains_->end();
  const bool has_peers = nodes_that(schedule_.cluster, &Role::holds_data).size() > 1;
  if (!has_peers || (!checks_agreement() && !has_doubtful_read_)) return done();
  // A wrong answer is wrong wherever it came from.
  const bool diverges = algo::any_of(reads_.by_key, [this](const auto& each) {
    return state_of_key(each.first, each.second, reads_.census, prober_.world()).diverges();
  });
  const bool needs_copies = checks_agreement() && !diverges;
  if (!needs_copies && !has_doubtful_read_) return done();
  own_copies_.examine(reads_, has_doubtful_read_ || has_shared_read_, [this, needs_copies, done] {
    reads_.hides_copies = needs_copies && own_copies_.hides_copies();
    done();
  });
}

void Inspector::read_cut_off(const std::function<void()>& done) {
  if (unread_copies_)
    return prober_.after(schedule_.limits.settle, [this, done] { read_unread_copies(done); });
  if (!reads_.hides_copies) return own_copies_.cut_off(nullptr, done);
  const Duration rest =
      final_reads_began_.value_or(prober_.now()) + schedule_.limits.settle - prober_.now();
  if (rest <= 0ns) return cut_off(done);
  // Keys may move meanwhile, so the ordinary reads have to show their owners again.
  prober_.after(rest, [this, done] {
    converge([this, done](bool is_violated) { is_violated ? done() : cut_off(done); });
  });
}

void Inspector::cut_off(const std::function<void()>& done) {
  reads_.hides_copies = true;
  const auto copies = std::make_shared<ReplicaReads>(reads_);
  copies->waited = schedule_.limits.settle;
  own_copies_.cut_off(copies.get(), [this, copies, done] {
    for (const auto& [key, reads] : copies->by_key) {
      for (const CopyRead& each : reads) {
        if (each.is_cut_off) run_.observers.notify(&RunObserver::on_direct_read, each);
      }
    }
    reads_.cut_off = copies;
    done();
  });
}

std::optional<ReplicaReads> Inspector::repairable_copies() const {
  if (!checks_agreement() || (!reads_.cut_off && !own_copies_.is_forwarded())) return std::nullopt;
  return reads_.cut_off ? *reads_.cut_off : reads_;
}

// The first run has shown who owns each key.
void Inspector::read_unread_copies(const std::function<void()>& done) {
  algo::erase_if(unread_copies_->by_key, [this](const auto& each) {
    return prober_.world().history_of(each.first) == nullptr;
  });
  for (auto& [key, reads] : unread_copies_->by_key) {
    // The first run found enough copies without these nodes, so they cannot excuse a missing one.
    algo::erase_if(reads, [](const CopyRead& each) {
      return each.is_cut_off && !is_answered_read(each.read);
    });
    for (CopyRead& each : reads) each.is_alone = false;
  }
  own_copies_.read_cut_off(*unread_copies_, [this, done] {
    reads_ = *unread_copies_;
    done();
  });
}

void Inspector::warn_of_unread_copies(RunRecord& record) const {
  const World& world = prober_.world();
  for (const auto& [key, reads] : reads_.by_key) {
    const KeyState state = state_of_key(key, reads, reads_.census, world);
    // An old value on a node that may no longer own the key proves nothing.
    const bool lacks_copies =
        algo::count(state.defects, "too-few-copies", &KeyState::Defect::code) != 0 &&
        state.unread.empty();
    if (state.best == nullptr || (state.wrong.empty() && !lacks_copies)) continue;
    const std::string difference =
        state.wrong.empty() ? key + " has too few copies"
                            : to_name(state.wrong.front()->via) + " still returns " +
                                  returned_text(*state.wrong.front(), world) + " for " + key;
    return record.warn({"repaired-by-reads",
                        "the reads of this check may have repaired the copies: without them, " +
                            difference + " after limits.settle (`direct-read` would decide it)",
                        {{"invariant", "replicas-converge"}, {"key", key}}});
  }
}

void Inspector::add_warnings(RunRecord& record, bool is_complete) const {
  if (unread_copies_) return warn_of_unread_copies(record);
  ReplicaReader::add_warnings(record, is_complete);
  if (const std::string problem = prober_.problem_of_owners(); !problem.empty())
    record.scope.undecided["owners"] = {"owners-unanswered",
                                        "no node ever listed owners (" + problem + ')'};
  if (checks_claims_) warn_of_unchecked_claims(record);
  if (schedule_.cluster.copies != 0 && !has_final_check()) {
    record.warn({"copies-not-checked",
                 "`cluster.replication` is not checked; add replicas-converge to `check`"});
  }
  returns_.add_warnings(record, is_complete);
}

void Inspector::warn_of_unchecked_claims(RunRecord& record) const {
  if (claims_.has_false_claim()) return;
  const std::string invariant = "no-stale-read-after-repair";
  if (!claims_.knows_owners() && record.unjudged.contains(invariant))
    record.unjudged[invariant] =
        "only `not-owner` or `owners` can show which keys a node must have";
  const Diagnosis::Fields fields = {{"invariant", invariant}};
  if (!claims_.knows_owners() && claims_.has_stale_answer()) {
    record.warn(
        {"claims-not-checked",
         "`repaired` needs `not-owner` or `owners`, which show the keys that a node must have",
         fields});
  } else if (returns_.has_claim() && has_trusted_forwarded_reads()) {
    record.warn(
        {"claims-not-checked",
         "the nodes forward reads, and `repaired` needs a `direct-read` that a node answers alone",
         fields});
  }
  if (claims_.skipped() != 0) {
    record.warn({"claims-partly-checked", count_text(claims_.skipped(), "stale read") +
                                              " after a claim did not count, because a fault may "
                                              "have moved the key to that node since"});
  }
}

}  // namespace rejoin::sim
