// The checkup of a search: each incident of Scenario::checkup runs once, as it is written.
//
// Invariants:
// 1. Results come in the order of the incidents, whatever the number of workers.
// 2. No result ends it. Only its listener does, and every incident without a result is then
//    reported as not run.
//
// Not here: how its failures are saved and shrunk, which is as for those of seeds (fuzz.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/explore/fuzz/fuzz.hpp"
#include "sim/explore/fuzz/tally.hpp"

namespace rejoin::sim {

class Checkup {
 public:
  struct Listener {
    // It is called several times a second, and before each result. False stops the checkup.
    std::function<bool(std::uint64_t done, std::uint64_t all)> goes_on;
    // Receives each finding of a trial, and returns the slug of its group.
    std::function<std::string(const Signature&, const Trial&, const std::string& incident)> group;
  };

  // The arguments must outlive it.
  Checkup(const Scenario& scenario, const FuzzOptions& options)
      : scenario_(scenario), options_(options) {}

  // Does nothing unless the scenario has a checkup and the options ask for it. The workers must
  // have nothing open, and are left so.
  void run(Workers& workers, const Listener& listener);

  [[nodiscard]] const CheckupRecord& record() const { return record_; }
  [[nodiscard]] std::uint64_t failed_or_unknown() const;
  // Sets the totals of the record to those of the checkup and the seeds, and returns their sum.
  SeedTally fill(const SeedTally& seeds, CampaignRecord& record) const;

 private:
  void report(const CheckupIncident& incident, const std::optional<Trial>& trial,
              const Listener& listener);

  const Scenario& scenario_;
  const FuzzOptions& options_;
  CheckupRecord record_;
  SeedTally tally_;
};

}  // namespace rejoin::sim
