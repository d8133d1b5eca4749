// Binary data as text (RFC 4648).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace rejoin::sim::wire {

[[nodiscard]] std::string to_base64(std::string_view bytes);
// Either alphabet, with or without padding. None: the text is not base64.
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text);
// In lower case.
[[nodiscard]] std::string to_hex(std::string_view bytes);
[[nodiscard]] std::optional<std::string> from_hex(std::string_view text);

}  // namespace rejoin::sim::wire
