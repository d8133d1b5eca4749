// Maps signatures from before violations had codes, which hashed the message, onto current ones.
//
// It is applied where data is opened: in found.cpp and campaign/ledger_format.cpp.
//
// Invariants:
// 1. The old message decides the code. The table of old messages is frozen: it describes stored
//    data, and does not follow changes of the checkers.
// 2. Several old signatures may map onto one. One that is not recognised stays as it is.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/rerun/signature.hpp"

namespace rejoin::sim {

// `slug` and `says` are as they were stored. None: the slug does not change.
[[nodiscard]] std::optional<Signature> migrated_signature(std::string_view slug,
                                                          const std::string& says);

}  // namespace rejoin::sim
