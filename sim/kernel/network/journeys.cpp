// The messages that a fault has slowed, and their new times when it ends.
//
// Invariants:
// 1. A message that has not left its sender is timed again, under the remaining effects. Its link
//    is never slower, nor its delay longer, than when it was sent.
// 2. A datagram that has left is on the wire, and keeps its delay. A message of a stream would hold
//    back all later ones, so it arrives no later than its next retransmission would.
// 3. The further round trips of a MessageWeight continue at the new round-trip time.
#include <algorithm>

#include "model/algo.hpp"
#include "model/math.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/network/transit.hpp"

namespace rejoin::sim {

namespace {

// The first at or after `now`. The timeout doubles each time, as in RFC 6298.
MonotonicTime next_retransmission(MonotonicTime sent, MonotonicTime now,
                                  const StreamOptions& options) {
  MonotonicTime at = sent + options.rto_min;
  Duration timeout = options.rto_min;
  while (at < now && timeout < options.rto_max) {
    timeout = std::min(2 * timeout, options.rto_max);
    at += timeout;
  }
  return at >= now ? at : now + (timeout - (now - at) % timeout) % timeout;
}

}  // namespace

bool Transit::is_slowed(Address from, Address to) const {
  return algo::any_of(effects_.troubles(), [&](const Trouble& trouble) {
    return trouble.slows() && trouble.links.connects(from, to);
  });
}

Transit::Journey& Transit::begin_journey(MonotonicTime now, const Sending& sending,
                                         const std::vector<Hop>* path) {
  if (journeys_.size() == journeys_.capacity()) {
    algo::erase_if(journeys_, [now](const Journey& each) { return each.over_at <= now; });
    journeys_.reserve(2 * journeys_.size());
  }
  journeys_.push_back({.sending = sending, .sent = now});
  if (path != nullptr) journeys_.back().path = *path;
  return journeys_.back();
}

void Transit::follow(const Parcel& parcel, Duration opening, MonotonicTime carried_to) {
  Journey& journey = journeys_.back();
  journey.message = message_id(parcel.stream, parcel.number);
  journey.opening = opening;
  journey.trips_from += opening;
  journey.trips_left = journey.trips.delay = parcel.trips.delay;
  journey.trips.percent = parcel.trips.percent;
  journey.trips_key = sending_of(parcel.from, parcel.to, journey.sending.transport, parcel.tag, 0);
  journey.over_at = carried_to;
}

// Books the link, and the pipes behind it, for the part of the message that has not been sent.
void Transit::send_rest(MonotonicTime now, Journey& journey) {
  const Sending& sending = journey.sending;
  MonotonicTime at = std::max(now, journey.ready);
  if (journey.on_link > 0ns) {
    // The host's port limits a link that has no limit of its own.
    const std::uint64_t limit = limits_of(sending.from, sending.to).link_bandwidth;
    const Duration whole =
        transfer_time(sending.bytes, limit != 0 ? limit : options_.bandwidth_bytes_per_s);
    const Duration rest =
        rest_at_new_rate(std::min(journey.left - now, journey.on_link), journey.on_link, whole);
    journey.on_link = std::min(journey.on_link, whole);
    const std::uint64_t link = link_id(sending.from, sending.to);
    at = links_[link].begin_of(now, at, rest);
    if (rest > 0ns) book({.pipes = &links_, .key = link, .begin = at, .length = rest}, &journey);
    at += rest;
  }
  journey.left = at;
  journey.delay = std::min(journey.delay, delay(journey.sent, sending));
  at += journey.delay;
  if (journey.message != 0) (void)pass_path(now, at, sending, kUnbounded, &journey.path, &journey);
  journey.trips_from = at + journey.opening;
}

TreeMap<std::uint64_t, Retimed> Transit::retime(MonotonicTime now, const LinkSet& links) {
  const auto is_concerned = [&](const Journey& journey) {
    return journey.over_at > now && links.connects(journey.sending.from, journey.sending.to);
  };
  for (Journey& journey : journeys_) {
    if (!is_concerned(journey) || journey.left <= now) continue;
    for (const Booked& each : std::exchange(journey.booked, {})) {
      (*each.pipes)[each.key].cancel(each.begin, each.length);
    }
  }
  TreeMap<std::uint64_t, Retimed> out;
  for (Journey& journey : journeys_) {
    if (!is_concerned(journey)) continue;
    const MonotonicTime before = journey.trips_from + journey.trips_left;
    const Duration opening =
        journey.opening == 0ns
            ? 0ns
            : std::min(journey.opening, trips_delay(journey.sent, journey.trips_key, 100));
    if (journey.left > now) {
      journey.opening = opening;
      send_rest(now, journey);
    } else if (journey.sending.transport == Transport::stream) {
      const Duration resent = next_retransmission(journey.left, now, options_.stream) -
                              journey.left + delay(journey.sent, journey.sending);
      const Duration gain = journey.delay + journey.opening - resent - opening;
      if (gain > 0ns) {
        journey.delay = resent;
        journey.opening = opening;
        journey.trips_from -= gain;
      }
    }
    if (journey.trips_left > 0ns && before > now) {
      const Duration whole = trips_delay(journey.sent, journey.trips_key, journey.trips.percent);
      const Duration done = std::max<Duration>(now - journey.trips_from, 0ns);
      journey.trips_from += done;
      journey.trips_left = rest_at_new_rate(journey.trips_left - done, journey.trips.delay, whole);
      journey.trips.delay = std::min(journey.trips.delay, whole);
    }
    const MonotonicTime arrival = journey.trips_from + journey.trips_left;
    journey.over_at = std::max(journey.over_at, arrival);
    if (journey.message == 0) continue;
    out[journey.message] = {.left = journey.left, .arrival = arrival, .gain = before - arrival};
  }
  algo::erase_if(journeys_, [this](const Journey& journey) {
    return !is_slowed(journey.sending.from, journey.sending.to);
  });
  return out;
}

}  // namespace rejoin::sim
