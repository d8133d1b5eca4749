// A `$` before a placeholder of a request, as in the templates of other tools. It is sent as it is.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "model/options.hpp"

namespace rejoin::sim::real {

// The error is a sentence about the first `$` that cannot be meant, because it changes a value, or
// gives a key another name than other requests do. If every key gets a `$`, the requests agree, and
// the result is a note about that. Otherwise it is empty.
[[nodiscard]] tl::expected<std::string, std::string> check_dollars(const SystemOptions& options);

}  // namespace rejoin::sim::real
