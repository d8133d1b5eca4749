// The process of a sync handler on one node. If it misbehaves, the failure is published as the
// handler's, with its last output, and it gets no more events.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "model/outside.hpp"
#include "protocols/sync/sync_manager.hpp"
#include "sim/hosting/handler/json_actions.hpp"
#include "sim/hosting/handler/program.hpp"
#include "sim/hosting/handler/strategy_host.hpp"

namespace rejoin::sim {

class StrategyProcess {
 public:
  StrategyProcess(SyncManager& manager, StrategyHost& host, const ProgramOptions& options);
  ~StrategyProcess();
  StrategyProcess(const StrategyProcess&) = delete;
  StrategyProcess& operator=(const StrategyProcess&) = delete;

  // Sends the event, and has the host carry out the actions of the answer.
  void tell(const std::string& type, std::string_view members);
  void fail(const Diagnosis& failure);
  void halt(std::string_view reason);
  [[nodiscard]] const JsonNames& names() const { return names_; }

 private:
  [[nodiscard]] tl::expected<JsonAnswer, Diagnosis> handle(const std::string& line);

  SyncManager& manager_;
  StrategyHost& host_;
  OutsideRules rules_;
  std::vector<std::unique_ptr<Program>> programs_;  // a second one must answer as the first does
  JsonNames names_;
  MonotonicTime instant_{};
  std::uint64_t events_at_instant_ = 0;
  bool is_reusable_ = false;
  bool has_ended_ = false;
};

}  // namespace rejoin::sim
