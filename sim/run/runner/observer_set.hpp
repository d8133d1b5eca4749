// The observers of one run: those that every run has, and those that its options ask for.
#pragma once

#include <memory>
#include <optional>

#include "sim/run/observers/activity.hpp"
#include "sim/run/observers/event_recorder.hpp"
#include "sim/run/observers/outages.hpp"
#include "sim/run/observers/phase_tracker.hpp"
#include "sim/run/observers/recorder.hpp"
#include "sim/run/observers/resource_watch.hpp"
#include "sim/run/observers/sampler.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verdict/anomalies.hpp"
#include "sim/run/verdict/check_counts.hpp"
#include "sim/system/measures/missed_rate.hpp"
#include "sim/system/measures/recovery_cost.hpp"

namespace rejoin::sim {

struct ObserverSet {
  // Adds them to `all`, with those of the system. All arguments must outlive it. The kernel of
  // `run` is constructed afterwards, with all.trace(), so no constructor of an observer may use it.
  ObserverSet(const RunView& run, const RunOptions& options, const Judges& judges,
              RunRecord& record, Observers& all);
  ObserverSet(const ObserverSet&) = delete;
  ObserverSet& operator=(const ObserverSet&) = delete;

  Activity activity;
  Anomalies anomalies;
  CheckCounts check_counts;
  std::unique_ptr<EventRecorder> events;  // It is null unless the options ask for it.
  Recorder recorder;
  OutageRecorder outages;

  // These exist only if the options or the schedule need them.
  std::unique_ptr<PhaseTracker> phases;
  std::unique_ptr<RunObserver> features;
  std::optional<RecoveryCost> recovery_cost;
  std::optional<Sampler> sampler;
  std::optional<RateWatch> rates;
  std::optional<ResourceWatch> resources;
};

}  // namespace rejoin::sim
