// Requests and replies in the Redis serialization protocol, version 2.
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::serve {

// Removes one request from the start of `input`, and returns its words: none if it is incomplete.
// The error says why the connection cannot go on.
[[nodiscard]] tl::expected<std::vector<std::string>, std::string> take_request(std::string& input);

[[nodiscard]] std::string bulk_reply(std::string_view text);
[[nodiscard]] std::string error_reply(std::string text);
inline constexpr std::string_view kNilReply = "$-1\r\n";

}  // namespace rejoin::serve
