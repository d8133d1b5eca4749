// The result of a run in a few plain words, for the lines of a checkup.
#pragma once

#include <string>

#include "sim/explore/trial.hpp"

namespace rejoin::sim {

// Returns a clause such as `an acknowledged write is lost`. `says` is the failure's own sentence.
// An invariant that a user has added is named. `is_starting` is Trial::fails_after_start.
[[nodiscard]] std::string harm_of(const Signature& failure, const std::string& says,
                                  bool is_starting = false);

// Returns the harm of its first failure, or why it is UNKNOWN or VACUOUS. Empty if it passed.
[[nodiscard]] std::string brief_result(const Trial& trial);

}  // namespace rejoin::sim
