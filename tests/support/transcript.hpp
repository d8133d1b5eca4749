// Transcripts: text files with commands, a line `----`, and what the commands printed, up to a
// blank line. Lines that start with # are comments. UPDATE_GOLDEN=1 rewrites the files; read the
// difference.
#pragma once

#include <doctest/doctest.h>
#include <filesystem>
#include <sstream>
#include <string>

#include "tests/support/golden.hpp"

namespace rejoin::test {

// The file as it would be written if what happens now were what it expects.
template <class Transcript>
std::string replay_transcript(const std::string& file) {
  Transcript transcript;
  std::istringstream in(file);
  std::string out;
  std::string printed;
  std::string line;
  while (std::getline(in, line)) {
    if (line == "----") {
      out += "----\n" + printed + "\n";
      printed.clear();
      while (std::getline(in, line) && !line.empty()) continue;
      continue;
    }
    out += line + "\n";
    if (!line.empty() && line[0] != '#') printed += transcript.run(line);
  }
  return out + printed;
}

// `Transcript::run` takes a command and returns what it prints. Returns the number of files.
template <class Transcript>
std::size_t check_transcripts(const std::string& folder) {
  std::size_t files = 0;
  for (const auto& item : std::filesystem::directory_iterator(REJOIN_SOURCE_DIR "/" + folder)) {
    const std::string name = folder + "/" + item.path().filename().string();
    INFO(name);
    const std::string actual = replay_transcript<Transcript>(read_file(item.path().string()));
    CHECK(actual.find("VIOLATION") == std::string::npos);
    CHECK(actual.find("unknown command") == std::string::npos);
    check_golden(name, actual);
    ++files;
  }
  return files;
}

}  // namespace rejoin::test
