// Why a process stops by its own decision. Code reads this, and only people read the reason.
#pragma once

#include <cstdint>

namespace rejoin {

enum class HaltCode : std::uint8_t {
  unspecified,
  disk_failed,    // a disk operation failed
  corrupt,        // a file is not what the process wrote
  departed,       // it has left, or an operator has removed it; this disk is never a member's again
  superseded,     // a later incarnation of the node is a member
  misconfigured,  // its settings do not fit its disk or its cluster
};

}  // namespace rejoin
