// The commands and configuration files of real programs, as one node gets them.
//
//   {node} node-2   {number} 2   {address} 10.0.0.2   {data} /data   {NAME} a setting
//   {role} db       {index} the node's number within its role, from 1
//   {lbrace} {      {env:NAME} stays as it is, until a process gets the value
//
// Lists are {peers} (the node's role, or all nodes), {others} (without the node) and {ROLE}:
//
//   {peers}  {peers:8080}          addresses, separated by commas
//   {peers|{node}={address}:2380}  that format for each node
//   {peers|server {address};|\n}   with another separator
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/ids.hpp"
#include "model/options.hpp"

namespace rejoin {

// Splits at spaces, except within quotes and formatted lists. The error is a sentence.
[[nodiscard]] tl::expected<std::vector<std::string>, std::string> split_words(
    std::string_view text);

struct PlaceholderScope {
  NodeId self;
  const std::vector<NodeId>& nodes;  // of the cluster
  const SystemOptions& system;
  // Whether ports and the placeholders within settings are always filled in or rejected. For
  // compatibility, that is optional in the commands of a system without a role or a deployment.
  bool is_strict = false;
  int depth = 0;  // of settings within settings
};

// The error names the placeholder that is wrong. In a file, `{{name}}` stands for `{name}`, and
// `${name}` stays as it is unless that is a placeholder. On an error, `error_at` receives the
// offset of the placeholder.
[[nodiscard]] tl::expected<std::string, std::string> fill_in(std::string_view text,
                                                             const PlaceholderScope& scope,
                                                             bool is_file = false,
                                                             std::size_t* error_at = nullptr);

// The arguments of a command. A setting that stands alone may be several, and so is a list that is
// separated by spaces. In an operator's command, so is a plain list that follows no option.
[[nodiscard]] tl::expected<std::vector<std::string>, std::string> command_words(
    std::string_view command, const PlaceholderScope& scope, bool is_of_operator = false);

// The text that split_words splits into these words.
[[nodiscard]] std::string quoted_words(const std::vector<std::string>& words);
// The text for which command_words returns just these words.
[[nodiscard]] std::string command_text(std::vector<std::string> words);
// Whether the word has the form NAME=value.
[[nodiscard]] bool is_assignment(std::string_view word);

// Why some node of the system could not run the command, as a sentence. Empty: all can.
[[nodiscard]] std::string problem_of_words(std::string_view command, const SystemOptions& system);
// The same for a pattern (text/pattern.hpp), which is filled in like a file.
[[nodiscard]] std::string problem_of_pattern(std::string_view pattern, const SystemOptions& system);

// Whether a placeholder has this name whatever the scenario says.
[[nodiscard]] bool is_builtin_placeholder(std::string_view name);

}  // namespace rejoin
