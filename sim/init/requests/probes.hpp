// Sends any number of different requests in one run, because most of a run's cost is the start of
// the servers. Each request is a function of the model `custom`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/init/requests/reply_rules.hpp"
#include "sim/init/trial_runs.hpp"

namespace rejoin::app {

class Probes {
 public:
  using Id = std::size_t;

  // Each request goes to the first `nodes` nodes in turn, because only a leader or an owner may
  // accept it.
  Probes(const TrialRuns& trials, std::uint32_t nodes) : trials_(trials), nodes_(nodes) {}

  // A key that no other call returns.
  [[nodiscard]] std::string new_key();
  // It has a new value. An empty request is a write through the scenario's driver or client.
  Id add(const std::string& request, const std::string& key = "key-1");
  // Lets replicas catch up before the next request.
  void pause(Duration time = 1s);
  // The run takes only `ready` and the settings of protocols from `keys`.
  TrialRun send(const SystemKeys& keys);

  // These are for after `send`.
  [[nodiscard]] const std::vector<RawReply>& replies(Id id) const { return all_.at(id).replies; }
  // Null if no node has accepted the request.
  [[nodiscard]] const RawReply* success(Id id) const;
  [[nodiscard]] bool is_answered(Id id) const;
  [[nodiscard]] ReadSample sample(Id read, Id write) const;

 private:
  struct Probe {
    RequestProtocol kind{};
    std::string key{};
    std::vector<std::string> values{};
    std::vector<RawReply> replies{};
  };

  const TrialRuns& trials_;
  std::uint32_t nodes_;
  int keys_ = 0;
  sim::Tree functions_ = sim::make_map({});
  std::string steps_;
  std::vector<Probe> all_;
};

}  // namespace rejoin::app
