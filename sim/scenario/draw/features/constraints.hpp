// Which options go together, as far as that is known without reading a scenario: by the keys `with`
// and `without` of named alternatives, and by the paths that options set.
#pragma once

#include <cstdint>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/scenario/draw/features/dimension.hpp"

namespace rejoin::sim {

using FeatureChoice = TreeMap<std::size_t, std::size_t>;  // from a dimension to its option

// Fills in `needs`, `excluded` and `shadowed`. `file` is the mark of the merged file.
void link_options(std::vector<Dimension>& dimensions, const Mark& file, Problems& problems);

// Draws options that meet all constraints, include `fixed` and avoid `banned`, with parameters for
// all plugins. The error is an option whose `with` could not be met.
[[nodiscard]] tl::expected<FeatureChoice, OptionId> propose_options(
    const std::vector<Dimension>& dimensions, const FeatureChoice& fixed,
    const TreeSet<OptionId>& banned, std::uint64_t seed);

}  // namespace rejoin::sim
