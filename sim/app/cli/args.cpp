#include "sim/app/cli/args.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/parse/hints/respell.hpp"

namespace rejoin::app {

namespace {

std::optional<std::uint64_t> number_in(std::string_view text, int base = 10) {
  return parse_number<std::uint64_t>(text, base);
}

// The range may be reversed.
std::optional<sim::SeedRange> range_in(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  const auto first = number_in(text.substr(0, dots));
  const auto last = number_in(text.substr(dots + 2));
  if (!first || !last) return std::nullopt;
  return sim::SeedRange{.first = *first, .last = *last};
}

// "did you mean `1..20`? ALLOWED": phones and chat programs replace dashes, quotes and dots.
std::string respelled(const std::string& word, const sim::Accepts& accepts,
                      const std::string& allowed) {
  const std::string question = sim::did_you_mean(word, accepts);
  return question.empty() ? allowed : question + " " + allowed;
}

bool reads_as_duration(const std::string& word) {
  return parse_duration(word).has_value();
}

}  // namespace

Words split_list(std::string_view text) {
  Words out(1);
  int depth = 0;
  char quote = 0;
  for (const char c : text) {
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '{' || c == '[' || c == '(') {
      ++depth;
    } else if (c == '}' || c == ']' || c == ')') {
      --depth;
    } else if (c == ',' && depth <= 0) {
      out.emplace_back();
      continue;
    }
    out.back() += c;
  }
  return out;
}

const Flag& Args::declared(const std::string& flag) const {
  const Flag* const found = find_flag(flags_, flag);
  CHECK_THAT(found != nullptr);
  return *found;
}

void Args::add(const std::string& spelling, std::string value) {
  const Flag& flag = declared(spelling);
  if (has(flag.name) && !flag.is_repeatable && !flag.value.empty()) {
    fail(spelling + " was given more than once", "rejoin " + command_ + " --help");
  }
  given_[flag.name].spelling = spelling;
  given_[flag.name].values.push_back(std::move(value));
}

std::string Args::first_given(const Words& flags) const {
  for (const std::string& flag : flags) {
    if (has(flag)) return given_.at(flag).spelling;
  }
  return {};
}

Words Args::all(const std::string& flag) const {
  const auto given = given_.find(declared(flag).name);
  return given == given_.end() ? Words{} : given->second.values;
}

std::string Args::text(const std::string& flag) const {
  const Words values = all(flag);
  return values.empty() || values.back().empty() ? declared(flag).fallback : values.back();
}

Words Args::list(const std::string& flag) const {
  Words out;
  for (const std::string& value : has(flag) ? all(flag) : Words{text(flag)}) {
    if (!value.empty()) std::ranges::move(split_list(value), std::back_inserter(out));
  }
  return out;
}

std::uint64_t Args::whole_number(const std::string& flag, std::uint64_t least, std::uint64_t most) {
  const auto accepts = [least, most](const std::string& word) {
    const auto value = number_in(word);
    return value && *value >= least && *value <= most;
  };
  const std::string word = text(flag);
  if (word.empty() || accepts(word)) return number_in(word).value_or(0);
  reject(flag, word, "is not valid",
         respelled(word, accepts, fmt::format("a whole number from {} to {}", least, most)));
  return least;
}

Duration Args::duration(const std::string& flag, const std::string& word) {
  const Duration out = parse_duration(word).value_or(Duration{});
  if (out <= 0ns && !text(flag).empty()) {
    reject(flag, word, "is not valid",
           respelled(word, reads_as_duration, "a duration above zero, such as 50ms, 90s or 10m"));
  }
  return out;
}

MonotonicTime Args::virtual_time(const std::string& flag, MonotonicTime otherwise) {
  const std::string word = text(flag);
  if (word.empty()) return otherwise;
  if (const auto since_start = parse_duration(word)) return MonotonicTime(*since_start);
  reject(flag, word, "is not a virtual time",
         respelled(word, reads_as_duration,
                   "a duration such as 20s or 1h30m, from the start of the run"));
  return otherwise;
}

std::uint64_t Args::seed(const std::string& flag) {
  constexpr std::size_t kShortestHash = 7;
  constexpr std::size_t kWholeHash = 40;   // SHA-1
  constexpr std::size_t kDigitsUsed = 12;  // leaves room for the seeds that follow
  const std::string word = text(flag);
  if (const auto out = number_in(word)) return *out;
  const auto only = [&word](const char* digits) {
    return word.find_first_not_of(digits) == std::string::npos;
  };
  // A number that is too large is a mistake, unless it is as long as a whole hash.
  if (word.size() >= kShortestHash && word.size() <= kWholeHash && only("0123456789abcdefABCDEF") &&
      (word.size() == kWholeHash || !only("0123456789"))) {
    return number_in(word.substr(0, kDigitsUsed), 16).value_or(0);
  }
  const auto accepts = [](const std::string& other) { return number_in(other).has_value(); };
  reject(flag, word, "is not a seed",
         respelled(word, accepts,
                   "a whole number from 0 to 18446744073709551615, or the hash of a commit"));
  return 0;
}

sim::SeedRange Args::seed_range(const std::string& flag, std::uint64_t count_max) {
  const auto parse = [](const std::string& word) {
    return range_in(number_in(word).value_or(0) != 0 ? "1.." + word : word);
  };
  const auto accepts = [&parse](const std::string& word) {
    const auto range = parse(word);
    return range && range->first <= range->last;
  };
  const std::string word = text(flag);
  const auto out = parse(word);
  if (accepts(word)) {
    if (count_max == std::numeric_limits<std::uint64_t>::max() ||
        out->last - out->first < count_max)
      return *out;
    reject(flag, word, fmt::format("is more than {} seeds", count_max));
  } else {
    reject(flag, word,
           out ? "is empty: the first seed is larger than the last" : "is not a range of seeds",
           respelled(
               word, accepts,
               "A..B, the first and the last seed, as in " + flag + " 1..1000, or their number"));
  }
  return {.first = 1, .last = 1};
}

std::string Args::choice(const std::string& flag) {
  return text(flag).empty() ? "" : declared(flag).choices[choice(flag, text(flag))];
}

std::size_t Args::choice(const std::string& flag, const std::string& word) {
  const Words& choices = declared(flag).choices;
  const auto found = algo::find(choices, word);
  if (found != choices.end()) return static_cast<std::size_t>(found - choices.begin());
  reject(flag, word, "is not valid", hint_of(word, choices, "choices"));
  return 0;
}

void Args::report(const std::string& text) {
  if (error_.empty()) error_ = text;
}

void Args::fail(const std::string& what, const std::string& hint) {
  report(error_text(what, hint));
}

void Args::reject(const std::string& flag, const std::string& word, const std::string& problem,
                  const std::string& hint) {
  fail(first_given({flag}) + ": `" + word + "` " + problem, hint);
}

void Args::forbid(const Words& flags, const std::string& why, const std::string& hint) {
  const std::string given = first_given(flags);
  if (!given.empty()) fail(given + " " + why, hint.empty() ? "leave out " + given : hint);
}

void Args::forbid_empty(const Words& flags) {
  for (const std::string& flag : flags) {
    if (algo::count(all(flag), "") == 0) continue;
    forbid({flag}, "needs a value", "rejoin " + command_ + " --help");
  }
}

}  // namespace rejoin::app
