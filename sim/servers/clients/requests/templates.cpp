#include "sim/servers/clients/requests/templates.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "model/text/byte_runs.hpp"
#include "model/text/strings.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/servers/clients/wire/encodings.hpp"

namespace rejoin::sim::real {

namespace {

std::string xml_escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (std::string_view("&<>\"'\t\r\n").find(c) == std::string_view::npos) {
      out += c;
    } else {
      out += "&#" + std::to_string(int{c}) + ';';
    }
  }
  return out;
}

std::string escaped_for(Syntax syntax, std::string_view text, bool in_string) {
  switch (syntax) {
    case Syntax::raw:
      break;
    case Syntax::uri:
      return percent_encoded(text);
    case Syntax::header:
      return percent_encoded(text, "!\"#$&'()*+,/:;<=>?@[\\]^`{|}");
    case Syntax::form:
      // Values contain a slash. It needs no escape, and a server that only splits at `=` would not
      // decode one.
      return percent_encoded(text, "/");
    case Syntax::json: {
      if (in_string && plain_json_run(text) == text.size()) break;
      const std::string quoted = json_text(text);
      return in_string ? quoted.substr(1, quoted.size() - 2) : quoted;
    }
    case Syntax::xml:
      return xml_escaped(text);
    case Syntax::pointer:
      return (nlohmann::json::json_pointer() / std::string(text)).to_string().substr(1);
  }
  return std::string(text);
}

std::string escaped_for(Syntax syntax, const history::Datum& value, bool in_string) {
  if (value.is_text()) return escaped_for(syntax, value.as_text(), in_string);
  const std::string json = history::to_json(value);
  return syntax == Syntax::json && !in_string ? json : escaped_for(syntax, json, in_string);
}

history::Datum encoded(const history::Datum& value, ValueEncoding encoding) {
  if (encoding == ValueEncoding::automatic || encoding == ValueEncoding::plain) return value;
  if (encoding == ValueEncoding::json) return history::Datum::text(history::to_json(value));
  const std::string text = value.is_text() ? std::string(value.as_text()) : history::to_json(value);
  return history::Datum::text(encoding == ValueEncoding::hex ? wire::to_hex(text)
                                                             : wire::to_base64(text));
}

// `name=...&name=...`
bool is_form_body(std::string_view text) {
  if (text.find_first_of(" \t\r\n\"") != std::string_view::npos) return false;
  for (;;) {
    const std::string_view pair = text.substr(0, text.find('&'));
    const std::size_t equals = pair.find('=');
    if (equals == 0 || equals == std::string_view::npos) return false;
    if (pair.size() == text.size()) return true;
    text.remove_prefix(pair.size() + 1);
  }
}

}  // namespace

Placeholders placeholders_of(const SystemRequest& request) {
  return {{"key", history::Datum::text(request.key)},
          {"value", history::Datum::text(request.value)}};
}

PlaceholderUse placeholder_at(std::string_view text) {
  if (!text.starts_with('{')) return {};
  // JSON has braces, too, and quotes behind them.
  const auto ends_variable = [](char c) { return !is_alnum(c) && c != '_'; };
  const std::size_t end =
      is_variable(text.substr(1))
          ? static_cast<std::size_t>(std::find_if(text.begin() + 5, text.end(), ends_variable) -
                                     text.begin())
          : text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-_", 1);
  if (end == std::string_view::npos) return {};
  using Ending = std::pair<std::string_view, std::optional<ValueEncoding>>;
  for (const auto& [ending, encoding] :
       {Ending("}", std::nullopt), Ending(":base64}", ValueEncoding::base64),
        Ending(":hex}", ValueEncoding::hex)}) {
    if (text.substr(end).starts_with(ending))
      return {text.substr(1, end - 1), encoding, end + ending.size()};
  }
  return {};
}

std::vector<std::string> placeholders_in(std::string_view text) {
  std::vector<std::string> out;
  for (; !text.empty(); text.remove_prefix(1)) {
    if (const std::string_view name = placeholder_at(text).name; !name.empty())
      out.emplace_back(name);
  }
  return out;
}

std::string fill_template(std::string_view text, Syntax syntax, const Placeholders& values) {
  std::string out;
  bool in_string = false;  // of JSON
  bool is_escaped = false;
  while (!text.empty()) {
    const PlaceholderUse use = placeholder_at(text);
    const auto known =
        use.name.empty() ? values.end() : algo::find(values, use.name, &Placeholder::name);
    if (known != values.end()) {
      const history::Datum value = encoded(known->value, use.encoding.value_or(known->encoding));
      const bool is_verbatim = known->is_token && syntax == Syntax::header &&
                               value.as_text().find_first_of("\r\n") == std::string_view::npos;
      out += escaped_for(is_verbatim ? Syntax::raw : syntax, value, in_string);
      text.remove_prefix(use.size);
      is_escaped = false;
      continue;
    }
    const char c = text.front();
    if (c == '"' && !is_escaped) in_string = !in_string;
    is_escaped = c == '\\' && !is_escaped;
    out += c;
    text.remove_prefix(1);
  }
  return out;
}

std::string fill_word(std::string_view word, const Placeholders& values) {
  // A hash tag of Redis, as in `{{key}}`, starts like a JSON object and is none.
  const bool is_json = word.find('"') != word.npos && syntax_of_body(word) == Syntax::json;
  return fill_template(word, is_json ? Syntax::json : Syntax::raw, values);
}

Syntax syntax_of_body(std::string_view text) {
  if (text == "{ops}" || (text.starts_with('{') && placeholder_at(text).name.empty())) {
    return Syntax::json;
  }
  Placeholders blanks;
  for (const std::string& name : placeholders_in(text)) {
    blanks.push_back({name, history::Datum::text("")});
  }
  if ((text.starts_with('[') || text.starts_with('"')) &&
      nlohmann::json::accept(fill_template(text, Syntax::json, blanks))) {
    return Syntax::json;
  }
  if (text.starts_with('<') && text.ends_with('>')) return Syntax::xml;
  return is_form_body(text) ? Syntax::form : Syntax::raw;
}

std::optional<std::string> decoded(const std::string& text, ValueEncoding encoding) {
  if (encoding == ValueEncoding::base64) return wire::from_base64(text);
  if (encoding == ValueEncoding::hex) return wire::from_hex(text);
  if (encoding != ValueEncoding::json) return text;
  const auto json = history::parse_json(text);
  if (!json) return std::nullopt;
  return json->is_text() ? std::string(json->as_text()) : text;
}

bool is_header_name(std::string_view text) {
  return !text.empty() && percent_encoded(text, "!#$%&'*+^`|") == text;
}

}  // namespace rejoin::sim::real
