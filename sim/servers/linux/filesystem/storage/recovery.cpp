// Reads a file system back from its disk.
#include <sys/stat.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/disk.hpp"
#include "sim/servers/linux/filesystem/storage/storage.hpp"

namespace rejoin::sim::real {

namespace {

constexpr InodeId kFirstForeignId = InodeId{1} << 62U;

TreeSet<InodeId> reachable_inodes(const TreeMap<InodeId, StoredInode>& inodes) {
  TreeSet<InodeId> out;
  std::vector<InodeId> next;
  for (const auto& [id, inode] : inodes) {
    if (inode.attributes.mode == 0) next.push_back(id);
  }
  while (!next.empty()) {
    const auto at = inodes.find(next.back());
    next.pop_back();
    if (at == inodes.end() || !out.insert(at->first).second) continue;
    for (const auto& [name, id] : at->second.entries) next.push_back(id);
  }
  return out;
}

}  // namespace

void Storage::recover(const std::function<void(const TreeMap<InodeId, StoredInode>&)>& done) {
  using Kind = MetadataChange::Kind;
  TreeMap<InodeId, StoredInode> inodes;
  TreeSet<InodeId> created;
  // A wipe may have taken the metadata and left images, whose names new files would reuse.
  if (!hardware_.disk().has_image(Disk::kMetadataFile)) hardware_.disk().wipe();
  for (const MetadataChange& change : journal_.read_log()) {
    for (const EntryChange& each : change.entries) {
      inodes[each.directory].entries[each.name] = each.inode;
    }
    if (change.kind == Kind::create) {
      created.insert(change.inode);
      if (change.inode < kFirstForeignId) last_id_ = std::max(last_id_, change.inode);
      if (S_ISREG(change.attributes.mode)) add_file(change.inode, change.image);
    }
    if (created.contains(change.inode) &&
        (change.kind == Kind::create || change.kind == Kind::attributes)) {
      inodes[change.inode].attributes = change.attributes;
    }
    if (StoredFile* const file = find(change.inode)) file->replay(change);
    if (change.kind == Kind::release) files_.erase(change.inode);
  }
  const TreeSet<InodeId> reachable = reachable_inodes(inodes);
  algo::erase_if(inodes, [&](const auto& each) { return !reachable.contains(each.first); });
  for (auto at = files_.begin(); at != files_.end();) {
    const bool is_orphan = !reachable.contains(at->first);
    if (is_orphan) at->second->apply({.kind = Kind::release});
    at = is_orphan ? files_.erase(at) : std::next(at);
  }
  count(0, 0);
  for (auto& [id, inode] : inodes) {
    for (const auto& [name, child] : inode.entries) {
      entries_[{id, name}] = child;
      if (child != 0 && find(child) == nullptr) parents_[child] = id;
    }
    if (S_ISDIR(inode.attributes.mode) && id < kFirstForeignId) {
      directories_.insert(id);
      count(kBlockBytes, 0);
    }
    StoredFile* const file = find(id);
    if (file == nullptr) continue;
    const ByteRange first = file->written().next(0);
    const bool is_wiped =
        !first.is_empty() && !hardware_.disk().has_image(file->image_at(first.from));
    if (is_wiped) file->apply({.kind = Kind::shrink});
    CHECK_THAT(attach_contents(*file));
    Contents& contents = *file->contents;
    contents.set_size(file->durable_size());
    contents.modified = file->durable_modified();
    contents.allocated_ = file->allocated();
    count(static_cast<std::int64_t>(contents.allocated_.total()), 0);
    for (ByteRange run = file->written().next(0); !run.is_empty();
         run = file->written().next(run.to)) {
      contents.add_data(run);
    }
    file->inode_changed = committed_ = sequence_ = 1;
    inode.contents = file->contents;
  }
  done(inodes);
}

// Files with a pending change of their layout stay in the page cache.
std::vector<std::pair<InodeId, std::uint64_t>> Storage::images_to_load() const {
  TreeSet<InodeId> changing;
  for (const MetadataChange& change : journal_.pending()) changing.insert(change.inode);
  std::vector<std::pair<InodeId, std::uint64_t>> out;
  for (const auto& [id, file] : files_) {
    if (changing.contains(id)) continue;
    for (ByteRange run = file->written().next(0); !run.is_empty();) {
      const std::uint64_t start = run.from / kImageBytes * kImageBytes;
      out.emplace_back(id, start);
      run = file->written().next(start + kImageBytes);
    }
  }
  return out;
}

void Storage::load_image(StoredFile& file, std::uint64_t start, ByteView image) {
  const std::string_view bytes(reinterpret_cast<const char*>(image.data()), image.size());
  const std::uint64_t end = std::min(start + bytes.size(), file.contents->size());
  const auto load = [&](ByteRange range) {
    if (!range.is_empty()) {
      file.contents->load(range.from, bytes.substr(range.from - start, range.to - range.from));
    }
  };
  for (ByteRange run = file.written().next(start); run.from < end;
       run = file.written().next(run.to)) {
    ByteRange clean{run.from, std::min(run.to, end)};
    for (std::uint64_t page = clean.from; page < clean.to; page += kBlockBytes) {
      if (!file.is_dirty({page, page + 1})) continue;
      load({clean.from, page});
      clean.from = page + kBlockBytes;
    }
    load(clean);
  }
}

void Storage::peek_contents() {
  for (const auto& [id, start] : images_to_load()) {
    load_image(*find(id), start, hardware_.disk().image(find(id)->image_at(start)));
  }
}

void Storage::read_contents(Done done) {
  const auto on_io = [this, done = std::move(done)](IoStatus status, ByteView /*metadata*/) {
    status == IoStatus::failed ? done(false) : read_images(images_to_load(), done);
  };
  requests_[++last_token_].on_io = on_io;
  hardware_.read(Disk::kMetadataFile, IoToken(last_token_));
}

void Storage::read_images(std::vector<std::pair<InodeId, std::uint64_t>> images, Done done) {
  if (images.empty()) return done(true);
  const std::pair<InodeId, std::uint64_t> next = images.back();
  images.pop_back();
  StoredFile& file = *find(next.first);
  requests_[++last_token_].on_io = [this, &file, start = next.second, images = std::move(images),
                                    done = std::move(done), was_dirty = file.is_dirty()](
                                       IoStatus status, ByteView data) mutable {
    if (status == IoStatus::failed) return done(false);
    // A write-back may have cleaned pages since the disk has read them.
    load_image(file, start, was_dirty ? hardware_.disk().image(file.image_at(start)) : data);
    read_images(std::move(images), std::move(done));
  };
  hardware_.read(file.image_at(next.second), IoToken(last_token_));
}

}  // namespace rejoin::sim::real
