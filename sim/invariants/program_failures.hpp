// Codes for the ways in which a hosted program fails.
//
// Machine::fail takes only text, from rejoin's hosting code and from the user's program alike. A
// table recognises the messages of the hosting code, and a test checks that it stays in step with
// them. Any other text is the program's own.
#pragma once

#include <span>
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

// The table. The first phrase that matches applies.
[[nodiscard]] std::span<const Phrase> program_failure_phrases();

}  // namespace rejoin::sim
