#include "sim/init/requests/curl_command.hpp"

#include <algorithm>
#include <span>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "reports/terminal/errors.hpp"
#include "sim/init/deployments/shell_tokens.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/clients/wire/encodings.hpp"

namespace rejoin::app {

namespace curl_command {
namespace {

using Words = std::vector<std::string>;
using Done = tl::expected<void, std::string>;

struct Option {
  char letter;  // 0: none
  std::string_view name;
  bool has_value;
};

constexpr Option kOptions[] = {
    {'X', "request", true},
    {'H', "header", true},
    {'u', "user", true},
    {0, "url", true},
    {'d', "data", true},
    {0, "data-raw", true},
    {0, "data-binary", true},
    {0, "data-ascii", true},
    {0, "data-urlencode", true},
    {0, "json", true},
    {'T', "upload-file", true},
    {'F', "form", true},
    {'G', "get", false},
    {'A', "user-agent", true},
    {'b', "cookie", true},
    {0, "oauth2-bearer", true},
    {'k', "insecure", false},
    {0, "cacert", true},
    {'E', "cert", true},
    {0, "key", true},
    // These change only what curl prints or how long it waits, or ask for what our client does.
    {'L', "location", false},
    {0, "location-trusted", false},
    {'s', "silent", false},
    {'S', "show-error", false},
    {'v', "verbose", false},
    {'i', "include", false},
    {'f', "fail", false},
    {0, "fail-with-body", false},
    {'g', "globoff", false},
    {'N', "no-buffer", false},
    {'#', "progress-bar", false},
    {0, "no-progress-meter", false},
    {0, "http1.1", false},
    {0, "basic", false},
    {'4', "ipv4", false},
    {0, "compressed", false},
    {0, "post301", false},
    {0, "post302", false},
    {'o', "output", true},
    {'w', "write-out", true},
    {'D', "dump-header", true},
    {'m', "max-time", true},
    {0, "connect-timeout", true},
    {0, "retry", true}};

// POSIX, 2.2. Nothing is expanded.
tl::expected<std::string, std::string> unquoted(std::string_view word) {
  std::string out;
  char quote = 0;
  for (std::size_t at = 0; at < word.size(); ++at) {
    const char c = word[at];
    const char next = at + 1 < word.size() ? word[at + 1] : ' ';
    if (c == quote || (quote == 0 && (c == '"' || c == '\''))) {
      quote = quote == 0 ? c : '\0';
    } else if (quote != '\'' && c == '\\' &&
               (quote == 0 || std::string_view("\"\\$`\n").find(next) != std::string_view::npos)) {
      if (word[++at] != '\n') out += next;
    } else if (quote != '\'' &&
               (c == '`' || (c == '$' && (is_alnum(next) || next == '{' || next == '(' ||
                                          next == '_' || (next == '\'' && quote == 0))))) {
      return tl::unexpected('`' + std::string(word) +
                            "` needs a shell to expand it; write its value instead");
    } else {
      out += c;
    }
  }
  return out;
}

tl::expected<Words, std::string> words_of(std::string_view line) {
  const std::string text = reports::replaced(std::string(trimmed(line, " \t\r\n")), "\r\n", "\n");
  const auto tokens = deployments::shell_tokens(text, false);
  if (!tokens) return tl::unexpected(tokens.error());
  Words out;
  for (const deployments::ShellToken& token : *tokens) {
    // The rest only formats or saves the reply.
    if (token.is("|") || token.is(">") || token.is("2>") || token.is("2>&")) break;
    if (token.is_operator) {
      return tl::unexpected(
          token.is("\n") ? std::string("it has several lines; give one command to each --try")
                         : "it has the shell's operator `" + std::string(token.text) +
                               "`; give one command, and put quotes around its URL");
    }
    auto word = unquoted(token.text);
    if (!word) return tl::unexpected(word.error());
    out.push_back(*std::move(word));
  }
  if (out.empty() || (out.front() != "curl" && !out.front().ends_with("/curl")))
    return tl::unexpected(
        std::string("it does not start with `curl`; give other requests with --set"));
  return out;
}

std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto byte = text[at] == '%' ? sim::wire::from_hex(text.substr(at + 1, 2)) : std::nullopt;
    out += byte && !byte->empty() ? *byte : std::string(1, text[at]);
    if (byte && !byte->empty()) at += 2;
  }
  return out;
}

class Reader {
 public:
  tl::expected<CurlCommand, std::string> read(std::span<const std::string> words) {
    while (!words.empty()) {
      const std::string word = words.front();
      words = words.subspan(1);
      const Done done =
          word.size() > 1 && word.starts_with('-') ? read_options(word, words) : apply("url", word);
      if (!done) return tl::unexpected(done.error());
    }
    if (out_.port == 0) return tl::unexpected(std::string("it has no URL"));
    if (is_get_ && !out_.body.empty())
      out_.target += (out_.target.find('?') == std::string::npos ? '?' : '&') + out_.body;
    if (is_get_) out_.body.clear();
    if (!out_.parts.empty() && (is_get_ || !out_.body.empty()))
      return tl::unexpected(std::string("`-F` cannot be combined with `-G` or with other data"));
    const bool has_data = !out_.body.empty() || !out_.parts.empty();
    if (out_.method.empty()) out_.method = is_upload_ ? "PUT" : has_data ? "POST" : "GET";
    if (!out_.is_https) out_.tls.clear();
    if (out_.tls.contains("verify")) out_.tls.erase("ca");
    // A simulated node has no public certificate.
    if (out_.is_https && !out_.tls.contains("ca")) out_.tls["verify"] = "false";
    return out_;
  }

 private:
  // One long option, or several letters.
  Done read_options(const std::string& word, std::span<const std::string>& rest) {
    const bool is_long = word.starts_with("--");
    for (std::size_t at = 1; at < word.size();) {
      const std::size_t end = is_long ? std::min(word.find('='), word.size()) : at + 1;
      const std::string name = is_long ? word.substr(0, end) : std::string{'-', word[at]};
      const auto* const option = algo::find_if(kOptions, [&](const Option& each) {
        return is_long ? each.name == name.substr(2) : each.letter == word[at];
      });
      if (option == std::end(kOptions) || (is_long && !option->has_value && name != word))
        return tl::unexpected("the option `" + (is_long ? word : name) +
                              "` is not supported; remove it, or give the request with --set");
      if (!option->has_value) {
        std::ignore = apply(option->name, "");
        at = end;
      } else if (end < word.size()) {
        return apply(option->name, word.substr(is_long ? end + 1 : end));
      } else if (rest.empty()) {
        return tl::unexpected("the option `" + name + "` needs a value");
      } else {
        return apply(option->name, std::exchange(rest, rest.subspan(1)).front());
      }
    }
    return {};
  }

  Done apply(std::string_view name, const std::string& value) {
    if (name == "url") return read_url(value);
    if (name == "header") return read_header(value);
    if (name == "form") return read_part(value);
    if (name.starts_with("data") || name == "json") add_data(name, value);
    if (name == "request") out_.method = value;
    if (name == "request" && !is_any_of(value, {"GET", "PUT", "POST", "PATCH", "DELETE"}))
      return tl::unexpected("the method `" + value + "` is not GET, PUT, POST, PATCH or DELETE");
    if (name == "get") is_get_ = true;
    if (name == "upload-file") out_.body = "file";
    if (name == "upload-file") is_upload_ = true;
    if (name == "user" && value.find(':') == std::string::npos)
      return tl::unexpected(std::string("`-u` needs a password too: -u NAME:PASSWORD"));
    if (name == "user") out_.headers["Authorization"] = "Basic " + sim::wire::to_base64(value);
    if (name == "oauth2-bearer") out_.headers["Authorization"] = "Bearer " + value;
    if (name == "user-agent") out_.headers["User-Agent"] = value;
    if (name == "cookie" && value.find('=') == std::string::npos)
      return tl::unexpected(std::string("a file of cookies is not supported; write NAME=VALUE"));
    if (name == "cookie") out_.headers["Cookie"] = value;
    if (name == "insecure") out_.tls["verify"] = "false";
    if (name == "cacert") out_.tls["ca"] = value;
    if (name == "cert" || name == "key") out_.tls[std::string(name)] = value;
    return {};
  }

  void add_data(std::string_view name, std::string value) {
    if (name == "data-urlencode") {
      const std::size_t start = value.find('=') + 1;
      value = value.substr(0, start == 1 ? 0 : start) + percent_encoded(value.substr(start));
    } else if (value.starts_with('@') && name != "data-raw") {
      // A file that is not there still shows that the whole body is the value.
      value = os::read_or_empty(value == "@-" ? "" : value.substr(1));
      if (!json_or_discarded(value).is_structured()) value = "file";
    }
    if (name == "json") out_.headers.emplace("Content-Type", "application/json");
    append_item(out_.body, value, name == "json" ? "" : "&");
  }

  Done read_part(const std::string& part) {
    const std::size_t equals = part.find('=');
    if (equals == 0 || equals >= part.size() - 1)
      return tl::unexpected("the form field `" + part + "` is not NAME=VALUE or NAME=@FILE");
    const std::string value = part.substr(equals + 1, part.find(';', equals) - equals - 1);
    const bool is_read = value.starts_with('@') || value.starts_with('<');
    out_.parts.push_back({.place = ApiSlot::Place::form,
                          .name = part.substr(0, equals),
                          .example = is_read ? "file" : value,
                          .is_file = value.starts_with('@')});
    return {};
  }

  Done read_header(const std::string& line) {
    const std::size_t colon = line.find(':');
    if (colon == 0 || colon == std::string::npos)
      return tl::unexpected("the header `" + line + "` is not `Name: value`");
    std::string name = line.substr(0, colon);
    if (ascii_lower(name) == "content-type") name = "Content-Type";
    const std::string value(trimmed(line.substr(colon + 1)));
    // Our client frames a request itself. To curl, an empty value removes the header.
    if (!value.empty() && !is_any_of(ascii_lower(name), {"content-length", "connection"}))
      out_.headers[name] = value;
    return {};
  }

  Done read_url(const std::string& url) {
    if (out_.port != 0) return tl::unexpected('`' + url + "` would be a second URL");
    std::string rest = url.substr(0, url.find('#'));
    out_.is_https = ascii_lower(rest).starts_with("https://");
    if (out_.is_https || ascii_lower(rest).starts_with("http://"))
      rest.erase(0, rest.find('/') + 2);
    std::string host = rest.substr(0, rest.find_first_of("/?"));
    out_.target = percent_encoded(rest.substr(host.size()), "%!$&'()*+,/:;=?@[]");
    if (!out_.target.starts_with('/')) out_.target.insert(0, "/");
    if (const std::size_t at = host.rfind('@'); at != std::string::npos) {
      out_.headers.emplace("Authorization",
                           "Basic " + sim::wire::to_base64(percent_decoded(host.substr(0, at))));
      host.erase(0, at + 1);
    }
    const std::size_t colon = host.ends_with(']') ? std::string::npos : host.rfind(':');
    const std::string port = colon != std::string::npos ? host.substr(colon + 1)
                             : out_.is_https            ? "443"
                                                        : "80";
    out_.port = parse_number<std::uint16_t>(port).value_or(0);
    if (out_.port == 0 || host.empty())
      return tl::unexpected('`' + url + "` is not an http or https URL");
    return {};
  }

  CurlCommand out_;
  bool is_get_ = false;
  bool is_upload_ = false;
};

}  // namespace
}  // namespace curl_command

tl::expected<CurlCommand, std::string> CurlCommand::parse(std::string_view line) {
  const auto words = curl_command::words_of(line);
  if (!words) return tl::unexpected(words.error());
  return curl_command::Reader().read(std::span(*words).subspan(1));
}

ApiOperation CurlCommand::operation() const {
  ApiOperation out = ApiOperation::of_http(method, port, target, body);
  out.headers = headers;
  // Our client sends this type by itself for such a body, and none without a body.
  const auto type = headers.find("Content-Type");
  if (type != headers.end() &&
      (body.empty() || (type->second == "application/json" && body.starts_with('{'))))
    out.headers.erase(type->first);
  if (parts.empty()) return out;
  out.slots.insert(out.slots.end(), parts.begin(), parts.end());
  out.is_multipart = true;
  out.headers["Content-Type"] = "multipart/form-data; boundary=" + std::string(kFormBoundary);
  return out;
}

}  // namespace rejoin::app
