// What a stretch of seeds came to: all that a campaign needs to save, shrink and report.
//
// Invariant: tallies are a monoid. Adding up those of neighbouring stretches, from left to right,
// gives the tally of the whole, wherever it was cut.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/campaign_record.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/trial.hpp"

namespace rejoin::sim {

// Members mean what those of CampaignRecord do.
struct SeedTally {
  using Counts = TreeMap<std::string, std::uint64_t>;
  struct Failure {
    Signature signature;
    std::uint64_t count = 0;  // seeds
    Trial first;
    friend bool operator==(const Failure&, const Failure&) = default;
    REJOIN_FIELDS(signature, count, first)
  };

  std::uint64_t ran = 0;
  std::uint64_t vacuous = 0;
  std::uint64_t events = 0;
  std::vector<std::uint64_t> failing;
  std::vector<Failure> failures;  // Trial::findings, in the order in which they first showed
  Counts judged;
  TreeMap<std::string, std::string> unjudged;
  Counts injected;
  TreeMap<std::string, Counts> injected_in;
  Counts reached;
  Counts messages_sent;
  TreeMap<std::string, Counts> struck_in;
  Counts phases_entered;
  Counts mutations;
  Counts served;
  Counts missed;
  TreeMap<std::string, std::string> warnings;       // the first of each shape, with its seed
  TreeMap<std::string, std::string> warning_codes;  // by shape
  VerdictScope scope;
  std::uint64_t unknown = 0;
  std::uint64_t first_unknown = 0;
  std::uint64_t drawn_faults = 0;
  FeatureCoverage features;
  std::string first_vacuous;

  [[nodiscard]] std::uint64_t failed_or_unknown() const { return failing.size() + unknown; }

  // Each takes what comes after all that was added so far.
  void add(const Trial& trial);
  void add(const SeedTally& later);
  // Counts the ways in which it failed, but not its seed.
  void add_failures(const Trial& trial);
  // Counts what an incident of the checkup has exercised and checked. It is no seed, and its
  // failures are left to the caller.
  void add_incident(const Trial& trial, const std::string& name);
  // Sets the figures of the record. Its groups are left to whoever saves them.
  void fill(CampaignRecord& record) const;

  friend bool operator==(const SeedTally&, const SeedTally&) = default;
  REJOIN_FIELDS(ran, vacuous, events, failing, failures, judged, unjudged, injected, injected_in,
                reached, messages_sent, struck_in, phases_entered, mutations, served, missed,
                warnings, warning_codes, scope, unknown, first_unknown, drawn_faults, features,
                first_vacuous)
};

}  // namespace rejoin::sim
