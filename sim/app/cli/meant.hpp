// What was meant by a word of the command line that is wrong: phones and chats make dashes, quotes
// and dots of their own of what people type.
#pragma once

#include <string>

#include "model/params.hpp"
#include "sim/scenario/hints/respell.hpp"

namespace rejoin::app {

// Begins a hint: "did you mean `1..20`? "; empty: nothing near is right.
[[nodiscard]] inline std::string meant(const std::string& word, const sim::Accepts& accepts) {
  const std::string out = sim::did_you_mean(word, accepts);
  return out.empty() ? out : out + " ";
}
[[nodiscard]] inline std::string meant_duration(const std::string& word) {
  return meant(word, [](const std::string& other) { return parse_duration(other).has_value(); });
}

}  // namespace rejoin::app
