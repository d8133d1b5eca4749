// The measurements of the probe workload, which a run makes if an invariant has the trait
// `needs_probes`. See sim/run/timeline/probe_load.hpp for the workload.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "model/algo.hpp"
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

inline constexpr std::uint64_t kProbeOperations = 48;

// Some systems need keys of the usual form.
inline constexpr std::array<std::string_view, 8> kProbeKeys = {
    "key-900001", "key-900002", "key-900003", "key-900004",
    "key-900005", "key-900006", "key-900007", "key-900008"};

[[nodiscard]] inline bool is_probe_key(std::string_view key) {
  return algo::count(kProbeKeys, key) != 0;
}

// An index means the same host in every probe of a run. Later probes may have more hosts.
using BytesByHost = std::vector<std::uint64_t>;

struct Probe {
  MonotonicTime began{};
  MonotonicTime ended{};
  std::vector<Operation> served{};
  std::vector<Operation> failed{};
  BytesByHost node_bytes{};  // by sender
  BytesByHost disk_read_bytes{};
  BytesByHost disk_written_bytes{};
  std::vector<NodeId> members{};  // ascending
};

// Receives each probe after the recovery, and returns whether another one should follow at once.
using ProbeWitness = std::function<bool(const Probe& probe)>;

}  // namespace rejoin::sim
