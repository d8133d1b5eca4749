// How an unmodified program is installed and observed on its machine, besides its command.
// All commands and files may have placeholders (command_words.hpp).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "model/time.hpp"

namespace rejoin {

// The name of the process that `program: COMMAND` starts.
inline constexpr std::string_view kMainProcess = "main";

// One of the two is set.
struct ConfigFile {
  std::string source{};  // the path of a template, relative to the system's `folder`
  std::string text{};
  friend bool operator==(const ConfigFile&, const ConfigFile&) = default;
};

// At most one of `request`, `command` and `logged` is set. Patterns: model/text/pattern.hpp.
struct LeaderProbe {
  std::string request{};
  std::string command{};
  std::string matches{};  // what their output must have, besides succeeding
  Duration every = 1s;
  std::string logged{};
  std::string until{};  // the line that ends it; empty: another node logs `logged`

  [[nodiscard]] bool empty() const { return request.empty() && command.empty() && logged.empty(); }
  friend bool operator==(const LeaderProbe&, const LeaderProbe&) = default;
};

struct Deployment {
  std::map<std::string, std::string> processes{};  // commands, by name
  std::map<std::string, ConfigFile> files{};       // by their path on the node
  std::map<std::string, std::string> mounts{};     // host directories, by their path on the node
  std::vector<std::string> first_start{};          // commands, once for each empty disk
  LeaderProbe leader{};
  std::string driver{};  // the command of each client's machine
  friend bool operator==(const Deployment&, const Deployment&) = default;
};

}  // namespace rejoin
