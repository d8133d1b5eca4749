// Long values, shortened so that a reader can still tell whether two of them are equal.
#pragma once

#include <string>
#include <string_view>

namespace rejoin {

// The same as `excerpt`, with a hash of the whole value: `aaaa... (70,000 bytes, hash 5e1c09d7)`.
// There is no hash if the omitted part only repeats the last byte that is shown, as padding does.
[[nodiscard]] std::string value_excerpt(std::string_view value, std::string_view quote = "");

// Replaces each word of more than 200 bytes by its value_excerpt. Words end at spaces, double
// quotes, commas, brackets and braces.
[[nodiscard]] std::string with_value_excerpts(std::string text);

}  // namespace rejoin
