// The warnings of a run that depend on its scenario file, which the schedule does not know.
#pragma once

#include "model/run_record.hpp"
#include "sim/run/verdict/guarantees.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

inline void add_file_warnings(const Scenario& scenario, RunRecord& record) {
  if (!record.diagnoses.empty())
    name_preset_in_warnings(sync_with_presets(scenario.tree()), record);
  for (const DeclaredDiagnosis& warning : scenario.warnings()) record.warn(warning);
}

}  // namespace rejoin::sim
