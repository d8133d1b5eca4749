// What the store's log and snapshot hold: one LogEntry a frame (protocols/log/frame.hpp).
//
// The first entry of a snapshot is its header; the others are the records that it holds. The first
// entry of a log is its head; marks are strewn in.
//
// Invariants:
// 1. Sequences of a log count up by one from that of its head; those of a snapshot are the records'
//    own.
// 2. A head, mark or entry has in `synced` up to where entries were durable when it was written.
//
// Not here: files and when they are written, and what is done about damage (journal.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/bytes.hpp"
#include "model/fields.hpp"
#include "model/ids.hpp"
#include "model/record.hpp"
#include "protocols/log/recovery.hpp"

namespace rejoin::store {

enum class EntryKind : std::uint8_t {
  put,       // `record` is stored
  erase,     // the key of `record` is gone, without a tombstone
  drop,      // the whole partition is gone
  snapshot,  // header: everything up to `seq` is here, in `count` records
  head,      // of a log: what follows comes after `seq`, and up to `synced` came with it
  mark,      // of a log: everything up to `synced` is durable
  note,      // note number `count` is the value of `record`, or is gone if that is empty
};
inline constexpr EntryKind kLastEntryKind = EntryKind::note;

struct LogEntry {
  std::uint64_t seq = 0;
  EntryKind kind{};
  PartitionId partition{};
  Record record{};
  std::uint64_t count = 0;  // of a snapshot, its records; of a head, the life of the store
  std::uint64_t synced = 0;
  REJOIN_FIELDS(seq, kind, partition, record, count, synced)
};

struct LogFormat {
  using Entry = LogEntry;
  static constexpr wal::FileKind kKind = wal::FileKind::log;
  static Entry mark(std::uint64_t n) { return {.seq = n, .kind = EntryKind::mark, .synced = n}; }
  static bool is_mark(const Entry& entry) { return entry.kind == EntryKind::mark; }
  static bool is_known(const Entry& entry) { return entry.kind <= kLastEntryKind; }
  static std::uint64_t synced(const Entry& entry) { return entry.synced; }
};
using EntryReader = wal::LogReader<LogFormat>;

// What a log file holds.
struct LogContent {
  std::uint64_t base = 0;             // the entries come after this sequence
  std::uint64_t life = 0;             // of the store that wrote it
  std::vector<LogEntry> entries;      // without head and marks
  std::optional<wal::Damage> damage;  // behind them
};
[[nodiscard]] LogContent read_log(ByteView file);
// A whole log file: a head, and these entries, which are in order and come after `base`.
[[nodiscard]] Bytes encode_log(std::uint64_t base, const std::vector<LogEntry>& entries,
                               std::uint64_t life);

}  // namespace rejoin::store
