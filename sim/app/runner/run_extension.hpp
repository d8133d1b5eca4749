// The points at which the search adds to `rejoin run`: files, verification, bisection, debugging
// and saved failures (sim/app/search/full_run.hpp).
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/run_record.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/run/run.hpp"

namespace rejoin::app {

// All runs of one scenario file.
struct Finished {
  const Job* job = nullptr;
  std::vector<RunRecord> trials;
  std::string text;                   // the full report, without colours
  std::vector<std::string> commands;  // that reproduce the trials
};
using FinishedFiles = std::span<const Finished>;

[[nodiscard]] std::vector<std::vector<RunRecord>> records_of(const FinishedFiles& all);
// One object for one file, an array for several.
[[nodiscard]] std::string json_of(const FinishedFiles& all);

// This class itself adds nothing, which is right if none of the search's flags was given and no
// file is a saved failure. The functions that change something are called in this order.
class RunExtension {
 public:
  RunExtension() = default;
  RunExtension(const RunExtension&) = delete;
  RunExtension& operator=(const RunExtension&) = delete;
  virtual ~RunExtension() = default;

  // Removes the jobs that have failed before their runs. A status ends the command.
  [[nodiscard]] virtual std::optional<ExitStatus> prepare(const Selection& /*selection*/,
                                                          std::vector<Job>& /*jobs*/) {
    return std::nullopt;
  }
  virtual void begin_trial(const Job& /*job*/, sim::RunOptions& /*options*/) {}
  [[nodiscard]] virtual RunRecord run(const Schedule& schedule, const sim::RunOptions& options) {
    return sim::run(schedule, options);
  }
  virtual void recall_saved_failure(const Job& /*job*/, RunRecord& /*record*/) {}
  // The record has its causes. Returns the least status of the command, if the trial could not be
  // verified or its files could not be kept.
  [[nodiscard]] virtual std::optional<ExitStatus> end_trial(const Selection& /*selection*/,
                                                            const Job& /*job*/,
                                                            std::size_t /*job_index*/,
                                                            RunRecord& /*record*/) {
    return std::nullopt;
  }
  virtual void print_verified(bool /*has_trials*/) const {}
  // Returns the least status of the command.
  [[nodiscard]] virtual ExitStatus end_job(const Job& /*job*/,
                                           const std::vector<RunRecord>& /*trials*/) {
    return ExitStatus::as_expected;
  }
  // Returns the status of the command.
  [[nodiscard]] virtual ExitStatus end(const FinishedFiles& /*all*/, ExitStatus status) {
    return status;
  }

  // Whether --out asks for this format, or for any.
  [[nodiscard]] virtual bool writes(std::string_view /*format*/) const { return false; }
  [[nodiscard]] virtual bool writes_any() const { return false; }
  [[nodiscard]] virtual bool takes_standard_output() const { return false; }
  // The first write that failed, as a sentence.
  [[nodiscard]] virtual std::optional<std::string> failure() const { return std::nullopt; }
  // The rows of the screen that its own messages take.
  [[nodiscard]] virtual std::size_t rows_taken(std::size_t /*jobs*/) const { return 0; }
};

}  // namespace rejoin::app
