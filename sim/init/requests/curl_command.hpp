// Reads a `curl` command as people copy it from a README. It is never run.
#pragma once

#include <optional>
#include <string>
#include <tl/expected.hpp>

#include "model/tree_map.hpp"
#include "sim/init/requests/api_operation.hpp"

namespace rejoin::app {

struct CurlCommand {
  std::string method{};
  std::uint16_t port = 0;
  std::string target{};  // the path and the query
  std::string body{};
  std::vector<ApiSlot> parts{};  // of a multipart form, which takes the place of the body
  TreeMap<std::string, std::string> headers{};
  bool is_https = false;
  TreeMap<std::string, std::string> tls{};  // the fields of that setting

  // The error is a clause.
  [[nodiscard]] static tl::expected<CurlCommand, std::string> parse(std::string_view line);
  [[nodiscard]] ApiOperation operation() const;
};

}  // namespace rejoin::app
