// What Raft keeps on disk.
//
// `log`: one log (protocols/log/) a host, shared by all its groups: a Head, then Records and Marks.
// `snapshot-<group>`: one encoded snapshot in one frame, replaced as a whole. A dynamic group keeps
// its snapshot in the log instead, so that it is created and removed by one record.
//
// Invariants:
// 1. Replaying the records in order gives the hard state and the log of every group: a truncation
//    is a record, nothing is overwritten in place.
// 2. A snapshot file alone is enough: log records that do not join onto it are dropped. It is never
//    older than the start of the log.
// 3. A server whose log is corrupt (protocols/log/recovery.hpp) must not go on: it may have voted,
//    or acknowledged an entry, by what it cannot read any more, and a log that is cut silently
//    makes a majority of less than one (Alagappan et al., "Protocol-Aware Recovery for
//    Consensus-Based Storage", FAST 2018).
// 4. A torn tail is cut, and the file is rewritten before anything is appended.
//
// Not here: repairing records from other servers. The server comes back on an empty disk, under
// another incarnation.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <tl/expected.hpp>

#include "model/tree_map.hpp"
#include "protocols/log/recovery.hpp"
#include "protocols/raft/entry_log.hpp"
#include "protocols/raft/messages.hpp"

namespace rejoin::raft {

namespace record {
struct HardState {
  GroupId group;
  Term term;
  ServerId vote;  // none: not given in this term
  REJOIN_FIELDS(group, term, vote)
};
struct Append {
  GroupId group;
  Entry entry;
  REJOIN_FIELDS(group, entry)
};
// `from` and all after it are gone.
struct Truncate {
  GroupId group;
  LogIndex from;
  REJOIN_FIELDS(group, from)
};
// The log starts after this index. What is after it stays if the entry there has this term.
struct SnapshotMark {
  GroupId group;
  LogIndex index;
  Term term;
  REJOIN_FIELDS(group, index, term)
};
// First in a file: so many records came with it.
struct Head {
  std::uint64_t records = 0;
  REJOIN_FIELDS(records)
};
// So many records of the file, Head and Marks not counted, were durable when this was written.
struct Mark {
  std::uint64_t records = 0;
  REJOIN_FIELDS(records)
};
// This node's server of a dynamic group is created, or removed. Earlier records of it are void.
struct Replica {
  GroupId group;
  Incarnation incarnation;
  bool is_removed = false;
  REJOIN_FIELDS(group, incarnation, is_removed)
};
// Takes the place of the snapshot file of a dynamic group.
struct SnapshotImage {
  GroupId group;
  Bytes encoded;
  REJOIN_FIELDS(group, encoded)
};
}  // namespace record

using Record =
    std::variant<record::HardState, record::Append, record::Truncate, record::SnapshotMark,
                 record::Head, record::Mark, record::Replica, record::SnapshotImage>;

struct LogFormat {
  using Entry = Record;
  static constexpr wal::FileKind kKind = wal::FileKind::log;
  static Entry mark(std::uint64_t n) { return record::Mark{n}; }
  static bool is_mark(const Entry& entry) { return std::holds_alternative<record::Mark>(entry); }
  static bool is_known(const Entry& /*entry*/) { return true; }  // no other decodes
  static std::uint64_t synced(const Entry& entry) {
    return is_mark(entry) ? std::get<record::Mark>(entry).records : 0;
  }
};

// `at`: where in the file the frame will begin, in bytes.
void append_record(Writer& out, const Record& record, std::uint64_t at);
// A whole file.
[[nodiscard]] Bytes encode_log(const std::vector<Record>& records);

struct Snapshot {
  LogIndex index;  // the last entry that it covers
  Term term;
  Configuration configuration;  // in force at index
  Bytes state;
  REJOIN_FIELDS(index, term, configuration, state)
};

[[nodiscard]] Bytes encode_snapshot(const Snapshot& snapshot);
// None when the bytes are damaged.
[[nodiscard]] std::optional<Snapshot> decode_snapshot(ByteView bytes);

// What the log file says of one group.
struct GroupLog {
  Term term;
  ServerId vote;
  bool start_known = false;  // a SnapshotMark told the term of the start
  EntryLog log;
  record::Replica replica{};  // of a dynamic group
  Bytes image{};              // likewise
};

struct RecoveredLog {
  TreeMap<GroupId, GroupLog> groups;
  std::optional<wal::Damage> damage;
};

// Of no bytes, nothing: a file that is not there.
[[nodiscard]] RecoveredLog recover_log(ByteView file);

// The records that a rewritten file holds of one group.
void append_group(std::vector<Record>& records, GroupId group, Term term, ServerId vote,
                  const EntryLog& log);

// What a server had on its disk.
struct Restored {
  Term term;
  ServerId vote;
  Snapshot snapshot;
  std::shared_ptr<const Bytes> encoded;  // the snapshot as it was read; null when there was none
  EntryLog log;
};

// From what the log says of a group and its snapshot file (empty: there is none). The error says
// what is wrong with the snapshot.
[[nodiscard]] tl::expected<Restored, std::string> restore_group(GroupLog log, Bytes snapshot_file);

// Joins a log onto the snapshot it was read with (invariant 2). Dropped entries were never
// committed or are covered by the snapshot.
[[nodiscard]] EntryLog join(GroupLog group, LogIndex snapshot_index, Term snapshot_term);

}  // namespace rejoin::raft
