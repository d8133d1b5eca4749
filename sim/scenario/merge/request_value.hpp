// How a request of a system (model/requests.hpp) builds on an inherited one.
#pragma once

#include <string_view>

#include "sim/scenario/parse/tree.hpp"

namespace rejoin::sim {

// Whether this key of a system or a role has a request, or a map of requests.
[[nodiscard]] bool holds_requests(std::string_view key);

// `over` on top of `base`, which both stand under `key`. The fields of a map are added to those of
// the base, also to a short form; `headers` merge by name, and `before` like a request. A text
// replaces the base, and so does a change between `request`, `run` and `logged`.
[[nodiscard]] Tree merge_request(std::string_view key, Tree base, const Tree& over);

// The same for any key that holds requests. In `functions`, an entry with a `request` or `run` of
// its own replaces the inherited one.
[[nodiscard]] Tree merge_requests(std::string_view key, Tree base, const Tree& over);

}  // namespace rejoin::sim
