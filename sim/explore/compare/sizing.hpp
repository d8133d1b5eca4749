// How large the runs of a comparison are: its scale, and the time and memory to expect.
#pragma once

#include <cstdint>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/comparison_record.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

struct Resources {
  std::uint32_t jobs = 1;
  MemoryLimit machine;
  MemoryLimit worker;
  bool may_confirm = true;
  bool may_rerun = true;
};

struct ComparisonSize {
  std::uint32_t scale = 1;
  bool is_scale_chosen = false;  // the runs are scaled although the file does not say so
  std::string distortion{};      // why the estimates may be far off; empty if no reason is known
  bool confirms = false;         // the winners of scaled runs also run at full size
  // As many as were asked for, or as fit into memory.
  std::uint32_t jobs = 1;
  std::uint32_t full_size_jobs = 1;
  // These are forecasts, and zero if the runs are short.
  Duration longest_run{};
  Duration processor_time{};
  Duration elapsed_time{};
  std::uint64_t run_bytes = 0;
  std::uint64_t total_bytes = 0;

  [[nodiscard]] bool has_long_runs() const { return longest_run > 1s; }
};

// `scenarios`: of each strategy its cells, which are valid apart from their size.
[[nodiscard]] tl::expected<ComparisonSize, Complaint> size_comparison(
    const std::vector<std::vector<Scenario>>& scenarios, const ComparisonRecord& record,
    const Resources& resources);

}  // namespace rejoin::sim
