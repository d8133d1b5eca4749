// Records the history of a workload (sim/history/workload.hpp) during a run, and checks it at the
// end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/history/workload.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim {

struct WorkloadUse {
  const history::Workload* workload = nullptr;
  Params params{};
};
// One for each model that a step names.
[[nodiscard]] std::vector<WorkloadUse> workloads_of(const Schedule& schedule);

class WorkloadChecker final : public Invariant {
 public:
  explicit WorkloadChecker(WorkloadUse use);

  void after(const FactEvent& event, const World& world) override;
  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override;
  [[nodiscard]] std::string why_vacuous() const override;

  // After at_end. Its violations have moved to Invariant::violations.
  [[nodiscard]] const history::Report& result() const { return result_; }

 private:
  WorkloadUse use_;
  history::History history_{.place = history::History::Place::request, .who = "client"};
  TreeMap<RequestId, std::size_t> open_;
  std::uint64_t moment_ = 0;
  std::optional<history::Misfit> malformed_;  // the first answer that could not be decoded
  history::Report result_;
};

}  // namespace rejoin::sim
