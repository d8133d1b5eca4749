// A scratch folder in which the program runs, so that it may write results/ there.
#pragma once

#include <fstream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "tests/support/process.hpp"

namespace rejoin::test {

class Workspace : public Scratch {
 public:
  // `prelude`: shell commands that run first, such as `ulimit -v 100000;`.
  [[nodiscard]] Finished rejoin(std::vector<std::string> words,
                                const std::string& prelude = "") const {
    words.insert(words.begin(), {"-c", prelude + R"( cd "$0" && exec "$@")", path("."),
                                 REJOIN_BINARY_DIR "/rejoin"});
    return run_program("/bin/sh", std::move(words));
  }

  [[nodiscard]] std::string read(const std::string& name) const {
    std::ostringstream out;
    out << std::ifstream(path(name), std::ios::binary).rdbuf();
    return out.str();
  }
};

}  // namespace rejoin::test
