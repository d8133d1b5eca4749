#include "sim/servers/linux/filesystem/storage/shown_files.hpp"

#include <unistd.h>

#include <algorithm>

#include "sim/kernel/disk.hpp"
#include "sim/servers/linux/filesystem/storage/contents.hpp"
#include "sim/servers/linux/filesystem/storage/stored_file.hpp"

namespace rejoin::sim::real {

namespace shown_files {
namespace {

ByteRange with_context(ByteRange range) {
  return {range.from - std::min(range.from, FileChange::kContextBytes),
          range.to + FileChange::kContextBytes};
}

// Shows the durable bytes in `shown`, one image at a time.
void show_images(Hardware& hardware, const StoredFile& file, FileChange change, ByteRange shown) {
  std::string before;
  for (change.offset = shown.from; change.offset < shown.to;
       change.offset = (change.offset / kImageBytes + 1) * kImageBytes) {
    const std::string_view image = hardware.disk().contents_of(file.image_at(change.offset));
    change.bytes = image.substr(std::min<std::uint64_t>(change.offset % kImageBytes, image.size()),
                                shown.to - change.offset);
    if (!change.bytes.empty()) hardware.show(change);
    if (!before.empty()) {
      // A value may span two images.
      FileChange seam = change;
      seam.offset -= before.size();
      seam.bytes = before.append(change.bytes.substr(0, FileChange::kContextBytes));
      hardware.show(seam);
    }
    before.clear();
    if ((change.offset + change.bytes.size()) % kImageBytes == 0)
      before = change.bytes.substr(change.bytes.size() -
                                   std::min(change.bytes.size(), FileChange::kContextBytes));
  }
}

}  // namespace
}  // namespace shown_files

void show_written(Hardware& hardware, const StoredFile& file, ByteRange range) {
  if (!hardware.is_traced()) return;
  const ByteRange shown = shown_files::with_context(range);
  hardware.show({.kind = FileChange::Kind::written,
                 .file = file.id,
                 .path = hardware.disk().path_of(file.name),
                 .offset = shown.from,
                 .bytes = file.contents->read(shown.from, shown.to - shown.from),
                 .from = range.from,
                 .to = range.to});
}

void show_synced(Hardware& hardware, const StoredFile& file, ByteRange range) {
  if (!hardware.is_traced()) return;
  const std::string path = hardware.disk().path_of(file.name);
  shown_files::show_images(hardware, file,
                           {.kind = FileChange::Kind::synced,
                            .file = file.id,
                            .path = path,
                            .from = range.from,
                            .to = range.to},
                           shown_files::with_context(range));
}

void show_removed(Hardware& hardware, const StoredFile& file) {
  if (!hardware.is_traced()) return;
  hardware.show({.kind = FileChange::Kind::removed,
                 .file = file.id,
                 .path = hardware.disk().path_of(file.name)});
}

void show_whole(Hardware& hardware, const StoredFile& file, FileChange listed, bool is_cached) {
  constexpr std::uint64_t kPartBytes = std::uint64_t{1} << 20U;
  listed.file = file.id;
  if (!is_cached) {
    for (ByteRange run = file.written().next(0); run.from < file.durable_size();
         run = file.written().next(run.to))
      shown_files::show_images(hardware, file, listed,
                               {run.from, std::min(run.to, file.durable_size())});
    return;
  }
  // The host knows which pages have data, also those that were written through a mapping.
  const int host_file = file.contents->host_file();
  for (::off_t data = ::lseek(host_file, 0, SEEK_DATA); data >= 0;) {
    const ::off_t hole = ::lseek(host_file, data, SEEK_HOLE);
    const auto end = static_cast<std::uint64_t>(hole);
    for (listed.offset = static_cast<std::uint64_t>(data); listed.offset < end;
         listed.offset += kPartBytes) {
      const std::string part = file.contents->read(
          listed.offset, std::min(kPartBytes, end - listed.offset) + FileChange::kContextBytes);
      listed.bytes = part;
      hardware.show(listed);
    }
    data = ::lseek(host_file, hole, SEEK_DATA);
  }
}

}  // namespace rejoin::sim::real
