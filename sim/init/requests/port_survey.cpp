#include "sim/init/requests/port_survey.hpp"

#include <fmt/format.h>

#include <array>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/init/requests/descriptions.hpp"
#include "sim/init/requests/probes.hpp"

namespace rejoin::app {

namespace port_survey {
namespace {

// The first also serves to detect HTTP.
constexpr std::array kDocumentPaths = {
    "/openapi.json",     "/swagger.json", "/v3/api-docs",       "/swagger/v1/swagger.json",
    "/swagger/doc.json", "/api-docs",     "/docs/openapi.json", "/api/openapi.json",
    "/openapi/v1.json",  "/v2/api-docs",  "/api-json",          "/api-docs/openapi.json"};

struct Question {
  std::uint16_t port;
  bool is_tls;
  RequestProtocol kind;
  Probes::Id id;
};

Question ask(Probes& probes, std::uint16_t port, bool is_tls, const std::string& request) {
  return {port, is_tls, request_kind(request),
          probes.add(is_tls ? request : with_field(request, "tls", std::string("false")))};
}

// A record of TLS starts with its type, here a handshake or an alert, and the major version.
bool starts_tls(std::string_view bytes) {
  return bytes.starts_with("\x16\x03") || bytes.starts_with("\x15\x03");
}

// RFC 9113, 3.4: the server's preface is a SETTINGS frame on stream 0.
bool starts_http2(std::string_view bytes) {
  return bytes.size() >= 9 && bytes[0] == 0 && bytes.substr(3, 6) == std::string("\4\0\0\0\0\0", 6);
}

bool is_of_s3(const RawReply& reply) {
  const auto is_its_header = [](const auto& each) { return each.first == "x-amz-request-id"; };
  const auto has = [&reply](const char* part) {
    return reply.body.find(part) != std::string::npos;
  };
  // A server that has an S3 port may send that header on its other ports too.
  return (algo::any_of(reply.headers, is_its_header) && has("<Error")) ||
         (has("<Error>") && (has("<Code>AccessDenied<") || has("<Code>NoSuchBucket<") ||
                             has("<Code>InvalidRequest<") || has("<Code>InvalidBucketName<")));
}

void learn(const Question& question, const RawReply& reply, PortLook& out) {
  const bool is_answer = !reply.status.empty();
  if (question.is_tls && !is_answer && out.tls_failure.empty() && starts_tls(reply.first_bytes))
    out.tls_failure = reply.failure;
  if (question.kind == RequestProtocol::grpc && starts_http2(reply.first_bytes)) out.is_grpc = true;
  if (!is_answer) return;
  if (question.kind == RequestProtocol::http) {
    out.is_http = true;
    out.is_s3 = out.is_s3 || is_of_s3(reply);
    if (is_openapi(reply.body) && out.described.empty())
      out.described.push_back(choices_in_openapi(reply.body, question.port));
  } else if (question.kind == RequestProtocol::redis) {
    out.is_redis = true;
    if (reply.body.starts_with('['))
      out.described.push_back(choices_in_redis(reply.body, question.port));
  } else {
    out.is_grpc = true;
    out.has_grpc_types = reply.status == "OK";
    if (!out.has_grpc_types) return;
    out.described.insert(out.described.begin(), choices_in_grpc(reply.body, question.port));
    for (const auto& each : json_or_discarded(reply.body))
      out.grpc_methods.push_back(each.value("method", ""));
  }
}

SystemKeys settings_of(const TrialRuns& trials) {
  return {{"tls", trials.given("tls").empty() ? kAnyCertificate : ""}};
}

// Returns false if a program has ended.
bool detect(const TrialRuns& trials, const std::vector<std::uint16_t>& ports, PortLooks& out) {
  Probes probes(trials, 1);
  std::vector<Question> questions;
  // Binary requests come last, because a simple server may not survive them.
  for (const bool is_tls : {false, true}) {
    for (const char* const form :
         {"GET :{}/openapi.json", "redis :{} PING", "redis :{} COMMAND", "grpc :{} list"}) {
      for (const std::uint16_t port : ports)
        questions.push_back(ask(probes, port, is_tls, fmt::format(fmt::runtime(form), port)));
    }
  }
  SystemKeys keys = settings_of(trials);
  // With files, `list` would not ask the server.
  keys["proto"] = "none";
  const TrialRun run = probes.send(keys);
  for (const Question& each : questions) {
    for (const RawReply& reply : probes.replies(each.id))
      out[each.port].is_tls = out[each.port].is_tls || starts_tls(reply.first_bytes);
  }
  // A TLS port may answer plain HTTP, if only to say that it needs TLS.
  for (const Question& each : questions) {
    for (const RawReply& reply : probes.replies(each.id)) {
      if (each.is_tls == out[each.port].is_tls) learn(each, reply, out[each.port]);
    }
  }
  for (auto& [port, look] : out) {
    if (look.is_http || look.is_grpc || look.is_redis) look.tls_failure.clear();
  }
  return run.ended.empty();
}

}  // namespace
}  // namespace port_survey

std::string PortLook::names() const {
  std::string out;
  if (is_tls) append_item(out, "TLS");
  if (is_http) append_item(out, is_s3 ? "S3" : "HTTP");
  if (is_grpc) append_item(out, "gRPC");
  if (is_redis) append_item(out, "Redis");
  return out;
}

PortLooks detect_protocols(const TrialRuns& trials, const std::vector<std::uint16_t>& ports) {
  PortLooks out;
  for (const std::uint16_t port : ports) out[port];
  if (port_survey::detect(trials, ports, out) || ports.size() == 1) return out;
  for (const std::uint16_t port : ports) {
    if (!out[port].is_known() && trials.has_time_for(trials.last_seconds()))
      port_survey::detect(trials, {port}, out);
  }
  return out;
}

void ask_for_descriptions(const TrialRuns& trials, PortLooks& ports) {
  using namespace port_survey;
  Probes probes(trials, 1);
  std::vector<Question> questions;
  const bool has_files = !trials.given("proto").empty();
  // Looking for a document is a guess too, and is needless if another protocol has told enough.
  const bool wants_document =
      !has_files && trials.has_time_for(2 * trials.last_seconds()) &&
      algo::none_of(ports, [](const auto& each) {
        return each.second.is_s3 || algo::any_of(each.second.described, [](const auto& choices) {
                 return !choices.writes.empty();
               });
      });
  for (auto& [port, look] : ports) {
    if (look.is_grpc && has_files) {
      look.described.clear();
      questions.push_back(ask(probes, port, look.is_tls, fmt::format("grpc :{} list", port)));
    }
    for (std::size_t n = 1; wants_document && look.is_http && n < kDocumentPaths.size(); ++n) {
      questions.push_back(
          ask(probes, port, look.is_tls, fmt::format("GET :{}{}", port, kDocumentPaths[n])));
    }
  }
  if (questions.empty()) return;
  probes.send(settings_of(trials));
  for (const Question& each : questions) {
    for (const RawReply& reply : probes.replies(each.id)) learn(each, reply, ports[each.port]);
  }
}

}  // namespace rejoin::app
