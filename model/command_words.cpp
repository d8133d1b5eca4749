#include "model/command_words.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/system.hpp"
#include "model/text/pattern.hpp"
#include "model/text/strings.hpp"

namespace rejoin {

namespace placeholders {
namespace {

using Filled = tl::expected<std::string, std::string>;
constexpr std::size_t kNowhere = std::string_view::npos;

bool is_name(std::string_view text) {
  return !text.empty() &&
         algo::all_of(text, [](char c) { return (c >= 'a' && c <= 'z') || c == '_' || c == '-'; });
}

PlaceholderScope strict_if(bool is_strict, PlaceholderScope scope) {
  scope.is_strict = scope.is_strict || is_strict || !scope.system.role.empty() ||
                    scope.system.deployment != Deployment{};
  return scope;
}

// The first `wanted` outside of nested braces.
std::size_t find_outside(std::string_view text, char wanted) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (depth == 0 && text[at] == wanted) return at;
    depth += text[at] == '{' ? 1 : text[at] == '}' ? -1 : 0;
  }
  return kNowhere;
}

// The size of the `{name|...}` with which the text begins. 0: it begins with something else.
std::size_t formatted_list_size(std::string_view text) {
  const std::size_t bar = text.find('|');
  if (!text.starts_with('{') || bar == kNowhere || !is_name(text.substr(1, bar - 1))) return 0;
  const std::size_t end = find_outside(text.substr(1), '}');
  return end == kNowhere ? 0 : end + 2;
}

std::optional<std::vector<NodeId>> list_named(const std::string& name,
                                              const PlaceholderScope& scope) {
  const auto& roles = scope.system.roles;
  const bool is_own = name == "peers" || name == "others";
  const auto role = roles.find(is_own ? scope.system.role : name);
  if (role == roles.end() && !is_own) return std::nullopt;
  std::vector<NodeId> out = role == roles.end() ? scope.nodes : role->second;
  if (role == roles.end() && !scope.system.peers.empty()) out = scope.system.peers;
  if (name == "others") std::erase(out, scope.self);
  return out;
}

// The last role that begins at or before the node. Nodes that join later are in no list.
std::pair<std::string, NodeId> role_and_first(const PlaceholderScope& scope) {
  std::pair<std::string, NodeId> out{"", NodeId(1)};
  for (const auto& [name, nodes] : scope.system.roles) {
    if (nodes.front() <= scope.self && nodes.front() >= out.second) out = {name, nodes.front()};
  }
  return out;
}

std::string unknown(std::string_view whole, const PlaceholderScope& scope) {
  std::string known;
  if (!scope.system.roles.empty()) known = ", {role}, {index}";
  for (const auto& [role, nodes] : scope.system.roles) known += ", {" + role + '}';
  for (const auto& [each, value] : scope.system.settings) known += ", {" + each + '}';
  return "nothing is known as {" + std::string(whole) +
         "}: {node}, {number}, {address}, {data}, {peers:8080}, {others:8080}" + known +
         (scope.system.settings.empty() ? ", or one of `settings`" : "");
}

std::string stray_dollar(std::string_view whole, bool is_file) {
  const std::string placeholder = '{' + std::string(whole) + '}';
  return "`$" + placeholder + "` leaves a `$` before the value: the placeholder is `" +
         placeholder + '`' +
         (is_file ? ", and `${" + placeholder + "}` stands for `$" + placeholder + "` itself" : "");
}

// `whole` is without the outer braces.
Filled formatted_list(std::string_view whole, const PlaceholderScope& scope, bool is_file) {
  const std::string name(whole.substr(0, whole.find('|')));
  const auto nodes = list_named(name, scope);
  if (!nodes) return tl::unexpected(unknown(name, scope));
  const std::string_view rest = whole.substr(name.size() + 1);
  const std::size_t bar = find_outside(rest, '|');
  std::string separator(bar == kNowhere ? "," : rest.substr(bar + 1));
  for (std::size_t at = 0; (at = separator.find("\\n")) != kNowhere;)
    separator.replace(at, 2, "\n");
  // A mistake is found even if the list is empty.
  Filled each = fill_in(rest.substr(0, bar), scope, is_file);
  std::string out;
  for (std::size_t i = 0; each && i < nodes->size(); ++i) {
    each = fill_in(rest.substr(0, bar),
                   {(*nodes)[i], scope.nodes, scope.system, scope.is_strict, scope.depth}, is_file);
    out += (i == 0 ? "" : separator) + each.value_or("");
  }
  return each ? out : each;
}

const std::string& text_of_setting(const std::string& name, const PlaceholderScope& scope) {
  const auto& own = scope.system.deployment.variant_of(scope.self).settings;
  return (own.contains(name) ? own : scope.system.settings).at(name);
}

Filled setting_named(const std::string& name, PlaceholderScope scope) {
  constexpr int kDepthMax = 8;
  const std::string& value = text_of_setting(name, scope);
  if (++scope.depth > kDepthMax)
    return tl::unexpected('{' + name + "} contains itself, or is nested too deeply");
  return scope.is_strict ? fill_in(value, scope, true) : value;
}

Filled value_of(std::string_view whole, const PlaceholderScope& scope) {
  const std::string name(whole.substr(0, whole.find(':')));
  const std::string port(whole.substr(std::min(whole.size(), name.size() + 1)));
  if (name == "env" && is_assignment(port + '=')) {
    if (!scope.system.deployment.dotenv.empty()) return '{' + std::string(whole) + '}';
    return tl::unexpected('{' + std::string(whole) +
                          "} has no value: name the file that defines it, as in `dotenv: .env`");
  }
  if (!algo::all_of(port, is_digit)) {
    return tl::unexpected("{" + std::string(whole) + "} needs a port as a number");
  }
  if (scope.is_strict && !port.empty()) {
    if (name == "number" || name == "data" || port.size() > 5 ||
        (port.size() == 5 && port > "65535")) {
      return tl::unexpected('{' + std::string(whole) + "} is not a host with a port up to 65535");
    }
  }
  const auto port_on = [&](NodeId node) {
    const auto number = parse_number<std::uint16_t>(port);
    if (!number) return port.empty() ? "" : ':' + port;
    return ':' + std::to_string(scope.system.deployment.port_on(node, *number));
  };
  if (scope.is_strict && !port.empty() && (name == "node" || name == "address"))
    return *value_of(name, scope) + port_on(scope.self);
  if (name == "node") return to_name(scope.self);
  if (name == "number") return std::to_string(scope.self.value & 0xffffU);
  if (name == "address") return ip_address_of(scope.self);
  if (name == "data") return "/data";
  if (const auto nodes = list_named(name, scope)) {
    return join(*nodes, ",", [&](NodeId node) { return ip_address_of(node) + port_on(node); });
  }
  const auto setting = scope.system.settings.find(std::string(whole));
  if (setting != scope.system.settings.end()) return setting_named(setting->first, scope);
  const auto [role, first] = role_and_first(scope);
  if (whole == "role" && !role.empty()) return role;
  if (whole == "index") return std::to_string((scope.self.value - first.value + 1) & 0xffffU);
  if (whole == "lbrace") return "{";
  return tl::unexpected(unknown(whole, scope));
}

// What separates the arguments that the word stands for. 0: it is one argument.
char separator_of(std::string_view word, const PlaceholderScope& scope, bool spreads_plain_list) {
  if (formatted_list_size(word) == word.size()) return word.ends_with("| }") ? ' ' : '\0';
  if (!spreads_plain_list || !word.starts_with('{') || word.find('}') != word.size() - 1) return 0;
  return list_named(std::string(word.substr(1, word.find_first_of(":}") - 1)), scope) ? ',' : '\0';
}

}  // namespace
}  // namespace placeholders

tl::expected<std::vector<std::string>, std::string> split_words(std::string_view text) {
  std::vector<std::string> out;
  bool is_word = false;
  char quote = 0;
  std::string word;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const std::size_t list = c == '{' ? placeholders::formatted_list_size(text.substr(at)) : 0;
    if (list != 0) {
      word += text.substr(at, list);
      at += list - 1;
      is_word = true;
    } else if (quote != 0) {
      if (c == quote) {
        quote = 0;
      } else {
        word += c;
      }
    } else if (c == '\'' || c == '"') {
      quote = c;
      is_word = true;
    } else if (c == '\\' && at + 1 < text.size()) {
      word += text[++at];
      is_word = true;
    } else if (c == ' ' || c == '\t' || c == '\n') {
      if (is_word) out.push_back(std::exchange(word, {}));
      is_word = false;
    } else {
      word += c;
      is_word = true;
    }
  }
  if (quote != 0) return tl::unexpected(std::string("it has a quote that is never closed"));
  if (is_word) out.push_back(std::move(word));
  return out;
}

tl::expected<std::string, std::string> fill_in(std::string_view text, const PlaceholderScope& scope,
                                               bool is_file, std::size_t* error_at) {
  using namespace placeholders;
  const PlaceholderScope within = strict_if(is_file, scope);
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = text.substr(at);
    const std::size_t end = rest.front() == '{' ? rest.find('}') : kNowhere;
    if (end == kNowhere) {
      out += rest.front();
      continue;
    }
    const std::string_view whole = rest.substr(1, end - 1);
    if (is_file && whole.starts_with('{') && rest.substr(end).starts_with("}}")) {
      out.append(whole).push_back('}');
      at += end + 1;
      continue;
    }
    // `{a|b}` may be a regular expression, unless it names a list or has a placeholder.
    const bool may_be_list = whole.find('{') != kNowhere ||
                             list_named(std::string(whole.substr(0, whole.find('|'))), scope);
    const std::size_t list = may_be_list ? formatted_list_size(rest) : 0;
    const bool is_setting = within.is_strict && scope.system.settings.contains(std::string(whole));
    if (list == 0 && !is_setting &&
        !is_name(whole.substr(0, whole.find(':')))) {  // JSON, for example
      out += '{';
      continue;
    }
    Filled value = list != 0 ? formatted_list(rest.substr(1, list - 2), within, is_file)
                             : value_of(whole, within);
    const bool follows_dollar = text.substr(0, at).ends_with('$') && whole != "lbrace";
    if ((!value || whole.starts_with("env:")) && is_file && follows_dollar) {
      out += '{';
      continue;
    }
    if (value && follows_dollar)
      value = tl::unexpected(stray_dollar(list != 0 ? rest.substr(1, list - 2) : whole, is_file));
    if (!value && error_at != nullptr) *error_at = at;
    if (!value) return value;
    out += *value;
    at += list != 0 ? list - 1 : end;
  }
  return out;
}

tl::expected<std::vector<std::string>, std::string> command_words(std::string_view command,
                                                                  const PlaceholderScope& scope,
                                                                  bool is_of_operator) {
  const auto words = split_words(command);
  if (!words) return words;
  const PlaceholderScope within = placeholders::strict_if(is_of_operator, scope);
  std::vector<std::string> out;
  for (const std::string& word : *words) {
    const auto& settings = scope.system.settings;
    const auto setting = algo::find_if(
        settings, [&word](const auto& each) { return word == '{' + each.first + '}'; });
    std::vector<std::string> parts = {word};
    if (setting != settings.end())
      parts = split_words(placeholders::text_of_setting(setting->first, scope)).value_or(parts);
    for (const std::string& part : parts) {
      const auto filled = fill_in(part, within, within.is_strict && setting != settings.end());
      if (!filled && (within.is_strict || setting == settings.end()))
        return tl::unexpected(filled.error());
      const bool follows_option = !out.empty() && out.back().starts_with('-');
      const char separator =
          placeholders::separator_of(part, scope, is_of_operator && !follows_option);
      std::string rest = filled.value_or(part);
      for (std::size_t at = 0;
           separator != 0 && (at = rest.find(separator)) != std::string::npos;) {
        out.push_back(rest.substr(0, at));
        rest.erase(0, at + 1);
      }
      if (separator == 0 || !rest.empty()) out.push_back(std::move(rest));
    }
  }
  return out;
}

std::string quoted_words(const std::vector<std::string>& words) {
  return join(words, " ", [](const std::string& word) {
    if (!word.empty() && word.find_first_of(" \t\n'\"\\") == std::string::npos) return word;
    if (word.find('\'') != std::string::npos && word.find('"') == std::string::npos)
      return '"' + word + '"';
    return '\'' + join(split_at(word, "'"), "'\\''") + '\'';
  });
}

std::string command_text(std::vector<std::string> words) {
  for (std::string& word : words) {
    for (std::size_t at = 0; (at = word.find('{', at)) != std::string::npos; ++at) {
      const std::size_t end = word.find_first_of(":}|", at);
      if (end != std::string::npos && placeholders::is_name(word.substr(at + 1, end - at - 1)))
        word.insert(at + 1, "lbrace}");
    }
  }
  return quoted_words(words);
}

bool is_assignment(std::string_view word) {
  const std::size_t equals = word.find('=');
  return equals != 0 && equals != std::string_view::npos && !is_digit(word.front()) &&
         algo::all_of(word.substr(0, equals), [](char c) { return is_alnum(c) || c == '_'; });
}

std::string problem_of_words(std::string_view command, const SystemOptions& system) {
  const std::vector<NodeId> nodes = {NodeId(1)};
  const auto words = command_words(command, {nodes.front(), nodes, system, /*is_strict=*/true});
  return !words ? words.error() : words->empty() ? "the command is empty" : "";
}

std::string problem_of_pattern(std::string_view pattern, const SystemOptions& system) {
  const std::vector<NodeId> nodes = {NodeId(1), NodeId(2)};
  const auto filled = fill_in(pattern, {nodes.front(), nodes, system}, true);
  if (!filled) return filled.error() + "; `{{name}}` stands for `{name}` itself";
  if (algo::count(split_pattern(*filled), std::vector<std::string>(1)) == 0) return {};
  return "the pattern has an empty alternative, which matches everything; `\\|` stands for `|` "
         "itself";
}

bool is_builtin_placeholder(std::string_view name) {
  constexpr std::string_view kNames[] = {"address", "data",   "index", "node",
                                         "number",  "others", "peers", "role"};
  return algo::count(kNames, name) != 0;
}

}  // namespace rejoin
