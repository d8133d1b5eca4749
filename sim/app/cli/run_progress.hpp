// Shows on standard error how far a slow run of real programs is, and which of them is busy.
#pragma once

#include <sys/types.h>

#include <string>

#include "model/tree_map.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/os/programs/activity.hpp"

namespace rejoin::app {

// For the runs of this thread while it lives. A run that ends within a second shows nothing.
class RunProgress final : public sim::ActivityObserver {
 public:
  // `run` names it. `is_tracing`: events are printed meanwhile, so no line can be overwritten.
  RunProgress(const std::string& run, bool is_tracing);

 private:
  void on_sample(const sim::ActivitySample& sample) override;

  ProgressLine line_;
  const ::pid_t process_;  // a forked worker shows nothing
  const double began_;
  double shown_;
  TreeMap<std::string, int> samples_;  // since then, by node and program
};

}  // namespace rejoin::app
