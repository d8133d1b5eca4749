#include "tests/sim/servers/images/archives.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/images/digest.hpp"

namespace rejoin::os::image_test {

namespace fs = std::filesystem;
using nlohmann::json;

Member directory(const std::string& name, ::mode_t permissions) {
  return {.name = name, .mode = S_IFDIR | permissions};
}

Member symbolic_link(const std::string& name, const std::string& target) {
  return {.name = name, .text = target, .mode = S_IFLNK | 0777};
}

Member hard_link(const std::string& name, const std::string& target) {
  return {.name = name, .text = target, .is_hard_link = true};
}

std::string tar_of(const Members& members, Compression compression) {
  std::string out;
  ::archive* const tar = ::archive_write_new();
  ::archive_write_set_format_pax_restricted(tar);
  ::archive_write_set_bytes_in_last_block(tar, 1);
  if (compression == Compression::gzip) ::archive_write_add_filter_gzip(tar);
  if (compression == Compression::zstd) ::archive_write_add_filter_zstd(tar);
  const auto append = [](::archive*, void* to, const void* bytes, std::size_t size) {
    static_cast<std::string*>(to)->append(static_cast<const char*>(bytes), size);
    return static_cast<::la_ssize_t>(size);
  };
  ::archive_write_open(tar, &out, nullptr, append, nullptr);
  for (const Member& member : members) {
    const bool has_content = S_ISREG(member.mode) && !member.is_hard_link;
    ::archive_entry* const entry = ::archive_entry_new();
    ::archive_entry_set_pathname(entry, member.name.c_str());
    ::archive_entry_set_mode(entry, member.mode);
    ::archive_entry_set_mtime(entry, kModified, 0);
    ::archive_entry_set_size(entry, has_content ? std::ssize(member.text) : 0);
    if (member.is_hard_link) ::archive_entry_set_hardlink(entry, member.text.c_str());
    if (S_ISLNK(member.mode)) ::archive_entry_set_symlink(entry, member.text.c_str());
    CHECK(::archive_write_header(tar, entry) >= ARCHIVE_WARN);
    if (has_content) ::archive_write_data(tar, member.text.data(), member.text.size());
    ::archive_entry_free(entry);
  }
  ::archive_write_free(tar);
  return out;
}

std::string configuration_of(const Recipe& recipe) {
  json out = {{"os", "linux"}, {"architecture", recipe.architecture}, {"config", recipe.settings}};
  for (const Members& layer : recipe.layers)
    out["rootfs"]["diff_ids"].push_back(images::digest_of(tar_of(layer)));
  return out.dump();
}

json Layout::add_blob(const std::string& bytes, const std::string& type) {
  const std::string digest = images::digest_of(bytes);
  blobs.push_back({"blobs/sha256/" + images::digits_of(digest), bytes});
  return {{"mediaType", type}, {"digest", digest}, {"size", bytes.size()}};
}

json Layout::add_image(const Recipe& recipe, Compression compression) {
  json manifest;
  for (const Members& layer : recipe.layers)
    manifest["layers"].push_back(add_blob(tar_of(layer, compression)));
  manifest["config"] =
      add_blob(configuration_of(recipe), "application/vnd.oci.image.config.v1+json");
  json descriptor = add_blob(manifest.dump());
  descriptor["annotations"]["org.opencontainers.image.ref.name"] = recipe.tag;
  return descriptor;
}

Members Layout::with_index(const std::vector<json>& descriptors) const {
  Members out = blobs;
  out.push_back({"oci-layout", R"({"imageLayoutVersion": "1.0.0"})"});
  out.push_back({"index.json", json{{"manifests", descriptors}}.dump()});
  return out;
}

Members oci_files(const Recipe& recipe, Compression compression) {
  Layout layout;
  const json image = layout.add_image(recipe, compression);
  return layout.with_index({image});
}

Members docker_files(const std::vector<Recipe>& recipes) {
  Members out;
  json manifest;
  for (const Recipe& recipe : recipes) {
    json image;
    for (const Members& layer : recipe.layers) {
      // Docker stores a repeated layer as a link.
      const std::string name = std::to_string(out.size());
      out.push_back({name + ".tar", tar_of(layer)});
      out.push_back(symbolic_link(name + "/layer.tar", "../" + name + ".tar"));
      image["Layers"].push_back(out.back().name);
    }
    const std::string configuration = configuration_of(recipe);
    out.push_back({images::digits_of(images::digest_of(configuration)) + ".json", configuration});
    image["Config"] = out.back().name;
    image["RepoTags"] = recipe.tag.empty() ? json() : json::array({recipe.tag});
    manifest.push_back(image);
  }
  out.push_back({"manifest.json", manifest.dump()});
  return out;
}

Workspace::Workspace() {
  fs::create_directory(path("bin"));
  for (const auto& [name, below] : {std::pair("XDG_CACHE_HOME", "cache"), {"PATH", "bin"}}) {
    std::optional<std::string>& saved = saved_[name];
    if (const char* const value = std::getenv(name)) saved = value;
    ::setenv(name, path(below).c_str(), 1);
  }
}

Workspace::~Workspace() {
  for (const auto& [name, value] : saved_)
    value ? ::setenv(name.c_str(), value->c_str(), 1) : ::unsetenv(name.c_str());
}

tl::expected<Image, std::string> Workspace::open(const std::string& name) const {
  return open_image(name, path(""));
}

tl::expected<Image, std::string> Workspace::open_new(const std::string& archive,
                                                     const std::string& tag) {
  const std::string name = std::to_string(++archives_) + ".tar";
  write(name, archive);
  return open(tag.empty() ? name : name + ":" + tag);
}

Image Workspace::image_of(const std::string& archive, const std::string& tag) {
  const auto image = open_new(archive, tag);
  if (!image) FAIL(image.error());
  return image.value();
}

std::string Workspace::error_of(const std::string& archive, const std::string& tag) {
  const auto image = open_new(archive, tag);
  return image ? "" : image.error();
}

std::string Workspace::unpacked(const std::vector<Members>& layers) {
  return listing(image_of(tar_of(oci_files({.layers = layers}))).root);
}

int Workspace::cached() const {
  int count = 0;
  for (const auto& entry : fs::directory_iterator(path("cache/rejoin/images")))
    count += entry.path().filename() != "lock" && entry.path().filename() != "sources" ? 1 : 0;
  return count;
}

void Workspace::add_program(const std::string& name, const std::string& script) const {
  const std::string start = "#!/bin/sh\nPATH=/usr/bin:/bin\ncd '" + path("") + "'\n";
  fs::permissions(write("bin/" + name, start + script), fs::perms::owner_all);
}

std::string listing(const std::string& root, bool has_modes) {
  TreeSet<std::string> words;
  for (const auto& entry : fs::recursive_directory_iterator(root)) {
    std::ostringstream word;
    word << entry.path().lexically_relative(root).string();
    if (entry.is_symlink()) {
      word << "->" << fs::read_symlink(entry).string();
    } else {
      word << (entry.is_directory() ? "/" : "=" + read_or_empty(entry.path()));
    }
    if (has_modes)
      word << ':' << std::oct << static_cast<int>(entry.symlink_status().permissions());
    words.insert(word.str());
  }
  return join(words, " ");
}

}  // namespace rejoin::os::image_test
