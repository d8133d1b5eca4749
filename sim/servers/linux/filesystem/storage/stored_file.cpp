#include "sim/servers/linux/filesystem/storage/stored_file.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/random.hpp"
#include "sim/kernel/disk.hpp"
#include "sim/servers/linux/filesystem/storage/shown_files.hpp"

namespace rejoin::sim::real {

// ---- Pending writes ------------------------------------------------------------------------

void StoredFile::add_write(Sequence sequence, std::uint64_t offset, std::string_view data,
                           bool grows) {
  // A power failure can leave any of a page's versions, but so many are variety enough.
  constexpr std::size_t kVersionsMax = 8;
  if (grows) growth_.push_back({.sequence = sequence, .size = offset + data.size()});
  while (!data.empty()) {
    const std::string_view part = data.substr(0, kBlockBytes - offset % kBlockBytes);
    std::vector<Write>& writes = dirty_[offset / kBlockBytes * kBlockBytes];
    if (writes.size() >= kVersionsMax && !writes.back().is_submitted &&
        writes.back().offset == offset && writes.back().bytes.size() == part.size() &&
        (growth_.empty() || growth_.back().sequence < writes.back().sequence) &&
        layout_changed < writes.back().sequence) {
      unsubmitted_bytes_ -= part.size();
      writes.pop_back();
    }
    writes.push_back({.sequence = sequence, .offset = offset, .bytes = std::string(part)});
    unsubmitted_bytes_ += part.size();
    offset += part.size();
    data.remove_prefix(part.size());
  }
}

bool StoredFile::is_dirty(ByteRange range) const {
  const auto at = dirty_.lower_bound(range.outer_blocks().from);
  return at != dirty_.end() && at->first < range.to;
}

bool StoredFile::needs_metadata(ByteRange range) const {
  range = range.outer_blocks();
  for (auto at = dirty_.lower_bound(range.from); at != dirty_.end() && at->first < range.to; ++at) {
    if (!written_.contains(at->first)) return true;
    for (const Write& write : at->second) {
      if (write.offset + write.bytes.size() > size_) return true;
    }
  }
  return false;
}

std::uint64_t StoredFile::submit(ByteRange range) {
  range = range.outer_blocks();
  std::uint64_t bytes = 0;
  for (auto at = dirty_.lower_bound(range.from); at != dirty_.end() && at->first < range.to; ++at) {
    std::uint64_t of_page = 0;
    for (Write& write : at->second) {
      if (!std::exchange(write.is_submitted, true)) of_page += write.bytes.size();
    }
    unsubmitted_bytes_ -= of_page;
    bytes += std::min(of_page, kBlockBytes);
  }
  return bytes;
}

std::vector<StoredFile::Write> StoredFile::take(ByteRange range, Sequence up_to) {
  range = range.outer_blocks();
  std::vector<Write> out;
  for (auto at = dirty_.lower_bound(range.from); at != dirty_.end() && at->first < range.to;) {
    std::vector<Write>& writes = at->second;
    auto end = writes.begin();
    for (; end != writes.end() && end->sequence <= up_to; ++end) {
      if (!end->is_submitted) unsubmitted_bytes_ -= end->bytes.size();
      out.push_back(std::move(*end));
    }
    writes.erase(writes.begin(), end);
    at = writes.empty() ? dirty_.erase(at) : std::next(at);
  }
  return out;
}

void StoredFile::persist(ByteRange range, Sequence up_to, Nanoseconds modified) {
  store(take(range, up_to), /*is_sync=*/true);
  std::uint64_t size = size_;
  for (const Growth& each : growth_) {
    if (each.sequence <= up_to) size = std::max(size, std::min(each.size, range.outer_blocks().to));
  }
  algo::erase_if(growth_,
                 [&](const Growth& each) { return each.sequence <= up_to && each.size <= size; });
  if (size == size_ && (modified == 0 || modified == modified_)) return;
  commit({.kind = MetadataChange::Kind::grow, .range = {.from = size}, .modified = modified});
}

Bytes StoredFile::drop(ByteRange range, Sequence up_to) {
  Bytes out;
  for (const Write& write : take(range, up_to)) {
    out.insert(out.end(), write.bytes.begin(), write.bytes.end());
    dropped_.add(ByteRange{write.offset, write.offset + 1}.outer_blocks());
  }
  return out;
}

void StoredFile::drop_unsubmitted() {
  Sequence last = 0;
  for (auto at = dirty_.begin(); at != dirty_.end();) {
    algo::erase_if(at->second, [](const Write& write) { return !write.is_submitted; });
    if (!at->second.empty()) last = std::max(last, at->second.back().sequence);
    at = at->second.empty() ? dirty_.erase(at) : std::next(at);
  }
  algo::erase_if(growth_, [last](const Growth& each) { return each.sequence > last; });
  unsubmitted_bytes_ = 0;
}

bool StoredFile::take_dropped(std::uint64_t page) {
  if (!dropped_.contains(page)) return false;
  dropped_.remove({page, page + kBlockBytes});
  return true;
}

// ---- The durable state ---------------------------------------------------------------------

std::string StoredFile::image_at(std::uint64_t offset) const {
  return offset < kImageBytes ? name : name + '+' + std::to_string(offset / kImageBytes);
}

void StoredFile::store(const std::vector<Write>& writes, bool is_sync) {
  for (auto at = writes.begin(); at != writes.end();) {
    const std::uint64_t offset = at->offset;
    Bytes run;
    do {
      run.insert(run.end(), at->bytes.begin(), at->bytes.end());
      ++at;
    } while (at != writes.end() && at->offset == offset + run.size() &&
             at->offset % kImageBytes != 0);
    if (run.empty()) continue;
    hardware_.store(image_at(offset), offset % kImageBytes, run);
    if (is_sync) show_synced(hardware_, *this, {offset, offset + run.size()});
    const ByteRange blocks = ByteRange{offset, offset + run.size()}.outer_blocks();
    if (written_.missing(blocks) != 0) {
      commit({.kind = MetadataChange::Kind::written, .range = blocks});
    }
  }
}

void StoredFile::commit(const MetadataChange& change) {
  MetadataChange own = change;
  own.inode = id;
  replay(own);
  journal_.log(own);
}

void StoredFile::erase(ByteRange range, Sequence before) {
  for (ByteRange run = written_.next(range.from); run.from < range.to;) {
    const std::uint64_t start = run.from / kImageBytes * kImageBytes;
    hardware_.disk().erase(image_at(start), std::max(range.from, start) - start, range.to - start);
    run = written_.next(start + kImageBytes);
  }
  for (auto at = dirty_.lower_bound(range.outer_blocks().from);
       at != dirty_.end() && at->first < range.to;) {
    for (Write& write : at->second) {
      const std::uint64_t from = std::max(range.from, write.offset);
      const std::uint64_t end = write.offset + write.bytes.size();
      if (write.sequence > before || from >= std::min(end, range.to)) continue;
      if (range.to < end) {
        write.bytes.replace(from - write.offset, range.to - from, range.to - from, '\0');
        continue;
      }
      if (!write.is_submitted) unsubmitted_bytes_ -= end - from;
      write.bytes.resize(from - write.offset);
    }
    algo::erase_if(at->second, [](const Write& write) { return write.bytes.empty(); });
    at = at->second.empty() ? dirty_.erase(at) : std::next(at);
  }
}

void StoredFile::apply(const MetadataChange& change) {
  using Kind = MetadataChange::Kind;
  if (change.kind == Kind::write_back) return persist(change.range, change.covers, 0);
  if (change.kind == Kind::shrink || change.kind == Kind::punch_hole ||
      change.kind == Kind::release) {
    erase(change.range, change.sequence);
  }
  for (Growth& each : growth_) {
    if (change.kind != Kind::shrink || each.sequence > change.sequence) break;
    each.size = std::min(each.size, change.range.from);
  }
  commit(change);
}

void StoredFile::replay(const MetadataChange& change) {
  using Kind = MetadataChange::Kind;
  if (change.modified != 0) modified_ = change.modified;
  if (change.kind == Kind::shrink) size_ = change.range.from;
  if (change.kind == Kind::grow) size_ = std::max(size_, change.range.from);
  if (change.kind == Kind::allocate) allocated_.add(change.range);
  if (change.kind == Kind::written) written_.add(change.range);
  if (change.kind == Kind::shrink || change.kind == Kind::punch_hole) {
    allocated_.remove(change.range.inner_blocks());
    written_.remove(change.range.inner_blocks());
  }
}

// ---- Power failure -------------------------------------------------------------------------

StoredFile::Growth StoredFile::surviving_size(const PowerFailure& failure) const {
  const auto eligible = static_cast<std::uint64_t>(algo::count_if(
      growth_, [&](const Growth& each) { return each.sequence <= failure.metadata_up_to; }));
  const std::uint64_t kept =
      failure.leaves_garbage ? eligible : below(mix(failure.key, 1), eligible + 1);
  if (kept == 0) return {.sequence = 0, .size = size_};
  Growth out = growth_[kept - 1];
  const std::uint64_t before = kept == 1 ? size_ : growth_[kept - 2].size;
  const ByteRange boundaries = ByteRange{before + 1, out.size}.inner_blocks();
  if (failure.is_interrupted && boundaries.from <= boundaries.to) {
    const std::uint64_t count = (boundaries.to - boundaries.from) / kBlockBytes + 1;
    out.size = boundaries.from + below(mix(failure.key, 3), count) * kBlockBytes;
  }
  out.size = std::max(out.size, size_);
  return out;
}

std::uint64_t StoredFile::pending_bytes() const {
  std::uint64_t out = 0;
  for (const auto& [page, writes] : dirty_) {
    for (const Write& write : writes) out += write.bytes.size();
  }
  return out;
}

std::uint64_t StoredFile::lose_power(const PowerFailure& failure) {
  constexpr std::uint64_t kSectorBytes = 512;
  const std::uint64_t unit = failure.tears_pages ? kSectorBytes : kBlockBytes;
  const Growth grown = surviving_size(failure);
  std::vector<Write> kept;
  for (const auto& [page, writes] : dirty_) {
    const Sequence limit =
        written_.contains(page) ? failure.overwrites_up_to : failure.metadata_up_to;
    const bool is_appended = failure.appends_in_order && page + kBlockBytes > size_;
    std::uint64_t least = 0;
    std::uint64_t most = 0;
    for (const Write& write : writes) {
      most += write.sequence <= limit ? 1 : 0;
      least += is_appended && write.sequence <= grown.sequence ? 1 : 0;
    }
    // Each unit has one of the versions that its page went through.
    for (std::uint64_t from = page; from < std::min(page + kBlockBytes, grown.size); from += unit) {
      const std::uint64_t version = least + below(mix(failure.key, from + 4), most - least + 1);
      for (std::size_t n = 0; n < version; ++n) {
        const Write& write = writes[n];
        const std::uint64_t first = std::max(from, write.offset);
        const std::uint64_t end =
            std::min({from + unit, grown.size, write.offset + write.bytes.size()});
        if (first >= end) continue;
        kept.push_back(
            {.offset = first, .bytes = write.bytes.substr(first - write.offset, end - first)});
      }
    }
  }
  if (failure.leaves_garbage && !kept.empty()) {
    std::uint64_t state = mix(failure.key, 0);
    for (char& byte : kept.back().bytes) {
      state = mix(state, 0);
      byte = static_cast<char>(state);
    }
  }
  store(kept, /*is_sync=*/false);
  if (grown.size != size_) {
    commit({.kind = MetadataChange::Kind::grow, .range = {.from = grown.size}});
  }
  if (failure.leaves_garbage && !kept.empty()) kept.pop_back();
  std::uint64_t out = 0;
  for (const Write& write : kept) out += write.bytes.size();
  return out;
}

}  // namespace rejoin::sim::real
