// Both runtimes print an error, and then an indented `at` for each frame.
#include <utility>

#include "sim/hosting/crashes/report.hpp"

namespace rejoin::sim::crashes {

namespace java_and_node {
namespace {

constexpr std::string_view kUncaughtInJava = "Exception in thread \"";

bool is_frame(std::string_view line) {
  return indent_of(line) != 0 && unindented(line).starts_with("at ");
}

// `TypeError: x`, `Error [ERR_X]: y` or `java.io.EOFException`, but not `throw new Error(x)`.
bool names_exception(std::string_view line) {
  const std::string_view word = line.substr(0, line.find_first_of(" :"));
  return word.ends_with("Error") || word.ends_with("Exception");
}

// Above an uncaught error, Node.js prints `FILE:LINE`, the source and a caret.
bool is_excerpt(Lines lines) {
  return lines.size() > 3 && unindented(lines[2]).starts_with('^') && has(lines[0], ":") &&
         is_digits(lines[0].substr(lines[0].rfind(':') + 1));
}

// Java does not print where a class came from, so only well-known packages are recognized.
Origin java_origin(std::string_view frame) {
  const std::string_view path = before(frame, "(");
  const std::string_view name = path.substr(path.rfind('/') + 1);
  if (starts_with_any(path, {"java.", "jdk."}) ||
      starts_with_any(name, {"javax.", "sun.", "com.sun.", "kotlin.", "scala.", "clojure."}))
    return Origin::standard;
  return starts_with_any(name,
                         {"ch.qos.", "com.fasterxml.", "com.google.", "io.grpc.", "io.netty.",
                          "io.vertx.", "jakarta.", "kotlinx.", "org.apache.commons.",
                          "org.apache.logging.", "org.eclipse.", "org.json.", "org.postgresql.",
                          "org.rocksdb.", "org.slf4j.", "org.springframework.", "org.sqlite."})
             ? Origin::package
             : Origin::own;
}

Frame frame_in(std::string_view line) {
  std::string_view text = before(after(line, "at "), " {");
  if (line.starts_with('\t')) return {std::string(text), java_origin(text)};
  if (starts_with_any(text, {"async ", "new "})) text = after(text, " ");
  const std::string_view place = after(text, " (");
  if (starts_with_any(place, {"node:", "internal/", "<anonymous>", "native)", "index "}))
    return {std::string(text), Origin::standard};
  return {std::string(text), has(place, "node_modules/") ? Origin::package : Origin::own};
}

// Without the brackets that Node.js puts around an error that has no stack.
std::string error_in(std::string_view line) {
  std::string_view text = after(unindented(line), "[cause]: ");
  if (text.ends_with(" {")) text.remove_suffix(2);
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  return std::string(text);
}

// Reads on from the headline, which is the last line of `out` so far.
void read_stack(Lines lines, Report& out) {
  std::vector<Report> causes;
  Report* current = &out;
  std::size_t indent = 0;  // of the frames of `current`; suppressed exceptions have more
  bool is_past_member = false;
  for (std::size_t at = out.line_count; at < lines.size(); ++at) {
    const std::string_view line = lines[at];
    const std::string_view text = unindented(line);
    const bool is_in_message = current->frames.empty();
    if (at > out.line_count + (is_in_message ? kMessageLinesMax : kForeignLinesMax) ||
        has_any(line, {kUncaughtInJava, " panicked at ", "Traceback (most recent"}) ||
        is_excerpt(lines.subspan(at)))
      break;
    if (names_exception(line) &&
        (!is_in_message || (causes.empty() && out.severity == Severity::logged)))
      break;
    if (line.starts_with("Node.js v")) {
      out.severity = Severity::fatal;
      out.line_count = at + 1;
      break;
    }
    const bool is_nested = text.starts_with("[cause]: ") || lines[at - 1].ends_with("[errors]: [");
    if (line.starts_with("Caused by: ") || (is_nested && !is_past_member)) {
      current = &causes.emplace_back(Report{.error = error_in(after(line, "Caused by: "))});
      if (!is_nested) out.error = current->error;  // Java's wrappers usually repeat the cause.
    } else if (is_frame(line)) {
      if (is_in_message) indent = indent_of(line);
      if (indent_of(line) == indent && !is_past_member) current->frames.push_back(frame_in(line));
      is_past_member |= line.ends_with(',');
    } else if (line != "}" && !text.starts_with("... ")) {
      continue;
    }
    out.line_count = at + 1;
  }
  const bool is_root_named = !causes.empty() && out.error == causes.back().error;
  for (const Report& cause : causes) out.add_cause(cause);
  if (is_root_named) out.error = causes.back().error;
}

}  // namespace
}  // namespace java_and_node

std::optional<Report> parse_java_or_node(Lines lines) {
  using namespace java_and_node;
  const std::string_view first = lines[0];
  Report out;
  if (has(first, kUncaughtInJava)) {
    const std::string_view rest = after(first, kUncaughtInJava);
    out = {.error = std::string(after(rest, "\" ")),
           .severity = Severity::uncaught,
           .exit_status = rest.starts_with("main\"") ? 1 : 0,
           .spreads = true};
    // The thread and the exception are separate writes, between which others may print.
    for (std::size_t at = 1; at < std::min(lines.size(), kForeignLinesMax) &&
                             !is_frame(lines[at]) && !names_exception(out.error);
         ++at) {
      if (names_exception(lines[at])) out.error = lines[at];
    }
  } else if (is_excerpt(lines)) {
    std::size_t at = 3;
    while (at + 1 < lines.size() && lines[at].empty()) ++at;
    out = {.error = error_in(lines[at]), .severity = Severity::uncaught, .line_count = at + 1};
  } else if (first.starts_with("FATAL ERROR: ")) {
    return Report{.error = std::string(first),
                  .severity = has(first, "out of memory") ? Severity::uncaught : Severity::logged};
  } else if (names_exception(first) ||
             (!first.empty() && indent_of(first) == 0 && lines.size() > 1 && is_frame(lines[1]))) {
    out.error = first;
  } else {
    return std::nullopt;
  }
  read_stack(lines, out);
  if (out.severity == Severity::logged && out.frames.empty()) return std::nullopt;
  return out;
}

}  // namespace rejoin::sim::crashes
