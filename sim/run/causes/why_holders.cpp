// Follows a write to its end, which is the fate of its last copies.
#include <algorithm>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/replica.hpp"

namespace rejoin::sim::why {

namespace why_holders {
namespace {

// Says of its holder what fate_of_hint says of an owner's hint.
Links undelivered(const CausalLog& log, const Noted& last, NodeId owner, Instant now) {
  CauseLink link = fate_of_hint(log, last, owner, now).front();
  link.hosts = link.peers;
  const auto& wipes = log.node(last.node).wipes;
  const auto wipe = std::ranges::upper_bound(wipes, last.event, {}, &Instant::event);
  if (link.is(how::Hint::ended)) {
    link.kind = Kind::hint_given_up;
  } else if (link.is(how::Hint::lost)) {
    link.kind = Kind::hints_lost;
  } else if (wipe != wipes.end() && wipe->event <= now.event) {
    link = {.kind = Kind::data_wiped, .hosts = link.hosts, .at = wipe->at};
  } else {
    link = {.kind = Kind::hint_undelivered, .hosts = link.hosts, .at = now.at};
  }
  return {link};
}

// Explains a write that no owner has ever stored, because a sloppy quorum took it.
Links of_hints(const CausalLog& log, const Operation& write, Instant now) {
  TreeMap<std::pair<NodeId, NodeId>, const Noted*> last;  // by holder and owner
  MonotonicTime stored{};
  for (const Noted& each : log.write(write.id).facts) {
    if (each.event > now.event) break;
    if (const auto* const kept = std::get_if<fact::HintStored>(&each.fact)) {
      last[{each.node, kept->owner}] = &each;
      stored = each.at;
    }
    const auto* const ended = std::get_if<fact::HintEnded>(&each.fact);
    if (ended != nullptr && last.contains({each.node, ended->owner}))
      last[{each.node, ended->owner}] = &each;
  }
  TreeSet<NodeId> nodes;
  Links fates;
  for (const auto& [pair, noted] : last) {
    const auto* const ended = std::get_if<fact::HintEnded>(&noted->fact);
    if (ended != nullptr && ended->is_delivered()) return {};
    nodes.insert(pair.first);
    Links fate = dropped_hint(log, *noted);
    if (fate.empty()) fate = undelivered(log, *noted, pair.second, now);
    fate.front().peers.clear();
    append(fates, fate);
  }
  if (nodes.empty()) return {};
  return tree({.kind = Kind::only_hints,
               .hosts = hosts_of({nodes.begin(), nodes.end()}),
               .at = stored,
               .request = cited(write)},
              fates);
}

}  // namespace
}  // namespace why_holders

Links last_copies(const CausalLog& log, const Operation& write, Instant now, const Links& known) {
  if (!log.world().system().reports_internals) return {};
  const bool has_loss = algo::any_of(
      known, [](const CauseLink& each) { return std::holds_alternative<how::Had>(each.kind); });
  std::vector<NodeId> holders;
  std::size_t outside = 0;
  bool was_stored = false;
  Links losses;
  for (const auto& [id, copies] : log.copies(write.key)) {
    const Replica replica(log, write, id, now);
    was_stored |= replica.ever_had();
    if (replica.has()) {
      const bool is_outside = span_at(log.node(id).outside, now.at).has_value();
      if (!is_outside && !span_at(log.node(id).down, now.at)) return {};
      holders.push_back(id);
      outside += is_outside ? 1 : 0;
    } else if (replica.ever_had() && !has_loss) {
      append(losses, replica.lack(/*with_repairs=*/false));
    }
  }
  if (!was_stored) return why_holders::of_hints(log, write, now);
  if (!holders.empty())
    losses.push_back({.kind = outside == holders.size() ? Kind::held_outside : Kind::only_holders,
                      .hosts = hosts_of(holders),
                      .at = now.at,
                      .request = cited(write)});
  return losses;
}

}  // namespace rejoin::sim::why
