// Requests in HTTP/1.1 and to S3, and what their statuses mean (RFC 9110).
#include <re2/re2.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/text/strings.hpp"
#include "sim/servers/clients/requests/http_response.hpp"
#include "sim/servers/clients/requests/request_form.hpp"
#include "sim/servers/clients/wire/s3_signature.hpp"

namespace rejoin::sim::real {

namespace http_form {
namespace {

const std::string* find_header(const wire::Headers& headers, std::string_view lower_name) {
  for (const auto& [name, value] : headers) {
    if (ascii_lower(name) == lower_name) return &value;
  }
  return nullptr;
}

std::string_view without_line_breaks(std::string_view body) {
  while (body.ends_with('\n') || body.ends_with('\r')) body.remove_suffix(1);
  return body;
}

Syntax syntax_of_type(std::string_view content_type) {
  const std::string type = ascii_lower(trimmed(content_type.substr(0, content_type.find(';'))));
  if (type.ends_with("json")) return Syntax::json;
  if (type.ends_with("xml")) return Syntax::xml;
  return type == "application/x-www-form-urlencoded" ? Syntax::form : Syntax::raw;
}

std::string type_of_syntax(Syntax syntax) {
  if (syntax == Syntax::json) return "application/json";
  if (syntax == Syntax::xml) return "application/xml";
  return syntax == Syntax::form ? "application/x-www-form-urlencoded" : "text/plain; charset=utf-8";
}

// RFC 3986, 5.2.4. `path` starts with a slash.
std::string without_dot_segments(std::string_view path) {
  std::string out;
  while (!path.empty()) {
    const std::string_view segment = path.substr(0, path.find('/', 1));
    path.remove_prefix(segment.size());
    if (segment != "/." && segment != "/..") {
      out += segment;
      continue;
    }
    if (segment == "/.." && !out.empty()) out.erase(out.rfind('/'));
    if (path.empty()) out += '/';
  }
  return out;
}

// RFC 3986, 5.2.2. None: `location` is not a URI of that scheme.
std::optional<Route> resolve(std::string_view location, Route base, const std::string& scheme) {
  const std::uint16_t default_port = scheme == "https" ? 443 : 80;
  const std::string encoded =
      percent_encoded(location.substr(0, location.find('#')), "%!$&'()*+,/:;=?@[]");
  std::string_view rest = encoded;
  if (const std::size_t end = rest.find_first_of(":/?");
      end != std::string_view::npos && rest[end] == ':') {
    if (!ascii_lower(rest).starts_with(scheme + "://")) return std::nullopt;
    rest.remove_prefix(end + 1);
  }
  if (rest.starts_with("//")) {
    rest.remove_prefix(2);
    std::string_view host = rest.substr(0, rest.find_first_of("/?"));
    rest.remove_prefix(host.size());
    host.remove_prefix(host.rfind('@') + 1);
    std::optional<std::uint16_t> port = default_port;
    if (const std::size_t colon = host.rfind(':');
        colon != std::string_view::npos && !host.ends_with(']')) {
      if (colon + 1 != host.size()) port = parse_port(host.substr(colon + 1));
      host = host.substr(0, colon);
    }
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    if (!port || host.empty()) return std::nullopt;
    base = {.host = ascii_lower(host), .port = *port, .target = "/"};
  }
  if (rest.empty()) return base;
  const std::string_view path = rest.substr(0, rest.find('?'));
  std::string merged = base.target.substr(0, base.target.find('?'));
  if (!path.empty()) {
    merged.erase(path.starts_with('/') ? 0 : merged.rfind('/') + 1);
    merged += path;
  }
  base.target = without_dot_segments(merged) + std::string(rest.substr(path.size()));
  return base;
}

class HttpForm final : public RequestForm {
 public:
  struct Parts {
    std::string method;
    std::string target;
    std::string body;
  };

  HttpForm(const Basis& basis, Parts parts) : RequestForm(basis), parts_(std::move(parts)) {
    const std::string* const type = find_header(options().headers, "content-type");
    syntax_ = type != nullptr ? syntax_of_type(*type) : syntax_of_body(parts_.body);
    if (protocol() != Protocol::s3 || parts_.target == '/' + bucket()) return;
    Basis plain = basis;
    // These describe an object.
    algo::erase_if(plain.options.headers, [](const auto& header) {
      const std::string name = ascii_lower(header.first);
      return name.starts_with("if-") || name.starts_with("content-");
    });
    creation_ = std::make_unique<HttpForm>(plain, Parts{"PUT", '/' + bucket(), ""});
    creation_->rules.name = "the creation of the bucket";
  }

  // The only value that a scenario may give is `close`.
  [[nodiscard]] bool can_share_connection() const override {
    return find_header(options().headers, "connection") == nullptr;
  }
  [[nodiscard]] const RequestForm* bucket_creation() const override { return creation_.get(); }
  [[nodiscard]] std::string bucket() const override {
    return parts_.target.substr(1, parts_.target.find_first_of("/?", 1) - 1);
  }

  [[nodiscard]] Exchange begin(std::span<const Invocation> invocations,
                               const Sending& sending) const override {
    const Invocation& invocation = invocations.front();
    const Placeholders values = values_of(invocation);
    Route sent = sending.route;
    // S3 signs the slashes of a key as they are.
    const Syntax syntax = protocol() == Protocol::s3 ? Syntax::form : Syntax::uri;
    if (sent.target.empty()) sent.target = fill_template(parts_.target, syntax, values);
    const std::string body = fill_template(parts_.body, syntax_, values);
    wire::Headers headers = headers_for(values, sent, body, sending.keeps_connection);
    if (protocol() == Protocol::s3) {
      const S3Settings& keys = *options().s3;
      const auto signature =
          wire::sign_for_s3({parts_.method, sent.target, headers, body, keys.access_key,
                             keys.secret_key, keys.region, sending.unix_seconds});
      if (!signature) return Response::unsent("the request cannot be signed: " + signature.error());
      headers.insert(headers.end(), signature->begin(), signature->end());
    }
    std::string bytes = parts_.method + ' ' + sent.target + " HTTP/1.1\r\n";
    for (const auto& [name, value] : headers) bytes += name + ": " + value + "\r\n";
    const bool needs_content = invocation.wanted != Invocation::Wanted::nothing ||
                               invocation.may_decline || rules.needs_content();
    bytes.append("\r\n").append(body);
    const auto reader = std::make_shared<HttpResponseReader>(parts_.method == "HEAD");
    return StreamExchange{
        .request = std::move(bytes),
        .receive = [this, intent = invocation.intent, needs_content, sent, reader](
                       std::string_view data, StreamState state) -> std::optional<Response> {
          auto http = reader->receive(data, state);
          if (!http) return std::nullopt;
          if (!*http)
            return Response::broken(http->error(),
                                    reader->has_data() && state != StreamState::reset);
          const std::string coding = (*http)->coding;
          Response out = response_for(intent, **std::move(http), sent);
          if (coding.empty() || !needs_content || out.meaning != Meaning::success) return out;
          return Response::broken("cannot decode a body in " + excerpt(coding), true);
        },
        .asks_to_close = !sending.keeps_connection,
        .lacks_end = [reader] { return reader->lacks_end(); }};
  }

 private:
  [[nodiscard]] wire::Headers headers_for(const Placeholders& values, const Route& route,
                                          const std::string& body, bool keeps_connection) const {
    wire::Headers out;
    const auto add_default = [&](const char* name, std::string value) {
      if (find_header(options().headers, ascii_lower(name)) == nullptr)
        out.emplace_back(name, std::move(value));
    };
    add_default("Host", route.authority());
    if (!keeps_connection) add_default("Connection", "close");
    // RFC 9110, 12.5.3: without this, a server may use any coding.
    add_default("Accept-Encoding", "identity");
    for (const auto& [name, value] : options().headers)
      out.emplace_back(name, fill_template(value, Syntax::header, values));
    if (!body.empty()) add_default("Content-Type", type_of_syntax(syntax_));
    if (parts_.method != "GET" || !body.empty())
      out.emplace_back("Content-Length", std::to_string(body.size()));
    return out;
  }

  // Whether the status asks for the same request at another place (RFC 9110, 15.4). A 303, or a
  // 302 to a POST, may instead point to the result of a write that has been made, and repeating
  // that write would apply it twice.
  [[nodiscard]] bool asks_to_repeat(Intent intent, unsigned status) const {
    if (status == 301 || status == 307 || status == 308) return true;
    if (status != 302 && status != 303) return false;
    if (!has_effect(intent)) return true;
    return (status == 302 && parts_.method != "POST") || options().failed.has(status);
  }

  [[nodiscard]] Meaning meaning_of(Intent intent, unsigned status) const {
    if (has_effect(intent)) {
      if (options().failed.has(status)) return Meaning::refused;
      return options().acknowledged.has(status) ? Meaning::success : Meaning::unknown;
    }
    if (intent == Intent::read && status != 200 && options().not_found.has(status))
      return Meaning::missing;
    return status / 100 == 2 ? Meaning::success : Meaning::unknown;
  }

  [[nodiscard]] Response response_for(Intent intent, HttpResponse http, const Route& sent) const {
    const unsigned status = http.status;
    // S3 has no text around an object, so a line break there is a part of the value.
    if (protocol() != Protocol::s3) http.body.resize(without_line_breaks(http.body).size());
    Response out{
        .meaning = meaning_of(intent, status),
        .why = std::move(http.status_line),
        .is_complete = true,
        .number = status,
        .headers = std::move(http.headers),
        .content = status == 204 ? history::Datum() : history::Datum::text(std::move(http.body)),
        // RFC 9110, 15.3: the body of a 202 or a 303 describes the request, and is not its result.
        .is_result = status != 202 && (status <= 201 || status >= 400 || !has_effect(intent)),
        .keeps_connection = http.keeps_connection};
    if (protocol() == Protocol::s3) read_s3_error(intent, out.content.as_text(), out);
    out.is_error = out.meaning != Meaning::success;
    if (out.meaning < Meaning::refused || !asks_to_repeat(intent, status)) return out;
    const std::string* const location = find_header(out.headers, "location");
    const std::string scheme = uses_tls() ? "https" : "http";
    out.meaning = Meaning::refused;
    if (location == nullptr || location->empty()) {
      out.why += ", without a Location";
    } else {
      out.why += ", to " + excerpt(*location);
      out.redirect = resolve(*location, sent, scheme);
      if (!out.redirect) out.why += ", which is not an " + scheme + " URL";
    }
    out.is_rejected = !out.redirect;
    return out;
  }

  // The Amazon S3 API Reference, "Error responses". A change may also fail after the status 200.
  void read_s3_error(Intent intent, std::string_view body, Response& out) const {
    static const re2::RE2 kError(R"((?s)^\s*(?:<\?xml.*?\?>)?\s*<Error\b.*?<Code>([\w.]+)</Code>)");
    if (out.meaning == Meaning::success && !has_effect(intent)) return;
    const bool has_code =
        re2::RE2::PartialMatch(re2::StringPiece(body.data(), body.size()), kError, &out.code);
    if (has_code) out.why += " (" + out.code + ')';
    // A proxy or a missing bucket gives a 404 too. The reply to HEAD has no body to tell that.
    const bool is_other_404 =
        out.meaning == Meaning::missing && out.code != "NoSuchKey" && parts_.method != "HEAD";
    if (is_other_404 || (has_code && out.meaning == Meaning::success))
      out.meaning = Meaning::unknown;
    out.meaning = meaning_of_code(out.code, intent, out.meaning);
  }

  const Parts parts_;
  Syntax syntax_{};
  std::unique_ptr<HttpForm> creation_;
};

}  // namespace
}  // namespace http_form

ParsedForm parse_http_form(RequestForm::Basis basis, std::string method, std::string_view rest) {
  std::string target = rest.starts_with('/') ? take_word(rest) : "/";
  rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
  return std::make_unique<http_form::HttpForm>(
      basis, http_form::HttpForm::Parts{std::move(method), std::move(target), std::string(rest)});
}

ParsedForm parse_s3_form(RequestForm::Basis basis, std::string_view rest) {
  http_form::HttpForm::Parts parts{take_word(rest), take_word(rest), std::string(rest)};
  if (!parts.target.starts_with('/')) parts.target.insert(0, "/");
  if (!is_any_of(parts.method, {"GET", "HEAD", "PUT", "POST", "DELETE"}) || parts.target == "/") {
    return tl::unexpected(
        std::string("needs a method and an object, as in `s3 :9000 GET bucket/{key}`"));
  }
  if (!basis.options.s3) {
    return tl::unexpected(
        std::string("needs the keys of a user: `s3: { access-key: ID, secret-key: SECRET }`"));
  }
  if (parts.method == "PUT" && parts.body.empty() && parts.target.find("{key") != std::string::npos)
    basis.templates += parts.body = "{value}";
  return std::make_unique<http_form::HttpForm>(basis, std::move(parts));
}

}  // namespace rejoin::sim::real
