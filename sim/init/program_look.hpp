// What a program does when it runs for some seconds of virtual time, and how clients ask it.
//
// Each question is a run of its own, on the nodes and by the requests that a scenario would have:
// what works here works there.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/time.hpp"
#include "sim/init/cluster_start.hpp"
#include "sim/init/request_trials.hpp"
#include "sim/init/requests/port_survey.hpp"

namespace rejoin::app {

struct ProgramLook {
  std::uint32_t nodes = 1;  // of the store
  ClusterStart start{};
  std::string untried{};  // why nothing could be tried, as a clause; the requests are then guesses
  PortLooks ports{};      // that clients reach
  SystemKeys keys{};      // that were given, found or measured
  RequestFailures failures{};       // of those that were given, and of overwrites
  bool stores_values = false;       // `write` and `read` work, so the others could be tried
  bool has_given_up = false;        // on guessing the requests, for lack of time
  Duration start_time{};            // until the first write was acknowledged
  Duration first_step = 1s;         // by then a timeline finds it serving
  bool reads_when_cut_off = false;  // Each node still returns a value then.
  // The next three are clauses, and empty if they do not apply.
  std::string forwarding{};          // why `read` is no direct read, although it works when cut off
  std::string no_cluster{};          // why the nodes are not a cluster
  std::string uncomparable{};        // why replicas-converge could not be decided
  bool has_measured_copies = false;  // and has set `cluster.replication`
  NodeId primary{};                  // if no other node accepts writes, even without it
  bool survives_minorities = false;  // This is tried only if the copies are not compared.
  bool has_standbys = false;         // Only their copies can show that the replicas catch up.
  std::string value_size{};          // the longest that it accepted; empty: only short values

  // Whether the healthy system is a cluster that serves all requests of the test.
  [[nodiscard]] bool is_testable() const {
    return stores_values && failures.empty() && no_cluster.empty();
  }
  // The port of `read`, or else the one with the most telling protocol, or else the first one.
  [[nodiscard]] std::uint16_t likely_port() const;
};

// In the current folder, of a cluster that has come up. `is_eventual` says that the test has to
// compare replicas, even without `cluster.replication`. The trials keep what was measured.
[[nodiscard]] ProgramLook look_at_program(TrialRuns& trials, ClusterStart start,
                                          const RequestChoices& examples, bool is_eventual);
// For a cluster that cannot be run: the requests of --set or `examples`, or else plain ones for
// `port`.
[[nodiscard]] ProgramLook guess_at_program(const TrialRuns& trials, std::uint16_t port,
                                           const RequestChoices& examples, std::string why);

}  // namespace rejoin::app
