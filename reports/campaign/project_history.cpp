#include "reports/campaign/project_history.hpp"

#include <fmt/format.h>

#include "reports/campaign/campaign.hpp"
#include "reports/campaign/wording.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace campaign_report {
namespace {

// The details that do not fit into the table. May be empty.
std::string remark_on(const PastCampaign& campaign) {
  std::string out;
  if (campaign.chunks != 0) {
    out = fmt::format("{} of {} merged from {}.", grouped(campaign.merged),
                      counted(campaign.chunks, "chunk"), campaign.engine);
  }
  if (campaign.lost != 0) append_item(out, counted(campaign.lost, "attempt") + " lost.", " ");
  if (!campaign.stopped.empty()) append_item(out, "Stopped early: " + campaign.stopped + ".", " ");
  if (campaign.merged < campaign.chunks && campaign.state != "running" &&
      campaign.state != "superseded") {
    out += " To resume it, run the same command at the same commit, with the same program.";
  }
  return out;
}

void add_campaigns(Page& page, const ProjectHistory& history) {
  Table table{{{"#", Align::right},
               {"started (UTC)"},
               {"commit"},
               {"state"},
               {"seeds run", Align::right},
               {"failed", Align::right},
               {"share", Align::right},
               {"speed", Align::right}}};
  for (const PastCampaign& each : history.campaigns) {
    const double share =
        each.ran == 0 ? 0 : 100 * static_cast<double>(each.failed) / static_cast<double>(each.ran);
    table.rows.push_back(
        {{std::to_string(each.id)},
         {each.started},
         {each.commit.empty() ? "-" : each.commit},
         {each.state, each.state == "killed" ? Paint::warn : Paint::plain},
         {grouped(each.ran)},
         {grouped(each.failed), each.failed == 0 ? Paint::plain : Paint::bad},
         {fmt::format("{:.3g}%", share)},
         {per_second(each) == 0 ? "-" : speed_text(each.ran, each.seconds, "seed")}});
  }
  page.table(table);
  for (const PastCampaign& each : history.campaigns) {
    const std::string remark = remark_on(each);
    if (remark.empty()) continue;
    page.paragraph(fmt::format("Campaign {}, seeds {}: {}", each.id, each.seeds, remark), 2, 4);
  }
}

void add_failure(Page& page, const PastFailure& failure, bool details) {
  const std::string state = state_of(failure);
  page.blank();
  page.verbatim(fmt::format("{:<11}{}", state, failure.slug), 2,
                state == "fixed" ? Paint::good : Paint::bad);
  const auto line = [&page](std::string_view label, const std::string& text) {
    if (!text.empty()) page.field(label, text);
  };
  if (details) {
    std::uint64_t seeds = 0;
    for (const auto& [campaign, count] : failure.seeds) seeds += count;
    page.paragraph(failure.says, 13);
    const std::string runs = seeds == 0 ? "by the checkup or a replay" : counted(seeds, "seed");
    line("seen", runs + " in " + counted(failure.seeds.size(), "campaign"));
  }
  line("history", failure.history.text());
  line("smallest", failure.file);
  if (details) line("reproduce", command_for("run", failure.file));
}

}  // namespace
}  // namespace campaign_report

std::string project_history_text(const std::vector<ProjectHistory>& all,
                                 const ProjectTextOptions& options) {
  Page page(options.width, options.colour);
  for (const ProjectHistory& history : all) {
    page.section(history.folder);
    campaign_report::add_campaigns(page, history);
    for (const PastFailure& each : history.failures)
      campaign_report::add_failure(page, each, options.details);
  }
  return page.take();
}

}  // namespace rejoin::reports
