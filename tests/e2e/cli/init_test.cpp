// `rejoin init` writes a whole folder or nothing. tests/e2e/init judges what is in it.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

#include "sim/init/command.hpp"
#include "tests/support/process.hpp"

namespace rejoin::init_test {

namespace {

namespace fs = std::filesystem;

std::string text_of(const fs::path& path) {
  std::ostringstream out;
  out << std::ifstream(path).rdbuf();
  return out.str();
}

// Fails, says so in one error that has this text, and leaves `folder` as it was: with `entries`.
void check_refused(const test::Finished& finished, const std::string& err, const fs::path& folder,
                   std::ptrdiff_t entries) {
  CHECK(finished.status == 2);
  CHECK(finished.err == err);
  CHECK(finished.out.empty());
  CHECK(std::distance(fs::directory_iterator(folder), fs::directory_iterator()) == entries);
}

}  // namespace

TEST_CASE("init fills in every template") {
  static const std::regex place("@[A-Z]+@");
  for (const std::string& language : app::language_names()) {
    CAPTURE(language);
    const test::Scratch scratch;
    const std::string folder = scratch.path("new/store");
    const test::Finished finished = test::rejoin({"init", "--lang", language, folder});
    CHECK(finished.status == 0);
    CHECK(finished.err.empty());
    for (const char* const name : {"README.md", "scenario.yaml", "base.yaml", "schema.json",
                                   ".gitignore", ".github/workflows/rejoin.yml"}) {
      const std::string text = text_of(fs::path(folder) / name);
      CHECK_MESSAGE(!text.empty(), name);
      CHECK_MESSAGE(!std::regex_search(text, place), text);
    }
  }
}

TEST_CASE("init takes an empty folder and a new repository, and no other") {
  const test::Scratch scratch;
  fs::create_directories(scratch.path("store/.git"));
  CHECK(test::rejoin({"init", scratch.path("store")}).status == 0);
  CHECK(text_of(scratch.path("store/node.py")).starts_with("\"\"\"A small replicated store"));

  fs::create_directory(scratch.path("mine"));
  scratch.write("mine/README.md", "mine");
  const std::string mine = scratch.path("mine");
  check_refused(test::rejoin({"init", mine}),
                "error: the directory `" + mine +
                    "` is not empty\n  hint: choose a directory that is new or empty\n",
                mine, 1);
  CHECK(text_of(mine + "/README.md") == "mine");
}

TEST_CASE("init leaves nothing of a folder that cannot be written") {
  const test::Scratch scratch;
  const std::string file = scratch.write("file", "");
  check_refused(test::rejoin({"init", file + "/store"}),
                "error: cannot write `" + file + "/store`: Not a directory\n", scratch.path(""), 1);
  check_refused(test::rejoin({"init", file}),
                "error: cannot write `" + file + "`: Not a directory\n", scratch.path(""), 1);
  // As on a disk that gets full: no file may be larger than a block, and some are.
  const std::string full = "ulimit -f 1; exec " REJOIN_BINARY_DIR "/rejoin init ";
  const test::Finished finished =
      test::run_program("/bin/bash", {"-c", full + scratch.path("new/store")});
  CHECK(finished.status == 4);
  CHECK(finished.err.find("File too large") != std::string::npos);
  CHECK_FALSE(fs::exists(scratch.path("new")));
}

TEST_CASE("init says what it needs, and which languages there are") {
  const test::Scratch scratch;
  check_refused(test::rejoin({"init", "--lang", "pyhton", scratch.path("store")}),
                "error: --lang: there is no language `pyhton`\n"
                "  hint: did you mean `python`? languages: python, go, rust, typescript, c, c++\n",
                scratch.path(""), 0);
  check_refused(test::rejoin({"init"}),
                "error: `rejoin init` needs the name of a new directory\n"
                "  hint: rejoin init my-store\n",
                scratch.path(""), 0);
  check_refused(test::rejoin({"init", "--lang", "go", "--program", "./server", scratch.path("s")}),
                "error: --lang is for a new store, and --program for an existing server\n"
                "  hint: leave out --lang\n",
                scratch.path(""), 0);
}

}  // namespace rejoin::init_test
