// Replaces `{key}` and `{value}` in a request, escaped for the place where they stand.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "model/system.hpp"

namespace rejoin::sim::real {

enum class Syntax : std::uint8_t {
  raw,
  uri,     // a path or a query
  header,  // the value of an HTTP header
  form,    // application/x-www-form-urlencoded
  json,    // outside a string, a placeholder becomes a whole string
  xml,
};

// Inserted text is never searched for placeholders.
[[nodiscard]] std::string fill_template(std::string_view text, Syntax syntax,
                                        const SystemRequest& request);
// The syntax that a body appears to have: json, xml, form or raw.
[[nodiscard]] Syntax syntax_of_body(std::string_view text);

// RFC 3986, 2.1. Unreserved characters and those in `kept` stay as they are.
[[nodiscard]] std::string percent_encoded(std::string_view text, std::string_view kept = {});
[[nodiscard]] std::string ascii_lower(std::string_view text);

}  // namespace rejoin::sim::real
