// Keys of operations: names, ranges of them, and lists. What looks like several keys and is spelled
// like none of these is refused: it would be one key, and all the others would be missing.
#include <algorithm>
#include <array>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/lookalikes.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/parse/hints/respell.hpp"
#include "sim/scenario/parse/text.hpp"
#include "sim/scenario/read/timeline/keys.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {

namespace {

constexpr std::size_t kKeysMax = 1'000'000;  // of a step
constexpr std::size_t kKeyBytesMax = 1'024;

std::string range_text(const std::string& prefix, std::int64_t a, std::int64_t b) {
  return prefix + std::to_string(std::min(a, b)) + ".." + prefix + std::to_string(std::max(a, b));
}

// `key-1..key-200`, however it is spelled: `key-1 to key-200`, `key-1...200`, `key-{1..200}`.
// `loose`: with a hyphen between a key and a number, too, which is a fine name otherwise.
std::optional<std::string> range_meant(const std::string& text, bool loose) {
  constexpr std::array<std::string_view, 9> between = {"..",      "->",        "=>",  "~", " to ",
                                                       " until ", " through ", " - ", "-"};
  constexpr std::string_view around = " .-[](){}\"'";
  for (const std::string_view each : between) {
    for (std::size_t at = text.find(each); at != std::string::npos; at = text.find(each, at + 1)) {
      const std::string low = text.substr(0, at);
      const std::string high(trimmed(text.substr(at + each.size()), around));
      const auto first = numbered_name(low.substr(0, low.find_last_not_of(around) + 1));
      const auto last = numbered_name(high);
      if (!first || !last || first->prefix.empty() || first->number == last->number) continue;
      const std::size_t bracket = first->prefix.find_last_not_of("[{(") + 1;
      const bool in_brackets = last->prefix.empty() && bracket < first->prefix.size();
      const bool number_alone = last->prefix.empty() && (each != "-" || loose || in_brackets);
      if (last->prefix != first->prefix && !number_alone) continue;
      return range_text(in_brackets ? first->prefix.substr(0, bracket) : first->prefix,
                        first->number, last->number);
    }
  }
  return std::nullopt;
}

// `key-1` and `key-200` in one text, as in `key-1:key-200` and `key-1 bis key-200`.
struct TwoKeys {
  std::string prefix;
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::string between;
};

std::optional<TwoKeys> two_keys(const std::string& text) {
  constexpr std::string_view digits = "0123456789";
  for (std::size_t at = text.find_first_of(digits); at != std::string::npos;
       at = text.find_first_of(digits, at)) {
    at = std::min(text.find_first_not_of(digits, at), text.size());
    const auto first = numbered_name(text.substr(0, at));
    if (!first || first->prefix.empty()) continue;
    const std::size_t again = text.rfind(first->prefix);
    if (again == std::string::npos || again < at) continue;
    const auto last = parse_integer(text.substr(again + first->prefix.size()));
    if (!last || *last == first->number) continue;
    return TwoKeys{first->prefix, first->number, *last, text.substr(at, again - at)};
  }
  return std::nullopt;
}

// The ends of a range that are nearly right: `key-01..key-20`, `key-1..Key-20`, `1..20`.
std::optional<std::string> range_near(const std::string& text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string::npos) return std::nullopt;
  const auto end_of = [](std::string end) -> std::optional<NumberedName> {
    const std::size_t digits = end.find_last_not_of("0123456789") + 1;
    while (digits + 1 < end.size() && end[digits] == '0') end.erase(digits, 1);
    return numbered_name(end);
  };
  const auto first = end_of(plain(text.substr(0, dots)));
  const auto last =
      end_of(plain(text.substr(std::min(text.find_first_not_of('.', dots), text.size()))));
  if (!first || !last || first->number == last->number) return std::nullopt;
  const std::string& prefix = first->prefix.empty() ? last->prefix : first->prefix;
  const bool alike = first->prefix.empty() || last->prefix.empty() ||
                     !nearest_name(last->prefix, {first->prefix}).empty();
  if (!alike) return std::nullopt;
  return range_text(prefix.empty() ? "key-" : prefix, first->number, last->number);
}

// The items of a list, whatever is between them.
std::vector<std::string> items_of(const std::string& text) {
  const bool commas = text.find_first_of(",;\n") != std::string::npos;
  const std::string_view separators = commas ? ",;\n" : " \t&|+/";
  std::vector<std::string> out;
  for (const std::string& part : split_at(text, separators)) {
    std::string item = plain(part);
    algo::erase_if(
        item, [](char c) { return std::string_view("[](){}").find(c) != std::string_view::npos; });
    if (!item.empty() && item != "and" && item != "&") out.push_back(std::move(item));
  }
  return out;
}

// The right spelling of what looks like several keys. `loose`: as with range_meant().
std::string keys_meant(std::string_view typed, bool loose) {
  loose = loose || plain(typed) != typed;
  const std::string text = without_thousands(plain(typed));
  const auto one = [loose](const std::string& item) {
    return range_meant(item, loose).value_or(item);
  };
  if (text.find_first_of(",;\n") == std::string::npos) {
    if (const auto range = range_meant(text, loose)) return *range;
    // A word or a colon between two keys; other signs join the items of a list.
    const auto two = two_keys(text);
    const std::string between = two ? plain(two->between) : "";
    if (!between.empty() && between != "and" &&
        between.find_first_of("&|+/0123456789") == std::string::npos) {
      return range_text(two->prefix, two->first, two->last);
    }
    if (const auto range = range_near(text)) return *range;
  }
  const std::vector<std::string> items = items_of(text);
  if (items.size() < 2) return one(text);
  // `key 5` is `key-5`.
  const bool is_number = items[1].find_first_not_of("0123456789") == std::string::npos;
  if (items.size() == 2 && is_number && !numbered_name(items[0])) return items[0] + "-" + items[1];
  return "[" + join(items, ", ", one) + "]";
}

bool is_pattern(std::string_view text) {
  return text.find('*') != std::string_view::npos || text.ends_with('?');
}

// The ends of a range; none: it is spelled like none.
std::optional<std::pair<NumberedName, std::int64_t>> range_of(const std::string& text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string::npos) return std::nullopt;
  auto first = numbered_name(text.substr(0, dots));
  const auto last = numbered_name(text.substr(dots + 2));
  if (!first || !last || first->prefix.empty() || first->prefix != last->prefix) {
    return std::nullopt;
  }
  return std::pair(*std::move(first), last->number);
}

// Whether it has characters that look like others: `key-٣`, but not a name in that script.
bool is_odd(std::string_view key) {
  const std::string plain_key = with_plain_characters(key);
  const bool has_letters =
      algo::any_of(plain_key, [](char c) { return (static_cast<unsigned char>(c) & 0x80U) != 0; });
  while (const auto odd = find_lookalike(key)) {
    if (!odd->of_script || !has_letters) return true;
    key.remove_prefix(odd->at + odd->bytes);
  }
  return false;
}

// In a list, YAML reads `key-1..key-1,000` as the range `key-1..key-1` and the key `000`.
TreeSet<std::string> notes_on_thousands(const std::vector<Tree>& items) {
  const auto is_group = [](const Tree& item) {
    return !item.quoted && item.text.size() == 3 && is_digits(item.text);
  };
  TreeSet<std::string> out;
  for (std::size_t at = 0; at + 1 < items.size(); ++at) {
    const Tree& head = items[at];
    const auto key = numbered_name(head.text);
    if (head.quoted || !key || key->prefix.empty() || key->number > 999) continue;
    std::string typed = head.text;
    while (at + 1 < items.size() && is_group(items[at + 1]) &&
           items[at + 1].mark.line == head.mark.line) {
      typed += "," + items[++at].text;
    }
    if (typed == head.text) continue;
    out.insert(to_text(head.mark) + ": a comma ends a list item, so `" + items[at].text + "` in `" +
               typed + "` is a separate key. Did you mean `" + without_thousands(typed) +
               "`? If not, put it in quotes");
  }
  return out;
}

// It is one key by the rules, and may have been meant as many: nothing else would tell.
void note_one_key(ReadContext& in, const Tree& keys, const Key& key) {
  constexpr std::size_t typed_max = 200;
  if (key.size() > typed_max) return;
  std::string many;
  if (key.find_first_not_of("0123456789") == std::string::npos) {
    const auto count = parse_integer(key);
    if (count && *count > 1) many = range_text("key-", 1, *count);
  } else if (two_keys(key) || range_meant(key, true)) {
    many = keys_meant(key, true);
    // `user-7-3` counts nothing.
    if (!many.starts_with('[') && !key.starts_with(many.substr(0, many.find("..")))) return;
  }
  if (many.empty() || many == key) return;
  in.notes.insert(rejoin::sim::to_text(keys.mark) + ": `" + key +
                  "` is a single key. For several keys, write `" + many + "`");
}

std::string hint_for_keys(const ReadContext& in, const std::string& typed) {
  constexpr std::size_t typed_max = 200;
  const std::string or_one = " Quote it to use it as a single key";
  if (typed.size() > typed_max) return or_one.substr(1);
  if (is_pattern(typed)) {
    // `key-*`: those that earlier steps have written, if any.
    const std::string prefix = plain(typed.substr(0, typed.find_first_of("*?")));
    std::int64_t least = 1;
    std::int64_t most = 0;
    for (const Step& step : in.schedule.timeline) {
      const auto* const operate = std::get_if<action::Operate>(&step.action);
      if (operate == nullptr) continue;
      for (const Key& key : operate->keys) {
        const auto number = numbered_name(key);
        if (!number || number->prefix != prefix) continue;
        least = most == 0 ? number->number : std::min(least, number->number);
        most = std::max(most, number->number);
      }
    }
    return "wildcards are not supported: write a range, such as `" +
           range_text(prefix.empty() ? "key-" : prefix, least, most == 0 ? 100 : most) + "`." +
           or_one;
  }
  const std::string meant = keys_meant(typed, false);
  const bool is_right = meant.starts_with('[') || !looks_like_several(meant);
  if (meant.empty() || meant == typed || !is_right) {
    return "both ends of a range need the same prefix, and numbers without leading zeros." + or_one;
  }
  return "did you mean `" + meant + "`?" + or_one;
}

void add_keys(ReadContext& in, const Tree& text, std::vector<Key>& out) {
  constexpr std::string_view wanted =
      "a key such as key-1, a range such as key-1..key-100, or a list";
  if (!text.is_scalar() || text.text.empty()) return wrong(in, text, "keys", wanted);
  const std::string& key = text.text;
  if (!text.quoted && looks_like_several(key)) {
    return wrong(in, text, "keys", wanted, hint_for_keys(in, key));
  }
  const auto range = range_of(key);
  if ((range ? range->first.prefix : key).size() > kKeyBytesMax) {
    return in.problems.add(text.mark,
                           "a key longer than " + std::to_string(kKeyBytesMax) + " bytes");
  }
  if (!range) return out.push_back(key);
  const std::int64_t first = range->first.number;
  const std::int64_t last = range->second;
  if (first > last) {
    return in.problems.add(text.mark, "the range " + found(text) + " is reversed",
                           "write the smaller number first");
  }
  if (static_cast<std::uint64_t>(last - first) + out.size() >= kKeysMax) {
    return in.problems.add(text.mark, "more than " + std::to_string(kKeysMax) + " keys in a step");
  }
  for (std::int64_t n = first; n <= last; ++n) {
    out.push_back(range->first.prefix + std::to_string(n));
  }
}

}  // namespace

bool looks_like_several(const std::string& key) {
  if (is_odd(key)) return true;
  if (key.find("..") != std::string::npos) return !range_of(key);
  return key.find_first_of(" \t\n,;") != std::string::npos || is_pattern(key) ||
         range_meant(key, false);
}

std::vector<Key> read_keys(ReadContext& in, const Tree& keys) {
  std::vector<Key> out;
  for (const Tree& text : one_or_many(keys)) {
    const std::size_t before = out.size();
    add_keys(in, text, out);
    in.references.are_keys_known = in.references.are_keys_known && out.size() != before;
  }
  if (keys.is_list() && keys.items.empty()) wrong(in, keys, "keys", "at least one key");
  if (!in.is_generated && out.size() == 1) note_one_key(in, keys, out.front());
  if (!in.is_generated) in.notes.merge(notes_on_thousands(keys.items));
  return out;
}

}  // namespace rejoin::sim
