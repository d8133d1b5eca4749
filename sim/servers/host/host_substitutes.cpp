#include "sim/servers/host/host_substitutes.hpp"

#include <unistd.h>

#include <cstdlib>

#include "model/tree_map.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/linux/filesystem/host_view.hpp"

namespace rejoin::sim::real {

namespace {

// The dynamic linker maps the whole cache while it loads libraries, so the size of that file moves
// their addresses, and each installed library changes it. The linker ignores what follows the
// entries, and its search makes no system call, so one padded size hides all unused entries.
std::string padded_linker_cache() {
  constexpr std::size_t kUnit = std::size_t{1} << 20U;  // about 15,000 libraries
  std::string cache = os::read_or_empty("/etc/ld.so.cache");
  cache.resize((cache.size() + kUnit - 1) / kUnit * kUnit);
  return cache;
}

// tzfile(5): one type of local time and no transitions, in version 1 and again in version 2.
std::string utc_zone_file() {
  std::string block = "TZif2";
  block.resize(54);
  block[39] = 1;  // typecnt
  block[43] = 4;  // charcnt
  block.replace(50, 3, "UTC");
  return block + block + "\nUTC0\n";
}

std::string directory_above(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

// The tree that moves with a directory, because programs find their files relative to themselves.
// Empty: the directory stays where it is.
std::string tree_around(const std::string& directory, const std::string& app_folder) {
  const char* const variable = std::getenv("HOME");
  const std::string home = canonical_host_path(variable == nullptr ? "" : variable);
  if (is_at_or_below(app_folder, directory)) return directory;
  const std::string parent = directory_above(directory);
  const bool is_standard = parent.empty() || parent == "/usr" || parent == "/usr/local";
  if (is_standard) return {};
  if (is_at_or_below(app_folder, parent)) return parent;
  for (std::string tree = directory; !tree.empty(); tree = directory_above(tree)) {
    if (tree == home || ::access((tree + "/.git").c_str(), F_OK) == 0) return tree;
  }
  for (const char* const system : {"/usr", "/opt", "/nix", "/snap"}) {
    if (is_at_or_below(directory, system)) return {};
  }
  return parent;
}

}  // namespace

void add_substitute_files(TreeMap<std::string, std::string>& files) {
  static const std::string cache = padded_linker_cache();
  if (!cache.empty()) files["/etc/ld.so.cache"] = cache;
  files["/etc/localtime"] = utc_zone_file();
  files["/etc/timezone"] = "Etc/UTC\n";
  files["/etc/host.conf"] = "multi on\n";
  files["/etc/gai.conf"] = "";
}

ProgramDirectory locate_for_guests(const std::string& program, const std::string& host_directory,
                                   const std::string& app_folder) {
  const std::string directory = canonical_host_path(host_directory);
  const std::string app = canonical_host_path(app_folder);
  if (is_at_or_below(directory, app)) {
    return {.path = std::string(kAppFolder) + directory.substr(app.size())};
  }
  const std::string tree = tree_around(directory, app);
  if (tree.empty()) return {.path = directory};
  const std::string mount = "/installed/" + program;
  return {.path = mount + directory.substr(tree.size()), .mount = mount, .tree = tree};
}

}  // namespace rejoin::sim::real
