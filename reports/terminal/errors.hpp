// Formats the error messages of commands.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rejoin::reports {

// Returns `error: WHAT`, and `  hint: HINT` unless that is empty.
[[nodiscard]] std::string error_text(std::string_view what, std::string_view hint = {});
// Returns ``did you mean `NEAREST`? KIND: a, b, c``.
[[nodiscard]] std::string hint_of(std::string_view name, const std::vector<std::string>& known,
                                  std::string_view kind);
[[nodiscard]] std::string replaced(std::string text, std::string_view from, std::string_view to);

}  // namespace rejoin::reports
