// The faults of a run as its page draws them: when they were really in force, what they are called,
// and which of them a cause names.
#pragma once

#include <string>
#include <vector>

#include "model/run_events.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

struct PageFault {
  const FaultRecord* record = nullptr;
  std::string what{};
  // A crash may wait for a system call, so one that stops nodes lasts as long as their outages.
  MonotonicTime from{};
  MonotonicTime to{};
  bool stops_nodes = false;
};

// The record and the events must outlive it.
class PageFaults {
 public:
  PageFaults(const RunRecord& record, const RunEvents& events);

  // Those that touched something, in the order of their steps.
  [[nodiscard]] const std::vector<PageFault>& all() const { return all_; }
  // Returns the sentence of a step, with the page's words for its fault.
  [[nodiscard]] std::string text_of(const Transition& step) const;
  // Returns the labels of the steps that the cause names, or whose effects it describes.
  [[nodiscard]] std::vector<std::string> steps_in(const FailureCause& cause) const;

 private:
  [[nodiscard]] bool is_cut_behind(const PageFault& fault, const CauseLink& link) const;

  const RunRecord& record_;
  const RunEvents& events_;
  std::vector<PageFault> all_;
  TreeMap<std::string, std::size_t> reworded_;  // indices of `all_`, by label
};

}  // namespace rejoin::reports
