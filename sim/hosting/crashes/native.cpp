// Rust's panics, and the last words of libstdc++, libc++ and assert(3).
#include "model/algo.hpp"
#include "sim/hosting/crashes/report.hpp"

namespace rejoin::sim::crashes {

namespace rust {
namespace {

bool is_headline(std::string_view line) {
  return has(line, "thread '") && has_any(line, {" panicked at ", " has overflowed its stack"});
}

Origin origin_of_file(std::string_view file) {
  if (has_any(file, {"/rustc/", "/rustlib/", "/usr/src/rustc", "/rust/deps/", "/sysdeps/"}) ||
      file.starts_with("library/"))
    return Origin::standard;
  return has_any(file, {"cargo/registry/", "cargo/git/", "/registry/src/", "vendor/"})
             ? Origin::package
             : Origin::own;
}

// With RUST_BACKTRACE, `3: store::load` is followed by `at ./src/main.rs:7:5` if the program has
// debug information. Returns whether it has.
bool read_backtrace(Lines lines, Report& out) {
  bool has_own_place = false;
  for (std::size_t at = out.line_count; at < lines.size() && !is_headline(lines[at]); ++at) {
    if (at > out.line_count + (out.frames.empty() ? kMessageLinesMax : kForeignLinesMax)) break;
    const std::string_view text = unindented(lines[at]);
    if (text.starts_with("note: ") && has(text, "RUST_BACKTRACE")) {
      out.line_count = at + 1;
      break;
    }
    if (indent_of(lines[at]) == 0) continue;
    if (has(text, ": ") && is_digits(before(text, ": "))) {
      // A full backtrace adds the address, and a hash that changes with each build.
      constexpr std::size_t kHashSize = std::string_view("::h0123456789abcdef").size();
      std::string_view name = after(after(text, ": "), " - ");
      if (name.size() > kHashSize && name.rfind("::h") == name.size() - kHashSize &&
          has(text, " - "))
        name.remove_suffix(kHashSize);
      const std::string_view path = name.substr(name.starts_with('<') ? 1 : 0);
      const bool is_standard = !has(before(path, " "), "::") ||
                               starts_with_any(path, {"std::", "std[", "core::", "core[",
                                                      "alloc::", "alloc[", "__rust"});
      out.frames.push_back({std::string(name), is_standard ? Origin::standard : Origin::own});
    } else if (text.starts_with("at ") && !out.frames.empty()) {
      Frame& frame = out.frames.back();
      const std::string_view place = after(text, "at ");
      frame = {frame_text(frame.text, place), std::max(frame.origin, origin_of_file(place))};
      has_own_place |= frame.origin == Origin::own;
    } else {
      continue;
    }
    out.line_count = at + 1;
  }
  return has_own_place;
}

}  // namespace
}  // namespace rust

std::optional<Report> parse_rust(Lines lines) {
  constexpr int kPanicStatus = 101;
  if (!rust::is_headline(lines[0])) return std::nullopt;
  if (!has(lines[0], " panicked at "))
    return Report{.error = "stack overflow", .severity = Severity::fatal};
  Report out{.error = "panic: ",
             .severity = Severity::uncaught,
             .exit_status = has(lines[0], "thread 'main'") ? kPanicStatus : 0,
             .spreads = true};
  std::string_view place = after(lines[0], " panicked at ");
  if (place.starts_with('\'')) {
    // Before Rust 1.73, the place follows the quoted message.
    out.error += after(place.substr(0, place.rfind("', ")), "'");
    for (std::size_t at = 1; at < std::min(lines.size(), kMessageLinesMax) && !has(place, "', ");
         ++at)
      place = lines[at];
    place = has(place, "', ") ? place.substr(place.rfind("', ") + 3) : "??";
  } else {
    if (place.ends_with(':')) place.remove_suffix(1);
    if (lines.size() > 1) out.error += lines[out.line_count++];
  }
  if (!rust::read_backtrace(lines, out))
    out.frames.insert(out.frames.begin(), {std::string(place), rust::origin_of_file(place)});
  return out;
}

std::optional<Report> parse_cxx(Lines lines) {
  const std::string_view first = lines[0];
  Report out{.severity = Severity::fatal, .spreads = true};
  if (has(first, "terminate called after throwing")) {
    out.error = before(after(first, "instance of '"), "'");
    const Lines near = lines.first(std::min(lines.size(), kForeignLinesMax));
    const auto what = algo::find_if(near, [](auto line) { return has(line, "  what():"); });
    if (what != near.end()) out.error.append(": ").append(unindented(after(*what, "what():")));
  } else if (starts_with_any(first, {"terminate called ", "libc++abi: "})) {
    out.error = after(first, "exception of type ");
  } else if (has_any(first, {": Assertion `", ": Assertion '"}) && first.ends_with("' failed.")) {
    out.error = first.substr(first.find("Assertion "));
  } else {
    return std::nullopt;
  }
  return out;
}

Origin native_origin(std::string_view frame) {
  // The name of a template begins with its return type.
  const std::string_view head = before(before(before(frame, " ("), "("), "<");
  const std::string_view name = head.substr(head.rfind(' ') + 1);
  const bool is_standard =
      starts_with_any(name, {"std::", "__", "_start", "??"}) ||
      has_any(frame, {"(libc.so", "(libstdc++.", "(libc++", "(libgcc_s.", "(libpthread."});
  if (is_standard) return Origin::standard;
  return starts_with_any(name, {"absl::", "asio::", "boost::", "fmt::", "google::", "nlohmann::"})
             ? Origin::package
             : Origin::own;
}

}  // namespace rejoin::sim::crashes
