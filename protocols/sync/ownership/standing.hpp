// What this process is to its cluster: one state, and what turns it into another.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace rejoin::sync_detail {

enum class Standing : std::uint8_t {
  reading,    // its disk has not said yet whether it was here before
  founding,   // a founding member whose first start this is, as far as its disk knows
  returning,  // it was a member before this process: it has missed what was written meanwhile
  joining,    // it is to be a member for the first time, or in another life
  member,     // its view of the cluster is current, and what it lacks it knows
  evicted,    // removed from the cluster
};
inline constexpr std::size_t kStandings = 6;

enum class Turn : std::uint8_t {
  first_start,  // the disk is that of a founding member, as it was made
  was_here,     // the disk has been a member's
  empty,        // the disk says nothing
  admitted,     // another life than the one before is given to it
  arrived,      // the disk is read, and the current view of the cluster has this node in it
  evicted,
};
inline constexpr std::size_t kTurns = 6;

[[nodiscard]] constexpr Standing after(Standing now, Turn turn) {
  using enum Standing;
  constexpr std::array<std::array<Standing, kTurns>, kStandings> kAfter{{
      // first_start, was_here, empty, admitted, arrived, evicted
      {founding, returning, joining, joining, reading, evicted},    // reading
      {founding, founding, founding, joining, member, evicted},     // founding
      {returning, returning, returning, joining, member, evicted},  // returning
      {joining, joining, joining, joining, member, evicted},        // joining
      {member, member, member, joining, member, evicted},           // member
      {evicted, evicted, evicted, joining, evicted, evicted},       // evicted
  }};
  return kAfter[static_cast<std::size_t>(now)][static_cast<std::size_t>(turn)];
}

}  // namespace rejoin::sync_detail
