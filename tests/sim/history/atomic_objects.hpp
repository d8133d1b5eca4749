// Histories of a workload's generator against an object that takes each operation atomically.
#pragma once

#include <functional>

#include "model/tree_map.hpp"
#include "tests/sim/history/histories.hpp"

namespace rejoin::sim::history::testing::atomic {

struct Clients {
  std::uint64_t seed = 1;
  std::uint32_t count = 5;
  std::size_t operations = 400;
  std::uint64_t timeouts_percent = 5;  // half of them take effect
};

// `apply` performs a micro-operation, and sets its output.
inline Script simulate(std::string_view model, const Clients& clients,
                       const std::function<void(MicroOp&)>& apply, const Settings& settings = {}) {
  const Workload& workload = *Workloads::find(model);
  const auto generator = workload.generate(params_of(workload, settings));
  Script out;
  out.history.place = History::Place::request;
  std::vector<Op>& operations = out.history.operations;
  TreeMap<std::uint32_t, std::size_t> open;
  for (std::uint64_t moment = 1; operations.size() < clients.operations || !open.empty();
       ++moment) {
    Turn dice(ClientId(1), 1, (clients.seed << 32U) + 2 * moment);
    const auto client = static_cast<std::uint32_t>(1 + dice.below(clients.count));
    const auto at = open.find(client);
    if (at == open.end()) {
      if (operations.size() == clients.operations) continue;
      Turn turn(ClientId(client), clients.count, (clients.seed << 32U) + 2 * moment + 1);
      open[client] = operations.size();
      operations.push_back({.micro_ops = generator->next(turn),
                            .process = client,
                            .call = moment,
                            .call_line = moment});
      continue;
    }
    Op& op = operations[at->second];
    if (op.outcome == Outcome::ok) {
      op.end = op.end_line = moment;
    } else if (dice.below(100) >= clients.timeouts_percent) {
      apply(op.micro_ops.front());
      op.outcome = Outcome::ok;
      continue;
    } else if (MicroOp unanswered = op.micro_ops.front(); dice.below(2) == 0) {
      apply(unanswered);
    }
    generator->observe(op);
    open.erase(at);
  }
  return out;
}

// A correct store for the models register, cas-register and kv.
struct Store {
  TreeMap<Datum, Datum> values;

  void operator()(MicroOp& op) {
    Datum& value = values[op.key];
    if (op.function == "read") op.output = value;
    if (op.function == "write" || op.function == "delete") value = op.input;
    if (op.function == "append") {
      value = Datum::text(std::string(value.as_text()) + std::string(op.input.as_text()));
    }
    if (op.function != "cas") return;
    op.output = Datum::boolean(value == op.input.items()[0]);
    if (value == op.input.items()[0]) value = op.input.items()[1];
  }
};

// A request on the key nil.
inline std::string request(std::string_view function, std::string_view input = "null") {
  return "[[\"" + std::string(function) + "\",null," + std::string(input) + "]]";
}

}  // namespace rejoin::sim::history::testing::atomic
