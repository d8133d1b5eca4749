#include "protocols/sync/ownership/handover.hpp"

#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/mutant.hpp"
#include "protocols/node/move_sources.hpp"

namespace rejoin::sync_detail {

namespace {

constexpr std::string_view kEpochFile = "epoch";
// Time for the sources to record the new map. A source that has not yet done so costs a retry.
constexpr Duration kSourcesReady = 100ms;

// A frame, for its checksum.
struct RecordedEpoch {
  static constexpr MessageKind kind{Channel::sync, 255};
  Epoch epoch;
  REJOIN_FIELDS(epoch)
};

std::optional<RecordedEpoch> decode_epoch(const Bytes& file) {
  const std::optional<Frame> frame = decode_frame(file);
  if (!frame || frame->kind != RecordedEpoch::kind) return std::nullopt;
  return decode<RecordedEpoch>(frame->body);
}

}  // namespace

void Handover::start() {
  context_.gate.set_durable_epoch(std::nullopt);
  context_.env.read(kEpochFile, kReadEpoch);
}

void Handover::on_io(const IoDone& done) {
  if (done.status == IoStatus::failed)
    return context_.env.halt_with(HaltCode::disk_failed, "the file sync.epoch cannot be used");
  if (done.token == kReadEpoch && done.status == IoStatus::ok) {
    const std::optional<RecordedEpoch> recorded = decode_epoch(done.data);
    if (!recorded) {
      context_.bus.publish(
          fact::StorageCorrupt{.file = "sync.epoch", .offset = 0, .what = "its checksum is wrong"});
      return context_.env.halt_with(
          HaltCode::corrupt, "the file sync.epoch is damaged; restart this node on an empty disk");
    }
    writing_ = recorded->epoch;
  }
  is_busy_ = false;
  context_.gate.set_durable_epoch(writing_);
  record_epoch();
  report();
}

void Handover::record_epoch() {
  const PartitionMap& map = context_.map();
  if (is_busy_ || map.changed.empty() || map.epoch <= writing_) return;
  is_busy_ = true;
  writing_ = map.epoch;
  context_.env.replace(kEpochFile, encode_message(RecordedEpoch{writing_}), kWriteEpoch);
}

void Handover::on_cluster_changed() {
  record_epoch();
  const auto is_over = [this](const auto& each) {
    return !context_.is_incoming(each.first) ||
           context_.map().changed_at(each.first) != each.second;
  };
  algo::erase_if(copied_, is_over);
  algo::erase_if(from_others_, is_over);
  if (context_.map().moves.empty()) return;
  copy_after(kSourcesReady);
  report();
}

void Handover::copy_after(Duration delay) {
  if (!std::exchange(is_armed_, true)) context_.env.arm(kTransferTimer, context_.env.now() + delay);
}

void Handover::on_timer() {
  is_armed_ = false;
  for (const Move& move : context_.map().moves) {
    const PartitionId partition = move.partition;
    if (context_.is_incoming(partition) && !copying_.contains(partition) &&
        !copied_.contains(partition)) {
      copy(move);
    }
  }
}

void Handover::copy(const Move& move) {
  const PartitionId partition = move.partition;
  const std::vector<NodeId> members = context_.cluster.state().member_ids();
  const std::vector<NodeId>& owners = context_.map().owners_of(partition);
  std::vector<NodeId> sources = transfer_sources(owners, move.from, members, context_.replication);
  if (sources.empty()) return;  // the leader cancels the move
  if (from_others_.contains(partition)) {
    sources = covering_owners(owners, members, context_.replication);
  }
  if (MUTANT("rebalance-one-source")) sources.resize(1);
  context_.bus.audit(
      contains(sources, move.from) || owners.size() - sources.size() <= context_.replication / 2,
      "a move copies from the owner that leaves, or from enough to meet every majority",
      AUDIT_VALUES(move, owners, sources));
  copying_.insert(partition);
  const Epoch epoch = context_.map().changed_at(partition);
  queue_.add(
      {.partition = partition,
       .sources = std::move(sources),
       .rule = SourceRule::each,
       .claims = false,
       .mechanism = fact::kCopyForMove,
       .on_end = [this, partition, epoch](PassEnd end) { on_copied(partition, epoch, end); }});
}

void Handover::on_copied(PartitionId partition, Epoch epoch, PassEnd end) {
  copying_.erase(partition);
  if (!context_.is_incoming(partition)) return;
  const bool has_answers = end == PassEnd::complete || end == PassEnd::incomplete;
  if (has_answers && epoch == context_.map().changed_at(partition)) {
    // If a source has lost data, all owners together are the best that there is.
    if (end == PassEnd::complete || !from_others_.emplace(partition, epoch).second) {
      copied_[partition] = epoch;
      return report();
    }
  }
  copy_after(context_.options.retry_backoff);
}

void Handover::report() {
  context_.bus.post(
      local::MoveProgress{.durable = context_.gate.durable_epoch(), .copied = copied_});
}

}  // namespace rejoin::sync_detail
