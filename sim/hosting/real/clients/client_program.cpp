#include "sim/hosting/real/clients/client_program.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "model/text/strings.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/hosting/real/supervisor/assertions.hpp"
#include "sim/hosting/transactions.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kAnswerSearchesMax = 32;  // in one line

bool is_log_record(const nlohmann::json& json) {
  return std::ranges::any_of(std::array{"jsonrpc", "op", "level", "msg", "message", "event"},
                             [&json](const char* name) { return json.contains(name); });
}

bool is_answer(const nlohmann::json& json) {
  if (!json.is_object() || !json.contains("id") || !json["id"].is_number_unsigned()) return false;
  const auto result = json.find("result");
  return result != json.end() && result->is_string() &&
         (!is_log_record(json) ||
          is_any_of(result->get<std::string>(),
                    {"ok", "value", "not-found", "refused", "not-owner"})) &&
         !json.contains("jsonrpc");
}

// To take such a line for a log would turn every operation into a timeout.
bool is_mistaken_answer(std::string_view line) {
  const auto json = nlohmann::json::parse(line, nullptr, false);
  if (json.is_object())
    return !is_log_record(json) && (json.contains("id") || json.contains("result"));
  return line.starts_with("{\"id\"") ||
         (line.starts_with("{'id'") && line.find("'result'") != line.npos);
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
  // A library may have printed something without a line break.
  std::string_view text = line;
  nlohmann::json json;
  for (std::size_t tries = 0, at = 0; !is_answer(json); ++tries, ++at) {
    at = line.find('{', at);
    if (at == std::string_view::npos || tries == kAnswerSearchesMax) {
      if (!is_mistaken_answer(line)) return on_other_line_(line);
      return fail("and not an answer such as {\"id\":7,\"result\":\"ok\"}");
    }
    text = line.substr(at);
    reject_deep_json(text, "the client program");
    json = nlohmann::json::parse(text, nullptr, false);
  }
  const auto id = json["id"].get<std::uint64_t>();
  auto found = open_.extract(id);
  // A program that logs its answers repeats each of them.
  const bool has_prefix = !trimmed(line.substr(0, line.size() - text.size())).empty();
  if (has_prefix) on_other_line_(found.empty() ? line : line.substr(0, line.size() - text.size()));
  if (found.empty() && (has_prefix || taken_from_logs_.erase(id) != 0)) return;
  if (found.empty()) return fail("and no such request is open");
  if (has_prefix) taken_from_logs_.insert(id);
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
