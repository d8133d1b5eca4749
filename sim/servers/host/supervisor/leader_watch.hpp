// Finds out whether the program on a node leads, as `leader` of the scenario says.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/servers/clients/caller.hpp"
#include "sim/servers/host/supervisor/supervisor.hpp"

namespace rejoin::sim::real {

class LeaderWatch {
 public:
  // `request`: that of the probe, if it has one.
  LeaderWatch(GuestNode& node, Supervisor& supervisor, Caller& caller, const RequestForm* request)
      : node_(node),
        probe_(node.options().deployment.leader),
        supervisor_(supervisor),
        caller_(caller),
        request_(request) {
    for (std::string* const pattern : {&probe_.matches, &probe_.logged, &probe_.until})
      *pattern = node.pattern_of(*pattern);
  }

  // The processes have been started.
  void start();
  void hear(std::string_view line, int process_group);

 private:
  void ask();
  void conclude(std::uint64_t round, bool has_succeeded, std::string_view output);

  GuestNode& node_;
  LeaderProbe probe_;
  Supervisor& supervisor_;
  Caller& caller_;
  const RequestForm* const request_;
  std::uint64_t round_ = 0;
  bool is_answered_ = true;
};

}  // namespace rejoin::sim::real
