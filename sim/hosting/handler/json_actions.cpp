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
#include "sim/hosting/deep_json.hpp"

namespace rejoin::sim {

namespace {

using Json = nlohmann::json;

std::string dumped(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string cut(std::string_view text) {
  constexpr std::size_t kLongest = 120;
  return std::string(text.substr(0, kLongest)) + (text.size() > kLongest ? "..." : "");
}

// What stands at the places of one action. A value that is none of what is due is remembered.
class Arguments {
 public:
  explicit Arguments(const Json& action) : action_(action) {}

  std::string text(std::size_t at) {
    const Json& value = this->at(at);
    return value.is_string() ? value.get<std::string>() : wrong(at, std::string());
  }
  bool flag(std::size_t at) {
    const Json& value = this->at(at);
    return value.is_boolean() ? value.get<bool>() : wrong(at, false);
  }
  NodeId node(std::size_t at) {
    const Json& value = this->at(at);
    const bool is_node = value.is_number_unsigned() && value.get<std::uint64_t>() <= 0xffffffffU;
    return is_node ? NodeId(value.get<std::uint32_t>()) : wrong(at, NodeId());
  }
  Duration milliseconds(std::size_t at) {
    constexpr double kMost = 1e12;  // 30 years
    const Json& value = this->at(at);
    const double number = value.is_number() ? value.get<double>() : -1;
    if (!(number >= 0 && number <= kMost)) return wrong(at, Duration{});
    return Duration(std::llround(number * 1e6));
  }
  // Of a timer or a file operation.
  std::string name(std::size_t at) {
    const Json& value = this->at(at);
    return value.is_null() ? wrong(at, std::string()) : dumped(value);
  }
  std::string json(std::size_t at) { return at < action_.size() ? dumped(action_[at]) : "null"; }
  // What people and judges compare: a text as it is, anything else as JSON.
  std::string any(std::size_t at) {
    const Json& value = this->at(at);
    return value.is_string() ? value.get<std::string>() : dumped(value);
  }

  [[nodiscard]] std::size_t size() const { return action_.size(); }
  [[nodiscard]] std::optional<std::size_t> wrong() const { return wrong_; }
  void blame(std::size_t at) { (void)wrong(at, 0); }

 private:
  [[nodiscard]] const Json& at(std::size_t at) {
    static const Json none;
    return at < action_.size() ? action_[at] : none;
  }
  template <class T>
  T wrong(std::size_t at, T instead) {
    if (!wrong_) wrong_ = at;
    return instead;
  }

  const Json& action_;
  std::optional<std::size_t> wrong_;
};

struct Context {
  Machine& machine;
  JsonNames& names;
  JsonAnswer& answer;
};

struct ActionSpec {
  std::string_view name;
  std::string_view takes;  // as people write it
  std::size_t most = 0;    // arguments, the name too
  void (*act)(Arguments& its, Context& context) = nullptr;
};

std::optional<SystemRequest> request_of(std::string_view ticket) {
  std::array<std::uint64_t, 3> numbers{};
  const char* at = ticket.data();
  const char* const end = at + ticket.size();
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (i != 0 && (at == end || *at++ != '.')) return std::nullopt;
    const auto [next, error] = std::from_chars(at, end, numbers[i]);
    if (error != std::errc{}) return std::nullopt;
    at = next;
  }
  if (at != end || numbers[0] == 0 || numbers[0] > 0xffffffffU) return std::nullopt;
  SystemRequest out;
  out.id = {.client = ClientId(static_cast<std::uint32_t>(numbers[0])), .n = numbers[1]};
  out.attempt = static_cast<std::uint32_t>(numbers[2]);
  return out;
}

void answer(Arguments& its, Context& context) {
  const std::optional<SystemRequest> request = request_of(its.text(1));
  if (!request) return its.blame(1);
  const std::string how = its.text(2);
  SystemAnswer out;
  if (how == "ok") {
    out.result = ResultKind::ok;
  } else if (how == "value") {
    out.result = ResultKind::value;
    out.value = its.text(3);
  } else if (how == "not-found") {
    out.result = ResultKind::not_found;
  } else if (how == "refused") {
    out.result = ResultKind::unavailable;
  } else if (how == "ask") {
    out.instead = its.node(3);
  } else {
    return its.blame(2);
  }
  if (!its.wrong()) context.machine.answer(*request, out);
}

// Does nothing with arguments that are wrong: who reads them says so.
template <class F>
void unless_wrong(const Arguments& its, F act) {
  if (!its.wrong()) act();
}

const std::vector<ActionSpec>& action_specs() {
  static const std::vector<ActionSpec> all = {
      {"send", R"(["send", 2, "vote", BODY]: to a node, what traces call it, any JSON)", 4,
       [](Arguments& its, Context& context) {
         const NodeId to = its.node(1);
         const std::string kind = its.text(2);
         unless_wrong(its, [&] { context.machine.send(to, kind, its.json(3)); });
       }},
      {"answer",
       R"(["answer", TICKET, "ok"], "not-found", "refused", "value" and a text, or "ask" and a node)",
       4, &answer},
      {"arm", R"(["arm", "beat", 50]: a timer by name or number, in milliseconds)", 3,
       [](Arguments& its, Context& context) {
         const std::string timer = its.name(1);
         const Duration after = its.milliseconds(2);
         unless_wrong(its, [&] { context.machine.arm(context.names.number_of(timer), after); });
       }},
      {"disarm", R"(["disarm", "beat"])", 2,
       [](Arguments& its, Context& context) {
         const std::string timer = its.name(1);
         unless_wrong(its, [&] { context.machine.disarm(context.names.number_of(timer)); });
       }},
      {"append", R"(["append", "log", TEXT])", 3,
       [](Arguments& its, Context& context) {
         const std::string file = its.text(1);
         const std::string text = its.text(2);
         unless_wrong(its, [&] { context.machine.append(file, as_bytes(text)); });
       }},
      {"sync", R"(["sync", "log", NAME]: the event `io` with that name tells its end)", 3,
       [](Arguments& its, Context& context) {
         const std::string file = its.text(1);
         const std::string name = its.name(2);
         unless_wrong(its, [&] { context.machine.sync(file, context.names.number_of(name)); });
       }},
      {"read", R"(["read", "log", NAME]: the event `io` with that name has all of it)", 3,
       [](Arguments& its, Context& context) {
         const std::string file = its.text(1);
         const std::string name = its.name(2);
         unless_wrong(its, [&] { context.machine.read(file, context.names.number_of(name)); });
       }},
      {"replace", R"(["replace", "log", TEXT, NAME]: all of it, at once or not at all)", 4,
       [](Arguments& its, Context& context) {
         const std::string file = its.text(1);
         const std::string text = its.text(2);
         const std::string name = its.name(3);
         unless_wrong(its, [&] {
           context.machine.replace(file, as_bytes(text), context.names.number_of(name));
         });
       }},
      {"claim", R"(["claim", "the leader of term 3", "node-2"])", 3,
       [](Arguments& its, Context& context) {
         const std::string what = its.text(1);
         const std::string value = its.any(2);
         unless_wrong(its, [&] { context.machine.claim(what, value); });
       }},
      {"leading", R"(["leading", true])", 2,
       [](Arguments& its, Context& context) {
         const bool leads = its.flag(1);
         unless_wrong(its, [&] { context.machine.show_leading(leads); });
       }},
      {"stored", R"(["stored", KEY, VALUE])", 3,
       [](Arguments& its, Context& context) {
         const std::string key = its.text(1);
         const std::string value = its.text(2);
         unless_wrong(its, [&] { context.machine.show_stored(key, value); });
       }},
      {"removed", R"(["removed", KEY])", 2,
       [](Arguments& its, Context& context) {
         const std::string key = its.text(1);
         unless_wrong(its, [&] { context.machine.show_removed(key); });
       }},
      {"log", R"(["log", TEXT]: for traces)", 2,
       [](Arguments& its, Context& context) { context.machine.log(its.any(1)); }},
      {"halt", R"(["halt", TEXT]: this process stops)", 2,
       [](Arguments& its, Context& context) { context.machine.halt(its.any(1)); }},
      {"fail", R"(["fail", TEXT]: what may never be; the run has failed)", 2,
       [](Arguments& its, Context& context) { context.answer.failure = its.any(1); }},
      {"reusable", R"(["reusable"]: `start` makes this process forget all that was before)", 1,
       [](Arguments& /*none*/, Context& context) { context.answer.is_reusable = true; }},
  };
  return all;
}

std::string unknown_action(const std::string& name) {
  std::vector<std::string> known;
  std::string all;
  for (const ActionSpec& spec : action_specs()) {
    known.emplace_back(spec.name);
    all += (all.empty() ? "" : ", ") + std::string(spec.name);
  }
  const std::string near = nearest_name(name, known);
  return "it asked for `" + cut(name) + "`, which is no action" +
         (near.empty() ? "" : "; did you mean `" + near + "`?") + " There are " + all;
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
  return std::to_string(request.id.client.value) + "." + std::to_string(request.id.n) + "." +
         std::to_string(request.attempt);
}

tl::expected<JsonAnswer, std::string> act(std::string_view answer, Machine& machine,
                                          JsonNames& names) {
  reject_deep_json(answer, "the handler");
  const Json actions = Json::parse(answer, nullptr, false);
  if (!actions.is_array()) {
    return tl::unexpected(
        "it answered `" + cut(answer) +
        "`, which is no list of actions in JSON, such as [[\"send\", 2, \"vote\", "
        "7]]; what is for people goes to standard error");
  }
  JsonAnswer out;
  Context context{.machine = machine, .names = names, .answer = out};
  for (const Json& action : actions) {
    if (!action.is_array() || action.empty() || !action.front().is_string()) {
      return tl::unexpected("it asked for `" + cut(dumped(action)) +
                            "`, which is no action: one is a list that begins with its name, such "
                            "as [\"arm\", \"beat\", 50]");
    }
    const auto& name = action.front().get_ref<const std::string&>();
    const auto& specs = action_specs();
    const auto spec = std::find_if(specs.begin(), specs.end(),
                                   [&name](const ActionSpec& each) { return each.name == name; });
    if (spec == specs.end()) return tl::unexpected(unknown_action(name));
    Arguments its(action);
    if (action.size() <= spec->most) spec->act(its, context);
    if (out.failure) return out;
    if (action.size() <= spec->most && !its.wrong()) continue;
    return tl::unexpected("it asked for `" + cut(dumped(action)) + "`, but `" + name + "` is " +
                          std::string(spec->takes));
  }
  return out;
}

}  // namespace rejoin::sim
