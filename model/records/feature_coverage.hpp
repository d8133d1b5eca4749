// The features that a seed has drawn, and the pairs of them that a search has covered.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

[[nodiscard]] inline std::string pair_name(const std::string& first, const std::string& second) {
  return first + " with " + second;
}

struct DrawnFeatures {
  std::vector<std::string> names{};  // in the order of the file
  std::string contradiction{};       // the pair that the seed was to cover, if it is invalid
  friend bool operator==(const DrawnFeatures&, const DrawnFeatures&) = default;
  REJOIN_FIELDS(names, contradiction)
};

struct FeatureCoverage {
  TreeMap<std::string, std::uint64_t> features{};  // how many seeds had each
  TreeMap<std::string, std::uint64_t> pairs{};     // likewise; 0 for a pair that is invalid
  std::vector<std::string> untried{};              // the other pairs, set at the end of a search

  void add(const DrawnFeatures& drawn) {
    if (!drawn.contradiction.empty()) pairs.try_emplace(drawn.contradiction);
    for (std::size_t b = 0; b < drawn.names.size(); ++b) {
      ++features[drawn.names[b]];
      for (std::size_t a = 0; a < b; ++a) ++pairs[pair_name(drawn.names[a], drawn.names[b])];
    }
  }
  void add(const FeatureCoverage& later) {
    for (const auto& [name, seeds] : later.features) features[name] += seeds;
    for (const auto& [name, seeds] : later.pairs) pairs[name] += seeds;
  }
  friend bool operator==(const FeatureCoverage&, const FeatureCoverage&) = default;
  REJOIN_FIELDS(features, pairs)
};

}  // namespace rejoin
