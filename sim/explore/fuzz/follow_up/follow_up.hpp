// The phase of `rejoin fuzz` that follows the seeds: it shrinks the failures, finds their causes,
// and makes their reseeded runs.
//
// Invariant: every failure has been saved before, so a time limit or an interruption can only leave
// it larger or less explained. Neither changes the verdict.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/fuzz/fuzz.hpp"
#include "sim/explore/fuzz/saved_failures.hpp"

namespace rejoin::sim {

// A way of failing that seeds or the checkup showed.
struct FoundFailure {
  Signature signature;
  FailureGroup report;
  std::optional<Schedule> schedule;  // the smallest that shows it; none: nothing can be saved
  bool minimal = false;              // it is known to be
  std::uint64_t events = 0;          // of a run of that schedule
  std::string incident{};            // of the checkup, if that was the first to show it

  void point_at(const std::string& file, const FuzzOptions& options) {
    report.saved = file;
    if (options.reproduce) report.reproduce = options.reproduce(file);
  }
};

// The parts of a search that its follow-up works with. The workers have nothing open.
struct SearchParts {
  const Scenario& scenario;
  const Vocabulary& vocabulary;
  const FuzzOptions& options;
  Findings& findings;
  SavedFailures& saved;
  Workers& workers;
  Workers& aside;  // has one process
};

// Also handles the saved failures that still fail. It begins `result.follow_up`, and adds its own
// warnings, failure or interruption to the result.
void follow_up(const SearchParts& search, std::vector<FoundFailure>& found, FuzzResult& result);

}  // namespace rejoin::sim
