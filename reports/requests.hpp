// The requests that were not exercised, in the same words for every command and format.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "model/scope.hpp"

namespace rejoin::reports {

using RequestFilter = std::function<bool(const RequestOutcome&)>;

// Returns whether no run exercised it, although it applies to the cluster and the file needs it.
[[nodiscard]] bool is_missed(const RequestOutcome& request);

// Returns `crash` for a fault or an invariant, and otherwise a name such as `preset hosts`.
[[nodiscard]] std::string request_name(const RequestOutcome& request);

// Returns a sentence for each reason why no run exercised some of the selected requests:
// `Not exercised: A and B, because WHY. To change that, REMEDY.` Settings come first. `where`
// follows the first two words.
[[nodiscard]] std::vector<std::string> omission_sentences(
    const RequestLedger& requests, const RequestFilter& is_selected = is_missed,
    const std::string& where = {});

// The form for a first screen. It leaves out withdrawn guarantees, which have their own line, and
// has at most one sentence for the requests that other seeds may exercise.
[[nodiscard]] std::vector<std::string> brief_omission_sentences(const VerdictScope& scope,
                                                                const RequestFilter& is_selected);

// Returns sentences for the requests that the settings of only some runs ruled out.
[[nodiscard]] std::vector<std::string> partial_omission_sentences(const RequestLedger& requests);

// The form for a full report. It includes those, and the requests that are optional or do not
// apply.
[[nodiscard]] std::vector<std::string> all_omission_sentences(const RequestLedger& requests);

// Returns `crash=no-spare-node; step cut=no-effect` for the missed requests, as one field of a
// table.
[[nodiscard]] std::string omission_codes(const RequestLedger& requests);

}  // namespace rejoin::reports
