// Messages and facts as traces and pages show them: field by field, except that a transaction has
// its model and its micro-operations in place of a key and JSON.
#pragma once

#include <string>

#include "model/bytes.hpp"
#include "model/facts.hpp"

namespace rejoin::sim {

[[nodiscard]] std::string message_description(ByteView frame);
[[nodiscard]] std::string fact_description(const Fact& fact);

}  // namespace rejoin::sim
