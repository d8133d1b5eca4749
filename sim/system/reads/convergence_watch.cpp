#include "sim/system/reads/convergence_watch.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/system/reads/agreement_wait.hpp"

namespace rejoin::sim {

ConvergenceWatch::ConvergenceWatch(CopySource& source, RecoveryCost& cost,
                                   std::function<bool()> is_fault_timed)
    : source_(source), cost_(cost), is_fault_timed_(std::move(is_fault_timed)) {
  cost.set_listener([this] { on_fault(); });
}

void ConvergenceWatch::on_fault() {
  // The end of a background fault in the recovery phase counts only if it changes the copies.
  if (state_ == State::converged && cost_.last_fault() == fault_) return;
  fault_ = cost_.last_fault();
  was_behind_ = false;
  owners_.clear();
  begin_pass();
}

void ConvergenceWatch::begin_pass() {
  state_ = State::waiting;
  in_a_row_ = 0;
  ++pass_;
  after(0ns);
}

void ConvergenceWatch::finish() {
  if (!is_waiting() || std::exchange(is_last_pass_, true)) return;
  begin_pass();
}

void ConvergenceWatch::after(Duration delay) {
  source_.after(delay, [this, pass = pass_] {
    if (pass == pass_) read_next();
  });
}

void ConvergenceWatch::read_next() {
  if (in_a_row_ == 0 && keys_.size() != source_.world().keys().size())
    keys_ = keys_to_read(source_.world());
  if (keys_.empty() && is_last_pass_) {
    state_ = State::finished;
    unread_ = "no key was written";
    return;
  }
  if (keys_.empty() || (!is_last_pass_ && is_fault_timed_())) return after(250ms);
  source_.read_key(keys_[next_ % keys_.size()], source_.replicas(),
                   [this, pass = pass_](const CopyReads& reads) {
                     if (pass == pass_) on_read(reads);
                   });
}

ConvergenceWatch::Result ConvergenceWatch::assess(const Key& key, const CopyReads& reads) const {
  const World& world = source_.world();
  const ReplicaCensus census = source_.census();
  const KeyState state = state_of_key(key, reads, census, world);
  const bool have_all_answered =
      !state.answers.empty() && algo::all_of(state.unread, &CopyRead::disowns);
  if (world.history_of(key)->writes.back().invoked >= fault_) {
    const bool is_behind = algo::any_of(state.answers, [&](const Operation* each) {
      return world.missed_write(key, each->observed, fault_) != nullptr;
    });
    // While a write is under way, the owners have to differ.
    const auto& last = world.history_of(key)->writes.back();
    if (is_behind) return Result::behind;
    if (!last.returned || *last.returned > source_.now() - 1s)
      return have_all_answered ? Result::settled : Result::unknown;
  }
  if (state.diverges() || (state.best == nullptr && !state.answers.empty())) return Result::behind;
  return have_all_answered ? Result::settled : Result::unknown;
}

bool ConvergenceWatch::have_owners_changed(const Key& key, const CopyReads& reads) {
  std::vector<NodeId> owners;
  for (const CopyRead& each : reads) {
    if (!each.disowns) owners.push_back(each.read.via);
  }
  const auto [known, is_new] = owners_.try_emplace(key, owners);
  return !is_new && std::exchange(known->second, owners) != owners;
}

void ConvergenceWatch::on_read(const CopyReads& reads) {
  const Key& key = keys_[next_ % keys_.size()];
  const Result result = assess(key, reads);
  if (is_last_pass_) return on_last_read(result, reads);
  if (result != Result::settled) {
    state_ = State::waiting;
    in_a_row_ = 0;
    was_behind_ = true;
    return after(std::clamp<Duration>((source_.now() - fault_) / 50, 10ms, 250ms));
  }
  if (have_owners_changed(key, reads) && state_ == State::converged) {
    was_behind_ = true;
    return begin_pass();
  }
  if (std::exchange(was_behind_, false)) cost_.on_repair();
  ++next_;
  if (state_ == State::waiting && ++in_a_row_ < keys_.size()) return read_next();
  state_ = State::converged;
  after(500ms);
}

void ConvergenceWatch::on_last_read(Result result, const CopyReads& reads) {
  constexpr std::int64_t kTimeoutsMax = 3;
  if (result == Result::behind) {
    ++unrepaired_;
    const KeyHistory& history = *source_.world().history_of(keys_[next_ % keys_.size()]);
    undeleted_ += history.writes.back().kind == OperationKind::remove ? 1 : 0;
  }
  for (const CopyRead& each : reads) {
    if (each.disowns || is_answered_read(each.read)) continue;
    if (unread_.empty()) unread_ = unread_text(each);
    timeouts_ += each.read.result == ResultKind::none ? 1 : 0;
  }
  if (result == Result::unknown && unread_.empty()) unread_ = "no node answered as an owner";
  ++next_;
  if (++in_a_row_ < keys_.size() && timeouts_ < kTimeoutsMax) return read_next();
  state_ = unrepaired_ == 0 && unread_.empty() ? State::converged : State::finished;
  if (state_ == State::converged && was_behind_) cost_.on_repair();
}

void ConvergenceWatch::add_to(RunRecord& record, bool are_reads_forwarded) const {
  std::string why;
  if (state_ == State::no_fault) {
    why = "the run has no fault to recover from";
  } else if (are_reads_forwarded) {
    why = "the nodes forward `direct-read`, so it does not show their own copies";
  } else if (!source_.census().knows_owners) {
    why = "without `not-owner` or `owners`, no read shows which nodes need a key";
  } else if (state_ == State::waiting) {
    why = "the run ended before direct reads agreed";
  } else if (state_ == State::finished && unrepaired_ == 0) {
    why = unread_;
  }
  if (!why.empty()) {
    record.cost_details.unmeasured[kConvergedAfter] = std::move(why);
    return;
  }
  record.metrics[kConvergedAfter] =
      state_ == State::converged ? std::optional(cost_.time().count()) : std::nullopt;
  record.cost_details.unrepaired_keys = unrepaired_;
  record.cost_details.undeleted_keys = undeleted_;
}

}  // namespace rejoin::sim
