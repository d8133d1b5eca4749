// Tells a resurrection from the other reasons for which a deleted value may still be seen.
#pragma once

#include "model/options.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

// With version vectors, a delete replaces only what its client has read or written. Such a vector
// covers a single try of another client's write, and without dots it replaces all values or none.
[[nodiscard]] bool delete_covers(const World& world, VersionScheme versions, RequestId remove,
                                 const Operation& value);

// Whether a direct read missed the delete only because its replica has yet to reach it in the log
// of the partition. That is a stale read. It is false if the leader has lost the delete, or if the
// replica has gone past the delete and kept the value.
[[nodiscard]] bool lags_behind_delete(const World& world, const Operation& read,
                                      const Operation& remove);

}  // namespace rejoin::sim
