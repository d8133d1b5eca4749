// Bad input that only shows during a run, such as output of an external program that exceeds a
// limit of rejoin. It is no verdict on the system: it ends the command with exit status 2.
//
// The core never throws it. Hosting and searches do, and Workers passes it on to a worker's parent.
#pragma once

#include <stdexcept>
#include <string_view>

namespace rejoin {

// Ends a kSuspectLine (model/system.hpp) about a reply that may also mean that data was lost.
inline constexpr std::string_view kMayBeMissingKey =
    "If an HTTP server reports a missing key this way, add 200 to `not-found`";

inline constexpr const char* kNoValueInReply = "no-value-in-reply";  // the code of that line

class InputError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace rejoin
