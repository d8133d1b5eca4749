// A run with all that happened in it, and the words for that. It lives in a worker; only what is
// said about it leaves.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "model/run_events.hpp"
#include "sim/rerun/focus.hpp"
#include "sim/rerun/variant.hpp"
#include "sim/run/causes/diagnose.hpp"

namespace rejoin::sim::explaining {

struct Recording {
  // Only the first so many events are kept.
  static constexpr std::size_t kEventsMax = 10'000'000;

  using Noted = CausalLog::Noted;
  struct Event {
    MonotonicTime at{};
    EventKind kind{};
    Address host{};
    std::uint64_t content = 0;  // a hash of what the host was given
  };

  Schedule schedule;
  RunRecord record;
  Summary summary;
  RunEvents pictured;
  std::unique_ptr<CausalLog> log;
  std::unique_ptr<Provenance> provenance;  // null for an external system
  std::vector<Event> events;               // event 1 is the first

  // When that event happened; of event 0, the start.
  [[nodiscard]] MonotonicTime time_of(std::uint64_t event) const;
  // The first one of that invariant; null when there is none, here and below.
  [[nodiscard]] const Violation* violation(const std::string& name) const;
  [[nodiscard]] const Operation* operation(RequestId id) const;
};

// Runs the schedule in this process. Facts later than `until` are not kept. Without a picture,
// neither are the events and the facts about single records.
[[nodiscard]] Recording record_run(const Schedule& schedule, RunOptions options,
                                   MonotonicTime until = kForever, bool with_picture = true,
                                   const Focus& focus = {});

// Returns the cause of a failure of the recorded run. `minimal_sets` is empty without reruns.
[[nodiscard]] FailureCause cause_in(const Recording& run, const Explanation::Failure& failure,
                                    const std::vector<Labels>& minimal_sets);

// ---- words.cpp ----
// To two digits: `1.4ms`.
[[nodiscard]] std::string rounded(Duration duration);
// `node-1 becomes the leader of term 2`; empty for a fact that tells a reader nothing.
[[nodiscard]] std::string told(const Recording::Noted& noted);
// `node-1 sends ReplicaWrite to node-2`, and what became of it.
[[nodiscard]] std::string told(const RunEvents& events, const RunEvents::Message& message);
// What set the event off, and what its host did in it.
[[nodiscard]] std::string told_event(const Recording& run, std::uint64_t event);
// `write of key-1 = "v"`, `read of key-1 at node-3`.
[[nodiscard]] std::string asked(const Operation& operation);
// `OK`, `NOT FOUND`, `no answer`, or the value that was read.
[[nodiscard]] std::string answered(const Operation& operation);
// Whether the text has that name, and not just a longer one: `key-1` is not in `key-12`.
[[nodiscard]] bool mentions(std::string_view text, std::string_view name);

}  // namespace rejoin::sim::explaining
