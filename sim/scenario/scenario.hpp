// Scenario files: YAML to schedules. The only door to yaml-cpp.
//
// A scenario passes through five stages, each in its own directory: parse, migrate, merge, read and
// draw. Every complaint names file:line:column, what was found, what is allowed and the nearest
// known name; all complaints of a file come together.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/comparison_record.hpp"
#include "model/diagnosis.hpp"
#include "model/measurement.hpp"
#include "model/records/feature_coverage.hpp"
#include "model/schedule.hpp"
#include "sim/scenario/types.hpp"
#include "sim/scenario/variation.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

class FeatureSpace;  // sim/scenario/draw/features/feature_space.hpp
struct Tree;         // sim/scenario/parse/tree.hpp

// An incident that a search runs once, as it is written, before its seeds.
struct CheckupIncident {
  std::string name;
  std::string story;                 // a clause, such as "a node returns after missing writes"
  std::optional<Omission> omission;  // It is not run, because the file does not allow it.
  Variation variation;               // for Scenario::vary
  bool is_about_repair = false;      // It proves nothing unless a check shows that nodes catch up.
};

// A scenario that has been read and merged, but whose picks are open.
class Scenario {
 public:
  struct Impl;
  explicit Scenario(std::shared_ptr<const Impl> impl) : impl_(std::move(impl)) {}

  [[nodiscard]] const std::string& name() const;
  // The file itself, and then the files that it extends. Some may be built in.
  [[nodiscard]] const std::vector<std::string>& files() const;
  [[nodiscard]] std::uint64_t seed() const;    // of the file
  [[nodiscard]] std::uint32_t trials() const;  // of the file, 1 when absent
  // Whether the merged file has that key: `nemesis`.
  [[nodiscard]] bool has(std::string_view key) const;
  // Whether its system is that of another scenario file.
  [[nodiscard]] bool has_system_file() const { return !system_file().empty(); }
  [[nodiscard]] const std::string& system_file() const;  // its path, or an empty string
  // False: overrides change what its description tells of, and schedules say so instead of it.
  [[nodiscard]] bool is_as_described() const;
  // The merged file as YAML: what `validate --resolved` prints. Reads back as the same scenario.
  // `with_origins` adds comments that name the file, preset or flag of each value.
  [[nodiscard]] std::string resolved(bool with_origins = false) const;
  // A text that tells whether two scenarios are the same, also across releases. It has the file's
  // own description, even where overrides have made it wrong.
  [[nodiscard]] std::string merged() const;
  [[nodiscard]] const Tree& tree() const;  // of the merged file

  // What was taken for granted of what the files do not say, a sentence each.
  [[nodiscard]] const std::vector<std::string>& notes() const;
  // About forms that are valid, but probably not what their author meant.
  [[nodiscard]] const std::vector<DeclaredDiagnosis>& warnings() const;
  // What the file asks of a comparison. No run is judged by them.
  [[nodiscard]] const std::vector<Threshold>& thresholds() const;
  [[nodiscard]] const ComparisonQuestion& question() const;

  [[nodiscard]] const Measurements& measurements() const;
  // In the order of the file. It is empty if the file has no checkup, or has chosen one incident.
  [[nodiscard]] const std::vector<CheckupIncident>& checkup() const;
  // Whether its seeds vary the timeline, and so need no fault of the nemesis.
  [[nodiscard]] bool varies_timeline() const;

  // Resolves the picks by (seed, path) and checks every value.
  [[nodiscard]] tl::expected<Schedule, Diagnostics> materialise(std::uint64_t seed) const;
  // The same with other draws. `windows`, unless it is null, is told where strikes may be aimed.
  [[nodiscard]] tl::expected<Schedule, Diagnostics> vary(
      const Variation& variation, std::vector<StrikeWindow>* windows = nullptr,
      DrawnFeatures* drawn = nullptr) const;
  // Null unless each seed draws its configuration.
  [[nodiscard]] const FeatureSpace* features() const;
  // A complaint about what was written at `where` (as steps of a schedule have it), with its line.
  [[nodiscard]] Diagnostic at(const std::string& where, std::string message,
                              std::string hint = {}) const;

 private:
  std::shared_ptr<const Impl> impl_;
};

// Reads the file and everything it extends. The picks are open, but each alternative of each of
// them was checked. `--sync B+C` is the override `sync=B+C`.
[[nodiscard]] tl::expected<Scenario, Diagnostics> load_scenario(
    const std::string& file, const Vocabulary& vocabulary,
    const std::vector<Override>& overrides = {});
// The same from text; `file` names it in complaints, and `extends` is relative to it.
[[nodiscard]] tl::expected<Scenario, Diagnostics> read_scenario(
    const std::string& file, const std::string& text, const Vocabulary& vocabulary,
    const std::vector<Override>& overrides = {});

// A schedule as a scenario file that reads back as the same schedule: only what differs from its
// profile's defaults, with nothing left to pick.
[[nodiscard]] std::string to_yaml(const Schedule& schedule);
// As a person would write it: without parameters that are their plugin's defaults, which another
// version may change.
[[nodiscard]] std::string to_short_yaml(const Schedule& schedule, const Vocabulary& vocabulary);

}  // namespace rejoin::sim
