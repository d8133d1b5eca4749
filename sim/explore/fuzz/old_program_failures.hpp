// Recovers the code of a program's failure from its sentence, for failures that were saved before
// violations had codes. The sentences are those of that time, and never change.
#pragma once

#include <string>
#include <string_view>

#include "model/text/phrase.hpp"

namespace rejoin::sim {

struct ProgramFailure {
  std::string code;
  Phrase::Fields fields;
};

// `how` is that of fact::ProgramFailed.
[[nodiscard]] ProgramFailure program_failure_of(std::string_view how);

}  // namespace rejoin::sim
