#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "model/params.hpp"
#include "model/text/lookalikes.hpp"
#include "model/text/printable.hpp"
#include "reports/terminal/screen.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app {

namespace {

bool is_set(const char* variable) {
  const char* value = std::getenv(variable);
  return value != nullptr && *value != '\0';
}

}  // namespace

std::string error_text(std::string_view what, std::string_view hint) {
  std::string out = "error: " + with_excerpts(what) + "\n";
  if (!hint.empty()) out += "  hint: " + with_excerpts(hint) + "\n";
  return out;
}

std::string hint_of(std::string_view name, const std::vector<std::string>& known,
                    std::string_view kind) {
  const std::string nearest = nearest_name(name, known);
  std::string out = nearest.empty() ? "" : "did you mean `" + nearest + "`? ";
  out += std::string(kind) + ": ";
  for (std::size_t i = 0; i < known.size(); ++i) out += (i == 0 ? "" : ", ") + known[i];
  if (const auto odd = find_lookalike(name)) out += "; there is " + odd->name;
  return out;
}

void print(std::string_view text) {
  const bool is_coloured = text.find('\x1b') != std::string_view::npos && wants_colour();
  const std::string safe =
      is_coloured ? reports::escape_around_colours(text) : escape_controls(text);
  std::fwrite(safe.data(), 1, safe.size(), stdout);
}

std::size_t& error_lines() {
  static std::size_t lines = 0;
  return lines;
}

void print_error(std::string_view text) {
  std::fflush(stdout);  // in the order in which they were said
  const std::string safe = escape_controls(text);
  std::fwrite(safe.data(), 1, safe.size(), stderr);
  error_lines() += reports::rows_on_screen(safe, report_width());
}

bool wants_colour() {
  return ::isatty(STDOUT_FILENO) == 1 && !is_set("NO_COLOR");
}

ExitStatus fail_with(std::string_view text, ExitStatus status) {
  print_error(text);
  return status;
}

std::string one_of(const std::vector<std::string>& names) {
  std::string out;
  for (std::size_t i = 0; i < names.size(); ++i) {
    out += (i == 0 ? "" : i + 1 == names.size() ? " or " : ", ") + names[i];
  }
  return out;
}

}  // namespace rejoin::app
