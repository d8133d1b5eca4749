#include "sim/app/scaffold/new_files.hpp"

#include <cerrno>
#include <cstdio>

namespace rejoin::app {

namespace fs = std::filesystem;

NewFiles::~NewFiles() {
  std::error_code ignored;
  for (; !made_.empty(); made_.pop_back()) fs::remove(made_.back(), ignored);
}

std::error_code NewFiles::make_folder(const fs::path& folder) {
  std::error_code error;
  if (folder.empty() || fs::is_directory(folder, error)) return {};
  if (error = make_folder(folder.parent_path()); error) return error;
  if (fs::create_directory(folder, error)) made_.push_back(folder);
  return error == std::errc::file_exists ? std::make_error_code(std::errc::not_a_directory) : error;
}

std::error_code NewFiles::write(const fs::path& path, const std::string& text) {
  if (const std::error_code error = make_folder(path.parent_path())) return error;
  const auto last_error = [] { return std::error_code(errno, std::generic_category()); };
  std::FILE* const file = std::fopen(path.c_str(), "wx");
  if (file == nullptr) return last_error();
  made_.push_back(path);
  const bool is_written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  const std::error_code error = is_written ? std::error_code() : last_error();
  return std::fclose(file) == 0 || error ? error : last_error();
}

}  // namespace rejoin::app
