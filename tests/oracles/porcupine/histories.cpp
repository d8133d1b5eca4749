// Runs the scenarios of scenarios/fuzz by themselves, with each preset, and with clients that read
// before they write, and writes the histories as `--out jsonl` does, each behind a line that says
// what the invariant `linearizable` makes of it: for main.go. With `edn` as `--out edn` and
// `--out edn-elle` do, for ../jepsen/judge.clj.
//
//   rejoin_histories RUNS [edn]
#include <algorithm>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/sync/preset.hpp"
#include "reports/export/history.hpp"
#include "sim/run/run.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace {

using namespace rejoin;

struct Composition {
  std::string name;
  sim::Scenario scenario;
};

std::vector<Composition> compositions() {
  std::vector<std::pair<std::string, std::vector<sim::Override>>> settings = {
      {"as it is", {}},
      {"read-first", {{"client.read-first", "true"}, {"versions", "dvv"}}},
      {"read-first", {{"client.read-first", "true"}}}};
  for (const PresetSpec& preset : Presets::all()) {
    const std::string name(preset.name);
    settings.push_back({name, {{"sync", name}}});
  }
  std::vector<std::filesystem::path> files;
  for (const auto& entry :
       std::filesystem::directory_iterator(REJOIN_SOURCE_DIR "/scenarios/fuzz")) {
    if (entry.path().extension() == ".yaml") files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  std::vector<Composition> out;
  for (const auto& file : files) {
    for (const auto& [name, overrides] : settings) {
      auto scenario = sim::load_scenario(file.string(), sim::linked_vocabulary(), overrides);
      // Not every file and composition fit: counters are merged, whatever versions say.
      const auto schedule =
          scenario ? scenario->materialise(1) : tl::unexpected(sim::Diagnostics{});
      if (!schedule || !sim::complaints_about(*schedule).empty()) continue;
      out.push_back({file.stem().string() + ", " + name, std::move(*scenario)});
    }
  }
  return out;
}

std::string edn_list(const nlohmann::ordered_json& keys) {
  std::string out;
  for (const auto& key : keys) out += (out.empty() ? "" : " ") + key.dump();
  return "[" + out + "]";
}

std::string edn_of(const nlohmann::ordered_json& head, const RunRecord& record) {
  std::string out;
  for (const auto& [name, terms] : {std::pair("registers", reports::EdnTerms::registers),
                                    std::pair("transactions", reports::EdnTerms::transactions)}) {
    out += "{:run " + head["run"].dump() + ", :terms :" + name + ", :refuted " +
           edn_list(head["refuted"]) + ", :undecided " + edn_list(head["undecided"]) + "}\n" +
           reports::history_edn(record, terms);
  }
  return out;
}

void write(const Composition& composition, std::uint64_t seed, bool edn) {
  auto schedule = composition.scenario.materialise(seed);
  if (!schedule) return;
  schedule->check = {"linearizable"};
  schedule->check_params.clear();
  schedule->limits.promises = false;
  const RunRecord record = reports::with_preloaded_writes(
      sim::run(*schedule, {.expectations = false}), schedule->preload);
  nlohmann::ordered_json head = {{"run", composition.name + ", seed " + std::to_string(seed)},
                                 {"refuted", nlohmann::json::array()},
                                 {"undecided", nlohmann::json::array()}};
  for (const Violation& violation : record.violations) {
    if (violation.invariant != "linearizable") continue;
    const bool undecided = violation.code == "undecided";
    head[undecided ? "undecided" : "refuted"].push_back(violation.key);
  }
  const std::string lines =
      edn ? edn_of(head, record) : head.dump() + "\n" + reports::history_jsonl(record);
  std::fwrite(lines.data(), 1, lines.size(), stdout);
}

}  // namespace

int main(int argc, char** argv) {
  const bool edn = argc == 3 && std::string_view(argv[2]) == "edn";
  const std::string_view text = argc == 2 || edn ? argv[1] : "";
  std::uint64_t runs = 0;
  const char* const end = text.data() + text.size();
  const auto [at, error] = std::from_chars(text.data(), end, runs);
  if (error != std::errc{} || at != end) {
    std::fputs("usage: rejoin_histories RUNS [edn]\n", stderr);
    return 2;
  }
  const std::vector<Composition> all = compositions();
  for (std::uint64_t i = 0; i < runs; ++i) write(all[i % all.size()], i / all.size() + 1, edn);
  return 0;
}
