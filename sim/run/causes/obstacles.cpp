// The last link of a chain: for each node that did not answer, the fault or setting that cost the
// most time. Faults that reruns have confirmed come first.
#include "model/text/listing.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/run/causes/diagnose.hpp"
#include "sim/run/causes/why_parts.hpp"

namespace rejoin::sim::why {

namespace {

struct Obstacle {
  bool is_blamed = false;
  Duration cost{};
  std::string says{};
  NodeId node{};
};

std::string act_text(const Provenance::Act& act) {
  using enum Interference::Kind;
  const std::string messages = "messages from " + to_name(act.from) + " to " + to_name(act.to);
  const std::string host = to_name(act.to);
  const std::string delay = to_rounded_text(act.delay);
  switch (act.kind) {
    case cut:
      return messages + " were cut off";
    case lost:
      return "messages that " + to_name(act.from) + " exchanged with " + host + " were lost" +
             (act.effect.is_none() ? " (the setting `loss`)" : "");
    case held:
      return messages + " were held back";
    case delayed:
    case slow_link:
      return messages + " were delayed by up to " + delay;
    case paused:
      return host + " was paused";
    case slow_host:
      return host + " took " + delay + " for an event";
    case queued:
      return "messages waited up to " + delay + " in the queue of " + host + " (`host.service`)";
    case slow_disk:
      return "an operation on the disk of " + host + " needed " + delay +
             (act.effect.is_none() ? " (`disk`)" : "");
  }
  return {};
}

// Of the slowest message, if no fault accounts for more time.
std::string transit_text(const Case& run, const Provenance::Message& slow, Duration took) {
  std::uint64_t ahead = 0;
  for (const Provenance::Message& each : run.provenance->messages) {
    if (each.purpose == Purpose::repair && (each.from == slow.from || each.to == slow.to) &&
        &each < &slow && each.ended > slow.sent)
      ahead += each.bytes;
  }
  return "a message from " + to_name(slow.from) + " to " + to_name(slow.to) + " at " +
         to_seconds_text(slow.sent) +
         (slow.ended == kForever ? " never arrived"
                                 : " was under way for " + to_rounded_text(took)) +
         (ahead < 1024 ? "" : ", behind " + std::to_string(ahead / 1024) + " KiB of repair data");
}

Obstacle worst_between(const Case& run, Address host, NodeId node, Period time) {
  const Address peer(node.value);
  const Duration whole = time.until - time.from + 1ns;
  Obstacle worst;
  Obstacle unneeded;  // by a fault that is in no minimal set
  const auto offer = [&](const std::string& step, Duration cost, const auto& says) {
    const bool is_blamed = run.may_blame(step);
    Obstacle& rival = is_blamed || step.empty() ? worst : unneeded;
    if (run.minimal_sets.empty() || is_blamed == rival.is_blamed ? cost > rival.cost : is_blamed)
      rival = {is_blamed, cost, says(), node};
  };
  const std::optional<Span> outside = span_at(run.log->node(node).outside, time.from);
  for (const Outage& each : run.record.outages) {
    if (each.node != node || each.from > time.until) continue;
    if (each.until > time.from) {
      offer(each.step, std::min(each.until, time.until) - std::max(each.from, time.from) + 1ns,
            [&] { return outage_text(run, each, time.until); });
    } else if (each.has_new_disk && !is_client(host) &&
               run.log->repaired_at(node, each.until) > time.until) {
      offer(run.may_blame(each.step) ? each.step : each.ended_by, whole, [&] {
        return to_name(node) + " had come back wiped or restored at " +
               to_seconds_text(each.until) + run.blame(each.ended_by);
      });
    }
  }
  const auto is_between = [&](const auto& each) {
    return (each.from == host && each.to == peer) || (each.from == peer && each.to == host);
  };
  const auto is_its = [&](const Provenance::Message& each) {
    return each.sent >= time.from && each.sent <= time.until && is_between(each);
  };
  const std::ptrdiff_t sent = std::ranges::count_if(run.provenance->messages, is_its);
  std::map<std::string, std::ptrdiff_t> lost;
  for (Provenance::Act act : run.provenance->acts) {
    const bool is_own =
        act.from == act.to && act.to == peer &&
        (act.kind != Interference::Kind::slow_disk || !is_client(host) || !act.effect.is_none());
    if (act.at > time.until || act.at + act.delay < time.from || !(is_own || is_between(act)))
      continue;
    const auto known = run.provenance->steps.find(act.effect);
    const std::string step = known == run.provenance->steps.end() ? "" : known->second;
    // Queues and operations go on at the normal rate once these faults have ended.
    const auto fault = std::ranges::find(run.record.faults, step, &FaultRecord::label);
    if (fault != run.record.faults.end() && (is_own || act.kind == Interference::Kind::slow_link))
      act.delay = std::min(act.delay, std::max(fault->until - act.at, Duration(1ns)));
    if (act.at + act.delay < time.from) continue;
    // Loss costs the share of the time that equals its share of the messages.
    const Duration stopped = act.kind != Interference::Kind::lost
                                 ? whole
                                 : whole / (sent + 1) * std::min(++lost[step], sent + 1);
    offer(step, act.delay == 0ns ? stopped : act.delay,
          [&] { return act_text(act) + run.blame(step); });
  }
  if (outside && host != peer)
    offer("", whole, [&] { return to_name(node) + " was outside the cluster"; });
  for (const Provenance::Message& each : run.provenance->messages) {
    if (!is_its(each)) continue;
    if (each.is_misaddressed)
      offer("", whole,
            [&] { return to_name(each.from) + " used an old address of " + to_name(each.to); });
    // The time includes that of the obstacle above, so only the rest competes with it.
    const Duration took = std::min(each.ended, run.record.virtual_end) - each.sent;
    if (worst.cost < whole && took > 2 * worst.cost &&
        10 * took > std::min(whole, run.schedule.client.try_timeout))
      offer("", took, [&] { return transit_text(run, each, took); });
  }
  if (unneeded.cost <= std::max(worst.cost, whole / 2)) return worst;
  if (!worst.is_blamed) return {false, unneeded.cost / 2, unneeded.says, node};
  worst.says += " while " + unneeded.says;
  return worst;
}

}  // namespace

std::string outage_text(const Case& run, const Outage& outage, MonotonicTime now) {
  const std::string node = to_name(outage.node);
  const std::string from = to_seconds_text(outage.from);
  return (!outage.halt.empty() ? node + " had halted at " + from + " because " + outage.halt
          : outage.until > now ? node + " had been down since " + from
          : outage.until == outage.from ? node + " had restarted at " + from
                                        : was_down(outage.node, {outage.from, outage.until})) +
         run.blame(outage.step);
}

Chain obstacles(const Case& run, Address host, const std::vector<NodeId>& peers, Period time) {
  std::vector<Obstacle> found;
  for (const NodeId peer : std::set(peers.begin(), peers.end()))
    found.push_back(worst_between(run, host, peer, time));
  std::ranges::stable_sort(found, std::greater(), [&](const Obstacle& each) {
    return std::pair(each.is_blamed && !run.minimal_sets.empty(), each.cost);
  });
  // Nodes with the same obstacle share a clause: the words before and after their names.
  std::map<std::pair<std::string, std::string>, std::set<NodeId>> clauses;
  for (const Obstacle& each : found) {
    const std::string name = to_name(each.node);
    const std::size_t at = (each.says + " ").find(name + " ");
    if (at != std::string::npos && each.is_blamed == found.front().is_blamed &&
        (each.is_blamed || each.cost == found.front().cost))
      clauses[{each.says.substr(0, at), each.says.substr(at + name.size())}].insert(each.node);
  }
  const auto text = [](const auto& clause) {
    auto [before, after] = clause.first;
    if (clause.second.size() > 1 && before.empty() && after.starts_with(" was "))
      after.replace(1, 3, "were");
    return before + list_text(std::vector(clause.second.begin(), clause.second.end())) + after;
  };
  return {join(clauses, ", and ", text), !found.empty() && found.front().is_blamed};
}

}  // namespace rejoin::sim::why
