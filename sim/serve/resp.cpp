#include "sim/serve/resp.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

namespace rejoin::serve {

namespace {

constexpr std::size_t kRequestBytesMax = 1U << 20U;
constexpr std::size_t kWordsMax = 1024;

// Takes a line such as `$12`. None if it is incomplete.
tl::expected<std::optional<std::size_t>, std::string> take_length(std::string_view& rest,
                                                                  char mark) {
  constexpr std::size_t kLineMax = 24;
  if (rest.empty()) return std::nullopt;
  if (rest.front() != mark) return tl::unexpected(std::string("expected '") + mark + "'");
  const std::size_t end = rest.substr(0, kLineMax).find("\r\n");
  if (end == std::string_view::npos && rest.size() < kLineMax) return std::nullopt;
  const char* const last = rest.data() + std::min(end, kLineMax);
  std::size_t length = 0;
  const auto [next, error] = std::from_chars(rest.data() + 1, last, length);
  if (end == std::string_view::npos || error != std::errc() || next != last)
    return tl::unexpected<std::string>("invalid length");
  rest.remove_prefix(end + 2);
  return length;
}

}  // namespace

tl::expected<std::vector<std::string>, std::string> take_request(std::string& input) {
  std::string_view rest = input;
  const auto header = take_length(rest, '*');
  if (!header) return tl::unexpected(header.error());
  const std::optional<std::size_t> count = *header;
  if (!count) return {};
  if (*count == 0 || *count > kWordsMax)
    return tl::unexpected<std::string>("a request has 1 to 1024 words");
  std::vector<std::string> words;
  for (std::size_t room = kRequestBytesMax; words.size() < *count; room -= words.back().size()) {
    const auto line = take_length(rest, '$');
    if (!line) return tl::unexpected(line.error());
    const std::optional<std::size_t> size = *line;
    if (size > room) return tl::unexpected<std::string>("a request has at most 1 MiB");
    if (!size || rest.size() < *size + 2) return {};
    if (rest.substr(*size, 2) != "\r\n")
      return tl::unexpected<std::string>("a word is longer than its length");
    words.emplace_back(rest.substr(0, *size));
    rest.remove_prefix(*size + 2);
  }
  input.erase(0, input.size() - rest.size());
  return words;
}

std::string bulk_reply(std::string_view text) {
  return ("$" + std::to_string(text.size())).append("\r\n").append(text).append("\r\n");
}

std::string error_reply(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return c == '\r' || c == '\n'; }, ' ');
  return "-" + text + "\r\n";
}

}  // namespace rejoin::serve
