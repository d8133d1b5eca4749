// Converts the parts of a schedule to trees, which print.hpp turns into YAML.
//
// Saved searches and baselines are identified by hashes of this output, so it must stay the same.
#pragma once

#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/read/form.hpp"
#include "sim/scenario/read/print.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

[[nodiscard]] Tree map_of(std::vector<std::pair<std::string, Tree>> entries);
// In quotes. An empty text gives a null tree.
[[nodiscard]] Tree text_tree(const std::string& text);
[[nodiscard]] Tree texts_tree(const std::vector<std::string>& texts);
[[nodiscard]] Tree texts_tree(const TreeMap<std::string, std::string>& texts);
[[nodiscard]] Tree tree_of(Duration duration);
[[nodiscard]] Tree tree_of(const ParamValue& value);
[[nodiscard]] Tree tree_of(const Params& params);
[[nodiscard]] Tree tree_of(const LatencyOptions& latency);
[[nodiscard]] Tree tree_of(const NetworkOptions::End& end);
[[nodiscard]] Tree tree_of(const std::vector<Key>& keys);
// Without `among`, all parameters are written; with it, only those that differ from their defaults.
[[nodiscard]] Tree plugin_tree(const std::string& name, const Params& params,
                               const std::vector<Vocabulary::Plugin>* among);
// As a file has it; with `vocabulary` without what it has anyway.
[[nodiscard]] Tree system_tree(const SystemOptions& system, const Vocabulary* vocabulary);
[[nodiscard]] Tree operation_tree(const action::Operate& operate);
void add_trigger(const Trigger& trigger, Tree& step);
// Adds `cluster.capacity` and `raft.initial`.
void add_nodes_settings(const Schedule& schedule, Tree& file);
// Adds `cluster.roles` and `cluster.setup`, and replaces a `cluster.system` that has a deployment.
void add_deployments(const Schedule& schedule, Tree& file, const Vocabulary* vocabulary = nullptr);
// Adds `topology`, and the keys of `network` that are not scalar fields.
void add_network(const Schedule& schedule, Tree& file);

// A member of a form. An absent value gives a null tree.
template <class T>
[[nodiscard]] Tree member_tree(const T& value) {
  if constexpr (wire_detail::IsOptional<T>::value) {
    return value ? member_tree(*value) : Tree{};
  } else if constexpr (std::is_same_v<T, NodeId> || std::is_same_v<T, ClientId>) {
    return value.is_none() ? Tree{} : make_scalar(to_name(value));
  } else if constexpr (requires { choices_of(value); }) {
    return make_scalar(std::string(choices_of(value).at(static_cast<std::size_t>(value))));
  } else if constexpr (std::is_enum_v<T>) {
    return make_scalar(std::string(to_name(value)));
  } else if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
    return make_scalar(std::to_string(value));
  } else if constexpr (std::is_same_v<T, MonotonicTime>) {
    return tree_of(value.time_since_epoch());
  } else {
    return tree_of(value);
  }
}

// Adds the keys of `form` to the map `out`.
template <class T>
[[nodiscard]] Tree write_form(const Form<T>& form, const T& value, Tree out = make_map({})) {
  static const T defaults{};
  for (const FormKey<T>& key : form) {
    Tree tree = key.write != nullptr ? key.write(value) : Tree{};
    if (tree.kind == Tree::Kind::null) continue;
    if (key.presence != Presence::optional || print_flow(tree) != print_flow(key.write(defaults))) {
      // NOLINTNEXTLINE(clang-analyzer-cplusplus.Move): each turn has its own `tree`.
      out.set(key.name, std::move(tree));
    }
  }
  return out;
}

template <class T>
[[nodiscard]] Tree write_list(const Form<T>& form, const std::vector<T>& values) {
  Tree out = make_list({});
  for (const T& value : values) out.items.push_back(write_form(form, value));
  return out;
}

}  // namespace rejoin::sim
