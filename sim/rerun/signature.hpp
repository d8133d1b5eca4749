// In what way a run failed, apart from who, where, when and how often: by it failures are grouped,
// and shrinking keeps it.
//
// Invariants:
// 1. Runs that differ in names and numbers alone have one signature.
// 2. It says nothing that a smaller schedule could not say too: what a node had been through, not
//    which steps did it.
// 3. It does not depend on the wording of rejoin's messages, so those can change.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/fields.hpp"
#include "model/records/reported_cause.hpp"
#include "model/run_record.hpp"

namespace rejoin::sim {

struct Signature {
  // The registered name of the invariant that broke; or `unbounded` (the run did not end within its
  // bounds), `step-never-fired`, `crash` (of the code that was run), `hang`; or `unknown` for a
  // run that did not fail, whose `shape` then names the check without a result.
  std::string what;
  // What the node concerned had been through (Violation::role); empty when there is none.
  std::string role;
  // Text from the program under test or the scenario, without names and numbers: the message of a
  // failed assertion, the label of a step. Usually empty.
  std::string shape;
  // Violation::code, or that of an unmet expectation (model/unmet.hpp); else empty.
  std::string code{};

  friend auto operator<=>(const Signature&, const Signature&) = default;
  friend bool operator==(const Signature&, const Signature&) = default;
  REJOIN_FIELDS(what, role, shape, code)
};

[[nodiscard]] bool is_unknown(const Signature& signature);
// The name of the check that failed or has no result.
[[nodiscard]] const std::string& check_name(const Signature& signature);

// One line: `no-stale-read, restarted node: direct-not-found`.
[[nodiscard]] std::string to_text(const Signature& signature);
// For names of folders: `no-stale-read-restarted-1f3a90c2`, the digits being of the whole.
[[nodiscard]] std::string to_slug(Signature signature);
// Whether the name ends with the hash of to_slug.
[[nodiscard]] bool is_slug(std::string_view name);
// Whether that is its slug, or was its slug before signatures had symptoms.
[[nodiscard]] bool is_saved_as(Signature signature, std::string_view slug);

// A sentence without its names and numbers.
[[nodiscard]] std::string shape_of(std::string_view sentence);

// Of one violation.
[[nodiscard]] Signature signature_of(const Violation& violation);
// Of a message in RunRecord::unmet.
[[nodiscard]] Signature signature_of_unmet(const Diagnosis& missed);
// Whether it was seen where the run was cut off by its bound: what is judged at the end (that
// replicas agree, say) means nothing there.
[[nodiscard]] bool is_of_cut_end(const Violation& violation, const RunRecord& record);

// A program did not answer: each run that shows it again waits in real time.
[[nodiscard]] bool waits_for_program(const Signature& signature);

// Every way in which the run failed, each once, in the order in which they showed. Empty for a run
// that did not fail. What was expected is no failure; a run that proves nothing (vacuous) neither.
[[nodiscard]] std::vector<Signature> signatures_of(const RunRecord& record);

// What the run said when it first failed in that way.
[[nodiscard]] std::string sentence_of(const Signature& signature, const RunRecord& record);
// The first unexpected violation with that signature, or null.
[[nodiscard]] const Violation* violation_of(const Signature& signature, const RunRecord& record);

// Of a process that died while it ran something: what it said last, and how it ended.
[[nodiscard]] Signature crash_signature(std::string_view last_words, std::string_view ending);

// Makes this failure the one that causes and reports are about. They take the first violation of an
// invariant in the record, so its violation moves to the front. Call it before add_causes.
void put_first(const Signature& signature, RunRecord& record);

}  // namespace rejoin::sim
