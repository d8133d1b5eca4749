#include "sim/hosting/handler/json_actions.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "model/hash.hpp"
#include "model/text/listing.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/hosting/transactions.hpp"

namespace rejoin::sim {

namespace {

using JsonValue = nlohmann::json;

std::string dumped(const JsonValue& json) {
  return json.dump(-1, ' ', false, JsonValue::error_handler_t::replace);
}

std::string cut(std::string_view text) {
  constexpr std::size_t kLongest = 120;
  return std::string(text.substr(0, kLongest)) + (text.size() > kLongest ? "..." : "");
}

// The types of arguments.
using Accept = bool (*)(const JsonValue& value);
constexpr Accept kAny = [](const JsonValue& /*value*/) { return true; };
constexpr Accept kText = [](const JsonValue& value) { return value.is_string(); };
constexpr Accept kFlag = [](const JsonValue& value) { return value.is_boolean(); };
constexpr Accept kName = [](const JsonValue& value) { return !value.is_null(); };
constexpr Accept kNode = [](const JsonValue& value) {
  return value.is_number_unsigned() && value.get<std::uint64_t>() <= 0xffffffffU;
};
constexpr Accept kMilliseconds = [](const JsonValue& value) {
  constexpr double kMost = 1e12;  // 30 years
  return value.is_number() && value.get<double>() >= 0 && value.get<double>() <= kMost;
};

// One action of a handler. Its name is at position 0, and a missing argument is null.
struct Call {
  const JsonValue& action;
  Machine& machine;
  JsonNames& names;
  JsonAnswer& answer;
  // The action with its integers beyond 64 bits, which JsonValue rounds. Null if a key is repeated.
  const std::function<const history::Datum*()>& exact_action;
  bool is_valid = true;
  std::string problem{};  // a clause, if it is invalid and the usage does not say why

  [[nodiscard]] const JsonValue& at(std::size_t i) const {
    static const JsonValue none;
    return i < action.size() ? action[i] : none;
  }
  // A string as it is, anything else as JSON.
  [[nodiscard]] std::string text(std::size_t i) const {
    return at(i).is_string() ? at(i).get<std::string>() : dumped(at(i));
  }
  [[nodiscard]] NodeId node(std::size_t i) const { return NodeId(at(i).get<std::uint32_t>()); }
  // The number that stands for the name of a timer or a file operation.
  [[nodiscard]] std::uint64_t token(std::size_t i) const { return names.number_of(dumped(at(i))); }
};

struct ActionSpec {
  std::string_view name;
  std::string_view usage;  // enters facts and digests
  std::vector<Accept> arguments;
  void (*act)(Call& call) = nullptr;  // called only if the arguments have these types
};

struct Ticket {
  SystemRequest request{};
  std::uint64_t micro_ops = 0;  // 0: it is no transaction
};

std::optional<Ticket> parse_ticket(std::string_view ticket) {
  std::array<std::uint64_t, 4> numbers{};
  const char* at = ticket.data();
  const char* const end = at + ticket.size();
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (i == 3 && at == end) break;
    if (i != 0 && (at == end || *at++ != '.')) return std::nullopt;
    const auto [next, error] = std::from_chars(at, end, numbers[i]);
    if (error != std::errc{}) return std::nullopt;
    at = next;
  }
  if (at != end || numbers[0] == 0 || numbers[0] > 0xffffffffU) return std::nullopt;
  Ticket out{.micro_ops = numbers[3]};
  out.request.id = {.client = ClientId(static_cast<std::uint32_t>(numbers[0])), .n = numbers[1]};
  out.request.attempt = static_cast<std::uint32_t>(numbers[2]);
  return out;
}

// Any answer but a refusal or a redirect.
void answer_transaction(Call& call, const Ticket& ticket) {
  const JsonValue& outputs = call.at(3);
  call.is_valid = call.text(2) == "ok" &&
                  (outputs.is_null() || (outputs.is_array() && outputs.size() == ticket.micro_ops));
  if (call.is_valid) {
    const history::Datum* const exact = outputs.is_null() ? nullptr : call.exact_action();
    const std::string value = exact != nullptr    ? history::to_json(exact->items()[3])
                              : outputs.is_null() ? ""
                                                  : dumped(outputs);
    return call.machine.answer(ticket.request, {.result = ResultKind::ok, .value = value});
  }
  call.problem = R"(the answer to this transaction is "refused", "ask" and a node, or "ok" and )" +
                 hosting::expected_outputs(static_cast<std::size_t>(ticket.micro_ops));
}

void answer(Call& call) {
  const std::string how = call.text(2);
  const std::optional<Ticket> ticket = parse_ticket(call.text(1));
  if (ticket && ticket->micro_ops != 0 && how != "refused" && how != "ask") {
    return answer_transaction(call, *ticket);
  }
  std::optional<SystemAnswer> out;
  if (how == "ok") out = {.result = ResultKind::ok};
  if (how == "value" && kText(call.at(3)))
    out = {.result = ResultKind::value, .value = call.text(3)};
  if (how == "not-found") out = {.result = ResultKind::not_found};
  if (how == "refused") out = {.result = ResultKind::unavailable};
  if (how == "ask" && kNode(call.at(3))) out = {.instead = call.node(3)};
  call.is_valid = ticket && out;
  if (ticket && out) call.machine.answer(ticket->request, *out);
}

const std::vector<ActionSpec>& action_specs() {
  // clang-format off
  static const std::vector<ActionSpec> all = {
      {"send", R"(["send", 2, "vote", BODY]: to a node, what traces call it, any JSON)",
       {kNode, kText, kAny},
       [](Call& call) { call.machine.send(call.node(1), call.text(2), dumped(call.at(3))); }},
      {"answer",
       R"(["answer", TICKET, "ok"], "not-found", "refused", "value" and a text, or "ask" and a node)",
       {kText, kText, kAny}, &answer},
      {"arm", R"(["arm", "beat", 50]: a timer by name or number, in milliseconds)",
       {kName, kMilliseconds},
       [](Call& call) {
         call.machine.arm(call.token(1), Duration(std::llround(call.at(2).get<double>() * 1e6)));
       }},
      {"disarm", R"(["disarm", "beat"])", {kName},
       [](Call& call) { call.machine.disarm(call.token(1)); }},
      {"append", R"(["append", "log", TEXT])", {kText, kText},
       [](Call& call) { call.machine.append(call.text(1), as_bytes(call.text(2))); }},
      {"sync", R"(["sync", "log", NAME]: the event `io` with that name tells its end)",
       {kText, kName}, [](Call& call) { call.machine.sync(call.text(1), call.token(2)); }},
      {"read", R"(["read", "log", NAME]: the event `io` with that name has all of it)",
       {kText, kName}, [](Call& call) { call.machine.read(call.text(1), call.token(2)); }},
      {"replace", R"(["replace", "log", TEXT, NAME]: all of it, at once or not at all)",
       {kText, kText, kName},
       [](Call& call) {
         call.machine.replace(call.text(1), as_bytes(call.text(2)), call.token(3));
       }},
      {"claim", R"(["claim", "the leader of term 3", "node-2"])", {kText, kAny},
       [](Call& call) { call.machine.claim(call.text(1), call.text(2)); }},
      {"leading", R"(["leading", true])", {kFlag},
       [](Call& call) { call.machine.show_leading(call.at(1).get<bool>()); }},
      {"stored", R"(["stored", KEY, VALUE])", {kText, kText},
       [](Call& call) { call.machine.show_stored(call.text(1), call.text(2)); }},
      {"removed", R"(["removed", KEY])", {kText},
       [](Call& call) { call.machine.show_removed(call.text(1)); }},
      {"log", R"(["log", TEXT]: for traces)", {kAny},
       [](Call& call) { call.machine.log(call.text(1)); }},
      {"halt", R"(["halt", TEXT]: this process stops)", {kAny},
       [](Call& call) { call.machine.halt(call.text(1)); }},
      {"fail", R"(["fail", TEXT]: what may never be; the run has failed)", {kAny},
       [](Call& call) { call.answer.failure = call.text(1); }},
      {"reusable", R"(["reusable"]: `start` makes this process forget all that was before)", {},
       [](Call& call) { call.answer.is_reusable = true; }},
  };
  // clang-format on
  return all;
}

std::string unknown_action(const std::string& name) {
  std::vector<std::string> known;
  for (const ActionSpec& spec : action_specs()) known.emplace_back(spec.name);
  const std::string near = nearest_name(name, known);
  return "it asked for `" + cut(name) + "`, which is no action" +
         (near.empty() ? "" : "; did you mean `" + near + "`?") + " There are " + join(known);
}

}  // namespace

std::uint64_t JsonNames::number_of(const std::string& json) {
  const std::uint64_t number = hash64(json);
  names_.try_emplace(number, json);
  return number;
}

const std::string& JsonNames::name_of(std::uint64_t number) const {
  static const std::string none = "null";
  const auto at = names_.find(number);
  return at == names_.end() ? none : at->second;
}

std::string ticket_of(const SystemRequest& request) {
  std::string out = std::to_string(request.id.client.value) + "." + std::to_string(request.id.n) +
                    "." + std::to_string(request.attempt);
  if (request.kind == OperationKind::transaction) {
    out += "." + std::to_string(hosting::micro_ops_of(request).size());
  }
  return out;
}

tl::expected<JsonAnswer, Diagnosis> act(std::string_view answer, Machine& machine,
                                        JsonNames& names) {
  reject_deep_json(answer, "the handler");
  const JsonValue actions = JsonValue::parse(answer, nullptr, false);
  if (!actions.is_array()) {
    return tl::unexpected(
        Diagnosis{"invalid-output",
                  "it answered `" + cut(answer) +
                      "`, which is no list of actions in JSON, such as [[\"send\", 2, \"vote\", "
                      "7]]; what is for people goes to standard error"});
  }
  JsonAnswer out;
  std::optional<history::Datum> exact;
  std::size_t index = 0;
  const std::function<const history::Datum*()> exact_action = [&] {
    if (!exact) exact = history::parse_json(answer).value_or(history::Datum());
    return exact->is_nil() ? nullptr : &exact->items()[index];
  };
  for (; index < actions.size(); ++index) {
    const JsonValue& action = actions[index];
    if (!action.is_array() || action.empty() || !action.front().is_string()) {
      return tl::unexpected(
          Diagnosis{"invalid-call",
                    "it asked for `" + cut(dumped(action)) +
                        "`, which is no action: one is a list that begins with its name, such "
                        "as [\"arm\", \"beat\", 50]"});
    }
    const auto& name = action.front().get_ref<const std::string&>();
    const auto& specs = action_specs();
    const auto spec = std::ranges::find(specs, name, &ActionSpec::name);
    if (spec == specs.end()) return tl::unexpected(Diagnosis{"invalid-call", unknown_action(name)});
    Call call{action, machine,      names,
              out,    exact_action, action.size() <= spec->arguments.size() + 1};
    for (std::size_t i = 0; i < spec->arguments.size(); ++i) {
      call.is_valid = call.is_valid && spec->arguments[i](call.at(i + 1));
    }
    if (call.is_valid) spec->act(call);
    if (out.failure) return out;
    if (call.is_valid) continue;
    if (call.problem.empty()) call.problem = "`" + name + "` is " + std::string(spec->usage);
    return tl::unexpected(Diagnosis{
        "invalid-call", "it asked for `" + cut(dumped(action)) + "`, but " + call.problem});
  }
  return out;
}

}  // namespace rejoin::sim
