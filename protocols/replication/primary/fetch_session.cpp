#include "protocols/replication/primary/fetch_session.hpp"

#include <algorithm>
#include <utility>

#include "model/hash.hpp"

namespace rejoin::replication::primary {

bool PollSender::prepare(LogFetch& fetch, MonotonicTime now, Duration interval) {
  const bool has_changed = fetch.positions != sent_;
  const bool is_idle = !has_changed && is_answered_ && prompt_ == Prompt::none &&
                       std::ranges::none_of(sent_, &Position::wants_answer);
  if (is_idle && now - sent_at_ < interval - kTick / 2) return false;
  if (has_changed) digest_ = hash64(encode(fetch.positions));
  SessionUpdate update{.digest = digest_, .is_full = prompt_ == Prompt::full_poll};
  if (update.is_full) {
    sent_ = fetch.positions;
  } else if (!has_changed) {
    fetch.positions.clear();
  } else {
    const std::vector<Position> before = std::exchange(sent_, fetch.positions);
    std::erase_if(fetch.positions, [&before](const Position& each) {
      const auto at = std::ranges::lower_bound(before, each.partition, {}, &Position::partition);
      return at != before.end() && *at == each;
    });
    for (const Position& each : before) {
      if (!std::ranges::binary_search(sent_, each.partition, {}, &Position::partition))
        update.dropped.push_back(each.partition);
    }
  }
  fetch.session = std::move(update);
  sent_at_ = now;
  is_answered_ = false;
  prompt_ = Prompt::none;
  return true;
}

void PollSender::on_answer(Prompt prompt) {
  is_answered_ = true;
  prompt_ = std::max(prompt_, prompt);
}

bool PollReceiver::complete(LogFetch& fetch) {
  if (!fetch.session) return true;
  const SessionUpdate& update = *fetch.session;
  if (update.is_full) positions_.clear();
  for (const PartitionId partition : update.dropped) positions_.erase(partition);
  for (const Position& each : fetch.positions) positions_[each.partition] = each;
  std::vector<Position> all;
  all.reserve(positions_.size());
  for (const auto& [partition, position] : positions_) all.push_back(position);
  if (update.is_full || !update.dropped.empty() || !fetch.positions.empty())
    digest_ = hash64(encode(all));
  if (digest_ != update.digest) return false;
  fetch.positions = std::move(all);
  return true;
}

}  // namespace rejoin::replication::primary
