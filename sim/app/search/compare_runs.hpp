// Where the runs of `rejoin compare` come from besides this process: the file that an earlier,
// unfinished comparison has left, and the nodes of a batch backend.
//
// Invariant: a run is taken only from the same build, with the same scenarios and hosted code.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/app/compare/command.hpp"
#include "sim/app/inputs/inputs.hpp"
#include "sim/app/search/spread.hpp"
#include "sim/explore/compare/compare.hpp"

namespace rejoin::app::compare_command {

class RunSources {
 public:
  // Both must outlive it.
  RunSources(const CompareCommand& command, const ComparisonPlan& plan);

  // Reads what an earlier start has saved, unless the command says --restart.
  void resume(sim::FinishedRuns& runs);
  // Only warns if that is impossible.
  void save(const sim::FinishedRuns& runs);
  // Once the comparison is complete.
  void discard() const;

  // Adds the tasks' runs, or as many as finish before an interrupt. `goes_on` is called now and
  // then with the number that are done. Returns what went wrong.
  [[nodiscard]] std::optional<sim::MasterFailure> run_on_backend(
      const std::vector<sim::CompareTask>& tasks, sim::FinishedRuns& runs,
      const std::function<bool(std::uint64_t)>& goes_on);
  // For a command with `chunk`. Its seeds are positions in the list of tasks beside that folder.
  [[nodiscard]] ExitStatus write_chunk(sim::CompareOptions options);
  // The files of every strategy and cell, and those from which the comparison resumes.
  [[nodiscard]] Inputs inputs() const;

 private:
  [[nodiscard]] const sim::ChunkOrigin& origin();
  [[nodiscard]] std::string flags() const;

  const CompareCommand& command_;
  const ComparisonPlan& plan_;
  std::string scenarios_hash_;
  std::string folder_;
  std::optional<sim::ChunkOrigin> origin_;  // hashing the program takes a while
  bool has_warned_ = false;
};

}  // namespace rejoin::app::compare_command
