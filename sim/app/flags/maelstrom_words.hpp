// `--maelstrom ./node --workload lin-kv`: a Maelstrom node and one of the workloads that travel in
// this program, in place of a scenario file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/app/cli/commands.hpp"

namespace CLI {
class App;
}

namespace rejoin::app {

// What `--maelstrom` sets.
inline constexpr std::string_view kNodePath = "cluster.system.maelstrom";

struct MaelstromWords {
  std::string node;
  std::string workload;
};

// What `--workload` takes.
[[nodiscard]] std::vector<std::string> maelstrom_workloads();

void declare_maelstrom(CLI::App& command, MaelstromWords& words);
// Without `--maelstrom` nothing changes. A file that was given, too, is run with this node. The
// error is text for standard error; empty: none.
[[nodiscard]] std::string apply(const MaelstromWords& words, Selection& selection);

}  // namespace rejoin::app
