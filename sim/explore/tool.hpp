// Calls programs of others: git, sbatch, kubectl, parallel.
//
// Invariants:
// 1. No shell reads the words.
// 2. A tool has a process group of its own, so Ctrl-C reaches only rejoin, which then ends its jobs
//    in order. A tool gets SIGTERM when rejoin dies.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::sim {

class Tool {
 public:
  // Starts it; the first word is looked up in PATH.
  explicit Tool(std::vector<std::string> words);
  ~Tool();  // ends it
  Tool(const Tool&) = delete;
  Tool& operator=(const Tool&) = delete;

  // Waits at most so long, in real time.
  [[nodiscard]] bool ends_within(int milliseconds);
  // Its standard output if it has ended with status 0; else a sentence with its standard error.
  [[nodiscard]] tl::expected<std::string, std::string> result() const;
  [[nodiscard]] std::string standard_error() const;

 private:
  std::string name_;
  int out_;
  int errors_;
  ::pid_t process_ = -1;
  std::optional<int> status_;  // as waitpid gives it
};

// The result of a tool that gets two minutes. If it succeeds, `warnings` receives its standard
// error.
[[nodiscard]] tl::expected<std::string, std::string> call_tool(std::vector<std::string> words,
                                                               std::string* warnings = nullptr);
[[nodiscard]] bool is_in_path(const std::string& name);

}  // namespace rejoin::sim
