// What a program does when it runs for some seconds of virtual time, and how clients ask it.
//
// Each question is a run of its own, on the nodes and by the requests that a scenario would have:
// what works here works there.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/time.hpp"
#include "sim/app/scaffold/request_trials.hpp"
#include "sim/hosting/witness.hpp"

namespace rejoin::app {

enum class Protocol : std::uint8_t { unknown, http, redis };

struct ProgramLook {
  std::uint32_t nodes = 1;           // by default 3 if the command names others
  sim::ProgramLife life{};           // of node-1
  std::vector<std::string> lines{};  // that node-1 printed
  std::set<std::string> others{};    // nodes that node-1 sent something to
  std::string inexact{};             // why a replay may differ; empty: nothing is known
  std::map<std::uint16_t, Protocol> protocols{};  // of ports that clients reach
  SystemKeys keys{};                              // that were given, found or measured
  RequestFailures failures{};                     // of those that were given
  bool stores_values = false;  // `write` and `read` work, so the others could be tried
  Duration watched{};          // for how long it ran before it was asked anything
  Duration start_time{};       // until the first write was acknowledged
  Duration first_step = 1s;    // by then a timeline finds it serving
  // Whether each node still returns a value while it is cut off, and so has its own copy.
  bool reads_alone = false;
  std::string value_size{};  // the longest that it accepted; empty: only short values

  // The first port with a known protocol, or else the first one.
  [[nodiscard]] std::uint16_t likely_port() const;
};

// In the current folder. The error is text for standard error.
[[nodiscard]] tl::expected<ProgramLook, std::string> look_at_program(TrialRuns trials);

}  // namespace rejoin::app
