#include "sim/app/flags/maelstrom_words.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <vector>

#include "sim/app/cli/command_help.hpp"
#include "sim/app/cli/meant.hpp"
#include "sim/scenario/builtin.hpp"

namespace rejoin::app {

namespace {

constexpr std::string_view kFolder = "maelstrom/";
constexpr std::string_view kEnding = ".yaml";
constexpr std::string_view kShared = "base";  // that the others extend

}  // namespace

std::vector<std::string> maelstrom_workloads() {
  std::vector<std::string> out;
  for (const sim::BuiltinFile& file : sim::builtin_files()) {
    if (!file.name.starts_with(kFolder)) continue;
    std::string_view name = file.name.substr(kFolder.size());
    name.remove_suffix(kEnding.size());
    if (name != kShared) out.emplace_back(name);
  }
  return out;
}

void declare_maelstrom(CLI::App& command, MaelstromWords& words) {
  command
      .add_option(
          "--maelstrom", words.node,
          "run this Maelstrom node instead of a scenario file: ./node, or \"python3 node.py\"")
      ->type_name("PROGRAM");
  command
      .add_option("--workload", words.workload,
                  "what is asked of it: " + one_of(maelstrom_workloads()) + "; lin-kv unless said")
      ->type_name("WORKLOAD");
}

std::string apply(const MaelstromWords& words, Selection& selection) {
  if (words.node.empty()) {
    return words.workload.empty() ? ""
                                  : error_text("--workload is for --maelstrom",
                                               "--maelstrom ./node --workload " + words.workload);
  }
  const std::vector<std::string> known = maelstrom_workloads();
  const std::string workload = words.workload.empty() ? "lin-kv" : words.workload;
  if (std::find(known.begin(), known.end(), workload) == known.end()) {
    return error_text("--workload: there is no `" + workload + "`",
                      hint_of(workload, known, "workloads"));
  }
  if (!selection.files.empty() && !words.workload.empty()) {
    return error_text("--workload names a file, and " + selection.files.front() + " is another one",
                      "one of the two");
  }
  if (selection.files.empty()) {
    selection.files = {"builtin:" + std::string(kFolder) + workload + std::string(kEnding)};
  }
  selection.overrides.insert(selection.overrides.begin(),
                             {.path = std::string(kNodePath), .value = words.node});
  return {};
}

}  // namespace rejoin::app
