// Files that a command writes anew. Nothing that exists is overwritten, and what has been written
// goes away again unless all of it could be.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

namespace rejoin::app {

class NewFiles {
 public:
  NewFiles() = default;
  NewFiles(const NewFiles&) = delete;
  NewFiles& operator=(const NewFiles&) = delete;
  ~NewFiles();

  // With those above it.
  std::error_code make_folder(const std::filesystem::path& folder);
  std::error_code write(const std::filesystem::path& path, const std::string& text);
  void keep() { made_.clear(); }

 private:
  std::vector<std::filesystem::path> made_;
};

}  // namespace rejoin::app
