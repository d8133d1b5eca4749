// Changes of files and names, and the space that they take.
#include "sim/servers/linux/filesystem/storage/storage.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "model/hash.hpp"
#include "model/printable.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/disk.hpp"
#include "sim/servers/linux/filesystem/storage/shown_files.hpp"

namespace rejoin::sim::real {

namespace {

using ChangeKind = MetadataChange::Kind;

std::uint64_t names_key(InodeId id) {
  return mix(id, 1);
}
std::uint64_t entry_key(InodeId directory, const std::string& name) {
  return mix(directory, hash64(name));
}
// Moves of directories stay in order, or a crash could leave a cycle.
constexpr std::uint64_t kDirectoryMoveKey = 0;

}  // namespace

std::uint64_t inode_key(InodeId id) {
  return mix(id, 0);
}

StoredFile* Storage::find(InodeId id) const {
  const auto at = files_.find(id);
  return at == files_.end() ? nullptr : at->second.get();
}

StoredFile& Storage::add_file(InodeId id, const std::string& image) {
  return *(files_[id] = std::make_unique<StoredFile>(hardware_, journal_, id, image));
}

bool Storage::attach_contents(StoredFile& file) {
  file.contents = Contents::in_memory();
  file.contents->storage_ = this;
  file.contents->stored_ = &file;
  return file.contents->host_file() >= 0;
}

// ---- Metadata ------------------------------------------------------------------------------

void Storage::add_change(MetadataChange change) {
  change.sequence = ++sequence_;
  change.made_at = now();
  if (change.inode != 0) change.keys.push_back(inode_key(change.inode));
  if (StoredFile* const file = find(change.inode)) file->inode_changed = sequence_;
  journal_.add(std::move(change));
}

// An inode without a name cannot be found after a crash, so it can be logged at once.
Storage::Created Storage::create(InodeId id, const Attributes& attributes,
                                 const std::string& path) {
  const std::string image = path + '#' + std::to_string(id);
  if (S_ISDIR(attributes.mode)) {
    if (!hardware_.disk().has_room(image, kBlockBytes)) {
      has_failed_ = true;
      return tl::unexpected(-ENOSPC);
    }
    directories_.insert(id);
    count(kBlockBytes, 0);
  }
  journal_.log({.kind = ChangeKind::create, .inode = id, .attributes = attributes, .image = image});
  if (!S_ISREG(attributes.mode)) return nullptr;
  StoredFile& file = add_file(id, image);
  if (!attach_contents(file)) return tl::unexpected(-ENFILE);
  return file.contents;
}

Storage::Created Storage::import(InodeId id, const Attributes& attributes, const std::string& path,
                                 const EntryChange& entry, int host_file) {
  const std::string image = path + '#' + std::to_string(id);
  StoredFile* const file = host_file < 0 ? nullptr : &add_file(id, image);
  if (file != nullptr && !attach_contents(*file)) return tl::unexpected(-ENFILE);
  journal_.log({.kind = ChangeKind::create, .inode = id, .attributes = attributes, .image = image});
  journal_.log({.kind = ChangeKind::entries, .entries = {entry}});
  entries_[{entry.directory, entry.name}] = id;
  if (file == nullptr) parents_[id] = entry.directory;
  if (file == nullptr) return nullptr;
  std::string part(std::size_t{1} << 20U, '\0');
  for (std::uint64_t at = 0;;) {
    const ::ssize_t size = ::pread(host_file, part.data(), part.size(), static_cast<::off_t>(at));
    if (size <= 0) return file->contents;
    const std::string_view bytes(part.data(), static_cast<std::size_t>(size));
    file->contents->load(at, bytes);
    file->add_write(0, at, bytes, true);
    file->persist({}, 0, 0);
    at += bytes.size();
  }
}

void Storage::set_attributes(InodeId id, const Attributes& attributes) {
  add_change({.kind = ChangeKind::attributes,
              .inode = id,
              .modified = attributes.modified,
              .attributes = attributes});
}

void Storage::set_entries(std::vector<EntryChange> changes) {
  MetadataChange change{.kind = ChangeKind::entries};
  for (const EntryChange& each : changes) {
    const InodeId old = std::exchange(entries_[{each.directory, each.name}], each.inode);
    change.keys.push_back(entry_key(each.directory, each.name));
    for (const InodeId id : {old, each.inode}) {
      if (id != 0) change.keys.push_back(names_key(id));
    }
    // A file does not move into a directory whose own name is lost.
    const bool moves = each.inode != 0 && changes.front().directory != changes.back().directory;
    for (InodeId above = moves ? each.directory : 0; above != 0; above = parents_[above]) {
      change.keys.push_back(names_key(above));
    }
    if (changes.size() > 1 && directories_.contains(each.inode)) {
      change.keys.push_back(kDirectoryMoveKey);
    }
    if (directories_.contains(old)) {
      // A directory is removed only after the files that were moved out of it.
      for (auto at = entries_.lower_bound({old, ""});
           at != entries_.end() && at->first.first == old; ++at) {
        if (at->second == 0) change.keys.push_back(entry_key(old, at->first.second));
      }
    }
    if (StoredFile* const unnamed = find(old)) unnamed->inode_changed = sequence_ + 1;
  }
  for (const EntryChange& each : changes) {
    StoredFile* const named = find(each.inode);
    if (named == nullptr && each.inode != 0) parents_[each.inode] = each.directory;
    if (named == nullptr) continue;
    // A new inode is in the same transaction as its first name, even for fdatasync(2).
    if (named->inode_changed == 0) named->layout_changed = sequence_ + 1;
    named->inode_changed = sequence_ + 1;
  }
  change.entries = std::move(changes);
  add_change(std::move(change));
}

void Storage::release(InodeId id) {
  if (is_frozen_) return;
  if (directories_.erase(id) != 0) count(-static_cast<std::int64_t>(kBlockBytes), 0);
  StoredFile* const file = find(id);
  if (file == nullptr || !file->contents) return;
  show_removed(hardware_, *file);
  file->contents->drop({});
  file->contents->stored_ = nullptr;
  file->contents.reset();
  file->drop_unsubmitted();
  watched_.erase(id);
  mapped_read_only_.erase(id);
  add_change({.kind = ChangeKind::release, .inode = id, .keys = {names_key(id)}});
}

// ---- Contents ------------------------------------------------------------------------------

void Storage::set_path(InodeId id, const std::string& path) {
  if (const StoredFile* const file = find(id)) hardware_.disk().set_path(file->name, path);
}

void Storage::note_opened(const StoredFile& file) {
  hardware_.disk().note_opened(file.name);
}

bool Storage::read_from_disk(const StoredFile& file, std::uint64_t offset, std::string& data) {
  hardware_.disk().count_read(data.size());
  if (data.empty() || !hardware_.disk().has_troubles()) return true;
  // The first run of clean pages stands for all of them.
  const std::uint64_t end = offset + data.size();
  const auto skip = [&](std::uint64_t at, bool is_dirty) {
    while (at < end && file.is_dirty({at, at + 1}) == is_dirty)
      at = (at / kBlockBytes + 1) * kBlockBytes;
    return std::min(at, end);
  };
  const std::uint64_t from = skip(offset, true);
  const std::string cached = data.substr(from - offset, skip(from, false) - from);
  std::string read = cached;
  const bool is_ok = cached.empty() || hardware_.disk().read_now(file.image_at(from), read);
  if (read != cached) {
    has_failed_ = true;
    const auto same = std::ranges::mismatch(read, cached).in1 - read.begin();
    bad_reads_.push_back("a read of " + printable(hardware_.disk().path_of(file.name)) +
                         (is_ok ? " returned wrong data" : " failed") + " at offset " +
                         std::to_string(from + static_cast<std::uint64_t>(same)));
  }
  data.replace(from - offset, read.size(), read);
  return is_ok;
}

void Storage::on_write(StoredFile& file, std::uint64_t offset, std::string_view data, bool grows,
                       Nanoseconds wall) {
  // Timestamps have the resolution of the timer tick, and an unchanged one needs no commit.
  constexpr Nanoseconds kTimerTick = 4 * kMillisecond;
  // As dirty_background_bytes: it also bounds the memory of pending writes.
  constexpr std::uint64_t kDirtyBytesMax = std::uint64_t{64} << 20U;
  if (!file.is_dirty()) file.dirty_since = now();
  dirty_.insert(file.id);
  file.add_write(++sequence_, offset, data, grows);
  show_written(hardware_, file, {offset, offset + data.size()});
  if (wall / kTimerTick != file.contents->modified / kTimerTick) file.inode_changed = sequence_;
  // A page is written whole, so this write also saves what an I/O error has dropped from it.
  for (const std::uint64_t end : {offset, offset + data.size() - 1}) {
    const std::uint64_t page = end / kBlockBytes * kBlockBytes;
    if (file.take_dropped(page)) {
      file.add_write(sequence_, page, file.contents->read(page, kBlockBytes), false);
    }
  }
  if (file.unsubmitted_bytes() > kDirtyBytesMax && !is_frozen_) start_write_back(file, {});
}

void Storage::change_layout(StoredFile& file, MetadataChange change) {
  change.inode = file.id;
  add_change(std::move(change));
  file.layout_changed = sequence_;
}

void Storage::on_resize(StoredFile& file, std::uint64_t size, bool shrinks, Nanoseconds wall) {
  file.was_emptied = file.was_emptied || size == 0;
  if (size == 0) show_removed(hardware_, file);
  change_layout(file, {.kind = shrinks ? ChangeKind::shrink : ChangeKind::grow,
                       .range = {.from = size},
                       .modified = wall});
}

void Storage::on_allocate(StoredFile& file, ByteRange blocks) {
  change_layout(file, {.kind = ChangeKind::allocate, .range = blocks});
}

void Storage::on_punch_hole(StoredFile& file, ByteRange range) {
  // The hole may replace the pending write that gave the file its size.
  const std::uint64_t size = file.contents->size();
  if (range.from < size && range.to >= size) {
    change_layout(file, {.kind = ChangeKind::grow, .range = {.from = size}});
  }
  change_layout(file, {.kind = ChangeKind::punch_hole, .range = range});
}

// ---- Shared mappings -----------------------------------------------------------------------

void Storage::on_watched(StoredFile& file) {
  if (watched_.empty()) stores_collected_ = now();
  watched_.insert(file.id);
  mapped_read_only_.erase(file.id);
}

StoredFile* Storage::mapped_file(std::uint64_t host_device, std::uint64_t host_inode) const {
  for (const TreeSet<InodeId>* const ids : {&watched_, &mapped_read_only_}) {
    for (const InodeId id : *ids) {
      struct ::stat about {};
      StoredFile* const file = find(id);
      if (::fstat(file->contents->host_file(), &about) == 0 && about.st_ino == host_inode &&
          about.st_dev == host_device) {
        return file;
      }
    }
  }
  return nullptr;
}

void Storage::collect_stores() {
  for (const InodeId id : watched_) find(id)->contents->collect_stores();
  stores_collected_ = now();
}

void Storage::on_programs_killed() {
  collect_stores();
  for (const InodeId id : std::exchange(watched_, {})) find(id)->contents->is_watched_ = false;
  mapped_read_only_.clear();
  for (auto& [token, request] : requests_) request.on_io = {};
  has_failed_ = false;
}

// ---- Space ---------------------------------------------------------------------------------

bool Storage::has_room(const StoredFile& file, std::uint64_t bytes) {
  if (hardware_.disk().has_room(file.name, bytes)) return true;
  has_failed_ = true;
  return false;
}

void Storage::count(std::int64_t allocated_bytes, std::int64_t held_bytes) {
  used_bytes_ += static_cast<std::uint64_t>(allocated_bytes);
  held_bytes_ += static_cast<std::uint64_t>(held_bytes);
  hardware_.disk().set_used(used_bytes_);
}

Storage::Space Storage::space() const {
  // A disk without `capacity` reports this size, and never fills up.
  constexpr std::uint64_t kUsualBytes = std::uint64_t{64} << 30U;
  const std::uint64_t capacity = hardware_.disk().options().capacity_bytes;
  const std::uint64_t total = capacity != 0 ? capacity : kUsualBytes;
  const std::uint64_t free =
      std::min(total - std::min(total, used_bytes_), hardware_.disk().free_bytes());
  return {.total_blocks = total / kBlockBytes, .free_blocks = free / kBlockBytes};
}

}  // namespace rejoin::sim::real
