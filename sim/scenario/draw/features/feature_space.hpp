// Draws a valid configuration for each seed from the `features` and `knobs` of a file.
//
// No rule about which settings go together is repeated here. A seed draws all dimensions at once.
// While the scenario is invalid, it finds a value that makes it so, and draws again without that.
// This alone would rarely reach some pairs, so each odd seed starts from one pair of features, and
// consecutive odd seeds visit all pairs.
//
// Invariants:
// 1. A configuration depends only on the file, the overrides and the seed.
// 2. The overrides pin their settings. So does a preset that they name.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/records/feature_coverage.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/draw/features/constraints.hpp"

namespace rejoin::sim {

class FeatureSpace {
 public:
  // `file` has neither overrides nor presets applied. The vocabulary outlives the space.
  FeatureSpace(const Tree& file, const std::vector<Override>& pins, const Vocabulary& vocabulary,
               Problems& problems);

  // False if the pins contradict each other, whatever is drawn.
  [[nodiscard]] bool is_solvable() const { return start_.has_value(); }
  // The file with the pins, and as few drawn values as they need.
  [[nodiscard]] Tree plainest(Problems& problems) const {
    return tree_of(start_.value_or(Choice{}), Depth::all, problems);
  }
  // The file as the seed configures it. Only if is_solvable().
  [[nodiscard]] Tree draw(std::uint64_t seed, DrawnFeatures& drawn) const;
  // The names of all pairs, valid or not.
  [[nodiscard]] std::vector<std::string> pair_names() const;
  // The plainest schedule that has an option, for each option that can be drawn.
  [[nodiscard]] std::vector<Schedule> examples() const;
  // Whether seeds may differ in this setting, directly or by a preset.
  [[nodiscard]] bool draws(const std::string& path) const;
  [[nodiscard]] bool pins(const std::string& path) const;

 private:
  using Choice = FeatureChoice;
  using Feature = OptionId;
  // Validating the presets of the nemesis takes longer than all the rest. They leave out the faults
  // that do not fit the cluster, so with correct names they can only fail by being empty.
  enum class Depth : std::uint8_t {
    settings,  // never reads them
    faults,    // reads them if the nemesis names no fault
    all
  };

  [[nodiscard]] const Dimension::Option& option(Feature feature) const {
    return dimensions_[feature.first].options[feature.second];
  }
  void drop_pinned();
  void constrain_by_pins();
  void check_values(Problems& problems) const;
  [[nodiscard]] std::vector<Override> overrides_of(const Choice& choice) const;
  [[nodiscard]] Tree tree_of(const Choice& choice, Depth depth, Problems& problems) const;
  // The schedule, or why it is invalid.
  [[nodiscard]] tl::expected<Schedule, std::string> validate(const Choice& choice,
                                                             Depth depth) const;
  [[nodiscard]] bool is_valid(const Choice& choice) const {
    return validate(choice, Depth::settings) && validate(choice, Depth::all);
  }
  [[nodiscard]] Choice with_prerequisites(Feature a, Feature b) const;
  // Adds one feature if it needs that to be valid.
  [[nodiscard]] std::optional<Choice> completed(const Choice& choice) const;
  [[nodiscard]] std::optional<Choice> completed(Feature a, Feature b) const;
  // Draws the dimensions that are not fixed, over a `base` whose settings are valid. None if the
  // nemesis of `base` or a `with` of `fixed` is in the way.
  [[nodiscard]] std::optional<Choice> fill(const Choice& base, const Choice& fixed,
                                           std::uint64_t seed) const;
  // Changes a valid `choice` by `steps`. If the result is invalid, it takes only some of the first
  // steps, and returns the next one, which would make the choice invalid.
  [[nodiscard]] tl::expected<Schedule, Feature> advance(Choice& choice,
                                                        const std::vector<Feature>& steps,
                                                        Depth depth) const;

  Tree file_;
  std::vector<Override> pins_;
  std::vector<std::string> pinned_;  // paths
  const Vocabulary& vocabulary_;
  std::vector<Dimension> dimensions_;
  std::vector<Feature> features_;
  std::vector<std::pair<Feature, Feature>> pairs_;  // shuffled
  std::optional<Choice> start_;
  mutable TreeMap<Feature, Choice> prerequisites_;  // a cache
};

}  // namespace rejoin::sim
