// A run whose input error ends the command, instead of counting as a failure of the system.
#pragma once

#include "model/input_error.hpp"
#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/system.hpp"
#include "sim/run/causes/stall/stall.hpp"
#include "sim/run/causes/values/value_tracer.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

// The text of an error, with a `Why:` line if the run's setup has failed for a known reason.
[[nodiscard]] inline std::string with_setup_cause(const std::string& error,
                                                  const Schedule& schedule,
                                                  const RunRecord& record) {
  const std::string why = why::setup_cause(schedule, record);
  return why.empty() ? error : error + "\nWhy: " + why + '.';
}

// Throws InputError if the run shows a mistake in the scenario. With `setup_may_fail`, a setup
// error stays in the record instead.
[[nodiscard]] inline RunRecord checked_run(const Schedule& schedule, const RunOptions& options,
                                           bool setup_may_fail = false) {
  RunRecord record = run(schedule, options);
  if (setup_may_fail && record.reason.code == kSetupFailed) return record;
#ifdef __cpp_exceptions  // the playground has none, and runs no external programs
  if (const Violation* const wrong = input_error_of(record)) {
    throw InputError(schedule.file + (schedule.file.empty() ? "" : ": ") +
                     with_setup_cause(wrong->says, schedule, record));
  }
#endif
  return record;
}

// Runs the schedule like checked_run, with a ValueTracer.
[[nodiscard]] inline RunRecord traced_run(const Schedule& schedule, RunOptions options) {
  ValueTracer tracer;
  tracer.attach(schedule, options);
  RunRecord record = checked_run(schedule, options);
  tracer.add_to(record);
  return record;
}

}  // namespace rejoin::sim
