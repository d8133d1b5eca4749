// Recognizes the errors that servers report within a reply whose status means success.
#pragma once

#include <string>
#include <string_view>

#include "sim/history/datum.hpp"

namespace rejoin::sim::real {

// The member `error`, `errors` or `err` of an object, or the message beside `"ok": false`. Empty:
// there is none, or it says that all is well.
[[nodiscard]] std::string error_in(const history::Datum& object);
// Whether the reply to a write has an error or a flag such as `"ok": false`, and no sign of
// success.
[[nodiscard]] bool reports_failure(const history::Datum& object);
// Whether the text says that the key is missing and nothing else, unlike `leader not found`.
[[nodiscard]] bool says_missing(std::string_view text, std::string_view key);

}  // namespace rejoin::sim::real
