#include "protocols/store/journal.hpp"

#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/mutant.hpp"

namespace rejoin::store {

namespace {

constexpr std::string_view kLog = "log";
constexpr std::string_view kSnapshot = "snapshot";

// One operation of each kind is under way at a time, so its kind names it.
constexpr IoToken kReadSnapshot{1};
constexpr IoToken kReadLog{2};
constexpr IoToken kSettleLog{3};
constexpr IoToken kSyncLog{4};
constexpr IoToken kReplaceLog{5};
constexpr IoToken kReplaceSnapshot{6};
constexpr TimerId kSyncTimer{1};

}  // namespace

Journal::Journal(Env& machine, NodeBus& bus, Duration fsync, Replay replay)
    : env_(machine, Channel::store, "store"),
      bus_(bus),
      fsync_(fsync),
      replay_(std::move(replay)),
      log_(env_, kLog) {}

void Journal::start() {
  env_.read(kSnapshot, kReadSnapshot);
}

Journal::Progress Journal::on_io(const IoDone& done) {
  if (done.status == IoStatus::failed) {
    // Rebello et al. 2020: after a failed sync nobody knows what the disk holds. Never retried.
    env_.halt_with(HaltCode::disk_failed, "the store's disk failed");
    return Progress::none;
  }
  if (done.token == kReadSnapshot) {
    snapshot_found_ = done.status == IoStatus::ok;
    if (snapshot_found_ && !load_snapshot(done.data)) return Progress::none;
    env_.read(kLog, kReadLog);
    return Progress::none;
  }
  if (done.token == kReadLog) {
    load_log(done);
    return Progress::none;
  }
  if (done.token == kSettleLog) {
    log_.complete(done.token);
    durable_ = last_;
    return Progress::recovered;
  }
  if (done.token == kReplaceSnapshot) {
    CHECK_THAT(snapshot_ == Snapshot::writing);
    snapshot_ = Snapshot::written;
    const Progress progress = durable_up_to(snapshot_covers_);
    continue_log();
    return progress;
  }
  log_.complete(done.token);
  const Progress progress = durable_up_to(log_.synced());
  continue_log();
  return progress;
}

void Journal::append(LogEntry& entry) {
  CHECK_THAT(entry.seq == last_ + 1);
  last_ = entry.seq;
  entry.synced = log_.synced();
  log_.append(entry);
  if (snapshot_ != Snapshot::none) tail_.push_back(entry);
  if (!std::exchange(is_deferred_, false)) continue_log();
}

void Journal::write_snapshot(Bytes image) {
  CHECK_THAT(!snapshot_under_way());
  CHECK_THAT(tail_.empty());
  snapshot_ = Snapshot::writing;
  snapshot_covers_ = last_;
  snapshot_bytes_ = env_.size_of(image);
  env_.replace(kSnapshot, image, kReplaceSnapshot);
}

// Starts what the log waits for, if it is free: its exchange once the snapshot is written, else
// the next sync.
void Journal::continue_log() {
  if (!log_.idle()) return;
  if (snapshot_ == Snapshot::written) {
    log_.replace(encode_log(snapshot_covers_, std::exchange(tail_, {}), life_), last_, kReplaceLog);
    snapshot_ = Snapshot::none;
    replaced_ = last_;
  } else if (last_ != durable_ && (fsync_ == Duration::zero() || std::exchange(is_due_, false))) {
    log_.sync(last_, kSyncLog);
  } else if (last_ != durable_ && !std::exchange(is_armed_, true)) {
    env_.arm(kSyncTimer, env_.now() + fsync_ - env_.now().time_since_epoch() % fsync_);
  }
}

void Journal::on_timer() {
  is_armed_ = false;
  is_due_ = last_ != durable_;
  continue_log();
}

Journal::Progress Journal::durable_up_to(std::uint64_t seq) {
  if (seq <= durable_) return Progress::none;
  CHECK_THAT(seq <= last_);
  durable_ = seq;
  return Progress::durable;
}

void Journal::corrupt(std::string_view file, std::size_t offset, const std::string& what) {
  wal::halt_as_corrupt(env_, bus_, "store." + std::string(file), {offset, what});
}

void Journal::misfit(std::string_view file, PartitionId partition) {
  env_.halt_with(HaltCode::misconfigured,
                 "configured for fewer partitions than the disk is of: store." + std::string(file) +
                     " has " + to_name(partition));
}

// It is replaced whole, so no crash explains what is wrong with it.
bool Journal::load_snapshot(ByteView file) {
  const auto damaged = [this](const std::string& what) {
    corrupt(kSnapshot, 0, what);
    return false;
  };
  EntryReader reader(wal::FileKind::snapshot, file);
  const std::optional<LogEntry> header = reader.next();
  if (!header || header->kind != EntryKind::snapshot) return damaged("its header is damaged");
  for (std::uint64_t n = 0; n < header->count; ++n) {
    const auto offset = reader.good_bytes();
    std::optional<LogEntry> entry = reader.next();
    if (!entry) return damaged("damaged record at byte " + std::to_string(offset));
    if ((entry->kind != EntryKind::put && entry->kind != EntryKind::note) ||
        entry->seq > header->seq) {
      return damaged("record out of place at byte " + std::to_string(offset));
    }
    if (!replay_(*entry)) {
      misfit(kSnapshot, entry->partition);
      return false;
    }
  }
  if (!reader.at_end()) return damaged("bytes behind the last record");
  bus_.probe("store: start from a snapshot");
  last_ = header->seq;
  return true;
}

// The log is rewritten in any case (invariant 4): without a torn tail, for appends after garbage
// would be lost with it.
void Journal::load_log(const IoDone& done) {
  LogContent log;
  if (done.status == IoStatus::ok) {
    log = read_log(done.data);
    if (tail_check_.needs_reread(done.data, log.damage)) return env_.read(kLog, kReadLog);
    if (log.damage && !log.damage->torn) {
      return corrupt(kLog, log.damage->offset, log.damage->what);
    }
    if (log.base > last_) {
      return corrupt(kSnapshot, 0,
                     "it ends at " + std::to_string(last_) + ", before the log, which follows " +
                         std::to_string(log.base));
    }
    if (log.base < last_) bus_.probe("store: crash between a snapshot and its log");
    life_ = log.life;
  } else if (snapshot_found_) {
    return corrupt(kLog, 0, "it is missing, but there is a snapshot");
  } else {
    life_ = MUTANT("versions-life-reused") ? 1 : wal::draw_life(env_, "life");
  }
  // In the snapshot already: a crash came between its exchange and that of the log.
  algo::erase_if(log.entries, [this](const LogEntry& entry) { return entry.seq <= last_; });
  if (log.damage) bus_.probe("store: torn tail cut off");
  if (log.damage) wal::report_cut(bus_, "store.log", *log.damage, last_ + log.entries.size());
  if (fsync_ != Duration::zero()) process_life_ = wal::draw_life(env_, "process");
  const Bytes content = encode_log(last_, log.entries, life_);
  for (const LogEntry& entry : log.entries) {
    if (!replay_(entry)) return misfit(kLog, entry.partition);
    last_ = entry.seq;
  }
  log_.replace(content, last_, kSettleLog);
}

}  // namespace rejoin::store
