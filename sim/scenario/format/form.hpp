// Forms: the maps of a scenario file, as tables with one row for each key. The reader takes from a
// row how to read the key and what to suggest for an unknown one; the schema takes type and help.
//
// Not here: the scalar keys of sections (fields.hpp), and the parameters of plugins (ParamSpec).
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/yaml/tree.hpp"

namespace rejoin::sim {

class ScheduleReader;

template <class T>
struct FormKey {
  std::string_view name;
  std::string_view takes;  // a type of the schema (schema.cpp)
  // Null: whoever reads the map looks this key up itself.
  void (*read)(ScheduleReader& reader, const Entry& entry, T& out) = nullptr;
  std::string_view help{};
  bool required = false;
};
inline constexpr bool kRequired = true;

// In the order in which editors offer the keys.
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

// An operation on keys, as a step names it.
struct OperationKey {
  std::string_view name;
  OperationKind kind{};
};
extern const std::vector<OperationKey> kOperationKeys;
extern const std::vector<OperationKey> kMixKeys;  // of a workload

struct PurposeKey {
  std::string_view name;
  Purpose purpose{};
};
[[nodiscard]] std::vector<PurposeKey> purpose_keys();

// In the order of their enums.
inline const std::vector<std::string_view> kSiteKinds = {"region", "zone", "rack"};
inline const std::vector<std::string_view> kArrivals = {"poisson", "even"};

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
