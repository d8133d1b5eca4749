#include "sim/scenario/migrate/relocation.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/on_disk.hpp"
#include "sim/scenario/parse/path.hpp"

namespace rejoin::sim {

namespace relocation {
namespace {

struct SavedFile {
  std::string directory;   // where it is now
  std::string saved_in{};  // empty if that is unknown
  std::string scenario{};  // the name of the file that was searched
};

std::string parent_of(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

// The words that may be paths within the folder.
void collect_paths(const Tree& tree, TreeSet<std::string>& paths) {
  for (std::string word : split_at(tree.text, " ")) {
    algo::erase_if(word, [](char c) { return c == '"' || c == '\''; });
    if (word.starts_with("/app/")) word.erase(0, 5);  // as real programs see the folder
    if (word.empty() || word.starts_with('/')) continue;
    paths.insert({word, word + ".class", word + ".py"});  // `java Node`, `python3 -m node`
  }
  for (const Entry& entry : tree.entries) collect_paths(entry.value, paths);
  for (const Tree& item : tree.items) collect_paths(item, paths);
}

std::vector<std::string> places_for(std::string folder, const SavedFile& file) {
  std::vector<std::string> out;
  if (!file.saved_in.empty()) out.push_back(file.saved_in + '/' + folder);
  folder += '/';
  while (folder.starts_with("../")) folder.erase(0, 3);
  for (std::string at : {file.directory, canonical_path(absolute_path("."))}) {
    for (; at.starts_with('/'); at = parent_of(at)) out.push_back(at + '/' + folder);
  }
  return out;
}

void relocate(Tree& tree, const SavedFile& file, std::vector<std::string>& notes) {
  for (Entry& entry : tree.entries) relocate(entry.value, file, notes);
  for (Tree& item : tree.items) relocate(item, file, notes);
  Tree* const folder = tree.find("folder");
  if (folder == nullptr || !folder->is_scalar() || folder->text.starts_with('/')) return;
  const std::string written = normal_path(file.directory + '/' + folder->text);

  TreeSet<std::string> paths;
  collect_paths(tree, paths);
  const auto likeness = [&](const std::string& place) {
    const auto has = [&place](const std::string& path) {
      return is_on_disk(normal_path(place + '/' + path));
    };
    return 2 * algo::count_if(paths, has) + (has(file.scenario) ? 1 : 0);
  };
  const auto as_written = likeness(written);
  const std::vector<std::string> places = places_for(folder->text, file);
  if (as_written > 1 || places.empty()) return;
  const std::string best = *std::ranges::max_element(places, {}, likeness);
  if (likeness(best) <= as_written) return;
  notes.push_back("this saved failure has moved, so `folder: " + folder->text +
                  "` is taken to be " + normal_path(best));
  folder->text = normal_path(best);
}

}  // namespace
}  // namespace relocation

void relocate_saved_failure(Tree& tree, const std::string& file, std::vector<std::string>& notes) {
  const Tree* const found = tree.find("found");
  if (found == nullptr || is_builtin(file)) return;
  relocation::SavedFile saved{.directory = relocation::parent_of(normal_path(absolute_path(file)))};
  const std::string top = repository_of(saved.directory);
  if (const Tree* const directory = found->find("directory");
      directory != nullptr && !top.empty()) {
    saved.saved_in = top + '/' + directory->text;
    if (saved.saved_in == canonical_path(saved.directory)) return;
  }
  const Tree* const scenario = found->find("scenario");
  if (scenario != nullptr && !is_builtin(scenario->text))
    saved.scenario = scenario->text.substr(scenario->text.rfind('/') + 1);
  relocation::relocate(tree, saved, notes);
}

}  // namespace rejoin::sim
