// Gives the operations of plain steps the form that the checkers of sim/history take, so that steps
// with and without a `model` are checked by the same code.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "model/history.hpp"
#include "sim/history/history.hpp"

namespace rejoin::sim {

struct ObservedOperation {
  Operation operation;
  std::uint64_t invoked = 0;  // in the order of facts
  std::optional<std::uint64_t> returned{};

  [[nodiscard]] history::Op as_op(history::MicroOp micro_op) const {
    using history::Outcome;
    const bool has_failed = operation.result == ResultKind::unavailable;
    micro_op.key = history::Datum::text(operation.key);
    history::Op op{.outcome = !returned    ? Outcome::unknown
                              : has_failed ? Outcome::failed
                                           : Outcome::ok,
                   .process = operation.id.client.value,
                   .session = operation.session,
                   .node = operation.served_by,
                   .call = invoked,
                   .end = returned.value_or(0),
                   .called = operation.invoked,
                   .ended = operation.returned.value_or(operation.invoked),
                   .call_line = operation.id.n,
                   .end_line = operation.id.n};
    op.micro_ops.push_back(std::move(micro_op));
    return op;
  }
};

[[nodiscard]] inline history::History history_of_requests() {
  return {.place = history::History::Place::request, .who = "client"};
}

}  // namespace rejoin::sim
