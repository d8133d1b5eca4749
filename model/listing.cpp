#include "model/listing.hpp"

#include <algorithm>
#include <charconv>
#include <span>

#include "model/algo.hpp"

namespace rejoin {

namespace {

// `key-17` is ("key-", 17); no number when there is none, or when it would not print the same.
struct NumberedName {
  std::string_view stem;
  std::uint64_t number = 0;
  bool numbered = false;
};

NumberedName numbered(std::string_view name) {
  std::size_t digits = name.size();
  while (digits > 0 && name[digits - 1] >= '0' && name[digits - 1] <= '9') --digits;
  NumberedName out;
  const auto [end, error] =
      std::from_chars(name.data() + digits, name.data() + name.size(), out.number);
  out.numbered = error == std::errc{} && end == name.data() + name.size() &&
                 (name[digits] != '0' || digits + 1 == name.size());
  out.stem = out.numbered ? name.substr(0, digits) : name;
  return out;
}

}  // namespace

std::string grouped(std::uint64_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t at = digits.size(); at > 3;) {
    at -= 3;
    digits.insert(at, 1, ',');
  }
  return digits;
}

std::string grouped(std::int64_t number) {
  if (number >= 0) return grouped(static_cast<std::uint64_t>(number));
  return "-" + grouped(~static_cast<std::uint64_t>(number) + 1);
}

std::string name_ranges(const std::vector<std::string>& names, std::size_t shown_max) {
  std::vector<NumberedName> all;
  for (const std::string& name : names) all.push_back(numbered(name));
  const auto is_before = [](const NumberedName& a, const NumberedName& b) {
    if (a.stem != b.stem) return a.stem < b.stem;
    return a.number < b.number;
  };
  if (!std::ranges::is_sorted(all, is_before)) algo::stable_sort(all, is_before);
  const auto text = [](const NumberedName& name) {
    return std::string(name.stem) + (name.numbered ? std::to_string(name.number) : "");
  };
  std::string out;
  std::size_t shown = 0;
  for (std::size_t i = 0; i < all.size();) {
    if (shown++ == shown_max)
      return out + " and " + grouped(std::uint64_t{all.size() - i}) + " more";
    std::size_t last = i;
    while (last + 1 < all.size() && all[i].numbered && all[last + 1].numbered &&
           all[last + 1].stem == all[i].stem && all[last + 1].number == all[last].number + 1) {
      ++last;
    }
    if (last - i < 2) last = i;  // a run of two reads better as two names
    if (!out.empty()) out += ", ";
    out += text(all[i]);
    if (last != i) out += ".." + text(all[last]);
    i = last + 1;
  }
  return out;
}

std::string count_text(std::uint64_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

void append_item(std::string& text, std::string_view item, std::string_view separator) {
  text.append(text.empty() ? "" : separator).append(item);
}

std::string join_words(const std::vector<std::string>& items, std::string_view conjunction) {
  if (items.size() < 2) return join(items);
  const std::string head = join(std::span(items).first(items.size() - 1));
  return head + " " + std::string(conjunction) + " " + items.back();
}

}  // namespace rejoin
