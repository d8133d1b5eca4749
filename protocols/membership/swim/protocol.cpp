#include "protocols/membership/swim/protocol.hpp"

#include <algorithm>
#include <bit>
#include <numeric>
#include <optional>
#include <utility>

#include "model/mutant.hpp"
#include "model/tree_map.hpp"
#include "protocols/audit/timers.hpp"
#include "protocols/node/dispatch.hpp"

namespace rejoin::membership::swim {

REGISTER_MESSAGE(SwimPing, Purpose::membership);
REGISTER_MESSAGE(SwimPingRequest, Purpose::membership);
REGISTER_MESSAGE(SwimAck, Purpose::membership);
REGISTER_MESSAGE(SwimGossip, Purpose::membership);
REGISTER_MESSAGE(SwimPushPull, Purpose::membership);

namespace {

constexpr TimerId kPeriodTimer{kFirstDetectorId};
constexpr TimerId kProbeTimer{kFirstDetectorId + 1};
constexpr TimerId kRelayTimer{kFirstDetectorId + 2};
constexpr TimerId kSuspicionTimer{kFirstDetectorId + 3};
constexpr TimerId kGossipTimer{kFirstDetectorId + 4};
constexpr TimerId kPushPullTimer{kFirstDetectorId + 5};
constexpr TimerId kReconnectTimer{kFirstDetectorId + 6};

// Pings that are open on behalf of others. Further requests are dropped.
constexpr std::size_t kRelaysMax = 1024;

class Swim final : public DetectorProtocol {
 public:
  Swim(DetectorHost host, const Options& options)
      : host_(std::move(host)),
        env_(host_.env),
        self_{.node = host_.self, .incarnation = host_.incarnation},
        options_(options),
        view_(host_, options.view),
        // So that a late answer to an earlier process is not mistaken for one to this process.
        number_(static_cast<std::uint64_t>(env_.now().time_since_epoch() / 1ms) << 8U) {}

  void start() override {
    arm_tick(kPeriodTimer, host_.options.interval);
    arm_tick(kPushPullTimer, push_pull_period());
    arm_tick(kReconnectTimer, options_.reconnect);
    // As memberlist does when it joins: others may consider this member down.
    push_pull();
  }

  bool on_message(Address from, MessageKind kind, ByteView body) override {
    const bool is_valid =
        dispatch<&Swim::on_ping, &Swim::on_ack, &Swim::on_gossip, &Swim::on_ping_request,
                 &Swim::on_push_pull>(*this, from, kind, body);
    follow_view();
    return is_valid;
  }

  void on_timer(TimerId timer) override {
    if (timer == kPeriodTimer) {
      arm_tick(timer, host_.options.interval);
      is_probe_due_ = true;
    } else if (timer == kProbeTimer) {
      on_probe_timer();
    } else if (timer == kRelayTimer) {
      end_relays();
    } else if (timer == kSuspicionTimer) {
      view_.expire();
      has_news_ = true;
    } else if (timer == kGossipTimer) {
      gossip();
    } else if (timer == kPushPullTimer) {
      arm_tick(timer, push_pull_period());
      push_pull();
    } else if (timer == kReconnectTimer) {
      arm_tick(timer, options_.reconnect);
      reconnect();
    }
    follow_view();
  }

  void forget(NodeId node) override { view_.forget(node); }
  void recheck(NodeId node) override {
    if (const Member* const member = host_.cluster.find(node))
      send_view(member->address, ++number_, false);
  }

  void audit_state(const ArmedTimers& timers) const override {
    view_.audit();
    const auto is_due = [&](TimerId timer, Duration within) {
      return within == Duration::zero() || timers.fires_by(timer, env_.now() + within);
    };
    const Duration interval = host_.options.interval;
    host_.expect(
        is_due(kPeriodTimer, interval) && is_due(kReconnectTimer, options_.reconnect) &&
            (options_.push_pull == Duration::zero() || timers.fires_by(kPushPullTimer)),
        "SWIM's periodic tasks keep running",
        AUDIT_VALUES(is_due(kPeriodTimer, interval), is_due(kReconnectTimer, options_.reconnect),
                     timers.fires_by(kPushPullTimer)));
    host_.expect(!probe_ || is_due(kProbeTimer,
                                   interval * (options_.lifeguard ? options_.awareness_max : 1)),
                 "a probe ends within `awareness-max` intervals",
                 AUDIT_VALUES(interval, timers.deadline(kProbeTimer)));
    host_.expect(relays_.empty() || is_due(kRelayTimer, host_.options.timeout),
                 "an indirect probe has a timeout",
                 AUDIT_VALUES(relays_.size(), timers.deadline(kRelayTimer)));
    host_.expect(!view_.has_gossip() || options_.gossip_nodes == 0 ||
                     is_due(kGossipTimer, options_.gossip_interval),
                 "a rumor is gossiped in the next round",
                 AUDIT_VALUES(options_.gossip_interval, timers.deadline(kGossipTimer)));
    const std::optional<MonotonicTime> expiry = view_.next_expiry();
    host_.expect(!expiry || timers.fires_by(kSuspicionTimer, *expiry), "a suspicion ends on time",
                 AUDIT_VALUES(expiry, timers.deadline(kSuspicionTimer)));
  }

 private:
  struct Probe {
    Rumor suspicion{};  // if it fails; a refutation in the meantime outranks it
    std::uint64_t number = 0;
    MonotonicTime deadline{};
    bool is_indirect = false;
    std::int64_t missing_nacks = 0;
  };
  struct Relay {
    Address asker{};
    std::uint64_t number = 0;  // the asker's
    MonotonicTime deadline{};
  };

  // ---- Timers ----

  void arm_tick(TimerId timer, Duration period) {
    if (period == Duration::zero()) return;
    const Duration phase =
        options_.stagger ? uniform(env_.random("swim-phase", timer.value, 0), {0ns, period - 1ns})
                         : 0ns;
    env_.arm(timer, next_tick(env_.now(), period, phase));
  }

  [[nodiscard]] Duration push_pull_period() const {
    return push_pull_interval(options_.push_pull, view_.size());
  }

  // After every event. The gossip timer runs only while there is something to say.
  void follow_view() {
    // A probe that outlasts its period is followed by the next one at once.
    if (!probe_ && std::exchange(is_probe_due_, false)) begin_probe();
    if (std::exchange(has_news_, false)) {
      if (const auto next = view_.next_expiry()) env_.arm(kSuspicionTimer, *next);
    }
    if (view_.has_gossip() && options_.gossip_nodes != 0 && !std::exchange(is_gossiping_, true)) {
      arm_tick(kGossipTimer, options_.gossip_interval);
    }
  }

  // ---- Probes ----

  // SWIM 4.3: each member once in a round, in a new random order for each round. The order is
  // position -> (stride * position + offset) mod n, which needs no list.
  [[nodiscard]] const Member* next_target() {
    const std::uint64_t members = host_.cluster.members.size();
    for (std::uint64_t tried = 0; tried < 2 * members; ++tried) {
      if (position_ >= round_size_ || round_size_ != members) {
        ++round_;
        position_ = 0;
        round_size_ = members;
        offset_ = below(env_.random("swim-order", round_, 0), members);
        std::uint64_t attempt = 0;
        do {
          stride_ = 1 + below(env_.random("swim-order", round_, ++attempt), members);
        } while (std::gcd(stride_, members) != 1);
      }
      const Member& member = member_at(host_.cluster, (stride_ * position_++ + offset_) % members);
      if (member.node != self_.node && view_.health_of(member.node) != fact::Health::down)
        return &member;
    }
    return nullptr;
  }

  void begin_probe() {
    const Member* const target = next_target();
    if (target == nullptr) return;
    const Probe probe{.suspicion = view_.suspicion_of({target->node, target->incarnation}),
                      .number = ++number_,
                      .deadline = env_.now() + host_.options.interval * (awareness_ + 1)};
    SwimPing ping{.to = probe.suspicion.member, .number = probe.number};
    // Lifeguard's buddy system: a suspect hears of it at the first opportunity.
    if (options_.lifeguard && view_.health_of(target->node) == fact::Health::suspect) {
      ping.rumors.push_back(probe.suspicion);
    }
    send(target->address, std::move(ping), probe.number);
    env_.arm(kProbeTimer, env_.now() + host_.options.timeout);
    probe_ = probe;
  }

  void on_probe_timer() {
    if (!probe_) return;
    Probe& probe = *probe_;
    const MemberId target = probe.suspicion.member;
    if (!is_member(host_.cluster, target)) return probe_.reset();
    if (probe.is_indirect) {
      // Lifeguard: if the helpers were silent too, the fault may be this member's own.
      change_awareness(probe.missing_nacks);
      hear(probe.suspicion);
      return probe_.reset();
    }
    probe.is_indirect = true;
    const std::vector<Member> helpers =
        draw_members(host_, "swim-helpers", probe.number, options_.indirect_checks,
                     [&](NodeId node) { return node != target.node && is_alive(node); });
    probe.missing_nacks = std::max<std::int64_t>(std::ssize(helpers), 1);
    for (const Member& helper : helpers) {
      send(helper.address, SwimPingRequest{.target = target, .number = probe.number}, probe.number);
    }
    if (options_.stream_fallback) {
      const SwimPing ping{.from = self_, .to = target, .number = probe.number, .by_stream = true};
      env_.send_message(host_.cluster.find(target.node)->address, Transport::stream, ping,
                        Purpose::membership, probe.number, 1);
    }
    env_.arm(kProbeTimer, probe.deadline);
  }

  void change_awareness(std::int64_t by) {
    if (options_.lifeguard)
      awareness_ = std::clamp<std::int64_t>(awareness_ + by, 0, options_.awareness_max - 1);
  }

  bool on_ping(Address from, const SwimPing& ping) {
    if (!receive(ping)) return false;
    if (ping.to != self_) return true;
    if (ping.by_stream) {
      env_.send_message(from, Transport::stream, SwimAck{.from = self_, .number = ping.number},
                        Purpose::membership, ping.number, 1);
    } else {
      send(from, SwimAck{.number = ping.number}, ping.number);
    }
    return true;
  }

  bool on_ping_request(Address from, const SwimPingRequest& request) {
    if (!receive(request)) return false;
    if (!is_member(host_.cluster, request.target) || relays_.size() == kRelaysMax) return true;
    const MonotonicTime deadline = env_.now() + host_.options.timeout;
    if (relays_.empty()) env_.arm(kRelayTimer, deadline);
    relays_[++number_] = {.asker = from, .number = request.number, .deadline = deadline};
    send(host_.cluster.find(request.target.node)->address,
         SwimPing{.to = request.target, .number = number_}, number_);
    return true;
  }

  bool on_ack(Address /*from*/, const SwimAck& ack) {
    if (!receive(ack)) return false;
    if (const auto relay = relays_.find(ack.number); relay != relays_.end()) {
      send(relay->second.asker, SwimAck{.number = relay->second.number}, relay->second.number);
      relays_.erase(relay);
    } else if (probe_ && probe_->number == ack.number) {
      if (ack.is_nack) {
        probe_->missing_nacks = std::max<std::int64_t>(probe_->missing_nacks - 1, 0);
      } else {
        change_awareness(-1);
        probe_.reset();
        env_.disarm(kProbeTimer);
      }
    }
    return true;
  }

  // Their deadlines ascend with their numbers.
  void end_relays() {
    for (; !relays_.empty(); relays_.erase(relays_.begin())) {
      const Relay& relay = relays_.begin()->second;
      if (env_.now() < relay.deadline) return env_.arm(kRelayTimer, relay.deadline);
      if (options_.lifeguard)
        send(relay.asker, SwimAck{.number = relay.number, .is_nack = true}, relay.number);
    }
  }

  // ---- Dissemination ----

  [[nodiscard]] bool is_alive(NodeId node) const {
    return view_.health_of(node) == fact::Health::alive;
  }

  template <class M>
  void send(Address to, M message, std::uint64_t identity) {
    message.from = self_;
    for (const Rumor& rumor : view_.take_gossip()) message.rumors.push_back(rumor);
    env_.send_message(to, message, Purpose::membership, identity);
  }

  // False if the message is malformed.
  template <class M>
  [[nodiscard]] bool receive(const M& message) {
    return receive(message.from, message.rumors);
  }
  [[nodiscard]] bool receive(MemberId from, const std::vector<Rumor>& rumors) {
    for (const Rumor& rumor : rumors) {
      if (rumor.health > fact::Health::down || rumor.version == UINT64_MAX) return false;
    }
    // A node that was removed while it was cut off considers everyone else down.
    if (rumors.empty() || host_.cluster.is_over(from.node, from.incarnation)) return true;
    for (const Rumor& rumor : rumors) hear(rumor);
    return true;
  }

  void hear(const Rumor& rumor) {
    const View::Belief before =
        host_.is_audited ? view_.belief_about(rumor.member.node) : View::Belief{};
    if (view_.apply(rumor)) change_awareness(1);
    if (host_.is_audited) view_.audit_rumor(rumor, before);
    has_news_ = has_news_ || rumor.health == fact::Health::suspect;
  }

  void gossip() {
    is_gossiping_ = false;
    const auto listens = [this](NodeId node) {
      return view_.down_for(node) <= options_.gossip_to_dead;
    };
    for (const Member& member :
         draw_members(host_, "swim-gossip", ++number_, options_.gossip_nodes, listens)) {
      if (view_.has_gossip()) send(member.address, SwimGossip{}, number_);
    }
  }

  bool on_gossip(Address /*from*/, const SwimGossip& gossip) { return receive(gossip); }

  void push_pull() {
    if (options_.push_pull == Duration::zero()) return;
    const auto is_peer = [this](NodeId node) { return is_alive(node); };
    for (const Member& peer : draw_members(host_, "swim-push-pull", ++number_, 1, is_peer)) {
      send_view(peer.address, number_, false);
    }
  }

  // As in Serf, the probability is down / alive, so that the cluster tries each one about once.
  void reconnect() {
    const std::vector<NodeId> down = view_.down();
    if (down.empty() || MUTANT("swim-no-reconnect")) return;
    const std::uint64_t alive =
        std::max<std::uint64_t>(host_.cluster.members.size() - down.size(), 1);
    if (below(env_.random("swim-reconnect", ++number_, 0), alive) >= down.size()) return;
    recheck(down[static_cast<std::size_t>(
        below(env_.random("swim-reconnect", number_, 1), down.size()))]);
  }

  void send_view(Address to, std::uint64_t number, bool is_reply) {
    const SwimPushPull message{
        .from = self_, .number = number, .is_reply = is_reply, .rumors = view_.all()};
    env_.send_message(to, Transport::stream, message, Purpose::membership, number,
                      is_reply ? 1 : 0);
  }

  // A view may be from the other side of a partition. So its verdicts count only as suspicions,
  // which the members can refute.
  bool on_push_pull(Address from, SwimPushPull message) {
    for (Rumor& rumor : message.rumors) {
      if (rumor.health == fact::Health::down) rumor.health = fact::Health::suspect;
      rumor.accuser = self_.node;
    }
    const std::size_t down = view_.down().size();
    if (!receive(message)) return false;
    host_.expect(view_.down().size() <= down, "the view of another member convicts nobody",
                 AUDIT_VALUES(from, down, view_.down().size()));
    if (!message.is_reply) send_view(from, message.number, true);
    return true;
  }

  const DetectorHost host_;
  SubEnv& env_;
  const MemberId self_;
  const Options options_;
  View view_;
  std::uint64_t number_;        // of the last probe, relay, or round of gossip
  std::int64_t awareness_ = 0;  // Lifeguard's local health multiplier; 0 is healthy
  std::optional<Probe> probe_;
  TreeMap<std::uint64_t, Relay> relays_;  // by the number of this member's ping
  bool is_probe_due_ = false;
  bool is_gossiping_ = false;
  bool has_news_ = false;  // a suspicion may have begun, or become shorter

  std::uint64_t round_ = 0;
  std::uint64_t round_size_ = 0;
  std::uint64_t position_ = 0;
  std::uint64_t stride_ = 1;
  std::uint64_t offset_ = 0;
};

}  // namespace

Duration push_pull_interval(Duration base, std::uint64_t members) {
  constexpr std::uint64_t kUnscaled = 32;
  return members <= kUnscaled ? base : base * (static_cast<int>(std::bit_width(members - 1)) - 4);
}

std::unique_ptr<DetectorProtocol> make_protocol(DetectorHost host, const Options& options) {
  return std::make_unique<Swim>(std::move(host), options);
}

}  // namespace rejoin::membership::swim
