// Names that the parts of the membership component share.
#pragma once

#include "model/env.hpp"

namespace rejoin::membership {

inline constexpr TimerId kJoinTimer{1};      // an attempt timed out, or the next is due
inline constexpr TimerId kOrphanTimer{2};    // no leader was heard, perhaps
inline constexpr TimerId kCycleTimer{3};     // the next cycle of health checks
inline constexpr TimerId kCheckTimer{4};     // one check timed out
inline constexpr TimerId kRemoveTimer{5};    // a member may have been down for long enough
inline constexpr TimerId kHedgeTimer{6};     // a request to join is still unanswered
inline constexpr TimerId kIdentityTimer{7};  // the identity waits for the log to be on the disk

}  // namespace rejoin::membership
