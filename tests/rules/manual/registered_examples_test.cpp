// Checks the examples that `rejoin explain NAME` and the reference show.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "model/tree_map.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "tests/support/process.hpp"

namespace rejoin::app::registered_examples_test {
namespace {

namespace fs = std::filesystem;

bool mentions(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// An example may omit the keys that every scenario has.
std::string problems_of_example(const fs::path& folder, const std::string& example) {
  std::string text = example + "\n";
  if (!mentions(text, "format:")) text += "format: 1\n";
  if (!mentions(text, "timeline:") && !mentions(text, "extends:")) {
    text += "timeline: [{ write: key-1 }, { read: key-1 }]\n";
  }
  const auto scenario = sim::read_scenario((folder / "example.yaml").string(), text, vocabulary());
  if (!scenario) return sim::to_text(scenario.error().front());
  if (!scenario->warnings().empty()) return scenario->warnings().front().says;
  return problems_of(*scenario, scenario->seed());
}

}  // namespace

TEST_CASE("every fault, invariant, mechanism and top-level field has a valid example") {
  const test::Scratch scratch;
  const fs::path folder = scratch.path("");
  // The programs that examples name must exist, but are not run.
  for (const char* name : {"server", "server-v2", "admin", "node.py", "sync.py", "check.py"}) {
    std::ofstream(folder / name) << "#!/bin/sh\n";
    fs::permissions(folder / name, fs::perms::owner_all);
  }
  CHECK_FALSE(problems_of_example(folder, "timeline: [{ crash: node-9 }]").empty());
  const TreeSet<std::string> kinds = {"faults", "invariants", "mechanisms", "fields"};
  for (const ListKind& kind : list_kinds()) {
    if (!kinds.contains(kind.name)) continue;
    for (const ListEntry& entry : kind.entries()) {
      INFO(kind.name, ": ", entry.name);
      // A model checks its invariant without naming it.
      CHECK((mentions(entry.example, sim::current_name("check", entry.name)) ||
             mentions(entry.example, "model:")));
#ifndef REJOIN_REAL
      if (mentions(entry.example, "program:")) continue;
#endif
      const std::string problems = problems_of_example(folder, entry.example);
      CHECK_MESSAGE(problems.empty(), problems);
    }
  }
}

TEST_CASE("every invariant and metric says what it does not see") {
  for (const ListKind& kind : list_kinds()) {
    if (kind.name != "invariants" && kind.name != "metrics") continue;
    for (const ListEntry& entry : kind.entries()) {
      CHECK_MESSAGE(!entry.blind_spot.empty(), entry.name);
    }
  }
}

TEST_CASE("the description of a name has its example, and a field hides no built-in scenario") {
  CHECK(mentions(meanings_of("crash"), "    timeline:\n      - { crash: node-3, for: 30s }\n"));
  CHECK(mentions(meanings_of("linearizable"), "It does not see anomalies"));
  CHECK(mentions(meanings_of("gate"), "    read-fence: redirect\n"));
  for (const auto& field : listed_names("fields")) {
    CAPTURE(field.first);
    CHECK(mentions(meanings_of(field.first), "Listed under fields") ==
          sim::builtins_named(field.first).empty());
  }
}

}  // namespace rejoin::app::registered_examples_test
