#include "sim/servers/images/image.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <mutex>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/images/cache.hpp"
#include "sim/servers/images/digest.hpp"
#include "sim/servers/images/engine.hpp"
#include "sim/servers/images/file_tree.hpp"
#include "sim/servers/images/manifest.hpp"
#include "sim/servers/images/tar.hpp"

namespace rejoin::os {

namespace images {
namespace {

namespace fs = std::filesystem;

struct TaggedPath {
  std::string path;
  std::string tag;
};

// Both a path and a tag may contain colons.
std::optional<TaggedPath> existing_path(const std::string& name, const fs::path& folder) {
  for (std::size_t end = name.size(); end != 0 && end != name.npos;
       end = name.rfind(':', end - 1)) {
    const fs::path path = folder / name.substr(0, end);
    if (std::error_code ignored; fs::exists(path, ignored))
      return TaggedPath{path, name.substr(std::min(end + 1, name.size()))};
  }
  return std::nullopt;
}

bool may_be_reference(const std::string& name) {
  const std::string path = name.substr(0, name.find(':'));
  const auto is_allowed = [](char c) {
    return is_name_char(c) || std::string_view("./:@").find(c) != std::string_view::npos;
  };
  return !name.empty() && is_alnum(name.front()) && !name.ends_with('/') &&
         algo::all_of(name, is_allowed) &&
         !is_any_of(fs::path(path).extension().string(),
                    {".tar", ".tgz", ".gz", ".zst", ".tzst", ".oci"});
}

bool is_layout(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path / "oci-layout", ignored);
}

bool is_archive(const std::string& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored) && is_tar(path);
}

Result<Image> unpack_archive(const TaggedPath& archive, const Cache& cache,
                             const std::string& scratch) {
  if (!is_archive(archive.path))
    return tl::make_unexpected(
        "is not a tar archive (plain, gzip or zstd), or is truncated: make one with `docker save` "
        "or `skopeo copy`");
  // A compressed archive can only be read in order, and its manifest is usually at the end.
  FileTree files;
  const FindFile find = [&files](const std::string& name) { return files.content_of(name); };
  return read_tar(archive.path, scratch + "/archive")
      .and_then([&](const Tar& tar) { return files.add_layer(tar.entries); })
      .and_then([&] { return choose_image(find, archive.tag); })
      .and_then([&](const Manifest& manifest) { return cache.add(manifest, find, scratch); });
}

Result<Image> open_archive(const TaggedPath& archive, const Cache& cache) {
  struct ::stat status {};
  if (::stat(archive.path.c_str(), &status) != 0 || ::access(archive.path.c_str(), R_OK) != 0)
    return tl::unexpected("cannot be read (" + std::string(std::strerror(errno)) +
                          "): check its permissions");
  // Reproducible builds reset the time of modification, but cannot reset that of the last change.
  std::string source = std::to_string(status.st_dev) + " " + std::to_string(status.st_ino);
  for (const auto number : {status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec,
                            status.st_ctim.tv_sec, status.st_ctim.tv_nsec})
    source += " " + std::to_string(number);
  return cache.find_or_fill(source + " " + archive.tag, [&](const std::string& scratch) {
    return unpack_archive(archive, cache, scratch);
  });
}

Result<Image> open_layout(const TaggedPath& layout, const Cache& cache) {
  if (!is_layout(layout.path))
    return tl::make_unexpected(
        "is a directory without the file `oci-layout`: name an image archive, or, if it is an "
        "unpacked file system, name it as `root`");
  // Only manifest.json could name a file outside the directory, and a layout does not need it.
  const FindFile find = [&layout](const std::string& name) {
    const std::string path = layout.path + "/" + name;
    std::error_code ignored;
    return name != "manifest.json" && fs::is_regular_file(path, ignored) ? path : "";
  };
  return choose_image(find, layout.tag).and_then([&](const Manifest& manifest) {
    return cache.find_or_fill(digest_of(manifest.configuration), [&](const std::string& scratch) {
      return cache.add(manifest, find, scratch);
    });
  });
}

Result<Image> open_reference(const EngineImage& image, const Cache& cache) {
  if (auto known = cache.find(image.id)) return *std::move(known);
  return cache.find_or_fill(image.id, [&](const std::string& scratch) {
    const TaggedPath saved{.path = scratch + "/saved.tar", .tag = ""};
    return save_image(image, saved.path).and_then([&] {
      return unpack_archive(saved, cache, scratch);
    });
  });
}

Result<Image> open_named(const std::string& name, const fs::path& folder) {
  const auto cache = Cache::of_user();
  const auto file = existing_path(name, folder);
  // Projects often have a directory or a program with the name of their image.
  if (may_be_reference(name) && !(file && (is_layout(file->path) || is_archive(file->path)))) {
    return inspect_image(name).and_then([&](const EngineImage& image) {
      return cache.and_then(std::bind_front(open_reference, image));
    });
  }
  if (!file)
    return tl::unexpected("is missing (there is no `" +
                          (folder / name).lexically_normal().string() +
                          "`): make the archive with `docker save` or `skopeo copy`");
  std::error_code ignored;
  return cache.and_then(
      std::bind_front(fs::is_directory(file->path, ignored) ? open_layout : open_archive, *file));
}

}  // namespace
}  // namespace images

tl::expected<Image, std::string> open_image(const std::string& name, const std::string& folder) {
  // The lock of the cache excludes only other processes.
  static std::mutex mutex;
  static TreeMap<std::pair<std::string, std::string>, Image> opened;
  const std::scoped_lock lock(mutex);
  std::error_code ignored;
  const std::string base = std::filesystem::absolute(folder.empty() ? "." : folder, ignored);
  if (const auto known = opened.find({name, base}); known != opened.end()) return known->second;
  auto image = images::open_named(name, base);
  if (image) return opened[{name, base}] = *std::move(image);
  // The error may quote names from the archive.
  std::string sentence = "the image `" + name + "` " + image.error();
  std::ranges::replace_if(
      sentence, [](unsigned char c) { return c < ' ' || c == 0x7F; }, '?');
  return tl::unexpected(sentence);
}

}  // namespace rejoin::os
