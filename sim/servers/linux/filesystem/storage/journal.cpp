#include "sim/servers/linux/filesystem/storage/journal.hpp"

#include <cstring>
#include <type_traits>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/disk.hpp"

namespace rejoin::sim::real {

namespace {

// The log is never damaged (Disk::kMetadataFile), and only this process reads it.
struct LogWriter {
  Bytes bytes;

  void raw(const void* data, std::size_t size) {
    const auto* const first = static_cast<const std::uint8_t*>(data);
    bytes.insert(bytes.end(), first, first + size);
  }
  std::size_t count(std::size_t size) {
    raw(&size, sizeof size);
    return size;
  }
};

struct LogReader {
  ByteView rest;

  void raw(void* data, std::size_t size) {
    CHECK_THAT(size <= rest.size());
    std::memcpy(data, rest.data(), size);
    rest = rest.subspan(size);
  }
  std::size_t count(std::size_t size) {
    raw(&size, sizeof size);
    return size;
  }
};

template <class Log, class... Fields>
void transfer_fields(Log& log, Fields&... fields) {
  const auto one = [&log]<class T>(T& field) {
    if constexpr (std::is_same_v<T, std::string>) {
      field.resize(log.count(field.size()));
      log.raw(field.data(), field.size());
    } else {
      log.raw(&field, sizeof field);
    }
  };
  (one(fields), ...);
}

// Writes or reads a change.
template <class Log>
void transfer_change(Log& log, MetadataChange& change) {
  using Kind = MetadataChange::Kind;
  transfer_fields(log, change.kind, change.inode, change.range, change.modified);
  if (change.kind == Kind::entries) {
    change.entries.resize(log.count(change.entries.size()));
    for (EntryChange& each : change.entries) {
      transfer_fields(log, each.directory, each.name, each.inode);
    }
  }
  if (change.kind != Kind::create && change.kind != Kind::attributes) return;
  Attributes& its = change.attributes;
  transfer_fields(log, change.image, its.mode, its.user, its.group, its.accessed, its.modified,
                  its.changed, its.created, its.target);
  std::vector<std::pair<std::string, std::string>> extended(its.extended.begin(),
                                                            its.extended.end());
  extended.resize(log.count(extended.size()));
  for (auto& [name, value] : extended) {
    transfer_fields(log, name, value);
    its.extended[name] = value;
  }
}

}  // namespace

Journal::Journal(Hardware& hardware)
    : hardware_(hardware), is_ordered_(hardware.disk().options().filesystem == Filesystem::ext4) {}

std::vector<MetadataChange> Journal::take(const Choice& is_chosen) {
  std::vector<char> is_taken(pending_.size());
  TreeSet<std::uint64_t> keys;
  bool has_later = false;
  for (std::size_t at = pending_.size(); at-- > 0;) {
    const MetadataChange& change = pending_[at];
    const bool is_needed =
        is_ordered_
            ? has_later
            : algo::any_of(change.keys, [&keys](std::uint64_t key) { return keys.contains(key); });
    if (!is_needed && !is_chosen(change)) continue;
    is_taken[at] = 1;
    has_later = true;
    if (!is_ordered_) keys.insert(change.keys.begin(), change.keys.end());
  }
  std::vector<MetadataChange> taken;
  if (!has_later) return taken;
  std::vector<MetadataChange> rest;
  for (std::size_t at = 0; at < pending_.size(); ++at) {
    (is_taken[at] != 0 ? taken : rest).push_back(std::move(pending_[at]));
  }
  pending_ = std::move(rest);
  return taken;
}

void Journal::log(const MetadataChange& change) {
  LogWriter writer;
  MetadataChange copy = change;
  transfer_change(writer, copy);
  hardware_.store(Disk::kMetadataFile, hardware_.disk().image(Disk::kMetadataFile).size(),
                  writer.bytes);
}

std::vector<MetadataChange> Journal::read_log() const {
  std::vector<MetadataChange> out;
  for (LogReader reader{hardware_.disk().image(Disk::kMetadataFile)}; !reader.rest.empty();) {
    transfer_change(reader, out.emplace_back());
  }
  return out;
}

}  // namespace rejoin::sim::real
