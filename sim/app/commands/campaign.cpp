// `rejoin campaign status|report`: the histories below a folder.
#include <algorithm>
#include <filesystem>

#include "model/text/printable.hpp"
#include "reports/campaign/project_history.hpp"
#include "reports/html.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/outputs/browser.hpp"
#include "sim/explore/campaign/ledger.hpp"
#include "sim/explore/fuzz/findings.hpp"

namespace rejoin::app {

namespace {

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
  std::erase_if(history.campaigns, [latest](const PastCampaign& each) {
    return each.id != latest && each.state != "running" &&
           (each.merged == each.chunks || each.state == "superseded");
  });
  std::erase_if(history.failures, [latest](const PastFailure& each) {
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
                 "run `rejoin fuzz` first, or name the folder of its --save-dir"));
}

}  // namespace

ExitStatus execute(const CampaignCommand& command) {
  std::string unreadable;
  const auto all = read_ledgers(command, unreadable);
  if (!all) {
    print_error(all.error());
    return ExitStatus::bad_input;
  }
  if (std::ranges::none_of(command.outputs, [](const auto& each) { return each.file == "-"; })) {
    print(reports::project_history_text(
        *all, {.width = report_width(), .colour = wants_colour(), .details = command.report}));
  }
  for (const CampaignOut& each : command.outputs) {
    std::string name = "/history.json";
    std::string text = reports::project_history_json(*all, command.folder);
    if (each.kind == CampaignOutKind::html) {
      name = "/history.html";
      text = reports::html_page("History of " + command.folder, text);
    } else if (each.kind == CampaignOutKind::text) {
      name = "/history.txt";
      text = reports::project_history_text(*all, {.details = command.report});
    }
    const std::string file = each.file.value_or(command.folder + name);
    if (file == "-") {
      print(text);
    } else if (const auto problem = os::write_atomically(file, escape_controls(text))) {
      print_error(error_text(*problem, "--out KIND=FILE names a file elsewhere"));
      return ExitStatus::bad_input;
    } else if (command.open && each.kind == CampaignOutKind::html) {
      print_error(open_page(file));
    } else if (!each.file) {
      print_error("wrote " + file + "\n");
    }
  }
  print_error(unreadable);
  return unreadable.empty() ? ExitStatus::as_expected : ExitStatus::bad_input;
}

}  // namespace rejoin::app
