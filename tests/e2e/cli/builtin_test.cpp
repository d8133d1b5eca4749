// The scenarios that travel inside the program, as someone uses them who has no other file.
#include "sim/scenario/parse/builtin.hpp"
#include "model/tree_map.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "sim/app/cli/load.hpp"
#include "sim/app/commands/list.hpp"
#include "tests/support/golden.hpp"
#include "tests/support/process.hpp"

namespace rejoin::builtin_test {
namespace {

using namespace test;
namespace fs = std::filesystem;

std::string pinned_digest() {
  const std::string all =
      rejoin::test::read_file(REJOIN_SOURCE_DIR "/tests/oracles/digests/scenarios.txt");
  return all.substr(all.find(" scenarios/seed/t0-t5.yaml") - 32, 32);
}

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// A line as it is typed in a shell, in a folder that was empty at first.
class Elsewhere {
 public:
  [[nodiscard]] Finished types(const std::string& line) const {
    const std::string program = "rejoin() { " REJOIN_BINARY_DIR "/rejoin \"$@\"; }\n";
    return run_program("/bin/sh", {"-c", program + "cd '" + folder_.path("") + "' && " + line});
  }
  [[nodiscard]] std::string digest_of(const std::string& words) const {
    const Finished finished = types("rejoin run " + words + " --format json");
    CHECK_MESSAGE(finished.err.empty(), finished.err);
    const auto json = nlohmann::json::parse(finished.out, nullptr, false);
    return json.is_object() ? json.value("digest", "") : "";
  }
  [[nodiscard]] const Scratch& folder() const { return folder_; }

 private:
  Scratch folder_;
};

// The part of a line behind `before`.
std::string rest_of_line(const std::string& text, const std::string& before) {
  const std::size_t at = text.find(before);
  if (at == std::string::npos) return "";
  const std::size_t begin = at + before.size();
  return text.substr(begin, text.find('\n', begin) - begin);
}

}  // namespace

TEST_CASE("a built-in scenario runs by its name in an empty folder, as its file does") {
  const Elsewhere elsewhere;
  for (const char* const name : {"t0-t5", "seed/t0-t5", "builtin:t0-t5", "builtin:seed/t0-t5.yaml",
                                 "scenarios/seed/t0-t5.yaml"}) {
    CHECK_MESSAGE(elsewhere.digest_of(name) == pinned_digest(), name);
  }
  CHECK(has(elsewhere.types("rejoin run --trace t0-t5 --until 1ms").out, "PASS t0-t5"));
  // A scenario without a name of its own has that of its file, which is in the digest.
  const auto on_disk = nlohmann::json::parse(
      rejoin({"run", "scenarios/base.yaml", "--format", "json"}).out, nullptr, false);
  CHECK(elsewhere.digest_of("builtin:base.yaml") == on_disk.value("digest", "none"));
  CHECK(fs::is_empty(elsewhere.folder().path("")));
}

TEST_CASE("the program has every scenario file but those of what once failed, or lie beside code") {
  const fs::path root = fs::path(REJOIN_SOURCE_DIR) / "scenarios";
  TreeSet<std::string> names;
  for (const sim::BuiltinFile& file : sim::builtin_files()) {
    names.emplace(file.name);
    CHECK_MESSAGE(read_file((root / file.name).string()) == file.text, file.name);
  }
  for (const auto& entry : fs::recursive_directory_iterator(root)) {
    const std::string name = fs::relative(entry.path(), root).generic_string();
    if (!name.ends_with(".yaml")) continue;
    const bool stays = name.starts_with("real/") || name.starts_with("regressions/") ||
                       name.starts_with("systems/") || name.starts_with("strategies/");
    CHECK_MESSAGE(names.contains(name) != stays, name);
  }
}

TEST_CASE("a copy of any built-in scenario means the same elsewhere, and each is described" *
          doctest::test_suite("extended")) {
  for (const sim::BuiltinFile& file : sim::builtin_files()) {
    const std::string name(file.name);
    if (name.starts_with("maelstrom/") || name.starts_with("servers/")) continue;  // no system
    const auto built_in = sim::load_scenario("builtin:" + name, app::vocabulary());
    const auto copy = sim::read_scenario("nowhere/" + fs::path(name).filename().string(),
                                         app::copy_of(file), app::vocabulary());
    REQUIRE_MESSAGE(built_in.has_value(), name);
    REQUIRE_MESSAGE(copy.has_value(), name);
    CHECK_MESSAGE(copy->merged() == built_in->merged(), name);
    CHECK_MESSAGE(sim::about_of(file).size() > 10, name);
    // The name that lists show is one that can be typed.
    const auto named = sim::builtins_named(sim::short_name(file));
    REQUIRE_MESSAGE(named.size() == 1, name);
    CHECK_MESSAGE(named.front() == &file, name);
  }
}

TEST_CASE("a file of one's own goes before a built-in one of that name, unless that is asked for") {
  const Elsewhere elsewhere;
  elsewhere.folder().write("t0-t5",
                           "format: 1\nname: mine\ntimeline:\n  - { write: { keys: key-1 } }\n");
  CHECK(elsewhere.types("rejoin run t0-t5").out.starts_with("VACUOUS mine, seed 1"));
  CHECK(elsewhere.digest_of("builtin:t0-t5") == pinned_digest());
  // Files that have an ending are looked for on the disk alone.
  CHECK(elsewhere.types("rejoin run t0-t5.yaml").err ==
        "t0-t5.yaml: error: cannot read `t0-t5.yaml`: No such file or directory\n"
        "  hint: did you mean `t0-t5`?\n");
  // A folder is no scenario.
  REQUIRE(elsewhere.types("mkdir hook-copy").status == 0);
  CHECK(elsewhere.types("rejoin run hook-copy").out.starts_with("PASS "));
}

TEST_CASE("a built-in scenario is extended, or copied and changed") {
  const Elsewhere elsewhere;
  elsewhere.folder().write("t0-t5.yaml", "format: 1\nextends: builtin:seed/t0-t5.yaml\n");
  elsewhere.folder().write("short.yaml", "format: 1\nname: t0-t5\nextends: builtin:t0-t5\n");
  CHECK(elsewhere.digest_of("t0-t5.yaml") == pinned_digest());
  CHECK(elsewhere.digest_of("short.yaml") == pinned_digest());

  const Finished copied = elsewhere.types("rejoin list scenarios t0-t5 > mine.yaml");
  CHECK(copied.status == 0);
  const std::string text = read_file(elsewhere.folder().path("mine.yaml"));
  CHECK_FALSE(has(text, "extends:"));
  CHECK(has(text, "$schema=schema.json\n"));
  CHECK(elsewhere.digest_of("mine.yaml") == pinned_digest());
  CHECK(elsewhere.types("sed -i s/key-125/key-126/ mine.yaml").status == 0);
  CHECK(has(elsewhere.types("rejoin run mine.yaml").out, "answered NOT FOUND for key-126."));
  // A step that is left out is gone, whatever the scenario was made of.
  CHECK(elsewhere.types("sed -i '/label: T4/d' mine.yaml").status == 0);
  CHECK_FALSE(has(elsewhere.types("rejoin run mine.yaml --no-expect -v").out, "node-3 restarts"));
}

TEST_CASE("every command takes names, and what it tells people to type works in that folder" *
          doctest::test_suite("extended")) {
  const Elsewhere elsewhere;
  CHECK(has(elsewhere.types("rejoin run t0-t5 --verify").out, "Verified: a second process"));
  CHECK(elsewhere.types("rejoin validate t0-t5")
            .out.starts_with("builtin:seed/t0-t5.yaml: valid. t0-t5: "));
  CHECK(elsewhere.types("rejoin shrink t0-t5 --no-expect --save small.yaml").status == 0);
  CHECK(elsewhere.types("rejoin run small.yaml").status == 1);

  const Finished fuzz = elsewhere.types("rejoin fuzz partition-rejoin --sync none --runs 3");
  CHECK(fuzz.status == 1);
  const std::string again = rest_of_line(fuzz.out, "reproduce  ");
  CHECK(again.starts_with("rejoin run "));
  CHECK(elsewhere.types(again).status == 1);
  const std::string where = "grep -rh 'scenario: ' results/fuzz | sort -u";
  CHECK(elsewhere.types(where).out == "  scenario: \"builtin:fuzz/partition-rejoin.yaml\"\n");

  const Finished compared =
      elsewhere.types("rejoin compare compare/rejoin --sync none,merkle --seeds 2 --out json=-");
  CHECK_MESSAGE(compared.err.empty(), compared.err);
  CHECK(has(compared.out, "builtin:compare/rejoin.yaml"));
  // Planted bugs name the scenarios that show them.
  const Finished hunt = elsewhere.types("rejoin hunt --bug raft-no-pre-vote --runs 1");
  CHECK_MESSAGE(has(hunt.out, "raft-no-pre-vote"), hunt.err);
}

TEST_CASE("a name that is unknown or fits several files is answered with those that there are") {
  const Elsewhere elsewhere;
  const auto error_of = [&](const std::string& line) {
    const Finished finished = elsewhere.types(line);
    CHECK(finished.status == 2);
    CHECK(finished.out.empty());
    return finished.err;
  };
  CHECK(error_of("rejoin run t0-t6") ==
        "t0-t6: error: cannot read `t0-t6`: No such file or directory\n"
        "  hint: did you mean `t0-t5`?\n");
  CHECK(error_of("rejoin run quite-another-thing") ==
        "quite-another-thing: error: cannot read `quite-another-thing`: No such file or "
        "directory\n"
        "  hint: `rejoin list scenarios` names those that are built in\n");
  CHECK(error_of("rejoin run wan") ==
        "wan: error: `wan` is the name of several built-in scenarios\n"
        "  hint: did you mean `compare/wan` or `topology/wan`?\n");
  CHECK(error_of("rejoin run builtin:t0-t6") ==
        "builtin:t0-t6: error: there is no built-in scenario `builtin:t0-t6`\n"
        "  hint: did you mean `builtin:seed/t0-t5.yaml`?\n");
  CHECK(error_of("rejoin list scenarios t0-t6") ==
        "error: `rejoin list scenarios` has no `t0-t6`\n  hint: did you mean `t0-t5`?\n");
  // What was copied from a checkout names a file that is only there.
  elsewhere.folder().write("copy.yaml", "format: 1\nextends: t0-t5.yaml\n");
  CHECK(has(error_of("rejoin run copy.yaml"), "did you mean `builtin:seed/t0-t5.yaml`?"));
  // Files that are here are named, too.
  elsewhere.folder().write("t0-t7.yaml", "format: 1\n");
  CHECK(has(error_of("rejoin run t0-t6"), "did you mean `t0-t7.yaml` or `t0-t5`?"));
}

TEST_CASE("what cannot be written says so in one line") {
  const Elsewhere elsewhere;
  const Finished full = elsewhere.types("rejoin list scenarios t0-t5 > /dev/full");
  CHECK(full.err == "error: standard output cannot be written: No space left on device\n");
  CHECK(full.status == 4);
}

TEST_CASE("check exits with 4 if the disk of its report is full") {
  const Elsewhere elsewhere;
  REQUIRE(elsewhere.types("rejoin run t0-t5 --out history.jsonl").status == 0);
  CHECK(elsewhere.types("rejoin check history.jsonl --out json=/dev/full").status == 4);
}

TEST_CASE("a single key between two ranges does not lift the limit on keys") {
  const Finished run = Elsewhere().types(
      "rejoin validate t0-t5 --set 'timeline.T0.write=[key-1..key-1000000, x, k-1..k-2]'");
  CHECK_MESSAGE(has(run.err, "more than 1000000 keys in a step"), run.err);
}

TEST_CASE("list scenarios has a line for each, by folder") {
  const Elsewhere elsewhere;
  const std::string all = elsewhere.types("rejoin list scenarios").out;
  CHECK(has(all, "\nseed\n"));
  CHECK(has(all, "  Node 3 dies, misses 50 writes and rejoins: what does it serve?\n"));
  CHECK(has(all, "\n  compare/wan "));
  const std::string seed = elsewhere.types("rejoin list scenarios seed").out;
  CHECK(has(seed, "\n  t0-t5 "));
  CHECK_FALSE(has(seed, "compare/wan"));
  CHECK(has(elsewhere.types("rejoin list").out, "files, such as `"));
}

}  // namespace rejoin::builtin_test
