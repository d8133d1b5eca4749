#include "sim/hosting/real/clients/client_program.hpp"

#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "sim/history/json.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/hosting/real/supervisor/assertions.hpp"
#include "sim/hosting/transactions.hpp"

namespace rejoin::sim::real {

namespace {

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
  reject_deep_json(line, "the client program");
  const auto json = nlohmann::json::parse(line, nullptr, false);
  const auto fail = [&](std::string_view why) {
    failure_({"invalid-client-output",
              "the client program wrote " + json_text(line) + ", " + std::string(why)});
  };
  if (!json.is_object() || !json.contains("id") || !json["id"].is_number_unsigned()) {
    return fail("and not an answer such as {\"id\":7,\"result\":\"ok\"}");
  }
  auto found = open_.extract(json["id"].get<std::uint64_t>());
  if (found.empty()) return fail("and no such request is open");
  const Open& open = found.mapped();
  const auto answer =
      open.micro_ops == 0 ? answer_of(json) : transaction_answer_of(json, line, open.micro_ops);
  if (answer) return open.answer(*answer);
  fail(open.micro_ops == 0
           ? "and a result is ok, value (with a text), not-found, not-owner or refused"
           : "but the result of this transaction is refused, or ok with nothing but `outputs`: " +
                 hosting::expected_outputs(open.micro_ops));
}

}  // namespace rejoin::sim::real
