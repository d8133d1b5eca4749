// Unary gRPC calls that are written as JSON, and what their statuses mean.
#include <nlohmann/json.hpp>
#include <utility>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "model/json_depth.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/servers/clients/requests/request_form.hpp"
#include "sim/servers/clients/wire/encodings.hpp"

namespace rejoin::sim::real {

namespace grpc_form {
namespace {

using Json = nlohmann::ordered_json;
using Kind = wire::ProtoField::Kind;

constexpr std::string_view kList = "list";  // a method by which `init` gets ProtoTypes::describe
constexpr std::size_t kDetailBytesMax = 500;

// gRPC's "Status codes and their use": with these, a server rejects a call for what it asks. The
// others may follow a change, even RESOURCE_EXHAUSTED (a reply that is too large) and ABORTED.
bool is_rejection(std::string_view status) {
  return is_any_of(status,
                   {"INVALID_ARGUMENT", "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED",
                    "FAILED_PRECONDITION", "OUT_OF_RANGE", "UNIMPLEMENTED", "UNAUTHENTICATED"});
}

// Puts quotes around the placeholders that have none, so that the template is JSON.
std::string quoted_placeholders(std::string_view text) {
  std::string out;
  bool in_string = false;
  while (!text.empty()) {
    const PlaceholderUse use = placeholder_at(text);
    const bool is_bare = !in_string && !use.name.empty();
    const std::string_view part = text.substr(0, is_bare ? use.size : text[0] == '\\' ? 2 : 1);
    in_string = in_string != (part == "\"");
    out += is_bare ? '"' + std::string(part) + '"' : std::string(part);
    text.remove_prefix(part.size());
  }
  return out;
}

class GrpcForm final : public RequestForm {
 public:
  GrpcForm(Basis basis, std::string method, Json message)
      : RequestForm(std::move(basis)), method_(std::move(method)), message_(std::move(message)) {}

  [[nodiscard]] std::string misfit(const wire::ProtoTypes& types) const override {
    if (method_ == kList) return {};
    const auto method = types.method(method_);
    if (!method) return method.error();
    Placeholders samples;
    for (const std::string& each : placeholders_in(message_.dump()))
      samples.push_back({each, history::Datum()});
    const auto json = filled(**method, message_, "", samples);
    if (!json) return json.error();
    if (const auto message = (*method)->encode(*json); !message && samples.empty())
      return message.error();
    const ReplyPart part = rules.output.value_or(ReplyPart());
    if (part.kind != ReplyPart::Kind::member || !placeholders_in(part.name).empty()) return {};
    const auto field = (*method)->response_field(part.name);
    return field ? "" : field.error();
  }

  [[nodiscard]] Exchange begin(std::span<const Invocation> invocations,
                               const Sending& sending) const override {
    if (method_ == kList) {
      return Response{.meaning = Meaning::success,
                      .is_complete = true,
                      .code = "OK",
                      .content = history::Datum::text(sending.types->describe())};
    }
    const Placeholders values = values_of(invocations.front());
    const auto method = sending.types->method(method_);
    auto message = method.and_then([&](const wire::ProtoMethod* found) {
      return filled(*found, message_, "", values).and_then([found](const std::string& json) {
        return found->encode(json);
      });
    });
    if (!message)
      throw InputError('`' + name() + "` does not fit the server's types: " + message.error());
    GrpcExchange out{.call = envelope(invocations.front(), sending.route),
                     .conclude = [this, method = *method, intent = invocations.front().intent](
                                     const wire::GrpcResult& result) {
                       return response_for(*method, intent, result);
                     }};
    out.call.method = (*method)->name();
    out.call.message = *std::move(message);
    return out;
  }

  [[nodiscard]] wire::GrpcCall envelope(const Invocation& invocation,
                                        const Route& route) const override {
    wire::GrpcCall out{.authority = route.authority(), .is_secure = uses_tls()};
    for (const auto& [name, text] : options().headers) {
      const std::string lower = ascii_lower(name);
      const std::string value = fill_template(text, Syntax::header, values_of(invocation));
      if (lower == "host") {
        out.authority = value;
      } else if (!is_any_of(lower, {"content-type", "connection", "te"})) {  // gRPC has its own
        out.metadata.emplace_back(lower, value);
      }
    }
    return out;
  }

 private:
  // The JSON text of a part of the message. A placeholder is converted to the type of its field.
  // NOLINTNEXTLINE(misc-no-recursion): parse_grpc_form limits the depth.
  static tl::expected<std::string, std::string> filled(const wire::ProtoMethod& method,
                                                       const Json& part, const std::string& pointer,
                                                       const Placeholders& values) {
    if (part.is_structured()) {
      std::string out(1, part.is_array() ? '[' : '{');
      for (const auto& item : part.items()) {
        const std::string name = fill_template(item.key(), Syntax::raw, values);
        auto inner = filled(method, item.value(),
                            pointer + (Json::json_pointer() / name).to_string(), values);
        if (!inner) return inner;
        out +=
            (out.size() == 1 ? "" : ",") + (part.is_array() ? "" : json_text(name) + ':') + *inner;
      }
      return out + (part.is_array() ? ']' : '}');
    }
    const auto field = method.request_field(pointer);
    if (!field) return tl::unexpected(field.error());
    if (!part.is_string()) return part.dump();
    const auto& text = part.get_ref<const std::string&>();
    if (placeholders_in(text).empty()) return part.dump();
    const PlaceholderUse use = placeholder_at(text);
    const auto whole =
        use.size == text.size() ? algo::find(values, use.name, &Placeholder::name) : values.end();
    if (field->kind == Kind::other && whole != values.end())
      return fill_template(text, Syntax::json, values);
    const std::string plain = fill_template(text, Syntax::raw, values);
    const bool is_encoded =
        whole != values.end() && use.encoding.value_or(whole->encoding) == ValueEncoding::base64;
    return field->kind == Kind::bytes ? '"' + (is_encoded ? plain : wire::to_base64(plain)) + '"'
                                      : json_text(plain);
  }

  [[nodiscard]] Response response_for(const wire::ProtoMethod& method, Intent intent,
                                      const wire::GrpcResult& result) const {
    using Ending = wire::GrpcResult::Kind;
    if (result.kind == Ending::unprocessed) return Response::unsent(result.detail);
    if (result.kind != Ending::status)
      return Response::broken(result.detail, result.kind == Ending::malformed);
    const std::string code(wire::grpc_status_name(result.status));
    Response out{.meaning = Meaning::success,
                 .why = "gRPC " + code,
                 .is_complete = true,
                 .is_error = result.status != 0,
                 .number = result.status,
                 .code = code,
                 .headers = result.metadata};
    if (!out.is_error) {
      auto json = method.decode(result.message);
      if (!json) return Response::broken("the reply is not a valid message: " + json.error(), true);
      out.content = history::Datum::text(*std::move(json));
      out.method = &method;
      return out;
    }
    if (!result.detail.empty())
      out.why += ": " + printable(result.detail.substr(0, kDetailBytesMax));
    out.content = history::Datum::text("{\"code\":" + std::to_string(result.status) +
                                       ",\"message\":" + json_text(result.detail) + '}');
    const bool is_missing = intent == Intent::read && code == "NOT_FOUND";
    out.meaning = meaning_of_code(code, intent,
                                  is_missing           ? Meaning::missing
                                  : is_rejection(code) ? Meaning::refused
                                                       : Meaning::unknown);
    return out;
  }

  const std::string method_;
  const Json message_;
};

}  // namespace
}  // namespace grpc_form

ParsedForm parse_grpc_form(RequestForm::Basis basis, std::string_view rest) {
  std::string method = take_word(rest);
  if (method.starts_with('/')) method.erase(0, 1);
  if (method != grpc_form::kList && method.find('/') == std::string::npos) {
    return tl::unexpected(std::string(
        "needs a service and a method, as in `grpc :2379 kv.Store/Get {\"key\": {key}}`"));
  }
  const std::string text = rest.empty() ? "{}" : grpc_form::quoted_placeholders(rest);
  auto message =
      find_deep_json(text) ? grpc_form::Json() : grpc_form::Json::parse(text, nullptr, false);
  if (!message.is_object())
    return tl::unexpected("has the message " + excerpt(rest, "`") + ", which is not a JSON object");
  return std::make_unique<grpc_form::GrpcForm>(std::move(basis), std::move(method),
                                               std::move(message));
}

}  // namespace rejoin::sim::real
