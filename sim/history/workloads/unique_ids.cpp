// Maelstrom's unique-ids workload, with the rule of Jepsen's checker of the same name.
#include <memory>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/findings.hpp"
#include "sim/history/numbers.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::unique_ids {
namespace {

class IdGenerator final : public Generator {
 public:
  std::vector<MicroOp> next(Turn& /*turn*/) override { return {{.function = "generate"}}; }
};

// Maelstrom compares parsed values: 1.5, 1.50 and 15e-1 are equal, but 1 and 1.0 are not.
Datum canonical_number(const Datum& number) {
  if (number.as_text().find_first_of(".eE") == std::string_view::npos) return number;
  return Datum::number(to_edn(with_canonical_numbers(number)) + "f");  // The suffix is for 1.0.
}

Datum canonical(const Datum& id) {
  if (id.kind() == Datum::Kind::number) return canonical_number(id);
  if (id.items().empty()) return id;
  std::vector<Datum> items;
  for (const Datum& item : id.items()) items.push_back(canonical(item));
  if (id.is_map()) return Datum::map(std::move(items));
  return id.kind() == Datum::Kind::set ? Datum::set(std::move(items))
                                       : Datum::list(std::move(items));
}

Report check_ids(const History& history, const Params& /*params*/) {
  checking::Findings findings(history);
  findings.report.why_unchecked = "no id was generated";
  for (auto& [key, ops] : checking::ops_by_key(history)) {
    algo::erase_if(ops, [](const Op* op) { return op->outcome != Outcome::ok; });
    checking::sort_by_completion(ops);
    findings.report.checked += ops.size();
    TreeMap<Datum, checking::Ops> receivers;
    for (const Op* op : ops) {
      const Datum& id = op->micro_ops.front().output;
      checking::Ops& same = receivers[canonical(id)];
      same.push_back(op);
      if (same.size() != 2) continue;
      findings.add(*op, "duplicate-id", checking::key_text(key),
                   "the id " + to_brief(id) + " was given to " + history.process_text(*same[0]) +
                       " " + history.end_text(*same[0]) + ", and again to " +
                       history.process_text(*op) + " " + history.end_text(*op),
                   same);
    }
  }
  return findings.finish();
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "unique-ids",
     .invariant = "ids-are-unique",
     .help = "no id is given out twice",
     .details = "An id is any JSON value, including null. Two equal ids are a violation with the "
                "code `duplicate-id`. As in Maelstrom, 1, 1.0 and \"1\" are different ids, 1.0 "
                "equals 1.00, and the order of an object's keys does not matter.",
     .functions = {{.name = "generate", .help = "output: a new id", .changes = true}},
     .rank = 50,
     .generate = [](const Params& /*params*/) -> std::unique_ptr<Generator> {
       return std::make_unique<IdGenerator>();
     },
     .check = check_ids,
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: unique-ids, operations: 200 } }",
     .blind_spot = "the order of ids, or a duplicate whose answer never reached a client"});

}  // namespace
}  // namespace rejoin::sim::history::unique_ids
