// Shows the files of a host to a trace. A resident has its own file system, and shows that itself.
#include <algorithm>

#include "sim/kernel/host.hpp"

namespace rejoin::sim {

void Host::show(const FileChange& change) {
  engine_.trace->on_file(engine_.now, engine_.events, spec_.address, change);
}

// Each replacement of a file counts as another file.
FileChange Host::change_of(FileChange::Kind kind, std::string_view file, std::string_view contents,
                           std::uint64_t from) {
  const std::uint64_t name = hash64(file);
  const std::uint64_t offset = from - std::min(from, FileChange::kContextBytes);
  return {.kind = kind,
          .file = mix(name, replacements_[name]),
          .path = file,
          .offset = offset,
          .bytes = contents.substr(std::min<std::uint64_t>(offset, contents.size())),
          .from = from,
          .to = contents.size()};
}

void Host::show_append(std::string_view file, std::uint64_t bytes) {
  const std::string_view contents = disk_.contents_of(file);
  show(change_of(FileChange::Kind::written, file, contents, contents.size() - bytes));
}

void Host::show_replacement(std::string_view file) {
  const FileChange old = change_of(FileChange::Kind::removed, file, {}, 0);
  ++replacements_[hash64(file)];
  show(change_of(FileChange::Kind::written, file, disk_.contents_of(file), 0));
  show(old);
}

void Host::show_synced(const std::vector<DurableWrite>& writes) {
  for (const DurableWrite& write : writes) {
    for (const std::string& file : disk_.file_names()) {
      if (hash64(file) != write.file_hash) continue;
      const ByteView durable = disk_.image(file).first(write.offset + write.length);
      show(change_of(FileChange::Kind::synced, file,
                     {reinterpret_cast<const char*>(durable.data()), durable.size()},
                     write.offset));
    }
  }
}

void Host::list_files(FileChange::Kind kind) {
  if (resident_ != nullptr) {
    resident_->list_files(kind);
  } else {
    for (const std::string& file : disk_.file_names())
      show(change_of(kind, file, disk_.contents_of(file), 0));
  }
  if (kind == FileChange::Kind::at_start) show({.kind = FileChange::Kind::end_of_list});
}

}  // namespace rejoin::sim
