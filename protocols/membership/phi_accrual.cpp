// The phi accrual failure detector (Hayashibara, Défago, Yared and Katayama 2004). Each member
// learns how far apart the heartbeats of every other one arrive. It declares a member down when
// phi = -log10 P(the next heartbeat is even later) exceeds a threshold.

#include <algorithm>
#include <string>
#include <utility>

#include "model/math.hpp"
#include "model/mutant.hpp"
#include "model/tree_map.hpp"
#include "protocols/membership/peers.hpp"
#include "protocols/node/dispatch.hpp"

namespace rejoin::membership::phi_accrual {

struct Beat {
  MemberId member{};
  std::uint64_t version = 0;  // the member raises it in every interval
  REJOIN_FIELDS(member, version)
};

struct PhiHeartbeats {
  static constexpr MessageKind kind{Channel::membership, kFirstDetectorId + 8};
  std::uint64_t round = 0;
  bool is_reply = false;
  std::vector<Beat> beats{};  // the sender's own first
  REJOIN_FIELDS(round, is_reply, beats)
};

REGISTER_MESSAGE(PhiHeartbeats, Purpose::membership);

namespace {

constexpr TimerId kBeatTimer{kFirstDetectorId};
constexpr double kQ32 = 4294967296.0;
// As in Cassandra, a member that was itself stalled for this long convicts nobody for as long.
constexpr Duration kLocalPause = 5s;

// The latest times between two heartbeats, in nanoseconds. It uses only IEEE basic operations.
class Window {
 public:
  void add(Duration gap, std::size_t size) {
    const auto sample = static_cast<double>(gap.count());
    if (samples_.size() < size) samples_.push_back(0);
    double& slot = samples_[added_++ % size];
    sum_ += sample - slot;
    squares_ += sample * sample - slot * slot;
    slot = sample;
  }
  [[nodiscard]] double mean() const { return sum_ / static_cast<double>(samples_.size()); }
  [[nodiscard]] double variance() const {
    return squares_ / static_cast<double>(samples_.size()) - mean() * mean();
  }

 private:
  std::vector<double> samples_;
  std::size_t added_ = 0;
  double sum_ = 0;
  double squares_ = 0;
};

class PhiAccrual final : public DetectorProtocol {
 public:
  PhiAccrual(DetectorHost host, const Params& params)
      : host_(std::move(host)),
        by_gossip_(params.get<std::string>("heartbeats") == "gossip"),
        is_normal_(params.get<std::string>("distribution") == "normal"),
        window_size_(static_cast<std::size_t>(params.get<std::int64_t>("window"))),
        min_deviation_(static_cast<double>(params.get<Duration>("min_deviation").count())),
        pause_(params.get<Duration>("acceptable_pause")),
        last_tick_(host_.env.now()) {
    std::uint64_t tail = UINT64_MAX;  // 10^-threshold, in units of 2^-64
    for (std::int64_t i = 0; i < params.get<std::int64_t>("threshold"); ++i) tail /= 10;
    quantile_ = is_normal_ ? -static_cast<double>(normal_q32(tail)) / kQ32
                           : static_cast<double>(negative_log_q32(tail)) / kQ32;
  }

  void start() override { arm(); }
  void forget(NodeId node) override { peers_.erase(node); }
  bool on_message(Address from, MessageKind kind, ByteView body) override {
    return dispatch<&PhiAccrual::on_heartbeats>(*this, from, kind, body);
  }

  void on_timer(TimerId /*timer*/) override {
    const MonotonicTime now = host_.env.now();
    const bool was_stalled = now - last_tick_ > host_.options.interval + kLocalPause;
    notice_stall();
    last_tick_ = now;
    arm();
    ++version_;
    std::vector<const Member*> down;
    for (const auto& [node, member] : host_.cluster.members) {
      if (node == host_.self) continue;
      Peer& peer = peer_of(member);
      if (!peer.is_down && now >= excused_until_ && is_overdue(peer)) {
        host_.expect(!was_stalled, "a member that was stalled itself convicts nobody",
                     AUDIT_VALUES(now, excused_until_));
        peer.is_down = true;
        host_.report(node, fact::Health::down, peer.beat.version);
      }
      if (peer.is_down) down.push_back(&member);
      if (!by_gossip_) send(member.address, version_, false);
    }
    if (by_gossip_) gossip(down);
  }

 private:
  struct Peer {
    Beat beat{};
    MonotonicTime heard{};
    Window gaps{};
    bool is_down = false;
  };

  void notice_stall() {
    const MonotonicTime now = host_.env.now();
    const Duration interval = host_.options.interval;
    if (now - last_tick_ > interval + kLocalPause) excused_until_ = now + kLocalPause;
    if (now - last_tick_ > 2 * interval) backlog_until_ = now + interval;
  }

  void arm() {
    const Duration interval = host_.options.interval;
    const Duration phase = uniform(host_.env.random("phi-phase", 0, 0), {0ns, interval - 1ns});
    host_.env.arm(kBeatTimer, next_tick(host_.env.now(), interval, phase));
  }

  // The first samples are those that Akka (normal) and Cassandra (exponential) begin with.
  Peer& peer_of(const Member& member) {
    const auto [at, is_new] = peers_.try_emplace(member.node);
    Peer& peer = at->second;
    if (!is_new) return peer;
    peer.beat.member = {.node = member.node, .incarnation = member.incarnation};
    peer.heard = host_.env.now();
    const Duration interval = host_.options.interval;
    peer.gaps.add(is_normal_ ? interval * 3 / 4 : interval * 2, window_size_);
    if (is_normal_) peer.gaps.add(interval * 5 / 4, window_size_);
    return peer;
  }

  // phi grows with the silence, so it passes the threshold at a quantile of the distribution.
  [[nodiscard]] bool is_overdue(const Peer& peer) const {
    const auto silence = static_cast<double>((host_.env.now() - peer.heard - pause_).count());
    if (!is_normal_) return silence > peer.gaps.mean() * quantile_;
    const double deviations = (silence - peer.gaps.mean()) / quantile_;
    return deviations > min_deviation_ && deviations * deviations > peer.gaps.variance();
  }

  // As in Cassandra: one live member, and one that is down with probability down / (live + 1).
  void gossip(const std::vector<const Member*>& down) {
    const auto is_live = [this](NodeId node) { return !peers_.at(node).is_down; };
    for (const Member& peer : draw_members(host_, "phi-gossip", version_, 1, is_live)) {
      send(peer.address, version_, false);
    }
    const std::uint64_t others = host_.cluster.members.size() - down.size();
    if (down.empty() || below(host_.env.random("phi-down", version_, 0), others) >= down.size())
      return;
    const std::uint64_t chosen = below(host_.env.random("phi-down", version_, 1), down.size());
    send(down[static_cast<std::size_t>(chosen)]->address, version_, false);
  }

  void send(Address to, std::uint64_t round, bool is_reply) {
    PhiHeartbeats message{.round = round, .is_reply = is_reply};
    message.beats.push_back({.member = {host_.self, host_.incarnation}, .version = version_});
    if (by_gossip_ || is_reply) {
      for (const auto& [node, peer] : peers_) message.beats.push_back(peer.beat);
    }
    host_.env.send_message(to, message, Purpose::membership, round, is_reply ? 1 : 0);
  }

  bool on_heartbeats(Address from, const PhiHeartbeats& message) {
    if (message.beats.empty()) return false;
    notice_stall();
    bool is_behind = false;
    for (const Beat& beat : message.beats) {
      if (!is_member(host_.cluster, beat.member)) continue;
      if (beat.member.node == host_.self) {
        // A process counts from 0, and learns from others how far the one before it had counted.
        version_ = std::max(version_, beat.version);
        continue;
      }
      Peer& peer = peer_of(*host_.cluster.find(beat.member.node));
      const bool is_of_sender = &beat == &message.beats.front();
      is_behind = is_behind || (is_of_sender && beat.version <= peer.beat.version);
      const bool is_echo = MUTANT("phi-echo-is-heartbeat") && beat.version == peer.beat.version;
      if ((beat.version > peer.beat.version || is_echo) && (by_gossip_ || is_of_sender)) {
        on_beat(peer, beat.version);
      }
    }
    if (!message.is_reply && (by_gossip_ || is_behind)) send(from, message.round, true);
    return true;
  }

  void on_beat(Peer& peer, std::uint64_t version) {
    const Duration gap = host_.env.now() - std::exchange(peer.heard, host_.env.now());
    // An outage says nothing about the usual gaps. Cassandra leaves out all above two intervals.
    const bool is_usual = is_normal_ ? !peer.is_down : gap <= 2 * host_.options.interval;
    if (is_usual && peer.beat.version != 0 && host_.env.now() >= backlog_until_) {
      host_.expect(!peer.is_down || gap <= 2 * host_.options.interval,
                   "an outage is no sample of the usual gaps",
                   AUDIT_VALUES(gap, host_.options.interval));
      peer.gaps.add(gap, window_size_);
    }
    peer.beat.version = version;
    if (std::exchange(peer.is_down, false)) {
      host_.report(peer.beat.member.node, fact::Health::alive, version);
    }
  }

  const DetectorHost host_;
  const bool by_gossip_;
  const bool is_normal_;
  const std::size_t window_size_;
  const double min_deviation_;
  const Duration pause_;
  double quantile_ = 0;  // of the standard distribution, at the threshold
  std::uint64_t version_ = 0;
  MonotonicTime last_tick_;
  MonotonicTime excused_until_{};
  MonotonicTime backlog_until_{};  // heartbeats that waited for this process arrive all at once
  TreeMap<NodeId, Peer> peers_;
};

std::string refuses(const MembershipOptions& /*options*/, const Params& params) {
  const std::int64_t threshold = params.get<std::int64_t>("threshold");
  if (threshold < 1 || threshold > 16) return "threshold must be from 1 to 16";
  const std::int64_t window = params.get<std::int64_t>("window");
  if (window < 2 || window > 100'000) return "window must be from 2 to 100000";
  if (params.get<std::string>("distribution") != "normal" &&
      params.get<Duration>("min_deviation") != 100ms) {
    return "min-deviation needs `distribution: normal`";
  }
  return {};
}

// The mean gap is at most two intervals, and phi reaches the threshold after threshold * ln 10 of
// them. A normal distribution has no such limit on its gaps.
Duration detection_time(const MembershipOptions& options, const Params& params,
                        std::uint32_t nodes) {
  if (params.get<std::string>("distribution") == "normal") return kNoCap;
  return (5 * params.get<std::int64_t>("threshold") + nodes) * options.interval +
         params.get<Duration>("acceptable_pause");
}

[[maybe_unused]] const bool registered = Detectors::add(
    {.name = "phi-accrual",
     .help = "each member learns how far apart the heartbeats of the others arrive, and declares "
             "one down when its silence becomes too unlikely",
     .params =
         {param_spec("threshold", ParamType::integer, "8",
                     "a member is down when a silence this long has a probability below "
                     "10^-threshold"),
          param_spec("heartbeats", ParamType::choice, "gossip",
                     "exchange all heartbeats with one random member, or send one's own to all",
                     {"gossip", "direct"}),
          param_spec("distribution", ParamType::choice, "exponential",
                     "assumed distribution of the gaps: Cassandra's, or the paper's and Akka's",
                     {"exponential", "normal"}),
          param_spec("window", ParamType::integer, "1000", "gaps that are remembered"),
          param_spec("min_deviation", ParamType::duration, "100ms",
                     "lower limit of the standard deviation of a normal distribution"),
          param_spec("acceptable_pause", ParamType::duration, "0s", "silence that does not count")},
     .run = [](DetectorHost host, const Params& params) -> std::unique_ptr<DetectorProtocol> {
       return std::make_unique<PhiAccrual>(std::move(host), params);
     },
     .details = "Members send a heartbeat and evaluate phi in each `membership.interval` (default: "
                "1s). The defaults are Cassandra's, with which a member is down after about 18 "
                "mean gaps. Memory and traffic grow with the square of the cluster's size.",
     .interval = 1s,
     .unused = {"timeout", "failures", "every-member-checks", "concurrent-checks",
                "ready-needs-map-members"},
     .refuses = &refuses,
     .pair_bytes = 512,
     .has_converging_views = true,
     .detection_time = &detection_time});

}  // namespace

}  // namespace rejoin::membership::phi_accrual
