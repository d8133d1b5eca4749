// `rejoin run` on a saved failure of an external system that no longer fails.
#pragma once

#include "model/run_record.hpp"
#include "sim/app/cli/load.hpp"

namespace rejoin::app {

// If the run has passed, this repeats the reseeded runs that its file records, and adds the result
// to the record. The verdict becomes FAIL if one of them still shows the failure.
void check_saved_failure(const Job& job, RunRecord& record);

}  // namespace rejoin::app
