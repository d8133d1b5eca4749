#include "sim/servers/images/cache.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "sim/os/descriptor.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/images/digest.hpp"
#include "sim/servers/images/file_tree.hpp"
#include "sim/servers/images/tar.hpp"

namespace rejoin::os::images {

namespace fs = std::filesystem;

namespace {

Result<> unpack_layers(const Manifest& manifest, const FindFile& find_file,
                       const std::string& scratch, const std::string& root) {
  FileTree tree;
  int number = 0;
  for (const Layer& layer : manifest.layers) {
    const std::string file = find_file(layer.name);
    if (file.empty()) return damaged("it lacks the layer `" + layer.name + "`");
    const auto tar = read_tar(file, scratch + "/layer-" + std::to_string(++number));
    if (!tar) return tl::unexpected(tar.error());
    if (tar->digest != layer.digest)
      return damaged("the layer `" + layer.name + "` does not match its digest");
    if (auto added = tree.add_layer(tar->entries); !added) return added;
  }
  return tree.write(root);
}

}  // namespace

Result<Cache> Cache::of_user() {
  // The XDG specification says to ignore a relative path.
  for (const auto& [variable, below] : {std::pair("XDG_CACHE_HOME", ""), {"HOME", ".cache"}}) {
    const char* const value = std::getenv(variable);
    if (value != nullptr && value[0] == '/')
      return Cache(fs::path(value) / below / "rejoin/images");
  }
  return cache_failed("HOME is not set");
}

std::optional<Image> Cache::find(const std::string& digest) const {
  if (!is_digest(digest)) return std::nullopt;
  const std::string entry = directory_ + "/" + digits_of(digest);
  auto image = read_configuration(read_or_empty(entry + "/config.json"));
  std::error_code ignored;
  if (!image || image->digest != digest || !fs::is_directory(entry + "/root", ignored))
    return std::nullopt;
  image->root = entry + "/root";
  return *std::move(image);
}

Result<Image> Cache::find_or_fill(const std::string& source, const Fill& fill) const {
  const std::string note = directory_ + "/sources/" + digits_of(digest_of(source));
  if (auto known = find(read_or_empty(note))) return *std::move(known);

  std::error_code error;
  fs::create_directories(directory_ + "/sources", error);
  if (error) return cache_failed("cannot create `" + directory_ + "`: " + error.message());
  const Descriptor lock = Descriptor::open(directory_ + "/lock", O_RDWR | O_CREAT);
  if (!lock || !lock.lock(F_WRLCK, true)) return cache_failed(write_error(directory_ + "/lock"));
  if (auto known = find(read_or_empty(note))) return *std::move(known);

  // Some network file systems lock only within one host.
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  const std::string scratch = directory_ + "/partial-" + host.data();
  fs::remove_all(scratch, error);  // of a process that was killed
  if (::mkdir(scratch.c_str(), S_IRWXU) != 0) return cache_failed(write_error(scratch));
  auto image = fill(scratch);
  fs::remove_all(scratch, error);
  if (!image) return image;
  if (const auto failure = write_atomically(note, image->digest)) return cache_failed(*failure);
  return image;
}

Result<Image> Cache::add(const Manifest& manifest, const FindFile& find_file,
                         const std::string& scratch) const {
  auto image = read_configuration(manifest.configuration);
  if (!image) return image;
  if (auto known = find(image->digest)) return *std::move(known);

  const std::string staged = scratch + "/image";
  if (::mkdir(staged.c_str(), 0777) != 0) return cache_failed(write_error(staged));
  if (const auto done = unpack_layers(manifest, find_file, scratch, staged + "/root"); !done)
    return tl::unexpected(done.error());
  if (const auto failure = write_atomically(staged + "/config.json", manifest.configuration))
    return cache_failed(*failure);
  if (::syncfs(Descriptor::open(staged, O_RDONLY).get()) != 0)
    return cache_failed(write_error(staged));

  if (auto known = find(image->digest)) return *std::move(known);  // from another host
  const std::string entry = directory_ + "/" + digits_of(image->digest);
  std::error_code ignored;
  fs::remove_all(entry, ignored);  // if somebody deleted a part of it
  if (std::rename(staged.c_str(), entry.c_str()) != 0) return cache_failed(write_error(entry));
  image->root = entry + "/root";
  return image;
}

}  // namespace rejoin::os::images
