// The values of fact::HintEnded::how for a hint that a limit has ended. They are part of digests.
#pragma once

namespace rejoin::hint_end {

inline constexpr const char* kTooMany = "too many hints";
inline constexpr const char* kAwayTooLong = "its owner has been away for longer than the window";
inline constexpr const char* kOlderThanWindow = "older than the window";
inline constexpr const char* kOlderThanLifetime = "older than its lifetime";

}  // namespace rejoin::hint_end
