// Tracebacks, with chains (PEP 3134) and groups (PEP 654), and the output of faulthandler.
#include <utility>

#include "model/algo.hpp"
#include "sim/hosting/crashes/report.hpp"

namespace rejoin::sim::crashes {

namespace python {
namespace {

constexpr std::string_view kHeader = "Traceback (most recent call last):";

bool is_frame(std::string_view line) {
  return line.starts_with("  File \"") && has(line, "\", line ");
}

// `File "/app/store.py", line 7, in load`. A syntax error has no function.
Frame frame_in(std::string_view line) {
  const std::string_view file = before(after(line, "\""), "\"");
  const std::string_view rest = after(line, "\", line ");
  const std::string_view function = has(rest, " in ") ? after(rest, " in ") : "<module>";
  Frame out{
      frame_text(function, std::string(file).append(":").append(before(before(rest, ","), " ")))};
  // The launcher of an installed program is the same for all of its bugs.
  const bool is_launcher = function == "<module>" && has(file, "/bin/") && !file.ends_with(".py");
  if (has_any(file, {"site-packages/", "dist-packages/"})) {
    out.origin = Origin::package;
  } else if (is_launcher || has_any(file, {"/lib/python2", "/lib/python3", "/lib64/python",
                                           "/lib/pypy", "<frozen "})) {
    out.origin = Origin::standard;
  }
  return out;
}

// How much the line looks like `KeyError: 1` or `store.Torn`, as opposed to a line of a log.
enum class Likeness : std::uint8_t { none, word, class_name, error_name };

Likeness likeness_of(std::string_view line) {
  const std::string_view name = before(line, ": ");
  if (name.empty() || is_digits(name.substr(0, 1)) ||
      name.find_first_of(" \t:[{=-/") != std::string_view::npos)
    return Likeness::none;
  if (name.ends_with("Error") || name.ends_with("Exception")) return Likeness::error_name;
  const bool ends_in_lower_case = name.back() >= 'a' && name.back() <= 'z';
  const bool is_class = has(name, ".") || (name.front() >= 'A' && name.front() <= 'Z');
  return ends_in_lower_case && is_class ? Likeness::class_name : Likeness::word;
}

std::optional<Report> traceback(Lines lines) {
  Report out;
  Likeness best = Likeness::none;
  for (std::size_t at = 0, last = 0; at < lines.size() && at <= last + kForeignLinesMax; ++at) {
    const std::string_view line = lines[at];
    if (at != 0 && line.ends_with(kHeader)) break;
    if (is_frame(line)) {
      if (best == Likeness::error_name && at != out.line_count) break;
      out.frames.push_back(frame_in(line));
      best = Likeness::none;
    } else if (best < Likeness::class_name && likeness_of(line) > best) {
      best = likeness_of(line);
      out.error = line;
      out.line_count = at + 1;
    }
    if (best == Likeness::none && indent_of(line) != 0) last = at;
  }
  if (best == Likeness::none) return std::nullopt;
  // A traceback begins with the function that caught the exception.
  if (!out.frames.empty() &&
      starts_with_any(out.frames.front().text, {"<module> ", "_run_module_as_main "}))
    out.severity = Severity::uncaught;
  std::ranges::reverse(out.frames);
  return out;
}

// Returns the last exception of a chain, whose parts `parse_part` reads.
std::optional<Report> chain(Lines lines, std::optional<Report> (*parse_part)(Lines)) {
  std::optional<Report> out = parse_part(lines);
  if (!out) return out;
  bool is_cause = false;
  bool is_context = false;
  for (std::size_t at = out->line_count;
       at < std::min(lines.size(), out->line_count + kMessageLinesMax); ++at) {
    is_cause |= lines[at].starts_with("The above exception was the direct cause");
    is_context |= lines[at].starts_with("During handling of the above exception");
    if (!lines[at].ends_with(kHeader)) continue;
    std::optional<Report> next =
        is_cause || is_context ? parse_part(lines.subspan(at)) : std::nullopt;
    if (!next) break;
    if (is_cause) next->add_cause(*out);
    next->line_count += at;
    out = std::move(next);
    is_cause = is_context = false;
  }
  return out;
}

// A group stands for its first member, which in a TaskGroup is the task that failed first.
std::optional<Report> traceback_or_group(Lines lines) {
  constexpr std::string_view kGroupHeader = "+ Exception Group Traceback";
  if (!has(lines[0], kGroupHeader)) return traceback(lines);
  std::vector<std::vector<std::string_view>> levels(1);
  bool is_first_member = true;
  std::size_t last = 0;
  for (std::size_t at = 1; at < lines.size() && at <= last + kForeignLinesMax; ++at) {
    const std::string_view text = unindented(lines[at]);
    if (has(text, kGroupHeader)) break;
    if (indent_of(lines[at]) == 0 || !starts_with_any(text, {"|", "+-"})) continue;
    last = at;
    is_first_member &= !text.starts_with("+--");
    if (!is_first_member) continue;
    if (text.starts_with("+-+")) {
      levels.emplace_back();
    } else {
      levels.back().push_back(after(text, "| "));
    }
  }
  std::optional<Report> out;
  for (const auto& level : levels) {
    const std::optional<Report> member = chain(level, traceback);
    if (!member) continue;
    if (!out) out = Report{.severity = member->severity, .line_count = last + 1};
    out->error = member->error;
    out->frames.insert(out->frames.begin(), member->frames.begin(), member->frames.end());
  }
  return out;
}

Report fatal_error(Lines lines) {
  Report out{.error = std::string(lines[0]), .severity = Severity::fatal};
  const Lines near = lines.first(std::min(lines.size(), kMessageLinesMax));
  auto line = algo::find_if(near, [](auto each) { return each.starts_with("Current thread "); });
  if (line == near.end()) return out;
  while (++line != near.end() && is_frame(*line)) out.frames.push_back(frame_in(*line));
  return out;
}

}  // namespace
}  // namespace python

std::optional<Report> parse_python(Lines lines) {
  if (lines[0].starts_with("Fatal Python error: ")) return python::fatal_error(lines);
  const bool is_syntax_error =
      python::is_frame(lines[0]) && is_digits(after(lines[0], "\", line "));
  if (!is_syntax_error && !lines[0].ends_with(python::kHeader)) return std::nullopt;
  return python::chain(lines, python::traceback_or_group);
}

}  // namespace rejoin::sim::crashes
