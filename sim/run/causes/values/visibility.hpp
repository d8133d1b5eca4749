// How far the value trace of a run can be trusted to be complete. A system may compress or encrypt
// its messages or its files, or only some of them.
#pragma once

#include "model/run_record.hpp"

namespace rejoin::sim::why {

// The first three go by the writes that were acknowledged while no fault was in force, or by all
// acknowledged writes if there are none of those.
struct Visibility {
  bool is_on_network = false;    // Some were seen in messages between nodes.
  bool is_on_disk = false;       // Nearly all were seen in a file.
  bool is_never_on_disk = true;  // None was.
  // Some node had a value that was not seen to reach it, or the trace is incomplete.
  bool has_unseen_transfers = false;
};

// The record must have its value trace.
[[nodiscard]] Visibility visibility_of(const RunRecord& record);

}  // namespace rejoin::sim::why
