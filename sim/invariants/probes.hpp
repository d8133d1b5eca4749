// The measurements of the probe workload, which a run makes if an invariant has the trait
// `needs_probes`. See sim/run/timeline/probe_load.hpp for the workload.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"

namespace rejoin::sim {

// No step has these labels, because they contain a space.
inline constexpr const char* kFirstProbeLabel = "first probe";
inline constexpr const char* kLaterProbeLabel = "later probe";

[[nodiscard]] inline bool is_probe(const Operation& operation) {
  return operation.label == kFirstProbeLabel || operation.label == kLaterProbeLabel;
}

struct Probe {
  MonotonicTime began{};
  MonotonicTime ended{};
  std::vector<Operation> served{};
  std::vector<Operation> failed{};
  // These three are sums over all nodes.
  std::uint64_t node_bytes = 0;
  std::uint64_t disk_read_bytes = 0;
  std::uint64_t disk_written_bytes = 0;
  std::vector<NodeId> members{};  // ascending
};

// Receives each probe after the recovery, and returns whether another one should follow at once.
using ProbeWitness = std::function<bool(const Probe& probe)>;

}  // namespace rejoin::sim
