// Reads the local output of the Antithesis SDKs, protocol 1.1.0: one JSON object on each line.
// Source: https://antithesis.com/docs/using_antithesis/sdk/fallback/
#pragma once

#include <optional>
#include <string_view>
#include <utility>

#include "model/facts.hpp"

namespace rejoin::sim::real {

// In memory, so that reporting neither takes time nor meets the faults of the disk.
inline constexpr std::string_view kAssertionFolder = "/dev/shm/antithesis";
inline constexpr std::string_view kAssertionFile = "/dev/shm/antithesis/sdk.jsonl";

// None for the other messages of an SDK. Throws InputError if the line is malformed, because it may
// have been a failed assertion.
[[nodiscard]] std::optional<fact::Asserted> assertion_in(std::string_view line);

// The Python SDK announces its output file on standard output, where replies belong, and adds an
// empty line.
class SdkNotice {
 public:
  [[nodiscard]] bool has(std::string_view line) {
    const bool is_notice =
        !line.starts_with('{') && line.find(kAssertionFolder) != std::string_view::npos;
    return (std::exchange(follows_notice_, is_notice) && line.empty()) || is_notice;
  }

 private:
  bool follows_notice_ = false;
};

}  // namespace rejoin::sim::real
