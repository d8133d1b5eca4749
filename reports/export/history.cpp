#include "reports/export/history.hpp"

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"
#include "sim/history/formats/draft.hpp"
#include "sim/history/formats/export.hpp"
#include "sim/history/json.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::reports {

namespace exported_history {
namespace {

using sim::history::Datum;
using sim::history::MicroOp;
using sim::history::Op;
using sim::history::Outcome;
namespace formats = sim::history::formats;

bool is_on_key(const Operation& operation) {
  return operation.kind == OperationKind::read || changes_key(operation.kind);
}

// Null for an operation on a key or a setting.
const sim::history::Workload* exported_model(const Operation& operation) {
  return sim::history::Workloads::find(sim::history::workload_of(operation));
}

// The parameters go with the first operation of their model. Nil if there is nothing to write.
Datum take_params(CheckerParams& params, const sim::history::Workload& model) {
  const auto found = params.extract(std::string(model.name));
  return found.empty() || found.mapped().items().empty() ? Datum() : found.mapped();
}

// Keys whose values are counters or sets: a history tells them by what is done to them.
enum class Shape : std::uint8_t { plain, counter, set };

TreeMap<Key, Shape> shapes_of(const std::vector<Operation>& history) {
  TreeMap<Key, Shape> out;
  for (const Operation& operation : history) {
    if (operation.kind == OperationKind::increment) out[operation.key] = Shape::counter;
    if (operation.kind == OperationKind::add || operation.kind == OperationKind::discard) {
      out[operation.key] = Shape::set;
    }
  }
  return out;
}

Shape shape_of(const TreeMap<Key, Shape>& shapes, const Key& key) {
  const auto at = shapes.find(key);
  return at == shapes.end() ? Shape::plain : at->second;
}

// A read of a set or of several siblings returns a list, in the order of the answer.
Op exported_op(const Operation& operation, Shape shape) {
  Op op = sim::history::op_of(operation);
  if (!is_on_key(operation)) return op;
  MicroOp& only = op.micro_ops.front();
  if (operation.direct && operation.kind == OperationKind::read) only.function = "direct-read";
  if (!only.input.is_nil()) only.input = Datum::text(operation.value);
  if (!operation.served_by.is_none()) op.node = operation.served_by;
  if (only.output.is_nil() || (shape != Shape::set && operation.others.empty())) return op;
  std::vector<Datum> items;
  if (shape == Shape::set) {
    for (const auto part : std::views::split(operation.value, std::string_view(", ")))
      items.push_back(Datum::text({part.begin(), part.end()}));
  } else {
    items.push_back(Datum::text(operation.value));
    for (const Value& other : operation.others) items.push_back(Datum::text(other));
  }
  only.output = Datum::list(std::move(items));
  return op;
}

// ---- EDN ---------------------------------------------------------------------------------------

// What terms have no word for.
struct LeftOut {
  std::uint64_t direct_reads = 0;
  std::uint64_t merged = 0;   // on counters and sets
  std::uint64_t deleted = 0;  // on keys that have a delete

  [[nodiscard]] std::string says() const {
    std::string out;
    const auto count = [&out](std::uint64_t number, std::string_view what) {
      if (number != 0) append_item(out, counted_of(number, what));
    };
    count(direct_reads, "read of one node");
    count(merged, "operation on counters and sets");
    count(deleted, "operation on keys that were deleted");
    return out;
  }
};

class EdnWriter {
 public:
  EdnWriter(const RunRecord& record, EdnTerms terms, CheckerParams params)
      : record_(record),
        terms_(terms),
        params_(std::move(params)),
        shapes_(shapes_of(record.history)) {
    for (const Operation& operation : record.history) {
      clients_ = std::max<std::uint64_t>(clients_, operation.id.client.value);
      if (operation.kind == OperationKind::remove) deleted_.insert(operation.key);
    }
  }

  std::string write() {
    for (std::size_t i = 0; i < record_.history.size(); ++i) {
      const Operation& operation = record_.history[i];
      if (exported_model(operation) == nullptr &&
          (!is_on_key(operation) || leaves_out(operation))) {
        continue;
      }
      answer_until(operation.invoked, operation.id.client);
      invoke(i);
    }
    answer_until(kForever, ClientId());
    const MonotonicTime end = std::max(last_, record_.virtual_end);
    for (const auto& [process, open] : open_) line(end, process, "info", open);
    const std::string left_out = left_out_.says();
    if (!left_out.empty()) out_ += "; not here, but in edn-all: " + left_out + "\n";
    return std::move(out_);
  }

 private:
  bool leaves_out(const Operation& operation) {
    if (terms_ == EdnTerms::all) return false;
    std::uint64_t* const count =
        operation.direct                                   ? &left_out_.direct_reads
        : shape_of(shapes_, operation.key) != Shape::plain ? &left_out_.merged
        : terms_ == EdnTerms::transactions && deleted_.contains(operation.key) ? &left_out_.deleted
                                                                               : nullptr;
    if (count != nullptr) ++*count;
    return count != nullptr;
  }

  // Those that returned before `until`, or then to `client`, which goes on.
  void answer_until(MonotonicTime until, ClientId client) {
    TreeSet<std::tuple<MonotonicTime, std::size_t, std::uint64_t>> answers;
    for (const auto& [process, at] : open_) {
      const Operation& operation = record_.history[at];
      if (!operation.returned || *operation.returned > until) continue;
      if (*operation.returned == until && operation.id.client != client) continue;
      answers.emplace(*operation.returned, at, process);
    }
    for (const auto& [time, at, process] : answers) {
      const std::string_view type = formats::jepsen_type(sim::history::op_of(record_.history[at]));
      line(time, process, type, at);
      if (type == "info") retired_.insert(process);  // its answer could not be decoded
      open_.erase(process);
    }
  }

  void invoke(std::size_t at) {
    const Operation& operation = record_.history[at];
    const std::uint64_t client = operation.id.client.value;
    // Who goes on in a new session gave up what is open.
    std::uint64_t process = client == 0 ? 0 : client - 1;
    for (;; process += std::max<std::uint64_t>(clients_, 1)) {
      if (retired_.contains(process)) continue;
      const auto busy = open_.find(process);
      if (busy == open_.end()) break;
      const Operation& open = record_.history[busy->second];
      if (open.returned || open.session == operation.session) continue;
      line(operation.invoked, process, "info", busy->second);
      open_.erase(busy);
      retired_.insert(process);
    }
    open_[process] = at;
    line(operation.invoked, process, "invoke", at);
  }

  void line(MonotonicTime time, std::uint64_t process, std::string_view type, std::size_t at) {
    const Operation& operation = record_.history[at];
    last_ = time;
    out_ += "{:index " + std::to_string(index_++) + ", :time " + std::to_string(ns(time)) +
            ", :process " + std::to_string(process) + ", :type :";
    out_ += type;
    const Shape shape = shape_of(shapes_, operation.key);
    Op op = exported_op(operation, shape);
    if (type == "info") op.outcome = Outcome::unknown;
    if (const auto* const model = exported_model(operation)) {
      out_ += ", " + formats::jepsen_fields(op, *model, type != "invoke");
      if (const Datum params = take_params(params_, *model); !params.is_nil())
        out_ += ", :" + std::string(formats::kParamsField) + " " + to_edn(params);
    } else {
      out_ += ", " + fields_of(op.micro_ops.front(), shape, type == "ok");
      if (type == "info") out_ += ", :error :timeout";
      if (type == "fail") out_ += ", :error :unavailable";
    }
    out_ += "}\n";
  }

  [[nodiscard]] std::string fields_of(const MicroOp& only, Shape shape, bool is_answered) const {
    const bool reads = only.function.ends_with("read");
    Datum value = reads && is_answered ? only.output : only.input;
    if (value.is_collection()) value = Datum::set({value.items().begin(), value.items().end()});
    if (shape == Shape::counter && Datum::number(value.as_text()).is_integer())
      value = Datum::number(value.as_text());
    const std::string key = to_edn(only.key) + " ";
    if (terms_ == EdnTerms::transactions)
      return (reads ? ":f :txn, :value [[:r " : ":f :txn, :value [[:w ") + key + to_edn(value) +
             "]]";
    const bool is_register_write = !reads && terms_ == EdnTerms::registers;
    const bool is_absent = value.is_nil() && (reads ? is_answered : is_register_write);
    return ":f :" + (is_register_write ? "write" : only.function) + ", :value [" + key +
           (is_absent ? ":absent" : to_edn(value)) + "]";
  }

  const RunRecord& record_;
  EdnTerms terms_;
  CheckerParams params_;
  TreeMap<Key, Shape> shapes_;
  TreeSet<Key> deleted_;
  LeftOut left_out_;
  std::uint64_t clients_ = 0;
  std::uint64_t index_ = 0;
  MonotonicTime last_{};
  TreeMap<std::uint64_t, std::size_t> open_;  // by process, in record_.history
  TreeSet<std::uint64_t> retired_;
  std::string out_;
};

// ---- JSON lines --------------------------------------------------------------------------------

// Written as text, because a JSON library would round large numbers.
std::string json_line(const Operation& operation, std::size_t index, Shape shape,
                      CheckerParams& params) {
  const sim::history::Workload* const model = exported_model(operation);
  const Op op = exported_op(operation, shape);
  std::string out;
  const auto put = [&out](std::string_view key, const std::string& json, bool is_known = true) {
    out += (out.empty() ? "{\"" : ",\"") + std::string(key) + "\":" + (is_known ? json : "null");
  };
  const auto text = [](std::string_view value) { return to_json(Datum::text(std::string(value))); };
  put("index", std::to_string(index));
  put("id", text(to_name(operation.id)));
  put("client", std::to_string(op.process));
  put("session", std::to_string(op.session));
  if (model != nullptr && model->has_transactions) {
    put("op", text("txn"));
    put("input", encode_request(op.micro_ops));
    put("output", encode_outputs(op.micro_ops), op.outcome == Outcome::ok);
  } else {
    const MicroOp& only = op.micro_ops.front();
    put("key", to_json(only.key));
    put("op", text(only.function));
    put("input", to_json(only.input));
    put("output", to_json(only.output));
  }
  put("result", text(op.outcome == Outcome::unknown ? "no-answer"
                     : model == nullptr             ? to_name(operation.result)
                     : op.outcome == Outcome::ok    ? "ok"
                                                    : "fail"));
  if (model == nullptr) {
    const auto name = [&text](RequestId id) { return text(to_name(id)); };
    put("observed", '[' + join(operation.observed, ",", name) + ']');
    put("level", op.direct || op.level > kLastConsistency ? "null" : text(to_name(op.level)));
  }
  if (op.is_final) put("final", "true");
  if (model == nullptr || !op.node.is_none())
    put("node", text(to_name(op.node)), !op.node.is_none());
  put("call", std::to_string(ns(op.called)));
  put("return", std::to_string(ns(op.ended)), op.outcome != Outcome::unknown);
  if (model != nullptr) {
    put(formats::kModelField, text(model->name));
    if (const Datum values = take_params(params, *model); !values.is_nil())
      put(formats::kParamsField, to_json(values));
  }
  return out + "}\n";
}

}  // namespace
}  // namespace exported_history

RunRecord with_preloaded_writes(RunRecord record, const Preload& preload) {
  TreeSet<std::uint32_t> used;
  for (const Operation& operation : record.history) {
    const auto index = preload.keys.index_of(operation.key);
    if (index && exported_history::is_on_key(operation)) used.insert(*index);
  }
  std::vector<Operation> writes;
  MonotonicTime at(-2ns * std::ssize(used));
  for (const std::uint32_t index : used) {
    Operation& write = writes.emplace_back();
    write.id = preload_origin(index);
    write.kind = OperationKind::write;
    write.key = preload.keys.at(index);
    write.value = preload.value();
    write.level = Consistency::all;
    write.invoked = at;
    write.returned = at + 1ns;
    write.result = ResultKind::ok;
    at += 2ns;
  }
  record.history.insert(record.history.begin(), writes.begin(), writes.end());
  return record;
}

std::string history_edn(const RunRecord& record, EdnTerms terms, CheckerParams params) {
  return exported_history::EdnWriter(record, terms, std::move(params)).write();
}

std::string history_jsonl(const RunRecord& record, CheckerParams params) {
  using namespace exported_history;
  std::string out;
  const TreeMap<Key, Shape> shapes = shapes_of(record.history);
  for (std::size_t i = 0; i < record.history.size(); ++i) {
    const Operation& operation = record.history[i];
    if (is_on_key(operation) || exported_model(operation) != nullptr)
      out += json_line(operation, i, shape_of(shapes, operation.key), params);
  }
  return out;
}

}  // namespace rejoin::reports
