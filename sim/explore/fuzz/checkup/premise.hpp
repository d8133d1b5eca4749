// Whether an incident of the checkup has happened as its story tells it.
#pragma once

#include <string>

#include "model/run_record.hpp"
#include "model/schedule.hpp"

namespace rejoin::sim {

// A story in which a replica is down while the others get writes tests its repair only if one of
// those writes succeeds. Returns a clause if none did, and otherwise an empty text.
[[nodiscard]] std::string unmet_premise(const Schedule& schedule, const RunRecord& record);

// Whether clients wrote while a fault was in force, and always in vain. That is right for a node
// that is alone or read-only, but the incident then says nothing about what happens to such writes.
[[nodiscard]] bool has_refused_all_writes(const RunRecord& record);
inline constexpr const char* kWritesRefused = "writes-refused";  // as Trial::reason of such a pass

}  // namespace rejoin::sim
