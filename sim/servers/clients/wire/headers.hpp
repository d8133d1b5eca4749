// The fields of an HTTP message, or the metadata of a gRPC call.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace rejoin::sim::wire {

using Headers = std::vector<std::pair<std::string, std::string>>;

}  // namespace rejoin::sim::wire
