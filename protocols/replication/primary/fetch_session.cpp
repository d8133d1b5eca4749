#include "protocols/replication/primary/fetch_session.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"

namespace rejoin::replication::primary {

bool PolledPositions::put(const Position& position) {
  awake_.insert(position.partition);
  const auto [known, is_new] = all_.try_emplace(position.partition, position);
  if (!is_new && known->second == position) return false;
  if (!is_new) digest_ ^= hash64(encode(std::exchange(known->second, position)));
  digest_ ^= hash64(encode(position));
  return true;
}

void PolledPositions::erase(PartitionId partition) {
  awake_.erase(partition);
  if (const auto known = all_.extract(partition)) digest_ ^= hash64(encode(known.mapped()));
}

bool PollSender::prepare(LogFetch& fetch, MonotonicTime now, Duration interval) {
  SessionUpdate update{.is_full = prompt_ == Prompt::full_poll};
  for (const PartitionId partition : sent_.awake()) {
    if (!std::ranges::binary_search(fetch.positions, partition, {}, &Position::partition))
      update.dropped.push_back(partition);
  }
  for (const PartitionId partition : update.dropped) sent_.erase(partition);
  const bool wants_answer = algo::any_of(fetch.positions, &Position::wants_answer);
  algo::erase_if(fetch.positions, [this](const Position& each) { return !sent_.put(each); });
  const bool is_idle = fetch.positions.empty() && update.dropped.empty() && is_answered_ &&
                       prompt_ == Prompt::none && !wants_answer;
  if (is_idle && now - sent_at_ < interval - kTick / 2) return false;
  if (update.is_full) {
    update.dropped.clear();
    fetch.positions.clear();
    for (const auto& [partition, position] : sent_.all()) fetch.positions.push_back(position);
  }
  update.digest = sent_.digest();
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
  if (update.is_full) positions_ = {};
  for (const PartitionId partition : update.dropped) positions_.erase(partition);
  for (const Position& each : fetch.positions) positions_.put(each);
  if (positions_.digest() != update.digest) return false;
  fetch.positions.clear();
  for (const PartitionId partition : positions_.awake())
    fetch.positions.push_back(positions_.all().at(partition));
  return true;
}

}  // namespace rejoin::replication::primary
