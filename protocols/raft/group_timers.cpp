// The part of Raft that finds the groups whose deadlines have passed, without visiting the others.
#include <algorithm>
#include <utility>

#include "protocols/raft/raft.hpp"

namespace rejoin::raft {

void Raft::mark_timer(GroupId id, Group& group) {
  if (group.timer.rank != 0 && !std::exchange(group.timer.is_changed, true))
    changed_timers_.push_back(id);
}

// Most messages move a deadline, so the set is updated only when the timer fires.
void Raft::list_deadlines() {
  for (const GroupId id : changed_timers_) {
    Group& each = group(id);
    const MonotonicTime deadline = each.core ? each.core->deadline() : kForever;
    each.timer.is_changed = false;
    if (deadline == kForever) each.timer.rank = 0;
    if (deadline == each.timer.listed) continue;
    // The entry is used again, so that an idle cluster allocates nothing.
    auto entry = deadlines_.extract({std::exchange(each.timer.listed, deadline), id});
    if (deadline == kForever) continue;
    if (entry.empty()) {
      deadlines_.emplace(deadline, id);
    } else {
      entry.value().first = deadline;
      deadlines_.insert(std::move(entry));
    }
  }
  changed_timers_.clear();
}

void Raft::expire_groups() {
  list_deadlines();
  for (const auto& [deadline, id] : deadlines_) {
    if (deadline > env_.now()) break;
    expired_.emplace_back(group(id).timer.rank, id);
  }
  // Ranks differ: no ties.
  std::sort(expired_.begin(), expired_.end());
  for (const auto& [rank, id] : expired_) {
    Group& each = group(id);
    mark_timer(id, each);
    if (!each.core || each.core->deadline() > env_.now()) continue;
    bus_.gives_reasons() ? time_out_with_reason(*each.core) : each.core->on_timer(env_.now());
    if (each.core->role() == Role::pre_candidate) bus_.publish(fact::PreVoteStarted{id});
    drain(id, each);
  }
  expired_.clear();
  list_deadlines();
  if (!deadlines_.empty()) due_ = std::min(due_, deadlines_.begin()->first);
}

}  // namespace rejoin::raft
