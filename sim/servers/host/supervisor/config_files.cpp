#include "sim/servers/host/supervisor/config_files.hpp"

#include <fmt/format.h>

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/os/code_witness.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/host/container/variables.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/filesystem/host_view.hpp"

namespace rejoin::sim::real {

std::string beside_scenario(const SystemOptions& options, const std::string& path) {
  return (std::filesystem::path(options.params.get<std::string>("folder")) / path)
      .lexically_normal()
      .string();
}

namespace config {
namespace {

// Follows links as the guest would, so that absolute ones stay inside. Empty: there is no such
// file.
std::string within_root(const std::string& root, const std::string& path) {
  const os::Descriptor top = os::Descriptor::open(root, O_PATH);
  const ::open_how how{.flags = O_PATH | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_IN_ROOT};
  long file = -1;
  do {
    file = ::syscall(SYS_openat2, top.get(), path.c_str(), &how, sizeof how);
  } while (file < 0 && errno == EAGAIN);  // after any concurrent rename on the host
  if (file < 0) return {};
  std::string out = canonical_host_path("/proc/self/fd/" + std::to_string(file));
  ::close(static_cast<int>(file));
  return out;
}

std::string template_of(const ConfigFile& file, const SystemOptions& options) {
  if (file.source.empty()) return file.text;
  std::string text = os::read_or_empty(beside_scenario(options, file.source));
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);  // an editor's byte order mark
  return text;
}

}  // namespace
}  // namespace config

TreeMap<std::string, std::string> config_files(const PlaceholderScope& scope) {
  TreeMap<std::string, std::string> out;
  for (const auto& [path, file] : scope.system.deployment.container.files) {
    const std::string text = config::template_of(file, scope.system);
    if (!file.source.empty()) os::CodeWitness::note_text(file.source, text);
    out[path] = with_dotenv(fill_in(text, scope, true).value_or(""), scope.system);
  }
  return out;
}

std::string config_templates(const SystemOptions& options) {
  std::string out;
  for (const auto& [path, file] : options.deployment.container.files) {
    out += config::template_of(file, options);
  }
  return out;
}

TreeMap<std::string, std::string> mounted_directories(const SystemOptions& options) {
  TreeMap<std::string, std::string> out;
  for (const auto& [path, host] : options.deployment.container.mounts) {
    out[path] = canonical_host_path(beside_scenario(options, host));
  }
  return out;
}

TreeMap<std::string, FileSystem::Volume> volumes_of(const SystemOptions& options) {
  TreeMap<std::string, FileSystem::Volume> out;
  for (const auto& [path, start] : options.deployment.container.volumes) {
    const bool is_of_host = start != kEmptyVolume && start != kImageVolume;
    out[path] = {.source = is_of_host ? canonical_host_path(beside_scenario(options, start)) : "",
                 .shows_root = start == kImageVolume && !root_directory(options).empty()};
  }
  return out;
}

std::string host_path_of(const std::string& path, const SystemOptions& options) {
  TreeMap<std::string, std::string> places = mounted_directories(options);
  for (const auto& [place, volume] : volumes_of(options)) {
    if (!volume.shows_root) places[place] = volume.source;
  }
  // The innermost of nested mounts comes last.
  for (auto at = places.rbegin(); at != places.rend(); ++at) {
    const auto& [place, host] = *at;
    if (is_at_or_below(path, place)) return host.empty() ? "" : host + path.substr(place.size());
  }
  if (!is_at_or_below(path, kAppFolder) || !options.deployment.container.image.empty()) {
    const std::string root = root_directory(options);
    return root.empty() ? path : config::within_root(root, path);
  }
  return options.params.get<std::string>("folder") + path.substr(kAppFolder.size());
}

std::string root_directory(const SystemOptions& options) {
  const auto& given = options.params.get<std::string>("root");
  if (given == "none") return {};
  const std::string root = canonical_host_path(beside_scenario(options, given));
  return root == "/" ? "" : root;
}

std::string problem_of_root(const SystemOptions& options) {
  const std::string root = root_directory(options);
  if (root.empty()) return {};
  if (::access((root + "/.").c_str(), R_OK | X_OK) != 0) {
    return fmt::format(
        "`root`: cannot use {}: {}; it must be the directory of an unpacked file system", root,
        std::strerror(errno));
  }
  std::error_code error;
  if (std::filesystem::is_empty(root, error)) return "`root`: " + root + " is empty";
  if (std::filesystem::exists(root + "/oci-layout", error)) {
    return "`root`: " + root + " holds the layers of an image; name it as `image` instead";
  }
  return {};
}

std::string problem_of_files(const SystemOptions& options) {
  std::error_code error;
  for (const auto& [path, host] : mounted_directories(options)) {
    if (!std::filesystem::exists(host, error))
      return "`mounts`: there is no directory or file " + host;
    if (options.deployment.container.volumes.contains(path))
      return "`mounts`: " + path + " is among the `volumes` too";
  }
  for (const auto& [path, volume] : volumes_of(options)) {
    if (volume.source.empty() || std::filesystem::exists(volume.source, error)) continue;
    return "`volumes`: there is no directory or file " + volume.source +
           "; `empty` stands for a volume that starts empty";
  }
  const std::vector<NodeId> nodes = {NodeId(1)};
  const PlaceholderScope scope{nodes.front(), nodes, options};
  for (const auto& [path, file] : options.deployment.container.files) {
    const auto is_below = [above = path + '/'](const auto& each) {
      return each.first.starts_with(above);
    };
    if (path == kDataFolder || std::filesystem::is_directory(host_path_of(path, options), error) ||
        algo::any_of(options.deployment.container.files, is_below) ||
        algo::any_of(options.deployment.container.mounts, is_below)) {
      return "`files`: " + path + " is a directory";
    }
    if (file.source.empty()) continue;
    const std::string source = beside_scenario(options, file.source);
    if (!std::filesystem::is_regular_file(source, error))
      return "`files`: there is no template " + source;
    const std::string text = config::template_of(file, options);
    std::size_t error_at = 0;
    const auto filled = fill_in(text, scope, true, &error_at);
    if (filled) continue;
    const std::string_view before = std::string_view(text).substr(0, error_at);
    return fmt::format("`files`: {}:{}:{}: {}; `{{{{name}}}}` stands for `{{name}}` itself",
                       file.source, algo::count(before, '\n') + 1,
                       before.size() - (before.rfind('\n') + 1) + 1, filled.error());
  }
  return {};
}

}  // namespace rejoin::sim::real
