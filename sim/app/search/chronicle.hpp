// Enters one `rejoin fuzz` in the history of its folder.
//
// Invariant: a campaign that runs here does not depend on the history. If that cannot be written,
// it warns and goes on.
#pragma once

#include <optional>
#include <string>

#include "sim/app/search/spread.hpp"

namespace rejoin::app {

class Chronicle {
 public:
  Chronicle(const FuzzCommand& command, const Job& job, const std::string& folder);

  // `remote` is null for a campaign that runs here. Text for standard error: it cannot begin.
  [[nodiscard]] std::optional<std::string> begin(const Remote* remote);
  void on_progress(const sim::FuzzProgress& progress);
  // The record gets the history of its failures.
  void finish(CampaignRecord& record);

  [[nodiscard]] const sim::Project& project() const { return project_; }
  [[nodiscard]] sim::CampaignLedger& ledger() { return ledger_; }

 private:
  std::string folder_;
  sim::Project project_;
  sim::CampaignLedger ledger_;
  PastCampaign entry_;
  double noted_seconds_ = 0;
};

}  // namespace rejoin::app
