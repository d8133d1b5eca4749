// What `--set PATH=VALUE` can say, as far as the schema of scenario files knows it.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace rejoin::app {

// Words that go on from `typed`, each with what it means: up to the next `.` or `=`, or with a
// value. `labels` are those of the steps that there are.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> set_words(
    std::string_view typed, const std::vector<std::string>& labels);

}  // namespace rejoin::app
