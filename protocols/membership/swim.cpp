// SWIM with the LAN, WAN and local defaults of hashicorp/memberlist 0.5.3 (config.go).

#include <algorithm>
#include <string>
#include <utility>

#include "protocols/membership/swim/protocol.hpp"

namespace rejoin::membership::swim {

namespace {

// As a file would write them.
struct Defaults {
  std::string_view indirect_checks;
  std::string_view suspicion_mult;
  std::string_view retransmit_mult;
  std::string_view gossip_nodes;
  std::string_view gossip_interval;
  std::string_view gossip_to_dead;
  std::string_view push_pull;
};

std::vector<ParamSpec> params(const Defaults& usual) {
  using enum ParamType;
  return {
      param_spec("lifeguard", flag, "true",
                 "slow down probes when this member may be at fault, and wait longer for "
                 "suspicions that others do not confirm"),
      param_spec("indirect_checks", integer, usual.indirect_checks,
                 "members asked to ping a target that did not answer"),
      param_spec("stream_fallback", flag, "true", "also ping that target over a stream"),
      param_spec("suspicion_mult", integer, usual.suspicion_mult,
                 "a suspicion lasts this many intervals, times max(1, log10 n)"),
      param_spec("suspicion_max_mult", integer, "6",
                 "with Lifeguard, an unconfirmed suspicion lasts this many times longer"),
      param_spec("awareness_max", integer, "8", "with Lifeguard, the longest probe, in intervals"),
      param_spec("retransmit_mult", integer, usual.retransmit_mult,
                 "a member sends each rumor this often, times ceil(log10(n + 1))"),
      param_spec("gossip_nodes", integer, usual.gossip_nodes,
                 "recipients in each round of gossip; with 0, rumors travel only on probes"),
      param_spec("gossip_interval", duration, usual.gossip_interval,
                 "time between rounds of gossip"),
      param_spec("gossip_to_dead", duration, usual.gossip_to_dead,
                 "how long a member that is down still receives gossip, and counts in n"),
      param_spec(
          "push_pull", duration, usual.push_pull,
          "time between exchanges of whole views, longer above 32 members; 0s disables them"),
      param_spec("reconnect", duration, "30s",
                 "time between attempts to contact members that are down; 0s disables them"),
      param_spec("stagger", flag, "true",
                 "give each member's timers a random phase; false makes periods synchronous")};
}

std::string refuses(const MembershipOptions& options, const Params& params) {
  if (options.timeout > options.interval) {
    return "the probe timeout (membership.timeout: " + to_text(options.timeout) +
           ") is above the probe interval (membership.interval: " + to_text(options.interval) +
           "), so a probe would fail before its ping timed out";
  }
  if (!params.get<bool>("lifeguard") && (params.get<std::int64_t>("awareness_max") != 8 ||
                                         params.get<std::int64_t>("suspicion_max_mult") != 6)) {
    return "awareness-max and suspicion-max-mult need `lifeguard: true`";
  }
  if (options.interval > 24h) return "membership.interval must be at most 24h";
  for (const auto& [name, value] : params.all()) {
    std::string written = name;
    std::ranges::replace(written, '_', '-');
    if (const auto* const number = std::get_if<std::int64_t>(&value)) {
      const bool may_be_zero = name == "indirect_checks" || name == "gossip_nodes";
      if (*number > 100 || (*number == 0 && !may_be_zero)) {
        return written + " must be from " + (may_be_zero ? "0" : "1") + " to 100";
      }
    } else if (const auto* const time = std::get_if<Duration>(&value)) {
      const bool is_off = *time == 0s && name != "gossip_interval";
      if (!is_off && (*time < 1ms || *time > 24h)) return written + " must be from 1ms to 24h";
    }
  }
  return {};
}

std::unique_ptr<DetectorProtocol> run(DetectorHost host, const Params& params) {
  const auto number = [&params](std::string_view name) { return params.get<std::int64_t>(name); };
  const bool lifeguard = params.get<bool>("lifeguard");
  const Options options{.view = {.interval = host.options.interval,
                                 .suspicion_mult = number("suspicion_mult"),
                                 .suspicion_max_mult = lifeguard ? number("suspicion_max_mult") : 1,
                                 .retransmit_mult = number("retransmit_mult"),
                                 .forget_after = params.get<Duration>("gossip_to_dead")},
                        .lifeguard = lifeguard,
                        .awareness_max = number("awareness_max"),
                        .indirect_checks = static_cast<std::size_t>(number("indirect_checks")),
                        .stream_fallback = params.get<bool>("stream_fallback"),
                        .gossip_nodes = static_cast<std::size_t>(number("gossip_nodes")),
                        .gossip_interval = params.get<Duration>("gossip_interval"),
                        .gossip_to_dead = params.get<Duration>("gossip_to_dead"),
                        .push_pull = params.get<Duration>("push_pull"),
                        .reconnect = params.get<Duration>("reconnect"),
                        .stagger = params.get<bool>("stagger")};
  return make_protocol(std::move(host), options);
}

// A member probes each other one within two rounds (Das et al. 2002, 4.3). The suspicion then has
// to run out, which takes longest if nobody confirms it.
Duration detection_time(const MembershipOptions& options, const Params& given,
                        std::uint32_t nodes) {
  const auto with_lifeguard = [&given](const char* factor) {
    return given.get<bool>("lifeguard") ? given.get<std::int64_t>(factor) : 1;
  };
  std::int64_t log10 = 1;
  for (std::uint64_t power = 10; power < nodes; power *= 10) ++log10;
  return options.interval *
         (2 * nodes * with_lifeguard("awareness_max") +
          given.get<std::int64_t>("suspicion_mult") * log10 * with_lifeguard("suspicion_max_mult"));
}

bool add(DetectorSpec spec) {
  spec.run = &run;
  spec.unused = {"failures", "every-member-checks", "concurrent-checks", "ready-needs-map-members"};
  spec.refuses = &refuses;
  spec.detection_time = &detection_time;
  spec.has_converging_views = true;
  return Detectors::add(std::move(spec));
}

[[maybe_unused]] const bool registered =
    add({.name = "swim",
         .help = "SWIM with memberlist's LAN defaults: members probe each other and gossip about "
                 "the results",
         .params = params({"3", "4", "4", "3", "200ms", "30s", "30s"}),
         .details =
             "In each `membership.interval` (default: 1s), a member pings one other member. After "
             "`membership.timeout` (default: 500ms) it asks others to ping it too. If the interval "
             "ends without an answer, the target is suspected, and it is declared down unless it "
             "refutes the suspicion in time. Members join and leave through Raft, so gossip "
             "carries only their health and is smaller than memberlist's.",
         .interval = 1s,
         .timeout = 500ms}) &&
    add({.name = "swim-wan",
         .help = "SWIM with memberlist's WAN defaults: an interval of 5s and a timeout of 3s",
         .params = params({"3", "6", "4", "4", "500ms", "60s", "60s"}),
         .interval = 5s,
         .timeout = 3s}) &&
    add({.name = "swim-local",
         .help = "SWIM with memberlist's local defaults: an interval of 1s and a timeout of 200ms",
         .params = params({"1", "3", "2", "3", "100ms", "15s", "15s"}),
         .interval = 1s,
         .timeout = 200ms});

}  // namespace

}  // namespace rejoin::membership::swim
