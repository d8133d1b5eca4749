// Forms: the structured maps of a scenario file, as tables with one row for each key. A row says
// how to read the key, how to write it, and how the schema describes it.
//
// Not here: the scalar fields of sections (fields.hpp), and the parameters of plugins (ParamSpec).
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/schedule.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::sim {

struct ReadContext;

enum class Presence : std::uint8_t { optional, always_written, required };
inline constexpr Presence kRequired = Presence::required;
inline constexpr Presence kAlways = Presence::always_written;

template <class T>
struct FormKey {
  std::string_view name;
  std::string_view takes;  // a type in schema.cpp
  std::string_view help;
  // Null if the code that reads the map handles this key.
  void (*read)(ReadContext& in, const Entry& entry, T& out) = nullptr;
  // A null tree omits the key. So does, for an optional key, the tree that a default T gives.
  Tree (*write)(const T& value) = nullptr;
  Presence presence = Presence::optional;
  std::string_view example{};  // YAML; only at the top level of a file
};

// In the order in which the keys are written.
template <class T>
using Form = std::vector<FormKey<T>>;

// A fact that `when` can wait for.
struct FactKey {
  std::string_view name;
  std::string_view takes;
  trigger::When::What what{};
  std::string_view help;
};
extern const std::vector<FactKey> kFactKeys;

struct PurposeKey {
  std::string_view name;
  Purpose purpose{};
};
[[nodiscard]] std::vector<PurposeKey> purpose_keys();

// The names of an enum's values, in order.
using Choices = std::vector<std::string_view>;
inline Choices choices_of(TopologyOptions::Kind /*any*/) {
  return {"region", "zone", "rack"};
}
inline Choices choices_of(action::Workload::Arrivals /*any*/) {
  return {"poisson", "even"};
}
inline Choices choices_of(RestartPolicy /*any*/) {
  return {"never", "on-failure", "always"};
}
inline Choices choices_of(StartCondition::Kind /*any*/) {
  return {"started", "healthy", "completed"};
}
inline Choices choices_of(Step::Origin /*any*/) {
  return {"file", "nemesis"};
}
inline Choices choices_of(ValueEncoding /*any*/) {
  return {"auto", "plain", "base64", "hex", "json"};
}
inline Choices choices_of(ClaimScope /*any*/) {
  return {"kept-keys", "gained-keys"};
}
inline Choices choices_of(Consistency /*any*/) {
  return {kConsistencyNames.begin(), kConsistencyNames.end()};
}

// The names of the rows, and `more`: sorted, and each once.
template <class Row>
[[nodiscard]] std::vector<std::string> known_keys(const std::vector<Row>& rows,
                                                  std::vector<std::string> more = {}) {
  for (const Row& row : rows) more.emplace_back(row.name);
  std::sort(more.begin(), more.end());
  more.erase(std::unique(more.begin(), more.end()), more.end());
  return more;
}

}  // namespace rejoin::sim
