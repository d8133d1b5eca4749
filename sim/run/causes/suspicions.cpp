// Explains who considered a node down and why, or why nobody did yet.
#include <algorithm>

#include "model/algo.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/causes/analyses.hpp"

namespace rejoin::sim::why {

namespace {

// The state of one failure detector for one target.
struct Opinion {
  fact::Health health = fact::Health::alive;
  MonotonicTime since{};
  // These are set if the detector counts failed checks.
  std::optional<MonotonicTime> checked{};
  MonotonicTime first_failure{};
  std::uint32_t failures = 0;
  const fact::HealthChanged* rumor = nullptr;  // This is set for the other detectors.
};

Opinion opinion_of(const Case& run, const HealthView& view) {
  Opinion out;
  for (const Noted& each : run.log->facts()) {
    if (each.at > view.at) break;
    if (each.node != view.observer) continue;
    if (is_any<fact::ProcessStarted>(each.fact)) out = {};
    const auto* const rumor = std::get_if<fact::HealthChanged>(&each.fact);
    if (rumor != nullptr && rumor->target == view.target)
      out = {.health = rumor->health, .since = each.at, .rumor = rumor};
    const auto* const check = std::get_if<fact::HealthChecked>(&each.fact);
    if (check == nullptr || check->target != view.target) continue;
    if (check->is_down && out.health == fact::Health::down && check->failures > out.failures)
      continue;
    if (check->failures == 1) out.first_failure = each.at;
    out.health = check->is_down ? fact::Health::down : fact::Health::alive;
    out.checked = out.since = each.at;
    out.failures = check->failures;
  }
  return out;
}

// Explains why the observer got no healthy answer from `since` on.
Links silence(const Case& run, const HealthView& view, MonotonicTime since) {
  const Address host = host_of(view.observer);
  Links out =
      or_timeout(obstacles(run, host, {view.target}, {since, view.at}, Traffic::health),
                 short_timeout(run, host, {view.target}, view.at,
                               {"membership.timeout", run.schedule.node.membership.timeout}));
  if (!out.empty()) return out;
  for_each_fact<fact::NodeReady>(run, view.at, [&](const Noted& noted, const auto& answer) {
    if (noted.node != view.target) return;
    out.clear();
    if (!answer.ready)
      out = tree({.kind = Kind::not_ready,
                  .hosts = {host_of(noted.node)},
                  .at = noted.at,
                  .quote = answer.reason});
  });
  return out;
}

CauseLink view_link(Kind kind, const HealthView& view) {
  return {.kind = kind,
          .hosts = {host_of(view.observer)},
          .peers = {host_of(view.target)},
          .at = view.at};
}

// Returns the node at which a rumor about this sign of life began.
std::optional<HealthView> origin_of(const Case& run, fact::HealthChanged rumor,
                                    MonotonicTime until) {
  std::optional<HealthView> out;
  for_each_fact<fact::HealthChanged>(run, until, [&](const Noted& noted, const auto& each) {
    // A node that has restarted may count its signs of life from the beginning.
    if (out && noted.node == out->observer && each.target == rumor.target &&
        each.health == fact::Health::alive && each.version <= rumor.version)
      out.reset();
    if (!out && each.target == rumor.target && each.incarnation == rumor.incarnation &&
        each.version == rumor.version && each.health == rumor.health)
      out = {noted.node, each.target, noted.at};
  });
  return out;
}

// Returns the switches of the detector that guard against false suspicions, where they are off.
std::vector<CitedSetting> disabled_guards(const MembershipOptions& options) {
  std::vector<CitedSetting> out;
  for (const auto& [name, value] : options.detector_params.all()) {
    std::string path = "membership.detector." + options.detector + "." + name;
    std::ranges::replace(path, '_', '-');
    if (value == ParamValue(false)) out.push_back({std::move(path), "false", {"true"}});
  }
  return out;
}

Links gossip_detection(const Case& run, const HealthView& view, const Opinion& opinion) {
  const MembershipOptions& options = run.schedule.node.membership;
  fact::HealthChanged rumor = *opinion.rumor;
  rumor.health = fact::Health::suspect;
  const std::optional<HealthView> accuser = origin_of(run, rumor, view.at);
  const HealthView own{view.observer, view.target, opinion.since};
  if (!accuser) {
    // Without suspicions, each node goes by the heartbeats that it has missed itself.
    constexpr int kBeatsMax = 20;
    return tree(view_link(Kind::declared_down, own),
                silence(run, own, own.at - kBeatsMax * options.interval));
  }
  CauseLink suspicion = view_link(Kind::suspected, *accuser);
  suspicion.settings = disabled_guards(options);
  // A probe lasts for one interval, or for several on a node that doubts its own health.
  Links reasons = silence(run, *accuser, accuser->at - options.interval - options.timeout);
  if (reasons.empty()) reasons = silence(run, *accuser, accuser->at - 10 * options.interval);
  Links out = tree(suspicion, reasons);
  if (opinion.health == fact::Health::down)
    out.push_back(
        view_link(Kind::declared_down, origin_of(run, *opinion.rumor, view.at).value_or(own)));
  return out;
}

CitedSetting shorter_interval(const MembershipOptions& options) {
  return {"membership.interval",
          rejoin::to_text(options.interval),
          {rejoin::to_text(options.interval / 5)}};
}

// Returns the operator's step that took the node out in that time.
const FaultRecord* dismissal(const Case& run, NodeId node, Period time) {
  const auto found = algo::find_if(run.record.faults, [&](const FaultRecord& each) {
    const FaultTraits& traits = Faults::find(each.fault)->traits;
    return each.at >= time.from && each.at <= time.until &&
           (traits.founds_cluster || (traits.removes_member && algo::count(each.nodes, node) != 0));
  });
  return found == run.record.faults.end() ? nullptr : &*found;
}

}  // namespace

NodeId leader_at(const Case& run, MonotonicTime at) {
  NodeId out;
  for_each_fact<fact::BecameLeader>(run, at, [&out](const Noted& noted, const auto& elected) {
    if (elected.group == kClusterGroup) out = noted.node;
  });
  return out;
}

Links detection(const Case& run, const HealthView& view) {
  const Opinion opinion = opinion_of(run, view);
  if (opinion.health == fact::Health::alive) return {};
  const HealthView declared{view.observer, view.target, opinion.since};
  CauseLink verdict = view_link(Kind::declared_down, declared);
  verdict.count = opinion.failures;
  Links out =
      opinion.rumor != nullptr
          ? gossip_detection(run, view, opinion)
          : tree(verdict, silence(run, declared,
                                  opinion.first_failure - run.schedule.node.membership.timeout));
  // It is no news who noticed a node that really was down.
  if (out.size() > 1 && out[1].is(how::Down::still, how::Down::halted)) {
    out = {out[1]};
    out.front().depth = 0;
  }
  return out;
}

Links nondetection(const Case& run, const HealthView& view) {
  const MembershipOptions& options = run.schedule.node.membership;
  const Opinion opinion = opinion_of(run, view);
  if (opinion.health == fact::Health::down) return {};
  CauseLink reason{.kind = how::Detector::slow,
                   .name = options.detector,
                   .settings = {shorter_interval(options)}};
  if (options.detector == "none") {
    reason = {.kind = how::Detector::none,
              .settings = {{"membership.detector", "none", {"heartbeat"}}}};
  } else if (opinion.health == fact::Health::suspect) {
    reason.kind = how::Detector::only_suspected;
    reason.at = opinion.since;
  } else if (opinion.checked && opinion.failures == 0 &&
             obstacles(run, host_of(view.observer), {view.target}, {*opinion.checked, view.at},
                       Traffic::health)
                 .empty()) {
    reason = {.kind = how::Detector::checks_succeed, .at = opinion.checked};
  } else if (options.detector == MembershipOptions().detector) {
    CitedSetting failures{"membership.failures", std::to_string(options.failures)};
    if (options.failures > 1) failures.alternatives = {options.failures > 3 ? "3" : "1"};
    reason = {.kind = how::Detector::too_few_checks,
              .duration = options.interval,
              .count = opinion.failures,
              .settings = {failures, shorter_interval(options)}};
    // A check that times out delays the next one.
    const Duration failing = opinion.since - opinion.first_failure;
    if (options.timeout > options.interval && opinion.failures > 1 &&
        failing >= options.timeout * (opinion.failures - 1)) {
      reason.duration = options.timeout;
      reason.settings.back() = {"membership.timeout",
                                rejoin::to_text(options.timeout),
                                {rejoin::to_text(options.interval / 2)}};
    }
  }
  return tree(view_link(Kind::undetected, view), tree(reason));
}

Links removal(const Case& run, NodeId node, MonotonicTime until) {
  std::vector<MonotonicTime> times;
  for (const Span& each : run.log->node(node).outside) {
    if (each.from != MonotonicTime{} && each.from <= until) times.push_back(each.from);
  }
  if (times.empty()) return {};
  const MonotonicTime at = times.back();
  CauseLink link{.kind = Kind::removed_by_operator, .hosts = {host_of(node)}, .at = at};
  const MonotonicTime before = times.size() > 1 ? times[times.size() - 2] : MonotonicTime{};
  if (const FaultRecord* const step = dismissal(run, node, {before, at})) {
    run.blame(link, step->label);
    if (Faults::find(step->fault)->traits.founds_cluster) {
      link.kind = Kind::after_order;
      link.at = step->at;
      link.quote = step->what;
      return tree(link);
    }
    // An operator usually removes a node because it is down.
    for (const Outage& each : run.record.outages) {
      if (each.node == node && each.from <= step->at && each.until > step->at &&
          run.may_blame(each.step))
        return tree(link, tree(outage_link(run, each, step->at)));
    }
    return tree(link);
  }
  const NodeId leader = leader_at(run, at);
  link.kind = Kind::evicted;
  link.peers = {host_of(leader)};
  link.settings = {{.path = "membership.remove-after", .alternatives = {"never"}}};
  Links reasons = detection(run, {leader, node, at});
  if (reasons.empty()) {
    // The node has come back as a new member, or an earlier leader has proposed the removal.
    const MembershipOptions& checks = run.schedule.node.membership;
    reasons = silence(run, {leader, node, at},
                      at - (checks.interval + checks.timeout) * (checks.failures + 1));
  }
  if (const std::ptrdiff_t count = std::ssize(times); count > 2) {
    const Duration period = std::chrono::round<std::chrono::duration<std::int64_t, std::deci>>(
        (at - times.front()) / (count - 1));
    reasons.push_back({.kind = Kind::evicted_repeatedly,
                       .hosts = link.hosts,
                       .at = times.front(),
                       .duration = period,
                       .count = times.size()});
  }
  return tree(link, reasons);
}

}  // namespace rejoin::sim::why
