#include "sim/run/recovery/final_reads.hpp"

#include <algorithm>
#include <deque>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

namespace final_reads {
namespace {

TreeSet<std::string> retried_steps(const Schedule& schedule) {
  const bool is_checked = algo::any_of(schedule.check, [](const std::string& name) {
    return Invariants::find(name)->traits.needs_final_reads;
  });
  TreeSet<std::string> out;
  if (!is_checked && (capabilities_of(schedule).reports_internals || !schedule.limits.promises))
    return out;
  for (const Step& step : schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (is_checked || (operate != nullptr && operate->kind == OperationKind::read)) {
      if (is_checked || !operate->expect) out.insert(step.label);
    } else if (operate != nullptr || std::holds_alternative<action::Workload>(step.action)) {
      out.clear();
    }
  }
  return out;
}

action::Operate repetition_of(const Operation& read, Duration pause) {
  action::Operate out{};
  out.kind = OperationKind::read;
  out.keys = {read.key};
  out.level = read.level;
  out.via = read.via;
  out.direct = read.direct;
  out.client = read.id.client;
  out.every = pause;
  return out;
}

}  // namespace
}  // namespace final_reads

bool FinalReads::are_retried(const Schedule& schedule) {
  return !final_reads::retried_steps(schedule).empty();
}

FinalReads::FinalReads(const Schedule& schedule, const Kernel& kernel, Timeline& timeline)
    : schedule_(schedule),
      kernel_(kernel),
      timeline_(timeline),
      steps_(final_reads::retried_steps(schedule)) {}

bool FinalReads::takes(const Fact& fact) {
  const Operation* operation = nullptr;
  if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    operation = &invoked->operation;
    if (operation->label == kLabel) invoked_ = *operation;
  } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    operation = &returned->operation;
    on_ended(*operation);
  } else if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    operation = &abandoned->operation;
    on_ended(*operation);
  }
  return operation != nullptr && operation->label == kLabel;
}

void FinalReads::on_ended(const Operation& operation) {
  if (operation.label == kLabel) {
    ended_ = operation;
    is_open_ = false;
  } else if (operation.kind == OperationKind::read) {
    Operation& last = last_[operation.key];
    if (operation.invoked >= last.invoked) last = operation;
  }
}

bool FinalReads::retry(const Advance& advance, const Answered& answered) {
  // A round ends after so many timeouts, or a dead system would cost one for each of many keys.
  constexpr int kTimeoutsMax = 3;
  std::deque<Operation> open;
  for (const auto& [key, read] : last_) {
    if (!is_answered_read(read) && steps_.contains(read.label)) open.push_back(read);
  }
  const MonotonicTime deadline = kernel_.now() + schedule_.limits.settle;
  for (Duration interval{}; !open.empty() && !has_given_up_;) {
    Duration pause = std::clamp<Duration>(deadline - kernel_.now(), 0ns, interval);
    const bool is_late = kernel_.now() + pause >= deadline;
    const std::size_t before = open.size();
    int timeouts = 0;
    for (std::size_t left = before; left != 0 && timeouts < kTimeoutsMax; --left) {
      const Operation read = std::move(open.front());
      open.pop_front();
      is_open_ = true;
      // A client that is paused for good never ends its read.
      const MonotonicTime due = kernel_.now() + pause + schedule_.limits.patience;
      timeline_.submit_extra(kLabel, final_reads::repetition_of(read, std::exchange(pause, {})));
      while (is_open_) {
        has_given_up_ = kernel_.next_event_at() > due;
        if (has_given_up_) return true;
        if (!advance()) return false;
      }
      is_answered_read(ended_) ? answered(invoked_, ended_) : open.push_back(read);
      timeouts += ended_.result == ResultKind::none ? 1 : 0;
    }
    const bool has_progressed = open.size() < before;
    has_given_up_ = is_late && !has_progressed;
    interval = has_progressed ? 0ns : std::max<Duration>(2 * interval, 250ms);
  }
  return true;
}

}  // namespace rejoin::sim
