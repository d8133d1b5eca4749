// Tells the user how long a comparison will take on this machine, with this build.
//
// The time of a long run of the built-in store follows from its size. Any other run, such as one of
// an external system, has to be timed first.
#pragma once

#include <string>

#include "sim/app/compare/command.hpp"
#include "sim/explore/compare/work_left.hpp"

namespace rejoin::app::compare_command {

// Each note is a line for standard error. It is empty if the comparison is quick.
class Forecast {
 public:
  // Both must outlive it.
  Forecast(const ComparisonPlan& plan, const CompareCommand& command);

  // Call this before the first run. It may time one short run.
  [[nodiscard]] std::string first_note();
  // Call this now and then. It repeats an estimate only if that has doubled.
  [[nodiscard]] std::string next_note();

  void on_timed(const sim::CompareTask& task, const ComparedRun& run, Duration time);
  // The plan's record has the ranking of these runs.
  void on_ranked(const sim::FinishedRuns& finished);

 private:
  const ComparisonPlan& plan_;
  const CompareCommand& command_;
  double began_;
  sim::WorkLeft work_;
  Duration announced_{};
  bool has_news_ = false;
  bool has_warned_ = false;
};

}  // namespace rejoin::app::compare_command
