// The parts of a run's page that draw an incident: its causes, the faults, the leaders, the cut
// links, the outcome of every operation and the programs' log. page/src/data.ts describes them.
#pragma once

#include <vector>

#include "model/run_events.hpp"
#include "model/text/json_writer.hpp"
#include "model/tree_map.hpp"
#include "reports/html/page_faults.hpp"
#include "reports/html/run_page.hpp"
#include "reports/json.hpp"
#include "reports/run/failures.hpp"

namespace rejoin::reports {

// Returns the requests that the failures and their causes name, the most important first.
[[nodiscard]] std::vector<RequestId> cited_requests(const std::vector<RunFailure>& failures);
// Returns the requests in the evidence of a violation.
[[nodiscard]] std::vector<RequestId> requests_of(const Violation& violation);

// `events` must still have all its messages.
[[nodiscard]] Json causes_json(const RunRecord& record, const RunEvents& events,
                               const PageFaults& faults, const std::vector<RunFailure>& failures);

// Returns for each operation of the history whether it is a stale read.
[[nodiscard]] std::vector<bool> stale_flags(const RunRecord& record, const RunEvents& events);

// Writes the member `latencies`, with at most `most` operations of each outcome. Returns their
// total number.
std::size_t write_latencies(JsonWriter& out, const RunRecord& record,
                            const std::vector<bool>& is_stale, std::size_t most);

// Adds the other parts to `page`, and counts what they leave out in its `hidden`. `keys` are those
// whose operations the page has, and `marks` are the moments that matter.
void add_incident(Json& page, const RunRecord& record, const RunEvents& events,
                  const PageFaults& faults, const TreeSet<Key>& keys,
                  const std::vector<MonotonicTime>& marks, const PageLimits& limits);

}  // namespace rejoin::reports
