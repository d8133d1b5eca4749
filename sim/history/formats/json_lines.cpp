#include "sim/history/formats/json_lines.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/numbers.hpp"

namespace rejoin::sim::history::formats {

namespace {

constexpr FieldRules kLineFields = {
    .understood = " client op key input output call return result node session level final ",
    .harmless = " index id observed error ",
    .noun = "key"};

constexpr std::int64_t kNsPerSecond = 1'000'000'000;
constexpr std::int64_t kTimeMax = 9'000'000'000'000'000'000;

// The exponent of a JSON number, limited to a range that no real number leaves.
std::int64_t exponent_of(std::string_view number) {
  constexpr std::int64_t kLimit = 9'999;
  const std::size_t at = number.find_first_of("eE");
  if (at == std::string_view::npos) return 0;
  std::int64_t out = 0;
  for (const char c : number.substr(at + 1)) {
    if (c >= '0') out = std::min(out * 10 + (c - '0'), kLimit);
  }
  return number[at + 1] == '-' ? -out : out;
}

// A JSON number of seconds in whole ns, exactly: a double cannot hold a date in ns.
std::optional<std::int64_t> ns_of_seconds(std::string_view number) {
  const bool is_negative = number.starts_with('-');
  std::string digits(number.substr(0, number.find_first_of("eE")).substr(is_negative ? 1 : 0));
  const std::size_t point = std::min(digits.find('.'), digits.size());
  digits.erase(point, 1);
  const std::int64_t whole = static_cast<std::int64_t>(point) + exponent_of(number) + 9;
  digits.resize(static_cast<std::size_t>(std::max<std::int64_t>(whole, 0)), '0');
  std::int64_t out = 0;
  for (const char c : digits) {
    if (out >= kTimeMax / 10) return std::nullopt;
    out = out * 10 + (c - '0');
  }
  return is_negative ? -out : out;
}

// Null counts as missing.
const Datum* given(const Datum& record, std::string_view name) {
  const Datum* const found = record.find(name);
  return found == nullptr || found->is_nil() ? nullptr : found;
}

// Redis answers these changes with a count, which no checker needs.
bool only_confirms(const Datum& output, const MicroOp& change) {
  const bool counts = is_listed(" increment delete add discard ", change.function);
  return output.is_nil() ||
         with_canonical_numbers(output) == with_canonical_numbers(change.input) ||
         output == Datum::boolean(true) || same_name(output.as_text(), "ok") ||
         (counts && output.is_integer());
}

// A Kafka client may learn offsets and records before its commit times out.
void keep_uncertain(const Op& op, const Datum& output, MicroOp& into) {
  if (op.outcome != Outcome::unknown) return;
  if (into.function == "send" || into.function == "poll") into.output = output;
}

std::string meaningless(const Datum& output, const MicroOp& change) {
  return "the `output` " + to_brief(output) + " of this " + change.function + " has no meaning";
}

}  // namespace

bool JsonLinesReader::fail_at(std::string_view field, std::string what, std::string hint) {
  return draft_.fail_at(at_, field, std::move(what), std::move(hint));
}

bool JsonLinesReader::add(const Datum& record, std::size_t at) {
  constexpr std::int64_t kDoubleExponentMax = 308;
  at_ = at;
  if (!draft_.check_fields(record, at, kLineFields)) return false;
  for (const Datum& value : record.items()) {
    if (value.kind() == Datum::Kind::number && exponent_of(value.as_text()) > kDoubleExponentMax) {
      return draft_.fail(at, "a number in this line is too large", "write it as a string");
    }
  }
  const std::optional<std::size_t> index = draft_.part_of(record, at);
  if (!index) return false;
  Part& part = draft_.out.parts[*index];
  Line& line = lines_.emplace_back(Line{.part = *index, .index = part.history.operations.size()});
  Op& op = part.history.operations.emplace_back();
  op.call_line = op.end_line = draft_.add_event(at);
  if (!read_origin(record, op, line) || !read_outcome(record, op, line)) return false;
  if (!draft_.read_final(record, at, op)) return false;
  const Datum* const name = given(record, "op");
  if (name == nullptr) {
    return fail_at("op", "an operation needs `op`, its type", std::string(kJsonLinesHint));
  }
  return name->as_text() == "txn" ? read_transaction(record, op, part)
                                  : read_single(record, *name, op, part);
}

bool JsonLinesReader::read_origin(const Datum& record, Op& op, Line& line) {
  const Datum* const client = record.find("client");
  if (client == nullptr || (!client->is_text() && !client->is_integer())) {
    return fail_at("client", "an operation needs a `client`", "an integer or a name");
  }
  line.client = to_plain(*client);
  if (const Datum* const session = given(record, "session")) {
    if (!session->is_integer() || !std::in_range<std::uint32_t>(session->as_integer())) {
      return fail_at("session", "`session` must be an integer, 0 or greater");
    }
    op.session = static_cast<std::uint32_t>(session->as_integer());
    has_sessions_ = true;
  }
  if (const Datum* const node = given(record, "node")) op.node = node_from_name(node->as_text());
  if (const Datum* const level = given(record, "level")) {
    const auto found = algo::find(kConsistencyNames, to_plain(*level));
    if (found == kConsistencyNames.end()) {
      return fail_at("level", "unknown level `" + to_plain(*level) + "`",
                     "levels: " + join(kConsistencyNames));
    }
    op.level = static_cast<Consistency>(found - kConsistencyNames.begin());
  }
  return true;
}

bool JsonLinesReader::read_stamp(const Datum& value, std::string_view field, Stamp& out) {
  const std::string name = "`" + std::string(field) + "`";
  if (!value.is_integer() && value.kind() != Datum::Kind::number) {
    return fail_at(field, name + " must be a time, but is `" + to_json(value) + "`",
                   "an integer number of nanoseconds, or seconds with a fraction");
  }
  const std::optional<std::int64_t> time =
      value.is_integer() ? value.as_integer() : ns_of_seconds(value.as_text());
  if (!time || *time > kTimeMax || *time < -kTimeMax / 100) {
    return fail_at(field, "the time in " + name + " is out of range",
                   "integers are nanoseconds, and other numbers are seconds");
  }
  out = {.value = *time, .has_fraction = !value.is_integer()};
  return true;
}

bool JsonLinesReader::read_outcome(const Datum& record, Op& op, Line& line) {
  const Datum* const call = given(record, "call");
  if (call == nullptr) {
    return fail_at("call", "an operation needs `call`, the time at which it began",
                   "an integer number of nanoseconds, or seconds with a fraction");
  }
  if (!read_stamp(*call, "call", line.call)) return false;
  const Datum* const end = given(record, "return");
  if (!read_stamp(end == nullptr ? *call : *end, "return", line.end)) return false;
  op.outcome = end == nullptr ? Outcome::unknown : Outcome::ok;

  const Datum* const result = given(record, "result");
  const std::string name = result == nullptr ? "" : to_plain(*result);
  if (name == "fail" || name == "unavailable" || name == "no-answer") {
    op.outcome = name == "no-answer" ? Outcome::unknown : Outcome::failed;
    return true;
  }
  if (result != nullptr && name != "ok" && name != "value" && name != "not-found") {
    return fail_at("result", "unknown result `" + name + "`",
                   "results: ok, value, not-found, fail, unavailable, no-answer");
  }
  if (record.find("return") == nullptr) {
    return draft_.fail(at_, "this operation has no `return`",
                       "the time of the response, or null if there was none");
  }
  if (result != nullptr && end == nullptr) {
    return fail_at("return", "the result is `" + name + "`, but `return` is null");
  }
  const Datum* const error = given(record, "error");
  const bool has_error =
      error != nullptr && *error != Datum::text("") && *error != Datum::boolean(false);
  if (has_error && result == nullptr && end != nullptr) {
    return fail_at("error", "this operation has an `error`, but no `result`",
                   "`fail` if it had no effect, `no-answer` if it may have had one, or `ok`");
  }
  return true;
}

// The input and output have the form of transport.hpp.
bool JsonLinesReader::read_transaction(const Datum& record, Op& op, Part& part) {
  const std::string hint = R"("input":[["append",1,5],["read",1,null]],"output":[null,[5]])";
  part.has_txn = true;
  if (given(record, "key") != nullptr) {
    return fail_at("key", "a transaction cannot have a `key`", hint);
  }
  const Datum* const input = given(record, "input");
  if (input == nullptr || !input->is_collection()) {
    return fail_at("input", "the `input` of a txn must be a list of micro-operations", hint);
  }
  bool has_outputs = false;
  op.micro_ops.reserve(input->items().size());
  for (const Datum& item : input->items()) {
    const std::span<const Datum> parts = item.items();
    if (!item.is_collection() || parts.size() != 3) {
      return fail_at("input", "a micro-operation must be [function, key, input]", hint);
    }
    MicroOp& each = op.micro_ops.emplace_back(MicroOp{"", parts[1], parts[2]});
    if (!draft_.read_function(parts[0], at_, "input", each, part)) return false;
    if (each.function == "read" && !each.input.is_nil()) {
      return fail_at("input", "a read has no input: its result belongs in `output`", hint);
    }
    has_outputs = has_outputs || gives_output(each.function);
  }
  const Datum* const output = given(record, "output");
  if (output != nullptr && output->items().size() == op.micro_ops.size()) {
    for (std::size_t i = 0; i < op.micro_ops.size(); ++i) {
      keep_uncertain(op, output->items()[i], op.micro_ops[i]);
    }
  }
  if (op.outcome != Outcome::ok || (output == nullptr && !has_outputs)) return true;
  if (output == nullptr || !output->is_collection() ||
      output->items().size() != op.micro_ops.size()) {
    return fail_at("output", "`output` must have one item for each micro-operation", hint);
  }
  for (std::size_t i = 0; i < op.micro_ops.size(); ++i) {
    MicroOp& each = op.micro_ops[i];
    each.output = output->items()[i];
    const bool is_change = each.function == "append" || each.function == "write";
    if (part.model == nullptr && is_change && !only_confirms(each.output, each)) {
      return fail_at("output", meaningless(each.output, each), hint);
    }
  }
  return true;
}

bool JsonLinesReader::read_single(const Datum& record, const Datum& name, Op& op, Part& part) {
  op.direct = name.as_text() == "direct-read";
  if (op.direct && op.node.is_none()) {
    return fail_at("node", "a direct read needs the `node` that answered it",
                   "node-1, node-2, ...");
  }
  MicroOp& only = op.micro_ops.emplace_back();
  if (!draft_.read_function(op.direct ? Datum::text("read") : name, at_, "op", only, part)) {
    return false;
  }
  if (const Datum* const key = given(record, "key")) only.key = *key;
  const Datum* const output = given(record, "output");
  if (draft_.is_open(part)) {
    if (const Datum* const input = given(record, "input")) only.input = *input;
    if (output != nullptr && op.outcome == Outcome::ok) only.output = *output;
    return true;
  }
  const Workload* const model = draft_.model_of(part);
  if (only.function == "add" && model != nullptr && model->find_function("increment") != nullptr) {
    only.function = "increment";
  }
  if (part.model == nullptr && !is_about_logs(only.function)) {
    std::uint64_t& first = only.key.is_nil() ? first_keyless_ : first_keyed_;
    if (first == 0) first = op.call_line;
  }
  const Datum* const input = record.find("input");
  if (takes_input(only.function) && !is_about_locks(only.function) && input == nullptr) {
    return draft_.fail(at_, "this " + only.function + " has no `input`");
  }
  if (input != nullptr && (takes_input(only.function) || only.function == "poll")) {
    only.input = *input;
  }
  if (only.function == "cas" && !is_pair(only.input)) {
    return fail_at("input", "the `input` of a cas must be [old, new]");
  }
  if (output != nullptr) keep_uncertain(op, *output, only);
  return op.outcome != Outcome::ok || read_output(record, op, part);
}

bool JsonLinesReader::read_output(const Datum& record, Op& op, const Part& part) {
  MicroOp& only = op.micro_ops.front();
  const Datum* const output = record.find("output");
  const Datum* const result = record.find("result");
  const bool is_not_found = result != nullptr && result->as_text() == "not-found";
  if (gives_output(only.function)) {
    if (output == nullptr) {
      return draft_.fail(at_, "this " + only.function + " returned, but has no `output`",
                         "the value that it returned, or null if it found nothing");
    }
    if (is_not_found && !output->is_nil()) {
      return fail_at("output", "the result is `not-found`, but there is an `output`");
    }
    only.output = *output;
    if (draft_.options.nil_is_unknown && only.function == "read" && output->is_nil() &&
        !is_not_found) {
      op.outcome = Outcome::unknown;
    }
    return true;
  }
  const bool may_decline =
      only.function == "cas" || only.function == "transfer" || part.likely == "lock" ||
      (draft_.model_of(part) != nullptr && draft_.model_of(part)->name == "lock");
  if (may_decline && is_not_found) only.output = Datum::boolean(false);
  if (output == nullptr || output->is_nil()) return true;
  const bool is_token = only.function == "acquire" && output->is_integer();
  if (part.model != nullptr || is_token ||
      (may_decline && output->kind() == Datum::Kind::boolean)) {
    only.output = *output;
    return true;
  }
  return only_confirms(*output, only) ||
         fail_at("output", meaningless(*output, only),
                 only.function == "cas" ? "true if it swapped, false if it found another value"
                                        : R"(leave it out; "result":"fail" means no effect)");
}

// JavaScript and Go print 2.0 as 2. So next to fractions, a whole number that is not much larger
// is seconds too. As nanoseconds, it would order nothing correctly.
bool JsonLinesReader::settle_times() {
  constexpr std::int64_t kSlackSeconds = 3'600;
  std::optional<std::int64_t> latest;  // of the times with a fraction
  for (const Line& line : lines_) {
    for (const Stamp& stamp : {line.call, line.end}) {
      if (stamp.has_fraction) latest = std::max(latest.value_or(stamp.value), stamp.value);
    }
  }
  bool has_whole_seconds = false;
  for (Line& line : lines_) {
    Op& op = op_at(line);
    at_ = draft_.offset_of(op.call_line);
    const auto text_of = [](const Stamp& stamp) {
      return stamp.has_fraction ? to_seconds_text(MonotonicTime(Duration(stamp.value)))
                                : std::to_string(stamp.value);
    };
    const Line written = line;
    for (Stamp* const stamp : {&line.call, &line.end}) {
      if (!latest || stamp->has_fraction || stamp->value == 0) continue;
      if (stamp->value < -kSlackSeconds || stamp->value > *latest / kNsPerSecond + kSlackSeconds) {
        return fail_at(stamp == &line.call ? "call" : "return",
                       "this file mixes time units: " + text_of(*stamp) +
                           " is nanoseconds, but other times are seconds with a fraction",
                       "use one unit for the whole file");
      }
      stamp->value *= kNsPerSecond;
      has_whole_seconds = true;
    }
    if (line.end.value < line.call.value) {
      return fail_at("return", "time runs backwards: the operation returned at " +
                                   text_of(written.end) + ", but was called at " +
                                   text_of(written.call));
    }
    op.called = MonotonicTime(Duration(line.call.value));
    op.ended = MonotonicTime(Duration(line.end.value));
  }
  if (has_whole_seconds) {
    draft_.out.notes.emplace_back("some times have a fraction, so all were read as seconds");
  }
  return true;
}

// `7` and `client-7` are 7. Other names get the numbers that are left.
void JsonLinesReader::number_clients() {
  TreeMap<std::string, std::uint32_t> numbers;
  TreeSet<std::uint32_t> taken;
  for (const Line& line : lines_) {
    std::string_view digits = line.client;
    if (digits.starts_with("client-")) digits.remove_prefix(7);
    const Datum number = Datum::number(digits);
    const std::int64_t value = number.as_integer();
    if (!number.is_integer() || value < 0 || !std::in_range<std::int32_t>(value)) continue;
    numbers.emplace(line.client, static_cast<std::uint32_t>(value));
    taken.insert(static_cast<std::uint32_t>(value));
  }
  std::uint32_t next = 1;
  for (const Line& line : lines_) {
    const auto [entry, is_new] = numbers.try_emplace(line.client, 0);
    if (is_new) {
      while (!taken.insert(next).second) ++next;
      entry->second = next;
      for (Part& part : draft_.out.parts) part.history.names.emplace(next, line.client);
    }
    op_at(line).process = entry->second;
  }
}

// Files are written as the answers come, or client by client.
void JsonLinesReader::put_in_order(History& history) const {
  constexpr Duration kCalendar(100'000'000'000'000'000);
  std::vector<Op>& all = history.operations;
  const auto end_of = [](const Op& op) {
    return op.outcome == Outcome::unknown ? kForever : op.ended;
  };
  std::vector<std::size_t> order(all.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  algo::stable_sort(order, [&](std::size_t a, std::size_t b) {
    return std::pair(all[a].called, end_of(all[a])) < std::pair(all[b].called, end_of(all[b]));
  });
  std::vector<Op> sorted;
  sorted.reserve(all.size());
  std::vector<std::int64_t> times;
  for (const std::size_t i : order) {
    const Op& op = sorted.emplace_back(std::move(all[i]));
    times.push_back(op.called.time_since_epoch().count());
    times.push_back(op.ended.time_since_epoch().count());
  }
  all = std::move(sorted);
  algo::stable_sort(times);
  times.erase(std::unique(times.begin(), times.end()), times.end());
  const auto moment_of = [&times](MonotonicTime time) {
    const auto found =
        std::lower_bound(times.begin(), times.end(), time.time_since_epoch().count());
    return static_cast<std::uint64_t>(found - times.begin()) + 1;
  };
  // Dates are displayed as the time since the first call.
  const Duration first = all.front().called.time_since_epoch();
  const Duration shift = first > kCalendar ? first : Duration();
  TreeMap<std::uint32_t, std::uint32_t> sessions;
  for (Op& op : all) {
    op.call = moment_of(op.called);
    op.end = moment_of(op.ended);
    op.called -= shift;
    op.ended -= shift;
    if (has_sessions_) continue;
    std::uint32_t& session = sessions[op.process];
    op.session = session;
    if (op.outcome == Outcome::unknown) ++session;
  }
}

bool JsonLinesReader::finish() {
  if (first_keyed_ != 0 && first_keyless_ != 0) {
    return draft_.fail(
        draft_.offset_of(first_keyless_),
        "this operation has no `key`, but the one on " + draft_.line_text(first_keyed_) + " has",
        "leave `key` out only if there is one key");
  }
  if (!settle_times()) return false;
  number_clients();
  for (Part& part : draft_.out.parts) {
    part.history.who = "client";
    put_in_order(part.history);
  }
  draft_.normalize();
  return true;
}

}  // namespace rejoin::sim::history::formats
