#include "sim/hosting/inspect/own_copies.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/kernel/network/network.hpp"

namespace rejoin::sim {

namespace own_copies {
namespace {

constexpr int kAttemptsMax = 5;
// Repeated reads must not keep step with heartbeats, and must outlast a retransmission of TCP.
constexpr Duration kPause = 73ms;
// A node that is cut off may wait for each of its peers before it gives its own copy.
constexpr Duration kPatience = 30s;
constexpr int kSlowFailuresMax = 3;  // of one node

Duration latency_of(const Operation& read) {
  return read.returned.value_or(read.invoked) - read.invoked;
}

// A read that needs an unreachable node takes at least a timeout longer than usual.
bool is_prompt(const Operation& read, Duration usual) {
  return is_answered_read(read) && latency_of(read) <= 2 * usual + 20ms;
}

// Drivers may parse the number of a key, so it looks like any other.
Key absent_key(const World& world) {
  std::uint64_t number = 999'983;
  while (world.history_of("key-" + std::to_string(number)) != nullptr) ++number;
  return "key-" + std::to_string(number);
}

LinkSet links_among(const std::vector<Address>& hosts) {
  std::vector<std::vector<Address>> groups;
  groups.reserve(hosts.size());
  for (const Address each : hosts) groups.push_back({each});
  return LinkSet::between(std::move(groups));
}

bool is_answer_of_owner(const CopyRead& copy) {
  return !copy.disowns && is_answered_read(copy.read);
}

}  // namespace
}  // namespace own_copies

OwnCopies::OwnCopies(Prober& prober) : prober_(prober), has_driver_(prober.asks_driver()) {}

void OwnCopies::examine(const ReplicaReads& reads, bool tries_absent_key, const Done& done) {
  suspect_.reset();
  samples_.clear();
  TreeSet<NodeId> sampled;
  for (const auto& [key, of_key] : reads.by_key) {
    for (const CopyRead& each : of_key) {
      if (!own_copies::is_answer_of_owner(each)) continue;
      const bool tests_driver = has_driver_ && sampled.insert(each.read.via).second;
      if (tests_driver || !each.is_alone)
        samples_.push_back({each.read.via, key, each.read, own_copies::latency_of(each.read)});
    }
  }
  tries_absent_key ? add_absent_key([this, done] { examine_next(done); }) : examine_next(done);
}

void OwnCopies::add_absent_key(const Done& done) {
  const Key key = own_copies::absent_key(prober_.world());
  prober_.ask_for_owners(key, prober_.replicas(), [this, key, done](const CopyReads& lists) {
    for (const CopyRead& each : lists) {
      if (!each.owners || algo::count(*each.owners, each.read.via) != 0)
        samples_.push_back({.node = each.read.via, .key = key});
    }
    done();
  });
}

void OwnCopies::examine_next(const Done& done) {
  if (samples_.empty()) return done();
  read(samples_.front().node, samples_.front().key, [this, done](const CopyRead& copy) {
    Sample& sample = samples_.front();
    const Operation& read = copy.read;
    bool is_own = copy.is_alone;
    if (sample.answer) {
      is_own = is_own && is_answered_read(read) &&
               (!has_driver_ || own_copies::is_prompt(read, sample.latency));
      // The node has a different copy than it showed, so it forwards some reads and not others.
      if (is_own && (read.result != sample.answer->result || read.value != sample.answer->value))
        is_forwarded_ = true;
    } else {
      sample.latency = own_copies::latency_of(read);
    }
    if (is_own && !is_forwarded_) {
      samples_.pop_front();
      return examine_next(done);
    }
    if (!is_forwarded_ && ++sample.attempts < own_copies::kAttemptsMax)
      return prober_.after(own_copies::kPause * sample.attempts,
                           [this, done] { examine_next(done); });
    suspect_ = sample;
    done();
  });
}

void OwnCopies::read(NodeId node, const Key& key,
                     const std::function<void(const CopyRead&)>& done) {
  Kernel& kernel = prober_.kernel();
  EffectId detour{};
  if (has_driver_) {
    detour = kernel.network().cut(
        LinkSet::between({{kernel.address_of(ClientId(1))}, addresses_except(node)}));
  }
  prober_.read_copy(key, node, has_cut_ ? own_copies::kPatience : 0ns,
                    [&kernel, detour, done](const CopyRead& copy) {
                      if (!detour.is_none()) kernel.end(detour);
                      done(copy);
                    });
}

std::vector<Address> OwnCopies::addresses_except(NodeId node) const {
  std::vector<Address> out;
  for (NodeId each(1); each.value <= prober_.schedule().cluster.nodes; each = each.next()) {
    if (each != node) out.push_back(prober_.kernel().address_of(each));
  }
  return out;
}

void OwnCopies::cut() {
  has_cut_ = true;
  prober_.kernel().network().cut(own_copies::links_among(addresses_except({})));
}

void OwnCopies::read_cut_off(ReplicaReads& copies, const Done& done) {
  cut();
  read_copies(copies, done);
}

void OwnCopies::cut_off(ReplicaReads* copies, const Done& done) {
  cut();
  const Sample suspect = suspect_.value_or(Sample{});
  read(suspect.node, suspect.key, [this, suspect, copies, done](const CopyRead& copy) {
    is_forwarded_ = is_forwarded_ || !own_copies::is_prompt(copy.read, suspect.latency);
    copies == nullptr ? done() : read_copies(*copies, done);
  });
}

void OwnCopies::read_copies(ReplicaReads& copies, const Done& done) {
  bool has_disowned = false;
  TreeMap<NodeId, std::shared_ptr<Lane>> lanes;
  for (auto& [key, of_key] : copies.by_key) {
    for (CopyRead& each : of_key) {
      has_disowned = has_disowned || each.disowns;
      if (!own_copies::is_answer_of_owner(each) || (each.is_alone && !has_driver_)) continue;
      std::shared_ptr<Lane>& lane = lanes[has_driver_ ? NodeId() : each.read.via];
      if (!lane) lane = std::make_shared<Lane>();
      lane->reads.push_back(&each);
    }
  }
  // A node that forwards the reads of foreign keys never gives the answer of `not-owner`.
  ReplicaCensus& census = copies.census;
  if (census.copies != 0 && census.copies < prober_.replicas().size() + census.down.size())
    census.knows_owners = has_disowned || lists_owners(prober_.schedule().cluster);
  if (lanes.empty()) return done();
  const auto left = std::make_shared<std::size_t>(lanes.size());
  for (const auto& [node, lane] : lanes) {
    read_lane(lane, [left, done] {
      if (--*left == 0) done();
    });
  }
}

void OwnCopies::read_lane(const std::shared_ptr<Lane>& lane, const Done& done) {
  for (; !lane->reads.empty(); lane->reads.pop_front()) {
    CopyRead& copy = *lane->reads.front();
    copy.is_cut_off = true;
    if (lane->slow_failures[copy.read.via] < own_copies::kSlowFailuresMax) break;
    copy.read = prober_.unanswered(copy.read.key, copy.read.via).read;
  }
  if (lane->reads.empty()) return done();
  CopyRead& copy = *lane->reads.front();
  lane->reads.pop_front();
  read(copy.read.via, copy.read.key, [this, lane, &copy, done](const CopyRead& own) {
    // The ordinary read has shown who owns the key. A node that is cut off may no longer know.
    copy.read = own.read;
    copy.why = own.why;
    copy.is_unusable = own.is_unusable;
    if (!is_answered_read(own.read) &&
        (own.read.result == ResultKind::none || own_copies::latency_of(own.read) >= 1s))
      ++lane->slow_failures[own.read.via];
    // A node may fall back on its own copy only once it knows that its peers are gone.
    if (own.read.result == ResultKind::none) {
      prober_.kernel().network().reset_connections(own_copies::links_among(addresses_except({})));
      lane->reads.push_front(&copy);
    }
    read_lane(lane, done);
  });
}

}  // namespace rejoin::sim
