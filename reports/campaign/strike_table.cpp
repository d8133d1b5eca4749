#include "reports/campaign/strike_table.hpp"

#include <set>

#include "reports/values.hpp"

namespace rejoin::reports {

std::vector<std::string> faults_injected(const CampaignRecord& record) {
  std::set<std::string> faults;
  for (const auto& [fault, count] : record.injected) faults.insert(fault);
  for (const auto& [fault, phases] : record.struck_in) faults.insert(fault);
  return {faults.begin(), faults.end()};
}

std::vector<StrikeRow> strike_rows(const CampaignRecord& record) {
  const std::vector<std::string> faults = faults_injected(record);
  std::vector<StrikeRow> out;
  if (faults.empty()) return out;
  for (const auto& [phase, runs] : record.phases_entered) {
    StrikeRow row{.phase = phase};
    for (const std::string& fault : faults) {
      const auto its = record.struck_in.find(fault);
      if (its != record.struck_in.end() && its->second.contains(phase)) {
        row.strikes += its->second.at(phase);
      } else {
        row.never.push_back(fault);
      }
    }
    out.push_back(std::move(row));
  }
  return out;
}

std::string guidance_text(const CampaignRecord& record) {
  std::uint64_t mutants = 0;
  std::string kinds;
  for (const auto& [name, count] : record.mutations) {
    mutants += count;
    kinds += (kinds.empty() ? "" : ", ") + grouped(count) + " " + name;
  }
  if (mutants == 0) return "";
  return "Guided by coverage: " + grouped(mutants) + " of " + grouped(record.ran) +
         " seeds ran a mutant of an earlier run (" + kinds + ").";
}

void add_strike_table(Page& page, const CampaignRecord& record) {
  Table table{{{"phase of the victim"}, {"struck", Align::right}, {"never hit by"}}, {}};
  for (const StrikeRow& row : strike_rows(record)) {
    std::string never;
    for (const std::string& fault : row.never) never += (never.empty() ? "" : ", ") + fault;
    table.rows.push_back({{row.phase},
                          {grouped(row.strikes)},
                          {row.strikes == 0 ? "any fault" : never, Paint::warn}});
  }
  if (!table.rows.empty()) {
    page.blank();
    page.table(table);
  }
  if (record.mutations.empty()) return;
  page.blank();
  page.paragraph(guidance_text(record), 2);
}

}  // namespace rejoin::reports
