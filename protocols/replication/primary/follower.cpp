#include "protocols/replication/primary/follower.hpp"

#include <algorithm>
#include <utility>

#include "model/mutant.hpp"

namespace rejoin::replication::primary {

Follower::Follower(Context& context, PartitionId partition, Log& log)
    : context_(context),
      partition_(partition),
      log_(log),
      epoch_(context.leaderships[partition.value].state.epoch),
      primary_(context.leaderships[partition.value].state.primary.node),
      behind_since_(context.serial) {
  if (primary_.is_none() || primary_ == context.self) fall_behind();
}

void Follower::fall_behind() {
  if (context_.catch_up.is_under_way(partition_)) return;
  behind_since_ = context_.serial;
  context_.catch_up.begin(partition_, primary_ == context_.self ? NodeId{} : primary_);
}

void Follower::review() {
  if (!has_news_) return;
  send_position(context_.catch_up.is_under_way(partition_) ? Purpose::repair : Purpose::foreground);
}

void Follower::on_tick(bool is_heard) {
  if (!is_heard && !is_apart_) fall_behind();
  send_position(context_.catch_up.is_under_way(partition_) && is_heard ? Purpose::repair
                                                                       : Purpose::consensus);
}

void Follower::send_position(Purpose purpose) {
  if (is_apart_ || !log_.is_durable() || primary_ == context_.self) return;
  has_news_ = false;
  const Position position{.partition = partition_,
                          .epoch = epoch_,
                          .end = end(),
                          .watermark = log_.watermark(),
                          .wants_answer = context_.catch_up.is_under_way(partition_) ||
                                          !context_.catch_up.has_finished(partition_),
                          .wants_copy = wants_copy_,
                          .copy = copy_,
                          .copied = copied_.size()};
  if (!primary_.is_none()) {
    context_.positions[{primary_, purpose}].push_back(position);
    return;
  }
  // A voter that crashed during a full copy cannot say which entries it had acknowledged.
  const Settings& settings = context_.settings;
  const bool abstains = settings.acks == Acks::majority && settings.durable_log &&
                        log_.last_epoch().is_none() && log_.end() != 0;
  if (settings.failover == Failover::longest_log && !abstains) {
    context_.for_controller.ballots.push_back(position);
  }
}

void Follower::on_batch(const Batch& batch) {
  if (batch.epoch != epoch_ || batch.after != end() || is_apart_) return;
  if (batch.chunk) return on_chunk(*batch.chunk);
  if (batch.needs_copy || wants_copy_) return fall_behind();
  if (batch.diverged) return on_diverged(*batch.diverged);
  if (log_.end() + batch.entries.size() < batch.end) {
    // An empty answer goes by datagram, so it may have overtaken the entries.
    if (!batch.entries.empty() || std::exchange(missed_at_, end()) == end()) fall_behind();
  }
  const bool is_repair = context_.catch_up.is_under_way(partition_);
  for (const Entry& entry : batch.entries) {
    log_.append(entry, is_repair ? fact::WriteCause::repair : fact::WriteCause::foreground);
  }
  has_news_ = has_news_ || !batch.entries.empty();
  log_.commit(batch.watermark);
  if (is_repair) context_.catch_up.count(partition_, batch.entries.size());
  if (log_.end() >= batch.end && batch.serial >= behind_since_)
    context_.catch_up.finish(partition_);
}

// KIP-279. If this log lacks the primary's epoch too, the next position finds an earlier one.
void Follower::on_diverged(EpochOffset common) {
  fall_behind();
  context_.catch_up.count(partition_, 0);
  if (context_.settings.diverged == Diverged::stop) {
    is_apart_ = true;
    return context_.catch_up.abandon(partition_, "its log has diverged from the primary's");
  }
  Offset cut = std::min(common.offset, log_.end_of(common.epoch).offset);
  if (MUTANT("primary-answer-without-epoch")) cut = common.offset;
  wants_copy_ = context_.settings.diverged == Diverged::copy || cut < log_.start();
  if (!wants_copy_) log_.truncate(cut);
  has_news_ = true;
}

void Follower::on_chunk(const Chunk& chunk) {
  if (chunk.first == 0 && chunk.copy != copy_) copied_.clear();
  if (chunk.first != copied_.size() || (chunk.first != 0 && chunk.copy != copy_)) return;
  fall_behind();
  context_.catch_up.count(partition_, chunk.records.size());
  copied_.insert(copied_.end(), chunk.records.begin(), chunk.records.end());
  has_news_ = true;
  wants_copy_ = !chunk.prefix;
  copy_ = wants_copy_ ? chunk.copy : EpochOffset{};
  if (chunk.prefix) log_.install({*chunk.prefix, std::exchange(copied_, {})});
}

}  // namespace rejoin::replication::primary
