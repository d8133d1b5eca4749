// The messages, facts and ghosts of a run's page. page/src/data.ts describes them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/run_events.hpp"
#include "model/text/json_writer.hpp"
#include "reports/html/run_page.hpp"

namespace rejoin::reports {

// In nanoseconds, or null.
void write_time(JsonWriter& out, std::optional<MonotonicTime> time);

// Writes the members of the page for the rows that are most relevant to `marks`, and returns them.
EventSelection write_rows(JsonWriter& out, const RunEvents& events,
                          const std::vector<MonotonicTime>& marks, const PageLimits& limits);

}  // namespace rejoin::reports
