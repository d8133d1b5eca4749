#include "sim/init/new_files.hpp"

#include <fcntl.h>

#include <cerrno>

#include "sim/os/descriptor.hpp"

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
  os::Descriptor file = os::Descriptor::open(path, O_WRONLY | O_CREAT | O_EXCL);
  if (file) made_.push_back(path);
  if (file && file.write_all(as_bytes(text)) && file.close()) return {};
  return {errno, std::generic_category()};
}

}  // namespace rejoin::app
