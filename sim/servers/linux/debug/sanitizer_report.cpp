#include "sim/servers/linux/debug/sanitizer_report.hpp"

#include <utility>
#include "model/algo.hpp"
#include "model/printable.hpp"

namespace rejoin::sim::real {

namespace {

// A frame looks like `    #3 0x4f2a in main`.
bool is_numbered_frame(std::string_view line) {
  const std::size_t mark = line.find_first_not_of(" \t");
  if (mark == line.npos || line[mark] != '#') return false;
  const std::size_t end = line.find_first_not_of("0123456789", mark + 1);
  return end != line.npos && end > mark + 1 && line[end] == ' ';
}

}  // namespace

std::optional<fact::ProgramFailed> SanitizerReport::read(std::string_view line) {
  constexpr std::string_view kGoHeading = "WARNING: DATA RACE";
  constexpr std::string_view kHeadings[] = {
      "ERROR: AddressSanitizer: ", "WARNING: ThreadSanitizer: ", "ERROR: ThreadSanitizer: ",
      "WARNING: MemorySanitizer: "};
  constexpr std::string_view kSummary = "SUMMARY: ";
  constexpr std::size_t kBytesMax = 8'000;
  const auto is_in_line = [line](std::string_view text) { return line.find(text) != line.npos; };
  // UBSan begins with `store.c:18:5: runtime error: `.
  const std::size_t error = line.find(": runtime error: ", 1);
  const bool is_of_ubsan = error != line.npos && line[error - 1] >= '0' && line[error - 1] <= '9';
  if (text_.empty() && line != kGoHeading && !is_of_ubsan &&
      !(is_in_line("Sanitizer") && algo::any_of(kHeadings, is_in_line)))
    return std::nullopt;
  if (text_.size() < kBytesMax) (text_ += line) += '\n';
  const bool is_of_go = text_.starts_with(kGoHeading);
  if (!line.starts_with(is_of_go ? "==========" : kSummary)) return std::nullopt;
  // `AddressSanitizer: heap-use-after-free store.c:18 in find_record`. The place is left out of the
  // cause, so that a saved failure survives an edit.
  const std::string summary =
      is_of_go ? "Go's race detector: data race" : printable(line.substr(kSummary.size()));
  const std::size_t place = summary.find_first_of("/.(:", summary.find(':') + 1);
  const std::string cause =
      place == std::string::npos ? summary : summary.substr(0, summary.rfind(' ', place));
  fact::ProgramFailed out{
      .how = summary, .code = "sanitizer-report", .details = {{"cause", cause}}};
  out.add_output(std::exchange(text_, {}));
  for (OutputLine& each : out.output) each.is_frame = is_numbered_frame(each.text);
  return out;
}

std::optional<fact::ProgramFailed> SanitizerReport::read_file(std::string_view data) {
  constexpr std::size_t kLineBytesMax = 1'000;
  for (const char c : data) {
    if (c != '\n') {
      if (partial_line_.size() == kLineBytesMax) partial_line_.clear();
      partial_line_ += c;
    } else if (auto report = read(std::exchange(partial_line_, {}))) {
      return report;
    }
  }
  return std::nullopt;
}

}  // namespace rejoin::sim::real
