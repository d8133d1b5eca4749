#include "sim/app/commands/play.hpp"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "reports/html/html.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/inputs/inputs.hpp"
#include "sim/app/outputs/browser.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/os/file.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::app {

namespace {

// What runs code of others has the folder of that code among its parameters.
bool runs_outside(const std::vector<sim::Vocabulary::Plugin>& among, const std::string& name) {
  const auto* const plugin = sim::find_plugin(among, name);
  return plugin != nullptr && algo::count(plugin->params, ParamType::folder, &ParamSpec::type) != 0;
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
tl::expected<std::string, std::string> write_playground(const Selection& selection,
                                                        std::string path) {
  const auto jobs = load_one(selection);
  if (!jobs) return tl::unexpected(jobs.error());
  if (const auto why = why_not_playable(*jobs)) return tl::unexpected(*why);
  const Job& job = jobs->front();
  if (const auto conflict = Inputs(*jobs, "the scenario to play").conflict("--save", path))
    return tl::unexpected(*conflict);
  if (path.empty()) {
    const auto folder = make_results_folder(job.scenario.name());
    if (!folder) return folder;
    path = *folder + "/playground.html";
  }
  const std::string page =
      reports::live_page(job.scenario.name() + ", rejoin playground",
                         play_setup(job.narrow(selection), job, job.first_seed), "null");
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
    for (const auto& mechanism : schedule.node.sync.mechanisms) {
      if (runs_outside(vocabulary().mechanisms, mechanism.name)) return refusal(mechanism.name);
    }
    for (const std::string& judge : schedule.check) {
      if (runs_outside(vocabulary().invariants, judge)) return refusal(judge);
    }
  }
  if (!reports::page_playground().empty()) return std::nullopt;
  return error_text("this rejoin was built without the playground",
                    "in the source of rejoin, run `./dev playground` and then `./dev install`");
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

}  // namespace rejoin::app

namespace rejoin::app::play_command {
namespace {

ExitStatus play(const Selection& selection, const std::string& save) {
  const auto path = write_playground(selection, save);
  if (!path) return fail_with(path.error());
  print(*path + "\n");
  if (save.empty()) print_error(open_page(*path));
  return ExitStatus::as_expected;
}

Flags declare_flags() {
  return Flags{file_argument("The scenario (default: t0-t5)")} + change_flags() +
         Flags{Flag{"--save", "FILE", "Write the page to FILE instead of opening it"}.completed_by(
             complete_files)};
}

Action read_flags(Args& args) {
  Selection selection =
      read_changes(args, args.has("FILE") ? args.all("FILE") : Words{"builtin:seed/t0-t5.yaml"});
  check_file_count(args, selection.files);
  selection.expectations = false;  // they describe the unchanged file
  return std::bind_front(play, selection, args.text("--save"));
}

const bool kRegistered = Commands::add(
    {.name = "play",
     .order = 140,
     .task = Task::replay,
     .usage = "[FILE]",
     .summary = "Open a scenario in a page that reruns it as you edit",
     .details =
         "The page is a single file that contains the simulator and needs no network. It has "
         "sliders for the times in the scenario, compares strategies, and searches seeds.",
     .guide = "guides/playground",
     .examples = {{"play", "Choose when node 3 crashes and rejoins."},
                  {"play partition-rejoin --sync none --save play.html", "Save a page to share."}},
     .paths = {kResultsPath},
     .flags = declare_flags,
     .read = read_flags});

}  // namespace
}  // namespace rejoin::app::play_command
