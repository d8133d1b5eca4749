// Words that other tools use for things that rejoin names differently.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rejoin {

// The name among `known` that `word` stands for, such as `crash` for `kill`; empty if there is
// none. `word` is in the form that normal_name() gives.
[[nodiscard]] std::string synonym_among(std::string_view word,
                                        const std::vector<std::string>& known);

}  // namespace rejoin
