// Runs SWIM on node-1 against scripted members. `suspect N VERSION ACCUSER`, `alive N VERSION` and
// `down N VERSION` deliver a rumor.
#include <doctest/doctest.h>
#include <sstream>

#include "model/tree_map.hpp"
#include "protocols/membership/swim/protocol.hpp"
#include "tests/support/fake_env.hpp"
#include "tests/support/transcript.hpp"

namespace rejoin::membership::swim::transcripts_test {

namespace {

class Transcript {
 public:
  std::string run(const std::string& line) {
    std::istringstream in(line);
    std::string name;
    std::uint32_t number = 0;
    in >> name >> number;
    if (name == "members") {
      start(number);
    } else if (name == "run") {
      run_until(machine_.time + number * 1ms);
    } else if (name == "deaf") {
      deaf_.insert(number);
    } else if (name == "dead") {
      dead_.insert(number);
    } else if (name == "probes") {
      shows_probes_ = number != 0;
    } else if (name == "alive" || name == "suspect" || name == "down") {
      Rumor rumor{.member = id(number),
                  .health = name == "alive"  ? fact::Health::alive
                            : name == "down" ? fact::Health::down
                                             : fact::Health::suspect};
      in >> rumor.version >> rumor.accuser.value;
      deliver(2, SwimGossip{.from = id(2), .rumors = {rumor}});
    } else {
      return "unknown command\n";
    }
    return std::exchange(printed_, {});
  }

 private:
  static MemberId id(std::uint32_t node) { return {NodeId(node), Incarnation(1)}; }
  void print(const std::string& text) {
    printed_ += std::to_string(machine_.time.time_since_epoch() / 1ms) + "ms: " + text + "\n";
  }
  static std::string text_of(NodeId node, fact::Health health, std::uint64_t version) {
    return to_name(node) + " is " + std::string(to_name(health)) + " in version " +
           std::to_string(version);
  }

  void start(std::uint32_t members) {
    for (std::uint32_t n = 1; n <= members; ++n)
      cluster_.members.edit()[NodeId(n)] = {NodeId(n), Incarnation(1), Address(n)};
    protocol_ = make_protocol(
        {env_, cluster_, options_, NodeId(1), Incarnation(1),
         [this](NodeId node, fact::Health health, std::uint64_t version) {
           print(text_of(node, health, version));
         }},
        {.view = {.interval = 1s}, .stream_fallback = false, .gossip_nodes = 0, .stagger = false});
    protocol_->start();
  }

  template <class M>
  void deliver(std::uint32_t from, const M& message) {
    if (!dead_.contains(from))
      CHECK(protocol_->on_message(Address(from), M::kind, encode(message)));
  }

  // The other members answer at once. One that is deaf can be reached only through the others.
  void answer(const test::FakeEnv::Sent& sent) {
    const ByteView body = decode_frame(sent.frame).value_or(Frame{}).body;
    const std::uint32_t to = sent.to.value;
    if (sent.tag.kind == SwimPing::kind) {
      const SwimPing ping = decode<SwimPing>(body).value_or(SwimPing{});
      std::string text = "pings " + to_name(NodeId(to));
      for (const Rumor& each : ping.rumors)
        text += "; " + text_of(each.member.node, each.health, each.version);
      if (shows_probes_) print(text);
      if (!deaf_.contains(to)) deliver(to, SwimAck{.from = id(to), .number = ping.number});
      return;
    }
    const SwimPingRequest request = decode<SwimPingRequest>(body).value_or(SwimPingRequest{});
    if (shows_probes_)
      print("asks " + to_name(NodeId(to)) + " to ping " + to_name(request.target.node));
    deliver(to, SwimAck{.from = id(to),
                        .number = request.number,
                        .is_nack = dead_.contains(request.target.node.value)});
  }

  void run_until(MonotonicTime end) {
    for (;;) {
      const auto [timer, due] = *std::ranges::min_element(
          machine_.timers, {}, [](const auto& each) { return each.second; });
      if (due > end) break;
      machine_.time = std::max(machine_.time, due);
      machine_.timers.erase(timer);
      protocol_->on_timer(TimerId(timer.value & 0xffU));
      for (const auto& sent : std::exchange(machine_.sent, {})) answer(sent);
    }
    machine_.time = end;
  }

  test::FakeEnv machine_{Address(1)};
  SubEnv env_{machine_, Channel::membership, "membership"};
  ClusterState cluster_;
  MembershipOptions options_{.interval = 1s, .timeout = 500ms};
  std::unique_ptr<DetectorProtocol> protocol_;
  TreeSet<std::uint32_t> deaf_;
  TreeSet<std::uint32_t> dead_;
  bool shows_probes_ = false;
  std::string printed_;
};

}  // namespace

TEST_CASE("SWIM follows its transcripts") {
  CHECK(test::check_transcripts<Transcript>("tests/protocols/membership/transcripts") >= 4);
}

}  // namespace rejoin::membership::swim::transcripts_test
