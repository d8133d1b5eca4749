// Runs the cores of one partition on three nodes. Messages wait until they are delivered, writes
// until they are synced, and the transcript plays the controller. A position is OFFSET/EPOCH.
#include <doctest/doctest.h>
#include <array>
#include <deque>
#include <sstream>

#include "model/tree_map.hpp"
#include "protocols/replication/primary/fetch_session.hpp"
#include "protocols/replication/primary/follower.hpp"
#include "protocols/replication/primary/leader.hpp"
#include "tests/protocols/store/store_rig.hpp"
#include "tests/support/transcript.hpp"

namespace rejoin::replication::primary::transcripts_test {

namespace {

std::string text_of(EpochOffset at) {
  return std::to_string(at.offset) + "/" + std::to_string(at.epoch.value);
}

std::string text_of(const Batch& batch) {
  if (batch.diverged) return "diverged at " + text_of(*batch.diverged);
  if (batch.chunk)
    return "copy from record " + std::to_string(batch.chunk->first) +
           (batch.chunk->prefix ? ", last" : "");
  if (batch.needs_copy) return "needs a copy";
  return std::to_string(batch.entries.size()) + " after " + text_of(batch.after) + ", watermark " +
         std::to_string(batch.watermark);
}

class Transcript {
 public:
  Transcript() {
    for (Host& each : hosts_) {
      if (!each.rig.store) each.rig.boot();
      each.rig.settle();
      each.log = std::make_unique<Log>(*each.rig.store, PartitionId(0), settings_);
    }
  }

  std::string run(const std::string& line) {
    std::istringstream in(line);
    std::string name;
    in >> name;
    std::vector<std::uint32_t> n;
    for (std::uint32_t each = 0; in >> each;) n.push_back(each);
    const TreeMap<std::string, std::function<void()>> commands = {
        {"majority",
         [&] {
           settings_.acks = Acks::majority;
           settings_.failover = Failover::longest_log;
         }},
        {"asynchronous", [&] { settings_.acks = Acks::primary; }},
        {"backlog", [&] { settings_.backlog_bytes = n.at(0); }},
        {"chunk", [&] { settings_.chunk_bytes = n.at(0); }},
        {"lease", [&] { settings_.lease = n.at(0) * 1ms; }},
        {"moved", [&] { std::erase(map_.owners[0], NodeId(n.at(0))); }},
        {"elapse", [&] { now_ += n.at(0) * 1ms; }},
        {"appoint", [&] { appoint(n.at(0)); }},
        {"accept", [&] { accept(); }},
        {"write", [&] { serve(OperationKind::write, n.at(0)); }},
        {"read", [&] { serve(OperationKind::read, n.at(0)); }},
        {"sync", [&] { sync(n.at(0)); }},
        {"deliver", [&] { deliver(n.at(0)); }},
        {"drop", [&] { host(n.at(0)).inbox.clear(); }},
        {"tick", [&] { tick(n.at(0)); }},
        {"settle", [&] { settle(n); }}};
    if (!commands.contains(name)) return "unknown command\n";
    commands.at(name)();
    return std::exchange(printed_, {});
  }

 private:
  struct Host {
    StoreRig rig{StoreOptions{}};
    std::unique_ptr<Log> log;
    std::unique_ptr<Leader> leader;
    std::unique_ptr<Follower> follower;
    std::deque<std::variant<LogFetch, Batch>> inbox;
  };

  Host& host(std::uint32_t node) { return hosts_.at(node - 1); }
  [[nodiscard]] Input input() const { return {now_, {}, known_, map_, MonotonicTime(1h), serial_}; }
  void print(std::uint32_t node, const std::string& text) {
    printed_ += to_name(NodeId(node)) + ": " + text + "\n";
  }
  void send(std::uint32_t from, NodeId to, std::variant<LogFetch, Batch> message,
            const std::string& text) {
    if (!is_quiet_) print(from, "to " + to_name(to) + ": " + text);
    host(to.value).inbox.push_back(std::move(message));
  }

  // 0 begins an election.
  void appoint(std::uint32_t primary) {
    ++known_.version;
    known_.state.epoch = known_.state.epoch.next();
    known_.state.primary = {NodeId(primary)};
    for (std::uint32_t node = 1; node <= hosts_.size(); ++node) {
      Host& each = host(node);
      const Seat seat{NodeId(node), PartitionId(0), settings_, *each.log, output_};
      each.leader = node == primary ? std::make_unique<Leader>(seat, input()) : nullptr;
      each.follower = node == primary
                          ? nullptr
                          : std::make_unique<Follower>(seat, input(), Follower::State::following);
      finish(node);
    }
  }

  // The controller commits the last change that was proposed.
  void accept() {
    ++known_.version;
    known_.state.in_sync = change_.in_sync;
    for (std::uint32_t node = 1; node <= hosts_.size(); ++node) {
      if (host(node).follower) host(node).follower->on_leadership(input());
    }
    change_.successor.is_none() ? finish(known_.state.primary.node.value)
                                : appoint(change_.successor.value);
  }

  // Each request has a client of its own.
  void serve(OperationKind kind, std::uint32_t key) {
    const std::uint32_t node = known_.state.primary.node.value;
    const ClientId client(++requests_);
    const ClientRequest request{.id = {client, 1},
                                .operation = kind,
                                .key = std::to_string(key),
                                .value = "value-" + std::to_string(requests_)};
    if (!host(node).leader->serve(input(), Address{}, request))
      print(node, "request " + std::to_string(requests_) + " must wait");
    finish(node);
  }

  void sync(std::uint32_t node) {
    host(node).rig.settle();
    finish(node);
  }

  void tick(std::uint32_t node) {
    if (host(node).follower) host(node).follower->on_tick(input(), true);
    finish(node);
  }

  void deliver(std::uint32_t node) {
    Host& to = host(node);
    for (const auto& message : std::exchange(to.inbox, {})) {
      if (const auto* fetch = std::get_if<LogFetch>(&message); fetch != nullptr && to.leader)
        to.leader->on_position(input(), *fetch, fetch->positions.front());
      if (const auto* batch = std::get_if<Batch>(&message); batch != nullptr && to.follower)
        to.follower->on_batch(input(), *batch);
      finish(node);
    }
  }

  void settle(const std::vector<std::uint32_t>& nodes) {
    constexpr std::array kLeader = {"recovering", "serving", "draining", "resigned", "fenced"};
    constexpr std::array kFollower = {"voting",      "starting", "following",
                                      "catching up", "copying",  "stopped"};
    is_quiet_ = true;
    for (int round = 0; round < 20; ++round) {
      for (const std::uint32_t node : nodes) {
        deliver(node);
        sync(node);
      }
    }
    is_quiet_ = false;
    for (const std::uint32_t node : nodes) {
      const Host& each = host(node);
      const std::string state =
          each.leader ? kLeader.at(static_cast<std::size_t>(each.leader->state(input())))
                      : kFollower.at(static_cast<std::size_t>(each.follower->state()));
      print(node, state + ", end " + text_of(each.log->position_at(each.log->end())) +
                      ", watermark " + std::to_string(each.log->watermark()) + ", records " +
                      std::to_string(each.rig.contents().size()));
    }
  }

  void finish(std::uint32_t node) {
    carry_out(node);
    host(node).leader ? host(node).leader->review(input()) : host(node).follower->review();
    carry_out(node);
  }

  void carry_out(std::uint32_t node) {
    Output out = std::exchange(output_, {});
    if (out.truncate) print(node, "truncates to " + std::to_string(*out.truncate));
    if (out.install) print(node, "installs a full copy");
    out.apply_to(*host(node).log, fact::WriteCause::foreground);
    for (const auto& [client, reply] : out.replies) {
      print(node, "answers request " + std::to_string(reply.id.client.value) + ": " +
                      (reply.value.empty() ? std::string(to_name(reply.result)) : reply.value));
    }
    for (const auto& [to, purpose, batch] : out.batches) send(node, to, batch, text_of(batch));
    if (out.position) {
      const auto& [to, purpose, position] = *out.position;
      if (to.is_none()) return print(node, "votes with " + text_of(position.end));
      send(node, to,
           LogFetch{{NodeId(node)},
                    serial_++,
                    purpose == Purpose::consensus,
                    purpose == Purpose::repair,
                    {position}},
           "at " + text_of(position.end));
    }
    if (!out.change) return;
    change_ = *out.change;
    std::string text = "proposes the in-sync set";
    for (const Holder& each : change_.in_sync) text += " " + std::to_string(each.node.value);
    print(node, change_.successor.is_none() ? text : "names " + to_name(change_.successor));
  }

  Settings settings_;
  std::array<Host, 3> hosts_;
  PartitionMap map_{.epoch = Epoch(1), .owners = {{NodeId(1), NodeId(2), NodeId(3)}}};
  Versioned known_{.state = {.in_sync = {{NodeId(1)}, {NodeId(2)}, {NodeId(3)}}}};
  Change change_;
  Output output_;
  MonotonicTime now_{1h};
  std::uint64_t serial_ = 1;
  std::uint32_t requests_ = 0;
  bool is_quiet_ = false;
  std::string printed_;
};

}  // namespace

TEST_CASE("a primary and its followers follow their transcripts") {
  CHECK(test::check_transcripts<Transcript>("tests/protocols/replication/transcripts") >= 7);
}

TEST_CASE("a poll covers a sleeping partition without visiting it") {
  PollSender sender;
  PollReceiver receiver;
  const Position idle{.partition = PartitionId(1)};
  const Position busy{.partition = PartitionId(2)};
  MonotonicTime now{};
  const auto poll = [&](std::vector<Position> awake) {
    LogFetch fetch{.positions = std::move(awake)};
    REQUIRE(sender.prepare(fetch, now += kTick, kTick));
    REQUIRE(receiver.complete(fetch));
    return fetch.positions;
  };
  poll({idle, busy});
  sender.positions().put_to_sleep(idle.partition);
  CHECK(poll({busy}) == std::vector{idle, busy});
  receiver.positions().put_to_sleep(idle.partition);
  CHECK(poll({busy}) == std::vector{busy});
  sender.on_answer(Prompt::full_poll);
  CHECK(poll({busy}) == std::vector{idle, busy});
  sender.positions().wake(idle.partition);
  CHECK(poll({busy}) == std::vector{busy});
}

TEST_CASE("an incremental poll restores exactly the follower's positions, or asks for all") {
  PollSender sender;
  PollReceiver receiver;
  TreeMap<std::uint32_t, Offset> ends;
  std::size_t omitted = 0;
  bool was_lost = false;
  for (std::uint64_t tick = 1; tick <= 2000; ++tick) {
    const auto pick = [tick](std::uint64_t what, std::uint64_t bound) {
      return static_cast<std::uint32_t>(below(draw({.seed = tick, .what = what}), bound));
    };
    ++ends[pick(1, 20)];
    ends.erase(pick(2, 80));
    LogFetch fetch;
    for (const auto& [partition, end] : ends)
      fetch.positions.push_back({.partition = PartitionId(partition), .end = {Epoch(1), end}});
    const std::vector<Position> all = fetch.positions;
    REQUIRE(sender.prepare(fetch, MonotonicTime(kTick * static_cast<int>(tick)), kTick));
    omitted += all.size() - fetch.positions.size();
    if (pick(3, 10) == 0) {
      if (pick(4, 2) == 0) receiver = {};
      was_lost = true;
      continue;
    }
    const bool is_complete = receiver.complete(fetch);
    CHECK((is_complete ? fetch.positions == all : was_lost));
    was_lost = false;
    sender.on_answer(is_complete ? Prompt::none : Prompt::full_poll);
  }
  CHECK(omitted > 20'000);
}

}  // namespace rejoin::replication::primary::transcripts_test
