// What a handler asks for, as JSON: a list of lists, each with the name of an action and what it
// takes. Its manual is sim/manual/reference/handler.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "model/system.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

// The names that a handler gives to timers and file operations (texts or numbers), as the numbers
// that a machine knows, and back.
class JsonNames {
 public:
  [[nodiscard]] std::uint64_t number_of(const std::string& json);
  [[nodiscard]] const std::string& name_of(std::uint64_t number) const;

 private:
  TreeMap<std::uint64_t, std::string> names_;  // as JSON
};

struct JsonAnswer {
  bool is_reusable = false;  // the process may be told of another start
  // That it failed, and why: what stood behind that was not done.
  std::optional<std::string> failure{};
};

// Does all of it, in order. The error says which is wrong and what is allowed; what stood before it
// has been done. `Host` is Machine or StrategyHost.
template <class Host>
[[nodiscard]] tl::expected<JsonAnswer, Diagnosis> act(std::string_view answer, Host& machine,
                                                      JsonNames& names);
[[nodiscard]] bool are_same_actions(std::string_view first, std::string_view second);

struct EventStamp {
  MonotonicTime now;
  WallTime wall;
  std::uint64_t random = 0;
};
// Each of the further `members` starts with a comma.
[[nodiscard]] std::string event_line(std::string_view type, const EventStamp& stamp,
                                     std::string_view members);
// Those of an `io` event. `name` is JSON.
[[nodiscard]] std::string io_members(const std::string& name, IoStatus status, ByteView data);

// A request as a handler names it: by a text that any node may answer to. That of a transaction
// includes the number of its micro-operations, so that any node can check the outputs.
[[nodiscard]] std::string ticket_of(const SystemRequest& request);

}  // namespace rejoin::sim
