#include "sim/init/program_paths.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/listing.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/os/file.hpp"

namespace rejoin::app {

namespace program_paths {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kPathsMax = 16;
constexpr std::size_t kFilesMax = 50;
constexpr std::array kProbeWords = {"read", "health", "ping", "status", "live", "up"};
constexpr std::array kUsualProbes = {"/readyz", "/ready", "/healthz",
                                     "/health", "/ping",  "/status"};
constexpr std::array kUsualNouns = {"kv",   "keys",    "key",   "db",     "store",
                                    "data", "objects", "items", "values", "cache"};
constexpr std::string_view kPathCharacters = "abcdefghijklmnopqrstuvwxyz0123456789_-/";

void add_path(std::vector<std::string>& all, const std::string& path) {
  if (all.size() < kPathsMax && algo::count(all, path) == 0) all.push_back(path);
}

bool is_probe(std::string_view path) {
  const std::string_view name = path.substr(path.find_last_of("/_") + 1);
  return algo::any_of(kProbeWords, [name](std::string_view word) {
    return name.starts_with(word) && name.size() <= word.size() + 2;
  });
}

// In a script, a route starts a string or a pattern. Strings of an executable may have no
// delimiters, but a route of Go's ServeMux follows its method.
void scan(std::string text, ProgramPaths& out) {
  const bool is_script = text.find('\0') == std::string::npos;
  if (is_script) text = replaced(std::move(text), "\\/", "/");
  const std::string_view all = text;
  for (std::size_t at = all.find('/', 1); at != std::string::npos; at = all.find('/', at + 1)) {
    const std::string_view before = all.substr(0, at);
    const bool is_quoted = std::string_view("\"'`^").find(before.back()) != std::string::npos;
    if (!before.ends_with("GET ") && !(is_script && is_quoted)) continue;
    const std::string path(all.substr(at, all.find_first_not_of(kPathCharacters, at) - at));
    if (path.size() > 2 && path.ends_with('/')) add_path(out.prefixes, path);
    if (is_probe(path)) add_path(out.probes, path);
  }
  for (const char* const noun : kUsualNouns) {
    for (const std::string version : {"/api/v1/", "/api/", "/v1/", "/"}) {
      const std::string path = version + noun + '/';
      if (all.find(path) != std::string::npos) add_path(out.prefixes, path);
    }
  }
}

// The arguments that are files, and the scripts beside them. Without any, the program itself.
std::vector<fs::path> files_of(const std::vector<std::string>& words) {
  std::vector<fs::path> out;
  std::error_code error;
  for (std::size_t n = 1; n < words.size(); ++n) {
    const fs::path script = fs::absolute(words[n], error);
    if (!fs::is_regular_file(script, error)) continue;
    out.push_back(script);
    const auto first = std::ssize(out);
    for (const auto& each : fs::directory_iterator(script.parent_path(), error)) {
      if (each.is_regular_file(error) && each.path().extension() == script.extension())
        out.push_back(each.path());
    }
    std::sort(out.begin() + first, out.end());
  }
  out.resize(std::min(out.size(), kFilesMax));
  if (!words.empty() && fs::is_regular_file(words.front(), error) &&
      (out.empty() || !words.front().starts_with("/usr/")))
    out.emplace_back(words.front());
  return out;
}

}  // namespace
}  // namespace program_paths

ProgramPaths paths_of_program(const std::string& command) {
  ProgramPaths out;
  out.probes.assign(program_paths::kUsualProbes.begin(), program_paths::kUsualProbes.end());
  for (const auto& file :
       program_paths::files_of(split_words(command).value_or(std::vector<std::string>())))
    program_paths::scan(os::read_or_empty(file.string()), out);
  return out;
}

}  // namespace rejoin::app
