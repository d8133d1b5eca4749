#include "sim/history/datum.hpp"

#include <algorithm>
#include <memory>
#include <numeric>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/text/value_excerpt.hpp"
#include "sim/history/json.hpp"

namespace rejoin::sim::history {

struct Datum::Shared {
  std::size_t owners = 1;
  std::string text;
  std::vector<Datum> items;
};

Datum::Datum(Kind kind, std::string text, std::vector<Datum> items)
    : kind_(kind), payload_{.shared = std::make_unique<Shared>().release()} {
  payload_.shared->text = std::move(text);
  payload_.shared->items = std::move(items);
}

Datum::Datum(const Datum& other) noexcept : kind_(other.kind_), payload_(other.payload_) {
  if (is_shared()) ++payload_.shared->owners;
}

void Datum::release() noexcept {
  // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDelete): the analyzer does not follow the count
  if (--payload_.shared->owners == 0) delete payload_.shared;
}

Datum Datum::number(std::string_view digits) {
  if (const auto value = parse_number<std::int64_t>(digits)) return integer(*value);
  return {Kind::number, std::string(digits), {}};
}

Datum Datum::text(std::string value) {
  return {Kind::text, std::move(value), {}};
}

Datum Datum::list(std::vector<Datum> items) {
  return {Kind::list, {}, std::move(items)};
}

Datum Datum::set(std::vector<Datum> items) {
  algo::stable_sort(items);
  items.erase(std::unique(items.begin(), items.end()), items.end());
  return {Kind::set, {}, std::move(items)};
}

Datum Datum::map(std::vector<Datum> entries) {
  std::vector<std::size_t> order(entries.size() / 2);
  std::iota(order.begin(), order.end(), std::size_t{0});
  algo::stable_sort(order,
                    [&](std::size_t a, std::size_t b) { return entries[2 * a] < entries[2 * b]; });
  std::vector<Datum> sorted;
  sorted.reserve(entries.size());
  for (const std::size_t i : order) {
    if (!sorted.empty() && sorted[sorted.size() - 2] == entries[2 * i]) {
      sorted.resize(sorted.size() - 2);
    }
    sorted.push_back(std::move(entries[2 * i]));
    sorted.push_back(std::move(entries[2 * i + 1]));
  }
  return {Kind::map, {}, std::move(sorted)};
}

std::string_view Datum::as_text() const {
  return is_shared() ? std::string_view(payload_.shared->text) : std::string_view();
}

std::span<const Datum> Datum::items() const {
  return is_shared() ? std::span<const Datum>(payload_.shared->items) : std::span<const Datum>();
}

const Datum* Datum::find(const Datum& key) const {
  const std::span<const Datum> all = is_map() ? items() : std::span<const Datum>();
  for (std::size_t i = 0; i < all.size(); i += 2) {
    if (all[i] == key) return &all[i + 1];
  }
  return nullptr;
}

const Datum* Datum::find(std::string_view name) const {
  const std::span<const Datum> all = is_map() ? items() : std::span<const Datum>();
  for (std::size_t i = 0; i < all.size(); i += 2) {
    const std::string_view key = all[i].as_text();
    if (all[i].is_text() && (key == name || (key.starts_with(':') && key.substr(1) == name))) {
      return &all[i + 1];
    }
  }
  return nullptr;
}

std::strong_ordering Datum::compare_shared(const Datum& a, const Datum& b) {
  const Shared& one = *a.payload_.shared;
  const Shared& other = *b.payload_.shared;
  if (const int order = one.text.compare(other.text); order != 0) return order <=> 0;
  for (std::size_t i = 0; i < std::min(one.items.size(), other.items.size()); ++i) {
    if (const auto order = one.items[i] <=> other.items[i]; std::is_neq(order)) return order;
  }
  return one.items.size() <=> other.items.size();
}

std::string to_edn(const Datum& datum) {
  if (datum.is_nil()) return "nil";
  if (!datum.is_collection() && !datum.is_map()) return to_json(datum);
  const bool is_list = datum.kind() == Datum::Kind::list;
  std::string out = is_list ? "[" : datum.is_map() ? "{" : "#{";
  std::size_t n = 0;
  for (const Datum& item : datum.items()) {
    if (n != 0) out += datum.is_map() && n % 2 == 0 ? ", " : " ";
    out += to_edn(item);
    ++n;
  }
  return out + (is_list ? ']' : '}');
}

std::string to_plain(const Datum& datum) {
  return datum.is_text() ? std::string(datum.as_text()) : to_edn(datum);
}

std::string to_brief(const Datum& datum) {
  constexpr std::size_t kWhole = 80;
  constexpr std::size_t kAtEachEnd = 3;
  if (datum.is_text() && datum.as_text().size() > kWhole)
    return value_excerpt(datum.as_text(), "\"");
  std::string out = to_edn(datum);
  const std::span<const Datum> items = datum.items();
  if (out.size() <= kWhole) return out;
  if (!datum.is_collection() || items.size() <= 2 * kAtEachEnd) return value_excerpt(out);
  const bool is_list = datum.kind() == Datum::Kind::list;
  out = is_list ? "[" : "#{";
  for (const Datum& item : items.first(kAtEachEnd)) out += to_brief(item) + ' ';
  out += "...";
  for (const Datum& item : items.last(kAtEachEnd)) out += ' ' + to_brief(item);
  return out + (is_list ? ']' : '}');
}

}  // namespace rejoin::sim::history
