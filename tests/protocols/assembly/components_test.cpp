// Components that are added to a node through NodeConfig.
#include <doctest/doctest.h>

#include "protocols/assembly/node.hpp"
#include "tests/support/fake_env.hpp"

namespace rejoin::test::components_test {
namespace {

constexpr Channel kGossip{9};

struct Rumor {
  static constexpr MessageKind kind{kGossip, 1};
  std::string text;
  REJOIN_FIELDS(text)
};

// Sends a rumor when its timer fires, and stores the rumors that it receives.
class Gossip final : public Component {
 public:
  Gossip(const NodeParts& parts, Channel channel, std::vector<std::string>& log)
      : env_(parts.machine, channel, "gossip"), bus_(parts.bus), channel_(channel), log_(log) {}

  [[nodiscard]] Channel channel() const override { return channel_; }
  void start() override { env_.arm(TimerId(5), env_.now() + 1s); }
  void on_timer(TimerId timer) override {
    env_.send_message(Address(2), Rumor{"timer " + std::to_string(timer.value)},
                      Purpose::membership, 1);
  }
  bool on_message(Address /*from*/, MessageKind /*kind*/, ByteView body) override {
    const std::optional<Rumor> rumor = decode<Rumor>(body);
    if (rumor) env_.replace("rumor", as_bytes(rumor->text), IoToken(7));
    return rumor.has_value();
  }
  void on_io(const IoDone& done) override {
    log_.push_back("stored " + std::to_string(done.token.value));
    bus_.post(local::HintsDurable{});
  }
  void on_local(const LocalEvent& event) override {
    if (std::holds_alternative<local::HintsDurable>(event)) log_.emplace_back("local event");
  }

 private:
  SubEnv env_;
  NodeBus& bus_;
  Channel channel_;
  std::vector<std::string>& log_;
};

struct Rig final : Observer {
  explicit Rig(const std::vector<Channel>& channels) {
    NodeConfig config{.node = NodeId(1), .seeds = {Address(2)}, .options = {}};
    for (const Channel channel : channels) {
      config.components.emplace_back([this, channel](const NodeParts& parts) {
        return std::make_unique<Gossip>(parts, channel, log);
      });
    }
    node = std::make_unique<Node>(env, *this, config);
    node->start();
  }
  void on_fact(const FactSource& /*source*/, const Fact& fact) override {
    if (is_any<fact::MessageRejected>(fact)) log.emplace_back("rejected");
  }

  FakeEnv env{Address(1)};
  std::vector<std::string> log;
  std::unique_ptr<Node> node;
};

}  // namespace

TEST_CASE("an added component has its own timers, messages and files") {
  Rig rig({kGossip});
  CHECK_FALSE(rig.env.halted);
  const TimerId timer(std::uint64_t{9} << kChannelShift | 5U);
  REQUIRE(rig.env.timers.contains(timer));
  rig.node->on_timer(timer);
  const Bytes frame = rig.env.sent.back().frame;
  CHECK(rig.env.take_sent<Rumor>().at(0).second.text == "timer 5");

  rig.node->on_message(Address(2), frame);
  CHECK(rig.env.files.at("gossip.rumor").size() == 7);
  const IoDone done = rig.env.completions.back();
  rig.node->on_io(done);
  CHECK(rig.log == std::vector<std::string>{"stored 7", "local event"});
}

TEST_CASE("a node rejects a message for a channel that no component has") {
  Rig rig({});
  rig.node->on_message(Address(2), encode_message(Rumor{"hello"}));
  rig.node->on_message(Address(2), encode_frame(MessageKind(Channel{60}, 1), {}));
  CHECK(rig.log == std::vector<std::string>{"rejected", "rejected"});
}

TEST_CASE("a node halts at its start if a component has a used or invalid channel") {
  CHECK(Rig({kGossip, kGossip}).env.halted == "two components use channel 9");
  CHECK(Rig({Channel::raft}).env.halted == "two components use channel 2");
  for (const Channel channel : {Channel{0}, Channel::client, Channel{16}}) {
    const Rig rig({channel});
    CHECK(rig.env.halted == "a component uses channel " +
                                std::to_string(static_cast<unsigned>(channel)) +
                                ", but channels are 1 to 15, except for that of clients");
    CHECK(rig.env.timers.empty());
  }
  CHECK_FALSE(Rig({kGossip, Channel{15}}).env.halted);
}

}  // namespace rejoin::test::components_test
