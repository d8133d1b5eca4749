// The meaning of :value in the workloads of Jepsen, Maelstrom and Porcupine.
#include <algorithm>
#include <map>
#include <utility>

#include "model/algo.hpp"
#include "sim/history/formats/jepsen.hpp"

namespace rejoin::sim::history::formats {

namespace {

constexpr std::string_view kMicroOpsHint =
    "a list such as [[:r 1 nil] [:append 2 3]], [[:w 1 5]], [[:send 1 5]] or [[:poll]]";

bool is_micro_op(const Datum& item) {
  const std::span<const Datum> parts = item.items();
  if (item.kind() != Datum::Kind::list || parts.empty() || !parts[0].is_text()) return false;
  return bare_name(parts[0]) == "poll" ? parts.size() <= 2 : parts.size() == 3;
}

// jepsen.tests.kafka: a completed send has [offset value], or the value if the offset is unknown.
bool read_completed_micro_op(const Datum& item, MicroOp& into) {
  if (!is_micro_op(item)) return false;
  const std::span<const Datum> parts = item.items();
  if (function_named(bare_name(parts[0])) != into.function) return false;
  if (into.function == "poll") {
    if (parts.size() == 2) into.output = parts[1];
    return true;
  }
  if (parts[1] != into.key) return false;
  if (into.function == "read") {
    into.output = parts[2];
    return true;
  }
  if (into.function == "send" && is_pair(parts[2]) && parts[2].items()[1] == into.input) {
    into.output = parts[2].items()[0];
    return true;
  }
  return parts[2] == into.input;
}

// Reads the plain operations of one part.
class PlainValues {
 public:
  PlainValues(Draft& draft, const std::vector<PlainOp>& all, std::size_t part)
      : draft_(draft), history_(draft.out.parts[part].history) {
    for (const PlainOp& each : all) {
      if (each.part == part) plain_.push_back(&each);
    }
  }

  bool read() {
    if (plain_.empty()) return true;
    if (!find_keys()) return false;
    for (const PlainOp* const each : plain_) {
      Op& op = op_of(each);
      if ((has_tuples_ && !split_tuples(op)) || !read_values(op)) return false;
      if (each->output) op.micro_ops.front().output = *each->output;
    }
    return true;
  }

 private:
  Op& op_of(const PlainOp* plain) { return history_.operations[plain->index]; }

  bool fail(std::uint64_t event, std::string what, std::string hint = {}) {
    return draft_.fail_at(draft_.offset_of(event), "value", std::move(what), std::move(hint));
  }

  // Some tests write the :value of a :cas as [key old new] instead of [key [old new]].
  static Datum nested(const MicroOp& only, const Datum& value) {
    const std::span<const Datum> parts = value.items();
    if (only.function != "cas" || value.kind() != Datum::Kind::list || parts.size() != 3)
      return value;
    return Datum::list({parts[0], Datum::list({parts[1], parts[2]})});
  }

  static bool is_tuple(const MicroOp& only) {
    const Datum input = nested(only, only.input);
    return is_pair(input) && (only.function != "cas" || is_pair(input.items()[1]));
  }

  // jepsen.independent wraps every value as [key value], which looks like any other vector. But a
  // read is invoked without a value: as nil, or as [key nil].
  bool find_keys() {
    const Op* with_field = nullptr;
    const Op* without_field = nullptr;
    const Op* keyed = nullptr;  // certainly
    const Op* bare = nullptr;
    const Op* bare_answer = nullptr;
    bool adds = false;
    const auto keep_first = [](const Op*& first, const Op& op) {
      if (first == nullptr) first = &op;
    };
    for (const PlainOp* const each : plain_) {
      const Op& op = op_of(each);
      const MicroOp& only = op.micro_ops.front();
      if (is_about_logs(only.function)) return true;
      keep_first(each->has_key_field ? with_field : without_field, op);
      if (!is_tuple(only)) {
        keep_first(bare, op);
      } else if (!takes_input(only.function) || is_about_locks(only.function)) {
        keep_first(keyed, op);
      }
      if (!only.output.is_nil() && !is_pair(only.output)) keep_first(bare_answer, op);
      adds = adds || only.function == "add";
    }
    if (with_field != nullptr) {
      return without_field == nullptr ||
             fail(without_field->call_line, "this operation has no :key, but the one on " +
                                                draft_.line_text(with_field->call_line) + " has");
    }
    if (bare == nullptr && bare_answer != nullptr && adds) {
      draft_.out.notes.push_back("the answer on " + draft_.line_text(bare_answer->end_line) +
                                 " is not [key value], so the pairs are elements of one set");
      return true;
    }
    has_tuples_ = bare == nullptr;
    if (bare == nullptr || (keyed == nullptr && plain_.size() == history_.operations.size())) {
      return true;
    }
    const bool is_cas = bare->micro_ops.front().function == "cas";
    return fail(bare->call_line,
                "this operation has no key, but others have one" +
                    (keyed == nullptr ? "" : ", such as " + draft_.line_text(keyed->call_line)),
                is_cas ? "with keys, the :value of a :cas is [key [old new]] or [key old new]"
                       : "either every :value is [key value], or none is");
  }

  bool split_tuples(Op& op) {
    MicroOp& only = op.micro_ops.front();
    only.input = nested(only, only.input);
    only.output = nested(only, only.output);
    only.key = only.input.items()[0];
    only.input = only.input.items()[1];
    if (only.output.is_nil()) return true;
    if (!is_pair(only.output)) {
      return fail(op.end_line,
                  "this answer has no key, but " + draft_.line_text(op.call_line) + " asked for `" +
                      to_plain(only.key) + "`",
                  "either every :value is [key value], or none is");
    }
    const Datum& key = only.output.items()[0];
    if (key != only.key && to_plain(key) != to_plain(only.key)) {
      return fail(op.end_line, "this is an answer for key `" + to_plain(key) + "`, but " +
                                   draft_.line_text(op.call_line) + " asked for `" +
                                   to_plain(only.key) + "`");
    }
    only.output = only.output.items()[1];
    return true;
  }

  bool read_values(Op& op) {
    MicroOp& only = op.micro_ops.front();
    if (only.function == "cas" && !is_pair(only.input)) {
      return fail(op.call_line,
                  "the :value of a :cas must be [old new], but is `" + to_edn(only.input) + "`",
                  "with keys, it is [key [old new]]");
    }
    // Maelstrom records the whole body of the reply.
    if (only.function == "echo" && only.output.is_map()) {
      const Datum* const echo = only.output.find("echo");
      only.output = echo == nullptr ? Datum() : *echo;
    }
    if (is_about_locks(only.function)) {
      if (only.output == only.input) only.output = Datum();
    } else if (!gives_output(only.function)) {
      if (!only.output.is_nil() && only.output != only.input &&
          to_plain(only.output) != to_plain(only.input)) {
        return fail(op.end_line, "this ends with the :value `" + to_plain(only.output) +
                                     "`, but began with a different one on " +
                                     draft_.line_text(op.call_line));
      }
      only.output = Datum();
    }
    // Knossos copies the result of a read into its invocation.
    if (!takes_input(only.function)) only.input = Datum();
    return true;
  }

  Draft& draft_;
  History& history_;
  std::vector<const PlainOp*> plain_;
  bool has_tuples_ = false;
};

// `--out edn` writes :absent for a missing key, because Knossos ignores a read of nil.
Datum without_absent(const Datum& value) {
  return value.as_text() == ":absent" ? Datum() : value;
}

void settle_register(Op& op, bool nil_is_unknown) {
  MicroOp& only = op.micro_ops.front();
  if (only.function == "read" && op.outcome == Outcome::ok) {
    if (nil_is_unknown && only.output.is_nil()) op.outcome = Outcome::unknown;
    only.output = without_absent(only.output);
  } else if (only.function == "write" || only.function == "delete") {
    only.input = without_absent(only.input);
  } else if (only.function == "cas" && is_pair(only.input)) {
    const std::span<const Datum> both = only.input.items();
    only.input = Datum::list({without_absent(both[0]), without_absent(both[1])});
  }
}

}  // namespace

bool has_micro_ops(const Datum& value) {
  if (value.kind() != Datum::Kind::list || value.items().empty()) return false;
  const Datum& first = value.items().front();
  if (!is_micro_op(first)) return false;
  const std::string_view function = function_named(bare_name(first.items().front()));
  return function == "read" || function == "write" || function == "append";
}

Datum without_tuple(const Datum& value) {
  if (!is_pair(value) || !has_micro_ops(value.items()[1])) return value;
  std::vector<Datum> out;
  for (const Datum& item : value.items()[1].items()) {
    const std::span<const Datum> parts = item.items();
    if (!is_micro_op(item) || parts.size() != 3) return value;
    out.push_back(Datum::list({parts[0], Datum::list({value.items()[0], parts[1]}), parts[2]}));
  }
  return Datum::list(std::move(out));
}

void read_uncertain_outputs(const Datum& value, Op& op) {
  for (std::size_t i = 0; i < std::min(value.items().size(), op.micro_ops.size()); ++i) {
    MicroOp& each = op.micro_ops[i];
    if (each.function != "send" && each.function != "poll") continue;
    if (!read_completed_micro_op(value.items()[i], each)) return;
  }
}

bool read_invoked_micro_ops(Draft& draft, std::size_t at, const Datum& value, Op& op, Part& part) {
  if (value.kind() != Datum::Kind::list || !algo::all_of(value.items(), is_micro_op)) {
    return draft.fail_at(at, "value", to_brief(value) + " is not a list of micro-operations",
                         std::string(kMicroOpsHint));
  }
  op.micro_ops.reserve(value.items().size());
  for (const Datum& item : value.items()) {
    const std::span<const Datum> parts = item.items();
    MicroOp& each = op.micro_ops.emplace_back();
    if (!draft.read_function(parts[0], at, "value", each, part)) return false;
    if (parts.size() != 3) continue;
    each.key = parts[1];
    if (takes_input(each.function)) each.input = parts[2];
  }
  return true;
}

bool read_completed_micro_ops(Draft& draft, std::size_t at, const Datum& value, Op& op) {
  if (value.kind() != Datum::Kind::list || value.items().size() != op.micro_ops.size()) {
    return draft.fail_at(at, "value",
                         "this ends with " + to_brief(value) +
                             ", which is not the transaction that began on " +
                             draft.line_text(op.call_line),
                         "an :ok repeats every micro-operation, with the results of the reads");
  }
  for (std::size_t i = 0; i < op.micro_ops.size(); ++i) {
    if (read_completed_micro_op(value.items()[i], op.micro_ops[i])) continue;
    return draft.fail_at(at, "value",
                         "micro-operation " + std::to_string(i + 1) + " ends as " +
                             to_brief(value.items()[i]) + ", but began as `" +
                             to_text(op.micro_ops[i], Outcome::unknown) + "` on " +
                             draft.line_text(op.call_line));
  }
  return true;
}

bool read_plain_values(Draft& draft, const std::vector<PlainOp>& plain) {
  for (std::size_t part = 0; part < draft.out.parts.size(); ++part) {
    if (draft.is_open(draft.out.parts[part])) continue;
    if (!PlainValues(draft, plain, part).read()) return false;
  }
  return true;
}

void settle_values(Draft& draft) {
  for (Part& part : draft.out.parts) {
    if (draft.is_open(part)) continue;
    for (Op& op : part.history.operations) {
      if (op.micro_ops.size() == 1) settle_register(op, draft.options.nil_is_unknown);
    }
  }
  draft.normalize();
}

}  // namespace rejoin::sim::history::formats
