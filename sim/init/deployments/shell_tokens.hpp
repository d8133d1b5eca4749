// Splits a line of shell into words and operators, without expanding anything. It knows enough of
// the syntax to find the ends of words, and does not check that they form a command.
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::app::deployments {

struct ShellToken {
  std::string_view text;  // as typed: a view of the line
  bool is_operator = false;

  [[nodiscard]] bool is(std::string_view word) const { return text == word; }
  [[nodiscard]] bool is_redirection() const {
    return is_operator && text.find_first_of("<>") != std::string_view::npos;
  }
};

// Drops comments, and the prompt `$ ` at the start of a line. A newline is an operator. With
// `has_lists`, a placeholder such as `{peers|{node}}` is a part of a word.
[[nodiscard]] tl::expected<std::vector<ShellToken>, std::string> shell_tokens(std::string_view line,
                                                                              bool has_lists);

// The size of the `{peers|...}` or `{others|...}` with which the text begins, or 0.
[[nodiscard]] std::size_t node_list_size(std::string_view text);

// The size of the variable's name with which the text begins, or 0.
[[nodiscard]] std::size_t variable_name_size(std::string_view text);

}  // namespace rejoin::app::deployments
