// Which fault struck in which phase of which protocol during a campaign, and which never did.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/records/campaign_record.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

struct StrikeRow {
  std::string phase;  // `consensus: just voted`
  std::uint64_t strikes = 0;
  std::vector<std::string> never{};  // faults of the campaign that never struck in it
};

// The faults that any run injected, by name.
[[nodiscard]] std::vector<std::string> faults_injected(const CampaignRecord& record);
// A row for each phase that any run entered; none for a campaign without faults.
[[nodiscard]] std::vector<StrikeRow> strike_rows(const CampaignRecord& record);
// A sentence on the mutants among the runs; empty when there were none.
[[nodiscard]] std::string guidance_text(const CampaignRecord& record);
// The rows and the sentence.
void add_strike_table(Page& page, const CampaignRecord& record);

}  // namespace rejoin::reports
