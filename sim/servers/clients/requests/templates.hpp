// Replaces placeholders such as `{key}` in a request, escaped for the place where they stand.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/requests.hpp"
#include "model/system.hpp"
#include "sim/history/datum.hpp"

namespace rejoin::sim::real {

enum class Syntax : std::uint8_t {
  raw,
  uri,     // a path or a query
  header,  // the value of an HTTP header
  form,    // application/x-www-form-urlencoded
  json,    // outside a string, a placeholder becomes a whole JSON value
  xml,
  pointer,  // RFC 6901
};

struct Placeholder {
  std::string name;                               // without braces
  history::Datum value;                           // anything but a text is written as JSON
  ValueEncoding encoding = ValueEncoding::plain;  // unless the template has one: `{key:base64}`
  bool is_token = false;                          // The server expects it unchanged in a header.
};
using Placeholders = std::vector<Placeholder>;

// `{key}` and `{value}` of a plain operation.
[[nodiscard]] Placeholders placeholders_of(const SystemRequest& request);
// `env:NAME`
[[nodiscard]] inline bool is_variable(std::string_view name) {
  return name.starts_with("env:");
}

// A placeholder in a template.
struct PlaceholderUse {
  std::string_view name{};  // empty: there is none
  std::optional<ValueEncoding> encoding{};
  std::size_t size = 0;  // with its braces
};
// The one with which `text` starts.
[[nodiscard]] PlaceholderUse placeholder_at(std::string_view text);
[[nodiscard]] std::vector<std::string> placeholders_in(std::string_view text);

// Inserted text is never searched for placeholders.
[[nodiscard]] std::string fill_template(std::string_view text, Syntax syntax,
                                        const Placeholders& values);
// The same for one argument of a command, which is escaped only if it is a JSON object.
[[nodiscard]] std::string fill_word(std::string_view word, const Placeholders& values);
// The syntax that a body appears to have: json, xml, form or raw.
[[nodiscard]] Syntax syntax_of_body(std::string_view text);

// None: the text is not in that encoding.
[[nodiscard]] std::optional<std::string> decoded(const std::string& text, ValueEncoding encoding);
// RFC 9110, 5.1.
[[nodiscard]] bool is_header_name(std::string_view text);

}  // namespace rejoin::sim::real
