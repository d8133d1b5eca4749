#include "sim/scenario/parse/hints/yaml_cause.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include "model/algo.hpp"
#include "model/lookalikes.hpp"
#include "model/text/strings.hpp"

namespace rejoin::sim {

namespace {

struct Place {
  std::size_t line = 0;  // from 0
  std::size_t column = 0;
};

class Scanner {
 public:
  explicit Scanner(const std::vector<std::string>& lines) : lines_(lines) {}

  struct Open {
    char bracket = 0;  // or quote
    Place at;
  };
  struct Found {
    Open open;
    std::optional<Place> closed_by = {};  // by the wrong bracket, or with text behind the quote
  };

  [[nodiscard]] std::optional<Found> scan(std::size_t gave_up) {
    for (line_ = 0; line_ < lines_.size() && !found_; ++line_) {
      if (!skips_line()) scan_line(gave_up);
    }
    if (found_) return found_;
    if (quote_) return Found{late_quote_.value_or(*quote_)};
    if (!brackets_.empty()) return Found{late_bracket_.value_or(brackets_.back())};
    return std::nullopt;
  }

 private:
  [[nodiscard]] static std::size_t indentation(std::string_view line) {
    return std::min(line.find_first_not_of(' '), line.size());
  }

  // Lines of a block scalar (`about: |`) are text. Empty ones say nothing.
  [[nodiscard]] bool skips_line() {
    const std::string& line = lines_[line_];
    const std::size_t indent = indentation(line);
    if (indent == line.size()) return true;
    if (block_ && indent > *block_) return true;
    block_.reset();
    // What is in brackets or quotes is indented more than the line that they began in.
    const char first = line[indent];
    if (quote_ && !late_quote_ && indent <= indentation(lines_[quote_->at.line])) {
      late_quote_ = quote_;
    }
    if (!quote_ && !brackets_.empty() && !late_bracket_ && first != '}' && first != ']' &&
        indent <= indentation(lines_[brackets_.front().at.line])) {
      late_bracket_ = brackets_.back();
    }
    return false;
  }

  void scan_line(std::size_t gave_up) {
    const std::string& line = lines_[line_];
    bool begins = true;  // a value may begin here: a quote within a word is a letter
    for (std::size_t at = 0; at < line.size() && !found_; ++at) {
      const char c = line[at];
      if (quote_) {
        at = scan_quoted(line, at, gave_up);
        begins = false;
        continue;
      }
      const bool spaced = at == 0 || line[at - 1] == ' ';
      if (c == '#' && spaced) return;
      if (c == ' ' || c == '\t') continue;
      if (begins && (c == '"' || c == '\'')) {
        quote_ = Open{c, {line_, at}};
        late_quote_.reset();
      } else if ((c == '{' || c == '[') && (begins || !brackets_.empty())) {
        brackets_.push_back({c, {line_, at}});
        begins = true;
      } else if ((c == '}' || c == ']') && !brackets_.empty()) {
        close(c, {line_, at});
        begins = false;
      } else if (begins && (c == '&' || c == '!')) {
        at = std::min(line.find(' ', at), line.size());  // a name before the value
      } else if (begins && brackets_.empty() && (c == '|' || c == '>')) {
        block_ = indentation(line);
        return;
      } else {
        const bool last = at + 1 == line.size() || line[at + 1] == ' ';
        begins =
            (c == ',' && !brackets_.empty()) || (c == ':' && last) || (c == '-' && last && begins);
      }
    }
  }

  // From `at` on, within a quote; returns the last column that was looked at.
  [[nodiscard]] std::size_t scan_quoted(const std::string& line, std::size_t at,
                                        std::size_t gave_up) {
    const char quote = quote_->bracket;
    if (quote == '"' && line[at] == '\\') return at + 1;
    if (line[at] != quote) return at;
    if (quote == '\'' && at + 1 < line.size() && line[at + 1] == quote) return at + 1;
    const std::size_t next = line.find_first_not_of(" \t", at + 1);
    const bool goes_on = next != std::string::npos &&
                         std::string_view(",:]}#").find(line[next]) == std::string_view::npos;
    if (late_quote_ && line_ >= gave_up) {
      found_ = Found{*late_quote_};
    } else if (goes_on) {
      found_ = late_quote_ ? Found{*late_quote_} : Found{*quote_, Place{line_, next}};
    }
    quote_.reset();
    return at;
  }

  void close(char bracket, Place at) {
    const bool fits = (brackets_.back().bracket == '{') == (bracket == '}');
    if (!fits) {
      found_ = late_bracket_ ? Found{*late_bracket_} : Found{brackets_.back(), at};
    }
    brackets_.pop_back();
    if (brackets_.empty()) late_bracket_.reset();
  }

  const std::vector<std::string>& lines_;
  std::size_t line_ = 0;
  std::vector<Open> brackets_;
  std::optional<Open> quote_;
  // What was open still when a line came that cannot be within it.
  std::optional<Open> late_bracket_;
  std::optional<Open> late_quote_;
  std::optional<std::size_t> block_;  // the indentation of the key of a block scalar
  std::optional<Found> found_;
};

// Where the colon of `seed:5` is, or of one with something behind it that is no space.
std::optional<std::size_t> colon_without_space(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" -");
  const std::size_t colon = line.find(':');
  const bool is_key = colon != std::string_view::npos && first < colon && colon + 1 < line.size() &&
                      line[colon + 1] != ' ' && line[colon + 1] != '/' &&
                      is_label(line.substr(first, colon - first));
  return is_key ? std::optional(colon) : std::nullopt;
}

// A line of words without a `:`, as `seed = 1` and `// a comment` are: where its first word begins.
std::optional<std::size_t> words_alone(std::string_view line) {
  const std::size_t first = line.find_first_not_of(' ');
  const bool says_something = first != std::string_view::npos && line[first] != '#';
  const bool has_structure = line.ends_with(':') || line.find(": ") != std::string_view::npos ||
                             line.find_first_of("{}[],\"'|>") != std::string_view::npos ||
                             line.substr(std::min(first, line.size())).starts_with("- ") ||
                             line.starts_with("---");
  return says_something && !has_structure ? std::optional(first) : std::nullopt;
}

// What a line of words should have been.
Cause no_key(const Mark& mark, std::string_view words) {
  if (words.starts_with("//")) return {mark, "comments start with `#`, not with `//`", {}};
  const std::size_t equals = words.find('=');
  if (equals == std::string_view::npos) return {mark, "this line has no `:`", "write `key: value`"};
  const std::string_view key = words.substr(0, words.find_last_not_of(" =", equals) + 1);
  const std::string_view value =
      words.substr(std::min(words.find_first_not_of(" =", equals), words.size()));
  return {mark, "this line has no `:`",
          "did you mean `" + std::string(key) + ": " + std::string(value) + "`?"};
}

// `-key` and `-<tab>key`: where the `-` is.
std::optional<std::size_t> dash_without_space(std::string_view line) {
  const std::size_t first = line.find_first_not_of(' ');
  const bool is_dash = first != std::string_view::npos && line[first] == '-' &&
                       first + 1 < line.size() && line[first + 1] != ' ' && line[first + 1] != '-';
  return is_dash && line.find(':') != std::string_view::npos ? std::optional(first) : std::nullopt;
}

// Without its `- ` or its `: ` a line is text, which goes on in the next one: looks at this line
// and at those before it.
std::optional<Cause> no_structure(const std::shared_ptr<const Source>& source, std::size_t at) {
  const std::vector<std::string>& lines = source->lines;
  const auto indentation = [&](std::size_t line) { return lines[line].find_first_not_of(' '); };

  for (std::size_t n = std::min(at + 1, lines.size()); n-- > 0 && n + 3 > at;) {
    if (const auto colon = colon_without_space(lines[n])) {
      return Cause{mark_at(source, n, *colon), "a space is missing after this `:`", {}};
    }
    if (const auto dash = dash_without_space(lines[n])) {
      return Cause{mark_at(source, n, *dash), "a space is missing after this `-`", {}};
    }
    const auto odd = find_lookalike(lines[n]);
    if (!odd) {
      // A text that goes on is indented more than what follows it.
      const bool may_be_key = n < at && at < lines.size() && indentation(n) == indentation(at);
      const auto words = may_be_key ? words_alone(lines[n]) : std::nullopt;
      if (words)
        return no_key(mark_at(source, n, *words), std::string_view(lines[n]).substr(*words));
      continue;
    }
    const bool begins = lines[n].find_first_not_of(' ') == odd->at;
    if (odd->plain == ":")
      return Cause{mark_at(source, n, odd->at), "this character is not `:`", {}};
    if (odd->plain == "-" && begins)
      return Cause{mark_at(source, n, odd->at), "this character is not `-`", {}};
    if (odd->plain == " " && begins) {
      return Cause{mark_at(source, n, odd->at), "this character is not a space",
                   "indent with spaces"};
    }
    if (odd->plain == "\"" || odd->plain == "'") {
      return Cause{mark_at(source, n, odd->at), "this character is not an ASCII quote",
                   "write \" or '"};
    }
  }
  return std::nullopt;
}

// What is missing before the second `:` of a value: `{ crash: node-3 for: 5s }`.
std::string second_colon(std::string_view before) {
  const std::string quotes = "quote text that contains `: `";
  const auto count = [&](char c) { return algo::count(before, c); };
  const std::size_t begin = before.find_last_of(" {,") + 1;
  const std::string key(before.substr(begin));
  if (count('{') <= count('}') || !is_label(key)) return quotes;
  const std::size_t last = before.find_last_not_of(' ', begin - 1);
  const bool no_value = last != std::string_view::npos && before[last] == ':';
  return no_value ? "write `{ " + key + ": ... }`, with its own braces"
                  : "a comma is missing before `" + key + "`";
}

// By the character at which the parser gave up.
std::optional<Cause> at_character(const Mark& gave_up, std::string_view line) {
  const auto column = static_cast<std::size_t>(gave_up.column - 1);
  if (column >= line.size()) return std::nullopt;
  const char c = line[column];
  const std::string what = std::string("`") + c + "`";
  const std::size_t before =
      column == 0 ? std::string::npos : line.find_last_not_of(' ', column - 1);
  if (c == ':') {
    const std::size_t closing = line.find_first_of("{}", column);
    if (closing != std::string_view::npos && line[closing] == '}' &&
        line.find('{') == std::string_view::npos) {
      return Cause{gave_up, "a `{` is missing before the `}` of this line", {}};
    }
    if (!line.starts_with(' ') && line.substr(0, column).find(": ") == std::string_view::npos) {
      return Cause{gave_up, "this line continues the text above, which has no `:`",
                   "a scenario begins with `format: 1`, and each line is `key: value`"};
    }
    if (line.substr(0, column).find(": ") == std::string_view::npos) {
      return Cause{gave_up, "this line continues the value above, because it is indented further",
                   "align all keys of a map in the same column"};
    }
    return Cause{gave_up, "a second `:` in one value", second_colon(line.substr(0, column))};
  }
  const std::string_view word = line.substr(0, column);
  const std::size_t begin = word.find_last_of(" [{") + 1;
  if (c == '[' &&
      is_any_of(word.substr(begin), {"random", "owner", "owners", "primary", "zone", "twin"})) {
    return Cause{gave_up, "this character is not `(`",
                 "write " + std::string(word.substr(begin)) + "(...), with round brackets"};
  }
  if ((c == '{' || c == '[') && before + 1 == column) {
    return Cause{gave_up, "a " + what + " within a value",
                 "quote text that contains brackets; write a range as key-1..key-9"};
  }
  if (c == '}' || c == ']') return Cause{gave_up, "this " + what + " has no opening bracket", {}};
  if (before != std::string::npos && (line[before] == ']' || line[before] == '}')) {
    return Cause{gave_up, "unexpected text after a list or map",
                 "put a list of lists in outer brackets: [[node-1], [others]]"};
  }
  if (line.substr(column).starts_with("```")) {
    return Cause{gave_up, "a Markdown code fence is not part of a scenario",
                 "remove its two lines"};
  }
  if (column > 0 && line[column - 1] == '*') {
    const bool begins = line.find_first_not_of(' ') + 1 == column;
    return Cause{gave_up, begins ? "expected `-`, not `*`" : "`*` is not a valid value",
                 begins ? "each step and each item of a list begins with `- `"
                        : "wildcards are not supported: use `nodes` for every node, or a range "
                          "such as key-1..key-9"};
  }
  if (c == '-') {
    return Cause{gave_up, "a `- ` within a line",
                 "write an inline list as [key-1, key-2], and a negative number without a space"};
  }
  if (c == '?') return Cause{gave_up, "a `?` at the end of a value", "put the text in quotes"};
  if (std::string_view("@`%>|").find(c) != std::string_view::npos) {
    return Cause{gave_up, "a value cannot start with " + what, "put the text in quotes"};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Cause> find_unclosed(const Mark& gave_up) {
  const std::shared_ptr<const Source>& source = gave_up.source;
  const auto found =
      Scanner(source->lines).scan(static_cast<std::size_t>(std::max(gave_up.line - 1, 0)));
  if (!found) return std::nullopt;
  const auto mark = [&](const Place& at) { return mark_at(source, at.line, at.column); };
  const char open = found->open.bracket;
  const std::string what = std::string("`") + open + "`";
  const bool is_quote = open == '"' || open == '\'';
  const std::string closing = is_quote ? what : open == '{' ? "`}`" : "`]`";
  if (!found->closed_by) {
    return Cause{mark(found->open.at), "this " + what + " is never closed",
                 "a " + closing + " is missing"};
  }
  const Place& by = *found->closed_by;
  if (is_quote) {
    return Cause{mark(by), "unexpected text after a quoted value",
                 open == '\'' ? "within '...' an apostrophe is written twice: ''"
                              : "within \"...\" a quote is written \\\""};
  }
  return Cause{mark(found->open.at),
               "this " + what + " is closed by the `" + source->lines[by.line][by.column] +
                   "` in line " + std::to_string(by.line + 1),
               "a " + closing + " is missing before it"};
}

std::optional<Cause> find_cause(const Mark& gave_up) {
  const std::vector<std::string>& lines = gave_up.source->lines;
  const auto at = static_cast<std::size_t>(gave_up.line - 1);
  if (auto cause = find_unclosed(gave_up)) return cause;
  if (auto cause = no_structure(gave_up.source, at)) return cause;
  if (at >= lines.size()) return std::nullopt;
  const std::size_t indent = std::min(lines[at].find_first_not_of(' '), lines[at].size());
  if (static_cast<std::size_t>(gave_up.column - 1) == indent && indent > 0) {
    return Cause{gave_up, "the indentation of this line matches no enclosing level",
                 "align all keys of a map in the same column"};
  }
  return at_character(gave_up, lines[at]);
}

bool is_quote_closed(const std::vector<std::string>& lines, std::size_t line, std::size_t column) {
  const char quote = lines[line][column];
  for (std::size_t at = column + 1; line < lines.size(); ++line, at = 0) {
    const std::string& text = lines[line];
    for (; at < text.size(); ++at) {
      if (quote == '"' && text[at] == '\\') {
        ++at;
      } else if (text[at] == quote) {
        if (quote == '"' || at + 1 >= text.size() || text[at + 1] != quote) return true;
        ++at;  // an apostrophe
      }
    }
  }
  return false;
}

}  // namespace rejoin::sim
