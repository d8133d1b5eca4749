// The requests and replies of Maelstrom's clients, as transactions of rejoin's models. The source
// is src/maelstrom/client.clj and src/maelstrom/workload/ of jepsen-io/maelstrom.
//
// Not here: messages between nodes (node.cpp), and steps without a model (plain_operations.cpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/system.hpp"
#include "sim/history/history.hpp"

namespace rejoin::sim::real::maelstrom {

// The names, as `--workload` takes them.
[[nodiscard]] std::vector<std::string_view> workload_names();
// The model that generates and checks the operations of a workload.
[[nodiscard]] std::string_view model_of(std::string_view workload);

// Whether an error code guarantees that the request had no effect (resources/errors.edn).
[[nodiscard]] bool is_definite(std::int64_t code);

struct Reply {
  std::optional<SystemAnswer> answer{};  // none: the outcome is unknown
  std::string generated{};               // of a plain operation: an id that must be unique
  std::string wrong{};                   // how it breaks the protocol, as a sentence
  const char* code = "invalid-reply";    // of that failure
  Diagnosis::Fields fields{};
};

// None: the workload has no such request.
[[nodiscard]] std::optional<history::Datum> encode_rpc(
    std::string_view workload, const std::vector<history::MicroOp>& micro_ops, std::int64_t msg_id);
// `micro_ops` are those of a request that encode_rpc has accepted.
[[nodiscard]] Reply decode_rpc(std::string_view workload, std::vector<history::MicroOp> micro_ops,
                               const history::Datum& body);
// The type of such a request, and the field of its reply that has the output, if there is one.
[[nodiscard]] std::pair<std::string, std::string> fields_of_rpc(
    std::string_view workload, const std::vector<history::MicroOp>& micro_ops);
// A sentence if `body` is not a valid `topology_ok`.
[[nodiscard]] std::string problem_of_topology_reply(const history::Datum& body);

}  // namespace rejoin::sim::real::maelstrom
