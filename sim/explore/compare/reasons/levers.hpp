// Proposes the settings that may hold a candidate back, from the measurements of its run.
//
// A lever is only a proposal. No report shows it unless a rerun confirms it (bottlenecks.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/comparison_record.hpp"
#include "model/schedule.hpp"

namespace rejoin::sim {

struct Lever {
  // A set of the parts of a time, in the order of kTimeParts.
  enum Parts : std::uint8_t { detection = 1, waiting = 2, transfer = 4, any = 7 };

  std::vector<SettingChange> changes;  // as in Bottleneck
  std::string effect;    // If the present value is not known, it is a clause before the new one.
  unsigned parts = any;  // in which a shorter time must show
  bool is_about_passes = false;
};

// The way in which one run falls short.
struct Shortfall {
  const Schedule& schedule;
  const ComparedRun& run;
  Defeat defeat;
  std::int64_t gap = 0;                // to the limit or to the winner; zero for a failure
  const ComparedRun* rival = nullptr;  // the winner's, if the cost is the defeat
  Duration deadline{};                 // the goal's limit on a repair, or zero
};

// Returns the most promising first.
[[nodiscard]] std::vector<Lever> levers_for(const Shortfall& shortfall);

// Returns the settings in which the winner differs, if both are variants of one design and there
// are several. These are the only levers of an external system.
[[nodiscard]] std::vector<Lever> levers_from_winner(const ComparisonRecord& record,
                                                    std::size_t strategy, std::size_t winner);

}  // namespace rejoin::sim
