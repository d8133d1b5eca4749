#include "sim/hosting/handler/json_actions.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/listing.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/hosting/handler/strategy_host.hpp"
#include "sim/hosting/json_text.hpp"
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
constexpr Accept kUnsigned = [](const JsonValue& value) { return value.is_number_unsigned(); };
constexpr Accept kKeyList = [](const JsonValue& value) {
  return value.is_array() && algo::all_of(value, kText);
};
template <const Accept& kType>
bool or_null(const JsonValue& value) {
  return value.is_null() || kType(value);
}
constexpr Accept kMilliseconds = [](const JsonValue& value) {
  constexpr double kMost = 1e12;  // 30 years
  return value.is_number() && value.get<double>() >= 0 && value.get<double>() <= kMost;
};

// One action of a handler. Its name is at position 0, and a missing argument is null.
template <class Host>
struct CallOn {
  const JsonValue& action;
  Host& machine;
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
    return at(i).is_string() ? at(i).template get<std::string>() : dumped(at(i));
  }
  [[nodiscard]] NodeId node(std::size_t i) const {
    return NodeId(at(i).template get<std::uint32_t>());
  }
  // The number that stands for the name of a timer or a file operation.
  [[nodiscard]] std::uint64_t token(std::size_t i) const { return names.number_of(dumped(at(i))); }
  [[nodiscard]] std::uint64_t number(std::size_t i) const {
    return at(i).template get<std::uint64_t>();
  }
  [[nodiscard]] std::vector<Key> keys(std::size_t i) const {
    return at(i).is_null() ? std::vector<Key>() : at(i).template get<std::vector<Key>>();
  }
  // The host's answer: a clause on what is wrong, or nothing.
  void check(std::string wrong) {
    is_valid = wrong.empty();
    problem = std::move(wrong);
  }
};
using Call = CallOn<Machine>;
using StrategyCall = CallOn<StrategyHost>;

template <class Host>
struct ActionSpec {
  std::string_view name;
  std::string_view usage;  // enters facts and digests
  std::vector<Accept> arguments;
  void (*act)(CallOn<Host>& call) = nullptr;  // called only if the arguments have these types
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
  if (ticket && ticket->micro_ops != 0 && how != "refused" && how != "not-owner" && how != "ask") {
    return answer_transaction(call, *ticket);
  }
  std::optional<SystemAnswer> out;
  if (how == "ok") out = {.result = ResultKind::ok};
  if (how == "value" && kText(call.at(3)))
    out = {.result = ResultKind::value, .value = call.text(3)};
  if (how == "not-found") out = {.result = ResultKind::not_found};
  if (how == "refused") out = {.result = ResultKind::unavailable};
  if (how == "not-owner") out = {.result = ResultKind::unavailable, .is_not_owner = true};
  if (how == "ask" && kNode(call.at(3))) out = {.instead = call.node(3)};
  call.is_valid = ticket && out;
  if (ticket && out) call.machine.answer(ticket->request, *out);
}

// Adds the actions that systems and sync strategies share.
template <class Host>
std::vector<ActionSpec<Host>> with_common_actions(std::vector<ActionSpec<Host>> own) {
  // clang-format off
  const std::vector<ActionSpec<Host>> common = {
      {"arm", R"(["arm", "beat", 50]: a timer by name or number, in milliseconds)",
       {kName, kMilliseconds},
       [](auto& call) {
         const double milliseconds = call.at(2).template get<double>();
         call.machine.arm(call.token(1), Duration(std::llround(milliseconds * 1e6)));
       }},
      {"disarm", R"(["disarm", "beat"])", {kName},
       [](auto& call) { call.machine.disarm(call.token(1)); }},
      {"append", R"(["append", "log", TEXT])", {kText, kText},
       [](auto& call) { call.machine.append(call.text(1), as_bytes(call.text(2))); }},
      {"sync", R"(["sync", "log", NAME]: the event `io` with that name tells its end)",
       {kText, kName}, [](auto& call) { call.machine.sync(call.text(1), call.token(2)); }},
      {"read", R"(["read", "log", NAME]: the event `io` with that name has all of it)",
       {kText, kName}, [](auto& call) { call.machine.read(call.text(1), call.token(2)); }},
      {"replace", R"(["replace", "log", TEXT, NAME]: all of it, at once or not at all)",
       {kText, kText, kName},
       [](auto& call) {
         call.machine.replace(call.text(1), as_bytes(call.text(2)), call.token(3));
       }},
      {"log", R"(["log", TEXT]: for traces)", {kAny},
       [](auto& call) { call.machine.log(call.text(1)); }},
      {"halt", R"(["halt", TEXT]: this process stops)", {kAny},
       [](auto& call) { call.machine.halt(call.text(1)); }},
      {"fail", R"(["fail", TEXT]: what may never be; the run has failed)", {kAny},
       [](auto& call) { call.answer.failure = call.text(1); }},
      {"reusable", R"(["reusable"]: `start` makes this process forget all that was before)", {},
       [](auto& call) { call.answer.is_reusable = true; }},
  };
  // clang-format on
  own.insert(own.end(), common.begin(), common.end());
  return own;
}

const std::vector<ActionSpec<Machine>>& action_specs(const Machine& /*host*/) {
  // clang-format off
  static const auto all = with_common_actions<Machine>({
      {"send", R"(["send", 2, "vote", BODY]: to a node, what traces call it, any JSON)",
       {kNode, kText, kAny},
       [](Call& call) { call.machine.send(call.node(1), call.text(2), dumped(call.at(3))); }},
      {"answer",
       R"(["answer", TICKET, "ok"], "not-found", "refused", "not-owner", "value" and a text, or "ask" and a node)",
       {kText, kText, kAny}, &answer},
      {"claim", R"(["claim", "the leader of term 3", "node-2"])", {kText, kAny},
       [](Call& call) { call.machine.claim(call.text(1), call.text(2)); }},
      {"leading", R"(["leading", true])", {kFlag},
       [](Call& call) { call.machine.show_leading(call.at(1).get<bool>()); }},
      {"stored", R"(["stored", KEY, VALUE])", {kText, kText},
       [](Call& call) { call.machine.show_stored(call.text(1), call.text(2)); }},
      {"removed", R"(["removed", KEY])", {kText},
       [](Call& call) { call.machine.show_removed(call.text(1)); }},
  });
  // clang-format on
  return all;
}

// KIND, BODY and KEYS, from position `i` on.
StrategyHost::Letter letter_at(const StrategyCall& call, std::size_t i) {
  return {call.text(i), dumped(call.at(i + 1)), call.keys(i + 2)};
}

const std::vector<ActionSpec<StrategyHost>>& action_specs(const StrategyHost& /*host*/) {
  // clang-format off
  static const auto all = with_common_actions<StrategyHost>({
      {"ask", R"(["ask", TICKET, KIND, BODY])", {kUnsigned, kText, kAny},
       [](StrategyCall& call) {
         call.check(call.machine.ask(call.number(1), letter_at(call, 2)));
       }},
      {"reply", R"(["reply", KIND, BODY, KEYS], where KEYS is a list of texts)",
       {kText, kAny, or_null<kKeyList>},
       [](StrategyCall& call) { call.check(call.machine.reply(letter_at(call, 1))); }},
      {"merge", R"(["merge"], or ["merge", KEYS] with a list of texts)", {or_null<kKeyList>},
       [](StrategyCall& call) {
         const std::vector<Key> keys = call.keys(1);
         call.check(call.machine.merge(call.at(1).is_null() ? nullptr : &keys));
       }},
      {"done", R"(["done", TICKET, PULL, PUSH], where PULL and PUSH are lists of keys)",
       {kUnsigned, or_null<kKeyList>, or_null<kKeyList>},
       [](StrategyCall& call) {
         call.check(call.machine.done(call.number(1), {call.keys(2), call.keys(3)}));
       }},
      {"give-up", R"(["give-up", TICKET])", {kUnsigned},
       [](StrategyCall& call) { call.check(call.machine.give_up(call.number(1))); }},
      {"scan", R"(["scan", PARTITION, AFTER, LIMIT], where AFTER is a key)",
       {kNode, or_null<kText>, or_null<kUnsigned>},
       [](StrategyCall& call) {
         call.check(call.machine.scan(PartitionId(call.node(1).value),
                                      call.at(2).is_null() ? "" : call.text(2),
                                      call.at(3).is_null() ? UINT64_MAX : call.number(3)));
       }},
      {"get", R"(["get", KEYS], with a list of texts)", {kKeyList},
       [](StrategyCall& call) { call.check(call.machine.get(call.keys(1))); }},
      {"send", R"(["send", NODE, KIND, BODY, KEYS], where KEYS is a list of texts)",
       {kNode, kText, kAny, or_null<kKeyList>},
       [](StrategyCall& call) { call.machine.send(call.node(1), letter_at(call, 2)); }},
      {"compare", R"(["compare", PARTITION, NODE])", {kNode, kNode},
       [](StrategyCall& call) {
         call.check(call.machine.compare(PartitionId(call.node(1).value), call.node(2)));
       }},
  });
  // clang-format on
  return all;
}

template <class Host>
std::string unknown_action(const std::string& name, const Host& host) {
  std::vector<std::string> known;
  for (const auto& spec : action_specs(host)) known.emplace_back(spec.name);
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

template <class Host>
tl::expected<JsonAnswer, Diagnosis> act(std::string_view answer, Host& machine, JsonNames& names) {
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
    const auto& specs = action_specs(machine);
    const auto spec = algo::find(specs, name, &ActionSpec<Host>::name);
    if (spec == specs.end())
      return tl::unexpected(Diagnosis{"invalid-call", unknown_action(name, machine)});
    CallOn<Host> call{action, machine,      names,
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

template tl::expected<JsonAnswer, Diagnosis> act(std::string_view, Machine&, JsonNames&);
template tl::expected<JsonAnswer, Diagnosis> act(std::string_view, StrategyHost&, JsonNames&);

bool are_same_actions(std::string_view first, std::string_view second) {
  if (first == second) return true;
  reject_deep_json(first, "the handler");
  reject_deep_json(second, "the handler");
  return JsonValue::parse(first, nullptr, false) == JsonValue::parse(second, nullptr, false);
}

std::string event_line(std::string_view type, const EventStamp& stamp, std::string_view members) {
  // A double, the only kind of number in JavaScript, is exact up to here.
  constexpr unsigned kExactBits = 53;
  std::string line = R"({"type":")";
  line.append(type).append(R"(","now":)").append(json_time(stamp.now));
  line.append(R"(,"wall":)").append(json_milliseconds(stamp.wall.time_since_epoch().count()));
  line.append(R"(,"random":)").append(std::to_string(stamp.random >> (64 - kExactBits)));
  line.append(members).append("}\n");
  return line;
}

std::string io_members(const std::string& name, IoStatus status, ByteView data) {
  const std::string_view text(reinterpret_cast<const char*>(data.data()), data.size());
  const std::string_view how = status == IoStatus::ok          ? "ok"
                               : status == IoStatus::not_found ? "not-found"
                                                               : "failed";
  return ",\"name\":" + name + ",\"status\":" + json_text(how) + ",\"data\":" + json_text(text);
}

}  // namespace rejoin::sim
