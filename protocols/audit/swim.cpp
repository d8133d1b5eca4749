// The rules by which rumors change a member's view (SWIM 4.2, and Lifeguard IV-B).
#include <algorithm>

#include "model/tree_map.hpp"
#include "protocols/membership/swim/view.hpp"

namespace rejoin::membership::swim {

View::Belief View::belief_about(NodeId node) const {
  Belief out;
  if (const auto at = entries_.find(node); at != entries_.end())
    out = {at->second.rumor.version, at->second.rumor.health, at->second.since,
           at->second.accusers.size()};
  for (const Queued& each : queue_) {
    if (each.rumor.member.node == node) out.times_sent = each.sent;
  }
  return out;
}

void View::audit_rumor(const Rumor& rumor, const Belief& before) const {
  using enum fact::Health;
  const Belief after = belief_about(rumor.member.node);
  const bool is_news =
      is_member(host_.cluster, rumor.member) &&
      std::pair(rumor.version, rumor.health) > std::pair(before.version, before.health);
  if (!is_news) {
    const bool confirms = rumor.health == suspect && rumor.version == before.version &&
                          after.accusers > before.accusers;
    return host_.expect(confirms ? after.since == before.since : after == before,
                        "an outdated rumor changes nothing, and is not passed on",
                        AUDIT_VALUES(rumor, before, after));
  }
  if (rumor.member.node == host_.self)
    return host_.expect(after.version > rumor.version && after.times_sent == 0,
                        "a member refutes a rumor with a higher version",
                        AUDIT_VALUES(rumor, after));
  const bool stays_down = before.health == down && rumor.health != alive;
  host_.expect(after.version == rumor.version &&
                   (stays_down ? after.health == down
                               : after.health == rumor.health && after.times_sent == 0 &&
                                     after.since == host_.env.now()),
               "a newer rumor is adopted and passed on", AUDIT_VALUES(rumor, before, after));
}

void View::audit() const {
  for (const auto& [node, entry] : entries_) {
    const Rumor& rumor = entry.rumor;
    const auto& accusers = entry.accusers;
    host_.expect(is_member(host_.cluster, rumor.member), "a view holds rumors only about members",
                 AUDIT_VALUES(rumor));
    if (rumor.health != fact::Health::suspect) continue;
    host_.expect(TreeSet(accusers.begin(), accusers.end()).size() == accusers.size(),
                 "each member confirms a suspicion once", AUDIT_VALUES(rumor, accusers));
    // The timeout is computed in thousandths.
    const Duration lasts = expiry_of(entry) - entry.since;
    host_.expect(lasts + 1us >= options_.interval * options_.suspicion_mult,
                 "a suspicion lasts at least `suspicion-mult` intervals",
                 AUDIT_VALUES(rumor, lasts, options_.interval));
  }
  host_.expect(queue_.size() <= entries_.size(),
               "only the latest rumor about a member is passed on",
               AUDIT_VALUES(queue_.size(), entries_.size()));
}

}  // namespace rejoin::membership::swim
