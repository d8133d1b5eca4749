// Draws a valid configuration for each seed from the `features` and `knobs` of a file.
//
// No rule about which settings go together is repeated here. A seed takes the dimensions in order,
// and keeps a value only if the scenario is still valid. That alone would rarely reach some pairs,
// so each odd seed starts from one pair of features, and consecutive odd seeds visit all pairs.
//
// Invariants:
// 1. A configuration depends only on the file, the overrides and the seed.
// 2. The overrides pin their settings. So does a preset that they name.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/features/dimension.hpp"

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
    return tree_of(start_.value_or(Choice{}), true, problems);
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
  using Choice = std::map<std::size_t, std::size_t>;  // from a dimension to its option
  using Feature = std::pair<std::size_t, std::size_t>;

  [[nodiscard]] const Dimension::Option& option(Feature feature) const {
    return dimensions_[feature.first].options[feature.second];
  }
  void drop_pinned();
  void check_values(Problems& problems) const;
  [[nodiscard]] std::vector<Override> overrides_of(const Choice& choice) const;
  [[nodiscard]] Tree tree_of(const Choice& choice, bool with_nemesis, Problems& problems) const;
  // The schedule, or why it is invalid. Reading the nemesis takes most of the time.
  [[nodiscard]] tl::expected<Schedule, std::string> validate(const Choice& choice,
                                                             bool with_nemesis) const;
  [[nodiscard]] bool is_valid(const Choice& choice) const {
    return validate(choice, false) && validate(choice, true);
  }
  // Adds one feature if it needs that to be valid.
  [[nodiscard]] std::optional<Choice> completed(const Choice& choice) const;
  [[nodiscard]] std::optional<Choice> completed(Feature a, Feature b) const;
  [[nodiscard]] bool is_set_by_preset(const Choice& choice, const Dimension::Option& wanted) const;
  [[nodiscard]] Choice walk(Choice choice, const Choice& fixed, std::uint64_t key) const;
  // The first valid option in this seed's order, if the seed draws the dimension at all.
  template <class IsValid>
  void draw_option(std::size_t d, std::uint64_t key, Choice& choice, IsValid is_valid) const;

  Tree file_;
  std::vector<Override> pins_;
  std::vector<std::string> pinned_;  // paths
  const Vocabulary& vocabulary_;
  std::vector<Dimension> dimensions_;
  std::vector<Feature> features_;
  std::vector<std::pair<Feature, Feature>> pairs_;  // shuffled
  std::optional<Choice> start_;
};

}  // namespace rejoin::sim
