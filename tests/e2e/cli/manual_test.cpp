#include <doctest/doctest.h>

#include <sstream>

#include "sim/app/cli/command_spec.hpp"
#include "sim/app/help/help.hpp"
#include "tests/support/process.hpp"
#include "tests/support/skip.hpp"

namespace rejoin::manual_test {

namespace {

// What a reader of manual pages says to a page.
test::Finished given_to(std::vector<std::string> reader, const std::string& page) {
  const test::Scratch scratch;
  reader.push_back(scratch.write("page.1", page));
  test::Finished out = test::run_program("/usr/bin/env", reader);
  if (out.status == 127) test::skip("there is no " + reader.front());
  return out;
}

// The text as a terminal shows it; empty where nothing can.
std::string shown(const std::string& page) {
  const test::Finished groff = given_to({"groff", "-man", "-ww", "-Tascii", "-P-cbou"}, page);
  if (groff.status == 127) return {};
  CHECK(groff.status == 0);
  CHECK(groff.err.empty());
  return groff.out;
}

void check_by_mandoc(const std::string& page) {
  const test::Finished mandoc = given_to({"mandoc", "-T", "lint", "-W", "warning"}, page);
  if (mandoc.status == 127) return;
  std::istringstream lines(mandoc.out);
  for (std::string line; std::getline(lines, line);) {
    // A build has no date, so that it can be repeated.
    CHECK_MESSAGE(line.find("missing date") != std::string::npos, line);
  }
}

}  // namespace

TEST_CASE("every manual page is right to its readers" * doctest::test_suite("extended")) {
  std::vector<std::vector<std::string>> pages = {{"man"}};
  for (const app::CommandSpec& command : app::listed_commands()) {
    pages.push_back({"man", std::string(command.name)});
  }
  for (const std::vector<std::string>& words : pages) {
    CAPTURE(words.back());
    const test::Finished page = test::rejoin(words);
    REQUIRE(page.status == 0);
    check_by_mandoc(page.out);
    const std::string text = shown(page.out);
    if (text.empty()) continue;
    for (const char* const section :
         {"NAME", "SYNOPSIS", "DESCRIPTION", "EXAMPLES", "EXIT STATUS", "SEE ALSO"}) {
      CHECK_MESSAGE(text.find(std::string("\n") + section + "\n") != std::string::npos, section);
    }
  }
}

TEST_CASE("a manual page shows text as it is" * doctest::test_suite("extended")) {
  const app::CommandSpec odd{
      .name = "run", .summary = ".TH is text, and so is `it's` \\n", .flags = [] {
        return app::Flags{app::Flag{"--jobs", "N", "'quoted' \"a\""}.with_short("-j")};
      }};
  const std::string text = shown(app::command_manual(odd));
  if (text.empty()) return;
  CHECK(text.find(" .TH is text, and so is it's \\n.") != std::string::npos);
  CHECK(text.find(" -j, --jobs N\n") != std::string::npos);
  CHECK(text.find(" 'quoted' \"a\".\n") != std::string::npos);
}

}  // namespace rejoin::manual_test
