// Work that is queued or in progress when an effect ends.
#include <doctest/doctest.h>

#include <utility>
#include <vector>

#include "sim/kernel/disk.hpp"
#include "tests/sim/kernel/wire.hpp"

namespace rejoin::sim::retiming_test {
namespace {

using namespace testing;
using Times = std::vector<Duration>;

// Messages have 100 bytes, so that one takes 1 s, 100 ms and 1 ms at these rates.
constexpr std::uint64_t kCrawling = 100;
constexpr std::uint64_t kNarrow = 1'000;
constexpr std::uint64_t kNormal = 100'000;

NetworkOptions network_of(std::uint64_t link_bytes_per_s) {
  NetworkOptions options = constant_network(10ms);
  options.link_bandwidth_bytes_per_s = link_bytes_per_s;
  options.stream.handshake = false;
  return options;
}

EffectId narrow(Network& network, std::uint64_t bytes_per_s) {
  return network.impair(LinkSet::all(), {.bandwidth_bytes_per_s = bytes_per_s}, 1);
}

EffectId delay(Network& network, Duration extra) {
  return network.impair(LinkSet::all(), {.extra = constant_latency(extra)}, 2);
}

void send_three(Wire& wire, Transport transport) {
  for (std::uint64_t n = 1; n <= 3; ++n) wire.send(kA, kB, tag_of(n), transport);
}

void end_at(Wire& wire, Duration when, EffectId effect) {
  wire.run_until(at_time(when));
  REQUIRE(wire.network.end(effect));
}

Times arrivals(Wire& wire) {
  wire.run();
  Times out;
  for (const Arrived& each : wire.arrived) out.push_back(each.at.time_since_epoch());
  return out;
}

// ---- Links -----------------------------------------------------------------------------------

TEST_CASE("the queue of a narrow link drains in order at the normal rate when the fault ends") {
  for (const Transport transport : {Transport::datagram, Transport::stream}) {
    Wire wire(network_of(kNormal));
    const EffectId fault = narrow(wire.network, kCrawling);
    send_three(wire, transport);
    end_at(wire, 1250ms, fault);  // a quarter of the second message has passed
    wire.send(kA, kB, tag_of(4), transport);
    CHECK(arrivals(wire) == Times{1010ms, 1260750us, 1261750us, 1262750us});
    CHECK(wire.identities() == std::vector<std::uint64_t>{1, 2, 3, 4});
  }
}

TEST_CASE("the queue of a link without a limit of its own drains at the rate of the port") {
  NetworkOptions options = network_of(0);
  options.bandwidth_bytes_per_s = kNormal;
  Wire wire(options);
  wire.direct = true;
  const EffectId fault = narrow(wire.network, kCrawling);
  send_three(wire, Transport::stream);
  end_at(wire, 501ms, fault);
  wire.stream(4);
  CHECK(arrivals(wire) == Times{511500us, 512500us, 513500us, 513500us + 1ns});
}

TEST_CASE("ending one of two narrowings leaves the rate of the other") {
  Wire wire(network_of(kNormal));
  const EffectId crawling = narrow(wire.network, kCrawling);
  const EffectId narrowed = narrow(wire.network, kNarrow);
  send_three(wire, Transport::stream);
  SUBCASE("the tighter one ends first") {
    end_at(wire, 500ms, crawling);
    end_at(wire, 600ms, narrowed);
    CHECK(arrivals(wire) == Times{560ms, 610500us, 611500us});
  }
  SUBCASE("only the looser one ends") {
    end_at(wire, 500ms, narrowed);
    CHECK(arrivals(wire) == Times{1010ms, 2010ms, 3010ms});
  }
  CHECK(wire.effect_counts.of(crawling) == 3);
  CHECK(wire.effect_counts.of(narrowed) == 3);
}

TEST_CASE("a drained queue waits for the links of the topology, and frees its later turns there") {
  const TopologyOptions topology{
      .sites = {{.name = "a", .hosts = {kA}}, {.name = "b", .hosts = {kB}}},
      .links = {{.name = "a--b",
                 .a = "a",
                 .b = "b",
                 .latency = constant_latency(5ms),
                 .bandwidth_bytes_per_s = kNarrow}}};
  Wire wire(network_of(0), 1, topology);
  const EffectId fault = narrow(wire.network, kCrawling);
  send_three(wire, Transport::datagram);
  end_at(wire, 500ms, fault);
  wire.run_until(at_time(2s));
  wire.send(kA, kB, tag_of(4));
  CHECK(arrivals(wire) == Times{615ms, 715ms, 815ms, 2115ms});
}

TEST_CASE("a duplicate leaves the queue with its original") {
  Wire wire(network_of(0));
  (void)wire.network.impair(LinkSet::all(), {.duplicate = Share{1'000'000}}, 3);
  const EffectId fault = narrow(wire.network, kCrawling);
  wire.send(kA, kB, tag_of(1));
  end_at(wire, 500ms, fault);
  CHECK(arrivals(wire) == Times{510ms, 510ms});
}

TEST_CASE("extra latency outlasts its fault only for messages that have left their sender") {
  Wire wire(network_of(kNarrow));
  const EffectId fault = delay(wire.network, 5s);
  SUBCASE("datagrams overtake them") {
    send_three(wire, Transport::datagram);
    end_at(wire, 150ms, fault);
    CHECK(arrivals(wire) == Times{210ms, 310ms, 5110ms});
  }
  SUBCASE("the message of a stream arrives with its next retransmission") {
    send_three(wire, Transport::stream);
    end_at(wire, 150ms, fault);
    CHECK(arrivals(wire) == Times{310ms, 310ms + 1ns, 310ms + 2ns});
  }
  SUBCASE("a new connection does not wait for those of a broken one") {
    wire.stream(1);
    wire.run_until(at_time(150ms));
    CHECK(wire.network.reset_connections(LinkSet::all()) == 1);
    end_at(wire, 200ms, fault);
    wire.stream(2);
    CHECK(arrivals(wire) == Times{310ms});
  }
}

TEST_CASE("the queue that a power failure has dropped holds nothing back after the fault") {
  Wire wire(network_of(kNormal));
  const EffectId fault = narrow(wire.network, kCrawling);
  wire.network.add_host(kB);
  send_three(wire, Transport::stream);
  wire.network.power_failed(kA);
  end_at(wire, 500ms, fault);
  wire.stream(4);
  CHECK(arrivals(wire) == Times{511ms});
}

TEST_CASE("the further round trips of a scaled message continue at the normal round-trip time") {
  KernelOptions options{.network = network_of(0), .has_sized_values = true};
  options.weigh = [](ByteView frame, const Tag&) {
    return MessageWeight{.bytes = frame.size(), .extra_round_trips_percent = 10'000};
  };
  Machines machines(options, 2);
  Duration arrived{};
  machines.script(1).start = [](Env& env) { send_text(env, kB, "x", 1, Transport::stream); };
  machines.script(2).message = [&](Env& env, Address, ByteView) {
    arrived = env.now().time_since_epoch();
  };
  const EffectId fault = delay(machines.kernel.network(), 990ms);
  // One second on the way, and half of 100 round trips of two seconds.
  machines.at(at_time(101s), [&] { CHECK(machines.kernel.end(fault)); });
  machines.start_all();
  machines.run();
  CHECK(arrived == 101s + 50 * 20ms);
}

// ---- Hosts and disks -------------------------------------------------------------------------

// One node. Its disk transfers 100 bytes in 1 ms, and a sync then takes 2 ms.
struct Node {
  Node() {
    machines.script(1).io = [this](Env&, const IoDone&) { note(); };
    machines.script(1).timer = [this](Env&, TimerId) { note(); };
    machines.start_all();
    machines.run();
  }
  Env& env() { return static_cast<ScriptProcess*>(machines.kernel.process(kA))->env(); }
  void note() { handled.push_back(machines.kernel.now().time_since_epoch()); }
  void write(std::string_view file) {
    env().append(file, Bytes(100));
    env().sync(file, kSynced);
  }
  EffectId slow_disk(const DiskTrouble& trouble) {
    return machines.kernel.trouble_disk(kA, trouble, 1);
  }
  EffectId slow_cpu(Duration service) { return machines.kernel.slow(kA, {.service = service}); }
  void end_at(Duration when, EffectId effect) {
    machines.at(at_time(when), [this, effect] { CHECK(machines.kernel.end(effect)); });
  }
  const Times& run() {
    machines.run();
    return handled;
  }

  Machines machines{{.disk = {.append = {}, .sync = {2ms, 2ms}, .bandwidth_bytes_per_s = kNormal}},
                    1};
  Times handled;
};

TEST_CASE("slow disk operations continue at the normal speed when the fault ends") {
  Node node;
  const EffectId fault = node.slow_disk({.slower = 1000});
  for (const std::string_view file : {"a", "b", "b"}) node.write(file);
  // The first has had a quarter of its latency, and the second half of its transfer.
  node.end_at(1500ms, fault);
  node.machines.at(at_time(1501ms), [&] { node.write("c"); });
  CHECK(node.run() == Times{1501500us, 1502500us, 1503500us, 1504500us});
  CHECK(node.machines.kernel.disks_slow_until() == at_time(1503500us));
}

TEST_CASE("a stalled disk operation ends with its fault, and its file keeps its order") {
  Node node;
  const EffectId fault = node.slow_disk({.extra = {9998ms, 9998ms}});
  node.write("a");
  node.end_at(5001ms, fault);
  node.machines.at(at_time(5001ms + 1ns), [&] { node.write("a"); });
  CHECK(node.run() == Times{5002ms, 5004ms + 1ns});
}

TEST_CASE("ending one of two slow disk faults leaves the speed of the other") {
  Node node;
  const EffectId first = node.slow_disk({.slower = 100});
  const EffectId second = node.slow_disk({.slower = 10});
  node.write("a");
  node.end_at(500ms, first);   // 5 ms of the transfer remain
  node.end_at(515ms, second);  // half of the latency remains
  CHECK(node.run() == Times{516ms});
  CHECK(node.machines.kernel.done_by(second) == 1);
}

TEST_CASE("the event being served continues at the speed that the remaining loads leave") {
  Node node;
  const EffectId heavy = node.slow_cpu(990ms);
  const EffectId light = node.slow_cpu(10ms);
  node.env().arm(kTick, at_time(0s));
  node.env().arm(TimerId(kTick.value + 1), at_time(1ms));
  node.end_at(500ms, heavy);
  node.end_at(507ms, light);
  CHECK(node.run() == Times{505ms, 507ms});
  CHECK(node.machines.kernel.done_by(light) == 2);
}

}  // namespace
}  // namespace rejoin::sim::retiming_test
