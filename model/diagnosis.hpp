// A warning, a failure or the reason for a verdict. People read `says`, which may be reworded at
// any time. Code, digests and signatures use only `code` and `fields`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"

namespace rejoin {

struct Diagnosis {
  using Fields = TreeMap<std::string, std::string>;

  std::string code{};  // in lower case with hyphens
  std::string says{};
  Fields fields{};

  // Empty if there is no such field.
  [[nodiscard]] std::string field(const std::string& name) const {
    const auto found = fields.find(name);
    return found == fields.end() ? "" : found->second;
  }
  // Whether its declared effect is a failure. Otherwise it is a warning.
  [[nodiscard]] bool is_unmet() const;
  friend bool operator==(const Diagnosis&, const Diagnosis&) = default;
};

[[nodiscard]] std::vector<std::string> sentences_of(const std::vector<Diagnosis>& diagnoses);

// How a diagnosis bears on the verdict, from the weakest to the strongest. It is `none` only if
// someone who sees just the exit status would not be misled.
enum class Effect : std::uint8_t { none, vacuous, unknown, failure, input_error };
[[nodiscard]] std::string_view to_name(Effect effect);

// A gap leaves the result undecided, and `expect.vacuous` may accept it.
[[nodiscard]] constexpr bool is_gap(Effect effect) {
  return effect == Effect::vacuous || effect == Effect::unknown;
}

// Returns the effect that model/diagnosis_kinds.hpp declares for a code. The code must be there.
[[nodiscard]] Effect effect_of(std::string_view code);

class DiagnosisCode;  // model/diagnosis_kinds.hpp

// A diagnosis whose effect is declared. No other can be raised.
struct DeclaredDiagnosis : Diagnosis {
  DeclaredDiagnosis(const DiagnosisCode& declared, std::string sentence, Fields details = {});
};

inline constexpr const char* kReplayMayDiffer = "replay-may-differ";

}  // namespace rejoin
