// scenarios/fuzz/compositions.txt, as `./dev campaign` searches it: some seeds of each.
#include <doctest/doctest.h>

#include <sstream>

#include "tests/support/golden.hpp"
#include "tests/support/process.hpp"

namespace rejoin::compositions_test {

TEST_CASE("fuzz: every composition that is said to keep its promises keeps them" *
          doctest::test_suite("extended")) {
  const test::Scratch scratch;
  std::istringstream lines(test::read_file(REJOIN_SOURCE_DIR "/scenarios/fuzz/compositions.txt"));
  std::size_t searched = 0;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("#")) continue;
    CAPTURE(line);
    std::istringstream words(line);
    std::string file;
    std::string sync;
    words >> file >> sync;
    REQUIRE(!sync.empty());
    std::vector<std::string> command = {"fuzz",
                                        "scenarios/fuzz/" + file + ".yaml",
                                        "--sync",
                                        sync,
                                        "--seeds",
                                        "1..25",
                                        "-j1",
                                        "--save-dir",
                                        scratch.path(std::to_string(searched))};
    for (std::string setting; words >> setting;) {
      command.insert(command.end(), {"--set", setting});
    }
    const test::Finished done = test::rejoin(command);
    INFO(done.out);
    INFO(done.err);
    CHECK(done.status == 0);
    ++searched;
  }
  CHECK(searched > 30);
}

}  // namespace rejoin::compositions_test
