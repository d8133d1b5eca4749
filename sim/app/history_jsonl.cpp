// JSON lines: an operation a line, as `--out jsonl` writes them. What a person writes needs less:
// {"client":1,"op":"write","input":"a","call":0,"return":5}.
#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "model/json_depth.hpp"
#include "model/params.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/history_file.hpp"

namespace rejoin::app {

namespace {

using JsonLine = nlohmann::json;

struct JsonAction {
  std::string_view name;
  OperationKind kind;
  bool exchanges = false;
};
constexpr JsonAction kJsonActions[] = {
    {"read", OperationKind::read},           {"write", OperationKind::write},
    {"delete", OperationKind::remove},       {"cas", OperationKind::write, true},
    {"increment", OperationKind::increment}, {"add", OperationKind::add},
    {"discard", OperationKind::discard},     {"direct-read", OperationKind::read}};

const std::vector<std::string> kJsonKeys = {"client", "key",    "op",     "input",   "output",
                                            "call",   "return", "result", "node",    "session",
                                            "index",  "id",     "level",  "observed"};

Content json_content(const JsonLine& value) {
  if (value.is_null()) return std::nullopt;
  return value.is_string() ? value.get<std::string>() : value.dump();
}

class JsonHistory {
 public:
  JsonHistory(const std::string& file, const std::string& text) : file_(file), text_(text) {}

  tl::expected<PastHistory, sim::Diagnostic> read() {
    std::uint64_t line = 0;
    for (std::size_t at = 0; at < text_.size();) {
      const std::size_t end = std::min(text_.find('\n', at), text_.size());
      ++line;
      begin_ = at;
      end_ = end;
      if (text_.find_first_not_of(" \t", at) < end && !read_line(line)) {
        return tl::unexpected(problem_);
      }
      at = end + 1;
    }
    if (out_.operations.empty()) {
      fail(0, "this file contains no operations",
           "write one operation per line: " + std::string(kExample));
      return tl::unexpected(problem_);
    }
    number_clients();
    put_in_order();
    return std::move(out_);
  }

 private:
  static constexpr std::string_view kExample =
      R"({"client":1,"op":"write","input":"a","call":0,"return":5})";

  bool fail(std::size_t at, std::string what, std::string hint = {}) {
    problem_ = diagnostic_at(file_, text_, at, std::move(what), std::move(hint));
    return false;
  }
  // At the key that is wrong, or at the line.
  bool fail_at(std::string_view key, std::string what, std::string hint = {}) {
    const std::size_t at = text_.find("\"" + std::string(key) + "\"", begin_);
    return fail(at < end_ ? at : begin_, std::move(what), std::move(hint));
  }

  bool read_line(std::uint64_t line) {
    const auto deep = find_deep_json(std::string_view(text_).substr(begin_, end_ - begin_));
    if (deep) return fail(begin_ + *deep, std::string(kJsonTooDeep));
    JsonLine object;
    try {
      object = JsonLine::parse(text_.begin() + static_cast<std::ptrdiff_t>(begin_),
                               text_.begin() + static_cast<std::ptrdiff_t>(end_));
    } catch (const JsonLine::parse_error& error) {
      const std::size_t at = std::min(begin_ + (error.byte == 0 ? 0 : error.byte - 1), end_);
      if (text_.find_first_not_of(" \t\n", end_) == std::string::npos && at >= end_) {
        return fail(begin_, "the file ends in the middle of this line",
                    "it was truncated, or is still being written");
      }
      return fail(at, "invalid JSON", "write one operation per line: " + std::string(kExample));
    } catch (const JsonLine::out_of_range&) {
      return fail(begin_, "a number in this line is too large", "write it as a string");
    }
    if (!object.is_object()) {
      const bool is_array = object.is_array();
      return fail(begin_, "this line is not a JSON object",
                  is_array ? "jq -c '.[]' converts an array to JSON lines"
                           : "write one operation per line: " + std::string(kExample));
    }
    for (const auto& [key, value] : object.items()) {
      if (std::find(kJsonKeys.begin(), kJsonKeys.end(), key) != kJsonKeys.end()) continue;
      // A call without its return would pass for one that nobody answered.
      if (nearest_name(key, kJsonKeys).empty()) continue;
      return fail_at(key, "unknown key `" + key + "`", hint_of(key, kJsonKeys, "keys"));
    }
    PastOperation& operation = out_.operations.emplace_back();
    operation.call_line = line;
    operation.end_line = line;
    return read_who(object, operation) && read_times(object, operation) &&
           read_what(object, operation);
  }

  bool read_who(const JsonLine& object, PastOperation& operation) {
    const auto client = object.find("client");
    if (client == object.end() || (!client->is_string() && !client->is_number_integer())) {
      return fail_at("client", "an operation needs a `client`", "an integer or a name");
    }
    clients_.push_back(client->is_string() ? client->get<std::string>() : client->dump());
    const auto key = object.find("key");
    operation.key = key == object.end() ? "register" : json_content(*key).value_or("null");
    const auto session = object.find("session");
    if (session != object.end() && session->is_number_unsigned()) {
      operation.session = session->get<std::uint32_t>();
      has_sessions_ = true;
    }
    return true;
  }

  // In ns; with a fraction it is seconds.
  std::optional<std::int64_t> time_in(const JsonLine& value) {
    if (value.is_number_integer()) return value.get<std::int64_t>();
    if (!value.is_number_float()) return std::nullopt;
    constexpr double kNsPerSecond = 1e9;
    constexpr double kMost = 9.2e18;
    const double ns = value.get<double>() * kNsPerSecond;
    if (!(std::fabs(ns) < kMost)) return std::nullopt;
    return static_cast<std::int64_t>(std::llround(ns));
  }

  bool read_times(const JsonLine& object, PastOperation& operation) {
    const auto call = object.find("call");
    const auto called = call == object.end() ? std::nullopt : time_in(*call);
    if (!called) {
      return fail_at("call", "an operation needs `call`, the time at which it began",
                     "an integer number of nanoseconds, or seconds with a fraction");
    }
    operation.called = MonotonicTime(Duration(*called));
    const auto end = object.find("return");
    if (end == object.end() || end->is_null()) return true;
    const auto ended = time_in(*end);
    if (!ended) {
      return fail_at("return",
                     "`return` must be the time of the response, but is `" + end->dump() + "`",
                     "a time like that of `call`, or null if there was no response");
    }
    if (*ended < *called) {
      return fail_at("return", "time runs backwards: the operation returned at " + end->dump() +
                                   ", but was called at " + call->dump());
    }
    operation.ended = MonotonicTime(Duration(*ended));
    operation.outcome = PastOutcome::happened;
    return true;
  }

  bool read_what(const JsonLine& object, PastOperation& operation) {
    const std::string name = object.value("op", JsonLine()).is_string()
                                 ? object["op"].get<std::string>()
                                 : std::string();
    const auto* const action =
        std::find_if(std::begin(kJsonActions), std::end(kJsonActions),
                     [&name](const auto& each) { return each.name == name; });
    if (action == std::end(kJsonActions)) {
      std::vector<std::string> known;
      for (const JsonAction& each : kJsonActions) known.emplace_back(each.name);
      return fail_at(
          "op",
          name.empty() ? "an operation needs `op`, its type" : "unknown operation `" + name + "`",
          hint_of(name, known, "operations"));
    }
    operation.kind = action->kind;
    operation.exchanges = action->exchanges;
    operation.direct = name == "direct-read";
    const auto node = object.find("node");
    if (node != object.end() && node->is_string()) {
      operation.node = node_from_name(node->get<std::string>());
    }
    if (operation.direct && operation.node.is_none()) {
      return fail_at("node", "a direct read needs the `node` that answered it",
                     "node-1, node-2, ...");
    }
    const auto level = object.find("level");
    const auto* const stated = level == object.end() || !level->is_string()
                                   ? kConsistencyNames.end()
                                   : std::find(kConsistencyNames.begin(), kConsistencyNames.end(),
                                               level->get<std::string>());
    if (stated != kConsistencyNames.end()) {
      operation.level = static_cast<Consistency>(stated - kConsistencyNames.begin());
    }
    return read_result(object, operation) && read_values(object, operation);
  }

  bool read_result(const JsonLine& object, PastOperation& operation) {
    const auto result = object.find("result");
    if (result == object.end() || result->is_null()) return true;
    const std::string text = result->is_string() ? result->get<std::string>() : result->dump();
    const std::vector<std::string> known = {"ok",   "value",       "not-found",
                                            "fail", "unavailable", "no-answer"};
    if (std::find(known.begin(), known.end(), text) == known.end()) {
      return fail_at("result", "unknown result `" + text + "`", hint_of(text, known, "results"));
    }
    if (text == "no-answer") operation.outcome = PastOutcome::unknown;
    if (text == "fail" || text == "unavailable") operation.outcome = PastOutcome::refused;
    operation.ended = std::max(operation.ended, operation.called);
    return true;
  }

  bool read_values(const JsonLine& object, PastOperation& operation) {
    const JsonLine input = object.value("input", JsonLine());
    const JsonLine output = object.value("output", JsonLine());
    if (operation.kind == OperationKind::read) {
      if (operation.outcome == PastOutcome::happened && !object.contains("output")) {
        return fail(begin_, "this read returned, but has no `output`",
                    "the value that it read, or null if the key was not found");
      }
      operation.content = json_content(output);
      operation.several = output.is_array();
      for (const JsonLine& item : output.is_array() ? output : JsonLine::array()) {
        operation.items.push_back(json_content(item).value_or("null"));
      }
      return true;
    }
    if (operation.exchanges) {
      if (!input.is_array() || input.size() != 2) {
        return fail_at("input", "the `input` of a cas must be [old, new]");
      }
      operation.expected = json_content(input[0]);
      operation.content = json_content(input[1]);
      return true;
    }
    if (operation.kind == OperationKind::remove) return true;
    operation.content = json_content(input);
    if (operation.kind == OperationKind::write && !operation.content) {
      if (!object.contains("input"))
        return fail(begin_, "this write has no `input`, the value that it wrote");
      operation.kind = OperationKind::remove;
    }
    return true;
  }

  // `7` and `client-7` are 7; other names get what is left.
  void number_clients() {
    std::map<std::string, std::uint32_t> numbers;
    std::set<std::uint32_t> taken;
    for (const std::string& name : clients_) {
      std::string_view digits = name;
      if (digits.starts_with("client-")) digits.remove_prefix(7);
      std::uint32_t number = 0;
      const char* const end = digits.data() + digits.size();
      const auto [at, error] = std::from_chars(digits.data(), end, number);
      if (error != std::errc{} || at != end || number >= 1U << 31U) continue;
      numbers.emplace(name, number);
      taken.insert(number);
    }
    std::uint32_t next = 1;
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      const auto [at, is_new] = numbers.try_emplace(clients_[i], 0);
      if (is_new) {
        while (!taken.insert(next).second) ++next;
        at->second = next;
        out_.names.emplace(next, clients_[i]);
      }
      out_.operations[i].client = at->second;
    }
  }

  // Files are written as answers come, or client by client: times say in which order things were.
  void put_in_order() {
    std::vector<PastOperation>& all = out_.operations;
    std::stable_sort(all.begin(), all.end(), [](const PastOperation& a, const PastOperation& b) {
      if (a.called != b.called) return a.called < b.called;
      const auto end_of = [](const PastOperation& each) {
        return each.outcome == PastOutcome::unknown ? kForever : each.ended;
      };
      return end_of(a) < end_of(b);
    });
    // Those of a calendar are counted from the first call on.
    constexpr std::int64_t kCalendar = 100'000'000'000'000'000;
    const MonotonicTime first = all.front().called;
    const Duration shift =
        first.time_since_epoch().count() > kCalendar ? first - MonotonicTime() : Duration();
    std::vector<MonotonicTime> moments;
    for (PastOperation& operation : all) {
      operation.called -= shift;
      moments.push_back(operation.called);
      if (operation.outcome == PastOutcome::unknown) continue;
      operation.ended -= shift;
      moments.push_back(operation.ended);
    }
    std::sort(moments.begin(), moments.end());
    moments.erase(std::unique(moments.begin(), moments.end()), moments.end());
    const auto moment_of = [&moments](MonotonicTime time) {
      return static_cast<std::uint64_t>(std::lower_bound(moments.begin(), moments.end(), time) -
                                        moments.begin()) +
             1;
    };
    std::map<std::uint32_t, std::uint32_t> sessions;
    for (PastOperation& operation : all) {
      operation.call = moment_of(operation.called);
      if (operation.outcome != PastOutcome::unknown) operation.end = moment_of(operation.ended);
      if (has_sessions_) continue;
      std::uint32_t& session = sessions[operation.client];
      operation.session = session;
      if (operation.outcome == PastOutcome::unknown) ++session;
    }
  }

  const std::string& file_;
  const std::string& text_;
  std::size_t begin_ = 0;  // of the line that is being read
  std::size_t end_ = 0;
  sim::Diagnostic problem_;
  PastHistory out_;
  std::vector<std::string> clients_;  // by operation
  bool has_sessions_ = false;
};

}  // namespace

tl::expected<PastHistory, sim::Diagnostic> read_jsonl_history(const std::string& file,
                                                              const std::string& text) {
  return JsonHistory(file, text).read();
}

}  // namespace rejoin::app
