#include "sim/servers/linux/network/message_names.hpp"

#include <algorithm>
#include <array>

#include "model/algo.hpp"
#include "model/printable.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kWordMax = 40;

// HTTP/1 (RFC 9112): the method and the path, without what is asked there.
std::string name_of_http(std::string_view line) {
  constexpr std::array<std::string_view, 8> kMethods = {"GET ",  "PUT ",   "POST ",    "DELETE ",
                                                        "HEAD ", "PATCH ", "OPTIONS ", "CONNECT "};
  if (line.starts_with("HTTP/1.") && line.size() >= 12)
    return "HTTP " + std::string(line.substr(9, 3));
  const bool is_request =
      algo::any_of(kMethods, [&](std::string_view each) { return line.starts_with(each); });
  const std::size_t version = line.find(" HTTP/1.");
  if (!is_request || version == std::string_view::npos) return {};
  return std::string(line.substr(0, std::min({version, line.find('?'), kWordMax})));
}

// The Redis protocol (RESP): `*3\r\n$3\r\nSET\r\n...`
std::string name_of_redis(std::string_view bytes) {
  if (!bytes.starts_with('*')) return {};
  const std::size_t size = bytes.find("\r\n$");
  if (size == std::string_view::npos) return {};
  const std::size_t word = bytes.find("\r\n", size + 3);
  if (word == std::string_view::npos) return {};
  const std::size_t end = bytes.find("\r\n", word + 2);
  if (end == std::string_view::npos || end - word > kWordMax) return {};
  return "redis " + std::string(bytes.substr(word + 2, end - word - 2));
}

}  // namespace

std::string name_of_bytes(std::string_view bytes) {
  std::string out = name_of_http(bytes.substr(0, bytes.find("\r\n")));
  if (out.empty()) out = name_of_redis(bytes);
  return out.empty() ? "bytes" : printable(out);
}

}  // namespace rejoin::sim::real
