// Builds the rows of forms (form.hpp), and reads a map by its form.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "model/algo.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

template <class T>
void read_into(ReadContext& in, const Entry& entry, T& out) {
  const Tree& value = entry.value;
  const std::string name = normal_name(entry.key);
  if constexpr (std::is_same_v<T, std::optional<std::int64_t>>) {
    out = read_figure(in, value, entry.key);
  } else if constexpr (wire_detail::IsOptional<T>::value) {
    read_into(in, entry, out.emplace());
  } else if constexpr (std::is_enum_v<T>) {
    const Choices names = choices_of(out);
    const auto text = read_as<std::string>(in, value, name, ParamType::choice, names);
    if (text) out = static_cast<T>(algo::find(names, *text) - names.begin());
  } else if constexpr (std::is_same_v<T, std::uint64_t>) {
    out = static_cast<T>(read_as<std::int64_t>(in, value, name, ParamType::integer).value_or(1));
  } else if constexpr (std::is_same_v<T, MonotonicTime>) {
    out =
        T(read_as<Duration>(in, value, name, ParamType::duration).value_or(out.time_since_epoch()));
  } else if constexpr (std::is_same_v<T, ClientId>) {
    out = read_client(in, value).value_or(out);
  } else if constexpr (std::is_same_v<T, std::vector<Key>>) {
    out = read_keys(in, value);
  } else if constexpr (std::is_same_v<T, NetworkOptions::End>) {
    out = read_end(in, value, name);
  } else if constexpr (std::is_same_v<T, LatencyOptions>) {
    read_latency(in, value, out);
  } else {
    out = read_as<T>(in, value, name, param_type_of<T>()).value_or(out);
  }
}

template <auto Member, class T>
void into(ReadContext& in, const Entry& entry, T& out) {
  read_into(in, entry, out.*Member);
}

template <auto Member, class T>
Tree from(const T& value) {
  return member_tree(value.*Member);
}

// Writes a member that is a text, or a list or a map of texts.
template <auto Member, class T>
Tree as_text(const T& value) {
  if constexpr (std::is_convertible_v<decltype(value.*Member), std::string>) {
    return text_tree(value.*Member);
  } else {
    return texts_tree(value.*Member);
  }
}

template <class T, class M>
T class_of_member(M T::*member);

// A row for a member that is read and written as its type says.
template <auto Member, class T = decltype(class_of_member(Member))>
FormKey<T> member(std::string_view name, std::string_view takes, std::string_view help,
                  Presence presence = Presence::optional) {
  return {name, takes, help, into<Member, T>, from<Member, T>, presence};
}

template <auto Member, class T>
void counted(ReadContext& in, const Entry& entry, T& out) {
  out.*Member = read_count(in, entry.value, normal_name(entry.key));
}

// Adapts a function that takes only the value of the entry.
template <auto Read, class T>
void by(ReadContext& in, const Entry& entry, T& out) {
  if constexpr (std::is_invocable_v<decltype(Read), ReadContext&, const Tree&, T&>) {
    Read(in, entry.value, out);
  } else {
    Read(in, entry.value);
  }
}

// Returns null if the key is ignored or unknown. `called` names the map in error messages.
template <class Row>
const Row* known_row(ReadContext& in, const Entry& entry, std::string_view called,
                     const std::vector<Row>& rows) {
  const Row* const row = find_named(rows, entry.key);
  if (row == nullptr && !is_ignored(entry.key)) unknown_key(in, entry, called, known_keys(rows));
  return row;
}

template <class T>
void read_entries(ReadContext& in, const Tree& map, std::string_view called, const Form<T>& form,
                  T& out) {
  for (const Entry& entry : map.entries) {
    const FormKey<T>* const key = known_row(in, entry, called, form);
    if (key != nullptr && key->read != nullptr) key->read(in, entry, out);
  }
}

// Skips the keys that the form does not have.
template <class T>
void read_known(ReadContext& in, const Tree& map, const Form<T>& form, T& out) {
  for (const Entry& entry : map.entries) {
    if (const FormKey<T>* const key = find_named(form, entry.key)) key->read(in, entry, out);
  }
}

// Also reports the required keys that are missing, at `at` or else at the map.
template <class T>
void read_form(ReadContext& in, const Tree& map, std::string_view called, const Form<T>& form,
               T& out, const Mark* at = nullptr) {
  read_entries(in, map, called, form, out);
  for (const FormKey<T>& key : form) {
    if (key.presence != kRequired || map.find(key.name) != nullptr) continue;
    in.problems.add(at != nullptr ? *at : map.mark,
                    std::string(called) + " needs `" + std::string(key.name) + "`");
  }
}

}  // namespace rejoin::sim
