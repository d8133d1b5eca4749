#include "sim/scenario/parse/hints/respell.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/lookalikes.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/parse/hints/bit_units.hpp"
#include "sim/scenario/parse/text.hpp"

namespace rejoin::sim {

namespace {

constexpr std::size_t kTypedMax = 64;  // nobody means more by one value; bounds the work

using Words = std::pair<std::string_view, std::string_view>;

// What people call units and flags, in small letters.
constexpr std::array<Words, 28> kTimes = {{{"d", "d"},       {"day", "d"},
                                           {"days", "d"},    {"h", "h"},
                                           {"hour", "h"},    {"hours", "h"},
                                           {"hr", "h"},      {"hrs", "h"},
                                           {"m", "m"},       {"min", "m"},
                                           {"mins", "m"},    {"minute", "m"},
                                           {"minutes", "m"}, {"s", "s"},
                                           {"sec", "s"},     {"secs", "s"},
                                           {"second", "s"},  {"seconds", "s"},
                                           {"ms", "ms"},     {"msec", "ms"},
                                           {"millis", "ms"}, {"milliseconds", "ms"},
                                           {"us", "us"},     {"usec", "us"},
                                           {"micros", "us"}, {"microseconds", "us"},
                                           {"per", "/"},     {"ns", "ns"}}};
constexpr std::array<Words, 28> kOthers = {
    {{"b", "B"},      {"byte", "B"},    {"bytes", "B"},     {"k", "KiB"},   {"kb", "kB"},
     {"kib", "KiB"},  {"m", "MiB"},     {"mb", "MB"},       {"mib", "MiB"}, {"g", "GiB"},
     {"gb", "GB"},    {"gib", "GiB"},   {"t", "TiB"},       {"tb", "TB"},   {"tib", "TiB"},
     {"pct", "%"},    {"percent", "%"}, {"yes", "true"},    {"on", "true"}, {"true", "true"},
     {"no", "false"}, {"off", "false"}, {"false", "false"}, {"ppm", "ppm"}, {"y", "true"},
     {"n", "false"},  {"ops", ""},      {"requests", ""}}};
// What people call hosts.
constexpr std::array<Words, 6> kHosts = {{{"n", "node"},
                                          {"nodes", "node"},
                                          {"server", "node"},
                                          {"replica", "node"},
                                          {"c", "client"},
                                          {"clients", "client"}}};

// Between the ends of a range, as people write it; the longer first.
constexpr std::array<std::string_view, 8> kBetween = {"...", " until ", " to ", " - ",
                                                      "->",  "..",      "~",    "-"};

// `node` of `node-3`.
std::string_view letters_of(std::string_view text) {
  const auto end = std::find_if_not(text.begin(), text.end(), is_letter);
  return text.substr(0, static_cast<std::size_t>(end - text.begin()));
}

// ---- Each turns a text into what may have been meant ---------------------------------------

// But for those between two numbers, unless they part its thousands: `1 000`.
std::string without_spaces(const std::string& text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != ' ') {
      out += text[at];
      continue;
    }
    const std::size_t next = std::min(text.find_first_not_of(' ', at), text.size());
    const std::size_t end = std::min(text.find_first_not_of("0123456789", next), text.size());
    if (!out.empty() && is_digit(out.back()) && end != next && end - next != 3) return text;
  }
  return out;
}

// `5 seconds` as `5 s`.
template <std::size_t N>
std::string with_words(const std::string& text, const std::array<Words, N>& words) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view word = letters_of(std::string_view(text).substr(at));
    if (word.empty()) {
      out += text[at++];
      continue;
    }
    const auto known =
        algo::find_if(words, [&](const Words& each) { return each.first == ascii_lower(word); });
    out += known != words.end() ? known->second : word;
    at += word.size();
  }
  return out;
}
std::string with_times(const std::string& text) {
  std::string out = text;
  for (const std::string_view micro : {"\u00b5", "\u03bc"}) {  // `µs`
    const std::size_t at = out.find(micro);
    if (at != std::string::npos) out.replace(at, micro.size(), "u");
  }
  return with_words(out, kTimes);
}
std::string with_others(const std::string& text) {
  return with_words(text, kOthers);
}

// `150ms - 300ms` as `150ms..300ms`, `150-300ms`, and `node-1-3` as `node-1..node-3`.
std::string as_range(const std::string& text) {
  for (const std::string_view between : kBetween) {
    for (std::size_t at = text.find(between, 1); at != std::string::npos;
         at = text.find(between, at + 1)) {
      const std::string low = plain(text.substr(0, at));
      const std::string high = plain(text.substr(at + between.size()));
      if (low.empty() || high.empty()) continue;
      if (!is_letter(low.front()) && is_digit(high.front())) return low + ".." + high;
      const std::string name = low.substr(0, low.find_last_not_of("0123456789") + 1);
      if (name == low || (!high.starts_with(name) && !is_digit(high.front()))) continue;
      return low + ".." + (high.starts_with(name) ? "" : name) + high;
    }
  }
  return text;
}

// `150..300ms` as `150ms..300ms`.
std::string with_one_unit(const std::string& text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string::npos || dots == 0 || !is_digit(text[dots - 1])) return text;
  const std::size_t unit = text.find_last_of("0123456789") + 1;
  return text.substr(0, dots) + text.substr(unit) + text.substr(dots);
}

// `1,5` as `1.5`.
std::string with_point(const std::string& text) {
  std::string out = text;
  std::replace(out.begin(), out.end(), ',', '.');
  return out;
}

// `10,000` and `10_000` as `10000`; `4,5` is no number of thousands.
std::string without_separators(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t end = std::min(text.find_first_not_of("0123456789", i + 1), text.size());
    const bool thousands = end - i - 1 == 3 || (end < text.size() && text[end] == ',');
    const bool between =
        i > 0 && is_digit(text[i - 1]) && end > i + 1 && (text[i] != ',' || thousands);
    if (!between || (text[i] != ',' && text[i] != '_' && text[i] != '\'')) out += text[i];
  }
  return out;
}

// `010`, `+3`, `3.0` and `.5` as `10`, `3`, `3` and `0.5`.
std::string as_number(const std::string& text) {
  std::string out = text;
  if (out.starts_with('+')) out.erase(0, 1);
  if (out.starts_with('.')) out.insert(0, 1, '0');
  while (out.size() > 1 && out[0] == '0' && is_digit(out[1])) out.erase(0, 1);
  const std::size_t point = out.find('.');
  if (point != std::string::npos && out.find_first_not_of('0', point + 1) == std::string::npos) {
    out.erase(point);
  }
  return out;
}

// `Node3`, `node 3`, `node-03`, `node#3` and `n3` as `node-3`.
std::string as_name(const std::string& text) {
  const std::size_t letters = letters_of(text).size();
  std::size_t digits = text.find_first_of("0123456789");
  const bool numbered = letters > 0 && digits != std::string::npos && digits - letters <= 1 &&
                        text.find_first_not_of("0123456789", digits) == std::string::npos;
  if (!numbered) return ascii_lower(text);
  while (digits + 1 < text.size() && text[digits] == '0') ++digits;
  return with_words(ascii_lower(text.substr(0, letters)), kHosts) + "-" + text.substr(digits);
}

// `random 2`, `random[2]` and `twin( node3 )` as `random(2)` and `twin(node-3)`.
std::string as_call(const std::string& text) {
  const std::size_t letters = std::min(text.find_first_of(" ([{"), text.size());
  const std::size_t from = text.find_first_not_of(" ([{", letters);
  if (letters == 0 || from == std::string::npos) return text;
  const std::size_t end = text.find_last_not_of(" )]}") + 1;
  if (end <= from) return text;
  const std::string argument = text.substr(from, end - from);
  const std::string name = ascii_lower(text.substr(0, letters));
  return name + "(" + (name == "twin" ? as_name(argument) : argument) + ")";
}

// `1:30` as `1m30s`, and `00:01:30`.
std::string from_clock(const std::string& text) {
  std::string out;
  std::string_view units = algo::count(text, ':') == 1 ? "ms" : "hms";
  for (std::size_t at = 0; at < text.size() && !units.empty(); units.remove_prefix(1)) {
    const std::size_t end = std::min(text.find(':', at), text.size());
    const std::string number = text.substr(at, end - at);
    if (number.find_first_not_of('0') != std::string::npos) out += as_number(number) + units[0];
    at = end + 1;
  }
  return text.find(':') == std::string::npos || out.empty() ? text : out;
}

// `1m30` as `1m30s`.
std::string with_last_unit(const std::string& text) {
  const std::size_t unit = text.find_last_not_of("0123456789");
  if (unit == std::string::npos || unit + 1 == text.size()) return text;
  return text + (text[unit] == 'h' ? "m" : text[unit] == 'm' ? "s" : "ms");
}

// What is missing behind a number, or before it.
std::string as_percentage(const std::string& text) {
  return is_digits(text) ? text + "%" : text;
}
std::string as_bytes(const std::string& text) {
  return is_digits(text) ? text + "B" : text;
}
std::string as_rate(const std::string& text) {
  return is_digits(text) ? text + "/s" : text;
}
std::string as_node(const std::string& text) {
  return is_digits(text) ? "node-" + text : text;
}

// `3s;`, `3s // at last` and `3s# at last` as `3s`.
std::string without_end(const std::string& text) {
  const std::string out = text.substr(0, std::min(text.find('#', 1), text.find("//", 1)));
  return out.substr(0, out.find_last_not_of(" ,;.") + 1);
}

// `a, b`, `a b` and `a; b` as `[a, b]`.
std::string as_list(const std::string& text) {
  std::vector<std::string> items = split_at(text, ", ;[]()&|/+");
  algo::erase_if(items, [](const std::string& item) { return item.empty() || item == "and"; });
  return items.size() > 1 ? "[" + join(items, ", ", as_name) + "]" : text;
}

// `node-1..node-3` as `[node-1, node-2, node-3]`, where a few are few.
std::string one_by_one(const std::string& text) {
  constexpr std::int64_t few = 9;
  const std::size_t dots = text.find("..");
  if (dots == std::string::npos) return text;
  const auto first = numbered_name(text.substr(0, dots));
  const auto last = numbered_name(text.substr(dots + 2));
  if (!first || !last || first->prefix != last->prefix) return text;
  if (last->number <= first->number || last->number - first->number >= few) return text;
  std::string out;
  for (std::int64_t n = first->number; n <= last->number; ++n) {
    append_item(out, first->prefix + std::to_string(n));
  }
  return "[" + out + "]";
}

std::string_view line_of(const Mark& mark) {
  const auto index = static_cast<std::size_t>(mark.line - 1);
  if (mark.source == nullptr || mark.line == 0 || index >= mark.source->lines.size()) return {};
  return mark.source->lines[index];
}

// A number that a comma cut in two: `1.5s`, or `10.000` and `10000`; empty: there is none.
std::string joined(std::string_view whole, std::string_view typed) {
  const std::string rest = without_spaces(std::string(typed));
  if (!is_digits(whole) || rest.empty() || !is_digit(rest.front())) return {};
  const std::size_t digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
  std::string out = "did you mean `" + std::string(whole) + "." + rest + "`";
  if (digits == 3) out += " or `" + std::string(whole) + rest + "`";
  return out + "? a comma ends a value here";
}

// Without the round brackets of `(node-1, node-2)`, too.
std::string bare(std::string_view text) {
  std::string out = plain(text);
  algo::erase_if(out, [](char c) { return c == '(' || c == ')'; });
  return out;
}

}  // namespace

std::string plain(std::string_view typed) {
  constexpr std::string_view around = " \t\n\"'`";
  return std::string(trimmed(with_plain_characters(typed), around));
}

std::string without_thousands(const std::string& text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool separates =
        text[at] == ',' && at > 0 && is_digit(text[at - 1]) &&
        std::min(text.find_first_not_of("0123456789", at + 1), text.size()) == at + 4;
    if (!separates) out += text[at];
  }
  return out;
}

std::string did_you_mean(std::string_view typed, const Accepts& accepts) {
  constexpr std::size_t forms_max = 200;
  if (typed.size() > kTypedMax) return {};
  if (std::string bits = hint_for_bits(typed); !bits.empty() && accepts("1B")) return bits;
  std::vector<std::string> forms = {plain(typed)};
  for (const auto& step :
       {without_end, without_spaces, with_times,     with_others,   as_number,          as_name,
        as_call,     as_range,       with_one_unit,  with_point,    without_separators, as_list,
        one_by_one,  from_clock,     with_last_unit, as_percentage, as_bytes,           as_rate,
        as_node,     without_spaces}) {
    const std::size_t before = forms.size();
    for (std::size_t i = 0; i < before && forms.size() < forms_max; ++i) {
      std::string form = step(forms[i]);
      if (algo::find(forms, form) == forms.end()) {
        forms.push_back(std::move(form));
      }
    }
  }
  for (const std::string& form : forms) {
    if (form.empty() || form == typed || !accepts(form)) continue;
    // `1,500ms` is either.
    const std::string whole = without_separators(plain(typed));
    const std::size_t comma = typed.find(',');
    const bool either = comma != std::string_view::npos && form.find('.') != std::string::npos &&
                        form.find("..") == std::string::npos && form != whole && accepts(whole) &&
                        joined("1", typed.substr(comma + 1)).find(" or ") != std::string::npos;
    return "did you mean `" + form + (either ? "` or `" + whole : "") + "`?";
  }
  return {};
}

std::string split_by_comma(const Tree& value) {
  const std::string_view line = line_of(value.mark);
  const std::size_t end = static_cast<std::size_t>(value.mark.column - 1) + value.text.size();
  if (!value.is_scalar() || end >= line.size() || line[end] != ',') return {};
  const std::string_view rest = line.substr(end + 1);
  return joined(value.text, rest.substr(0, rest.find_first_of("#,}]")));
}

std::string hint_for_stray(const Entry& entry) {
  std::string_view before = line_of(entry.mark);
  if (entry.value.kind != Tree::Kind::null || before.empty()) return {};
  if (entry.key.find(':') != std::string::npos) return "a space is missing after its `:`";
  if (const std::size_t equals = entry.key.find('='); equals != std::string::npos) {
    return "did you mean `" + plain(entry.key.substr(0, equals)) + ": " +
           plain(entry.key.substr(equals + 1)) + "`?";
  }
  before = before.substr(0, static_cast<std::size_t>(entry.mark.column - 1));
  before = before.substr(0, before.find_last_not_of(' ') + 1);
  if (!before.ends_with(',')) return {};
  before.remove_suffix(1);
  const std::size_t from = before.find_last_of(":,{[") + 1;
  const std::string value = bare(before.substr(from));
  const std::string key = bare(entry.key);
  if (std::string number = joined(value, key); !number.empty()) return number;
  if (const std::string whole = without_thousands(value + "," + key); whole == value + key) {
    return "did you mean `" + whole + "`? a comma ends a value here";
  }
  if (letters_of(value).empty() || letters_of(value) != letters_of(key)) return {};
  return "put several values in brackets: `[" + value + ", " + key + "]`";
}

std::string hint_for_true(std::string_view key) {
  if (!same_name(key, "true")) return {};
  return R"(did you mean `on`? PyYAML turns that key into `true` unless it is written `"on"`)";
}

}  // namespace rejoin::sim
