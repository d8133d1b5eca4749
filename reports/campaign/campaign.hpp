// The reports of a search (`rejoin fuzz`), in every format but SARIF and HTML.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "model/campaign_record.hpp"

namespace rejoin::reports {

struct CampaignTextOptions {
  bool colour = false;
  std::size_t width = 100;
  std::size_t files = 1;        // the number of summaries that share the screen
  bool repeats_checkup = true;  // False if its lines were printed while it ran.
};

// The full report: each failure with its command, the coverage tables, and the verdict.
[[nodiscard]] std::string campaign_text(const CampaignRecord& record,
                                        const CampaignTextOptions& options);
// The verdict, and the warnings that qualify it.
[[nodiscard]] std::string campaign_verdict(const CampaignRecord& record,
                                           const CampaignTextOptions& options);
// The verdict, as many failures as fit, and the next command, in at most 31 lines. The verdict and
// the first failure are always included, even if they exceed this file's share of the screen.
[[nodiscard]] std::string campaign_summary(const CampaignRecord& record,
                                           const CampaignTextOptions& options);
// One object, or an array for several records.
[[nodiscard]] std::string campaign_json(const std::vector<CampaignRecord>& records);
// JUnit XML: a suite for each scenario, a case for each failure and each incident of the checkup,
// and one for all passing seeds.
[[nodiscard]] std::string campaign_junit(const std::vector<CampaignRecord>& records);
// GitHub Actions annotations. GitHub shows ten for a step, so the tenth counts the rest.
[[nodiscard]] std::string campaign_github(const std::vector<CampaignRecord>& records);
// Markdown, for the summary of a GitHub Actions step.
[[nodiscard]] std::string campaign_markdown(const std::vector<CampaignRecord>& records);

// `250 seeds/s`, or `3.3 s/seed` for less than one a second. Both numbers must be positive.
[[nodiscard]] std::string speed_text(std::uint64_t count, double seconds, const std::string& unit);

// Says that the invariant had nothing to check in any seed, and why if that is known.
[[nodiscard]] std::string never_judged_text(const CampaignRecord& record,
                                            const std::string& invariant);

}  // namespace rejoin::reports
