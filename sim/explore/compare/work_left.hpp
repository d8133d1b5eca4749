// Estimates the processor time that a comparison still needs, from the times of its runs so far.
// It counts further seeds, reruns and hazards. No result of the comparison depends on it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/explore/compare/compare.hpp"

namespace rejoin::sim {

class WorkLeft {
 public:
  struct Options {
    bool are_runs_long = false;
    bool has_reruns = true;
    bool has_hazards = true;
  };

  // The record and the scenarios must outlive it.
  WorkLeft(const ComparisonRecord& record, const std::vector<std::vector<Scenario>>& scenarios,
           Options options);

  void on_timed(const CompareTask& task, const ComparedRun& run, Duration time);
  // The record has the ranking of these runs, of which some may come from an earlier start.
  void on_ranked(const FinishedRuns& finished);

  [[nodiscard]] bool has_timed_runs() const { return all_.runs != 0; }
  [[nodiscard]] bool is_ranked() const { return is_ranked_; }
  // Without the hazards.
  [[nodiscard]] std::int64_t runs_left() const;
  // It needs a timed run.
  [[nodiscard]] Duration time_left() const;

 private:
  struct Timing {
    std::int64_t runs = 0;
    Duration time{};
  };
  // The runs of one strategy in one cell.
  struct Share {
    Timing timed{};
    std::int64_t runs_left = 0;
    std::int64_t hazards_left = 0;
    std::int64_t hazard_runs = 0;  // that it has if it wins
    double hazard_cost = 1;        // as a multiple of one of its runs
  };

  [[nodiscard]] Share& share_of(std::size_t strategy, std::size_t cell);
  void expect_seeds(const Recommendation& condition);
  void expect_reruns(const FinishedRuns& finished);
  void expect_hazards();

  const ComparisonRecord& record_;
  const std::vector<std::vector<Scenario>>& scenarios_;
  Options options_;
  std::vector<Share> shares_;
  Timing all_;
  Timing hazards_;
  bool is_ranked_ = false;
};

}  // namespace rejoin::sim
