#include "sim/kernel/network/network.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/resident.hpp"

namespace rejoin::sim {

Network::Network(const NetworkOptions& options, const TopologyOptions& topology, std::uint64_t seed,
                 Carrier& carrier)
    : carrier_(carrier),
      transit_(options, topology, seed, carrier.counts()),
      streams_(options.stream, transit_, carrier) {
  for (const TopologyOptions::Site& site : topology.sites) {
    placed_.insert(placed_.end(), site.hosts.begin(), site.hosts.end());
  }
  algo::stable_sort(placed_);
}

void Network::add_host(Address host, Address beside) {
  const auto at = std::lower_bound(hosts_.begin(), hosts_.end(), host);
  if (at == hosts_.end() || *at != host) hosts_.insert(at, host);  // an address may be used again
  if (beside.is_none()) return;
  const bool placed = std::binary_search(placed_.begin(), placed_.end(), host);
  transit_.place(host, beside, !placed);
}

void Network::host_stopped(Address host) {
  streams_.host_stopped(host);
}

void Network::add_resident(Address host, NodeId node, Resident& resident) {
  residents_.push_back({.host = host, .node = node, .resident = &resident});
  transit_.judge_all();
}

std::uint64_t Network::reset_connections(const LinkSet& links) {
  std::uint64_t count = streams_.reset(links);
  for (const ResidentHost& one : residents_) {
    for (const Address other : hosts_) {
      if (other == one.host || is_client(other)) continue;
      if (!links.contains(one.host, other) && !links.contains(other, one.host)) continue;
      const auto peer = algo::find(residents_, other, &ResidentHost::host);
      const bool has_power = peer != residents_.end();
      // Programs keep their first address, which is the number of their node.
      const NodeId node = has_power ? peer->node : NodeId(other.value);
      const std::uint64_t ends = one.resident->reset_connections(node);
      if (!has_power || one.host < other) count += ends;
    }
  }
  return count;
}

void Network::power_failed(Address host) {
  algo::erase_if(residents_, [host](const ResidentHost& each) { return each.host == host; });
  const MonotonicTime last = carrier_.time() + kSendingTime;
  for (const Queued& each : queued_) {
    if (each.from != host || each.leaves_at <= last) continue;
    unsent_.insert(std::upper_bound(unsent_.begin(), unsent_.end(), each.number), each.number);
  }
  algo::erase_if(queued_, [host](const Queued& each) { return each.from == host; });
  streams_.drop_queued(host, last);
  transit_.clear_queues(host, hosts_);
}

// ---- Messages ------------------------------------------------------------------------------

void Network::send(Transport transport, Parcel&& parcel) {
  switch (transport) {
    case Transport::datagram:
      return carry_datagram(std::move(parcel));
    case Transport::stream:
      return streams_.send(std::move(parcel));
  }
  CHECK_THAT(false);
}

bool Network::arrive(Parcel& parcel, bool up) {
  return parcel.stream == 0 ? datagram_arrives(parcel, up) : streams_.arrive(parcel, up);
}

void Network::carry_datagram(Parcel&& parcel) {
  const MonotonicTime now = carrier_.time();
  if (parcel.from == parcel.to) return carrier_.carry(now + kLoopback, std::move(parcel));
  const Sending sending =
      sending_of(parcel.from, parcel.to, Transport::datagram, parcel.tag, parcel.size(), 0);
  DropReason dropped{};
  const auto passage = transit_.send(now, sending, dropped);
  if (!passage) return carrier_.lose(parcel, dropped);
  const MonotonicTime arrival = passage->arrival + parcel.trips.delay;
  if (!transit_.is_plain()) {
    const bool is_queued = !residents_.empty() && passage->left > now + kSendingTime;
    if (is_queued || passage->is_slowed) parcel.number = ++last_queued_;
    if (passage->is_slowed) transit_.follow(parcel, Duration{}, arrival);
    if (is_queued) {
      if (queued_.size() == queued_.capacity()) {
        algo::erase_if(queued_, [now](const Queued& each) { return each.leaves_at <= now; });
        queued_.reserve(2 * queued_.size());
      }
      queued_.push_back({.number = parcel.number, .from = parcel.from, .leaves_at = passage->left});
    }
    duplicate(parcel, sending, passage->left);
    corrupt(parcel, sending);
  }
  carrier_.carry(arrival, std::move(parcel));
}

void Network::duplicate(const Parcel& parcel, const Sending& sending, MonotonicTime left) {
  for (const Trouble& trouble : transit_.effects().troubles()) {
    if (!transit_.is_duplicated(sending, trouble)) continue;
    carrier_.note(parcel, Mishap::duplicated);
    carrier_.counts().add(trouble.id);
    Parcel copy = parcel;
    corrupt(copy, Transit::copy_of(sending, trouble));
    const Duration delay = transit_.copy_delay(carrier_.time(), sending, trouble);
    carrier_.carry(left + delay, std::move(copy));
  }
}

// One bit at most: two flips of one bit would be none.
void Network::corrupt(Parcel& parcel, const Sending& sending) {
  bool corrupted = false;
  for (const Trouble& trouble : transit_.effects().troubles()) {
    const auto bit = transit_.corrupted_bit(sending, trouble);
    if (!bit) continue;
    carrier_.counts().add({Interference::Kind::lost, trouble.id, sending.from, sending.to});
    if (std::exchange(corrupted, true)) continue;
    std::uint8_t& byte = parcel.frame[*bit / 8 % parcel.frame.size()];
    byte = static_cast<std::uint8_t>(byte ^ 1U << (*bit % 8));
    carrier_.note(parcel, Mishap::corrupted);
  }
}

bool Network::datagram_arrives(Parcel& parcel, bool up) {
  if (parcel.number != 0 && std::binary_search(unsent_.begin(), unsent_.end(), parcel.number)) {
    carrier_.lose(parcel, DropReason::host_down);
    return false;
  }
  if (transit_.is_cut(parcel.from, parcel.to, carrier_.time())) {
    transit_.count_cut(parcel.from, parcel.to, carrier_.time());
    carrier_.lose(parcel, DropReason::partition);
    return false;
  }
  if (transit_.is_clogged(parcel.from, parcel.to)) {
    transit_.count_clogged(parcel.from, parcel.to);
    carrier_.note(parcel, Mishap::clogged);
    clogged_.push_back(std::move(parcel));
    return false;
  }
  if (!up) carrier_.lose(parcel, DropReason::host_down);
  return up;
}

bool Network::awaits(std::uint64_t link, std::uint64_t ticket) const {
  return streams_.awaits(link, ticket);
}

void Network::wake(std::uint64_t link) {
  streams_.wake(link);
}

bool Network::is_cut(Address from, Address to) {
  return transit_.is_cut(from, to, carrier_.time());
}

// ---- Effects -------------------------------------------------------------------------------

EffectId Network::cut(LinkSet links) {
  const EffectId id = carrier_.next_effect();
  transit_.effects().cut(id, std::move(links));
  transit_.effects_changed();
  return id;
}

EffectId Network::flap(LinkSet links, Duration period, Share down, MonotonicTime since) {
  const EffectId id = carrier_.next_effect();
  transit_.effects().flap(id, std::move(links), period, down, since);
  transit_.effects_changed();
  return id;
}

EffectId Network::clog(LinkSet links) {
  const EffectId id = carrier_.next_effect();
  transit_.effects().clog(id, std::move(links));
  transit_.effects_changed();
  return id;
}

EffectId Network::begin_trouble(Trouble trouble) {
  trouble.id = carrier_.next_effect();
  const EffectId id = trouble.id;
  transit_.effects().trouble(std::move(trouble));
  transit_.effects_changed();
  return id;
}

EffectId Network::impair(LinkSet links, const Impairment& impairment, std::uint64_t key) {
  return begin_trouble({.links = std::move(links), .key = key, .what = impairment});
}

EffectId Network::weather(LinkSet links, const WeatherOptions& weather, std::uint64_t key) {
  return begin_trouble({.links = std::move(links), .key = key, .weather = weather});
}

EffectId Network::cut_site_link(std::string_view name) {
  return transit_.cut_site_link(name, carrier_.next_effect());
}

EffectId Network::cut_site(std::string_view name) {
  return transit_.cut_site(name, carrier_.next_effect());
}

// The links without a way through the topology. Quadratic in the hosts that it places.
LinkSet Network::wayless() {
  std::vector<std::pair<Address, Address>> out;
  if (!transit_.has_site_cuts()) return LinkSet::pairs(out);
  for (const Address from : hosts_) {
    for (const Address to : hosts_) {
      if (from != to && transit_.topology().path(from, to) == nullptr) out.emplace_back(from, to);
    }
  }
  return LinkSet::pairs(std::move(out));
}

void Network::release() {
  transit_.effects_changed();
  std::vector<Parcel> held;
  held.swap(clogged_);
  for (Parcel& parcel : held) {
    if (transit_.is_clogged(parcel.from, parcel.to)) {
      clogged_.push_back(std::move(parcel));
    } else {
      carrier_.carry(carrier_.time(), std::move(parcel));
    }
  }
  streams_.release();
}

void Network::retime(const LinkSet& links) {
  // The remaining effects have already counted these messages.
  const EffectCounts counts = carrier_.counts();
  const TreeMap<std::uint64_t, Retimed> retimed = transit_.retime(carrier_.time(), links);
  for (Queued& each : queued_) {
    const auto found = retimed.find(message_id(0, each.number));
    if (found != retimed.end()) each.leaves_at = found->second.left;
  }
  carrier_.retime([&](std::vector<Scheduled>& carried) {
    const auto is_datagram = [](const Scheduled& each) { return each.subject < message_id(1, 0); };
    const auto of_streams = std::ranges::partition_point(carried, is_datagram);
    // By the gain, because a duplicate has a delay of its own.
    for (Scheduled& each : std::span(carried.begin(), of_streams)) {
      const auto found = retimed.find(each.subject);
      if (found != retimed.end()) each.at -= found->second.gain;
    }
    streams_.retime(links, retimed, std::span(of_streams, carried.end()));
  });
  carrier_.counts() = counts;
}

bool Network::end(EffectId effect) {
  if (transit_.restore(effect)) return true;
  std::optional<LinkSet> slowed;
  for (const Trouble& trouble : transit_.effects().troubles()) {
    if (trouble.id == effect && trouble.slows()) slowed = trouble.links;
  }
  if (!transit_.effects().end(effect)) return false;
  if (slowed) retime(*slowed);
  release();
  return true;
}

std::uint64_t Network::heal() {
  const LinkSet stranded = wayless();
  std::vector<const LinkSet*> sets = transit_.effects().obstructed();
  sets.push_back(&stranded);
  const std::uint64_t links = count_links(sets, hosts_);
  transit_.restore_all();
  transit_.effects().heal();
  release();
  return links;
}

std::vector<Address> Network::hosts_of_site(std::string_view site) {
  return transit_.topology().hosts_of(site);
}

std::uint64_t Network::count(const LinkSet& links) const {
  return count_links({&links}, hosts_);
}

}  // namespace rejoin::sim
