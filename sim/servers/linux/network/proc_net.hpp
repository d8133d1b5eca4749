// The files of /proc/net (proc(5)).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rejoin::sim::real {

class Linux;

// Sorted.
[[nodiscard]] std::vector<std::string> proc_net_names();
// Nothing if there is no such file.
[[nodiscard]] std::optional<std::string> proc_net_file(const Linux& os, std::string_view name);

}  // namespace rejoin::sim::real
