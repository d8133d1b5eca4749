// Finds the nodes that a reply to `owners` names.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/ids.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::real {

// In the order of the reply. `json` is the reply, or the reply as a JSON string. `pointer` may be
// empty. The error is a sentence.
[[nodiscard]] tl::expected<std::vector<NodeId>, std::string> owners_in(
    const std::string& json, const std::string& pointer, const std::vector<NodeId>& all,
    const TreeMap<std::string, NodeId>& other_names);

}  // namespace rejoin::sim::real
