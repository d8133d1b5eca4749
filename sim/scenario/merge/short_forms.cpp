#include "sim/scenario/merge/short_forms.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/params.hpp"
#include "model/records/metrics.hpp"
#include "model/text/strings.hpp"

namespace rejoin::sim {

namespace short_forms {
namespace {

bool is_word(const Tree& value, std::string_view word) {
  return value.is_scalar() && value.text == word;
}

bool has_any(const Tree& map, std::initializer_list<std::string_view> keys) {
  return algo::any_of(keys, [&map](std::string_view key) { return map.find(key); });
}

// The one key for which the value stands, or an empty name.
std::string_view implied_key(std::string_view section, std::string_view key, const Tree& value,
                             const Tree& over) {
  if (section.empty() && same_name(key, "nemesis"))
    return is_word(value, "none") || has_any(over, {"tolerates"}) ? "" : "preset";
  if (same_name(section, "candidates")) return "sync";
  if (same_name(section, "require") && !is_word(value, "any") && !has_any(over, {"equals"}))
    return better_of(normal_name(key)) == Better::more ? "at-least" : "at-most";
  if (same_name(section, "when") && same_name(key, "logged")) return "pattern";
  return "";
}

Tree site_of(const Tree& hosts) {
  Tree out = make_map({}, hosts.mark);
  for (const Tree& item : one_or_many(hosts)) {
    const char* const key = item.text.starts_with("client") ? "clients" : "nodes";
    if (out.find(key) == nullptr) out.set(key, make_list({}, hosts.mark));
    out.find(key)->items.push_back(item);
  }
  return out;
}

// Each path is mounted under its own name.
Tree mounts_of(const Tree& paths) {
  Tree out = make_map({}, paths.mark);
  for (const Tree& item : one_or_many(paths)) out.entries.push_back({item.text, item.mark, item});
  return out;
}

Tree headers_of(const Tree& lines) {
  Tree out = make_map({}, lines.mark);
  for (const Tree& item : one_or_many(lines)) {
    for (const std::string& line : split_at(item.text, "\n")) {
      const std::size_t colon = line.find(':');
      if (colon == std::string::npos) continue;
      const std::string rest = line.substr(colon + 1);
      Tree value = make_scalar(std::string(trimmed(rest, " ")), item.mark);
      value.quoted = true;
      out.entries.push_back({line.substr(0, colon), item.mark, std::move(value)});
    }
  }
  return out;
}

}  // namespace
}  // namespace short_forms

void write_out_short_form(std::string_view section, std::string_view key, Tree& value,
                          const Tree& over) {
  using namespace short_forms;
  const bool picks_preset = section.empty() && is_pick(value);
  const bool is_short = value.is_scalar() || value.is_list() || picks_preset;
  if (!is_short || !over.is_map() || is_pick(over)) return;
  const Mark mark = value.mark;
  if (same_name(section, "sites")) {
    value = site_of(value);
  } else if (same_name(key, "mounts")) {
    value = mounts_of(value);
  } else if (same_name(key, "headers")) {
    value = headers_of(value);
  } else if (const auto implied = implied_key(section, key, value, over); !implied.empty()) {
    value = make_map(std::string(implied), mark, std::move(value));
  }
}

}  // namespace rejoin::sim
