// Collects the files that unmodified programs have left on their nodes: `rejoin run --keep-files`.
#pragma once

#include <string>
#include <utility>

namespace rejoin::sim {

// While it lives, each node that this thread simulates writes its files to DIRECTORY/NODE when the
// run ends. Only one may live at a time.
class FileKeeper {
 public:
  explicit FileKeeper(std::string directory) : directory_(std::move(directory)) { current_ = this; }
  ~FileKeeper() { current_ = nullptr; }
  FileKeeper(const FileKeeper&) = delete;
  FileKeeper& operator=(const FileKeeper&) = delete;

  // Null if nobody wants the files.
  [[nodiscard]] static FileKeeper* current() { return current_; }
  // Returns the keeper that has applied so far.
  static FileKeeper* replace(FileKeeper* keeper) { return std::exchange(current_, keeper); }
  [[nodiscard]] const std::string& directory() const { return directory_; }

  // The first file that could not be written, and why. Empty if there is none.
  [[nodiscard]] const std::string& error() const { return error_; }
  void report(std::string error) {
    if (error_.empty()) error_ = std::move(error);
  }

 private:
  static inline constinit thread_local FileKeeper* current_ = nullptr;
  const std::string directory_;
  std::string error_;
};

}  // namespace rejoin::sim
