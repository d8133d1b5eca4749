#include "reports/campaign/project_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "model/release.hpp"
#include "reports/shell_word.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace past {
namespace {

using Object = nlohmann::ordered_json;

std::string dumped(const Object& json) {
  return json.dump(2, ' ', false, Object::error_handler_t::replace) + "\n";
}

double per_second(const PastCampaign& campaign) {
  return campaign.seconds > 0 ? static_cast<double>(campaign.ran) / campaign.seconds : 0;
}

Cell state_of(const PastFailure& failure) {
  if (failure.history.is(FailureTurn::Kind::fixed)) return {"fixed", Paint::good};
  return {failure.history.has_returned() ? "returned" : "open", Paint::bad};
}

std::string command_of(const PastFailure& failure) {
  return failure.file.empty() ? "" : program_words() + " run " + shell_word(failure.file);
}

// What its row has no room for; empty: nothing.
std::string remark_on(const PastCampaign& campaign) {
  std::string out;
  if (campaign.chunks != 0) {
    out = fmt::format("{} of {} merged from {}.", grouped(campaign.merged),
                      counted(campaign.chunks, "chunk"), campaign.engine);
  }
  if (campaign.lost != 0) out += " " + counted(campaign.lost, "attempt") + " lost.";
  if (!campaign.stopped.empty()) out += " Stopped early: " + campaign.stopped + ".";
  if (campaign.merged < campaign.chunks && campaign.state != "running" &&
      campaign.state != "superseded") {
    out += " The same command resumes it, at the same commit and with the same program.";
  }
  return out.starts_with(' ') ? out.substr(1) : out;
}

void add_campaigns(Page& page, const ProjectHistory& history) {
  Table table{{{"#", Align::right},
               {"started (UTC)"},
               {"commit"},
               {"state"},
               {"seeds run", Align::right},
               {"failed", Align::right},
               {"share", Align::right},
               {"a second", Align::right}},
              {}};
  for (const PastCampaign& each : history.campaigns) {
    const double rate = per_second(each);
    const double share =
        each.ran == 0 ? 0 : 100 * static_cast<double>(each.failed) / static_cast<double>(each.ran);
    table.rows.push_back({{std::to_string(each.id)},
                          {each.started},
                          {each.commit.empty() ? "-" : each.commit},
                          {each.state, each.state == "killed" ? Paint::warn : Paint::plain},
                          {grouped(each.ran)},
                          {grouped(each.failed), each.failed == 0 ? Paint::plain : Paint::bad},
                          {fmt::format("{:.3g}%", share)},
                          {rate < 10 ? fmt::format("{:.1f}", rate)
                                     : grouped(static_cast<std::uint64_t>(std::round(rate)))}});
  }
  page.table(table);
  for (const PastCampaign& each : history.campaigns) {
    const std::string remark = remark_on(each);
    if (remark.empty()) continue;
    page.paragraph(fmt::format("Campaign {}, seeds {}: {}", each.id, each.seeds, remark), 2, 4);
  }
}

void add_failure(Page& page, const PastFailure& failure, bool details) {
  const Cell state = state_of(failure);
  page.blank();
  page.verbatim(fmt::format("{:<11}{}", state.text, failure.slug), 2, state.paint);
  const auto line = [&page](std::string_view label, const std::string& text) {
    if (!text.empty()) page.verbatim(fmt::format("{:<11}{}", label, text), 2);
  };
  if (details) {
    std::uint64_t seeds = 0;
    for (const auto& [campaign, count] : failure.seeds) seeds += count;
    page.paragraph(failure.says, 13);
    line("seen", counted(seeds, "seed") + " in " + counted(failure.seeds.size(), "campaign"));
  }
  line("history", failure.history.text());
  line("smallest", failure.file);
  if (details) line("reproduce", command_of(failure));
}

Object json_of(const PastCampaign& each) {
  return {{"id", each.id},
          {"started", each.started},
          {"scenario", each.scenario},
          {"flags", each.flags},
          {"commit", each.commit},
          {"subject", each.subject},
          {"rejoin", each.version},
          {"engine", each.engine},
          {"seeds", each.seeds},
          {"state", each.state},
          {"stopped", each.stopped},
          {"chunks", each.chunks},
          {"merged", each.merged},
          {"lost", each.lost},
          {"ran", each.ran},
          {"failed", each.failed},
          {"wall_seconds", each.seconds},
          {"per_second", per_second(each)}};
}

Object json_of(const PastFailure& each) {
  Object seen = Object::array();
  for (const auto& [id, seeds] : each.seeds) seen.push_back({{"campaign", id}, {"seeds", seeds}});
  return {{"signature", each.slug},
          {"state", state_of(each).text},
          {"says", each.says},
          {"smallest", each.file},
          {"reproduce", command_of(each)},
          {"story", each.history.text()},
          {"history", Object::parse(turns_json(each.history))},
          {"seen", seen}};
}

template <class Item>
Object json_of(const std::vector<Item>& items) {
  Object out = Object::array();
  for (const Item& each : items) out.push_back(json_of(each));
  return out;
}

}  // namespace
}  // namespace past

std::string turns_json(const FailureHistory& history) {
  auto out = past::Object::array();
  for (const FailureTurn& turn : history.turns) {
    out.push_back(
        {{"kind", to_name(turn.kind)}, {"campaign", turn.campaign}, {"commit", turn.commit}});
  }
  return past::dumped(out);
}

std::string project_history_text(const std::vector<ProjectHistory>& all,
                                 const ProjectTextOptions& options) {
  Page page(options.width, options.colour);
  for (const ProjectHistory& history : all) {
    page.section(history.folder);
    past::add_campaigns(page, history);
    for (const PastFailure& each : history.failures) past::add_failure(page, each, options.details);
  }
  return page.take();
}

std::string project_history_json(const std::vector<ProjectHistory>& all, const std::string& top) {
  auto folders = past::Object::array();
  for (const ProjectHistory& each : all) {
    folders.push_back({{"folder", each.folder},
                       {"campaigns", past::json_of(each.campaigns)},
                       {"failures", past::json_of(each.failures)}});
  }
  return past::dumped(
      {{"kind", "history"}, {"rejoin", kVersion}, {"file", top}, {"folders", folders}});
}

std::string not_replayed_text(const CampaignRecord& record) {
  if (record.not_replayed.empty()) return "";
  std::vector<std::string> reasons;
  std::string folders;
  for (const SkippedFailure& each : record.not_replayed) {
    if (std::ranges::count(reasons, each.why) == 0) reasons.push_back(each.why);
    folders += " " + shell_word(each.folder.starts_with('-') ? "./" + each.folder : each.folder);
  }
  const std::size_t count = record.not_replayed.size();
  return fmt::format("Not replayed: {} {} {}. To delete {}: rm -r{}",
                     counted(count, "saved failure"), count == 1 ? "has" : "have",
                     fmt::join(reasons, " or "), count == 1 ? "it" : "them", folders);
}

}  // namespace rejoin::reports
