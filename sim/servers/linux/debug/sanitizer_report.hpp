// Recognizes the reports of ASan, TSan, MSan, UBSan and Go's race detector in a program's output.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include "model/records/program_facts.hpp"

namespace rejoin::sim::real {

class SanitizerReport {
 public:
  // Returns the failure at the last line of a report. Its output is the report.
  [[nodiscard]] std::optional<fact::ProgramFailed> read(std::string_view line);
  // The same for data that is written to a file, in pieces of any size.
  [[nodiscard]] std::optional<fact::ProgramFailed> read_file(std::string_view data);

 private:
  std::string text_;  // empty outside a report
  std::string partial_line_;
};

}  // namespace rejoin::sim::real
