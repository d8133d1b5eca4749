#include "sim/scenario/parse/on_disk.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <vector>

#include "model/algo.hpp"
#include "model/params.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/hints/mistaken_file.hpp"
#include "sim/scenario/parse/hints/respell.hpp"
#include "sim/scenario/parse/yaml.hpp"

namespace rejoin::sim {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kFilesMax = 10'000;  // looked at, for one hint
constexpr int kFoldersDeepMax = 4;

// Scenario files, by what stands before `.yaml`. Several folders may have one of a name.
using Files = std::multimap<std::string, std::string>;

bool is_scenario(const fs::path& path) {
  return path.extension() == ".yaml" || path.extension() == ".yml";
}

Files files_in(const fs::path& folder) {
  Files out;
  std::error_code error;
  for (fs::directory_iterator at(folder.empty() ? "." : folder, error), end;
       !error && at != end && out.size() < kFilesMax; at.increment(error)) {
    const fs::path name = at->path().filename();
    if (!is_scenario(name) || at->is_directory(error)) continue;
    out.emplace(name.stem().string(), (folder / name).string());
  }
  return out;
}

// Below the current folder, but for what is built, installed or hidden there.
Files files_below() {
  Files out;
  std::size_t seen = 0;
  std::error_code error;
  fs::recursive_directory_iterator at(".", fs::directory_options::skip_permission_denied, error);
  for (const fs::recursive_directory_iterator end; !error && at != end && ++seen < kFilesMax;
       at.increment(error)) {
    const std::string name = at->path().filename().string();
    const bool passed_over =
        name.starts_with(".") || name == "build" || name == "results" || name == "node_modules";
    if (at->is_directory(error) && (passed_over || at.depth() >= kFoldersDeepMax)) {
      at.disable_recursion_pending();
    } else if (is_scenario(name)) {
      out.emplace(at->path().stem().string(), at->path().lexically_normal().string());
    }
  }
  return out;
}

// The nearest first. Names of a few letters are like many others.
std::vector<std::string> nearest_files(const std::string& stem, const Files& files) {
  std::vector<std::string> stems;
  for (const auto& [each, path] : files) stems.push_back(each);
  std::vector<std::string> out;
  while (out.size() < kFilesOffered) {
    const std::string near = nearest_name(stem, stems);
    if (near.empty()) break;
    std::erase(stems, near);
    const auto [first, last] = files.equal_range(near);
    for (auto at = first; at != last && out.size() < kFilesOffered; ++at) out.push_back(at->second);
    if (normal_name(near) == normal_name(stem)) break;  // that is the one
  }
  return out;
}

// Those that are as near as the files on the disk, and not there under the same name.
void add_builtins(const std::string& stem, bool typed, std::vector<std::string>& near) {
  std::vector<std::string> on_disk;
  for (const std::string& file : near) on_disk.push_back(fs::path(file).stem().string());
  for (const BuiltinFile* const file : builtins_like(stem, kFilesOffered)) {
    const std::string name = fs::path(file->name).stem().string();
    const bool known = algo::find(on_disk, name) != on_disk.end();
    if (known || near.size() >= kFilesOffered || (!typed && name != stem)) continue;
    if (!on_disk.empty() && nearest_name(stem, {name, on_disk.front()}) != name) continue;
    near.push_back(typed ? short_name(*file) : full_name(*file));
  }
}

// `anywhere`: below the current folder and among the built-in files, too. Else in the folder of the
// file, and built-in files of that name.
std::string hint_for_missing(const std::string& file, bool anywhere) {
  constexpr std::size_t kLettersMin = 5;
  std::error_code error;
  std::string typed = plain(file);
  std::replace(typed.begin(), typed.end(), '\\', '/');
  if (typed.empty()) return {};
  if (typed != file && fs::is_regular_file(typed, error)) return which_of({typed});
  const fs::path path(typed);
  const std::string stem = path.stem().string();
  auto near = nearest_files(stem, files_in(path.parent_path()));
  if (near.empty() && anywhere && stem.size() >= kLettersMin) {
    near = nearest_files(stem, files_below());
  }
  add_builtins(stem, anywhere, near);
  if (near.empty() && anywhere && stem == typed) return std::string(kWhereListed);
  return which_of(near);
}

std::string hint_for_folder(const std::string& folder) {
  const Files files = files_in(folder);
  if (files.empty()) return {};
  const std::string& first = files.begin()->second;
  if (files.size() == 1) return which_of({first});
  return "name one of its files, such as `" + first +
         "`, or all: " + (fs::path(folder) / ("*" + fs::path(first).extension().string())).string();
}

}  // namespace

bool is_on_disk(const std::string& file) {
  std::error_code error;
  return fs::exists(file, error) && !fs::is_directory(file, error);
}

std::string canonical_path(const std::string& path) {
  std::error_code error;
  const fs::path out = fs::weakly_canonical(path, error);
  return error ? path : out.string();
}

std::string absolute_path(const std::string& path) {
  std::error_code error;
  const fs::path out = fs::absolute(path.empty() ? "." : path, error);
  return error ? path : out.string();
}

std::string repository_of(const std::string& directory) {
  std::error_code error;
  for (fs::path at = canonical_path(absolute_path(directory)); at.has_relative_path();
       at = at.parent_path()) {
    if (fs::exists(at / ".git", error)) return at.string();
  }
  return {};
}

std::string path_in_repository(const std::string& directory) {
  const std::string top = directory.empty() ? "" : repository_of(directory);
  return top.empty()
             ? ""
             : fs::path(canonical_path(absolute_path(directory))).lexically_relative(top).string();
}

tl::expected<std::string, Unreadable> read_from_disk(const std::string& file, bool typed) {
  std::error_code ignored;
  if (fs::is_directory(file, ignored)) {
    return tl::unexpected(
        Unreadable{"`" + file + "` is a directory, not a scenario", hint_for_folder(file)});
  }
  errno = 0;
  std::ifstream in(file, std::ios::binary);
  std::string text;
  for (std::array<char, 16'384> block{}; in && text.size() <= kFileBytesMax;) {
    in.read(block.data(), block.size());
    text.append(block.data(), static_cast<std::size_t>(in.gcount()));
  }
  if (!in.is_open() || in.bad() || (text.empty() && errno != 0)) {
    const std::string why = errno != 0 ? std::strerror(errno) : "it is not a file";
    return tl::unexpected(
        Unreadable{"cannot read `" + file + "`: " + why, hint_for_missing(file, typed)});
  }

  if (text.size() > kFileBytesMax) {
    return tl::unexpected(Unreadable{"`" + file + "` is larger than 10 MB", ""});
  }
  return text;
}

}  // namespace rejoin::sim
