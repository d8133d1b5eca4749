// `rejoin enumerate`: runs the schedules of a space in order, and groups, saves and shrinks their
// failures as a campaign does.
//
// Invariants:
// 1. Progress is always of the first so many schedules, whatever the number of workers. An
//    enumeration that was stopped or killed, and resumed, reports what an unbroken one does.
// 2. The file of the progress is whole or not there.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/explore/enumerate/space.hpp"

namespace rejoin::sim {

// What must stay the same for progress to count, by the name that an error gives it.
using SpaceFingerprint = TreeMap<std::string, std::string>;

struct EnumerationProgress {
  struct Group {
    Signature signature;
    std::string says;
    std::uint64_t first = 0;  // the number of the first schedule that showed it
    std::uint64_t count = 0;
    std::uint64_t unreduced = 0;  // schedules that these stand for
    REJOIN_FIELDS(signature, says, first, count, unreduced)
  };
  SpaceFingerprint fingerprint;
  std::uint64_t ran = 0;
  std::uint64_t failed = 0;
  std::uint64_t diverged = 0;  // an added fault did not strike: the system is not deterministic
  std::vector<Group> groups;
  // Invariants that the file expects to break and that its own schedule does break: these are no
  // failures. In how many schedules each broke.
  TreeMap<std::string, std::uint64_t> expected;
  TreeMap<std::string, std::uint64_t> judged;    // of `check`, unless expected to be vacuous
  TreeMap<std::string, std::uint64_t> served{};  // as in RunRecord
  std::uint64_t unknown = 0;                     // schedules
  std::string why_unknown{};                     // of the first
  VerdictScope scope{};
  TreeMap<std::string, std::uint64_t> checked{};  // like `judged`, with the guarantees
  std::uint64_t vacuous = 0;
  std::string first_vacuous{};  // as in SearchFindings
  REJOIN_FIELDS(fingerprint, ran, failed, diverged, groups, expected, judged, served, unknown,
                why_unknown, scope, checked, vacuous, first_vacuous)
};

[[nodiscard]] std::string progress_file_in(const std::string& folder);
// The error is a sentence: there is none, it is damaged, or which of `must_be` has changed.
[[nodiscard]] tl::expected<EnumerationProgress, std::string> load_progress(
    const std::string& folder, const SpaceFingerprint& must_be);

struct Enumeration {
  struct Kept {
    std::string file;       // empty: it could not be saved
    std::string shrunk_to;  // empty: it was not shrunk
    ReportedCause cause{};  // It explains the run of `file`.
  };
  EnumerationProgress progress;
  std::vector<Kept> kept;  // for each of its groups
  std::uint64_t resumed_at = 0;
  bool exhausted = false;  // every schedule was counted, run, and struck by all its faults
  std::string stopped;     // why before the last schedule
  std::vector<std::string> never_judged;  // in a space that was run to its end
  SearchConclusion conclusion;
  double seconds = 0;                  // real, without counting and shrinking
  std::optional<std::string> trouble;  // a failure of our own, as a sentence

  [[nodiscard]] bool failed() const { return conclusion.verdict != SearchVerdict::pass; }
};

// Goes on from `progress`. The options mean what they mean to `fuzz`; seeds are ignored.
[[nodiscard]] Enumeration enumerate(const Space& space, EnumerationProgress progress,
                                    const Vocabulary& vocabulary, Findings& findings,
                                    const FuzzOptions& options);

}  // namespace rejoin::sim
