#include "sim/init/deployments/shell_tokens.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/text/strings.hpp"

namespace rejoin::app::deployments {

namespace {

std::size_t operator_size(std::string_view text) {
  const std::size_t digit = is_digit(text.front()) ? 1 : 0;
  for (const std::string_view each : {">>", ">&", ">|", "<<", "<&", ">", "<"}) {
    if (text.substr(digit).starts_with(each)) return digit + each.size();
  }
  for (const std::string_view each :
       {"&>>", "&>", "&&", "||", "|&", "&", "|", ";", "(", ")", "\n"}) {
    if (text.starts_with(each)) return each.size();
  }
  return 0;
}

tl::expected<std::size_t, std::string> word_size(std::string_view text, bool has_lists) {
  std::string open;  // the characters that close the quotes and substitutions around `at`
  std::size_t at = 0;
  for (; at < text.size(); ++at) {
    const char c = text[at];
    const std::string_view rest = text.substr(at);
    if (open.ends_with(c)) {
      open.pop_back();
    } else if (open.ends_with('\'')) {
      continue;
    } else if (c == '\\') {
      ++at;
    } else if (has_lists && node_list_size(rest) != 0) {
      at += node_list_size(rest) - 1;
    } else if (rest.starts_with("$(") || rest.starts_with("${")) {
      open += text[++at] == '(' ? ')' : '}';
    } else if (c == '"' || c == '`' || (c == '\'' && !open.ends_with('"'))) {
      open += c;
    } else if (c == '(' && open.ends_with(')')) {
      open += ')';
    } else if (open.empty() && std::string_view(" \t\n&|;()<>").find(c) != std::string_view::npos) {
      break;
    }
  }
  if (!open.empty()) return tl::unexpected(std::string("a closing ") + open.back() + " is missing");
  if (at > text.size())
    return tl::unexpected<std::string>("it ends in `\\`, so its next line is missing");
  return at;
}

}  // namespace

std::size_t node_list_size(std::string_view text) {
  if (!text.starts_with("{peers|") && !text.starts_with("{others|")) return 0;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    depth += text[at] == '{' ? 1 : text[at] == '}' ? -1 : 0;
    if (depth == 0) return at + 1;
  }
  return 0;
}

std::size_t variable_name_size(std::string_view text) {
  if (text.empty() || is_digit(text.front())) return 0;
  const auto end = algo::find_if(text, [](char c) { return !is_alnum(c) && c != '_'; });
  return static_cast<std::size_t>(end - text.begin());
}

tl::expected<std::vector<ShellToken>, std::string> shell_tokens(std::string_view line,
                                                                bool has_lists) {
  std::vector<ShellToken> out;
  while (!line.empty()) {
    const bool starts_line = out.empty() || out.back().is("\n");
    // After `&&` or `|`, a command continues on the next line.
    const bool is_open = starts_line || out.back().is("&&") || out.back().is("|");
    std::size_t size = 1;
    if (line.starts_with("\\\n") || (starts_line && line.starts_with("$ "))) {
      size = 2;
    } else if (line.starts_with('#')) {
      size = std::min(line.find('\n'), line.size());
    } else if (line.starts_with(' ') || line.starts_with('\t') ||
               (is_open && line.starts_with('\n'))) {
      size = 1;
    } else if (operator_size(line) != 0) {
      size = operator_size(line);
      out.push_back({line.substr(0, size), true});
    } else {
      const auto word = word_size(line, has_lists);
      if (!word) return tl::unexpected(word.error());
      size = *word;
      out.push_back({line.substr(0, size), false});
    }
    line.remove_prefix(size);
  }
  return out;
}

}  // namespace rejoin::app::deployments
