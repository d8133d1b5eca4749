// Replays the failures of a search, so that its page can open each of them as a run.
#pragma once

#include <vector>

#include "model/campaign_record.hpp"
#include "reports/campaign/campaign_page.hpp"
#include "sim/explore/time_limit.hpp"

namespace rejoin::app {

// Each replay runs in a worker. A failure gets no page if it kills that worker, if it does not
// repeat, or if the user interrupts or the time limit ends.
[[nodiscard]] reports::FailurePages failure_pages(const std::vector<CampaignRecord>& records,
                                                  const sim::TimeLimit& limit);

}  // namespace rejoin::app
