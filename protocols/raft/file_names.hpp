// The names of Raft's files. log.hpp describes their content.
#pragma once

#include <string>
#include <string_view>

#include "model/ids.hpp"

namespace rejoin::raft {

inline constexpr std::string_view kComponentName = "raft";
inline constexpr std::string_view kLogFile = "log";

[[nodiscard]] inline std::string snapshot_file(GroupId group) {
  return "snapshot-" + std::to_string(group.value);
}

}  // namespace rejoin::raft
