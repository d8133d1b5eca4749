// Fits an incident of the checkup to a cluster. Its timeline names nodes by their part in the
// story, such as `last-node`, so that one file serves any number of nodes.
//
// Invariants:
// 1. A story is either omitted with a reason, or it becomes an ordinary timeline.
// 2. It is omitted unless the nemesis has every class that it needs, and the file has
//    changed no more than the rate of their faults.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/read/context.hpp"
#include "sim/scenario/read/form.hpp"

namespace rejoin::sim {

// The section `checkup`.
struct Story {
  std::vector<std::string> needs{};
  std::uint32_t nodes = 1;
  bool is_later = false;
  bool is_about_repair = false;  // A step that needs redundancy-returns implies it.
  std::string via{};

  std::optional<Omission> omission{};
  std::vector<std::string> faults{};  // those of the nemesis that its classes stand for
};
extern const Form<Story> kCheckupForm;

// Rewrites the timeline of `file`, which has `checkup` and no picks. An omitted story gets no
// steps.
[[nodiscard]] Story fit_story(Tree& file, const Vocabulary& vocabulary, Problems& problems);

// Adds what every story needs once its steps have been read: the last reads for the checks of a
// history, and leave for the checks that this one story may give nothing to check.
void complete_story(Schedule& schedule, const Story& story, NodeId primary);

}  // namespace rejoin::sim
