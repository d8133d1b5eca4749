// The report that a runtime prints for one error, and a parser for each runtime. Parsers skip
// lines that other threads have printed in between.
//
// Not here: which of several reports explains an exit (sim/hosting/crash_output.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/algo.hpp"
#include "model/text/strings.hpp"

namespace rejoin::sim::crashes {

// In order of preference for the first frame.
enum class Origin : std::uint8_t { own, package, standard };

struct Frame {
  std::string text;  // begins with the function, if that is known
  Origin origin = Origin::own;
};

enum class Severity : std::uint8_t {
  logged,    // the program caught the error, or only looks as if it had one
  uncaught,  // it probably ended a thread or the program
  fatal,     // the runtime prints this only when it ends the program
};

struct Report {
  std::string error{};
  std::vector<Frame> frames{};  // the innermost one comes first
  Severity severity = Severity::logged;
  std::size_t line_count = 1;
  int exit_status = 0;   // if not 0, an exit with this status confirms that the error ended `main`
  bool spreads = false;  // the next reports follow from it, such as those of a poisoned lock

  void add_cause(const Report& cause);
};

// Each parses the report that begins with the first line, if there is one. `lines` is not empty.
using Lines = std::span<const std::string_view>;
[[nodiscard]] std::optional<Report> parse_cxx(Lines lines);
[[nodiscard]] std::optional<Report> parse_go(Lines lines);
[[nodiscard]] std::optional<Report> parse_java_or_node(Lines lines);
[[nodiscard]] std::optional<Report> parse_python(Lines lines);
[[nodiscard]] std::optional<Report> parse_rust(Lines lines);

// Of a frame that the tracer has unwound.
[[nodiscard]] Origin native_origin(std::string_view frame);

inline constexpr std::size_t kMessageLinesMax = 200;
inline constexpr std::size_t kForeignLinesMax = 20;  // in a row, within a stack

using Words = std::initializer_list<std::string_view>;

inline bool has(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}
inline bool has_any(std::string_view text, Words parts) {
  return algo::any_of(parts, [text](auto part) { return has(text, part); });
}
inline bool starts_with_any(std::string_view text, Words prefixes) {
  return algo::any_of(prefixes, [text](auto prefix) { return text.starts_with(prefix); });
}
// Both return the whole text if it lacks the part.
inline std::string_view after(std::string_view text, std::string_view part) {
  return has(text, part) ? text.substr(text.find(part) + part.size()) : text;
}
inline std::string_view before(std::string_view text, std::string_view part) {
  return text.substr(0, text.find(part));
}
inline std::size_t indent_of(std::string_view line) {
  return std::min(line.find_first_not_of(" \t"), line.size());
}
inline std::string_view unindented(std::string_view line) {
  return line.substr(indent_of(line));
}
inline std::string frame_text(std::string_view function, std::string_view place) {
  return std::string(function) + " (" + std::string(place) + ')';
}

// One wrapper may hide several bugs, so the root cause is named too, and its frames come first.
inline void Report::add_cause(const Report& cause) {
  constexpr std::string_view kLink = ", caused by ";
  error = std::string(before(error, kLink)).append(kLink).append(after(cause.error, kLink));
  frames.insert(frames.begin(), cause.frames.begin(), cause.frames.end());
}

}  // namespace rejoin::sim::crashes
