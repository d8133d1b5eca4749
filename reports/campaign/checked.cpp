#include "reports/campaign/checked.hpp"

#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/scope.hpp"

namespace rejoin::reports::campaign_report {
namespace {

constexpr std::uint64_t kRarePercent = 5;
constexpr std::size_t kBriefRowsMax = 10;

bool is_rare(std::uint64_t seeds, std::uint64_t all) {
  return 100 * seeds < kRarePercent * all;
}

// Rounds down, so that 100% means every seed.
std::string seed_share(std::uint64_t seeds, std::uint64_t all) {
  const std::uint64_t percent = 100 * seeds / all;
  return percent == 0 && seeds != 0 ? "<1%" : fmt::format("{}%", percent);
}

TreeSet<std::string> brief_rows(const CampaignRecord& record) {
  TreeSet<std::string> names = record.main_checks;
  for (const auto& [name, seeds] : record.scope.listed) names.insert(name);
  return names.size() <= kBriefRowsMax ? names : record.main_checks;
}

Table table_of_checks(const CampaignRecord& record, const VerdictScope::Runs& rows) {
  const VerdictScope& scope = record.scope;
  Table out{{{"invariant"}, {run_noun(record) + "s", Align::right}, {"share", Align::right}}};
  const bool has_withdrawn =
      algo::any_of(rows, [&scope](const auto& row) { return scope.withdrawn.contains(row.first); });
  if (has_withdrawn) out.columns.push_back({"partly or fully withdrawn", Align::right});
  for (const auto& [name, seeds] : rows) {
    const Paint paint = is_rare(seeds, scope.counted_runs) ? Paint::warn : Paint::plain;
    out.rows.push_back({{name + ScopeReport{record.judged, scope}.bound_suffix(name)},
                        {grouped(seeds)},
                        {seed_share(seeds, scope.counted_runs), paint}});
    if (!has_withdrawn) continue;
    const auto gap = scope.withdrawn.find(name);
    out.rows.back().push_back(
        {seed_share(gap == scope.withdrawn.end() ? 0 : gap->second.runs, record.runs())});
  }
  return out;
}

std::string periodic_warning(const CampaignRecord& record) {
  const VerdictScope& scope = record.scope;
  if (!is_rare(scope.runs_with_pass, scope.periodic_runs)) return "";
  const std::string seeds = counted(scope.periodic_runs, run_noun(record));
  return (scope.runs_with_pass == 0
              ? "no periodic pass ran in the " + seeds
              : "a periodic pass ran in only " + grouped(scope.runs_with_pass) + " of " + seeds) +
         " with periodic repair. To test that repair, shorten its `period`, or raise "
         "`limits.settle-quiet` and `limits.settle` above it.";
}

std::string rare_checks_warning(const CampaignRecord& record) {
  const VerdictScope& scope = record.scope;
  // A search that stops at an early finding has too few seeds to tell.
  if (!record.stopped.empty() && !all_groups(record).empty() && !is_rare(1, scope.counted_runs))
    return "";
  const Texts never = never_judged(record);  // These fail the search, with their own message.
  std::string names;
  bool precedes_faults = false;
  for (const auto& [name, seeds] : checked_in(scope)) {
    if (!scope.listed.contains(name) || !is_rare(seeds, scope.counted_runs) ||
        algo::count(never, name) != 0)
      continue;
    append_item(names, fmt::format("{} ({})", name, counted(seeds, run_noun(record))));
    precedes_faults |=
        scope.checked.contains(name) && !is_rare(scope.checked.at(name), scope.counted_runs);
  }
  if (names.empty()) return "";
  const bool has_nemesis =
      algo::count(scope.requests.outcomes, RequestKind::fault, &RequestOutcome::kind) != 0;
  return fmt::format("under {}% of the {}s checked {}{}.{}", kRarePercent, run_noun(record), names,
                     scope.faulted_runs == 0 ? "" : " after a fault",
                     has_nemesis && precedes_faults
                         ? " Lower `nemesis.from`, so that faults meet the workload."
                         : "");
}

}  // namespace

VerdictScope::Runs checked_in(const VerdictScope& scope) {
  if (scope.counted_runs == 0) return {};
  VerdictScope::Runs out = scope.faulted_runs == 0 ? scope.checked : scope.checked_after_fault;
  for (const auto& each : scope.checked) out.try_emplace(each.first, 0);
  for (const auto& each : scope.listed) out.try_emplace(each.first, 0);
  for (const auto& each : scope.withdrawn) out.try_emplace(each.first, 0);
  return out;
}

CheckedReport checked_report(const CampaignRecord& record, bool brief) {
  const VerdictScope& scope = record.scope;
  const ScopeReport sentences{record.judged, scope, record.runs(),
                              record.checkup.ran() == 0 ? "seeds" : "runs"};
  const Texts notes = brief ? sentences.brief_gaps() : sentences.gaps(ScopeReport::Detail::codes);
  VerdictScope::Runs rows = checked_in(scope);
  const std::size_t invariants = rows.size();
  if (brief) {
    const TreeSet<std::string> shown = brief_rows(record);
    algo::erase_if(rows, [&shown](const auto& row) { return !shown.contains(row.first); });
  }
  if (rows.empty())
    return {.line = brief ? sentences.brief_checked() : sentences.checked(), .notes = notes};

  CheckedReport out{.caption = scope.faulted_runs == 0 ? "Checked with no fault in effect"
                                                       : "Checked after a fault took effect",
                    .table = table_of_checks(record, rows)};
  if (scope.counted_runs != record.runs())
    out.caption += ", in the " + counted(scope.counted_runs, run_noun(record)) + " with counts";
  const auto with_share = [&scope](const auto& row) {
    return row.first + " " + seed_share(row.second, scope.counted_runs);
  };
  out.line = out.caption + ": " + join(rows, ", ", with_share) + ".";
  if (rows.size() != invariants)
    out.caption += fmt::format(" (showing {} of {} invariants)", rows.size(), invariants);
  out.notes = notes;
  return out;
}

void add_checked_table(Page& page, const CheckedReport& report) {
  if (!report.table.rows.empty()) {
    page.paragraph(report.caption + ":");
    page.table(report.table);
  } else if (!report.line.empty()) {
    page.paragraph(report.line);
  }
}

Texts coverage_warnings(const CampaignRecord& record) {
  Texts out = {periodic_warning(record), rare_checks_warning(record)};
  std::erase(out, "");
  return out;
}

}  // namespace rejoin::reports::campaign_report
