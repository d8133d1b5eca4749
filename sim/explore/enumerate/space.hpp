// The space of `rejoin enumerate`: a tree of schedules. Its root is the file's, and a child has one
// crash or hold more, at a boundary that its parent's run passes after its own last one. So each
// set of faults is there once, and so are boundaries that only a fault brings about.
//
// Invariants:
// 1. Schedules are numbered from 0, level by level: the first failure has the fewest faults.
// 2. Neither sizes nor numbers depend on how many workers there are.
// 3. Counting runs the schedules that may have children, and no leaf.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/explore/enumerate/survey.hpp"
#include "sim/explore/fuzz/fuzz.hpp"

namespace rejoin::sim {

struct SpaceRefusal {
  enum class Why : std::uint8_t { bad_input, stopped, no_process };
  std::string what;  // a sentence
  std::string hint{};
  Why why = Why::bad_input;
};

struct SpaceSize {
  std::vector<std::uint64_t> by_faults{1};  // schedules with no added fault, with one, ...
  // How many there would be with Symmetry::exact, and with Symmetry::none.
  std::uint64_t with_all_nodes = 1;
  std::uint64_t unreduced = 1;
  std::uint64_t surveys = 0;     // runs that counting took
  std::uint64_t unsurveyed = 0;  // of them died: what could be added to these is unknown
};

class Space {
 public:
  // Refuses bounds that name what is not there or leave nothing to add, and more than `size_max`
  // (below 2^32) schedules. Of the options it takes jobs, patience, run, interrupted and
  // on_progress.
  [[nodiscard]] static tl::expected<Space, SpaceRefusal> count(SpaceOrigin origin,
                                                               std::uint64_t size_max,
                                                               const FuzzOptions& options,
                                                               const TimeLimit& limit);

  [[nodiscard]] const SpaceOrigin& origin() const { return origin_; }
  [[nodiscard]] std::uint64_t size() const { return points_.size(); }
  [[nodiscard]] const SpaceSize& sizes() const { return sizes_; }
  // `index` is below size(), here and below.
  [[nodiscard]] AddedFaults faults_of(std::uint64_t index) const;
  // For how many schedules of the unreduced space it stands.
  [[nodiscard]] std::uint64_t weight_of(std::uint64_t index) const;
  // Of all surveys: it changes when the system behaves differently in any of them.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }

 private:
  struct Point {
    std::uint32_t parent = 0;
    NodeId node{};
    std::uint32_t message = 0;  // in names_
    std::uint32_t nth = 0;
    std::uint32_t nodes = 1;  // as Survey::Choice has them
    std::uint8_t points = 1;
    Boundary boundary{};
    std::uint16_t variant = 0;
  };

  explicit Space(SpaceOrigin origin) : origin_(std::move(origin)) {}
  // Counts the children of a schedule, and keeps them while there is room.
  void branch(std::uint64_t parent, const Survey& found, std::uint64_t size_max);
  [[nodiscard]] std::optional<SpaceRefusal> misnamed_message() const;

  SpaceOrigin origin_;
  std::vector<Point> points_;
  std::uint64_t counted_ = 1;
  std::vector<std::string> names_;
  TreeMap<std::string, std::uint32_t> name_numbers_;
  TreeSet<std::string> seen_;  // names of messages
  SpaceSize sizes_;
  std::uint64_t digest_ = 0;
};

// Runs the schedule once, in a worker, to learn when its steps are and whom they strike.
[[nodiscard]] tl::expected<SpaceOrigin, SpaceRefusal> origin_of(const Schedule& schedule,
                                                                const SpaceBounds& bounds,
                                                                const FuzzOptions& options,
                                                                const TimeLimit& limit);

}  // namespace rejoin::sim
