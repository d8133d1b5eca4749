// A search for GitHub Actions: annotations, and the Markdown summary of the step.
#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/checked.hpp"
#include "reports/campaign/checkup.hpp"
#include "reports/campaign/wording.hpp"
#include "reports/export/markup.hpp"
#include "reports/requests.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {
namespace campaign_report {
namespace {

// The characters that a workflow command reserves, in its message and in its properties.
constexpr std::string_view kInMessage = "%\r\n";
constexpr std::string_view kInProperty = "%\r\n:,";

std::string workflow_escaped(std::string_view text, std::string_view reserved) {
  std::string out;
  for (const char c : text) {
    out += reserved.find(c) == reserved.npos ? std::string(1, c) : fmt::format("%{:02X}", +c);
  }
  return out;
}

std::string annotation(const Problem& problem) {
  return fmt::format("::error file={},title={}::{}\n", workflow_escaped(problem.file, kInProperty),
                     workflow_escaped(problem.title, kInProperty),
                     workflow_escaped(join(problem.block, "\n"), kInMessage));
}

std::string markdown_groups(const std::string& title, const std::vector<FailureGroup>& groups) {
  if (groups.empty()) return "";
  std::string out =
      "| " + title + " | seeds | first seed | shrunk to | reproduce |\n|---|--:|--:|---|---|\n";
  for (const FailureGroup& group : groups) {
    const std::string first = group.count == 0
                                  ? markdown_cell("incident " + group.incidents.front())
                                  : std::to_string(group.first_seed);
    out += fmt::format("| {} | {} | {} | {} | {} |\n",
                       markdown_cell(group.what == kUnknownFinding ? group.says : group.what),
                       grouped(group.count), first, markdown_cell(group.shrunk_to),
                       markdown_code(group.reproduce));
  }
  return out + '\n';
}

std::string markdown_checkup(const CheckupRecord& checkup) {
  std::string rows;
  for (const CheckupResult& each : checkup.incidents) {
    if (each.outcome == CheckupResult::Outcome::left_out) continue;
    const bool has_passed = each.outcome == CheckupResult::Outcome::pass;
    rows += fmt::format("| {} | {}{} | {} |\n", markdown_cell(each.story),
                        has_passed ? "ok" : "**" + outcome_word(each.outcome) + "**",
                        each.brief.empty() ? "" : " " + markdown_cell(each.brief),
                        markdown_code(each.command));
  }
  const std::string left_out = left_out_text(checkup, true);
  return (rows.empty() ? ""
                       : "| checkup | result | run it alone |\n|---|---|---|\n" + rows + '\n') +
         (left_out.empty() ? "" : left_out + "\n\n");
}

std::string markdown_checked(const CheckedReport& checked) {
  const Table& table = checked.table;
  if (table.rows.empty()) return checked.line.empty() ? "" : markdown_cell(checked.line) + "\n\n";
  const auto rule = [](const Table::Column& each) {
    return each.align == Align::left ? "---" : "--:";
  };
  const auto text = [](const Cell& cell) { return markdown_cell(cell.text); };
  std::string out = fmt::format("{}:\n\n| {} |\n|{}|\n", checked.caption,
                                join(table.columns, " | ", &Table::Column::title),
                                join(table.columns, "|", rule));
  for (const auto& row : table.rows) out += "| " + join(row, " | ", text) + " |\n";
  return out + '\n';
}

std::string_view markdown_sign(const CampaignRecord& record) {
  const std::string verdict = verdict_of(record);
  if (verdict == "unknown") return "⚠️ Unknown:";
  if (failed(record)) return "❌";
  return verdict == "pass" ? "✅" : "⚠️ Interrupted:";
}

std::string markdown_of(const CampaignRecord& record) {
  std::string out = fmt::format("### {} {} with {}\n\n{}.\n\n", markdown_sign(record),
                                markdown_cell(record.scenario), markdown_cell(what_ran(record)),
                                result_text(record));
  Texts important = regression_texts(record);
  if (record.interrupted && failed(record)) important.emplace_back("The search was interrupted.");
  if (std::string why = why_inconclusive(record); !why.empty()) important.push_back(why);
  for (const std::string& each : omission_sentences(record.scope.requests))
    important.push_back(each);
  for (const std::string& each : coverage_warnings(record)) important.push_back("Warning: " + each);
  for (const std::string& each : important) out += fmt::format("**{}**\n\n", markdown_cell(each));
  out += markdown_checkup(record.checkup);
  out += markdown_groups("failure", record.groups) + markdown_groups("undecided", record.undecided);
  TreeSet<Texts> causes;  // A seed may have found a saved failure again.
  for (const Problem& each : problems_of(record)) {
    const auto end = each.block.begin() + static_cast<std::ptrdiff_t>(each.paragraphs);
    if (each.paragraphs == 1 || !causes.emplace(each.block.begin() + 1, end).second) continue;
    for (std::size_t i = 0; i < each.paragraphs; ++i) out += markdown_cell(each.block[i]) + "\n\n";
  }
  const CheckedReport checked = checked_report(record, true);
  out += markdown_checked(checked);
  Texts items = checked.notes;
  for (const ReplayedFailure& each : record.replayed) {
    items.push_back(saved_noun(each.was_undecided) + " " + problem_of(record, each).title + ": " +
                    each.file);
  }
  if (!record.not_replayed.empty())
    items.push_back(not_replayed_text(record, true) + ' ' + deletion_text(record));
  for (const auto& name : never_judged(record)) items.push_back(never_judged_text(record, name));
  for (const Unreached& each : record.unreached) items.push_back(unreached_text(each));
  for (const std::string& each : items) out += fmt::format("- {}\n", markdown_cell(each));
  return items.empty() ? out : out + '\n';
}

}  // namespace
}  // namespace campaign_report

std::string campaign_github(const std::vector<CampaignRecord>& records) {
  constexpr std::size_t kShown = 10;
  std::vector<std::string> lines;
  for (const CampaignRecord& record : records) {
    for (const auto& problem : campaign_report::problems_of(record)) {
      lines.push_back(campaign_report::annotation(problem));
    }
  }
  if (lines.size() > kShown) {
    lines[kShown - 1] = fmt::format("::error title=More::and {} more failures; see the summary\n",
                                    lines.size() - kShown + 1);
    lines.resize(kShown);
  }
  for (const CampaignRecord& record : records) {
    namespace report = campaign_report;
    const std::string omissions =
        join(brief_omission_sentences(record.scope, &RequestOutcome::is_ruled_out), "\n");
    if (omissions.empty()) continue;
    lines.push_back(fmt::format("::warning file={},title=Not exercised::{}\n",
                                report::workflow_escaped(record.file, report::kInProperty),
                                report::workflow_escaped(omissions, report::kInMessage)));
  }
  if (algo::any_of(records, &CampaignRecord::interrupted))
    lines.emplace_back("::warning title=Interrupted::The search was interrupted.\n");
  return join(lines, "");
}

std::string campaign_markdown(const std::vector<CampaignRecord>& records) {
  return join(records, "", campaign_report::markdown_of);
}

}  // namespace rejoin::reports
