// Helpers for the tests of imported deployments.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <optional>

#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/init/deployments/deployments.hpp"
#include "tests/support/process.hpp"

namespace rejoin::app::imports {

using Imported = tl::expected<ImportedCluster, std::string>;

// An empty current directory, in which no container engine can be reached.
class Project {
 public:
  Project() {
    std::filesystem::current_path(scratch_.path(""));
    set("DOCKER_HOST", "unix://" + scratch_.path("no-engine"));
  }
  Project(const Project&) = delete;
  Project& operator=(const Project&) = delete;
  ~Project() {
    std::filesystem::current_path(before_);
    for (const auto& [name, value] : saved_) {
      if (value) {
        ::setenv(name.c_str(), value->c_str(), 1);
      } else {
        ::unsetenv(name.c_str());
      }
    }
  }

  void set(const std::string& name, const std::string& value) {
    const char* old = std::getenv(name.c_str());
    saved_.emplace(name, old == nullptr ? std::nullopt : std::optional<std::string>(old));
    ::setenv(name.c_str(), value.c_str(), 1);
  }

  std::string write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(scratch_.path(name)).parent_path());
    return scratch_.write(name, text);
  }

 private:
  std::filesystem::path before_ = std::filesystem::current_path();
  test::Scratch scratch_;
  TreeMap<std::string, std::optional<std::string>> saved_;
};

inline std::string flat(const sim::Tree& tree) {
  if (tree.is_list()) return '[' + join(tree.items, ", ", flat) + ']';
  if (!tree.is_map()) return tree.text;
  return '{' +
         join(tree.entries, ", ", [](auto& each) { return each.key + ": " + flat(each.value); }) +
         '}';
}

// The value at a path such as `system.program`, `-` if there is none, or the error.
inline std::string at(const Imported& imported, const std::string& path = "") {
  if (!imported) return imported.error();
  const sim::Tree* tree = &imported->cluster;
  for (const std::string& key : split_at(path, ".")) {
    if (tree != nullptr && !key.empty()) tree = tree->find(key);
  }
  return tree == nullptr ? "-" : flat(*tree);
}

// The notes, or the error.
inline std::string said(const Imported& imported) {
  return imported ? join(imported->notes, "\n") : imported.error();
}

inline bool notes(const Imported& imported, const std::string& part) {
  return imported && said(imported).find(part) != std::string::npos;
}

inline bool rejects(const Imported& imported, const std::string& part) {
  return !imported && imported.error().find(part) != std::string::npos;
}

// `kv: a b; proxy: c`
inline std::string roles_of(const Imported& imported) {
  if (!imported) return imported.error();
  const sim::Tree* roles = imported->cluster.find("roles");
  if (roles == nullptr) return join(imported->titles, " ");
  std::string out;
  std::size_t node = 0;
  for (const sim::Entry& role : roles->entries) {
    append_item(out, role.key + (role.value.find("one-shot") != nullptr ? " once:" : ":"), "; ");
    for (int i = std::stoi(role.value.find("nodes")->text); i > 0; --i)
      out += ' ' + imported->titles.at(node++);
  }
  return out;
}

}  // namespace rejoin::app::imports
