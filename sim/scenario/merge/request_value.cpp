#include "sim/scenario/merge/request_value.hpp"

#include <array>
#include <utility>

#include "model/algo.hpp"
#include "sim/scenario/merge/short_forms.hpp"

namespace rejoin::sim {
namespace request_value {
namespace {

bool is_plain_map(const Tree& value) {
  return value.is_map() && !is_pick(value);
}

// Empty if the map only has further fields.
std::string_view kind_of(const Tree& map) {
  for (const std::string_view kind : {"request", "run", "logged"}) {
    const Tree* const value = map.find(kind);
    if (value != nullptr && (is_pick(*value) || !value->text.empty())) return kind;
  }
  return {};
}

// Adds the entries of `over`. `merge` returns the value for a key that both have.
template <class Merge>
Tree merge_entries(Tree base, const Tree& over, const Merge& merge) {
  if (!is_plain_map(base) || !is_plain_map(over)) return over;
  for (const Entry& entry : over.entries) {
    const auto old = algo::find_if(
        base.entries, [&entry](const Entry& each) { return same_name(each.key, entry.key); });
    if (old == base.entries.end()) {
      base.entries.push_back(entry);
    } else {
      *old = {entry.key, entry.mark, merge(std::move(old->value), entry)};
    }
  }
  return base;
}

}  // namespace
}  // namespace request_value

bool holds_requests(std::string_view key) {
  constexpr std::array kKeys = {"ready",  "read",  "direct-read", "write",  "remove",
                                "owners", "leave", "repaired",    "leader", "functions"};
  return algo::any_of(kKeys, [key](const char* each) { return same_name(each, key); });
}

Tree merge_request(std::string_view key, Tree base, const Tree& over) {
  using namespace request_value;
  const bool is_word = base.text == "none" || (same_name(key, "repaired") && base.text == "ready");
  if ((base.is_scalar() && !is_word) || is_pick(base)) {
    const bool is_command = same_name(key, "leader") && base.is_scalar() && !is_request(base.text);
    const Mark mark = base.mark;
    base = make_map(is_command ? "run" : "request", mark, std::move(base));
  }
  if (!kind_of(over).empty() && !kind_of(base).empty() && kind_of(over) != kind_of(base))
    return over;
  return merge_entries(std::move(base), over, [](Tree old, const Entry& field) {
    if (same_name(field.key, "before")) return merge_request("before", std::move(old), field.value);
    if (!same_name(field.key, "headers")) return field.value;
    write_out_short_form("", "headers", old, field.value);
    return merge_entries(std::move(old), field.value,
                         [](const Tree& /*old*/, const Entry& header) { return header.value; });
  });
}

Tree merge_requests(std::string_view key, Tree base, const Tree& over) {
  using namespace request_value;
  if (!same_name(key, "functions")) return merge_request(key, std::move(base), over);
  return merge_entries(std::move(base), over, [](Tree old, const Entry& function) {
    return kind_of(function.value).empty() ? merge_request("", std::move(old), function.value)
                                           : function.value;
  });
}

}  // namespace rejoin::sim
