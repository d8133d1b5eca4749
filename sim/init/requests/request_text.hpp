// `init` holds a request as one line of text: its short form, or its map in YAML's flow style.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/parse/tree.hpp"

namespace rejoin::app {

// A map or a list if the text is one in flow style, and otherwise that text.
[[nodiscard]] sim::Tree tree_of_setting(const std::string& text);
// The long form.
[[nodiscard]] sim::Tree request_map(const std::string& request);
// The text of a field such as `request` or `output`, or an empty text.
[[nodiscard]] std::string request_field(const std::string& request, std::string_view name);
// The request with that field, in the short form if possible. An empty text removes the field.
[[nodiscard]] std::string with_field(const std::string& request, std::string_view name,
                                     const sim::Tree& value);
[[nodiscard]] std::string with_field(const std::string& request, std::string_view name,
                                     const std::string& text);
[[nodiscard]] std::string with_header(const std::string& request, const std::string& name,
                                      const std::string& value);

enum class RequestProtocol : std::uint8_t { none, http, redis, grpc, s3, command };
[[nodiscard]] RequestProtocol request_kind(const std::string& request);
// 0 if it names none.
[[nodiscard]] std::uint16_t request_port(const std::string& request);

}  // namespace rejoin::app
