// The parts from which stall.cpp builds a cause. All of them need RunRecord::stall.
#pragma once

#include <optional>
#include <vector>

#include "model/records/stall/stall.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/stall/stall.hpp"

namespace rejoin::sim::why::stall {

using Said = how::Stall;
using Nodes = TreeSet<NodeId>;

// The nodes that a cause is about, and the time in which they were in trouble.
struct Trouble {
  NodeId focus{};                          // The evidence of this node comes first.
  Nodes nodes{};                           // They include `focus`.
  std::optional<MonotonicTime> healthy{};  // their last success before `since`
  MonotonicTime since{};
  MonotonicTime until{};

  // Evidence from before this time is not about the trouble.
  [[nodiscard]] MonotonicTime from() const { return healthy.value_or(MonotonicTime{}); }
};

// ---- streaks.cpp ----

struct Try {
  NodeId node{};
  const Stall::Failed* failed = nullptr;
};

// Requests that failed without a success between them.
struct Streak {
  Trouble trouble{};
  std::vector<Try> tries{};  // in the order of their arrival
  Try last{};                // that failed in the same way as the one from which it was found
  std::vector<Stall::Use> uses{};
  bool has_ended = false;  // A request succeeded before the symptom.
};

// Both return a try that represents most of these failures.
[[nodiscard]] std::optional<Try> typical_try(const Stall& stall,
                                             const std::vector<const Operation*>& operations,
                                             MonotonicTime symptom);
// Considers only the tries that no success of their kind has followed, at `node` unless it is none.
[[nodiscard]] std::optional<Try> lasting_try(const Stall& stall, NodeId node,
                                             MonotonicTime symptom);
[[nodiscard]] Streak streak_around(const Stall& stall, const Try& anchor, MonotonicTime symptom);
// Says which requests failed, and with which reply.
[[nodiscard]] Links streak_links(const Stall& stall, const Streak& streak);
// Returns the last success until that time at any of the nodes, or at any node if there are none.
[[nodiscard]] std::optional<MonotonicTime> last_success(const Stall& stall, const Nodes& nodes,
                                                        MonotonicTime until);

// ---- threads.cpp ----

// Returns the node's last picture in that time, or null.
[[nodiscard]] const MachinePicture* picture_of(const Stall& stall, NodeId node, MonotonicTime from,
                                               MonotonicTime until);
// Describes the threads of the focus, and then those of the nodes that they wait for. It adds those
// nodes to `involved`.
[[nodiscard]] Links thread_links(const Stall& stall, const Trouble& trouble,
                                 const MachinePicture& picture, Nodes& involved);

// ---- silence.cpp ----

// Says which nodes stopped talking to those in trouble, and adds them to `involved`.
[[nodiscard]] Links silence_links(const Case& run, const Trouble& trouble, Nodes& involved);

// ---- unusual_lines.cpp ----

// Quotes the lines of that time that never occur while the cluster is healthy. It leaves out those
// that the `known` links quote.
[[nodiscard]] Links log_links(const RunRecord& record, const Trouble& trouble,
                              const Nodes& involved, const Links& known);
// Returns the line with which a program most likely gave up at that time, or null.
[[nodiscard]] const LogLine* last_words(const RunRecord& record, NodeId node, MonotonicTime at);

// ---- surroundings.cpp ----

// Returns the outage that the node was in at that time, or null.
[[nodiscard]] const Outage* outage_at(const RunRecord& record, NodeId node, MonotonicTime at);
// Names the limit of the focus's machine that it ran into during the trouble.
[[nodiscard]] Links limit_links(const Case& run, const Trouble& trouble);
// Names the last other unusual failure of a system call on the focus.
[[nodiscard]] Links error_links(const Case& run, const Trouble& trouble);
// Returns a parameter of the node's machine. Its value is empty if the system has no such one.
[[nodiscard]] CitedSetting machine_setting(const Case& run, NodeId node, const std::string& name);
// Lists the restarts and faults that the `involved` nodes met between their last success and the
// trouble. With `includes_damage`, it adds earlier harm to the disk of the focus.
[[nodiscard]] Links fault_links(const Case& run, const Trouble& trouble, const Nodes& involved,
                                const Links& known, bool includes_damage = false);

}  // namespace rejoin::sim::why::stall
