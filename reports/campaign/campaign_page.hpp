// The page of a campaign: its data, as page/src/data.ts has it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/campaign_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

// `version` of the program.
[[nodiscard]] std::string campaign_page_json(const CampaignRecord& record,
                                             std::string_view version);

// The data of the runs that show failures (run_page.hpp), by the index of their record and by slug.
using FailurePages = TreeMap<std::pair<std::size_t, std::string>, std::string>;

// The first record gets the whole page. Of the others, such as regression files, it shows the
// verdicts and the failures. There must be one record at least.
[[nodiscard]] std::string campaign_page_json(const std::vector<CampaignRecord>& records,
                                             const FailurePages& pages, std::string_view version);

}  // namespace rejoin::reports
