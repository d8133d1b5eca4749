// A phrase is a message template with a stable code: `step {step} never fired{}`. Only the
// migration of old files matches text against one.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "model/check.hpp"
#include "model/diagnosis.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

struct Phrase {
  using Fields = TreeMap<std::string, std::string>;

  std::string_view code;
  // `{name}` is a field, and `{}` any other text. Literal text must separate two placeholders.
  std::string_view pattern;

  // Takes one value for each placeholder, in order.
  [[nodiscard]] std::string text(std::initializer_list<std::string_view> values) const {
    std::string out;
    std::string_view rest = pattern;
    for (const std::string_view value : values) {
      CHECK_THAT(rest.find('{') != std::string_view::npos);
      out.append(rest.substr(0, rest.find('{'))).append(value);
      rest.remove_prefix(rest.find('}') + 1);
    }
    return out.append(rest);
  }

  // The same with the code, and the values of the named placeholders.
  [[nodiscard]] Diagnosis with(std::initializer_list<std::string_view> values) const {
    Diagnosis out{.code = std::string(code), .says = text(values)};
    std::string_view rest = pattern;
    for (const std::string_view value : values) {
      rest.remove_prefix(rest.find('{') + 1);
      if (rest.front() != '}') out.fields.emplace(rest.substr(0, rest.find('}')), value);
    }
    return out;
  }

  // The fields, if the whole message matches. Each placeholder takes as little as it can.
  [[nodiscard]] std::optional<Fields> match(std::string_view message) const {
    constexpr std::size_t kNone = std::string_view::npos;
    std::string_view rest = pattern;
    std::string_view literal = rest.substr(0, rest.find('{'));
    if (!message.starts_with(literal)) return std::nullopt;
    message.remove_prefix(literal.size());
    rest.remove_prefix(literal.size());
    Fields out;
    while (!rest.empty()) {
      const std::string_view name = rest.substr(1, rest.find('}') - 1);
      rest.remove_prefix(name.size() + 2);
      literal = rest.substr(0, rest.find('{'));
      rest.remove_prefix(literal.size());
      const std::size_t end = rest.empty() ? message.rfind(literal) : message.find(literal);
      if (end == kNone) return std::nullopt;
      if (!name.empty()) out.emplace(name, message.substr(0, end));
      message.remove_prefix(end + literal.size());
    }
    if (!message.empty()) return std::nullopt;
    return out;
  }
};

}  // namespace rejoin
