// Finds out since when which nodes have failed which requests.
#include <algorithm>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/text/log_lines.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/stall/parts.hpp"

namespace rejoin::sim::why::stall {

namespace streaks {
namespace {

using How = Stall::Failed::How;
using Use = Stall::Use;

std::string manner_of(const Stall::Failed& failed) {
  return std::to_string(static_cast<int>(failed.how)) + log_form(failed.says);
}

const Occurrences& served(const Stall::Node& node, Use use) {
  return node.served.at(static_cast<std::size_t>(use));
}

// The median of the most common manner lies within its longest streak more often than not.
std::optional<Try> typical_of(const std::vector<Try>& tries) {
  TreeMap<std::string, std::vector<Try>> by_manner;
  for (const Try& each : tries) by_manner[manner_of(*each.failed)].push_back(each);
  if (by_manner.empty()) return std::nullopt;
  std::vector<Try>& most = std::ranges::max_element(by_manner, {}, [](const auto& each) {
                             return std::pair(each.second.size(), each.second.back().failed->ended);
                           })->second;
  algo::stable_sort(most, {}, [](const Try& each) { return each.failed->arrived; });
  return most[most.size() / 2];
}

Streak streak_of(const Stall& stall, const Nodes& nodes, const std::vector<Use>& uses,
                 const Try& anchor, MonotonicTime symptom) {
  Streak out{.trouble = {.focus = anchor.node, .nodes = nodes}, .last = anchor, .uses = uses};
  const MonotonicTime middle = anchor.failed->arrived;
  MonotonicTime next = kForever;
  for (const NodeId node : nodes) {
    for (const Use use : uses) {
      const Occurrences& times = served(stall.nodes.at(node), use);
      out.trouble.healthy = std::max(out.trouble.healthy, times.last_until(middle));
      next = std::min(next, times.first_from(middle).value_or(kForever));
    }
  }
  out.has_ended = next != kForever && next <= symptom;
  for (const NodeId node : nodes) {
    for (const Stall::Failed& each : stall.nodes.at(node).failed) {
      if (&each == anchor.failed || (each.arrived > out.trouble.healthy && each.arrived < next &&
                                     each.ended <= symptom && algo::count(uses, each.use) != 0))
        out.tries.push_back({node, &each});
    }
  }
  algo::stable_sort(out.tries, {}, [](const Try& each) { return each.failed->arrived; });
  return out;
}

// Whether the wider streak still has most of the other one, and adds failures of the same manner.
bool extends(const Streak& wider, const Streak& known, const std::string& manner) {
  std::size_t kept = 0;
  bool adds = false;
  for (const Try& each : wider.tries) {
    const bool is_known =
        known.trouble.nodes.contains(each.node) && algo::count(known.uses, each.failed->use) != 0;
    kept += is_known ? 1U : 0U;
    adds = adds || (!is_known && manner_of(*each.failed) == manner);
  }
  return adds && 2 * kept > known.tries.size() && (known.has_ended || !wider.has_ended);
}

std::string noun_of(Use use) {
  return use == Use::read ? "read" : use == Use::write ? "write" : "direct read";
}

std::string request_text(const Stall::Failed& failed) {
  if (failed.key.empty()) return "a request";
  // A delete counts as a write.
  return (failed.use == Use::write ? "a change" : "a " + noun_of(failed.use)) + " of " + failed.key;
}

}  // namespace
}  // namespace streaks

std::optional<MonotonicTime> last_success(const Stall& stall, const Nodes& nodes,
                                          MonotonicTime until) {
  std::optional<MonotonicTime> out;
  for (const auto& [id, node] : stall.nodes) {
    if (!nodes.empty() && !nodes.contains(id)) continue;
    for (const Occurrences& each : node.served) out = std::max(out, each.last_until(until));
  }
  return out;
}

std::optional<Try> typical_try(const Stall& stall, const std::vector<const Operation*>& operations,
                               MonotonicTime symptom) {
  TreeMap<RequestId, Try> deciding;
  for (const Operation* each : operations) deciding[each->id] = {};
  // An operation that timed out was lost where it waited longest, and any other at its last try.
  const auto weight = [](const Stall::Failed& each) {
    const bool has_waited = each.how == streaks::How::unanswered;
    return std::pair(has_waited ? each.ended - each.arrived : Duration{}, each.arrived);
  };
  for (const auto& [id, node] : stall.nodes) {
    for (const Stall::Failed& each : node.failed) {
      const auto known = deciding.find(each.id);
      if (known == deciding.end() || each.arrived > symptom) continue;
      if (known->second.failed == nullptr || weight(each) > weight(*known->second.failed))
        known->second = {id, &each};
    }
  }
  std::vector<Try> tries;
  for (const auto& [id, each] : deciding) {
    if (each.failed != nullptr) tries.push_back(each);
  }
  // Otherwise most of them never reached a node, or its answers were lost.
  return 2 * tries.size() < deciding.size() ? std::nullopt : streaks::typical_of(tries);
}

std::optional<Try> lasting_try(const Stall& stall, NodeId node, MonotonicTime symptom) {
  // An old failure says nothing about a cluster that has served such requests since.
  const auto is_outdated = [&](const Stall::Failed& failed) {
    constexpr Duration kRecent = 10s;
    return node.is_none() && symptom - failed.ended > kRecent &&
           algo::any_of(stall.nodes, [&](const auto& other) {
             return streaks::served(other.second, failed.use).any_within(failed.ended, symptom);
           });
  };
  std::vector<Try> tries;
  for (const auto& [id, each] : stall.nodes) {
    if (!node.is_none() && id != node) continue;
    for (const Stall::Failed& failed : each.failed) {
      if (failed.ended <= symptom && !is_outdated(failed) &&
          !streaks::served(each, failed.use).any_within(failed.arrived, symptom))
        tries.push_back({id, &failed});
    }
  }
  return streaks::typical_of(tries);
}

Streak streak_around(const Stall& stall, const Try& anchor, MonotonicTime symptom) {
  using namespace streaks;
  // If no request ever succeeds again, the tries after the symptom show that the trouble lasts.
  const bool lasts =
      !served(stall.nodes.at(anchor.node), anchor.failed->use).first_from(anchor.failed->arrived);
  const MonotonicTime end = lasts ? kForever : symptom;
  const std::string manner = manner_of(*anchor.failed);
  Streak out = streak_of(stall, {anchor.node}, {anchor.failed->use}, anchor, end);
  for (const auto& [id, node] : stall.nodes) {
    Nodes nodes = out.trouble.nodes;
    if (!nodes.insert(id).second) continue;
    Streak wider = streak_of(stall, nodes, out.uses, anchor, end);
    if (extends(wider, out, manner)) out = std::move(wider);
  }
  Streak all =
      streak_of(stall, out.trouble.nodes, {Use::read, Use::write, Use::direct_read}, anchor, end);
  if (extends(all, out, manner)) out = std::move(all);
  // A node that was still starting has failed for another reason.
  if (anchor.failed->how != How::no_server) {
    out.tries.erase(out.tries.begin(), algo::find_if(out.tries, [](const Try& each) {
                      return each.failed->how != How::no_server;
                    }));
  }
  for (const Try& each : out.tries) {
    if (each.node == anchor.node && each.failed->ended <= symptom &&
        manner_of(*each.failed) == manner)
      out.last = each;
  }
  out.trouble.since = out.tries.front().failed->arrived;
  if (!out.trouble.healthy)
    out.trouble.healthy = last_success(stall, out.trouble.nodes, out.trouble.since);
  out.trouble.until = std::min(out.last.failed->ended, symptom);
  return out;
}

Links streak_links(const Stall& stall, const Streak& streak) {
  using namespace streaks;
  const Stall::Failed& last = *streak.last.failed;
  const Trouble& trouble = streak.trouble;
  const MonotonicTime end = streak.tries.back().failed->arrived;
  const bool is_uniform = algo::all_of(streak.tries, [&last](const Try& each) {
    return each.failed->how == last.how && each.failed->says == last.says;
  });
  const bool has_other_answers = algo::any_of(trouble.nodes, [&](NodeId node) {
    return stall.nodes.at(node).other_answers.any_within(
        trouble.since, streak.has_ended ? end : std::max(end, trouble.until));
  });
  const bool is_plain = is_uniform && !has_other_answers;
  CauseLink head{.hosts = hosts_of({trouble.nodes.begin(), trouble.nodes.end()}),
                 .at = trouble.since};
  if (streak.tries.size() == 1) {
    head.kind = last.how == How::refused      ? Said::refused_one
                : last.how == How::unanswered ? Said::unanswered_one
                                              : Said::unserved_one;
    head.name = request_text(last);
    head.duration = trouble.until - last.arrived;
  } else {
    head.kind = is_plain && last.how == How::refused      ? Said::refused_all
                : is_plain && last.how == How::unanswered ? Said::answered_none
                                                          : Said::served_none;
    head.name = streak.uses.size() != 1 ? "request"
                : last.key.empty()      ? "operation"
                                        : noun_of(last.use);
    if (streak.has_ended) head.until = end;
    const auto& gap = stall.request_gap;
    if (!gap || gap->second < trouble.since || gap->first > end) head.count = streak.tries.size();
  }
  if (head.is(Said::refused_one, Said::refused_all)) head.quote = last.says;
  if (!head.is(Said::served_none, Said::unserved_one)) return tree(head);
  const std::string when = "at " + to_seconds_text(last.arrived);
  if (last.how == How::unanswered) {
    return tree(head, tree({.kind = Said::obstacle,
                            .quote = "the one " + when + " got no answer in time"}));
  }
  if (last.says.empty()) return tree(head);
  if (last.how == How::no_server) {
    return tree(
        head, tree({.kind = Said::obstacle, .quote = (is_uniform ? "" : when + ", ") + last.says}));
  }
  return tree(head, tree({.kind = Said::last_reply,
                          .name = streak.tries.size() == 1 ? "the reply"
                                  : is_plain               ? "each reply"
                                                           : "the reply " + when,
                          .quote = last.says}));
}

}  // namespace rejoin::sim::why::stall
