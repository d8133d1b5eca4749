// What traces and diagrams call bytes that programs send each other: `GET /ready`, `HTTP 200`,
// `redis SET`, or `bytes`.
#pragma once

#include <string>
#include <string_view>

namespace rejoin::sim::real {

[[nodiscard]] std::string name_of_bytes(std::string_view bytes);

}  // namespace rejoin::sim::real
