// Sends a request to canned bytes, and names the outcome in one word.
#pragma once

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "sim/servers/clients/requests/request_form.hpp"

namespace rejoin::sim::real {

inline RequestSpec spec_of_request(std::string text) {
  return {.request = std::move(text), .before = {}};
}

inline std::unique_ptr<RequestForm> parsed_form(const RequestSpec& spec, FormOptions options = {}) {
  static const SystemOptions kSystem;
  options.system = &kSystem;
  auto parsed = RequestForm::parse("test", spec, options);
  REQUIRE_MESSAGE(parsed.has_value(), (parsed ? "" : parsed.error()));
  return *std::move(parsed);
}

inline Invocation plain_invocation(const RequestForm& form, Intent intent, const std::string& key) {
  return {
      .form = &form,
      .values = placeholders_of({.id = {}, .key = key, .value = "client-1/17"}),
      .intent = intent,
      .wanted = intent == Intent::read ? Invocation::Wanted::value : Invocation::Wanted::nothing};
}

// None: it still waits.
inline std::optional<Reply> reply_to_bytes(const std::vector<Invocation>& invocations,
                                           const Route& route, std::string_view bytes,
                                           StreamState end, std::size_t piece) {
  const auto exchange =
      std::get<StreamExchange>(invocations.front().form->begin(invocations, {.route = route}));
  std::optional<Response> response;
  for (std::size_t at = 0; at < bytes.size() && !response; at += piece)
    response = exchange.receive(bytes.substr(at, piece), StreamState::open);
  if (!response && end != StreamState::open) response = exchange.receive({}, end);
  if (!response) return std::nullopt;
  ValueEncoding seen = ValueEncoding::automatic;
  return reply_for(invocations, *response, seen);
}

inline std::string outcome_of(const std::optional<Reply>& reply) {
  if (!reply) return "waits";
  if (const auto& to = reply->redirect)
    return (to->asking ? "ask " : "to ") + to->host + ':' + std::to_string(to->port) + to->target;
  if (!reply->answer) return "unknown";
  if (!reply->mismatch.says.empty()) return "mismatch";
  if (reply->answer->result == ResultKind::value) return '=' + reply->answer->value;
  if (reply->answer->result == ResultKind::not_found) return "absent";
  return reply->answer->result == ResultKind::ok ? "ok" : "refused";
}

inline std::string http_reply(int status, const std::string& body = {},
                              const std::string& headers = {}) {
  return "HTTP/1.1 " + std::to_string(status) + " X\r\n" + headers +
         "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

}  // namespace rejoin::sim::real
