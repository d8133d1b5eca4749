#include "sim/hosting/real/request_forms.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <sstream>

#include "sim/hosting/deep_json.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::string_view kAllowed =
    "`GET :8080/kv/{key}`, `PUT :8080/kv/{key} {value}`, or `redis :6379 GET {key}`";

std::string replaced(std::string text, std::string_view name, const std::string& with) {
  for (std::size_t at = 0; (at = text.find(name, at)) != std::string::npos; at += with.size()) {
    text.replace(at, name.size(), with);
  }
  return text;
}

// As RFC 3986, 2.1 has it, for all but unreserved characters.
std::string percent_encoded(std::string_view text) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
                          (c >= 'A' && c <= 'Z') ||
                          std::string_view("-._~").find(c) != std::string_view::npos;
    if (is_plain) {
      out += c;
    } else {
      out += {'%', kHex[byte >> 4U], kHex[byte & 15U]};
    }
  }
  return out;
}

bool is_read(OperationKind kind) {
  return kind == OperationKind::read;
}

// Reads that are refused, and changes of which it is certain that they were.
RequestForm::Answer refused() {
  return {.is_whole = true, .answer = SystemAnswer{.result = ResultKind::unavailable}};
}
RequestForm::Answer unknown() {
  return {.is_whole = true, .answer = std::nullopt};
}

std::string lower(std::string_view text) {
  std::string out(text);
  std::transform(out.begin(), out.end(), out.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return out;
}

// The body, when all of it has come (RFC 9112, 6.3).
std::optional<std::string> http_body(std::string_view head, std::string_view rest, bool has_ended) {
  const std::string fields = lower(head);
  if (fields.find("transfer-encoding: chunked") != std::string::npos) {
    std::string out;
    for (;;) {
      const std::size_t line = rest.find("\r\n");
      if (line == std::string_view::npos) return std::nullopt;
      std::size_t size = 0;
      std::from_chars(rest.data(), rest.data() + line, size, 16);
      if (size == 0) return out;
      const std::size_t left = rest.size() - line - 2;
      if (size > left || left - size < 2) return std::nullopt;
      out += rest.substr(line + 2, size);
      rest.remove_prefix(line + 2 + size + 2);
    }
  }
  constexpr std::string_view kLength = "content-length:";
  if (const std::size_t at = fields.find(kLength); at != std::string::npos) {
    const char* from = fields.data() + at + kLength.size();
    while (*from == ' ') ++from;
    std::size_t size = 0;
    std::from_chars(from, fields.data() + fields.size(), size);
    if (rest.size() < size) return std::nullopt;
    return std::string(rest.substr(0, size));
  }
  if (!has_ended) return std::nullopt;
  return std::string(rest);
}

}  // namespace

tl::expected<RequestForm, std::string> RequestForm::parse(std::string_view text,
                                                          std::string_view value_at) {
  RequestForm out;
  out.value_at_ = value_at;
  std::istringstream in{std::string(text)};
  std::string target;
  in >> out.method_ >> target;
  out.is_redis_ = out.method_ == "redis";
  if (target.empty()) target = " ";
  const char* const end = target.data() + target.size();
  const auto [rest, error] = std::from_chars(target.data() + 1, end, out.port_);
  const bool has_port = target.front() == ':' && error == std::errc{} && out.port_ != 0;
  const bool is_method =
      !out.method_.empty() && std::all_of(out.method_.begin(), out.method_.end(),
                                          [](char c) { return c >= 'A' && c <= 'Z'; });
  if (!has_port || (!out.is_redis_ && !is_method)) {
    return tl::unexpected("`" + std::string(text) + "` is no request: " + std::string(kAllowed));
  }
  if (out.is_redis_) {
    for (std::string word; in >> word;) out.words_.push_back(word);
    if (out.words_.empty() || rest != end) {
      return tl::unexpected("`" + std::string(text) +
                            "` names no command: " + std::string(kAllowed));
    }
    return out;
  }
  out.path_ = rest == end ? "/" : std::string(rest, end);
  if (out.path_.front() != '/') {
    return tl::unexpected("`" + std::string(text) + "` is no request: " + std::string(kAllowed));
  }
  std::getline(in >> std::ws, out.body_);
  return out;
}

std::string RequestForm::bytes_for(const SystemRequest& request, std::string_view host) const {
  if (is_redis_) {
    std::string out = "*" + std::to_string(words_.size()) + "\r\n";
    for (const std::string& each : words_) {
      const std::string word =
          replaced(replaced(each, "{key}", request.key), "{value}", request.value);
      out += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    }
    return out;
  }
  const std::string path = replaced(replaced(path_, "{key}", percent_encoded(request.key)),
                                    "{value}", percent_encoded(request.value));
  const std::string body =
      replaced(replaced(body_, "{key}", request.key), "{value}", request.value);
  std::string out = method_ + ' ' + path + " HTTP/1.1\r\nHost: " + std::string(host) + ':' +
                    std::to_string(port_) + "\r\nConnection: close\r\n";
  if (!body.empty() && body.front() == '{') out += "Content-Type: application/json\r\n";
  if (method_ != "GET" || !body.empty()) {
    out += "Content-Length: " + std::to_string(body.size()) + "\r\n";
  }
  return out + "\r\n" + body;
}

std::string RequestForm::lacks(OperationKind kind) const {
  std::string text = path_ + ' ' + body_;
  for (const std::string& word : words_) text += ' ' + word;
  if (text.find("{key}") == std::string::npos) return "has no {key}: all keys would be one";
  const bool writes = kind == OperationKind::write;
  if (writes && text.find("{value}") == std::string::npos) return "has no {value} to write";
  // JSON has braces, too, and quotes behind them.
  for (std::size_t at = 0; (at = text.find('{', at)) != std::string::npos; ++at) {
    const std::size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-_", at + 1);
    if (end == std::string::npos || end == at + 1 || text[end] != '}') continue;
    const std::string name = text.substr(at, end - at + 1);
    if (name != "{key}" && name != "{value}")
      return "has " + name + ", and knows {key} and {value}";
  }
  return {};
}

RequestForm::Answer RequestForm::read(OperationKind kind, std::string_view received,
                                      bool has_ended) const {
  Answer out =
      is_redis_ ? read_redis(kind, received, has_ended) : read_http(kind, received, has_ended);
  const bool is_refused = out.answer && out.answer->result == ResultKind::unavailable;
  if (is_refused) out.refusal = received.substr(0, received.find_first_of("\r\n"));
  return out;
}

std::optional<std::string> RequestForm::value_of(std::string_view body) const {
  if (value_at_.empty()) {
    while (body.ends_with('\n') || body.ends_with('\r')) body.remove_suffix(1);
    return std::string(body);
  }
  reject_deep_json(body, "the server");
  const auto json = nlohmann::json::parse(body, nullptr, false);
  try {
    const auto& found = json.at(nlohmann::json::json_pointer(value_at_));
    if (found.is_null()) return std::nullopt;
    return found.is_string() ? found.get<std::string>() : found.dump();
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

RequestForm::Answer RequestForm::read_http(OperationKind kind, std::string_view received,
                                           bool has_ended) const {
  const std::size_t end = received.find("\r\n\r\n");
  const auto cut_off = [&]() -> Answer {
    if (!has_ended) return {};
    return is_read(kind) ? refused() : unknown();
  };
  constexpr std::size_t kStatusAt = 9;  // HTTP/1.1 200
  if (end == std::string_view::npos || received.size() < kStatusAt + 3) return cut_off();
  int status = 0;
  std::from_chars(received.data() + kStatusAt, received.data() + kStatusAt + 3, status);
  const auto body = http_body(received.substr(0, end), received.substr(end + 4), has_ended);
  if (!body) return cut_off();
  const bool is_well = status >= 200 && status < 300;
  if (!is_read(kind)) {
    if (is_well) return {.is_whole = true, .answer = SystemAnswer{.result = ResultKind::ok}};
    return status >= 400 && status < 500 ? refused() : unknown();
  }
  const auto value = is_well ? value_of(*body) : std::nullopt;
  if (value) {
    return {.is_whole = true, .answer = SystemAnswer{.result = ResultKind::value, .value = *value}};
  }
  if (!is_well && status != 404) return refused();
  return {.is_whole = true, .answer = SystemAnswer{.result = ResultKind::not_found}};
}

// RESP: `+OK`, `-ERR ...`, `:1`, `$5`, and `$-1` for nothing.
RequestForm::Answer RequestForm::read_redis(OperationKind kind, std::string_view received,
                                            bool has_ended) {
  const std::size_t end = received.find("\r\n");
  if (end == std::string_view::npos) {
    if (!has_ended) return {};
    return is_read(kind) ? refused() : unknown();
  }
  const char type = received.front();
  if (type == '-') return refused();
  // No answer of this protocol: somebody else listens there.
  if (std::string_view("+:*$").find(type) == std::string_view::npos) {
    return is_read(kind) ? refused() : unknown();
  }
  if (type != '$') return {.is_whole = true, .answer = SystemAnswer{.result = ResultKind::ok}};
  long size = 0;
  std::from_chars(received.data() + 1, received.data() + end, size);
  if (size < 0) {
    const ResultKind result = is_read(kind) ? ResultKind::not_found : ResultKind::ok;
    return {.is_whole = true, .answer = SystemAnswer{.result = result}};
  }
  const auto length = static_cast<std::size_t>(size);
  if (received.size() < end + 2 + length) return has_ended ? refused() : Answer{};
  return {.is_whole = true,
          .answer = SystemAnswer{.result = ResultKind::value,
                                 .value = std::string(received.substr(end + 2, length))}};
}

}  // namespace rejoin::sim::real
