#include "sim/os/code_witness.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <string_view>

#include "model/hash.hpp"

namespace rejoin::os {

namespace {

std::string short_hash_of(std::string_view text) {
  return to_hex({.high = 0, .low = hash64(text)}).substr(16);
}

// The XXH3 hashes of its chunks, hashed in turn, so that a large file is never in memory at once.
std::string hash_of_file(int descriptor) {
  std::string chunk(std::size_t{256} << 10U, '\0');
  std::string chain;
  for (::off_t offset = 0;;) {
    const ::ssize_t size =
        TEMP_FAILURE_RETRY(::pread(descriptor, chunk.data(), chunk.size(), offset));
    if (size <= 0) break;
    chain += std::to_string(hash64(std::string_view(chunk.data(), static_cast<std::size_t>(size))));
    chain += ' ';
    offset += size;
  }
  return short_hash_of(chain);
}

}  // namespace

void CodeWitness::note_file(const std::string& path, int descriptor) {
  if (innermost_ == nullptr || innermost_->hashes_.contains(path)) return;
  struct ::stat about {};
  if (::fstat(descriptor, &about) != 0 || about.st_nlink == 0) return;
  // The change time, because a build or a package manager can set the modification time.
  std::string version = std::to_string(about.st_dev) + ' ' + std::to_string(about.st_ino);
  for (const long part : {about.st_size, about.st_ctim.tv_sec, about.st_ctim.tv_nsec}) {
    version += ' ' + std::to_string(part);
  }
  thread_local CodeHashes known;
  std::string& hash = known[version];
  if (hash.empty()) hash = hash_of_file(descriptor);
  innermost_->hashes_[path] = hash;
}

void CodeWitness::note_text(const std::string& name, const std::string& text) {
  if (innermost_ != nullptr) note_hash(name, short_hash_of(text));
}

void CodeWitness::note_hash(const std::string& name, const std::string& hash) {
  if (innermost_ != nullptr) innermost_->hashes_[name] = hash;
}

}  // namespace rejoin::os
