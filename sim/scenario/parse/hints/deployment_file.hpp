// Recognizes the files of other tools that describe a deployment, when one is given as a scenario.
#pragma once

#include <optional>
#include <string>

namespace rejoin::sim {

// For a Compose file, a Procfile or a Kubernetes manifest: one line that says what the file is and
// which command to use. None for anything else, and for any file with the keys of a scenario.
[[nodiscard]] std::optional<std::string> deployment_file_error(const std::string& file,
                                                               const std::string& text);

}  // namespace rejoin::sim
