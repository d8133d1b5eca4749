// One replica's log of a partition, and the records in the store that follow from it.
//
// Invariants:
// 1. The store shows the whole log, committed or not. Each entry keeps the record that it replaced,
//    so that it can be undone.
// 2. Entries are notes in the store, each written before its record. After a crash only the last
//    one can lack its record, and recovery applies it again.
// 3. An epoch has one primary, so an epoch and an offset identify an entry and all before it.
// 4. A log that ends above 0 without an epoch has forgotten its history. It needs a full copy.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "model/sized_value.hpp"
#include "model/tree_map.hpp"
#include "protocols/replication/primary/settings.hpp"
#include "protocols/store/preloaded_disk.hpp"
#include "protocols/store/store.hpp"

namespace rejoin::replication::primary {

using Offset = std::uint64_t;

struct Entry {
  Epoch epoch{};
  std::optional<Record> record{};  // none: it only marks the epoch
  REJOIN_FIELDS(epoch, record)
};

// Where an epoch starts, or where it ends.
struct EpochOffset {
  Epoch epoch{};
  Offset offset = 0;
  friend auto operator<=>(const EpochOffset&, const EpochOffset&) = default;
  REJOIN_FIELDS(epoch, offset)
};

// A client's last write.
struct Session {
  std::uint64_t request = 0;
  Offset end = 0;  // of its entry
  REJOIN_FIELDS(request, end)
};

// What is left of the entries before `end`, besides their records.
struct Prefix {
  Offset end = 0;
  std::vector<EpochOffset> epochs{};  // where each starts; may include later ones
  TreeMap<ClientId, Session> sessions{};
  REJOIN_FIELDS(end, epochs, sessions)
};

struct FullCopy {
  Prefix prefix{};
  std::vector<Record> records{};  // ascending by key
};

class Log {
 public:
  // Recovers it from the store, which must be ready. The references outlive it.
  Log(Store& store, PartitionId partition, const Settings& settings);

  // The preloaded data of each partition is what remains of one entry of the first epoch.
  static void preload(PreloadedDisk& disk);

  [[nodiscard]] Offset start() const { return prefix_.end; }
  [[nodiscard]] Offset end() const { return start() + entries_.size(); }
  [[nodiscard]] Offset durable_end() const;
  [[nodiscard]] bool is_durable() const { return sequence_ <= store_.durable_sequence(); }
  [[nodiscard]] Epoch last_epoch() const;
  // The offset with the epoch of the entry before it, which is how a log that ends there is named.
  [[nodiscard]] EpochOffset position_at(Offset offset) const;
  // The greatest epoch up to `epoch`, and where it ends (KIP-279). Without one: no epoch, and where
  // the known history starts.
  [[nodiscard]] EpochOffset end_of(Epoch epoch) const;
  // Entries below it are committed. It can be below start().
  [[nodiscard]] Offset watermark() const { return watermark_; }
  [[nodiscard]] Session session_of(ClientId client) const;
  [[nodiscard]] const TreeMap<ClientId, Session>& sessions() const { return sessions_; }
  // As of the watermark, which must be at least start().
  [[nodiscard]] std::optional<Record> committed(const Key& key) const;
  // At least one, if there is one below `to`.
  [[nodiscard]] std::vector<Entry> read(Offset from, Offset to, std::uint64_t bytes) const;
  // Whether it still has the entries from `from` on, and they take at most that many bytes.
  [[nodiscard]] bool has_tail_within(Offset from, std::uint64_t bytes) const;
  // The size of all entries that this process has held. It never falls.
  [[nodiscard]] std::uint64_t appended_bytes() const { return appended_bytes_; }
  [[nodiscard]] FullCopy copy() const;

  void append(Entry entry, fact::WriteCause cause);
  // Raises the watermark, and drops committed entries that exceed the backlog, except those from
  // `keep` on.
  void commit(Offset offset, std::optional<Offset> keep = {});
  // Undoes the entries from `offset` on, which must be at least start().
  void truncate(Offset offset);
  // Replaces the log and all records.
  void install(const FullCopy& copy);

 private:
  struct Held {
    Entry entry{};
    std::optional<Record> replaced{};
    Offset watermark = 0;            // when it was appended
    std::uint64_t sequence = 0;      // in the store
    std::uint64_t bytes_before = 0;  // a running total; only differences have a meaning
    REJOIN_FIELDS(entry, replaced, watermark)
  };

  void recover();
  void hold(Held held);
  void apply(const Key& key, const std::optional<Record>& record, fact::WriteCause cause);
  void drop_empty_epochs();
  void write_note(std::uint64_t number, const Bytes& bytes);
  void erase_notes_outside();

  Store& store_;
  PartitionId partition_;
  const Settings& settings_;
  Prefix prefix_;
  std::deque<Held> entries_;
  TreeMap<ClientId, Session> sessions_;  // as of end()
  RetainedBytes bytes_{store_.use()};
  std::uint64_t appended_bytes_ = 0;
  Offset watermark_ = 0;
  std::uint64_t sequence_ = 0;  // of the last change
};

// About what a record takes in a replication stream.
[[nodiscard]] inline std::uint64_t size_of(const Record& record) {
  return record.key.size() + value_size(record.value) + 24;
}

}  // namespace rejoin::replication::primary
