// The section `found:` of a saved failure, which failure_file writes and reseeds.hpp continues.
//
// Invariants:
// 1. Reading upgrades the section in memory, so no other code knows how older versions wrote it.
//    The file is never rewritten for that.
// 2. People may write the section too, so any part of it may be missing or malformed. Such a part
//    has its default value here.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "model/campaign_record.hpp"
#include "sim/os/code_witness.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

struct Found {
  std::string slug;  // of its signature
  // The slug without the program's symptom, if the recorded symptom cannot be compared.
  std::string slug_without_symptom;
  std::string broke;     // the invariant, or the kind of failure
  Signature failure;     // has at least the name of the check and the code
  std::string scenario;  // the file that it was drawn from, as the user typed it
  std::optional<std::uint64_t> seed;
  bool is_minimal = false;
  std::string simulation_version;  // empty unless rejoin wrote the section
  std::uint32_t reseeded_runs = 0;
  std::uint32_t reseeded_failures = 0;
  os::CodeHashes hashes;
  std::string incident{};  // of the checkup that found it
  std::optional<Ext4Runs> on_ext4{};

  // Returns the signature that is this failure, or null.
  [[nodiscard]] const Signature* among(std::span<const Signature> signatures) const;
  // Makes the causes and the reports of a run of the saved file begin with this failure.
  void put_first_in(RunRecord& record) const;
};

[[nodiscard]] Found found_of(const Scenario& saved);
// The same from the text of a file, which need not be a valid scenario.
[[nodiscard]] Found found_in(const std::string& yaml);

}  // namespace rejoin::sim
