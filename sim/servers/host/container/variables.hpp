// The variables that the programs of a machine get, and the values that stay in their files.
//
// Invariant: a value of `dotenv`, of `env-files` or of a secret is read only for a running machine.
// No schedule holds it.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/command_words.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::real {

// As NAME=value: those of the image, of `env-files`, of `environment` and of `more`. The last
// definition of a name counts.
[[nodiscard]] std::vector<std::string> variables_of(const PlaceholderScope& scope,
                                                    const std::vector<std::string>& more = {});
// Fills in {env:NAME}.
[[nodiscard]] std::string with_dotenv(std::string text, const SystemOptions& options);
// Why a file cannot be read, or which {env:NAME} of `templates` has no value. Empty if all is well.
[[nodiscard]] std::string problem_of_variables(const SystemOptions& options,
                                               std::string_view templates);

// Replaces those values with their names in what is shown of a program. Checks and patterns must
// see the text itself. A secret is a file that is mounted below /run/secrets. Numbers and very
// short values stay, because they occur in other meanings too, unless the name suggests a password.
class ValueMask {
 public:
  explicit ValueMask(const SystemOptions& options);
  [[nodiscard]] std::string operator()(std::string_view line) const;
  // Whether the file at this path of the node is a secret.
  [[nodiscard]] bool is_secret(const std::string& path) const { return secrets_.contains(path); }

 private:
  TreeSet<std::string> secrets_;
  std::vector<std::pair<std::string, std::string>> names_;  // by value, the longest first
};

}  // namespace rejoin::sim::real
