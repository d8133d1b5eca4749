// The inputs and outputs that the kafka checker accepts.
#include <string>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/kafka/checker.hpp"

namespace rejoin::sim::history::kafka {

namespace forms {
namespace {

// Nil stands for an empty map or list here, as it does in Clojure and in Go's JSON.
bool is_map_of(const Datum& map, bool (*fits)(const Datum& value)) {
  if (!map.is_map()) return map.is_nil();
  for (std::size_t i = 1; i < map.items().size(); i += 2) {
    if (!fits(map.items()[i])) return false;
  }
  return true;
}

bool is_offset(const Datum& offset) {
  return offset.is_integer();
}

// Jepsen's clients record nil if they do not learn an offset.
bool is_offset_or_nil(const Datum& offset) {
  return offset.is_integer() || offset.is_nil();
}

bool is_batch(const Datum& batch, bool (*fits)(const Datum& offset)) {
  if (batch.kind() != Datum::Kind::list) return batch.is_nil();
  return algo::all_of(batch.items(), [fits](const Datum& record) {
    return record.kind() == Datum::Kind::list && record.items().size() == 2 &&
           fits(record.items()[0]);
  });
}

std::string input_problem(const MicroOp& micro_op) {
  const std::string& function = micro_op.function;
  const Datum& input = micro_op.input;
  if (function == "send") return micro_op.key.is_nil() ? "a send needs a key" : "";
  if (!micro_op.key.is_nil()) {
    return "`" + function + "` takes no key, but has the key " + to_brief(micro_op.key);
  }
  if (function == "poll" || function == "commit") {
    if (is_map_of(input, is_offset)) return "";
    return "`" + function + "` takes a map from keys to offsets, not " + to_brief(input);
  }
  if (function == "crash" || input.is_collection() || input.is_nil()) return "";
  return "`" + function + "` takes a list of keys, not " + to_brief(input);
}

std::string output_problem(const MicroOp& micro_op) {
  const Datum& output = micro_op.output;
  if (micro_op.function == "send" && !is_offset_or_nil(output)) {
    return "a send returns an integer offset, not " + to_brief(output);
  }
  if (micro_op.function == "list-committed" && !is_map_of(output, is_offset_or_nil)) {
    return "`list-committed` returns a map from keys to offsets, not " + to_brief(output);
  }
  if (micro_op.function != "poll") return "";
  const bool fits =
      micro_op.input.is_nil()
          ? is_map_of(output, [](const Datum& batch) { return is_batch(batch, is_offset_or_nil); })
          : is_map_of(output, [](const Datum& batch) { return is_batch(batch, is_offset); });
  if (fits) return "";
  return "a poll returns a map from keys to lists of [offset, value], not " + to_brief(output);
}

}  // namespace
}  // namespace forms

std::string form_problem(const MicroOp& micro_op, bool of_output) {
  return of_output ? forms::output_problem(micro_op) : forms::input_problem(micro_op);
}

std::optional<Misfit> history_problem(const History& history) {
  TreeMap<Datum, checking::Ops> senders;  // by key and value
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Op& op = history.operations[i];
    for (const MicroOp& send : op.micro_ops) {
      if (send.function != "send" || op.outcome == Outcome::failed) continue;
      if (history.place == History::Place::request && op.outcome == Outcome::ok &&
          send.output.is_nil()) {
        return Misfit{
            .operation = i, .of_output = true, .what = "a send returns an integer offset, not nil"};
      }
      checking::Ops& same = senders[Datum::list({Datum::text(to_plain(send.key)), send.input})];
      same.push_back(&op);
      if (same.size() == 1) continue;
      return Misfit{.operation = i,
                    .what = to_brief(send.input) + " was already sent to key " +
                            to_plain(send.key) + " " + history.call_text(*same[0]),
                    .hint = "the values that are sent to a key must be unique"};
    }
  }
  return std::nullopt;
}

}  // namespace rejoin::sim::history::kafka
