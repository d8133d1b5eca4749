// One message of each kind, each of its bits flipped in turn: a node rejects it, says so, and does
// nothing else.
#include <doctest/doctest.h>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "protocols/assembly/node.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/oracles/metamorphic/relations.hpp"
#include "tests/support/hand_world.hpp"
#include "tests/support/seed_schedule.hpp"

namespace rejoin::sim::bit_flip_test {
namespace {

// Keeps the first frame of each kind that goes over the wire, and where it went.
class FirstFrames final : public TraceSink {
 public:
  struct Sent {
    Address from;
    Address to;
    Bytes frame;
  };
  TreeMap<MessageKind, Sent> frames;

  void on_event(const TraceEvent&) override {}
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_send(MonotonicTime, std::uint64_t, Address from, Address to, ByteView frame,
               const Tag& tag) override {
    const Sent sent{.from = from, .to = to, .frame = Bytes(frame.begin(), frame.end())};
    // An envelope has the tag of its content.
    const std::optional<Frame> outer = decode_frame(frame);
    frames.try_emplace(outer ? outer->kind : tag.kind, sent);
  }
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}
};

// Schedules that between them use every message there is.
TreeMap<MessageKind, FirstFrames::Sent> one_of_each_kind() {
  FirstFrames sink;
  Schedule schedule = test::seed_schedule("rejoin-sync");
  schedule.client.cached_map = true;
  action::Operate quorum = test::operate(OperationKind::read, {"key-1"});
  quorum.level = Consistency::all;
  action::Operate configure;
  configure.kind = OperationKind::configure;
  configure.settings = {{"mode", "fast"}};
  schedule.timeline.push_back(test::step("R", trigger::Next{}, quorum));
  schedule.timeline.push_back(test::step("S", trigger::Next{}, configure));
  // A wiped disk is brought up by a snapshot.
  action::Inject wiped = test::inject("restart", NodeId(2));
  wiped.params.set("wipe", std::string("true"));
  schedule.timeline.push_back(test::step("C", trigger::Next{}, test::inject("crash", NodeId(2))));
  schedule.timeline.push_back(test::step("W", trigger::Next{}, wiped));
  // A client that waits for a node which has moved asks another where it is.
  action::Operate via_moved = test::operate(OperationKind::write, {"key-1"});
  via_moved.via = NodeId(1);
  schedule.timeline.push_back(
      test::step("M", trigger::After{20s}, test::inject("move", NodeId(1))));
  schedule.timeline.push_back(test::step("V", trigger::After{20s}, via_moved));
  (void)run(schedule, {.expectations = false, .trace = &sink});
  // Replicas that miss writes, and compare what they hold.
  for (const char* const name : {"merkle", "digest-list", "range", "rateless-iblt", "delta-log"}) {
    Schedule comparing = test::seed_schedule(name);
    comparing.node.store.versions = VersionScheme::timestamp;
    comparing.node.sync.mechanisms.front().params.set("period", Duration(1s));
    comparing.network.loss = Share{300'000};
    (void)run(comparing, {.expectations = false, .trace = &sink});
  }
  // Owners that miss writes: hints, stand-ins, and reads that mend.
  Schedule hinting = test::seed_schedule("hinted-handoff");
  hinting.node.store.versions = VersionScheme::timestamp;
  hinting.node.sync.mechanisms.push_back(
      {"read-repair", default_params(Mechanisms::find("read-repair")->params)});
  hinting.node.coordinator.sloppy = true;
  hinting.cluster.nodes = 4;
  hinting.network.loss = Share{200'000};
  hinting.timeline.push_back(
      test::step("Q", trigger::After{1s}, test::operate(OperationKind::read, test::keys(1, 100))));
  action::Operate majority = test::operate(OperationKind::read, test::keys(1, 100));
  majority.level = Consistency::quorum;
  hinting.timeline.push_back(test::step("N", trigger::Next{}, majority));
  (void)run(hinting, {.expectations = false, .trace = &sink});
  // And tombstones that all owners have to know of.
  Schedule deleting = test::seed_schedule("rejoin-sync");
  deleting.node.store.versions = VersionScheme::timestamp;
  deleting.node.store.tombstones = TombstoneRule::all_ack;
  deleting.node.store.tombstone_ack_delay = 1s;
  deleting.timeline.push_back(test::step("D", trigger::After{1s},
                                         test::operate(OperationKind::remove, {"key-1", "key-2"})));
  deleting.timeline.push_back(test::step("L", trigger::After{20s}, action::Wait{}));
  (void)run(deleting, {.expectations = false, .trace = &sink});
  // Detectors with messages of their own, and staged moves.
  for (const char* const name : {"swim", "phi-accrual"}) {
    Schedule gossiping = test::seed_schedule("rejoin-sync");
    gossiping.cluster.nodes = 5;
    gossiping.node.membership.detector = name;
    gossiping.node.membership.interval = 500ms;
    gossiping.node.membership.timeout = 200ms;
    gossiping.node.partitioning.rebalance = Rebalance::staged;
    (void)run(gossiping, {.expectations = false, .trace = &sink});
  }
  // An operator's steps, and clusters that have to be kept apart.
  for (const char* const fault : {"leave", "force-new-cluster"}) {
    Schedule operating = test::seed_schedule("rejoin-sync");
    operating.cluster.nodes = 4;
    operating.node.membership.found_after = 5s;
    operating.timeline = {test::step("W", trigger::After{2s}, wiped),
                          test::step("O", trigger::After{10s}, test::inject(fault, NodeId(3))),
                          test::step("J", trigger::After{10s}, wiped),
                          test::step("L", trigger::After{20s}, action::Wait{})};
    std::get<action::Inject>(operating.timeline.front().action)
        .params.set("target", Selectors{select(NodeId(1))});
    (void)run(operating, {.expectations = false, .trace = &sink});
  }
  Schedule led = test::seed_schedule("none");
  led.node.replication.name = "primary";
  (void)run(led, {.expectations = false, .trace = &sink});
  // A Raft group for each partition, whose replicas move.
  Schedule groups = test::seed_schedule("none");
  groups.cluster.nodes = 4;
  groups.node.replication.name = "raft";
  (void)run(groups, {.expectations = false, .trace = &sink});
  // Throttles, reads at followers, full queues and downgrades.
  for (const std::string settings :
       {"sync: rejoin-sync\nfetch: { throttle: 1kB }",
        "replicate: primary\nfetch: { throttle: 1kB }",
        "replicate: { raft: { follower-reads: true } }", "host: { service: 10ms, queue: 1 }"}) {
    (void)run(metamorphic::schedule_from(settings + R"(
cluster: { partitions: 4, clients: 8 }
timeline:
  - { at: 2s, workload: { keys: key-1..key-50, operations: 200, clients: 8 } }
  - { restart: { target: node-3, wipe: data } }
  - { after: 5s, upgrade: { version: 2, every: 2s } }
  - { after: 10s, upgrade: { target: node-1, version: 1 } }
)"),
              {.expectations = false, .trace = &sink});
  }
  // A follower that has stopped during a move.
  const auto scenario =
      load_scenario(REJOIN_SOURCE_DIR "/scenarios/regressions/found/stopped-voter.yaml",
                    linked_vocabulary())
          .value();
  (void)run(scenario.materialise(scenario.seed()).value(), {.expectations = false, .trace = &sink});
  // And those of systems of others.
  Schedule own = test::seed_schedule("none");
  own.cluster.system = {.name = "primary-backup",
                        .params = default_params(Systems::find("primary-backup")->params)};
  (void)run(own, {.expectations = false, .trace = &sink});
  return sink.frames;
}

// A founding member on the hand-stepped Env, settled, with its facts and sends watched.
struct Victim {
  test::HandWorld world;
  std::uint64_t rejected = 0;
  std::uint64_t other_facts = 0;

  Victim() {
    const NodeConfig config{.node = NodeId(1), .seeds = {Address(2), Address(3)}, .options = {}};
    const std::vector<Founder> founders = {
        {NodeId(1), Address(1)}, {NodeId(2), Address(2)}, {NodeId(3), Address(3)}};
    world.add_host(Address(1), [config](Env& env, Observer& observer) {
      return std::make_unique<Node>(env, observer, config);
    });
    for (DiskFile& file : Founding(ClusterId(1), founders, {}).files_of(NodeId(1))) {
      world.put_file(Address(1), file.name, std::move(file.content));
    }
    world.start(Address(1));
    const MonotonicTime settled = world.now() + 50ms;
    world.run_until([&] { return world.now() >= settled; }, 50ms);
    world.watch = [this](const FactSource&, const Fact& fact) {
      if (std::holds_alternative<fact::MessageRejected>(fact)) {
        ++rejected;
      } else {
        ++other_facts;
      }
    };
  }
};

}  // namespace

TEST_CASE("any kind of message with one bit flipped is rejected and counted, and changes nothing") {
  const auto frames = one_of_each_kind();
  std::string missing;
  for (const MessageSpec& spec : message_specs()) {
    // These need a program. The search of scenarios/strategies/bloom corrupts them.
    if (algo::count(Mechanisms::find("handler")->messages, spec.kind) != 0) continue;
    if (!frames.contains(spec.kind)) missing += std::string(spec.name) + " ";
  }
  CHECK(missing == "");

  std::size_t flips = 0;
  for (const auto& [kind, sent] : frames) {
    INFO(describe_frame(sent.frame));
    REQUIRE(decode_frame(sent.frame).has_value());
    Victim victim;
    Process& node = *victim.world.process(Address(1));
    std::uint64_t expected = 0;
    for (std::size_t bit = 0; bit < sent.frame.size() * 8; ++bit) {
      Bytes flipped = sent.frame;
      flipped[bit / 8] = static_cast<std::uint8_t>(flipped[bit / 8] ^ (1U << (bit % 8)));
      CHECK_FALSE(decode_frame(flipped).has_value());
      node.on_message(sent.from, flipped);
      ++expected;
    }
    CHECK(victim.rejected == expected);
    CHECK(victim.other_facts == 0);
    flips += expected;
  }
  CHECK(flips > 5'000);
}

}  // namespace rejoin::sim::bit_flip_test
