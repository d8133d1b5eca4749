#include "sim/app/commands/play.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "reports/html.hpp"
#include "sim/app/outputs/browser.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/scenario/builtin.hpp"
#include "sim/scenario/yaml/tree.hpp"

namespace rejoin::app {

namespace {

// What runs code of others has the folder of that code among its parameters.
bool runs_outside(const std::vector<sim::Vocabulary::Plugin>& among, const std::string& name) {
  const auto* const plugin = sim::find_plugin(among, name);
  return plugin != nullptr &&
         std::ranges::count(plugin->params, ParamType::folder, &ParamSpec::type) != 0;
}

// The file as it was written; none: it extends one that a page does not have.
std::optional<std::string> own_text(const sim::Tree& merged) {
  const sim::Tree* const extends = merged.find("extends");
  if (extends != nullptr && !sim::is_builtin(extends->text)) return std::nullopt;
  // Every file has a `format`, and no override changes it.
  std::string out;
  for (const std::string& line : merged.find("format")->mark.source->lines) out += line + "\n";
  return out;
}

// Where it was written. The error is text for standard error.
tl::expected<std::string, std::string> write_playground(const PlayCommand& command) {
  const auto jobs = load(command.selection);
  if (!jobs) return tl::unexpected(jobs.error());
  if (const auto why = why_not_playable(*jobs)) return tl::unexpected(*why);
  const Job& job = jobs->front();
  std::string path = command.save;
  if (std::error_code ignored; std::filesystem::equivalent(job.file, path, ignored)) {
    return tl::unexpected(error_text("--save: `" + path + "` is the scenario to play"));
  }
  if (path.empty()) {
    const auto folder = make_results_folder(job.scenario.name());
    if (!folder) return folder;
    path = *folder + "/playground.html";
  }
  const std::string page =
      reports::live_page(job.scenario.name() + ", rejoin playground",
                         play_setup(command.selection, job, job.first_seed), "null");
  if (const auto problem = os::write_atomically(path, page)) {
    return tl::unexpected(error_text(*problem, "--save FILE names another place for the page"));
  }
  return path;
}

}  // namespace

std::optional<std::string> why_not_playable(const std::vector<Job>& jobs) {
  for (const Job& job : jobs) {
    const Schedule schedule = job.schedule(job.first_seed);
    const auto refusal = [&job](const std::string& name) {
      return error_text(
          job.file + ": `" + name + "` runs code on this machine, which a page cannot do",
          "`rejoin run FILE --open` shows the run in a page without the simulator");
    };
    const std::string& system = schedule.cluster.system.name;
    if (runs_outside(vocabulary().systems, system)) return refusal(system);
    for (const std::string& judge : schedule.check) {
      if (runs_outside(vocabulary().invariants, judge)) return refusal(judge);
    }
  }
  if (!reports::page_playground().empty()) return std::nullopt;
  return error_text("this rejoin was built without the playground",
                    "`./dev playground`, in the source of rejoin, adds it");
}

std::string play_setup(const Selection& selection, const Job& job, std::uint64_t seed) {
  nlohmann::json out = {{"file", job.file},
                        {"text", nullptr},
                        {"changes", nlohmann::json::array()},
                        {"expect", selection.expectations}};
  std::vector<sim::Override> changes = overrides_of(selection);
  if (!sim::is_builtin(job.file)) {
    const auto text = own_text(job.scenario.tree());
    out["file"] = std::filesystem::path(job.file).filename().string();
    out["text"] = text.value_or(job.scenario.resolved());
    if (!text) changes.clear();  // they are in it
  }
  if (seed != job.scenario.seed()) changes.push_back({"seed", std::to_string(seed)});
  for (const sim::Override& each : changes)
    out["changes"].push_back(nlohmann::json::array({each.path, each.value}));
  return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

ExitStatus execute(const PlayCommand& command) {
  const auto path = write_playground(command);
  if (!path) {
    print_error(path.error());
    return ExitStatus::bad_input;
  }
  print(*path + "\n");
  if (command.save.empty()) print_error(open_page(*path));
  return ExitStatus::as_expected;
}

}  // namespace rejoin::app
