// Maelstrom's requests and replies for steps without a `model`, whose operations have one key and
// one value. Older scenario files and saved failures have such steps.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "sim/servers/host/maelstrom/rpc.hpp"

namespace rejoin::sim::real::maelstrom {

// Most nodes take numbers alone. The n-th write of client-c is n * 1000 + c, and element-n is
// n * 1000; key-n is n. Other texts stay texts.
[[nodiscard]] history::Datum number_for(std::string_view text);
[[nodiscard]] std::string text_for(const nlohmann::json& value);

// Of any request, for encode_rpc.
[[nodiscard]] std::vector<history::MicroOp> micro_ops_of(std::string_view workload,
                                                         const SystemRequest& request);

// Unlike decode_rpc, it accepts fields that Maelstrom's schemas do not have.
[[nodiscard]] Reply read_reply(std::string_view workload, const SystemRequest& request,
                               const nlohmann::json& body);

}  // namespace rejoin::sim::real::maelstrom
