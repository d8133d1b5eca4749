// Chooses the failure that the reports of a run put first, and pairs causes with their symptoms.
//
// Invariant: the order is the one in which `rejoin explain` chooses a failure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/records/reported_cause.hpp"
#include "model/run_record.hpp"
#include "reports/json.hpp"

namespace rejoin::reports {

// An invariant that was violated, an expectation that was missed, or a limit that was reached.
// The pointers refer to the record, and may be null.
struct RunFailure {
  std::string name{};                    // This is its key in RunRecord::cause_details.
  const Violation* violation = nullptr;  // This is the first one of its invariant.
  std::string cause{};
  const FailureCause* details = nullptr;

  [[nodiscard]] bool is_about(RequestId request) const;
  // Returns the sentence of the failure.
  [[nodiscard]] std::string symptom() const;
};

// The failure that the file was saved for comes first. Unexpected violations follow in order of
// time, then limits and missed expectations, and then expected violations.
[[nodiscard]] std::vector<RunFailure> ordered_failures(const RunRecord& record);
// Returns those that have a cause, without repeating a cause.
[[nodiscard]] std::vector<RunFailure> explained_failures(const RunRecord& record);
// Returns the first failure whose symptom is the read and whose cause has links, or null.
[[nodiscard]] const RunFailure* failure_explaining(const std::vector<RunFailure>& failures,
                                                   RequestId read);
// Returns the cause of that failure, or else `fallback`.
[[nodiscard]] std::string cause_of_read(const std::vector<RunFailure>& failures, RequestId read,
                                        const std::string& fallback);

// Returns 1, except for the entry that stands for all violations beyond the limit of a checker.
[[nodiscard]] std::uint64_t violation_count(const Violation& violation);
[[nodiscard]] std::uint64_t violation_count(const std::vector<const Violation*>& violations);
[[nodiscard]] std::uint64_t violation_count(const RunRecord& record);
// Returns `INVARIANT: SENTENCE`, unless the sentences of that invariant name it themselves.
[[nodiscard]] std::string titled_sentence(const std::string& invariant, const std::string& says);

// Returns the sentence that belongs above the cause. `as_found` is the one before shrinking.
[[nodiscard]] std::string symptom_above(const ReportedCause& cause, const std::string& as_found);
// Returns the paragraphs that follow that sentence. There are none if the cause is not known.
[[nodiscard]] std::vector<std::string> cause_paragraphs(const ReportedCause& cause);
// Adds the keys `symptom`, `cause` and `cause_details`, which are null if they are not known.
[[nodiscard]] Json with_cause(Json object, const ReportedCause& cause);

}  // namespace rejoin::reports
