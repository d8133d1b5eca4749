// Draws a seed near a timeline, for `around` and for the later seeds of a checkup's incidents.
//
// Invariants:
// 1. The steps keep their order (time_warp.hpp). Nodes only trade places with nodes like them, and
//    in all steps alike.
// 2. At most one fault is added, and it comes from the file's nemesis. Together with the timeline,
//    it asks for no class that the nemesis lacks.
// 3. A fault of `tolerates` is added after the last `when`, and has ended before the last reads.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/draw/draw.hpp"

namespace rejoin::sim {

struct Around {
  const Nemesis* nemesis = nullptr;      // null: no fault is added
  std::vector<std::string> exercised{};  // the faults of the nemesis that the timeline stands for
  bool is_as_written = false;
};

// Changes the timeline of `in.schedule`, and sets its requests.
void draw_around(ReadContext& in, const Around& around, const Variation& variation);

}  // namespace rejoin::sim
