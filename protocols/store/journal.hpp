// The store's files: a log with group commit, and a snapshot that lets the log be short.
//
// Invariants:
// 1. Those of every log (protocols/log/log.hpp). A sync starts as soon as the log is free or,
//    with a period, at its next multiple.
// 2. Every crash leaves snapshot and log such that the entries of the snapshot, followed by those
//    of the log that are newer, are a prefix of what was appended that contains all that was
//    durable. The snapshot is replaced first; entries that are then in both are told apart by
//    their sequence.
// 3. Durable in any file, which others may be told, is not synced in this log file, which is all
//    that its head, marks and entries vouch for: a snapshot is often written before the sync of the
//    log that it covers.
// 4. What recovery reports is durable: the log is rewritten before anyone hears of it.
// 5. A failed operation halts the process, and is never tried again.
// 6. Damage that no crash explains (log/recovery.hpp), a snapshot that is older than what the log
//    follows, or a log that is missing beside a snapshot, is published as StorageCorrupt and halts
//    the process; nothing of it is served. An operator restarts it on an empty disk, and it comes
//    back as another life of the node that owns nothing it has not copied. To discard the store
//    and keep the identity would be less work and is not safe: others count this node among those
//    that hold what it acknowledged, and whether it may answer before it is repaired is not for
//    the store to know (an open gate does).
// 7. A torn tail is cut off and reported; nobody was told of what was in it.
// 8. Files with a partition that the store has not are sound: the node was configured for more when
//    it wrote them. That halts the process, too, and is no corruption.
//
// Not here: what entries mean. Nor damage that no file shows: after a lost sync StoreRecovered says
// less than StoreDurable did.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "model/env.hpp"
#include "protocols/node/component.hpp"
#include "protocols/store/log_format.hpp"

namespace rejoin::store {

class Journal {
 public:
  // `replay` gets every recovered entry in order and says whether its partition is one of this
  // store's.
  using Replay = std::function<bool(const LogEntry& entry)>;
  enum class Progress : std::uint8_t { none, recovered, durable };

  // `fsync`: as in StoreOptions.
  Journal(Env& machine, NodeBus& bus, Duration fsync, Replay replay);

  // Reads the files; on_io says `recovered` when that is done.
  void start();
  // `durable`: durable_sequence() has grown.
  [[nodiscard]] Progress on_io(const IoDone& done);
  void on_timer();

  // The entry's sequence is last_sequence() + 1. Fills in its `synced`.
  void append(LogEntry& entry);
  // The next append starts no sync.
  void defer_sync() { is_deferred_ = true; }
  // Starts a snapshot: `image` is a header and the records, as of last_sequence().
  void write_snapshot(Bytes image);

  [[nodiscard]] std::uint64_t last_sequence() const { return last_; }
  [[nodiscard]] std::uint64_t durable_sequence() const { return durable_; }
  // Up to here, entries survive a crash of the process. While the log is replaced, new ones wait.
  [[nodiscard]] std::uint64_t written_sequence() const {
    return log_.replacing() ? replaced_ : last_;
  }
  // Since when there has been a log: another number after data was lost with its file. Recovered.
  [[nodiscard]] std::uint64_t life() const { return life_; }
  // Another one in each process. Only with a periodic fsync.
  [[nodiscard]] std::uint64_t process_life() const { return process_life_; }
  [[nodiscard]] std::uint64_t log_bytes() const { return log_.size_bytes(); }
  // From write_snapshot until the log has been exchanged, too.
  [[nodiscard]] std::uint64_t snapshot_bytes() const { return snapshot_bytes_; }
  [[nodiscard]] bool snapshot_under_way() const {
    return snapshot_ != Snapshot::none || log_.replacing();
  }

 private:
  enum class Snapshot : std::uint8_t { none, writing, written };

  // False: the process is halted.
  [[nodiscard]] bool load_snapshot(ByteView file);
  void load_log(const IoDone& done);
  void corrupt(std::string_view file, std::size_t offset, const std::string& what);
  void misfit(std::string_view file, PartitionId partition);
  void continue_log();
  [[nodiscard]] Progress durable_up_to(std::uint64_t seq);

  SubEnv env_;
  NodeBus& bus_;
  Duration fsync_;
  bool is_armed_ = false;
  bool is_deferred_ = false;
  bool is_due_ = false;  // the period has passed
  Replay replay_;
  wal::Log<LogFormat> log_;

  std::uint64_t life_ = 0;
  std::uint64_t process_life_ = 0;
  std::uint64_t last_ = 0;
  std::uint64_t durable_ = 0;   // in any file
  std::uint64_t replaced_ = 0;  // the last entry of the newest replacement of the log
  bool snapshot_found_ = false;
  Snapshot snapshot_ = Snapshot::none;
  std::uint64_t snapshot_covers_ = 0;
  std::vector<LogEntry> tail_;        // newer than the snapshot under way: the log to be
  std::uint64_t snapshot_bytes_ = 0;  // of the last one that this process wrote
  wal::TailCheck tail_check_;
};

}  // namespace rejoin::store
