// The measurements and reruns from which a comparison takes its reasons.
//
// Invariants:
// 1. The parts of a TimeSplit add up to the metric that it splits.
// 2. A Bottleneck exists only if a rerun with its setting changed had the effect that it states.
// 3. Neither the ranking nor the verdict of a comparison depends on a rerun.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/records/recommendation.hpp"
#include "model/time.hpp"

namespace rejoin {

// The time of a recovery, by what the cluster did.
struct TimeSplit {
  Duration detection{};  // until it noticed that a repair was needed
  Duration waiting{};    // for a pass, a timeout or a delay
  Duration transfer{};   // while a repair was comparing or moving data
  // An external system does not show when it notices, so its `waiting` includes the detection.
  bool has_detection = true;
  // The activities within that time. They decide which settings are worth a rerun.
  bool has_passes = false;
  bool has_catch_up = false;  // a repair that a return or a move began
  bool has_pushes = false;    // hints, read repairs and other records that nobody asked for
  bool has_stalls = false;    // a repair was held up by a lost message
  bool has_member_change = false;

  [[nodiscard]] Duration total() const { return detection + waiting + transfer; }
  friend bool operator==(const TimeSplit&, const TimeSplit&) = default;
  REJOIN_FIELDS(detection, waiting, transfer, has_detection, has_passes, has_catch_up, has_pushes,
                has_stalls, has_member_change)
};

struct TimePart {
  const char* name;
  Duration TimeSplit::*time;
};
inline constexpr TimePart kTimeParts[] = {{"detection", &TimeSplit::detection},
                                          {"waiting", &TimeSplit::waiting},
                                          {"transfer", &TimeSplit::transfer}};

// The path and the values are in the form that `--set` takes.
struct SettingChange {
  std::string path;
  std::string from;  // It is empty if the value is not known.
  std::string to;
  bool is_default = false;  // of `from`
};

// A setting that holds a candidate back in one cell.
struct Bottleneck {
  std::size_t strategy = 0;
  std::size_t cell = 0;
  // The first is the setting. Any other has to change with it to keep the scenario valid.
  std::vector<SettingChange> changes{};
  std::string effect{};  // a predicate of that setting: `drops hints`
  // The reruns of step N include the changes of the first bottleneck of each earlier step.
  std::uint32_t step = 0;
  std::uint64_t seed = 0;
  // The metric that shows the effect, and its values. INT64_MAX means never.
  std::string metric{};
  std::int64_t before = 0;
  std::int64_t after = 0;
  std::string
      invariant{};  // If it is set, the values are 1 for a violation, and `metric` is empty.
  bool is_about_passes = false;  // more frequent passes have the effect
};

// The result of a candidate if it competes again without its bottlenecks.
struct Rematch {
  std::size_t condition = 0;  // an index of Recommendations::conditions
  std::vector<SettingChange> changes{};
  RankedCandidate result{};
  std::vector<std::string> winners{};
};

struct Reruns {
  std::vector<Bottleneck> bottlenecks{};  // of each cell by step, and then the strongest first
  std::vector<Rematch> rematches{};
  std::uint64_t runs = 0;
  std::uint64_t skipped_candidates = 0;  // They had a setting to try, but the limit was reached.
};

}  // namespace rejoin
