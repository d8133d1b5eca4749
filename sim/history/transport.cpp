#include "sim/history/transport.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/excerpt.hpp"
#include "sim/history/json.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history {

namespace {

constexpr std::string_view kFinalSuffix = " (final)";

// A read or change of one key.
MicroOp micro_op_of(const Operation& operation) {
  MicroOp out{.function = std::string(rejoin::to_name(operation.kind)),
              .key = Datum::text(operation.key)};
  if (operation.kind == OperationKind::increment) {
    out.input = Datum::number(operation.value);
  } else if (operation.kind != OperationKind::read) {
    if (operation.kind != OperationKind::remove) out.input = Datum::text(operation.value);
  } else if (operation.result == ResultKind::value) {
    std::vector<Datum> siblings = {Datum::text(operation.value)};
    for (const Value& other : operation.others) siblings.push_back(Datum::text(other));
    out.output = siblings.size() == 1 ? siblings.front() : Datum::set(std::move(siblings));
  }
  return out;
}

}  // namespace

std::string request_key(std::string_view workload, bool is_final) {
  return std::string(workload) + std::string(is_final ? kFinalSuffix : "");
}

std::string_view workload_of(const Operation& operation) {
  if (operation.kind != OperationKind::transaction) return {};
  return std::string_view(operation.key).substr(0, operation.key.find(kFinalSuffix));
}

bool changes_state(const Operation& operation) {
  const Workload* const workload = operation.kind == OperationKind::transaction
                                       ? Workloads::find(workload_of(operation))
                                       : nullptr;
  if (workload == nullptr) return changes_key(operation.kind);
  return algo::any_of(op_of(operation).micro_ops, [workload](const MicroOp& each) {
    const Function* const function = workload->find_function(each.function);
    return function != nullptr && function->changes;
  });
}

std::string encode_request(const std::vector<MicroOp>& micro_ops) {
  std::vector<Datum> items;
  items.reserve(micro_ops.size());
  for (const MicroOp& each : micro_ops) {
    items.push_back(Datum::list({Datum::text(each.function), each.key, each.input}));
  }
  return to_json(Datum::list(std::move(items)));
}

std::string encode_outputs(const std::vector<MicroOp>& micro_ops) {
  std::vector<Datum> items;
  items.reserve(micro_ops.size());
  for (const MicroOp& each : micro_ops) items.push_back(each.output);
  return to_json(Datum::list(std::move(items)));
}

tl::expected<std::vector<MicroOp>, std::string> decode_request(std::string_view json) {
  const auto parsed = parse_json(json);
  if (!parsed) return tl::unexpected(parsed.error().what);
  if (!parsed->is_collection()) return tl::unexpected(std::string("a transaction is an array"));
  std::vector<MicroOp> out;
  for (const Datum& item : parsed->items()) {
    const std::span<const Datum> parts = item.items();
    if (!item.is_collection() || parts.size() != 3 || !parts[0].is_text()) {
      return tl::unexpected(std::string("a micro-operation is [function, key, input]"));
    }
    out.push_back(
        {.function = std::string(parts[0].as_text()), .key = parts[1], .input = parts[2]});
  }
  return out;
}

tl::expected<void, std::string> decode_outputs(std::string_view json,
                                               std::vector<MicroOp>& micro_ops) {
  if (json.empty()) return {};
  const auto parsed = parse_json(json);
  if (!parsed || !parsed->is_collection() || parsed->items().size() != micro_ops.size()) {
    return tl::unexpected("the answer " + excerpt(json, "`") +
                          " is not a JSON array with one output for each micro-operation" +
                          (parsed ? "" : " (" + parsed.error().what + ")"));
  }
  for (std::size_t i = 0; i < micro_ops.size(); ++i) micro_ops[i].output = parsed->items()[i];
  return {};
}

Op op_of(const Operation& operation, std::string* problem) {
  Op out{.outcome = operation.result == ResultKind::none          ? Outcome::unknown
                    : operation.result == ResultKind::unavailable ? Outcome::failed
                                                                  : Outcome::ok,
         .direct = operation.direct,
         .level = operation.level,
         .process = operation.id.client.value,
         .session = operation.session,
         .node = operation.via.is_none() ? operation.served_by : operation.via,
         .called = operation.invoked,
         .ended = operation.returned.value_or(operation.invoked),
         .call_line = operation.id.n,
         .end_line = operation.id.n};
  if (operation.kind != OperationKind::transaction) {
    out.micro_ops = {micro_op_of(operation)};
    return out;
  }
  auto micro_ops = decode_request(operation.value);
  CHECK_THAT(micro_ops.has_value());  // a generator made it
  out.micro_ops = *std::move(micro_ops);
  out.is_final = operation.key.ends_with(kFinalSuffix);
  if (out.outcome != Outcome::ok || operation.others.empty()) return out;
  if (auto decoded = decode_outputs(operation.others.front(), out.micro_ops); !decoded) {
    out.outcome = Outcome::unknown;
    if (problem != nullptr) *problem = std::move(decoded.error());
  }
  return out;
}

}  // namespace rejoin::sim::history
