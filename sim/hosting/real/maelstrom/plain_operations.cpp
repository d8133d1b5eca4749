#include "sim/hosting/real/maelstrom/plain_operations.hpp"

#include <algorithm>
#include <charconv>

#include "model/value_name.hpp"

namespace rejoin::sim::real::maelstrom {

namespace {

using Json = nlohmann::json;

constexpr std::uint64_t kNames = 1000;  // room for so many clients beside a number
constexpr std::string_view kElement = "element-";
constexpr std::string_view kKey = "key-";
constexpr std::string_view kTransactions = "txn-list-append";

// What a workload calls what clients do, and where its answers have what they found.
struct Request {
  OperationKind kind{};
  std::string_view type;
  std::string_view field;  // of what is written; empty: nothing is
  std::string_view found;  // of what is read; empty: nothing is
};
struct Workload {
  std::string_view name;
  bool has_keys = false;
  std::vector<Request> requests;
};

const std::vector<Workload>& workloads() {
  constexpr auto kRead = OperationKind::read;
  static const std::vector<Workload> all = {
      {"broadcast",
       false,
       {{OperationKind::add, "broadcast", "message", ""}, {kRead, "read", "", "messages"}}},
      {"echo", false, {{OperationKind::write, "echo", "echo", "echo"}}},
      {"g-counter",
       false,
       {{OperationKind::increment, "add", "delta", ""}, {kRead, "read", "", "value"}}},
      {"g-set", false, {{OperationKind::add, "add", "element", ""}, {kRead, "read", "", "value"}}},
      {"lin-kv",
       true,
       {{OperationKind::write, "write", "value", ""}, {kRead, "read", "", "value"}}},
      {"pn-counter",
       false,
       {{OperationKind::increment, "add", "delta", ""}, {kRead, "read", "", "value"}}},
      {"txn-list-append",
       true,
       {{OperationKind::add, "txn", "append", "txn"}, {kRead, "txn", "r", "txn"}}},
      {"unique-ids", false, {{OperationKind::write, "generate", "", "id"}}}};
  return all;
}

const Request* find_request(std::string_view workload, OperationKind kind, bool* has_keys) {
  for (const Workload& each : workloads()) {
    if (each.name != workload) continue;
    *has_keys = each.has_keys;
    for (const Request& request : each.requests) {
      if (request.kind == kind) return &request;
    }
  }
  return nullptr;
}

std::optional<std::uint64_t> number_behind(std::string_view text, std::string_view name) {
  if (!text.starts_with(name)) return std::nullopt;
  text.remove_prefix(name.size());
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_number = error == std::errc{} && end == text.data() + text.size();
  return is_number && number < kNames * kNames * kNames ? std::optional(number) : std::nullopt;
}

Reply read_error(const SystemRequest& request, const Json& body) {
  constexpr std::int64_t kKeyDoesNotExist = 20;
  if (!body.contains("code") || !body["code"].is_number_integer()) {
    return {.wrong = "an error needs a `code`, such as 11"};
  }
  const auto code = body["code"].get<std::int64_t>();
  if (request.kind == OperationKind::read) {
    const ResultKind result =
        code == kKeyDoesNotExist ? ResultKind::not_found : ResultKind::unavailable;
    return {.answer = SystemAnswer{.result = result}};
  }
  if (!is_definite(code)) return {};
  return {.answer = SystemAnswer{.result = ResultKind::unavailable}};
}

// A set is read as its elements, in order.
std::string text_of_set(const Json& elements) {
  std::vector<std::string> texts;
  for (const Json& each : elements) texts.push_back(text_for(each));
  std::sort(texts.begin(), texts.end());
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  std::string out;
  for (const std::string& each : texts) out += (out.empty() ? "" : ", ") + each;
  return out;
}

// A transaction of one operation comes back with what it found.
Reply read_transaction(const SystemRequest& request, const Json& transaction) {
  const bool is_whole = transaction.is_array() && transaction.size() == 1 &&
                        transaction[0].is_array() && transaction[0].size() == 3;
  if (!is_whole) return {.wrong = "the transaction came back as " + transaction.dump()};
  if (request.kind != OperationKind::read) {
    return {.answer = SystemAnswer{.result = ResultKind::ok}};
  }
  const Json& found = transaction[0][2];
  if (found.is_null() || found.empty()) {
    return {.answer = SystemAnswer{.result = ResultKind::not_found}};
  }
  if (!found.is_array()) return {.wrong = "a transaction read " + found.dump() + ", and no list"};
  return {.answer = SystemAnswer{.result = ResultKind::value, .value = text_of_set(found)}};
}

}  // namespace

Json number_for(std::string_view text) {
  if (const auto key = number_behind(text, kKey)) return *key;
  if (const auto element = number_behind(text, kElement)) return *element * kNames;
  const std::optional<RequestId> writer = writer_of(std::string(text));
  if (writer && writer->client.value < kNames) return writer->n * kNames + writer->client.value;
  return text;
}

std::string text_for(const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  if (!value.is_number_unsigned() || value.get<std::uint64_t>() < kNames) return value.dump();
  const auto number = value.get<std::uint64_t>();
  const auto client = static_cast<std::uint32_t>(number % kNames);
  if (client == 0) return std::string(kElement) + std::to_string(number / kNames);
  return to_name(RequestId{.client = ClientId(client), .n = number / kNames});
}

std::optional<Json> request_body(std::string_view workload, const SystemRequest& request) {
  bool has_keys = false;
  const Request* const form = find_request(workload, request.kind, &has_keys);
  if (form == nullptr) return std::nullopt;
  Json body = {{"type", form->type}};
  if (workload == kTransactions) {
    const Json value = request.kind == OperationKind::read ? Json() : number_for(request.value);
    body["txn"] = {{form->field, number_for(request.key), value}};
    return body;
  }
  if (has_keys) body["key"] = number_for(request.key);
  if (request.kind == OperationKind::increment) {
    body[form->field] = Json::parse(request.value, nullptr, false);
  } else if (!form->field.empty()) {
    body[form->field] = number_for(request.value);
  }
  return body;
}

Reply read_reply(std::string_view workload, const SystemRequest& request, const Json& body) {
  bool has_keys = false;
  const Request* const form = find_request(workload, request.kind, &has_keys);
  const auto stated = body.find("type");
  const std::string type =
      stated != body.end() && stated->is_string() ? stated->get<std::string>() : std::string();
  if (type == "error") return read_error(request, body);
  if (form == nullptr || type != std::string(form->type) + "_ok") {
    return {.wrong = "the answer to `" + std::string(form == nullptr ? "?" : form->type) +
                     "` is of the type `" + type + "`"};
  }
  if (form->found.empty()) return {.answer = SystemAnswer{.result = ResultKind::ok}};
  const auto found = body.find(form->found);
  if (found == body.end())
    return {.wrong = "`" + type + "` lacks `" + std::string(form->found) + "`"};
  if (workload == "echo") {
    const Json asked = number_for(request.value);
    if (*found != asked)
      return {.wrong = "the echo of " + asked.dump() + " is " + found->dump(),
              .code = "wrong-echo"};
    return {.answer = SystemAnswer{.result = ResultKind::ok}};
  }
  if (workload == "unique-ids") {
    return {.answer = SystemAnswer{.result = ResultKind::ok}, .generated = found->dump()};
  }
  if (workload == kTransactions) return read_transaction(request, *found);
  if (found->is_null()) return {.answer = SystemAnswer{.result = ResultKind::not_found}};
  const bool is_set = workload == "broadcast" || workload == "g-set";
  if (is_set != found->is_array()) {
    return {.wrong = "`" + std::string(form->found) + "` of `" + type + "` is " + found->dump() +
                     (is_set ? ", and no list" : "")};
  }
  const std::string value = is_set     ? text_of_set(*found)
                            : has_keys ? text_for(*found)
                                       : found->dump();  // of a counter
  if (value.empty() || (!has_keys && value == "0")) {
    return {.answer = SystemAnswer{.result = ResultKind::not_found}};
  }
  return {.answer = SystemAnswer{.result = ResultKind::value, .value = value}};
}

}  // namespace rejoin::sim::real::maelstrom
