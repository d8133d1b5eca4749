// A warning, a failure or the reason for a verdict. People read `says`, which may be reworded at
// any time. Code, digests and signatures use only `code` and `fields`.
#pragma once

#include <map>
#include <string>

namespace rejoin {

struct Diagnosis {
  using Fields = std::map<std::string, std::string>;

  std::string code{};  // in lower case with hyphens
  std::string says{};
  Fields fields{};

  // Empty if there is no such field.
  [[nodiscard]] std::string field(const std::string& name) const {
    const auto found = fields.find(name);
    return found == fields.end() ? "" : found->second;
  }
  friend bool operator==(const Diagnosis&, const Diagnosis&) = default;
};

inline constexpr const char* kReplayMayDiffer = "replay-may-differ";

}  // namespace rejoin
