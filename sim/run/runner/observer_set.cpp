#include "sim/run/runner/observer_set.hpp"

#include "sim/run/causes/provenance.hpp"
#include "sim/system/running_system.hpp"

namespace rejoin::sim {

ObserverSet::ObserverSet(const RunView& run, const RunOptions& options, const Judges& judges,
                         RunRecord& record, Observers& all)
    : activity(run, record),
      anomalies(run.world),
      check_counts(run.schedule, judges),
      events(options.events == nullptr
                 ? nullptr
                 : std::make_unique<EventRecorder>(run, *options.events, options.messages)),
      recorder(run, options, record, events.get()),
      outages(record) {
  if (options.trace != nullptr) all.add_trace(*options.trace);
  all.add(activity);  // It comes first, because its on_end completes the record.
  if (events) all.add(*events);
  all.add(recorder);
  if (!options.verdict_only) all.add(outages);  // The system's observers may read them.
  if (options.provenance != nullptr) all.add(*options.provenance);
  all.add(anomalies);
  all.add(check_counts);
  if (RateWatch::is_needed_by(run.schedule)) all.add(rates.emplace(run, record));
  if (ResourceWatch::is_needed_by(run.schedule)) resources.emplace(run).add_to(all);
  for (RunObserver* each : run.running->observers()) all.add(*each);
  if (const auto evidence = run.running->repair_evidence())
    all.add(recovery_cost.emplace(run, *evidence));
  if (options.measurements != nullptr && !options.measurements->empty()) {
    all.add(sampler.emplace(run, *options.measurements));
  }
  if (options.phases || options.reached || options.sightings) {
    phases = std::make_unique<PhaseTracker>(run, options);
    if (options.sightings && options.guides) {
      features = feature_observer(run, *phases, *options.sightings);
      all.add(*features);
    }
    all.add(*phases);
  }
  for (RunObserver* each : options.observers) all.add(*each);
}

}  // namespace rejoin::sim
