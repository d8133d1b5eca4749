#include "sim/servers/images/file_tree.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <filesystem>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/os/file.hpp"

namespace rejoin::os::images {

namespace {

using Kind = TarEntry::Kind;

constexpr int kLinksFollowedMax = 40;  // as in Linux
constexpr std::string_view kWhiteout = ".wh.";
constexpr std::string_view kOpaqueWhiteout = ".wh..wh..opq";

std::vector<std::string> components_of(const std::string& name) {
  std::vector<std::string> out = split_at(name, "/");
  algo::erase_if(out, [](const std::string& each) { return each.empty() || each == "."; });
  return out;
}

std::string parent_of(const std::string& key) {
  return key.substr(0, key.rfind('/'));
}

::mode_t permissions_of(const TarEntry& entry) {
  const ::mode_t kept = entry.permissions & 0755U;
  if (entry.kind == Kind::directory) return kept | S_IRWXU;
  // Root may execute a file that anybody may execute.
  return kept | S_IRUSR | ((kept & 0111U) != 0 ? S_IXUSR : 0U);
}

// Fails if the path exists, so that it cannot write through a link.
bool create_entry(const TarEntry& entry, const std::string& path) {
  if (entry.kind == Kind::symbolic_link) return ::symlink(entry.target.c_str(), path.c_str()) == 0;
  std::error_code ignored;
  // Some file systems have no hard links, and all limit their number.
  const bool is_made =
      entry.kind == Kind::directory
          ? ::mkdir(path.c_str(), S_IRWXU) == 0
          : ::link(entry.content.c_str(), path.c_str()) == 0 ||
                (errno != EEXIST && std::filesystem::copy_file(entry.content, path, ignored));
  return is_made && ::chmod(path.c_str(), permissions_of(entry)) == 0;
}

}  // namespace

Result<> FileTree::add_layer(const std::vector<TarEntry>& entries) {
  ++layer_;
  for (const TarEntry& entry : entries) {
    if (const auto added = add(entry); !added)
      return tl::unexpected("has an invalid entry `" + entry.name + "` (" + added.error() +
                            "): build it again without that entry");
  }
  return {};
}

Result<> FileTree::add(TarEntry entry) {
  const auto key = locate(entry.name);
  if (!key) return tl::unexpected(key.error());
  if (key->empty() && entry.kind != Kind::directory)
    return tl::make_unexpected("the root must be a directory");
  auto has_parents = make_parents(*key);

  // A whiteout hides only what lower layers have, wherever it stands in its own layer.
  const std::string last = key->substr(key->rfind('/') + 1);
  if (last == kOpaqueWhiteout) {
    remove_below(parent_of(*key), layer_);
    return {};
  }
  if (last.starts_with(kWhiteout)) {
    const std::string name = last.substr(kWhiteout.size());
    if (is_any_of(name, {"", ".", ".."})) return tl::make_unexpected("the whiteout names no file");
    const auto hidden = nodes_.find(parent_of(*key) + "/" + name);
    if (hidden == nodes_.end()) return {};
    remove_below(hidden->first, layer_);
    if (hidden->second.layer < layer_) nodes_.erase(hidden);
    return {};
  }

  if (!has_parents) return has_parents;
  if (entry.kind == Kind::hard_link) {
    const auto target = locate(entry.target);
    const auto linked = target ? nodes_.find(*target) : nodes_.end();
    if (linked == nodes_.end() || linked->second.entry.kind == Kind::directory)
      return tl::unexpected("it links to `" + entry.target + "`, which is not a file of the image");
    entry = linked->second.entry;
  }
  if (entry.kind == Kind::symbolic_link &&
      (entry.target.empty() || entry.target.size() >= PATH_MAX))
    return tl::make_unexpected("the target of the link is empty or too long");
  if (entry.kind != Kind::directory) remove_below(*key, layer_ + 1);
  nodes_[*key] = {std::move(entry), layer_};
  return {};
}

Result<std::string> FileTree::resolve(const std::string& name) const {
  std::vector<std::string> pending;  // the next component is the last
  const auto push = [&pending](const std::string& path) {
    const std::vector<std::string> components = components_of(path);
    pending.insert(pending.end(), components.rbegin(), components.rend());
  };
  push(name);
  std::string key;
  for (int links = 0; !pending.empty();) {
    const std::string next = pending.back() == ".." ? parent_of(key) : key + "/" + pending.back();
    pending.pop_back();
    if (next.size() >= PATH_MAX) return tl::make_unexpected("the path is too long");
    const auto found = nodes_.find(next);
    if (found == nodes_.end() || found->second.entry.kind != Kind::symbolic_link) {
      key = next;
      continue;
    }
    if (++links > kLinksFollowedMax) return tl::make_unexpected("its symbolic links form a loop");
    if (found->second.entry.target.starts_with('/')) key.clear();
    push(found->second.entry.target);
  }
  return key;
}

Result<std::string> FileTree::locate(const std::string& name) const {
  std::vector<std::string> components = components_of(name);
  if (components.empty()) return std::string();
  if (is_any_of("..", components)) return tl::make_unexpected("the path contains `..`");
  const std::string last = components.back();
  if (last.size() > NAME_MAX) return tl::make_unexpected("the name is too long");
  components.pop_back();
  return resolve(join(components, "/")).map([&last](const std::string& parent) {
    return parent + "/" + last;
  });
}

Result<> FileTree::make_parents(const std::string& key) {
  for (std::size_t end = key.find('/'); end != key.npos; end = key.find('/', end + 1)) {
    Node& parent = nodes_[key.substr(0, end)];
    if (parent.entry.kind != Kind::directory)
      return tl::unexpected("`" + key.substr(0, end) + "` is not a directory");
    parent.layer = layer_;
  }
  return {};
}

void FileTree::remove_below(const std::string& key, int before_layer) {
  const std::string prefix = key + "/";
  for (auto at = nodes_.lower_bound(prefix); at != nodes_.end() && at->first.starts_with(prefix);)
    at = at->second.layer < before_layer ? nodes_.erase(at) : std::next(at);
}

std::string FileTree::content_of(const std::string& name) const {
  const auto key = resolve(name);
  const auto found = key ? nodes_.find(*key) : nodes_.end();
  return found == nodes_.end() ? "" : found->second.entry.content;
}

Result<> FileTree::write(const std::string& root) const {
  // A parent sorts before its children.
  for (const auto& [key, node] : nodes_) {
    if (node.entry.kind != Kind::special && !create_entry(node.entry, root + key))
      return cache_failed(write_error(root + key));
  }
  // Python and Java validate their caches by these times. Creating a file changes its parent's.
  for (const auto& [key, node] : nodes_) {
    const ::timespec time{.tv_sec = node.entry.modified_seconds, .tv_nsec = 0};
    const std::array times{time, time};
    if (node.entry.kind != Kind::special &&
        ::utimensat(AT_FDCWD, (root + key).c_str(), times.data(), AT_SYMLINK_NOFOLLOW) != 0)
      return cache_failed(write_error(root + key));
  }
  return {};
}

}  // namespace rejoin::os::images
