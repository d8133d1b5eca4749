// Compares and rates the lines that external programs log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace rejoin {

// Lines that differ only in numbers, ids, addresses, timestamps and padding have the same form.
// It is empty for a line without a word.
[[nodiscard]] std::string log_form(std::string_view line);

enum class Alarm : std::uint8_t { none, warning, error, fatal };
// Rates a line by its words, such as `WARN`, `cannot` or `panic`. A frame of a stack has no alarm.
[[nodiscard]] Alarm alarm_of(std::string_view line);

// Returns the line without colours and control characters, and shortened for a sentence.
[[nodiscard]] std::string quotable(std::string_view line);

}  // namespace rejoin
