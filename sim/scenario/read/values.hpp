// Reads single values, and reports those that are wrong.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/scenario/read/context.hpp"
#include "sim/scenario/read/fields.hpp"

namespace rejoin::sim {

inline constexpr std::uint32_t kCountMax = 1'000'000;

// The tree as parameters take it; none when it is neither a scalar nor a list (of lists) of them.
[[nodiscard]] std::optional<ParamText> as_param_text(const Tree& tree);
// What was meant by a wrong value, or what people forget with its type; may be empty.
[[nodiscard]] std::string hint_for(const Tree& value, const ParamSpec& spec);
void wrong(ReadContext& in, const Tree& value, std::string_view name, std::string_view wanted,
           std::string hint = {});
void unknown_key(ReadContext& in, const Entry& entry, std::string_view called,
                 const std::vector<std::string>& known);
[[nodiscard]] bool want_map(ReadContext& in, const Tree& value, std::string_view name);
[[nodiscard]] std::optional<ParamValue> read_value(ReadContext& in, const Tree& value,
                                                   const ParamSpec& spec);
template <class T>
[[nodiscard]] std::optional<T> read_as(ReadContext& in, const Tree& value, std::string_view name,
                                       ParamType type, std::vector<std::string_view> choices = {}) {
  auto read = read_value(in, value, {name, type, {}, {}, {}, std::move(choices)});
  if (!read) return std::nullopt;
  return std::get<T>(*std::move(read));
}
// From 1 to `most`; 1 after a complaint.
[[nodiscard]] std::uint32_t read_count(ReadContext& in, const Tree& value, std::string_view name,
                                       std::uint32_t most = kCountMax,
                                       const std::string& most_called = {});
[[nodiscard]] bool check_bounds(ReadContext& in, const Tree& value, const Field& field,
                                const ParamValue& read);
[[nodiscard]] std::optional<ClientId> read_client(ReadContext& in, const Tree& value);
[[nodiscard]] std::optional<Address> read_address(ReadContext& in, const Tree& value,
                                                  std::string_view name);
// Where the parameters stand, by their names as the plugin has them.
[[nodiscard]] TreeMap<std::string, Mark> marks_of(const Tree& value,
                                                  const Vocabulary::Plugin& plugin);
[[nodiscard]] Params read_params(ReadContext& in, const Tree& value,
                                 const Vocabulary::Plugin& plugin, const Mark& name,
                                 bool first_alone);
// A count, a duration or a size.
[[nodiscard]] std::optional<std::int64_t> read_figure(ReadContext& in, const Tree& value,
                                                      std::string_view name);

// Gives `name` the spelling of the plugin that it names.
void read_plugin_name(ReadContext& in, const Tree& value, const Field& field, std::string& name);

}  // namespace rejoin::sim
