// Reads a dotenv file as Docker Compose does.
//
// Invariants:
// 1. An error gives the file and the line, but never a value.
// 2. The result depends on the file and on `outer` alone, never on this process's environment.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

namespace rejoin::os {

using Variables = std::vector<std::pair<std::string, std::string>>;

// Each name once, in the order of first appearance, with its last value. `$NAME` and `${NAME}`,
// also with `:-`, `-`, `:+`, `+`, `:?` or `?`, refer to `outer`, or else to an earlier line. A line
// that has only a name takes the value from `outer`, and is skipped if there is none.
[[nodiscard]] tl::expected<Variables, std::string> read_dotenv(const std::string& path,
                                                               const Variables& outer = {});

// The last value of `name`, or null.
[[nodiscard]] const std::string* find_variable(const Variables& variables, const std::string& name);

}  // namespace rejoin::os
