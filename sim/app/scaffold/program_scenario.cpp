#include "sim/app/scaffold/program_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "model/text/listing.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

namespace program_text {
namespace {

// A line is left out if one of its @NAMES@ is empty.
constexpr const char* kLoad =
    R"(  - { label: long-values, at: @START@, workload: { keys: long-1..long-8, for: 10s, think: 200ms..1s, mix: { write: 100% }, value-size: 1KiB..@SIZE@ }, background: true }
  # With few keys, operations overlap.
  # @MANY@
  - label: load
    at: @START@
    workload:
      keys: @KEYS@
      for: 10s
      clients: 2
      mix: { @MIX@ }
      think: { pick: [@THINK@] }
)";

constexpr const char* kFinalReads =
    R"(  - { label: read-only, read: @KEYS@ }
  - { label: read-long, read: long-1..long-8 } # of up to @SIZE@
)";

constexpr const char* kOutages =
    R"(  # node-3 goes down, misses changes and comes back. Every replica is checked at the end.
  - { label: T0, after: 1s, write: rejoin-1..rejoin-6 }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: T2, write: { keys: rejoin-5..rejoin-10, via: node-1 } }
  - { label: T3, @CHANGE@: { keys: rejoin-1..rejoin-2, via: node-2 } }
  - { label: away, after: { pick: [0s, 8s, 70s] }, wait: true }
  # In some seeds, the others get enough values of @SIZE@ to compact or trim their logs.
  - { label: churn, workload: { keys: long-1..long-2, operations: { pick: [1, 1, 24] }, mix: { write: 100% }, value-size: @SIZE@, via: node-1 } }
  - { label: T4, after: 2s, restart: node-3 }
  # Some seeds interrupt its catch-up.
  - { label: again, after: 1ms, crash-at: { target: node-3, boundary: during-sync, nth: { pick: 1..12 } }, for: 3s, may-miss: true }
  - { label: T5, after: @SETTLED@, read: { keys: rejoin-1..rejoin-10, via: node-3 } }
  # A cut is harder to notice than a restart. Both sides take changes.
  - { label: before-cut, write: cut-1..cut-6 }
  - { label: cut, after: 1s, partition: [[node-2], [node-1, node-3]] }
  - { label: inside, write: { keys: cut-5..cut-8, via: node-2 } }
  - { label: outside, write: { keys: cut-8..cut-10, via: node-1 } }
  - { label: missed, @CHANGE@: { keys: cut-1..cut-2, via: node-3 } }
  - { label: heal, after: { pick: [1s, 5s, 70s] }, end: cut }
)";

constexpr const char* kLastRestart =
    R"(  # The last restart shows whether the earlier recoveries left sound files.
  - { label: last, after: { pick: [0s, 3s] }, crash: { pick: [node-1, nodes] }, for: 200ms }
)";

constexpr const char* kNemesis =
    R"(# Each seed draws other faults, and another sync latency, processor count and thread timing.
nemesis:
  from: @FROM@
  until: @UNTIL@
  # Remove what your system does not claim to survive.
  # There are also clock-skew, disk-errors and corruption.
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss,
    stops, pauses, partitions, delays, slow-disks]
client: { try-timeout: 1s, timeout: 1s }
# The time that the system gets to recover at the end.
limits: { settle: @SETTLE@ }
)";

// The first port that clients reach, of HTTP if there is one: where the user goes on guessing.
std::uint16_t likely_port(const ProgramLook& look) {
  for (const auto& [port, protocol] : look.protocols) {
    if (protocol == Protocol::http) return port;
  }
  return look.protocols.begin()->first;
}

std::string requests_text(const ProgramLook& look) {
  const RequestForms& forms = look.forms;
  if (!forms.write.empty()) {
    std::string out = "    ready: " + quoted(forms.ready) + "\n";
    if (look.start_time > 10s) out += "    listens-within: " + to_text(3 * look.start_time) + "\n";
    out += "    read: " + quoted(forms.read) + "\n    write: " + quoted(forms.write) + "\n";
    out += forms.remove.empty() ? "    # No common request deleted a key. If one does, add "
                                  "`remove`, and deletes below.\n"
                                : "    remove: " + quoted(forms.remove) + "\n";
    if (!forms.value_at.empty()) out += "    value: " + forms.value_at + "\n";
    if (look.nodes == 1) return out;
    return out + "    # The replica checks need the request that reads a node's own copy.\n    " +
           (look.reads_alone ? "" : "# ") + "direct-read: " + quoted(forms.read) + "\n";
  }
  const std::uint16_t likely = likely_port(look);
  if (look.protocols.at(likely) == Protocol::redis) {
    return fmt::format(
        R"(    # The program speaks the Redis protocol, but GET did not return what SET had stored.
    # Fill in the requests, then uncomment them and the workload and check below.
    # read: "redis :{0} GET {{key}}"
    # write: "redis :{0} SET {{key}} {{value}}"
)",
        likely);
  }
  return fmt::format(
      R"(    # No common request stored a value. Fill in the requests, then uncomment them and the workload
    # and check below. For protocols other than HTTP and Redis, use client: "python3 ask.py".
    # read: "GET :{0}/{{key}}"
    # write: "PUT :{0}/{{key}} {{value}}"
)",
      likely);
}

// All that follows `cluster`.
std::string test_text(const ProgramLook& look, bool is_eventual) {
  const bool deletes = !look.forms.remove.empty();
  const std::string eventual = std::string("check: [acknowledged-writes-survive") +
                               (look.nodes > 1 ? ", replicas-converge]\n" : "]\n");
  const std::string linearizable = "check: [linearizable, last-reads-answered]\n";
  std::string steps = kLoad;
  if (is_eventual && look.nodes > 1) steps += kOutages;
  steps += is_eventual ? kLastRestart : kFinalReads;
  std::string checks =
      is_eventual
          ? eventual +
                "# If every read must return the latest write (--consistency linearizable):\n# " +
                linearizable
          : linearizable + "# If replicas may lag behind (--consistency eventual):\n# " + eventual;
  if (look.forms.write.empty()) {
    steps = replaced('\n' + steps, "\n  ", "\n  # ").substr(1) +
            "  - { label: watch, at: 11s, wait: true }\n";
    checks = "# " + checks;
  }
  const std::string reads = is_eventual ? "read: 10%, write: " : "read: 50%, write: ";
  const int changes = is_eventual ? 90 : 50;
  return filled_template(
      "timeline:\n" + steps + kNemesis + checks,
      {{"@START@", to_text(look.first_step)},
       {"@FROM@", to_text(look.first_step + 1s)},
       {"@UNTIL@", to_text(look.first_step + 9s)},
       {"@SETTLED@", to_text(look.start_time + 3s)},
       {"@SETTLE@", to_text(std::max<Duration>(70s, 4 * look.start_time))},
       {"@SIZE@", look.value_size},
       {"@KEYS@", is_eventual ? "{ pick: [key-1..key-5, key-1..key-100] }" : "key-1..key-5"},
       {"@MANY@", is_eventual ? "With many, no overwrite hides a lost write." : ""},
       {"@THINK@", is_eventual ? "5ms..50ms, 20ms..200ms" : "2ms..20ms, 10ms..100ms"},
       {"@MIX@", reads + (deletes ? fmt::format("{}%, delete: 10%", changes - 10)
                                  : fmt::format("{}%", changes))},
       {"@CHANGE@", deletes ? "delete" : "write"}});
}

}  // namespace
}  // namespace program_text

std::string program_scenario(const std::string& program, const ProgramLook& look,
                             PromisedConsistency consistency, const std::string& program_folder) {
  const bool is_eventual = consistency == PromisedConsistency::eventual;
  const std::string nodes_hint =
      fmt::format("  # for a cluster, pass the peers to your program with {{others:{}}}",
                  program_text::likely_port(look));
  return fmt::format(
             R"(# Injects faults while clients read and write, and checks for lost writes and {}.
format: 1
cluster:
  nodes: {}{}
  clients: 2
  system:
    program: {}
)",
             is_eventual ? "stale replicas" : "stale reads", look.nodes,
             look.nodes > 1 ? "" : nodes_hint, quoted(program)) +
         (program_folder == "." ? "" : "    folder: " + quoted(program_folder) + "\n") +
         program_text::requests_text(look) + program_text::test_text(look, is_eventual);
}

}  // namespace rejoin::app
