// A client runs one operation at a time, so an operation that waits holds up those behind it.
#pragma once

#include <cstdint>
#include <string>

#include "model/history.hpp"
#include "model/records/cost_details.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {

class ClientStalls {
 public:
  void on_workload_started(const Step& step, MonotonicTime at) { started_[step.label] = at; }
  void on_ended(const Schedule& schedule, MonotonicTime at, const Operation& operation,
                bool has_failed);
  void add_to(CostDetails& details) const;

 private:
  TreeMap<std::string, MonotonicTime> started_;  // by the label of the workload
  TreeMap<ClientId, MonotonicTime> last_timeout_;
  std::uint64_t stalls_ = 0;
  std::uint64_t held_up_ = 0;
};

}  // namespace rejoin::sim
