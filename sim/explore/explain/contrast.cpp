// A run and its twin side by side: where they part, each step, and the operations that went wrong.
#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/explain/accounts.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/rerun/recording.hpp"
#include "sim/run/timeline/step_words.hpp"

namespace rejoin::sim::explaining {
namespace {

using Pair = Explanation::Pair;
using Lines = std::vector<std::string>;

// The first event that a host handles in one run and not in the other. The timeline's own events do
// not count: that the twin lacks the fault is no news.
std::optional<Pair> first_event_apart(const Twins& runs) {
  const auto next = [](const Recording& run, std::size_t at) {
    while (at < run.events.size() && run.events[at].kind == EventKind::control) ++at;
    return at;
  };
  const auto& ours = runs.original.events;
  const auto& theirs = runs.twin.events;
  std::size_t a = next(runs.original, 0);
  std::size_t b = next(runs.twin, 0);
  while (a < ours.size() && b < theirs.size() && ours[a].at == theirs[b].at &&
         ours[a].host == theirs[b].host && ours[a].content == theirs[b].content) {
    a = next(runs.original, a + 1);
    b = next(runs.twin, b + 1);
  }
  if (a == ours.size() && b == theirs.size()) return std::nullopt;
  const MonotonicTime here = a < ours.size() ? ours[a].at : kForever;
  const MonotonicTime there = b < theirs.size() ? theirs[b].at : kForever;
  const auto side = [&](const Recording& run, std::size_t index, MonotonicTime at) -> Lines {
    if (at > std::min(here, there)) return {"(this does not happen)"};
    return {to_seconds_text(at) + " " + told_event(run, index + 1)};
  };
  Pair out{.title = "first event that differs",
           .original = side(runs.original, a, here),
           .twin = side(runs.twin, b, there)};
  if (out.original == out.twin) out.twin = {"the same, but with different contents"};
  return out;
}

std::string answer_line(const Operation& operation) {
  return to_seconds_text(operation.returned.value_or(operation.invoked)) + " " + asked(operation) +
         ": " + answered(operation);
}

// Requests are numbered as they begin, so one number can be two operations.
bool is_same_request(const Operation& a, const Operation& b) {
  return a.label == b.label && a.kind == b.kind && a.key == b.key;
}

std::optional<Pair> first_answer_apart(const Twins& runs) {
  TreeMap<RequestId, const Operation*> theirs;
  for (const Operation& each : runs.twin.record.history) theirs[each.id] = &each;
  for (const Operation& ours : runs.original.record.history) {
    const Operation* const other = theirs[ours.id];
    if (other == nullptr || !is_same_request(ours, *other) || answered(ours) == answered(*other))
      continue;
    return Pair{.title = "first response that differs",
                .original = {answer_line(ours)},
                .twin = {answer_line(*other)}};
  }
  return std::nullopt;
}

std::string state_of(const NodeSnapshot& node, bool shows_keys) {
  if (node.state == NodeState::unstarted) return "not started";
  if (node.state == NodeState::dead) return "down";
  if (node.state == NodeState::offline) return "down, not a member";
  std::string out = node.state == NodeState::evicted ? "up, not a member" : "up";
  if (node.state == NodeState::syncing) out = "repairing";
  if (node.leader) out += ", leader";
  if (shows_keys) out += ", " + count_text(node.keys, "key");
  if (node.missing_keys != 0) out += ", " + grouped(node.missing_keys) + " missing";
  if (node.stale_keys != 0) out += ", " + grouped(node.stale_keys) + " stale";
  return out;
}

Pair step_pair(const Transition& ours, const Recording& twin, const Labels& without) {
  constexpr std::size_t kNodesShown = 5;
  Pair out{.title = ours.label,
           .original = {to_seconds_text(ours.at) + " " + ours.what},
           .twin = {"never fires"}};
  const auto theirs = algo::find(twin.record.transitions, ours.label, &Transition::label);
  if (theirs == twin.record.transitions.end()) return out;
  out.twin = {to_seconds_text(theirs->at) + " " + theirs->what};
  if (has(twin.summary.pinned, ours.label)) out.twin.front() += " (at its original time)";
  for (const std::string& label : without) {
    if (ours.label == label || ours.label == end_label(label)) out.twin = {"(removed)"};
  }
  std::size_t apart = 0;
  for (std::size_t n = 0; n < std::min(ours.nodes.size(), theirs->nodes.size()); ++n) {
    const std::string here = state_of(ours.nodes[n], twin.record.shows_keys);
    const std::string there = state_of(theirs->nodes[n], twin.record.shows_keys);
    if (here == there || ++apart > kNodesShown) continue;
    out.original.push_back(to_name(ours.nodes[n].node) + ": " + here);
    out.twin.push_back(to_name(theirs->nodes[n].node) + ": " + there);
  }
  if (apart > kNodesShown)
    out.original.push_back("and " + count_text(apart - kNodesShown, "more node"));
  out.differs = apart != 0 || ours.what != theirs->what;
  return out;
}

Lines fate_of(const Recording& run, const Operation& operation) {
  Lines out{answer_line(operation)};
  std::vector<NodeId> ever;
  std::vector<NodeId> last;
  RequestId successor;
  const auto holds_it = [&operation](const CausalLog::Copy& copy) {
    return !copy.erased && algo::count(copy.writes, operation.id) != 0;
  };
  for (const auto& [node, copies] : run.log->copies(operation.key)) {
    if (algo::none_of(copies, holds_it)) continue;
    ever.push_back(node);
    if (holds_it(copies.back())) last.push_back(node);
    for (const RequestId id : copies.back().writes) {
      if (id != operation.id && !run.log->world().older(id, operation.id)) successor = id;
    }
  }
  if (!ever.empty()) out.push_back("stored on " + list_text(ever));
  if (last == ever) return out;
  out.push_back(!last.empty()         ? "at the end only on " + list_text(last)
                : successor.is_none() ? "at the end on no node"
                                      : "later overwritten by " + to_name(successor));
  return out;
}

}  // namespace

Explanation::Contrast contrast_of(const Twins& runs, const Explanation::Failure& failure,
                                  const Labels& without) {
  Explanation::Contrast out;
  for (const auto& parting : {first_event_apart(runs), first_answer_apart(runs)}) {
    if (parting) out.partings.push_back(*parting);
  }
  for (const Transition& step : runs.original.record.transitions) {
    out.steps.push_back(step_pair(step, runs.twin, without));
  }
  for (const Operation* ours : operations_in(runs.original.record, failure)) {
    Pair pair{.title = to_name(ours->id),
              .original = fate_of(runs.original, *ours),
              .twin = {"(not sent)"}};
    const Operation* const theirs = runs.twin.operation(ours->id);
    if (theirs != nullptr && is_same_request(*ours, *theirs)) {
      pair.twin = fate_of(runs.twin, *theirs);
      pair.differs = answered(*ours) != answered(*theirs) ||
                     !std::equal(pair.original.begin() + 1, pair.original.end(),
                                 pair.twin.begin() + 1, pair.twin.end());
    }
    out.operations.push_back(std::move(pair));
  }
  return out;
}

}  // namespace rejoin::sim::explaining
