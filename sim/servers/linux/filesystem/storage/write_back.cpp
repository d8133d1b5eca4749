// How changes become durable: by syncs, in the background, or by chance before a power failure.
#include <algorithm>
#include <cerrno>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/disk.hpp"
#include "sim/servers/linux/filesystem/storage/storage.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

constexpr Nanoseconds kDirtyExpire = 30 * kSecond;  // dirty_expire_centisecs

Journal::Choice changes_up_to(Sequence last) {
  return [last](const MetadataChange& change) { return change.sequence <= last; };
}

}  // namespace

// ---- Requests to the disk ------------------------------------------------------------------

void Storage::flush(std::string_view name, std::uint64_t bytes,
                    std::function<void(IoStatus, Flushed)> on_flushed, Done done) {
  Request& request = requests_[++last_token_];
  request.on_flushed = std::move(on_flushed);
  if (done) {
    request.on_io = [done = std::move(done)](IoStatus status, ByteView /*data*/) {
      done(status == IoStatus::ok);
    };
  }
  hardware_.flush(name, bytes, IoToken(last_token_));
}

void Storage::on_flushed(std::uint64_t token, IoStatus status, Flushed result) {
  has_failed_ = has_failed_ || status != IoStatus::ok;
  std::exchange(requests_.at(token).on_flushed, {})(status, result);
}

void Storage::on_io(std::uint64_t token, IoStatus status, ByteView data) {
  auto request = requests_.extract(token);
  if (!request.empty() && request.mapped().on_io) request.mapped().on_io(status, data);
}

// ---- Metadata ------------------------------------------------------------------------------

void Storage::commit(const Journal::Choice& is_chosen) {
  for (const MetadataChange& change : journal_.take(is_chosen)) {
    committed_ = std::max(committed_, change.sequence);
    StoredFile* const file = find(change.inode);
    file != nullptr ? file->apply(change) : journal_.log(change);
    if (change.kind == MetadataChange::Kind::release) files_.erase(change.inode);
  }
}

// A commit that fails stays pending. A real file system would turn read-only instead.
void Storage::commit_later(const Journal::Choice& is_chosen, Done done) {
  const std::vector<MetadataChange>& pending = journal_.pending();
  if (algo::none_of(pending, is_chosen)) {
    if (done) done(true);
    return;
  }
  const auto on_flushed = [this, is_chosen](IoStatus /*status*/, Flushed result) {
    if (result == Flushed::written || result == Flushed::misdirected) commit(is_chosen);
  };
  flush(Disk::kMetadataFile, 0, on_flushed, std::move(done));
}

Outcome Storage::sync_directory(Linux& os, GuestThread& thread, InodeId id) {
  const auto is_chosen = [this, id, last = sequence_](const MetadataChange& change) {
    const auto is_here = [id](const EntryChange& each) { return each.directory == id; };
    return change.sequence <= last &&
           (journal_.is_ordered() || change.inode == id || algo::any_of(change.entries, is_here));
  };
  return os.await_answer(thread, [&](const Linux::Answer& answer) {
    commit_later(is_chosen, [answer](bool is_ok) { answer(is_ok ? 0 : -EIO); });
  });
}

// ---- Data ----------------------------------------------------------------------------------

bool Storage::settle_fault(StoredFile& file, ByteRange range, Sequence up_to, IoStatus status,
                           Flushed result) {
  if (status != IoStatus::ok) ++file.errors;
  if (result != Flushed::dropped && result != Flushed::misdirected) return false;
  const Bytes lost = file.drop(range, up_to);
  if (result == Flushed::misdirected) hardware_.disk().store_elsewhere(file.name, lost);
  return true;
}

void Storage::sync(StoredFile& file, ByteRange range, bool data_only, Done done) {
  file.contents->collect_stores(range);
  const Sequence last = sequence_;
  const InodeId id = file.id;
  // ext4_sync_file commits only if the running transaction has changed this inode.
  const bool commits_all = journal_.is_ordered() &&
                           ((data_only ? file.layout_changed : file.inode_changed) > committed_ ||
                            file.needs_metadata(range));
  const auto is_chosen = [=, is_ordered = journal_.is_ordered()](const MetadataChange& change) {
    const bool is_needed = !data_only || change.kind != MetadataChange::Kind::attributes;
    return change.sequence <= last && (is_ordered ? commits_all : change.inode == id && is_needed);
  };
  const std::vector<MetadataChange>& pending = journal_.pending();
  if (!file.is_dirty(range) && algo::none_of(pending, is_chosen)) {
    if (done) done(true);
    return;
  }
  const Nanoseconds modified = commits_all || !data_only ? file.contents->modified : 0;
  const auto on_flushed = [=, this](IoStatus status, Flushed result) {
    if (StoredFile* const same = find(id)) (void)settle_fault(*same, range, last, status, result);
    if (result == Flushed::only_cached) return;
    commit(is_chosen);
    if (commits_all) committed_ = std::max(committed_, last);
    if (StoredFile* const same = find(id)) same->persist(range, last, modified);
  };
  flush(file.name, file.submit(range), on_flushed, std::move(done));
}

void Storage::sync_mapping(StoredFile& file, ByteRange range, Done done) {
  sync(file, range, true, [this, id = file.id, done = std::move(done)](bool /*is_ok*/) {
    StoredFile* const same = find(id);
    done(same == nullptr || std::exchange(same->errors_reported, same->errors) == same->errors);
  });
}

void Storage::start_write_back(StoredFile& file, ByteRange range, Done done) {
  if (!file.is_dirty(range)) {
    if (done) done(true);
    return;
  }
  const Sequence last = sequence_;
  const InodeId id = file.id;
  // ext4 journals the new size when it submits the blocks, and marks them as written only when the
  // device is done (dioread_nolock). A commit between the two leaves zeros.
  if (journal_.is_ordered() && file.needs_metadata(range)) {
    const std::uint64_t size = std::min(file.contents->size(), range.outer_blocks().to);
    change_layout(file, {.kind = MetadataChange::Kind::grow, .range = {.from = size}});
  }
  const auto on_flushed = [=, this](IoStatus status, Flushed result) {
    StoredFile* const same = find(id);
    if (same == nullptr || settle_fault(*same, range, last, status, result)) return;
    if (result == Flushed::only_cached || !same->contents) return;
    // The next commit flushes the device's cache.
    add_change(
        {.kind = MetadataChange::Kind::write_back, .inode = id, .range = range, .covers = last});
  };
  flush(file.name, file.submit(range), on_flushed, std::move(done));
}

// auto_da_alloc (ext4(5)) starts writing the new file, but does not wait.
void Storage::on_replace(InodeId id) {
  StoredFile* const file = find(id);
  if (file != nullptr && journal_.is_ordered() && file->needs_metadata({})) {
    start_write_back(*file, {});
  }
}

void Storage::on_close(StoredFile& file) {
  if (is_frozen_) return;
  // auto_da_alloc also covers a file that was truncated and written again.
  if (std::exchange(file.was_emptied, false) && journal_.is_ordered()) start_write_back(file, {});
}

void Storage::sync_all(Done done) {
  collect_stores();
  struct Progress {
    std::size_t left = 1;
    bool is_ok = true;
  };
  const Done one_done = [progress = std::make_shared<Progress>(Progress{dirty_.size() + 1}),
                         done = std::move(done)](bool is_ok) {
    progress->is_ok = progress->is_ok && is_ok;
    if (--progress->left == 0) done(progress->is_ok);
  };
  for (const InodeId id : TreeSet<InodeId>(dirty_)) {
    StoredFile* const file = find(id);
    file != nullptr && file->contents ? sync(*file, {}, false, one_done) : one_done(true);
  }
  commit_later(changes_up_to(sequence_), one_done);
}

// ---- In the background ---------------------------------------------------------------------

bool Storage::is_dirty() const {
  return !dirty_.empty() || !watched_.empty() || !journal_.pending().empty();
}

void Storage::write_back() {
  const Nanoseconds expired = now() - kDirtyExpire;
  // Comparing pages is expensive, so mapped files are examined only when they would expire.
  const bool examines = stores_collected_ <= expired;
  if (examines) collect_stores();
  for (const InodeId id : TreeSet<InodeId>(dirty_)) {
    StoredFile* const file = find(id);
    if (file == nullptr || !file->contents || !file->is_dirty()) {
      dirty_.erase(id);
    } else if (file->dirty_since <= expired || (examines && watched_.contains(id))) {
      file->dirty_since = now();
      sync(*file, {}, true, {});
    }
  }
  commit_later(
      [last = sequence_, expired,
       is_ordered = journal_.is_ordered()](const MetadataChange& change) {
        return change.sequence <= last && (is_ordered || change.made_at <= expired);
      },
      {});
}

// ---- Power failure -------------------------------------------------------------------------

void Storage::on_power_off(bool is_clean) {
  freeze();
  collect_stores();
  if (is_clean) {
    commit(changes_up_to(kAllChanges));
    for (const auto& [id, file] : files_) file->persist({}, kAllChanges, 0);
    return;
  }
  const std::uint64_t key = hardware_.random("power", static_cast<std::uint64_t>(now()), 0);
  // An idle kernel writes nothing before it expires, so the loss of everything must be common.
  const bool loses_all = key % 3 == 0;
  const std::vector<MetadataChange>& pending = journal_.pending();
  const std::uint64_t prefix = below(mix(key, 0), pending.size() + 1);
  const Sequence last = prefix == 0 ? 0 : pending[prefix - 1].sequence;
  const std::uint64_t share = mix(key, 1) % 4;
  commit([&](const MetadataChange& change) {
    if (loses_all) return false;
    return journal_.is_ordered() ? change.sequence <= last
                                 : mix(key, change.sequence + 3) % 4 <= share;
  });
  // The flusher writes one file at a time, so only one can be cut off inside of a write.
  algo::erase_if(dirty_,
                 [this](InodeId id) { return find(id) == nullptr || !find(id)->is_dirty(); });
  std::uint64_t until_interrupted = below(mix(key, 2), 2 * dirty_.size() + 1);
  TreeMap<InodeId, std::uint64_t> lost_bytes;
  for (const InodeId id : dirty_) {
    StoredFile* const file = find(id);
    lost_bytes[id] = file->pending_bytes();
    const bool is_interrupted = until_interrupted-- == 0;
    const bool is_torn = hardware_.disk().tears_now(file->name);
    if (loses_all && !is_torn) continue;
    PowerFailure failure{.key = mix(key, inode_key(id)),
                         .overwrites_up_to = kAllChanges,
                         .appends_in_order = journal_.is_ordered() && !is_torn,
                         .tears_pages = !journal_.is_ordered() || is_torn,
                         .is_interrupted = is_interrupted && !is_torn,
                         .leaves_garbage = is_torn};
    for (const MetadataChange& lost : pending) {
      const bool frees = lost.kind == MetadataChange::Kind::shrink ||
                         lost.kind == MetadataChange::Kind::punch_hole;
      if (lost.inode != id || !frees) continue;
      failure.overwrites_up_to = lost.sequence;
      break;
    }
    failure.metadata_up_to = failure.appends_in_order && !pending.empty()
                                 ? pending.front().sequence
                                 : failure.overwrites_up_to;
    lost_bytes[id] -= file->lose_power(failure);
  }
  report_losses(lost_bytes);
}

void Storage::report_losses(const TreeMap<InodeId, std::uint64_t>& lost_bytes) {
  TreeSet<InodeId> unnamed;
  for (const MetadataChange& lost : journal_.pending()) {
    for (const EntryChange& entry : lost.entries) unnamed.insert(entry.inode);
  }
  Disk& disk = hardware_.disk();
  for (const auto& [id, file] : files_) {
    const std::uint64_t bytes = lost_bytes.contains(id) ? lost_bytes.at(id) : 0;
    if (file->contents == nullptr || (bytes == 0 && !unnamed.contains(id))) continue;
    disk.note_loss(
        {Disk::Harm::unsynced_lost, disk.path_of(file->name), bytes, unnamed.contains(id)});
  }
}

}  // namespace rejoin::sim::real
