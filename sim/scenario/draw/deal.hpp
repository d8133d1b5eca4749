// Shares out the seeds of a file that has a checkup, between its own rounds or timeline and the
// variations of its incidents.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "sim/scenario/variation.hpp"

namespace rejoin::sim {

struct SeedDeck {
  std::size_t stories = 0;
  bool has_own = true;
  std::uint64_t file_seed = 1;  // `rejoin run` uses it, so it is one of the file's own.
};

struct DealtSeed {
  std::optional<std::size_t> story;  // none: the file's own
  Variation own;                     // the draws of such a seed
};

// Incidents are short, so three of four seeds give them about half of the time. They come in turn.
[[nodiscard]] inline DealtSeed deal_seed(Variation variation, const SeedDeck& deck) {
  constexpr std::uint64_t kCycle = 4;
  const std::uint64_t index = variation.strikes - 1;
  if (deck.stories == 0) return {std::nullopt, std::move(variation)};
  if (deck.has_own && index % kCycle == 0) {
    // The rounds deal their faults over consecutive numbers.
    const std::uint64_t number = index / kCycle + 1;
    if (variation.picks == variation.strikes) variation.picks = number;
    std::ranges::replace(variation.swarms, index + 1, number);
    variation.strikes = number;
    return {std::nullopt, std::move(variation)};
  }
  if (deck.has_own && variation.strikes == deck.file_seed)
    return {std::nullopt, std::move(variation)};
  const std::uint64_t turn = deck.has_own ? index - index / kCycle - 1 : index;
  return {static_cast<std::size_t>(turn % deck.stories), std::move(variation)};
}

}  // namespace rejoin::sim
