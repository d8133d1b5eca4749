// The last link of a chain: for each node that did not answer, the fault or setting that cost the
// most time. Faults that reruns have confirmed come first.
#include <algorithm>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/analyses.hpp"

namespace rejoin::sim::why {

namespace {

struct Obstacle {
  Duration cost{};
  Links links{};
};

CauseLink act_link(const Schedule& schedule, const Provenance::Act& act) {
  using enum InterferenceKind;
  CauseLink out{
      .kind = act.kind == slow_link ? delayed : act.kind, .hosts = {act.from}, .at = act.at};
  if (act.from != act.to) out.peers = {act.to};
  if (!out.is(paused, held) && act.delay != 0ns) out.duration = act.delay;
  if (!act.effect.is_none()) return out;
  if (out.is(lost)) out.settings = {{.path = "network.loss"}};
  if (out.is(queued)) out.settings = {{"host.service", rejoin::to_text(schedule.host.service)}};
  if (out.is(slow_disk)) out.settings = {disk_limit(schedule.disk, act.delay)};
  return out;
}

// Finds the worst obstacle between a host and one node.
class ObstacleSearch {
 public:
  ObstacleSearch(const Case& run, Address host, NodeId node, Period time, Traffic traffic)
      : run_(run), host_(host), node_(node), time_(time), traffic_(traffic) {}

  Obstacle worst() {
    offer_outages();
    offer_acts();
    const std::optional<Span> outside = span_at(run_.log->node(node_).outside, time_.from);
    const std::optional<Span> down = span_at(run_.log->node(node_).down, time_.until);
    if (down && down->from == MonotonicTime{} && worst_.links.empty())
      offer("", whole_, {.kind = how::Down::for_a_time, .hosts = {peer_}, .at = down->from});
    if (outside && host_ != peer_ && traffic_ == Traffic::data && !has_answered())
      offer("", whole_, {.kind = Kind::outside, .hosts = {peer_}, .at = outside->from});
    offer_messages();
    if (unneeded_.cost <= std::max(worst_.cost, whole_ / 2) && !worst_.links.empty()) return worst_;
    if (!reaches_fault(worst_.links)) return {unneeded_.cost / 2, unneeded_.links};
    append(worst_.links, unneeded_.links);
    return worst_;
  }

 private:
  // Returns true if this is now the worst one.
  bool offer(const std::string& step, Duration cost, CauseLink link) {
    const bool is_blamed = run_.may_blame(step);
    Obstacle& rival = is_blamed || step.empty() ? worst_ : unneeded_;
    const bool by_cost = run_.minimal_sets.empty() || is_blamed == reaches_fault(rival.links);
    if (by_cost ? cost <= rival.cost : !is_blamed) return false;
    run_.blame(link, step);
    rival = {cost, tree(std::move(link))};
    return true;
  }

  [[nodiscard]] bool is_between(const auto& each) const {
    return (each.from == host_ && each.to == peer_) || (each.from == peer_ && each.to == host_);
  }

  // A node that has not learned of its removal still answers the other nodes.
  [[nodiscard]] bool has_answered() const {
    return !is_client(host_) && algo::any_of(messages_, [this](const auto& each) {
      return is_between(each) && each.from == peer_ && each.purpose != Purpose::membership &&
             !each.is_dropped;
    });
  }

  // A new disk stands in the way until its node is a member again, and has its data.
  [[nodiscard]] bool lacks_state(const Outage& outage) const {
    if (!outage.has_new_disk || is_client(host_)) return false;
    const bool has_rejoined = algo::any_of(run_.log->node(node_).outside, [&](const Span& each) {
      return each.until >= outage.until && each.until <= time_.from;
    });
    const bool needs_data = traffic_ == Traffic::data && !run_.record.replicate.empty();
    return (!has_rejoined || needs_data) &&
           run_.log->repaired_at(node_, outage.until) > time_.until;
  }

  void offer_outages() {
    for (const Outage& each : run_.record.outages) {
      if (each.node != node_ || each.from > time_.until) continue;
      if (each.until > time_.from)
        offer(each.step, std::min(each.until, time_.until) - std::max(each.from, time_.from) + 1ns,
              outage_link(run_, each, time_.until));
      if (each.until <= time_.until && lacks_state(each))
        offer(run_.may_blame(each.ended_by) ? each.ended_by : each.step,
              time_.until - std::max(each.until, time_.from),
              {.kind = Kind::new_disk, .hosts = {peer_}, .at = each.until});
    }
  }

  // Whether an act on one host, and not on a link, can have delayed this exchange.
  [[nodiscard]] bool slows_host(const Provenance::Act& act) const {
    const bool is_disk = act.kind == Interference::Kind::slow_disk;
    if (act.from != act.to) return false;
    if (traffic_ == Traffic::health) return !is_disk && (act.to == peer_ || act.to == host_);
    if (act.to == host_ && !is_disk && !act.effect.is_none()) return true;
    return act.to == peer_ && (!is_disk || !is_client(host_) || !act.effect.is_none());
  }

  void offer_acts() {
    const auto& all = *run_.provenance;
    const std::ptrdiff_t sent =
        algo::count_if(messages_, [this](const auto& each) { return is_between(each); });
    TreeMap<std::string, std::ptrdiff_t> lost;
    for (Provenance::Act act : all.acts_in(time_)) {
      const bool is_own = slows_host(act);
      if (act.at + act.delay < time_.from || !(is_own || is_between(act))) continue;
      const auto known = all.steps.find(act.effect);
      const std::string step = known == all.steps.end() ? "" : known->second;
      // Queues and operations go on at the normal rate once these faults have ended.
      const auto fault = algo::find(run_.record.faults, step, &FaultRecord::label);
      if (fault != run_.record.faults.end() &&
          (is_own || act.kind == Interference::Kind::slow_link))
        act.delay = std::min(act.delay, std::max(fault->until - act.at, Duration(1ns)));
      // The small delays of a fault add up, which those of a setting do in every run.
      const bool is_negligible = act.delay != 0ns && act.delay * (step.empty() ? 10 : 200) < scale_;
      if (is_negligible || act.at + act.delay < time_.from) continue;
      // Loss costs the share of the time that equals its share of the messages.
      const Duration stopped = act.kind != Interference::Kind::lost
                                   ? whole_
                                   : whole_ / (sent + 1) * std::min(++lost[step], sent + 1);
      const bool is_worst =
          offer(step, act.delay == 0ns ? stopped : act.delay, act_link(run_.schedule, act));
      // A narrow link holds up a stream for much longer than any one of its messages.
      if (is_worst && act.kind == Interference::Kind::slow_link && run_.may_blame(step) &&
          fault != run_.record.faults.end())
        append_below(worst_.links,
                     tree({.kind = Kind::fault, .name = fault->fault, .quote = fault->what}));
    }
  }

  void offer_messages() {
    const Provenance::Message* slowest = nullptr;
    const auto transit = [this](const Provenance::Message& each) {
      return std::min(each.ended, run_.record.virtual_end) - each.sent;
    };
    for (const Provenance::Message& each : messages_) {
      if (!is_between(each)) continue;
      if (each.is_misaddressed)
        offer(
            "", whole_,
            {.kind = Kind::old_address, .hosts = {each.from}, .peers = {each.to}, .at = each.sent});
      if (const std::uint64_t room = run_.schedule.network.queue_bytes;
          each.has_overflowed && room != 0)
        offer("", whole_,
              {.kind = Kind::overflowed,
               .hosts = {each.from},
               .peers = {each.to},
               .at = each.sent,
               .settings = {limit_setting("network.queue", Size{room})}});
      if (each.purpose != Purpose::repair &&
          (slowest == nullptr || transit(each) > transit(*slowest)))
        slowest = &each;
    }
    if (slowest == nullptr) return;
    // The time includes that of the worst obstacle, so only the rest competes with it.
    const Duration took = transit(*slowest);
    if (worst_.cost >= whole_ || took <= 2 * std::max(worst_.cost, unneeded_.cost) ||
        5 * took <= scale_)
      return;
    if (has_kind(worst_.links, InterferenceKind::slow_host) &&
        worst_.links.front().hosts.front() == slowest->to) {
      worst_.cost = took;
      return append_below(worst_.links, tree({.kind = Kind::backlog,
                                              .hosts = {slowest->to},
                                              .at = slowest->sent,
                                              .duration = took}));
    }
    const Kind kind = slowest->ended == kForever ? Kind::undelivered_message : Kind::slow_message;
    if (offer("", took,
              {.kind = kind,
               .hosts = {slowest->from},
               .peers = {slowest->to},
               .at = slowest->sent,
               .duration = took}))
      append_below(worst_.links, congestion(run_, *slowest));
  }

  const Case& run_;
  Address host_;
  NodeId node_;
  Period time_;
  Traffic traffic_;
  Address peer_ = host_of(node_);
  std::span<const Provenance::Message> messages_ = run_.provenance->sent_in(time_);
  Duration whole_ = time_.until - time_.from + 1ns;
  // A delay that is small in comparison with this time explains nothing.
  Duration scale_ =
      std::min(whole_, traffic_ == Traffic::health ? run_.schedule.node.membership.timeout
                                                   : run_.schedule.client.try_timeout);
  Obstacle worst_;
  Obstacle unneeded_;  // Its fault is in no minimal set.
};

// Returns the median delay of the last few messages that had arrived by then.
std::optional<Duration> recent_delay(const Provenance& all, std::pair<Address, Address> link,
                                     MonotonicTime at) {
  constexpr std::size_t kSamples = 9;
  std::vector<Duration> delays;
  const auto sent = all.sent_in({{}, at});
  for (auto each = sent.rbegin(); each != sent.rend() && delays.size() < kSamples; ++each) {
    if (each->ended <= at && std::pair(each->from, each->to) == link && !each->is_dropped &&
        each->purpose != Purpose::repair)
      delays.push_back(each->ended - each->sent);
  }
  if (delays.empty()) return std::nullopt;
  algo::stable_sort(delays);
  return delays[(delays.size() - 1) / 2];
}

// Returns the first of 1ms, 2ms, 5ms, 10ms and so on that is at least as long.
Duration round_up(Duration least) {
  for (Duration unit = 1ms;; unit *= 10) {
    for (const int digit : {1, 2, 5}) {
      if (digit * unit >= least) return digit * unit;
    }
  }
}

}  // namespace

Links obstacles(const Case& run, Address host, const std::vector<NodeId>& peers, Period time,
                Traffic traffic) {
  std::vector<Obstacle> found;
  for (const NodeId peer : TreeSet(peers.begin(), peers.end()))
    found.push_back(ObstacleSearch(run, host, peer, time, traffic).worst());
  algo::stable_sort(found, std::greater(), [](const Obstacle& each) {
    return std::pair(reaches_fault(each.links), each.cost);
  });
  // Of the obstacles without a fault, only the costliest counts.
  std::optional<Duration> costliest;
  Links out;
  for (const Obstacle& each : found) {
    if (each.links.empty() ||
        (reaches_fault(out) && each.links.front().state == LinkState::not_needed))
      continue;
    // A slow host stands between itself and each of its peers.
    const auto is_same_host = [&each](const CauseLink& known) {
      return known.is(InterferenceKind::slow_host) && each.links.front().kind == known.kind &&
             each.links.front().hosts == known.hosts;
    };
    if (algo::any_of(out, is_same_host)) continue;
    if (!reaches_fault(each.links)) {
      if (!costliest) costliest = each.cost;
      if (each.cost != costliest || (reaches_fault(out) && 4 * each.cost < time.until - time.from))
        break;
    }
    append(out, each.links);
  }
  return out;
}

Links short_timeout(const Case& run, Address host, const std::vector<NodeId>& peers,
                    MonotonicTime at, Timeout timeout) {
  for (const Address peer : hosts_of(peers)) {
    const std::optional<Duration> there = recent_delay(*run.provenance, {host, peer}, at);
    const std::optional<Duration> back = recent_delay(*run.provenance, {peer, host}, at);
    if (!there || peer == host) continue;
    const Duration trip = *there + back.value_or(*there);
    if (trip <= timeout.value) continue;
    CitedSetting setting{
        timeout.setting,
        rejoin::to_text(timeout.value),
        {rejoin::to_text(round_up(2 * trip)), rejoin::to_text(round_up(5 * trip))}};
    if (setting.path == "raft.election") {
      const Duration least = round_up(3 * trip);
      setting.value += ".." + rejoin::to_text(run.schedule.node.raft.election.max);
      setting.alternatives = {rejoin::to_text(least) + ".." + rejoin::to_text(2 * least)};
    }
    // Latency varies, so two digits are enough.
    Duration unit = 1ns;
    while (trip / unit >= 100) unit *= 10;
    const Duration rounded = (trip + unit / 2) / unit * unit;
    return tree({.kind = Kind::short_timeout,
                 .hosts = {host},
                 .peers = {peer},
                 .duration = rounded > timeout.value ? rounded : trip,
                 .settings = {setting}});
  }
  return {};
}

Links or_timeout(const Links& obstacles, const Links& timeout) {
  if (timeout.empty()) return obstacles;
  Links out = obstacles;
  algo::erase_if(out, [](const CauseLink& each) { return each.is(Kind::slow_message); });
  if (has_kind(out, Kind::behind_repair) || has_kind(out, InterferenceKind::queued))
    return obstacles;
  // A node that is paused or slow answers late too, but that is not the network's doing.
  if (out.empty() || has_kind(out, Kind::outside)) {
    append(out, timeout);
  } else if (has_kind(out, InterferenceKind::delayed)) {
    // Some of the measured messages are from before the fault, so the round trip is not known.
    out.push_back({.kind = Kind::timeout_exceeded, .settings = timeout.front().settings});
  }
  return out;
}

}  // namespace rejoin::sim::why
