#include "model/text/log_lines.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"

namespace rejoin {

namespace log_lines {
namespace {

// Removes the control sequences of a terminal (ECMA-48, 5.4).
std::string without_colours(std::string_view line) {
  std::string out;
  for (std::size_t at = 0; (at = line.find("\x1b[")) != std::string_view::npos;) {
    out += line.substr(0, at);
    line.remove_prefix(at + 2);
    line.remove_prefix(std::min(line.find_first_not_of("0123456789;"), line.size() - 1) + 1);
  }
  return out.append(line);
}

bool is_variable(std::string_view word) {
  constexpr std::size_t kIdLengthMin = 8;
  return algo::any_of(word, is_digit) ||
         (word.size() >= kIdLengthMin &&
          word.find_first_not_of("abcdefABCDEF") == std::string_view::npos) ||
         is_any_of(word, {"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "Jan", "Feb", "Mar",
                          "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"});
}

template <class Visit>
void for_each_word(std::string_view text, Visit visit) {
  while (!text.empty()) {
    const auto length = static_cast<std::size_t>(
        std::ranges::find_if_not(
            text, [](char c) { return is_alnum(c) || static_cast<unsigned char>(c) >= 0x80U; }) -
        text.begin());
    if (length != 0) visit(text.substr(0, length));
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
}

Alarm alarm_of_word(std::string_view word) {
  const auto begins = [word](std::initializer_list<std::string_view> stems) {
    return algo::any_of(stems, [word](auto stem) { return word.starts_with(stem); });
  };
  if (begins({"fatal", "panic", "corrupt", "deadlock", "critical", "emerg"})) return Alarm::fatal;
  if (word.ends_with("error") || word.ends_with("exception") ||
      is_any_of(word, {"err", "severe", "cannot", "unable", "denied", "invalid"}) ||
      begins({"fail", "refus", "reject", "unreachable", "unavailable", "unauthori", "abort"}))
    return Alarm::error;
  if (is_any_of(word, {"no", "not", "lost", "timed", "timeout", "stale", "locked", "full"}) ||
      begins({"warn", "retry", "waiting", "missing", "mismatch"}))
    return Alarm::warning;
  return Alarm::none;
}

}  // namespace
}  // namespace log_lines

std::string log_form(std::string_view line) {
  std::string out;
  log_lines::for_each_word(log_lines::without_colours(line), [&out](std::string_view word) {
    if (!log_lines::is_variable(word)) {
      out.append(word).push_back(' ');
    } else if (!out.ends_with("# ")) {
      out += "# ";
    }
  });
  return out;
}

Alarm alarm_of(std::string_view line) {
  const std::string text = ascii_lower(log_lines::without_colours(line));
  // The line after a Python traceback, or before a Java one, has the error.
  if (text.starts_with("  ") || text.starts_with('\t') || text.starts_with("traceback (") ||
      text.starts_with("during handling of the above") ||
      text.starts_with("the above exception was") ||
      text.starts_with("exception occurred during processing"))
    return Alarm::none;
  Alarm out = Alarm::none;
  log_lines::for_each_word(
      text, [&out](std::string_view word) { out = std::max(out, log_lines::alarm_of_word(word)); });
  return out;
}

std::string quotable(std::string_view line) {
  constexpr std::size_t kBytesMax = 240;
  const std::string plain = log_lines::without_colours(line);
  const std::string_view text = trimmed(plain, " \t\r\n");
  std::size_t end = std::min(text.size(), kBytesMax);
  while (end != 0 && end < text.size() && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U)
    --end;
  return escape_line(text.substr(0, end)) + (end < text.size() ? "..." : "");
}

}  // namespace rejoin
