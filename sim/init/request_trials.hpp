// Tries the requests of a program as a test sends them, each in a run of its own without other
// faults.
#pragma once

#include <optional>
#include <string>

#include "model/tree_map.hpp"
#include "sim/init/trial_runs.hpp"

namespace rejoin::app {

// How each request failed, as a clause, by its key.
using RequestFailures = TreeMap<std::string, std::string>;

// `refusal` says why the write cannot overwrite a key, although it has created one.
[[nodiscard]] RequestFailures try_write_and_read(const TrialRuns& trials, const SystemKeys& keys,
                                                 std::string& refusal);
// These return an empty text if the request works. `write` and `read` must work.
[[nodiscard]] std::string try_remove(const TrialRuns& trials, const SystemKeys& keys);
[[nodiscard]] std::string try_ready(const TrialRuns& trials, const SystemKeys& keys);

// Tries one of `direct-read`, `not-owner`, `owners`, `repaired` and `leave`, if --set gives it.
// Adds it to `keys` if it works, and otherwise returns how it failed.
[[nodiscard]] std::string try_given(const TrialRuns& trials, const std::string& key,
                                    SystemKeys& keys);

// How long a dead node stays among the `owners` of a key. None if it stays for two minutes.
[[nodiscard]] std::optional<Duration> measure_notice(const TrialRuns& trials,
                                                     const SystemKeys& keys);

}  // namespace rejoin::app
