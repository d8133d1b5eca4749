// Collects the hashes of the executables, scripts and libraries that a run of external programs
// takes from the host. They are not part of the digest.
#pragma once

#include <string>
#include <utility>

#include "model/tree_map.hpp"

namespace rejoin::os {

// Hashes in hexadecimal, by the path that the programs see.
using CodeHashes = TreeMap<std::string, std::string>;

// While it exists, it hears from the runs of this thread. Of nested ones, only the innermost does.
class CodeWitness {
 public:
  // Inline, because the playground has searches but no sim/os.
  CodeWitness() : outer_(std::exchange(innermost_, this)) {}
  ~CodeWitness() { innermost_ = outer_; }
  CodeWitness(const CodeWitness&) = delete;
  CodeWitness& operator=(const CodeWitness&) = delete;

  [[nodiscard]] const CodeHashes& hashes() const { return hashes_; }

  // These do nothing without a witness. A process hashes each version of a file once. Files that
  // have no name on the host are the run's own, and are skipped.
  static void note_file(const std::string& path, int descriptor);
  // For what is not a file, but decides which code runs.
  static void note_text(const std::string& name, const std::string& text);
  // For what has a hash of its own.
  static void note_hash(const std::string& name, const std::string& hash);

 private:
  static inline constinit thread_local CodeWitness* innermost_ = nullptr;
  CodeWitness* outer_;
  CodeHashes hashes_;
};

}  // namespace rejoin::os
