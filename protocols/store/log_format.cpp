#include "protocols/store/log_format.hpp"

#include <utility>

namespace rejoin::store {

using wal::FileKind;

LogContent read_log(ByteView file) {
  LogContent out;
  EntryReader reader(FileKind::log, file);
  const std::optional<LogEntry> head = reader.next();
  if (!head || head->kind != EntryKind::head) {
    out.damage = reader.damaged_head(0);
    return out;
  }
  out.base = head->seq;
  out.life = head->count;
  out.damage = reader.replay(head->seq, head->synced, [&out](LogEntry entry, std::uint64_t seq) {
    const bool opens_a_file = entry.kind == EntryKind::head || entry.kind == EntryKind::snapshot;
    if (opens_a_file || entry.seq != seq) return false;
    out.entries.push_back(std::move(entry));
    return true;
  });
  return out;
}

Bytes encode_log(std::uint64_t base, const std::vector<LogEntry>& entries, std::uint64_t life) {
  const LogEntry head{
      .seq = base, .kind = EntryKind::head, .count = life, .synced = base + entries.size()};
  Writer file;
  wal::write_frame(file, FileKind::log, 0, head);
  for (const LogEntry& entry : entries) wal::write_frame(file, FileKind::log, file.size(), entry);
  return file.take();
}

}  // namespace rejoin::store
