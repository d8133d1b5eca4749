// Reports: run records in, text out. They read nothing else.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/run_record.hpp"

namespace rejoin::reports {

// A change of settings that the report suggests against a failure.
struct SuggestedCure {
  enum class Kind : std::uint8_t { other_repair, no_repair, wait_for_pass, settings };
  Kind kind{};
  std::string sync{};       // Unless this is empty, it replaces --sync.
  std::string flags{};      // These end the command, each with a space before it.
  bool is_untried = false;  // Only a wait for the pass, which changes no setting of the system.
};

struct TextOptions {
  bool colour = false;  // ANSI, for a terminal
  std::size_t width = 100;
  // How the run was asked for, so that the commands it suggests repeat it: the flags after the
  // file, each with a space before it, without --sync; and --sync, if it was given.
  std::string flags;
  std::string sync_flag;
  std::optional<SuggestedCure> cure{};
  bool none_runs = true;     // The scenario also loads with `--sync none`.
  bool expectations = true;  // If this is false, `flags` has --no-expect.
};

// The default report, in at most `rows` lines: the verdict, its cause, warnings, the timeline, the
// digest and the next command. Only the verdict, causes and warnings can make it longer.
[[nodiscard]] std::string text_summary(const std::vector<RunRecord>& trials,
                                       const TextOptions& options, std::size_t rows);

// The default report of several files: the verdict and digest of each, and the causes of each
// failure. Warnings and other details appear as far as all of it fits into `rows` lines.
class FileSummaries {
 public:
  FileSummaries(std::size_t files, std::size_t rows);
  [[nodiscard]] std::string add(const std::vector<RunRecord>& trials, const TextOptions& options);

 private:
  std::size_t spare_;  // rows left for causes and warnings
};

// The table T0-T5 with a column a node, the reads, violations with evidence, cost, digest, and the
// commands to try next.
[[nodiscard]] std::string text_report(const RunRecord& record, const TextOptions& options);
// `scenarios/...: 200 trials, ...`: the summary of several seeds of one scenario.
[[nodiscard]] std::string text_report(const std::vector<RunRecord>& trials,
                                      const TextOptions& options);
// The verdict alone, as reports begin and end with it: for who has asked for something else.
[[nodiscard]] std::string text_verdict(const std::vector<RunRecord>& trials,
                                       const TextOptions& options);
// One object for the trials of one file (usually one), as documented in the manual.
[[nodiscard]] std::string json_report(const std::vector<RunRecord>& trials);
// An array of such objects, one a file.
[[nodiscard]] std::string json_report_of_files(const std::vector<std::vector<RunRecord>>& files);

}  // namespace rejoin::reports
