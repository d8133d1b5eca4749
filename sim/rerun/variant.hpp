// A variant of a run: the same schedule without some steps, or with other weather from some event.
//
// Invariants:
// 1. A removed step keeps its label and its place, so that the other steps keep their draws.
// 2. A step that fired in the original and waits in vain in a variant is pinned to its original
// time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/explanation.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/run/run.hpp"

namespace rejoin::sim::explaining {

using Labels = std::vector<std::string>;
[[nodiscard]] bool has(const Labels& labels, const std::string& label);

struct Variant {
  Labels without{};
  std::uint32_t weather = 0;      // which fresh one, from 1; 0: the original
  std::uint64_t after_event = 0;  // of the weather
  std::uint64_t events_max = 0;   // the run is cut off there; 0: it is not
  REJOIN_FIELDS(without, weather, after_event, events_max)
};

struct Fired {
  MonotonicTime at{};
  std::uint64_t event = 0;  // known of the original alone
  std::string what{};
  Labels cures{};       // the steps whose nodes it starts again, if that is all it does
  MonotonicTime due{};  // the `at` that gives that time
  REJOIN_FIELDS(at, event, what, cures, due)
};

// What a run came to.
struct Summary {
  std::vector<Explanation::Failure> failures{};  // each name once
  Labels unjudged{};                             // invariants that had nothing to judge
  TreeMap<std::string, Fired> fired{};           // by label
  Labels unfired{};
  Labels pinned{};
  MonotonicTime end{};
  std::uint64_t events = 0;
  std::string verdict_says{};
  std::string digest{};  // empty: the run took its process along
  bool is_unknown = false;
  TreeMap<std::string, MonotonicTime> symptoms{};    // by failure; known only of the original
  TreeMap<std::string, MonotonicTime> signatures{};  // of the violations, with their first times
  REJOIN_FIELDS(is_unknown, failures, unjudged, fired, unfired, pinned, end, events, verdict_says,
                digest, symptoms, signatures)

  [[nodiscard]] const Explanation::Failure* find(const std::string& name) const;
};
[[nodiscard]] Summary summary_of(const RunRecord& record);

// The schedule of a variant, in which the steps `pinned` fire when they did in the original.
[[nodiscard]] Schedule schedule_of(const Schedule& schedule, const Variant& variant,
                                   const Summary& original, const Labels& pinned);
[[nodiscard]] std::optional<FreshWeather> weather_of(const Schedule& schedule,
                                                     const Variant& variant);
// The faults that reruns may remove. An operator's cures are none: without them, any fault could
// seem to cause the failure.
[[nodiscard]] Labels suspects_of(const Schedule& schedule, const Summary& original);
// Returns those of the steps that had fired by that time.
[[nodiscard]] Labels fired_by(MonotonicTime time, Labels steps, const Summary& original);
// Adds the restarts that have nothing to cure without these faults, and would be faults themselves.
[[nodiscard]] Labels with_cures(Labels removed, const Summary& original);

using Finisher = std::function<void(RunRecord&)>;
// Runs it in this process, and again for as long as more steps must be pinned. With
// `options.ends_at_violation_of`, a summary that has that failure may lack others.
[[nodiscard]] Summary run_variant(const Schedule& schedule, const Variant& variant,
                                  const Summary& original, RunOptions options,
                                  const Finisher& finish = {});
// What a variant did about the failure of that name.
[[nodiscard]] Explanation::Outcome outcome_of(const Summary& variant, const Summary& original,
                                              const std::string& name);

}  // namespace rejoin::sim::explaining
