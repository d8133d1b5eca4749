#include "sim/servers/host/maelstrom/rpc.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "sim/history/json.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::sim::real::maelstrom {

namespace rpc {
namespace {

using history::Datum;
using history::MicroOp;

constexpr std::pair<std::string_view, std::string_view> kModels[] = {
    {"broadcast", "set"},
    {"echo", "echo"},
    {"g-counter", "counter"},
    {"g-set", "set"},
    {"kafka", "kafka"},
    {"lin-kv", "cas-register"},
    {"pn-counter", "counter"},
    {"txn-list-append", "list-append"},
    {"txn-rw-register", "rw-register"},
    {"unique-ids", "unique-ids"}};

enum class Shape : std::uint8_t { any, integer, list, offsets, records, transaction };

struct Form {
  std::string_view workload;
  std::string_view function;  // empty: a whole transaction
  std::string_view type;
  std::string_view input{};   // the field of the request, if it has one
  std::string_view output{};  // the field of the reply, if it has one
  Shape shape = Shape::any;   // of the output
};

constexpr Form kForms[] = {
    {"broadcast", "add", "broadcast", "message"},
    {"broadcast", "read", "read", "", "messages", Shape::list},
    {"echo", "echo", "echo", "echo", "echo"},
    {"g-counter", "increment", "add", "delta"},
    {"g-counter", "read", "read", "", "value", Shape::integer},
    {"g-set", "add", "add", "element"},
    {"g-set", "read", "read", "", "value", Shape::list},
    {"kafka", "send", "send", "msg", "offset", Shape::integer},
    {"kafka", "poll", "poll", "offsets", "msgs", Shape::records},
    {"kafka", "commit", "commit_offsets", "offsets"},
    {"kafka", "list-committed", "list_committed_offsets", "keys", "offsets", Shape::offsets},
    {"lin-kv", "read", "read", "", "value"},
    {"lin-kv", "write", "write", "value"},
    {"lin-kv", "cas", "cas"},
    {"pn-counter", "increment", "add", "delta"},
    {"pn-counter", "read", "read", "", "value", Shape::integer},
    {"txn-list-append", "", "txn", "txn", "txn", Shape::transaction},
    {"txn-rw-register", "", "txn", "txn", "txn", Shape::transaction},
    {"unique-ids", "generate", "generate", "", "id"}};

const Form* form_of(std::string_view workload, const std::vector<MicroOp>& micro_ops) {
  for (const Form& form : kForms) {
    if (form.workload != workload || micro_ops.empty()) continue;
    if (form.function.empty()) return &form;
    if (micro_ops.size() == 1 && form.function == micro_ops.front().function) return &form;
  }
  return nullptr;
}

Datum text(std::string_view value) {
  return Datum::text(std::string(value));
}

Datum encode_micro_op(const MicroOp& micro_op) {
  const std::string& function = micro_op.function;
  return Datum::list({text(function == "append" ? function : function.substr(0, 1)), micro_op.key,
                      micro_op.input});
}

// Maelstrom's schemas accept null for a list, which is how Go writes an empty slice.
bool is_list(const Datum& value) {
  return value.is_nil() || value.is_collection();
}

bool is_record(const Datum& value) {
  return value.is_collection() && value.items().size() == 2 && value.items()[0].is_integer();
}

// Empty if the value has the shape, and otherwise a description of the shape.
std::string_view expected_shape(Shape shape, const Datum& value) {
  if (shape == Shape::integer && !value.is_integer()) return "an integer";
  if ((shape == Shape::list || shape == Shape::transaction) && !is_list(value)) return "a list";
  if (shape != Shape::offsets && shape != Shape::records) return {};
  bool fits = value.is_map();
  for (std::size_t i = 1; fits && i < value.items().size(); i += 2) {
    const Datum& item = value.items()[i];
    fits = shape == Shape::offsets ? item.is_integer()
                                   : is_list(item) && algo::all_of(item.items(), is_record);
  }
  if (fits) return {};
  return shape == Shape::offsets ? "a map from keys to integers"
                                 : "a map from keys to lists of [offset, message]";
}

// A clause if the body does not fit. The schemas are closed: they reject other fields.
std::string schema_problem(const Form& form, const Datum& body) {
  const std::string type = std::string(form.type) + "_ok";
  const Datum* const stated = body.find("type");
  if (stated == nullptr || stated->as_text() != type) return "its `type` must be `" + type + "`";
  for (std::size_t i = 0; i < body.items().size(); i += 2) {
    const std::string_view field = body.items()[i].as_text();
    if (field == "msg_id" || field == "in_reply_to") {
      if (!body.items()[i + 1].is_integer()) return '`' + std::string(field) + "` is no integer";
    } else if (field != "type" && (field != form.output || field.empty())) {
      return '`' + type + "` must not have the field `" + std::string(field) + '`';
    }
  }
  if (form.output.empty()) return {};
  const Datum* const output = body.find(form.output);
  const std::string field = '`' + std::string(form.output) + '`';
  if (output == nullptr) return '`' + type + "` needs the field " + field;
  const std::string_view expected = expected_shape(form.shape, *output);
  return expected.empty() ? "" : field + " must be " + std::string(expected);
}

// Fills in the values that were read. A clause if `done` is not the transaction of the request.
std::string complete_transaction(const Datum& done, bool reads_lists,
                                 std::vector<MicroOp>& micro_ops) {
  if (done.items().size() != micro_ops.size()) {
    return "`txn` must repeat the " + std::to_string(micro_ops.size()) +
           " micro-operations of the request";
  }
  for (std::size_t i = 0; i < micro_ops.size(); ++i) {
    const Datum asked = encode_micro_op(micro_ops[i]);
    const Datum& got = done.items()[i];
    const bool is_read = micro_ops[i].function == "read";
    const std::string which = "micro-operation " + std::to_string(i + 1);
    if (!got.is_collection() || got.items().size() != 3 ||
        !std::ranges::equal(asked.items().first(is_read ? 2 : 3),
                            got.items().first(is_read ? 2 : 3))) {
      return which + " must repeat " + history::to_json(asked);
    }
    if (!is_read) continue;
    micro_ops[i].output = got.items()[2];
    if (reads_lists && !is_list(got.items()[2])) return which + " must read a list or null";
  }
  return {};
}

Datum without_null_lists(Shape shape, const Datum& output) {
  if (shape == Shape::list && output.is_nil()) return Datum::list({});
  if (shape != Shape::records) return output;
  std::vector<Datum> entries;
  for (const Datum& each : output.items()) entries.push_back(without_null_lists(Shape::list, each));
  return Datum::map(std::move(entries));
}

std::string invalid_reply(const Form& form, const std::string& problem, const Datum& body) {
  return "its reply to `" + std::string(form.type) +
         "` does not fit Maelstrom's schema: " + problem + '\n' + history::to_json(body);
}

bool has_no_effect(const MicroOp& micro_op) {
  const std::string& name = micro_op.function;
  return name == "read" || name == "poll" || name == "list-committed" || name == "echo" ||
         name == "generate";
}

Reply decode_error(const Form& form, const std::vector<MicroOp>& micro_ops, const Datum& body) {
  constexpr std::int64_t kKeyDoesNotExist = 20;
  const Datum* const stated = body.find("code");
  const std::int64_t code = stated != nullptr && stated->is_integer() ? stated->as_integer() : 0;
  // Maelstrom discards this read. It is the only way to report an empty register, and it is stale
  // if a write came before it.
  if (code == kKeyDoesNotExist && form.workload == "lin-kv" && form.function == "read") {
    return {.answer = SystemAnswer{.result = ResultKind::ok}};
  }
  if (!is_definite(code) && !algo::all_of(micro_ops, has_no_effect)) return {};
  return {.answer = SystemAnswer{.result = ResultKind::unavailable}};
}

}  // namespace
}  // namespace rpc

std::vector<std::string_view> workload_names() {
  std::vector<std::string_view> out;
  for (const auto& [name, model] : rpc::kModels) out.push_back(name);
  return out;
}

std::string_view model_of(std::string_view workload) {
  for (const auto& [name, model] : rpc::kModels) {
    if (name == workload) return model;
  }
  return {};
}

bool is_definite(std::int64_t code) {
  constexpr std::int64_t kDefinite[] = {1, 10, 11, 12, 14, 20, 21, 22, 30};
  return algo::count(kDefinite, code) != 0;
}

std::optional<history::Datum> encode_rpc(std::string_view workload,
                                         const std::vector<history::MicroOp>& micro_ops,
                                         std::int64_t msg_id) {
  using history::Datum;
  const rpc::Form* const form = rpc::form_of(workload, micro_ops);
  if (form == nullptr) return std::nullopt;
  std::vector<Datum> body;
  const auto add = [&body](std::string_view field, const Datum& value) {
    body.push_back(rpc::text(field));
    body.push_back(value);
  };
  add("type", rpc::text(form->type));
  add("msg_id", Datum::integer(msg_id));
  if (form->shape == rpc::Shape::transaction) {
    std::vector<Datum> items;
    items.reserve(micro_ops.size());
    for (const history::MicroOp& each : micro_ops) items.push_back(rpc::encode_micro_op(each));
    add(form->input, Datum::list(std::move(items)));
    return Datum::map(std::move(body));
  }
  const history::MicroOp& only = micro_ops.front();
  if (workload == "lin-kv" || form->function == "send") add("key", only.key);
  if (!form->input.empty()) add(form->input, only.input);
  if (form->function == "cas") {
    add("from", only.input.items()[0]);
    add("to", only.input.items()[1]);
  }
  return Datum::map(std::move(body));
}

Reply decode_rpc(std::string_view workload, std::vector<history::MicroOp> micro_ops,
                 const history::Datum& body) {
  const rpc::Form& form = *rpc::form_of(workload, micro_ops);
  const history::Datum* const type = body.find("type");
  if (type != nullptr && type->as_text() == "error") {
    return rpc::decode_error(form, micro_ops, body);
  }
  std::string problem = rpc::schema_problem(form, body);
  if (problem.empty() && form.shape == rpc::Shape::transaction) {
    problem = rpc::complete_transaction(*body.find(form.output), workload == "txn-list-append",
                                        micro_ops);
  } else if (problem.empty() && !form.output.empty()) {
    micro_ops.front().output = rpc::without_null_lists(form.shape, *body.find(form.output));
  }
  if (!problem.empty())
    return {.wrong = rpc::invalid_reply(form, problem, body),
            .fields = {{"request", std::string(form.type)}}};
  return {.answer =
              SystemAnswer{.result = ResultKind::ok, .value = history::encode_outputs(micro_ops)}};
}

std::pair<std::string, std::string> fields_of_rpc(std::string_view workload,
                                                  const std::vector<history::MicroOp>& micro_ops) {
  const rpc::Form& form = *rpc::form_of(workload, micro_ops);
  return {std::string(form.type), std::string(form.output)};
}

std::string problem_of_topology_reply(const history::Datum& body) {
  const rpc::Form form = {"broadcast", "", "topology"};
  const std::string problem = rpc::schema_problem(form, body);
  return problem.empty() ? "" : rpc::invalid_reply(form, problem, body);
}

}  // namespace rejoin::sim::real::maelstrom
