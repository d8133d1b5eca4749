// The classes of fault that a system may claim to tolerate: `nemesis.tolerates`.
#pragma once

#include <string>
#include <string_view>
#include <vector>
#include "model/tree_map.hpp"
#include "sim/scenario/read/nemesis/nemesis.hpp"

namespace rejoin::sim {

struct ToleranceSpec {
  std::string_view name;
  std::string_view faults;  // as `nemesis.faults` writes them
};

// This class has no faults. It lets the seed choose `disk.filesystem`
// (sim/scenario/draw/machines.hpp).
inline constexpr std::string_view kAnyFilesystem = "any-filesystem";

[[nodiscard]] const std::vector<ToleranceSpec>& tolerances();
[[nodiscard]] std::vector<std::string> tolerated_fault_names();
// The presets, classes and settings that `expect.vacuous` may name if they are not exercised.
[[nodiscard]] std::vector<std::string> request_names();
// Whether that fault of a class takes the data of a node away.
[[nodiscard]] bool needs_other_copies(std::string_view fault);
// Gives an external system the spare node that `scale-out` needs, unless it has one.
void make_room_for(const Tree& classes, Schedule& schedule);

// The faults of these classes, with the changes that `faults` makes to them. It may be null.
// Adds the classes to `requests`, and also the faults that this cluster has no use for.
[[nodiscard]] Tree tolerated_faults(const Tree& classes, const Tree* faults,
                                    const Vocabulary& vocabulary, const Schedule& schedule,
                                    std::vector<TestRequest>& requests, Problems& problems);

// The nodes that the faults with NemesisFault::is_of_minority name as their targets.
[[nodiscard]] TreeSet<NodeId> named_minority(const std::vector<NemesisFault>& faults,
                                             const Schedule& schedule);

// Why the fault cannot keep to one minority together with those of `nemesis`. Empty if it can.
[[nodiscard]] std::string problem_of_minority(const NemesisFault& fault, const Nemesis& nemesis,
                                              const Schedule& schedule);

}  // namespace rejoin::sim
