// Explains a failure by running its schedule again with one thing changed at a time: see
// sim/manual/reference/search.md.
//
// Invariants:
// 1. The explanation is a function of the schedule and the options, whatever the number of jobs,
//    unless the time runs out.
// 2. Every run is made in a worker, so that a run that crashes can be explained too.
//
// Not here: how an explanation is shown (reports/explanation/explanation.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/explanation.hpp"
#include "model/schedule.hpp"
#include "sim/rerun/variant.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim {

struct ExplainOptions {
  std::string failure{};    // by name; empty: `preferred`, or else the first that is not expected
  std::string preferred{};  // the name that a saved failure was saved for
  std::vector<std::string> without{};  // labels of faults that the twin lacks; empty: it is chosen
  std::uint32_t weathers = 100;        // at each point; 0: the weather is not varied
  std::uint32_t jobs = 1;
  RunOptions run{};  // what every run starts from
  explaining::Finisher finish{};
  std::function<bool()> stop{};  // true: end with the parts that are finished
  std::function<void(std::string_view doing, std::uint64_t runs)> progress{};
  // Receives the cause as soon as it is known, if the rest of the explanation will take long.
  std::function<void(const Explanation::Failure& failure, const std::string& cause)> on_cause{};
  // Real time. Runs are abandoned two seconds after it. Without it, an external system gets its
  // default_budget, and every run is finished.
  std::optional<Duration> time_max{};
};

struct NotExplained {
  enum class Why : std::uint8_t {
    no_such_failure,
    no_such_fault,
    replays_differ,
    no_process,
    no_time  // for the first run
  };
  Why why{};
  std::string name{};                // that was asked for
  std::vector<std::string> known{};  // what there is instead
};

// A run that does not fail has an explanation too, with no `failure`.
[[nodiscard]] tl::expected<Explanation, NotExplained> explain_failure(
    const Schedule& schedule, const ExplainOptions& options);

}  // namespace rejoin::sim
