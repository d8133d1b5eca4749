// Finds the requests of a store in a server's own description of its interface. A text that is no
// such description has none.
#pragma once

#include "sim/init/requests/api_operation.hpp"

namespace rejoin::app {

// Whether the text is an OpenAPI 3 or Swagger 2 document in JSON.
[[nodiscard]] bool is_openapi(std::string_view text);
[[nodiscard]] RequestChoices choices_in_openapi(std::string_view document, std::uint16_t port);
// Takes the reply to `grpc :PORT list`.
[[nodiscard]] RequestChoices choices_in_grpc(std::string_view methods, std::uint16_t port);
// Takes the reply to `COMMAND`, as JSON.
[[nodiscard]] RequestChoices choices_in_redis(std::string_view commands, std::uint16_t port);

}  // namespace rejoin::app
