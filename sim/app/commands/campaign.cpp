// `rejoin campaign status|report`: the histories below a folder.
#include <algorithm>
#include <filesystem>

#include "model/algo.hpp"
#include "reports/campaign/project_history.hpp"
#include "reports/html/html.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/explore/campaign/ledger.hpp"

namespace rejoin::app::campaign_command {
namespace {

struct CampaignCommand {
  bool report = false;  // else the status
  std::string folder{};
  OutRequests outputs{};
};

struct Histories {
  const std::vector<ProjectHistory>& all;
  const CampaignCommand& command;
};

std::string to_json(const Histories& it) {
  return reports::project_history_json(it.all, it.command.folder);
}

const Formats<Histories> kFormats = {
    {{"text", "history.txt", "The report"},
     [](auto& it) {
       return reports::project_history_text(it.all, {.details = it.command.report});
     }},
    {{"json", "history.json", "The report as JSON"}, to_json},
    {{"html", "history.html", "A self-contained page"},
     [](auto& it) { return reports::html_page("History of " + it.command.folder, to_json(it)); }}};

std::vector<std::string> folders_with_ledger(const std::string& top) {
  constexpr int kDepthMax = 4;  // from a project: results/fuzz/SCENARIO/FLAGS
  std::vector<std::string> out;
  std::error_code error;
  std::filesystem::recursive_directory_iterator at(
      top, std::filesystem::directory_options::skip_permission_denied, error);
  for (; !error && at != end(at); at.increment(error)) {
    if (at.depth() >= kDepthMax) at.disable_recursion_pending();
    if (at->path().filename() == sim::kLedgerFile) out.push_back(at->path().parent_path());
  }
  std::ranges::sort(out);
  return out;
}

// What is of interest now: the latest campaign, those that run or can be resumed, live failures.
void keep_the_present(ProjectHistory& history) {
  const std::uint64_t latest = history.campaigns.back().id;
  algo::erase_if(history.campaigns, [latest](const PastCampaign& each) {
    return each.id != latest && each.state != "running" &&
           (each.merged == each.chunks || each.state == "superseded");
  });
  algo::erase_if(history.failures, [latest](const PastFailure& each) {
    // Without its saved file, no campaign can ever show that it is fixed.
    const bool is_closed = each.history.is(FailureTurn::Kind::fixed) || each.file.empty();
    return is_closed && !each.seeds.contains(latest);
  });
}

// The error is text for standard error; so is `unreadable`, of histories beside those returned.
tl::expected<std::vector<ProjectHistory>, std::string> read_ledgers(const CampaignCommand& command,
                                                                    std::string& unreadable) {
  std::vector<ProjectHistory> out;
  for (const std::string& folder : folders_with_ledger(command.folder)) {
    sim::CampaignLedger ledger(folder);
    ProjectHistory history = ledger.read();
    if (const auto& failure = ledger.failure()) {
      unreadable +=
          error_text(*failure, "move it away to begin a new history; saved failures are not in it");
      continue;
    }
    if (history.campaigns.empty()) continue;
    if (!command.report) keep_the_present(history);
    out.push_back(std::move(history));
  }
  if (!out.empty()) return out;
  if (!unreadable.empty()) return tl::unexpected(unreadable);
  return tl::unexpected(
      error_text("there is no campaign in `" + command.folder + "`",
                 "run `rejoin fuzz` first, or name the directory of its --save-dir"));
}

ExitStatus execute(const CampaignCommand& command) {
  std::string unreadable;
  const auto all = read_ledgers(command, unreadable);
  if (!all) return fail_with(all.error());
  Inputs inputs;
  for (const std::string& each : folders_with_ledger(command.folder))
    inputs.add_save_directory(each);
  auto outputs = Outputs::open(command.outputs, inputs, {.directory = command.folder});
  if (!outputs) return fail_with(outputs.error());
  if (!outputs->takes_standard_output()) {
    print(reports::project_history_text(
        *all, {.width = report_width(), .colour = wants_colour(), .details = command.report}));
  }
  outputs->write(kFormats, Histories{*all, command});
  if (!outputs->finish()) return ExitStatus::own_failure;
  for (const auto& [format, file] : command.outputs.all) {
    if (!file.empty() || (format.name == "html" && command.outputs.opens_page)) continue;
    print_error("wrote " + command.folder + "/" + std::string(format.file) + "\n");
  }
  print_error(unreadable);
  return unreadable.empty() ? ExitStatus::as_expected : ExitStatus::bad_input;
}

Flags declare_flags() {
  return Flags{Flag{"ACTION", "", "status or report"}.with_choices({"status", "report"}),
               Flag{"DIR", "", "The directory in which `fuzz` saved failures, or one above it",
                    "results/fuzz"}
                   .completed_by(complete_directories),
               format_flag()} +
         output_flags(infos_of(kFormats), "into DIR");
}

Action read_flags(Args& args) {
  if (args.text("ACTION").empty())
    args.fail("`rejoin campaign` needs an action", "choices: status, report");
  const CampaignCommand command{.report = args.choice("ACTION") == "report",
                                .folder = args.text("DIR"),
                                .outputs = read_outputs_and_format(args, infos_of(kFormats))};
  return [command] { return execute(command); };
}

const bool kRegistered = Commands::add(
    {.name = "campaign",
     .order = 60,
     .task = Task::search,
     .usage = "status|report [DIR]",
     .summary = "Show the progress and the history of searches",
     .details = "Every `rejoin fuzz` is recorded in the directory in which it saves failures. "
                "`status` shows the latest campaign and any unfinished ones. `report` shows all "
                "campaigns, and each failure with its smallest file and the commits at which it "
                "was found, was fixed and came back.",
     .guide = "reference/campaigns",
     .examples = {{"campaign status", "Show the progress of `fuzz --on slurm`."},
                  {"campaign report --open", "Open the history in a browser."}},
     .exits = {{ExitStatus::as_expected, "The history was shown, even if it contains failures."},
               {ExitStatus::bad_input, "There is no history, or it cannot be read."}},
     .paths = {{"results/fuzz/SCENARIO/history.sqlite", "Campaigns, chunks and failures."}},
     .flags = declare_flags,
     .read = read_flags});

}  // namespace
}  // namespace rejoin::app::campaign_command
