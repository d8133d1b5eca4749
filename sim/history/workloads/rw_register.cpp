// Transactions that write and read registers: Elle's rw-register, and Maelstrom's txn-rw-register.
#include <string>
#include <string_view>

#include "sim/history/findings.hpp"
#include "sim/history/transactions/accesses.hpp"
#include "sim/history/transactions/checker.hpp"
#include "sim/history/transactions/plugin.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::rw_register {
namespace {

using transactions::Assume;

std::string form_problem(const MicroOp& micro_op, bool /*of_output*/) {
  const bool writes_nil = micro_op.function == "write" && micro_op.input.is_nil();
  return writes_nil ? "a write needs a value other than nil, which is the initial value" : "";
}

ParamSpec assumption_param(std::string_view name, std::string_view help) {
  return param_spec(name, ParamType::choice, "auto", help, {"auto", "true", "false"});
}

Report check_transactions(const History& history, const Params& params) {
  const auto assume = [&params](std::string_view name) {
    const auto& value = params.get<std::string>(name);
    return value == "auto" ? Assume::if_implied : value == "true" ? Assume::always : Assume::never;
  };
  Report report = transactions::check_registers(history, transactions::models_of(params),
                                                {.writes_follow_reads = assume("wfr_keys"),
                                                 .sequential = assume("sequential_keys"),
                                                 .linearizable = assume("linearizable_keys")},
                                                transactions::search_steps_of(params));
  return checking::vacuous_if_unread(history, std::move(report));
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "rw-register",
     .invariant = transactions::kInvariant,
     .help = "transactions that write and read registers obey a consistency model",
     .details =
         "The consistency models and codes are those of `list-append`. A register shows only its "
         "last write, so the order of versions is open. The check knows that nil "
         "comes first, and infers the order of other values from three assumptions. With `auto`, "
         "each is made if a requested model implies it: `wfr-keys` from `read-committed` up, "
         "`sequential-keys` from `strong-session-snapshot-isolation` up, and `linearizable-keys` "
         "from `strong-snapshot-isolation` up. Elle's default is `false` for all three, and "
         "Maelstrom sets `wfr-keys`. If the inferred order has a cycle, the code is "
         "`cyclic-versions`. It then searches the remaining orders, and reports `no-valid-order` "
         "if each has a forbidden cycle. If the search exceeds `search-steps`, or an implied "
         "assumption is `false`, a history without an anomaly is UNKNOWN.",
     .functions = {{.name = "write",
                    .help = "input: a value that is unique for the key",
                    .changes = true},
                   {.name = "read", .help = "output: the value, or nil if there is none"}},
     .has_transactions = true,
     .checker_params =
         {transactions::models_param(),
          assumption_param("wfr_keys",
                           "assume that a transaction writes a later value than it read"),
          assumption_param("sequential_keys",
                           "assume that each process sees the values of a key in order"),
          assumption_param("linearizable_keys", "assume that each key is linearizable"),
          transactions::search_steps_param()},
     .generator_params = transactions::generator_params(),
     .params_problem = transactions::params_problem,
     .form_problem = form_problem,
     .history_problem = transactions::repeated_write,
     .rank = 70,
     .generate = [](const Params& params) { return transactions::make_generator(params, "write"); },
     .check = check_transactions,
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: rw-register, operations: 200 } }",
     .blind_spot = "anomalies that the chosen consistency models allow, or that no read reveals; "
                   "registers reveal fewer than lists"});

}  // namespace
}  // namespace rejoin::sim::history::rw_register
