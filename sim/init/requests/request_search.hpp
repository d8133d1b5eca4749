// Finds the requests that work among candidates, and the rules of their replies. A field that --set
// gives is never changed.
#pragma once

#include <string>
#include <vector>

#include "sim/init/request_trials.hpp"
#include "sim/init/requests/candidates.hpp"

namespace rejoin::app {

struct FoundRequests {
  SystemKeys keys{};                   // `write`, `read` and the settings that they need
  std::vector<std::string> removes{};  // of their candidate
  bool stores_values = false;
  bool has_given_up = false;  // for lack of time
  RequestFailures failures{};
};

// `known` has `ready` if that was given and works.
[[nodiscard]] FoundRequests find_write_and_read(const TrialRuns& trials, const PortLooks& ports,
                                                std::vector<Candidate> candidates,
                                                const SystemKeys& known);

// Adds `remove` to `keys` if one works, and to `read` the reply for a deleted key. Returns how the
// `remove` of --set failed, or an empty text.
[[nodiscard]] std::string find_remove(const TrialRuns& trials,
                                      const std::vector<std::string>& suggested, SystemKeys& keys);

// The read with the rules of its replies, if they can be derived. `write` of `keys` must work.
[[nodiscard]] std::string with_reply_rules(const TrialRuns& trials, const SystemKeys& keys,
                                           const std::string& read);

}  // namespace rejoin::app
