#include "sim/servers/clients/client_program.hpp"

#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/hosting/transactions.hpp"
#include "sim/servers/host/supervisor/assertions.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kAnswerSearchesMax = 32;  // in one line

bool has_known_result(const nlohmann::json& json) {
  const auto result = json.find("result");
  return result != json.end() && result->is_string() &&
         is_any_of(result->get<std::string>(),
                   {"ok", "value", "not-found", "refused", "not-owner"});
}

bool has_number_as_id(const nlohmann::json& json) {
  return json.contains("id") && json["id"].is_number_unsigned();
}

bool is_answer(const nlohmann::json& json) {
  return has_number_as_id(json) && has_known_result(json) && !json.contains("jsonrpc");
}

// To take such a line for a log would turn every operation into a timeout.
bool is_mistaken_answer(std::string_view line) {
  const auto json = nlohmann::json::parse(line, nullptr, false);
  if (!json.is_object()) return line.starts_with("{'id'") && line.find("'result'") != line.npos;
  const auto is_of_answers = [](const auto& item) {
    return is_any_of(item.key(), {"id", "result", "status", "value", "output", "outputs", "error"});
  };
  const auto members = json.items();
  return (has_number_as_id(json) || has_known_result(json)) && algo::all_of(members, is_of_answers);
}

std::optional<SystemAnswer> answer_of(const nlohmann::json& line) {
  const auto given = line.find("result");
  const std::string result =
      given != line.end() && given->is_string() ? given->get<std::string>() : std::string();
  if (result == "ok") return SystemAnswer{.result = ResultKind::ok};
  if (result == "not-found") return SystemAnswer{.result = ResultKind::not_found};
  if (result == "refused") return SystemAnswer{.result = ResultKind::unavailable};
  if (result == "not-owner")
    return SystemAnswer{.result = ResultKind::unavailable, .is_not_owner = true};
  if (result != "value" || !line.contains("value") || !line["value"].is_string())
    return std::nullopt;
  return SystemAnswer{.result = ResultKind::value, .value = line["value"].get<std::string>()};
}

std::optional<SystemAnswer> transaction_answer_of(const nlohmann::json& line, std::string_view text,
                                                  std::size_t micro_ops) {
  std::optional<SystemAnswer> out = answer_of(line);
  if (!out || out->result == ResultKind::unavailable) return out;
  const auto outputs = line.find("outputs");
  // Outputs under another name would count as null, and the server would get the blame.
  const std::size_t members = outputs == line.end() ? 2 : 3;
  if (out->result != ResultKind::ok || line.size() != members) return std::nullopt;
  if (outputs == line.end() || outputs->is_null()) return out;
  if (!outputs->is_array() || outputs->size() != micro_ops) return std::nullopt;
  // nlohmann::json rounds integers beyond 64 bits.
  const auto exact = history::parse_json(text);
  out->value = exact ? history::to_json(*exact->find("outputs")) : outputs->dump();
  return out;
}

}  // namespace

std::string ClientProgram::start(Linux& os, const Command& command) {
  input_ = std::make_shared<Feed>(os);
  const auto output = std::make_shared<Lines>(os, [this](std::string_view line) { read(line); });
  const auto started = os.spawn(command, {.input = input_, .output = output});
  return started ? "" : started.error();
}

void ClientProgram::ask(const SystemRequest& request, Answer answer) {
  const std::uint64_t id = ++last_id_;
  const bool is_transaction = request.kind == OperationKind::transaction;
  open_.emplace(id, Open{.answer = std::move(answer),
                         .micro_ops = is_transaction ? hosting::micro_ops_of(request).size() : 0});
  std::string line = "{\"id\":" + std::to_string(id) + hosting::json_members_of(request);
  if (request.direct) line += ",\"direct\":true";
  if (!request.target.is_none()) {
    line += ",\"node\":" + json_text(to_name(request.target)) +
            ",\"address\":" + json_text(ip_address_of(request.target));
  }
  if (request.is_pinned) line += ",\"pinned\":true";
  if (!request.level.empty()) line += ",\"level\":" + json_text(request.level);
  input_->push(line + "}\n");
}

void ClientProgram::read(std::string_view line) {
  if (notice_.has(line)) return;
  const auto fail = [&](std::string_view why) {
    failure_({"invalid-client-output",
              "the client program wrote " + json_text(line) + ", " + std::string(why)});
  };
  reject_deep_json(line, "the client program");
  std::string_view text = trimmed(line, " \t\r");
  nlohmann::json json = nlohmann::json::parse(text, nullptr, false);
  // A library may have printed something without a line break.
  const bool has_more = json.is_discarded();
  for (std::size_t tries = 0, at = 0; has_more && !is_answer(json) && tries < kAnswerSearchesMax;
       ++tries, ++at) {
    std::size_t end = at = line.find('{', at);
    if (at == std::string_view::npos) break;
    if (!history::parse_json(line, end)) continue;
    text = line.substr(at, end - at);
    json = nlohmann::json::parse(text, nullptr, false);
  }
  if (!is_answer(json) && !is_mistaken_answer(line)) return on_other_line_(line);
  if (!has_number_as_id(json))
    return fail("and not an answer such as {\"id\":7,\"result\":\"ok\"}");
  const auto id = json["id"].get<std::uint64_t>();
  auto found = open_.extract(id);
  if (has_more) on_other_line_(line);
  // A program that logs its answers repeats each of them.
  if (found.empty() && (has_more || taken_from_logs_.erase(id) != 0)) return;
  if (found.empty()) return fail("and no such request is open");
  if (has_more) taken_from_logs_.insert(id);
  const Open& open = found.mapped();
  const auto answer =
      open.micro_ops == 0 ? answer_of(json) : transaction_answer_of(json, text, open.micro_ops);
  if (answer) return open.answer(*answer);
  fail(open.micro_ops == 0
           ? "and a result is ok, value (with a text), not-found, not-owner or refused"
           : "but the result of this transaction is refused, or ok with nothing but `outputs`: " +
                 hosting::expected_outputs(open.micro_ops));
}

}  // namespace rejoin::sim::real
