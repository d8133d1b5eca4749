// The time that OpenSSL gets when it asks libc. It stamps every session, and has no hook for that.
//
// The guard (sim/app/guard.hpp) answers `time` and `gettimeofday` from here. A program without the
// guard reads the real clock, which changes no bytes, because sessions are never resumed.
#pragma once

#include <cstdint>
#include <optional>

namespace rejoin::sim::wire {

// Set only during a call into OpenSSL.
inline constinit thread_local std::optional<std::int64_t> library_unix_seconds;

}  // namespace rejoin::sim::wire
