#include "sim/serve/resp.hpp"
#include "model/release.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <sstream>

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

// A line of words, as typed into telnet.
tl::expected<std::vector<std::string>, std::string> take_inline(std::string& input) {
  constexpr std::size_t kLineMax = 64U << 10U;
  const std::size_t end = input.find('\n');
  if (std::min(end, input.size()) > kLineMax)
    return tl::unexpected<std::string>("an inline request has at most 64 KiB");
  if (end == std::string::npos) return {};
  if (input.find_first_of("\"'\n") != end)
    return tl::unexpected<std::string>("an inline request cannot have quotes");
  std::istringstream line(input.substr(0, end));
  std::vector<std::string> words;
  for (std::string word; line >> word;) words.push_back(word);
  // Otherwise any web page could send commands in the body of a POST.
  if (words.back().starts_with("HTTP/"))
    return tl::unexpected<std::string>("this is not an HTTP server");
  input.erase(0, end + 1);
  return words;
}

}  // namespace

tl::expected<std::vector<std::string>, std::string> take_request(std::string& input) {
  input.erase(0, input.find_first_not_of(" \t\r\n\v\f"));
  if (!input.starts_with('*')) return take_inline(input);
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

std::string nil_reply(RespVersion version) {
  return version == RespVersion::two ? "$-1\r\n" : "_\r\n";
}

std::string hello_reply(RespVersion version) {
  const bool is_old = version == RespVersion::two;
  return (is_old ? "*8\r\n" : "%4\r\n") + bulk_reply("server") + bulk_reply("rejoin") +
         bulk_reply("version") + bulk_reply(std::string(kVersion)) + bulk_reply("proto") +
         (is_old ? ":2\r\n" : ":3\r\n") + bulk_reply("mode") + bulk_reply("standalone");
}

std::string error_reply(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return c == '\r' || c == '\n'; }, ' ');
  return "-" + text + "\r\n";
}

}  // namespace rejoin::serve
