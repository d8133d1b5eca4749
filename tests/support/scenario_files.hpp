// Which files below scenarios/ every test of all scenarios can load.
#pragma once

#include <filesystem>
#include <string>

namespace rejoin::test {

// Those that run programs and libraries of others need them: tests/systems/ and tests/real/ run
// these.
inline bool is_scenario(const std::filesystem::path& file) {
  const std::string path = "/" + file.generic_string();
  return file.extension() == ".yaml" && path.find("/systems/libraft/") == std::string::npos &&
         path.find("/scenarios/maelstrom/") == std::string::npos &&
         path.find("/scenarios/real/") == std::string::npos;
}

}  // namespace rejoin::test
