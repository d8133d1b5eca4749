// The words for the outcome of a run and of an operation, which all formats share.
#pragma once

#include <string>

#include "model/run_record.hpp"

namespace rejoin::reports {

// RunRecord::reason, except that a pass names the expected failures that it reproduced.
[[nodiscard]] std::string verdict_sentence(const RunRecord& record);
// `not-found`, `siblings`, `no-answer`, ...
[[nodiscard]] std::string result_name(const Operation& operation);

}  // namespace rejoin::reports
