// What a handler asks for, as JSON: a list of lists, each with the name of an action and what it
// takes. Its manual is sim/manual/reference/handler.md.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "model/system.hpp"

namespace rejoin::sim {

// The names that a handler gives to timers and file operations (texts or numbers), as the numbers
// that a machine knows, and back.
class JsonNames {
 public:
  [[nodiscard]] std::uint64_t number_of(const std::string& json);
  [[nodiscard]] const std::string& name_of(std::uint64_t number) const;

 private:
  std::map<std::uint64_t, std::string> names_;  // as JSON
};

struct JsonAnswer {
  bool is_reusable = false;  // the process may be told of another start
  // That it failed, and why: what stood behind that was not done.
  std::optional<std::string> failure{};
};

// Does all of it, in order. The error says which is wrong and what is allowed; what stood before it
// has been done.
[[nodiscard]] tl::expected<JsonAnswer, Diagnosis> act(std::string_view answer, Machine& machine,
                                                      JsonNames& names);

// A request as a handler names it: by a text that any node may answer to. That of a transaction
// includes the number of its micro-operations, so that any node can check the outputs.
[[nodiscard]] std::string ticket_of(const SystemRequest& request);

}  // namespace rejoin::sim
