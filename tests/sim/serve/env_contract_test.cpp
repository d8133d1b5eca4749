// The contract of model/env.hpp, against the simulated machine and the real one.
#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <string>
#include <vector>

#include "sim/serve/real_env.hpp"
#include "tests/support/machines.hpp"

namespace rejoin::serve::env_contract_test {

using sim::testing::Script;
using Log = std::vector<std::string>;

// Both run the script on node-1 and node-2 until one halts. No process runs on node-3.
struct Simulated {
  static void run(const Script& script) {
    sim::testing::Machines machines({.network = sim::testing::constant_network(1ms)}, 3);
    machines.script(1) = machines.script(2) = script;
    machines.script(3).start = [](Env& env) { env.halt("absent"); };
    machines.start_all();
    machines.run();
  }
};

struct Real {
  static void run(const Script& script) {
    Loop loop;
    std::array<std::unique_ptr<Peers>, 2> peers;
    std::vector<Endpoint> endpoints;
    endpoints.reserve(3);
    for (auto& own : peers) {
      endpoints.push_back(
          {.port =
               loop.listen({}, [&own](const ConnectionPtr& connection) { own->adopt(connection); })
                   .value()});
    }
    endpoints.push_back({.port = Loop().listen({}, {}).value()});
    for (std::uint32_t n = 1; n <= 2; ++n)
      peers[n - 1] = std::make_unique<Peers>(loop, NodeId(n), ClusterId(1), endpoints);
    std::string directory = std::filesystem::temp_directory_path() / "rejoin-env-XXXXXX";
    REQUIRE(::mkdtemp(directory.data()) != nullptr);
    RealEnv first(loop, *peers[0], Address(1));
    RealEnv second(loop, *peers[1], Address(2));
    first.mount(directory, true);
    sim::testing::ScriptProcess one(first, script);
    sim::testing::ScriptProcess two(second, script);
    Timer end = loop.after(2min, [&loop] { loop.stop(); });
    const auto halted = [&](std::string_view /*reason*/) {
      end = loop.after(20ms, [&loop] { loop.stop(); });
    };
    first.run(one, halted);
    second.run(two, halted);
    loop.run();
    std::filesystem::remove_all(directory);
  }
};

template <class Test>
void on_both(const Test& test) {
  SUBCASE("simulated") {
    test(&Simulated::run);
  }
  SUBCASE("real") {
    test(&Real::run);
  }
}

std::function<void(Env&)> on_first(const std::function<void(Env&)>& start) {
  return [start](Env& env) {
    if (env.self() == Address(1)) start(env);
  };
}

TEST_CASE("Env: a timer fires once and never early, can be moved, and ends with its process") {
  on_both([](auto run) {
    std::vector<std::uint64_t> fired;
    MonotonicTime began;
    const auto start = [&](Env& env) {
      began = env.now();
      env.arm(TimerId(1), began - 1s);
      env.arm(TimerId(2), began);
      env.arm(TimerId(2), began + 20ms);
      env.arm(TimerId(3), began);
      env.disarm(TimerId(3));
      CHECK(fired.empty());
      CHECK(env.now() == began);
      CHECK(env.random("a", 1, 1) == env.random("a", 1, 1));
      CHECK(env.random("a", 1, 1) != env.random("a", 1, 2));
    };
    const auto timer = [&](Env& env, TimerId id) {
      fired.push_back(id.value);
      if (id != TimerId(2)) return;
      CHECK(env.now() >= began + 20ms);
      env.arm(TimerId(4), env.now());
      env.halt("done");
    };
    run({.start = on_first(start), .timer = timer});
    CHECK(fired == std::vector<std::uint64_t>{1, 2});
  });
}

TEST_CASE("Env: random operations on a file take effect and complete in order") {
  on_both([](auto run) {
    Log expected;
    Log seen;
    const auto start = [&](Env& env) {
      const std::string name = "../a/b%";
      std::string content;
      for (std::uint64_t n = 1; n <= 200; ++n) {
        const std::string text = std::to_string(n) + " ";
        const std::uint64_t choice = mix(n, 7) % 6;
        const bool is_absent = choice >= 3 && content.empty();
        if (choice <= 1) {
          env.append(name, as_bytes(text));
          content += text;
        }
        if (choice == 1) env.sync(name, IoToken(n));
        if (choice == 2) env.replace(name, as_bytes(content = text), IoToken(n));
        if (choice == 3) {
          env.remove(name, IoToken(n));
          content.clear();
        }
        if (choice >= 4) env.read(name, IoToken(n));
        if (choice != 0)
          expected.push_back(text + (is_absent ? "absent" : choice >= 4 ? content : ""));
      }
      CHECK(seen.empty());
    };
    const auto io = [&](Env& env, const IoDone& done) {
      CHECK(done.status != IoStatus::failed);
      seen.push_back(std::to_string(done.token.value) + " " +
                     (done.status == IoStatus::ok ? sim::testing::text_of(done.data) : "absent"));
      CHECK(seen.back() == expected.at(seen.size() - 1));
      if (seen.size() == expected.size()) env.halt("done");
    };
    run({.start = on_first(start), .io = io});
    CHECK(seen.size() > 100);
    CHECK(seen.size() == expected.size());
  });
}

TEST_CASE("Env: a stream delivers whole messages in order, also to the sender itself") {
  on_both([](auto run) {
    for (const Address to : {Address(1), Address(2)}) {
      const Log sent = {"a", std::string(3'000'000, 'b'), "c", std::string(16'384, 'd')};
      Log received;
      const auto start = [&](Env& env) {
        for (std::size_t i = 0; i < sent.size(); ++i)
          sim::testing::send_text(env, to, sent[i], i, Transport::stream);
        CHECK(received.empty());
      };
      const auto message = [&](Env& env, Address from, ByteView frame) {
        CHECK(env.self() == to);
        CHECK(from == Address(1));
        received.push_back(sim::testing::text_of(frame));
        if (received.size() == sent.size()) env.halt("done");
      };
      run({.start = on_first(start), .message = message});
      CHECK(received == sent);
    }
  });
}

TEST_CASE("Env: a sender hears that no process listens only if it wants to") {
  on_both([](auto run) {
    std::vector<Address> refusals;
    const auto start = [](Env& env) {
      sim::testing::send_text(env, Address(3), "unheard", 1);
      env.send(Address(3), Transport::datagram, as_bytes("hello"),
               {.kind = sim::testing::kPing, .refusal = Refusal::wanted});
    };
    const auto refused = [&](Env& env, Address by) {
      refusals.push_back(by);
      env.arm(sim::testing::kTick, env.now() + 10ms);
    };
    run({.start = on_first(start),
         .timer = [](Env& env, TimerId /*id*/) { env.halt("done"); },
         .refused = refused});
    CHECK(refusals == std::vector{Address(3)});
  });
}

}  // namespace rejoin::serve::env_contract_test
