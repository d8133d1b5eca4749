#include "sim/system/reads/replica_reader.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/diagnosis_kinds.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/reads/comparison.hpp"
#include "sim/system/reads/agreement_wait.hpp"

namespace rejoin::sim {

ReplicaReader::ReplicaReader(const RunPorts& run, std::unique_ptr<CopySource> source)
    : run_(run), schedule_(run.view.schedule), source_(std::move(source)), guard_(*source_) {
  source_->set_witness([this](const CopyReads& reads) { witness(reads); });
  select_checks([](const std::string& /*invariant*/) { return true; });
}

void ReplicaReader::select_checks(const std::function<bool(const std::string&)>& is_served) {
  checks_loss_ = checks_agreement_ = false;
  for (const std::string& name : schedule_.check) {
    const InvariantTraits& traits = Invariants::find(name)->traits;
    if (traits.reads_replicas && schedule_.limits.promises && is_served(name))
      (traits.finds_lost_writes ? checks_loss_ : checks_agreement_) = true;
  }
}

void ReplicaReader::on_injected(const Step& step, const std::string& /*says*/,
                                const Injection& injection) {
  if (traits_of(step).drains) guard_.on_leave(injection);
}

void ReplicaReader::witness(const CopyReads& reads) {
  for (const CopyRead& each : reads) {
    // A current value that may have come from another node is no evidence of where a write is.
    const bool may_be_borrowed = !each.is_alone && is_answered_read(each.read) &&
                                 write_missed_by(each.read, source_->world()) == nullptr;
    if (!may_be_borrowed) run_.observers.notify(&RunObserver::on_direct_read, each);
  }
}

void ReplicaReader::watch_convergence(RecoveryCost& cost) {
  CHECK_THAT(!watch_);
  watch_.emplace(*source_, cost, [this] { return run_.awaits_end_of_fault(); });
}

void ReplicaReader::report_copies() const {
  if (!checks_replicas()) return;
  run_.report(run_.now(), {},
              fact::ReplicasRead{reads_.by_key.size(), std::make_shared<ReplicaReads>(reads_)});
}

bool ReplicaReader::may_converge() const {
  return !run_.kernel.has_pending_start();
}

void ReplicaReader::find_owners(std::vector<Key> keys, const std::function<void()>& done) {
  if (keys.empty()) return done();
  const Key key = keys.back();
  keys.pop_back();
  source_->ask_for_owners(key, source_->replicas(),
                          [this, key, keys, done](const CopyReads& reads) {
                            std::ptrdiff_t most = 0;
                            owners_[key].clear();
                            for (const CopyRead& each : reads) {
                              const auto votes = algo::count(reads, each.owners, &CopyRead::owners);
                              if (!each.owners || votes <= most) continue;
                              most = votes;
                              owners_[key] = *each.owners;
                            }
                            find_owners(keys, done);
                          });
}

void ReplicaReader::read_copies(CopyProbe& probe, const std::function<void()>& done) {
  const auto take = [&probe, done](const CopyReads& reads) {
    // A late answer says nothing about the instant of the probe.
    constexpr Duration kLate = 100ms;
    probe.copies.clear();
    for (const CopyRead& each : reads) {
      const bool is_late = each.read.returned > probe.at + kLate;
      probe.copies.push_back({each.read.via,
                              is_late ? CopyAnswer{CopyAnswer::Kind::no_answer} : answer_of(each),
                              probe.at, probe.at});
    }
    done();
  };
  source_->after(std::max<Duration>(probe.at - source_->now(), 0ns), [this, &probe, take] {
    source_->read_key(probe.key, source_->replicas(), take, CopySource::Lists::of_all);
  });
}

void ReplicaReader::converge(const std::function<void(bool)>& done) {
  // Without a check of replicas, followers may refuse all reads, and the history shows any loss.
  const auto is_reached = [this](const KeyState& state) {
    if (state.is_settled || checks_replicas() || schedule_.cluster.copies != 0)
      return state.is_settled;
    return !state.answers.empty() && algo::all_of(state.answers, [&state](const Operation* each) {
      return each->value == state.answers.front()->value;
    });
  };
  ConvergenceGoal goal{is_reached, [this] { return may_converge(); }, is_recovering_};
  // The checks have seen the first reads of the recovery phase, and have ended before the probes
  // that followed. Only the count of lost writes needs the keys of those.
  if (has_final_reads_ && !reads_.waited && !needs_cut()) {
    goal.known = reads_.by_key;
    algo::erase_if(goal.known, [this](const auto& each) {
      const KeyHistory& history = *source_->world().history_of(each.first);
      return each.second.empty() ||
             history.writes.back().invoked >= each.second.front().read.invoked;
    });
  }
  has_final_reads_ = is_recovering_;
  read_replicas(*source_, std::move(goal), [this, done](const ReplicaReads& reads) {
    reads_ = reads;
    complete(reads_.census);
    if (reads.waited && !is_recovering_) note_undecided_wait();
    if (!reads.waited && reads.census.down.empty() && checks_replicas()) guard_.on_agreement();
    done(is_violated());
  });
}

// Later writes may hide what these reads could not decide.
void ReplicaReader::note_undecided_wait() {
  if (is_violated()) return;
  if (!first_timeout_) first_timeout_ = source_->now();
  if (!undecided_wait_.empty() || !reads_.census.down.empty() || reads_.census.has_faults) return;
  const World& world = source_->world();
  std::string why = checks_agreement_ ? obstacle_to_comparing(reads_, world) : "";
  for (const auto& [key, reads] : reads_.by_key) {
    if (!why.empty() || !checks_loss_ || world.history_of(key)->acknowledged.empty()) continue;
    why = obstacle_to_finding(key, state_of_key(key, reads, reads_.census, world), reads_.census);
  }
  if (why.empty()) return;
  undecided_wait_ = "the replicas could not be checked at " + to_seconds_text(source_->now()) +
                    " (limits.settle), because " + why;
}

bool ReplicaReader::is_violated() const {
  if (!reads_.census.down.empty() || reads_.census.has_faults) return false;
  return algo::any_of(reads_.by_key, [this](const auto& each) {
    const KeyState state = state_of_key(each.first, each.second, reads_.census, source_->world());
    return (checks_agreement_ && state.diverges()) ||
           (checks_loss_ && state.fate.state == WriteFate::State::lost);
  });
}

void ReplicaReader::add_warnings(RunRecord& record, bool is_complete) const {
  if (is_complete && checks_replicas()) warn_of_weak_checks(record);
  if (!undecided_wait_.empty()) {
    record.warn({"wait-undecided", undecided_wait_});
  } else if (first_timeout_) {
    record.warn({"not-converged", "the replicas had not converged at " +
                                      to_seconds_text(*first_timeout_) +
                                      " (limits.settle), and the timeline went on"});
  }
}

void ReplicaReader::warn_of_weak_checks(RunRecord& record) const {
  const World& world = source_->world();
  const ReplicaReads& copies = reads_.cut_off ? *reads_.cut_off : reads_;
  if (!copies.census.knows_owners && checks_agreement_) {
    record.warn({"copies-only-counted",
                 "replicas-converge counted the copies of each key, which is weaker: only "
                 "`not-owner` or `owners` can show whether the right nodes have them"});
  }
  if (copies.census.copies != 0 && !copies.census.down.empty() && checks_agreement_) {
    record.warn(
        {"fewer-copies-required", "replicas-converge required fewer copies, because " +
                                      list_text(copies.census.down) +
                                      " had stopped without `leave` and may still own keys"});
  }
  if (copies.by_key.size() < world.keys().size()) {
    record.warn(
        {"keys-not-read", "direct reads cannot check the copies of counters and sets (" +
                              count_text(world.keys().size() - copies.by_key.size(), "key") + ')'});
  }
  for (const auto& [key, reads] : copies.by_key) {
    const CopyRead* const unread = state_of_key(key, reads, copies.census, world).undecided_by;
    if (unread == nullptr || !checks_agreement_) continue;
    const Diagnosis::Fields fields = {{"invariant", "replicas-converge"},
                                      {"node", to_name(unread->read.via)}};
    if (unread->is_cut_off) {
      record.warn({"copies-hidden", unread_text(*unread), fields});
    } else {
      record.warn({"replica-not-read", unread_text(*unread), fields});
    }
    // The diagnosis now stands for this gap, so that `expect.vacuous` can accept it by name.
    algo::erase_if(record.scope.undecided,
                   [unread](const auto& each) { return each.second.why == unread_text(*unread); });
    break;
  }
  if (const auto number = apparent_copies(copies, world)) {
    record.warn({"may-be-sharded",
                 "every node counts as a replica of every key; if the system is sharded, set "
                 "`cluster.replication`, and `not-owner` or `owners` in `cluster.system`",
                 {{"copies", std::to_string(*number)}}});
  }
}

}  // namespace rejoin::sim
