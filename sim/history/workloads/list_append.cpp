// Transactions that append to lists and read them: Elle's list-append, and Maelstrom's
// txn-list-append.
#include <string>

#include "sim/history/findings.hpp"
#include "sim/history/transactions/accesses.hpp"
#include "sim/history/transactions/checker.hpp"
#include "sim/history/transactions/plugin.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::list_append {
namespace {

std::string form_problem(const MicroOp& micro_op, bool of_output) {
  if (micro_op.function == "append") {
    return micro_op.input.is_nil() ? "an append needs an element other than nil" : "";
  }
  const Datum& output = micro_op.output;
  if (!of_output || output.is_nil() || output.kind() == Datum::Kind::list) return "";
  return "a read must return a list or nil, not " + to_brief(output);
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "list-append",
     .invariant = transactions::kInvariant,
     .help = "transactions that append to lists and read them obey a consistency model",
     .details =
         "This is Elle's method. The longest read of a key gives the order of its appends, and so "
         "the dependencies between transactions: ww (wrote after), wr (read from) and rw (missed "
         "a write). A transaction of unknown outcome counts only if one of its writes was read. "
         "Each kind of anomaly is reported once, as its first case or its shortest cycle.\n\n"
         "`read-uncommitted` forbids `G0` (a cycle of ww), `duplicate-elements` and "
         "`garbage-read` (of a value that nobody wrote). `read-committed` adds `G1a` (a read of a "
         "failed write), `G1b` (of an intermediate write), `G1c` (a cycle of ww and wr), "
         "`dirty-update` (a commit on top of a failed append), `future-read` (of the "
         "transaction's own later write) and `incompatible-order` (a read disagrees with another "
         "read, or with the order of a transaction's appends). `monotonic-atomic-view` adds "
         "`fractured-read` (a transaction sees one write of another, and then misses a second). "
         "`read-atomic` forbids that in either order, and `internal` (a read contradicts its own "
         "transaction). `cursor-stability` adds `lost-update` to `read-committed`. To that, "
         "`consistent-view` adds `G-single` (a cycle with one rw), and `repeatable-read` also "
         "`G-nonadjacent` (several rw, no two in a row) and `G2-item` (two in a row). "
         "`snapshot-isolation` forbids all but `G2-item`, and `serializable` forbids all. "
         "`no-valid-order` means that every order of the unread appends has a forbidden cycle.\n\n"
         "`read-uncommitted`, `read-committed`, `snapshot-isolation` and `serializable` take the "
         "prefix `strong-session-`, which adds each process's order to the cycles (codes ending "
         "in `-process`), or `strong-`, which adds real time (`-realtime`). "
         "`strict-serializable` is `strong-serializable`.",
     .functions = {{.name = "append",
                    .help = "input: an element that is unique for the key",
                    .changes = true},
                   {.name = "read", .help = "output: the list, or nil if it is empty"}},
     .has_transactions = true,
     .checker_params = {transactions::models_param(), transactions::search_steps_param()},
     .generator_params = transactions::generator_params(),
     .params_problem = transactions::params_problem,
     .form_problem = form_problem,
     .history_problem = transactions::repeated_write,
     .rank = 60,
     .generate =
         [](const Params& params) { return transactions::make_generator(params, "append"); },
     .check =
         [](const History& history, const Params& params) {
           return checking::vacuous_if_unread(
               history, transactions::check_lists(history, transactions::models_of(params),
                                                  transactions::search_steps_of(params)));
         },
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: list-append, operations: 200 } }",
     .blind_spot = "anomalies that the chosen consistency models allow, or that no read reveals; "
                   "registers reveal fewer than lists"},
    Rank::core);

}  // namespace
}  // namespace rejoin::sim::history::list_append
