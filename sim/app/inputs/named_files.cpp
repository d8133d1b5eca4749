#include "sim/app/inputs/named_files.hpp"

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::app {

namespace named_files {
namespace {

namespace fs = std::filesystem;

// A plugin that runs the user's code has the directory of that code among its parameters.
bool is_code_plugin(const std::string& name) {
  const auto is_among = [&name](const auto& plugins) {
    const auto* const plugin = sim::find_plugin(plugins, name);
    return plugin != nullptr &&
           algo::count(plugin->params, ParamType::folder, &ParamSpec::type) != 0;
  };
  const sim::Vocabulary& all = vocabulary();
  return is_among(all.systems) || is_among(all.mechanisms) || is_among(all.invariants);
}

// The keys of candidates, conditions and features are dotted paths.
bool introduces_code(const std::string& path) {
  return algo::any_of(split_at(path, "."), [](const std::string& key) {
    return key == "system" || key == "roles" || key == "setup" || key == "run" ||
           key == "command" || is_code_plugin(key);
  });
}

class Finder {
 public:
  void add_directory(const fs::path& directory) { directories_.insert(directory); }

  void add_text(const std::string& text) {
    // A path with spaces may be the whole text, be quoted, or have its spaces escaped.
    words_.insert(text);
    for (const std::string& quoted : split_at(text, "\"'")) words_.insert(quoted);
    for (const char* const separators : {" \t\n", " \t\n\"';&|<>()=:,"}) {
      for (const std::string& word : split_at(replaced(text, "\\ ", "\1"), separators))
        words_.insert(replaced(word, "\1", " "));
    }
    programs_.insert(text.substr(0, text.find(' ')));
  }

  void add_tree(const sim::Tree& tree, bool is_code) {
    if (is_code && tree.is_scalar()) add_text(tree.text);
    for (const sim::Tree& item : tree.items) add_tree(item, is_code);
    for (const sim::Entry& entry : tree.entries) {
      if (is_code && entry.value.is_scalar()) {
        if (entry.key == "root") mounts_.emplace("/", entry.value.text);
        if (entry.key.starts_with('/')) mounts_.emplace(entry.key + "/", entry.value.text);
      }
      add_tree(entry.value, is_code || introduces_code(entry.key));
    }
  }

  [[nodiscard]] TreeSet<std::string> files() const {
    TreeSet<std::string> out;
    const auto add = [&out](const fs::path& file) {
      if (std::error_code ignored; fs::is_regular_file(file, ignored)) out.insert(file.string());
    };
    for (const fs::path& directory : working_directories()) {
      for (const std::string& word : words_) {
        add(directory / word);
        for (const auto& [guest, host] : mounts_) {
          if (word.starts_with(guest)) add(directory / host / word.substr(guest.size()));
        }
      }
    }
    const char* const path = std::getenv("PATH");
    for (const std::string& directory : split_at(path == nullptr ? "" : path, ":")) {
      for (const std::string& program : programs_) add(fs::path(directory) / program);
    }
    return out;
  }

 private:
  // A word may change the directory, as in `folder: server` or `cd server && ./start`.
  [[nodiscard]] TreeSet<fs::path> working_directories() const {
    TreeSet<fs::path> out = directories_;
    for (const fs::path& directory : directories_) {
      for (const std::string& word : words_) {
        if (std::error_code ignored; fs::is_directory(directory / word, ignored))
          out.insert(directory / word);
      }
    }
    return out;
  }

  TreeSet<fs::path> directories_{"."};
  TreeSet<std::string> words_;
  TreeSet<std::string> programs_;  // words that a shell may look up in PATH
  // Directories as unmodified programs see them, each with its path on the host.
  TreeSet<std::pair<std::string, std::string>> mounts_{{"/app/", "."}};
};

}  // namespace
}  // namespace named_files

TreeSet<std::string> files_named_by(const std::string& command) {
  named_files::Finder finder;
  finder.add_text(command);
  return finder.files();
}

TreeSet<std::string> files_named_by(const sim::Scenario& scenario) {
  named_files::Finder finder;
  for (const std::string& file : scenario.files())
    finder.add_directory(std::filesystem::path(file).parent_path());
  finder.add_tree(scenario.tree(), false);
  return finder.files();
}

}  // namespace rejoin::app
