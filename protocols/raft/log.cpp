#include "protocols/raft/log.hpp"

#include <utility>

#include "model/tree_map.hpp"

namespace rejoin::raft {

namespace {

using wal::FileKind;

bool replay(TreeMap<GroupId, GroupLog>& groups, const record::HardState& r) {
  GroupLog& group = groups[r.group];
  if (r.term < group.term) return false;
  group.term = r.term;
  group.vote = r.vote;
  return true;
}

bool replay(TreeMap<GroupId, GroupLog>& groups, const record::Append& r) {
  GroupLog& group = groups[r.group];
  if (!well_formed(r.entry) || r.entry.index.is_none()) return false;
  // The first entry after a founding snapshot has no mark before it.
  if (!group.start_known && group.log.entries().empty()) {
    group.log = EntryLog(LogIndex(r.entry.index.value - 1), Term{});
  }
  if (r.entry.index != group.log.last_index().next()) return false;
  if (r.entry.term < group.log.last_term()) return false;
  group.log.append(r.entry);
  return true;
}

bool replay(TreeMap<GroupId, GroupLog>& groups, const record::Truncate& r) {
  GroupLog& group = groups[r.group];
  if (r.from <= group.log.start_index() || r.from > group.log.last_index()) return false;
  group.log.truncate(r.from);
  return true;
}

bool replay(TreeMap<GroupId, GroupLog>& groups, const record::SnapshotMark& r) {
  GroupLog& group = groups[r.group];
  if (group.log.contains(r.index, r.term)) {
    group.log.compact(r.index);
  } else {
    group.log = EntryLog(r.index, r.term);
  }
  group.start_known = true;
  return true;
}

bool replay(TreeMap<GroupId, GroupLog>& groups, const record::Replica& r) {
  GroupLog& group = groups[r.group];
  if (r.incarnation.is_none() || r.incarnation < group.replica.incarnation) return false;
  group = GroupLog();
  group.replica = r;
  return true;
}

bool replay(TreeMap<GroupId, GroupLog>& groups, const record::SnapshotImage& r) {
  groups[r.group].image = r.encoded;
  return true;
}

}  // namespace

void append_record(Writer& out, const Record& record, std::uint64_t at) {
  wal::write_frame(out, FileKind::log, at, record);
}

Bytes encode_log(const std::vector<Record>& records) {
  Writer file;
  wal::write_frame(file, FileKind::log, 0, LogFormat::Entry(record::Head{records.size()}));
  for (const Record& record : records) append_record(file, record, file.size());
  return file.take();
}

Bytes encode_snapshot(const Snapshot& snapshot) {
  Writer file;
  wal::write_frame(file, FileKind::snapshot, 0, snapshot);
  return file.take();
}

std::optional<Snapshot> decode_snapshot(ByteView bytes) {
  const std::optional<ByteView> payload = wal::read_frame(FileKind::snapshot, bytes, 0);
  if (!payload || payload->size() + wal::kFrameHeadBytes != bytes.size()) return std::nullopt;
  return decode<Snapshot>(*payload);
}

RecoveredLog recover_log(ByteView file) {
  RecoveredLog out;
  if (file.empty()) return out;
  const auto take = [&out](const LogFormat::Entry& entry, std::uint64_t /*number*/) {
    return std::visit(
        [&](const auto& r) {
          if constexpr (requires { r.group; }) return replay(out.groups, r);
          return false;
        },
        entry);
  };
  wal::LogReader<LogFormat, wal::Wording::records> reader(FileKind::log, file);
  if (const std::optional<LogFormat::Entry> first = reader.next()) {
    const auto* head = std::get_if<record::Head>(&*first);
    out.damage = head != nullptr ? reader.replay(0, head->records, take) : reader.out_of_place(0);
  } else {
    out.damage = reader.damaged_head(0);
  }
  // A sound frame that holds no record is what was written here: no crash explains it.
  if (out.damage && wal::read_frame(FileKind::log, file, out.damage->offset)) {
    out.damage = reader.out_of_place(out.damage->offset);
  }
  return out;
}

void append_group(std::vector<Record>& records, GroupId group, Term term, ServerId vote,
                  const EntryLog& log) {
  records.emplace_back(record::HardState{group, term, vote});
  records.emplace_back(record::SnapshotMark{group, log.start_index(), log.start_term()});
  for (const Entry& entry : log.entries()) records.emplace_back(record::Append{group, entry});
}

tl::expected<Restored, std::string> restore_group(GroupLog log, Bytes snapshot_file) {
  Restored restored{.term = log.term, .vote = log.vote, .snapshot = {}, .encoded = {}, .log = {}};
  if (!snapshot_file.empty()) {
    std::optional<Snapshot> snapshot = decode_snapshot(snapshot_file);
    if (!snapshot) return tl::unexpected(std::string("it is damaged"));
    restored.snapshot = std::move(*snapshot);
    restored.encoded = std::make_shared<const Bytes>(std::move(snapshot_file));
  }
  // Invariant 2: the log was cut only when the snapshot was durable.
  if (log.start_known && restored.snapshot.index < log.log.start_index()) {
    return tl::unexpected("it ends at " + std::to_string(restored.snapshot.index.value) +
                          ", before the log, which starts after " +
                          std::to_string(log.log.start_index().value));
  }
  restored.log = join(std::move(log), restored.snapshot.index, restored.snapshot.term);
  return restored;
}

EntryLog join(GroupLog group, LogIndex snapshot_index, Term snapshot_term) {
  EntryLog& log = group.log;
  if (!group.start_known) {
    // A start whose term nobody told is of no use unless the snapshot is right there.
    if (log.start_index() == snapshot_index && !log.entries().empty() &&
        log.entries().front().term >= snapshot_term) {
      EntryLog joined(snapshot_index, snapshot_term);
      for (const Entry& entry : log.entries()) joined.append(entry);
      return joined;
    }
    if (log.start_index() >= snapshot_index) return {snapshot_index, snapshot_term};
  }
  if (!log.contains(snapshot_index, snapshot_term)) return {snapshot_index, snapshot_term};
  // The trailing entries stay for slow followers, if their start is known.
  if (!group.start_known) log.compact(snapshot_index);
  return std::move(log);
}

}  // namespace rejoin::raft
