#include "sim/servers/host/maelstrom/plain_operations.hpp"

#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/value_name.hpp"
#include "sim/history/json.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::sim::real::maelstrom {

namespace {

using Json = nlohmann::json;

constexpr std::uint64_t kNames = 1000;  // room for so many clients beside a number
constexpr std::string_view kElement = "element-";
constexpr std::string_view kKey = "key-";
constexpr std::string_view kTransactions = "txn-list-append";

std::optional<std::uint64_t> number_behind(std::string_view text, std::string_view name) {
  if (!text.starts_with(name)) return std::nullopt;
  const auto number = parse_number<std::uint64_t>(text.substr(name.size()));
  return number && *number < kNames * kNames * kNames ? number : std::nullopt;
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
  TreeSet<std::string> texts;
  for (const Json& each : elements) texts.insert(text_for(each));
  return join(texts, ", ");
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

history::Datum number_for(std::string_view text) {
  const auto number = [](std::uint64_t n) { return history::Datum::number(std::to_string(n)); };
  if (const auto key = number_behind(text, kKey)) return number(*key);
  if (const auto element = number_behind(text, kElement)) return number(*element * kNames);
  const std::optional<RequestId> writer = writer_of(std::string(text));
  if (writer && writer->client.value < kNames)
    return number(writer->n * kNames + writer->client.value);
  return history::Datum::text(std::string(text));
}

std::string text_for(const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  if (!value.is_number_unsigned() || value.get<std::uint64_t>() < kNames) return value.dump();
  const auto number = value.get<std::uint64_t>();
  const auto client = static_cast<std::uint32_t>(number % kNames);
  if (client == 0) return std::string(kElement) + std::to_string(number / kNames);
  return to_name(RequestId{.client = ClientId(client), .n = number / kNames});
}

std::vector<history::MicroOp> micro_ops_of(std::string_view workload,
                                           const SystemRequest& request) {
  using enum OperationKind;
  if (request.kind == transaction) return history::decode_request(request.value).value();
  history::MicroOp only{.function = std::string(to_name(request.kind)),
                        .key = number_for(request.key)};
  if (request.kind != read) only.input = number_for(request.value);
  if (request.kind == increment) only.input = history::Datum::number(request.value);
  if (request.kind == write && workload == "echo") only.function = "echo";
  if (request.kind == write && workload == "unique-ids") only.function = "generate";
  if (!workload.starts_with("txn-")) return {only};
  if (workload != kTransactions || (request.kind != add && request.kind != read)) return {};
  if (request.kind == add) only.function = "append";
  return {only};
}

Reply read_reply(std::string_view workload, const SystemRequest& request, const Json& body) {
  const bool has_keys = workload == "lin-kv";
  const auto [asked_type, field] = fields_of_rpc(workload, micro_ops_of(workload, request));
  const auto stated = body.find("type");
  const std::string type =
      stated != body.end() && stated->is_string() ? stated->get<std::string>() : std::string();
  if (type == "error") return read_error(request, body);
  if (type != asked_type + "_ok")
    return {.wrong = "the answer to `" + asked_type + "` is of the type `" + type + "`"};
  if (field.empty()) return {.answer = SystemAnswer{.result = ResultKind::ok}};
  const auto found = body.find(field);
  if (found == body.end()) return {.wrong = "`" + type + "` lacks `" + field + "`"};
  if (workload == "echo") {
    const Json asked = Json::parse(to_json(number_for(request.value)));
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
    return {.wrong = "`" + field + "` of `" + type + "` is " + found->dump() +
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
