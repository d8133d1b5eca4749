// The parts of a run's page that follow values: the messages that carried one write, and where the
// values of an external system were seen. page/src/data.ts describes them.
#pragma once

#include <cstddef>
#include <vector>

#include "model/run_record.hpp"
#include "reports/json.hpp"

namespace rejoin::reports {

// Returns the messages that carried the write. For each sender and receiver, these are the first
// that arrived and the first that did not. There are none without a value trace.
[[nodiscard]] Json hops_json(const RunRecord& record, const Operation& write);

// Returns the sightings of whole keys, as far as `most` allows. The first key is always included,
// and so is a key that was never seen. The result is null if the run has not traced its values.
[[nodiscard]] Json sightings_json(const RunRecord& record, const std::vector<Key>& keys,
                                  std::size_t most);

}  // namespace rejoin::reports
