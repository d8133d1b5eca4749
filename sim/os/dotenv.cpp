#include "sim/os/dotenv.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string_view>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "sim/os/descriptor.hpp"

namespace rejoin::os {

namespace dotenv {
namespace {

using Text = tl::expected<std::string, std::string>;
constexpr std::size_t kNone = std::string_view::npos;
constexpr std::size_t kSizeMaxBytes = std::size_t{16} << 20;  // of the file, and of all values
constexpr int kNestingMax = 32;

std::size_t name_size(std::string_view text) {
  if (text.empty() || is_digit(text.front())) return 0;
  std::size_t size = 0;
  while (size < text.size() && (is_alnum(text[size]) || text[size] == '_')) ++size;
  return size;
}

// The text begins with `{`.
std::size_t closing_brace(std::string_view text) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    depth += text[at] == '{' ? 1 : text[at] == '}' ? -1 : 0;
    if (depth == 0) return at;
  }
  return kNone;
}

// The inside of double quotes. An escaped `$` becomes `$$`, which expansion turns into `$`.
std::string unescaped(std::string_view text) {
  constexpr std::string_view kLetters = "abfnrtv\\";
  constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v\\";
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view next = text[at] == '\\' ? text.substr(at + 1, 4) : "";
    const auto octal = next.size() == 4 && next.starts_with('0')
                           ? parse_number<unsigned char>(next, 8)
                           : std::nullopt;
    if (octal) {
      out += static_cast<char>(*octal);
      at += next.size();
    } else if (next.starts_with('$')) {
      out += "$$";
      ++at;
    } else if (!next.empty() && kLetters.find(next.front()) != kNone) {
      out += kMeanings[kLetters.find(next.front())];
      ++at;
    } else {
      out += text[at];
    }
  }
  return out;
}

class Parser {
 public:
  Parser(std::string_view text, const Variables& outer) : text_(text), rest_(text), outer_(outer) {}

  // The error begins with the number of the line.
  tl::expected<Variables, std::string> parse() {
    for (skip(" \t\r\n"); !rest_.empty(); skip(" \t\r\n")) {
      const std::string_view before = text_.substr(0, text_.size() - rest_.size());
      if (rest_.starts_with('#')) {
        take_until("\n");
      } else if (const auto done = statement(); !done) {
        return tl::unexpected(std::to_string(algo::count(before, '\n') + 1) + ": " + done.error());
      }
    }
    return variables_;
  }

 private:
  void skip(std::string_view characters) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(characters), rest_.size()));
  }

  std::string_view take_until(std::string_view characters) {
    const std::string_view out = rest_.substr(0, rest_.find_first_of(characters));
    rest_.remove_prefix(out.size());
    return out;
  }

  tl::expected<void, std::string> statement() {
    if (rest_.starts_with("export ") || rest_.starts_with("export\t")) take_until(" \t");
    const std::string name(trimmed(take_until("=:\n"), " \t\r"));
    const auto is_allowed = [](char c) {
      return is_name_char(c) || c == '.' || c == '[' || c == ']' || (c & 0x80) != 0;
    };
    if (name.empty() || !algo::all_of(name, is_allowed))
      return tl::unexpected<std::string>(
          "expected NAME=value, with letters, digits, `_`, `.` or `-` in NAME");
    if (rest_.empty() || rest_.starts_with('\n')) {
      if (const std::string* inherited = find_variable(outer_, name)) set(name, *inherited);
      return {};
    }
    rest_.remove_prefix(1);
    skip(" \t");
    const Text text = value();
    if (!text) return tl::unexpected("the value of " + name + ' ' + text.error());
    size_bytes_ += text->size();
    set(name, *text);
    return {};
  }

  void set(const std::string& name, const std::string& text) {
    const auto old = algo::find(variables_, name, &Variables::value_type::first);
    if (old == variables_.end()) {
      variables_.emplace_back(name, text);
    } else {
      old->second = text;
    }
  }

  Text value() {
    if (!rest_.starts_with('"') && !rest_.starts_with('\'')) {
      const std::string_view line = take_until("\n");
      return expanded(trimmed(line.substr(0, line.find(" #")), " \t\r"), 0);
    }
    const char quote = rest_.front();
    std::string inside;
    for (std::size_t at = 1; at < rest_.size(); ++at) {
      if (rest_[at] == quote) {
        rest_.remove_prefix(at + 1);
        return quote == '"' ? expanded(unescaped(inside), 0) : Text(inside);
      }
      if (rest_[at] == '\\' && at + 1 < rest_.size() && rest_[++at] != quote) inside += '\\';
      inside += rest_[at];
    }
    return tl::unexpected<std::string>("has a quote that is never closed");
  }

  [[nodiscard]] const std::string* lookup(std::string_view name) const {
    const std::string* outer = find_variable(outer_, std::string(name));
    return outer != nullptr ? outer : find_variable(variables_, std::string(name));
  }

  [[nodiscard]] Text expanded(std::string_view text, int depth) const {
    if (depth > kNestingMax) return tl::unexpected<std::string>("nests `${` too deeply");
    std::string out;
    for (std::size_t at = 0; at < text.size(); ++at) {
      const std::string_view next = text[at] == '$' ? text.substr(at + 1) : "";
      const std::size_t size = name_size(next);
      Text part = std::string(1, text[at]);
      if (next.starts_with('$')) {
        ++at;
      } else if (next.starts_with('{')) {
        const std::size_t end = closing_brace(next);
        if (end == kNone) return tl::unexpected<std::string>("has a `${` that is never closed");
        part = reference(next.substr(1, end - 1), depth);
        at += end + 1;
      } else if (size != 0) {
        part = reference(next.substr(0, size), depth);
        at += size;
      }
      if (!part) return part;
      out += *part;
      if (size_bytes_ + out.size() > kSizeMaxBytes)
        return tl::unexpected<std::string>("makes the variables larger than 16 MiB");
    }
    return out;
  }

  // The inside of `${...}`.
  [[nodiscard]] Text reference(std::string_view text, int depth) const {
    const std::string_view name = text.substr(0, name_size(text));
    const std::string* found = lookup(name);
    const std::string current = found != nullptr ? *found : "";
    text.remove_prefix(name.size());
    if (!name.empty() && text.empty()) return current;
    const bool is_set = text.starts_with(':') ? !current.empty() : found != nullptr;
    if (text.starts_with(':')) text.remove_prefix(1);
    switch (name.empty() || text.empty() ? '\0' : text.front()) {
      case '-':
        return is_set ? Text(current) : expanded(text.substr(1), depth + 1);
      case '+':
        return is_set ? expanded(text.substr(1), depth + 1) : Text("");
      case '?':
        if (is_set) return current;
        return tl::unexpected("requires " + std::string(name) + ", which is not set");
      default:
        return tl::unexpected<std::string>(
            "has a `${` that is neither ${NAME} nor ${NAME:-default}");
    }
  }

  std::string_view text_;
  std::string_view rest_;
  const Variables& outer_;
  Variables variables_;
  std::size_t size_bytes_ = 0;
};

}  // namespace
}  // namespace dotenv

const std::string* find_variable(const Variables& variables, const std::string& name) {
  const std::string* out = nullptr;
  for (const auto& [each, value] : variables) {
    if (each == name) out = &value;
  }
  return out;
}

tl::expected<Variables, std::string> read_dotenv(const std::string& path, const Variables& outer) {
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  std::string text;
  char block[4096];
  ::ssize_t size = -1;
  while (file && (size = file.read_some(block, sizeof block)) > 0) {
    text.append(block, static_cast<std::size_t>(size));
    if (text.size() > dotenv::kSizeMaxBytes)
      return tl::unexpected('`' + path + "` is larger than 16 MiB");
  }
  if (size < 0) return tl::unexpected("cannot read `" + path + "`: " + std::strerror(errno));
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  auto variables = dotenv::Parser(text, outer).parse();
  if (!variables) return tl::unexpected(path + ':' + variables.error());
  return variables;
}

}  // namespace rejoin::os
