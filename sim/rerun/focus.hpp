// The part of a run that the causes of its failures need. A replay that records nothing else takes
// little memory however long the run is, and however many keys it has.
#pragma once

#include <vector>

#include "model/tree_map.hpp"
#include "sim/run/causes/provenance.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim::explaining {

struct Focus {
  bool is_exclusive = false;  // If false, the replay also records all that clients touch.
  TreeSet<Key> keys{};
  std::vector<Provenance::Period> periods{};  // Empty means the whole run.
  std::vector<Operation> operations{};        // that matter, and that the history leaves out

  // Adds those operations to the history of the run.
  void complete(RunRecord& record) const;
};

// `record` is the result of the schedule with these options, which must have no observers. If it
// does not name the keys or lacks the operations, this runs the schedule once more.
[[nodiscard]] Focus focus_of(const Schedule& schedule, const RunOptions& options,
                             const RunRecord& record);

}  // namespace rejoin::sim::explaining
