// No health checks: a member stays one until it comes back without its disk, or is removed by hand.

#include "protocols/membership/detector.hpp"

namespace rejoin {

namespace {

[[maybe_unused]] const bool registered = Detectors::add(
    {.name = "none",
     .help = "no health checks: the leader never considers a member dead (ClusterKit's default)",
     .params = {},
     .make = nullptr,
     .unused = {"remove-after"}});

}  // namespace

}  // namespace rejoin
