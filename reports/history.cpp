#include "reports/history.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "model/text/utf8.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"
#include "sim/history/formats/draft.hpp"
#include "sim/history/formats/export.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::reports {

namespace {

// `write`, `direct-read`, `increment`, ...; none for what is no operation on a key.
std::optional<std::string> function_of(const Operation& operation) {
  switch (operation.kind) {
    case OperationKind::write:
      return "write";
    case OperationKind::remove:
      return "delete";
    case OperationKind::read:
      return operation.direct ? "direct-read" : "read";
    case OperationKind::increment:
    case OperationKind::add:
    case OperationKind::discard:
      return std::string(to_name(operation.kind));
    case OperationKind::transaction:
    case OperationKind::configure:
      return std::nullopt;
  }
  return std::nullopt;
}

// Null for an operation on a key or a setting.
const sim::history::Workload* exported_model(const Operation& operation) {
  return sim::history::Workloads::find(sim::history::workload_of(operation));
}

// The parameters go with the first operation of their model. Nil if there is nothing to write.
sim::history::Datum take_params(CheckerParams& params, const sim::history::Workload& model) {
  const auto found = params.extract(std::string(model.name));
  return found.empty() || found.mapped().items().empty() ? sim::history::Datum() : found.mapped();
}

bool is_input(OperationKind kind) {
  return kind == OperationKind::write || kind == OperationKind::increment ||
         kind == OperationKind::add || kind == OperationKind::discard;
}

// Keys whose values are counters or sets: a history tells them by what is done to them.
enum class Shape : std::uint8_t { plain, counter, set };

std::map<Key, Shape> shapes_of(const std::vector<Operation>& history) {
  std::map<Key, Shape> out;
  for (const Operation& operation : history) {
    if (operation.kind == OperationKind::increment) out[operation.key] = Shape::counter;
    if (operation.kind == OperationKind::add || operation.kind == OperationKind::discard) {
      out[operation.key] = Shape::set;
    }
  }
  return out;
}

Shape shape_of(const std::map<Key, Shape>& shapes, const Key& key) {
  const auto at = shapes.find(key);
  return at == shapes.end() ? Shape::plain : at->second;
}

bool is_whole_number(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Of the text of a set: its elements are joined by a comma and a space.
std::vector<std::string> elements_of(const std::string& text) {
  std::vector<std::string> out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find(", ", at), text.size());
    out.push_back(text.substr(at, end - at));
    at = end + 2;
  }
  return out;
}

// ---- EDN ---------------------------------------------------------------------------------------

std::string edn_text(const std::string& text) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string out = "\"";
  for (const char c : as_utf8(text, "\uFFFD")) {  // EDN is UTF-8, and has no escape for a byte
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (c == '\n') {
      out += "\\n";
    } else if (c == '\t') {
      out += "\\t";
    } else if (c == '\r') {
      out += "\\r";
    } else if (byte < 0x20) {
      out += "\\u00";
      out += kDigits[byte >> 4U];
      out += kDigits[byte & 0xfU];
    } else {
      out += c;
    }
  }
  return out + "\"";
}

std::string edn_set(const std::vector<std::string>& texts) {
  std::string out = "#{";
  for (const std::string& text : texts) out += (out.size() > 2 ? " " : "") + edn_text(text);
  return out + "}";
}

// What terms have no word for.
struct LeftOut {
  std::uint64_t direct_reads = 0;
  std::uint64_t merged = 0;   // on counters and sets
  std::uint64_t deleted = 0;  // on keys that have a delete

  [[nodiscard]] std::string says() const {
    std::string out;
    const auto count = [&out](std::uint64_t number, std::string_view what) {
      if (number != 0) out += (out.empty() ? "" : ", ") + counted_of(number, what);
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
          (!function_of(operation) || leaves_out(operation))) {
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
    std::vector<std::pair<MonotonicTime, std::size_t>> answers;
    for (const auto& [process, at] : open_) {
      const Operation& operation = record_.history[at];
      if (!operation.returned || *operation.returned > until) continue;
      if (*operation.returned == until && operation.id.client != client) continue;
      answers.emplace_back(*operation.returned, at);
    }
    std::stable_sort(answers.begin(), answers.end());
    for (const auto& [time, at] : answers) {
      const std::uint64_t process = processes_.at(at);
      const bool refused = record_.history[at].result == ResultKind::unavailable;
      std::string_view type = refused ? "fail" : "ok";
      if (exported_model(record_.history[at]) != nullptr) {
        type = sim::history::formats::jepsen_type(sim::history::op_of(record_.history[at]));
      }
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
    processes_[at] = process;
    line(operation.invoked, process, "invoke", at);
  }

  void line(MonotonicTime time, std::uint64_t process, std::string_view type, std::size_t at) {
    const Operation& operation = record_.history[at];
    last_ = time;
    out_ += "{:index " + std::to_string(index_++) + ", :time " + std::to_string(ns(time)) +
            ", :process " + std::to_string(process) + ", :type :";
    out_ += type;
    if (const auto* const model = exported_model(operation)) {
      sim::history::Op op = sim::history::op_of(operation);
      if (type == "info") op.outcome = sim::history::Outcome::unknown;
      out_ += ", " + sim::history::formats::jepsen_fields(op, *model, type != "invoke");
      if (const auto params = take_params(params_, *model); !params.is_nil()) {
        out_ += ", :" + std::string(sim::history::formats::kParamsField) + " " + to_edn(params);
      }
      out_ += "}\n";
      return;
    }
    const std::string key = edn_text(operation.key);
    const std::string value = value_of(operation, type == "ok");
    const bool reads = operation.kind == OperationKind::read;
    switch (terms_) {
      case EdnTerms::registers:
        out_ += std::string(reads ? ", :f :read" : ", :f :write") + ", :value [" + key + " " +
                value + "]";
        break;
      case EdnTerms::transactions:
        out_ += std::string(", :f :txn, :value [[") + (reads ? ":r " : ":w ") + key + " " + value +
                "]]";
        break;
      case EdnTerms::all:
        out_ += ", :f :" + *function_of(operation) + ", :value [" + key + " " + value + "]";
        break;
    }
    if (type == "info") out_ += ", :error :timeout";
    if (type == "fail") out_ += ", :error :unavailable";
    out_ += "}\n";
  }

  // What is written, or was read if it is `answered`.
  [[nodiscard]] std::string value_of(const Operation& operation, bool answered) const {
    if (operation.kind == OperationKind::remove) {
      return terms_ == EdnTerms::registers ? ":absent" : "nil";
    }
    if (operation.kind == OperationKind::read) {
      if (!answered) return "nil";
      if (operation.result == ResultKind::not_found) {
        return terms_ == EdnTerms::transactions ? "nil" : ":absent";
      }
    }
    const Shape shape = shape_of(shapes_, operation.key);
    if (shape == Shape::counter && is_whole_number(operation.value)) return operation.value;
    if (operation.kind != OperationKind::read) return edn_text(operation.value);
    if (shape == Shape::set) return edn_set(elements_of(operation.value));
    if (operation.others.empty()) return edn_text(operation.value);
    std::vector<std::string> siblings = {operation.value};
    siblings.insert(siblings.end(), operation.others.begin(), operation.others.end());
    return edn_set(siblings);
  }

  const RunRecord& record_;
  EdnTerms terms_;
  CheckerParams params_;
  std::map<Key, Shape> shapes_;
  std::set<Key> deleted_;
  LeftOut left_out_;
  std::uint64_t clients_ = 0;
  std::uint64_t index_ = 0;
  MonotonicTime last_{};
  std::map<std::uint64_t, std::size_t> open_;       // by process, in record_.history
  std::map<std::size_t, std::uint64_t> processes_;  // by operation
  std::set<std::uint64_t> retired_;
  std::string out_;
};

// ---- JSON lines --------------------------------------------------------------------------------

using Json = nlohmann::ordered_json;

Json json_output(const Operation& operation, Shape shape) {
  if (shape == Shape::set) return elements_of(operation.value);
  if (operation.others.empty()) return operation.value;
  Json siblings = Json::array({operation.value});
  for (const Value& other : operation.others) siblings.push_back(other);
  return siblings;
}

std::string json_line(const Operation& operation, std::size_t index, Shape shape) {
  Json observed = Json::array();
  for (const RequestId id : operation.observed) observed.push_back(to_name(id));
  const NodeId node = operation.served_by.is_none() ? operation.via : operation.served_by;
  const bool found = operation.result == ResultKind::value;
  const Json line = {
      {"index", index},
      {"id", to_name(operation.id)},
      {"client", operation.id.client.value},
      {"session", operation.session},
      {"key", operation.key},
      {"op", *function_of(operation)},
      {"input", is_input(operation.kind) ? Json(operation.value) : Json()},
      {"output", found ? json_output(operation, shape) : Json()},
      {"result", operation.result == ResultKind::none ? "no-answer" : to_name(operation.result)},
      {"observed", std::move(observed)},
      {"level", operation.direct || operation.level > kLastConsistency
                    ? Json()
                    : Json(to_name(operation.level))},
      {"node", node.is_none() ? Json() : Json(to_name(node))},
      {"call", ns(operation.invoked)},
      {"return", operation.returned ? Json(ns(*operation.returned)) : Json()}};
  return line.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

// Written as text, because a JSON library would round large numbers.
std::string json_line_of_model(const Operation& operation, std::size_t index,
                               const sim::history::Workload& model, CheckerParams& params) {
  using sim::history::Datum;
  using sim::history::Outcome;
  const sim::history::Op op = sim::history::op_of(operation);
  std::string out;
  const auto put = [&out](std::string_view key, const std::string& json) {
    out += (out.empty() ? "{\"" : ",\"") + std::string(key) + "\":" + json;
  };
  const auto put_text = [&put](std::string_view key, std::string_view text) {
    put(key, sim::history::to_json(Datum::text(std::string(text))));
  };
  put("index", std::to_string(index));
  put_text("id", to_name(operation.id));
  put("client", std::to_string(op.process));
  put("session", std::to_string(op.session));
  if (model.has_transactions) {
    put_text("op", "txn");
    put("input", sim::history::encode_request(op.micro_ops));
    put("output", op.outcome == Outcome::ok ? sim::history::encode_outputs(op.micro_ops) : "null");
  } else {
    const sim::history::MicroOp& only = op.micro_ops.front();
    put("key", sim::history::to_json(only.key));
    put_text("op", only.function);
    put("input", sim::history::to_json(only.input));
    put("output", sim::history::to_json(only.output));
  }
  put_text("result", op.outcome == Outcome::ok       ? "ok"
                     : op.outcome == Outcome::failed ? "fail"
                                                     : "no-answer");
  if (op.is_final) put("final", "true");
  if (!op.node.is_none()) put_text("node", to_name(op.node));
  put("call", std::to_string(ns(op.called)));
  put("return", op.outcome == Outcome::unknown ? "null" : std::to_string(ns(op.ended)));
  put_text(sim::history::formats::kModelField, model.name);
  if (const Datum values = take_params(params, model); !values.is_nil()) {
    put(sim::history::formats::kParamsField, sim::history::to_json(values));
  }
  return out + "}\n";
}

}  // namespace

RunRecord with_preloaded_writes(RunRecord record, const Preload& preload) {
  std::set<std::uint32_t> used;
  for (const Operation& operation : record.history) {
    const auto index = preload.keys.index_of(operation.key);
    if (index && function_of(operation)) used.insert(*index);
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
  return EdnWriter(record, terms, std::move(params)).write();
}

std::string history_jsonl(const RunRecord& record, CheckerParams params) {
  std::string out;
  const std::map<Key, Shape> shapes = shapes_of(record.history);
  for (std::size_t i = 0; i < record.history.size(); ++i) {
    const Operation& operation = record.history[i];
    if (const auto* const model = exported_model(operation)) {
      out += json_line_of_model(operation, i, *model, params);
    }
    if (!function_of(operation)) continue;
    out += json_line(operation, i, shape_of(shapes, operation.key));
  }
  return out;
}

}  // namespace rejoin::reports
