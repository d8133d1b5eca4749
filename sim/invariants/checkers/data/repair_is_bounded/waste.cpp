#include "sim/invariants/checkers/data/repair_is_bounded/waste.hpp"

#include <algorithm>
#include <string>

#include "model/algo.hpp"
#include "model/text/amounts.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/machines.hpp"

namespace rejoin::sim::invariants::repair_is_bounded {

namespace {

// Over a shorter time, one round trip or disk sync would decide the rate.
constexpr Duration kRateWindow = 2s;
// The answer to a request may be sent this long after the repair that asked for it has ended.
constexpr Duration kLateAnswer = 5s;

std::uint64_t configured_rate(const Schedule& schedule) {
  const NetworkOptions& network = schedule.network;
  std::uint64_t out = 0;
  for (const std::uint64_t limit :
       {schedule.node.sync.throttle_bytes_per_s, network.bandwidth_bytes_per_s,
        network.receive_bandwidth_bytes_per_s, network.link_bandwidth_bytes_per_s,
        schedule.disk.bandwidth_bytes_per_s}) {
    if (limit != 0 && (out == 0 || limit < out)) out = limit;
  }
  return out;
}

// Whether the receiver has another version of the key, which the sender's does not replace.
bool is_outdated(NodeId from, const fact::RepairSent& sent, const Key& key, const World& world) {
  if (key.empty() || sent.is_hint) return false;
  const ShadowRecord* const theirs = world.stored(from, key);
  const ShadowRecord* const held = world.stored(sent.to, key);
  return theirs != nullptr && held != nullptr && theirs->origins() != held->origins() &&
         !world.older(held->origin, theirs->origin);
}

Details details_of(NodeId source, PartitionId partition, MonotonicTime since) {
  Details out;
  out.add("source", source).add("partition", partition.value).add("since", since);
  return out;
}

}  // namespace

std::vector<ParamSpec> Waste::params() {
  return {param_spec("known_records", ParamType::integer, "any",
                     "maximum records that a node gets in one repair although it and their sender "
                     "already had the same version; 0 suits a design that sends only differences"),
          param_spec("repeats", ParamType::integer, "any",
                     "how often a node may send another the same record, log entry or full copy "
                     "again, if no fault or change of the cluster came in between"),
          param_spec("slowdown", ParamType::integer, "any",
                     "how many times slower than its configured rate a healthy transfer may run; "
                     "that is `fetch.throttle`, which must be set, or a lower bandwidth")};
}

std::optional<Waste> Waste::from(const Params& params) {
  Waste out;
  out.known_records_max_ = params.get<std::int64_t>("known_records");
  out.repeats_max_ = params.get<std::int64_t>("repeats");
  out.slowdown_max_ = params.get<std::int64_t>("slowdown");
  if (std::min({out.known_records_max_, out.repeats_max_, out.slowdown_max_}) == kAnyNumber)
    return std::nullopt;
  return out;
}

std::optional<Finding> Waste::absorb(const FactEvent& event, const World& world,
                                     const Aftermath& run) {
  const auto* const sent = std::get_if<fact::RepairSent>(&event.fact);
  if (sent == nullptr) {
    note(event, world, run);
    return std::nullopt;
  }
  const NodeId from = event.source.node;
  traffic_[from].sent_bytes += sent->bytes;
  traffic_[sent->to].received_bytes += sent->bytes;
  const MonotonicTime calm =
      run.machines == nullptr ? MonotonicTime{} : run.machines->calm_since(from, sent->to);
  if (!sent->partition || calm > event.at) return std::nullopt;
  ++checked_;
  const Message message{event.at, from, *sent, *sent->partition};
  Flow& flow = flows_[{from, sent->to, message.partition}];
  if (flow.since <= std::max({calm, cluster_changed_, partition_changed_[message.partition]}))
    flow = {.since = event.at};
  if (auto finding = check_repeats(message, flow, world, run)) return finding;
  if (auto finding = check_known(message, world)) return finding;
  return run.schedule == nullptr ? std::nullopt : check_rate(message, flow.window, *run.schedule);
}

void Waste::note(const FactEvent& event, const World& world, const Aftermath& run) {
  const NodeId node = event.source.node;
  if (const auto* written = std::get_if<fact::RecordWritten>(&event.fact)) {
    if (written->stored && known_records_max_ != kAnyNumber) {
      changes_[{node, written->key}] = {
          event.at, {written->version, written->size_bytes}, written->actors != 0};
    }
  } else if (const auto* started = std::get_if<fact::RepairStarted>(&event.fact)) {
    repairs_[{node, started->partition}] = {event.at, started->claims, started->sources};
    known_.erase({node, started->partition});
    for (const NodeId source : started->sources) {
      if (!repairs_.contains({source, started->partition}))
        known_.erase({source, started->partition});
    }
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&event.fact)) {
    const auto repair = repairs_.find({node, completed->partition});
    const bool is_short = repair != repairs_.end() && repair->second.claims && !completed->claims;
    end_repair(event, completed->partition, !is_short, world, run);
  } else if (const auto* failed = std::get_if<fact::RepairFailed>(&event.fact)) {
    end_repair(event, failed->partition, /*is_whole=*/false, world, run);
  } else if (const auto* primary = std::get_if<fact::BecamePrimary>(&event.fact)) {
    partition_changed_[primary->partition] = event.at;
  } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&event.fact)) {
    partition_changed_[dropped->partition] = event.at;
  } else if (is_any<fact::ProcessStarted>(event.fact)) {
    algo::erase_if(repairs_, [&](const auto& each) {
      if (each.first.first != node) return false;
      ended_[each.first].push_back({each.second.started, event.at});
      return true;
    });
  } else if (is_any<fact::MapApplied, fact::MemberAdded>(event.fact)) {
    cluster_changed_ = event.at;
  }
}

// A fault of one source makes a repair ask the healthy ones again too.
void Waste::end_repair(const FactEvent& event, PartitionId partition, bool is_whole,
                       const World& world, const Aftermath& run) {
  const NodeId node = event.source.node;
  const auto repair = repairs_.extract({node, partition});
  if (repair && known_records_max_ != kAnyNumber)
    ended_[repair.key()].push_back({repair.mapped().started, event.at});
  if (is_whole || !repair || run.machines == nullptr) return;
  const auto was_affected = [&](const fact::MemberInfo& member) {
    return run.machines->calm_since(node, member.node) >= repair.mapped().started;
  };
  if (algo::any_of(world.members(), was_affected)) partition_changed_[partition] = event.at;
}

// Returns the start of the earliest repair, at either end, that the message can belong to.
MonotonicTime Waste::compared_since(const Message& message) {
  MonotonicTime out = message.at;
  for (const NodeId node : {message.from, message.sent.to}) {
    const Replica replica{node, message.partition};
    if (const auto repair = repairs_.find(replica); repair != repairs_.end())
      out = std::min(out, repair->second.started);
    std::deque<Ended>& ended = ended_[replica];
    while (!ended.empty() && ended.front().at + kLateAnswer < message.at) ended.pop_front();
    if (!ended.empty()) out = std::min(out, ended.front().started);
  }
  return out;
}

// A record that either node got during the repair was a difference when they compared.
bool Waste::had_already(const Message& message, const Key& key, MonotonicTime since,
                        const World& world) const {
  const NodeId to = message.sent.to;
  if (world.history_of(key) == nullptr) return world.map().owns(to, message.partition);
  const ShadowRecord* const theirs = world.stored(message.from, key);
  const ShadowRecord* const held = world.stored(to, key);
  if (theirs == nullptr || held == nullptr || theirs->origins() != held->origins()) return false;
  const auto change_at = [&](NodeId node) {
    const auto found = changes_.find({node, key});
    return found == changes_.end() ? Change{} : found->second;
  };
  const Change source = change_at(message.from);
  const Change receiver = change_at(to);
  const bool is_preloaded = source.at == MonotonicTime{} || receiver.at == MonotonicTime{};
  // Two tries of one write can leave different version vectors, which no fact shows.
  const bool is_same = !source.has_vector && source.form == receiver.form;
  return std::max(source.at, receiver.at) < since && (is_preloaded || is_same);
}

std::optional<Finding> Waste::check_known(const Message& message, const World& world) {
  if (known_records_max_ == kAnyNumber || message.sent.is_hint) return std::nullopt;
  const NodeId to = message.sent.to;
  const MonotonicTime since = compared_since(message);
  std::uint64_t& known = known_[{to, message.partition}];
  Key example;
  const auto count = [&](const Key& key) {
    if (key.empty() || !had_already(message, key, since, world)) return;
    ++known;
    example = key;
  };
  for (const fact::RepairSent::Piece& piece : message.sent.pieces) count(piece.key);
  if (message.sent.is_snapshot && message.sent.begins_copy) {
    if (world.map().owns(to, message.partition)) known += world.untouched_keys(message.partition);
    for (const KeyHistory* const history : world.histories()) {
      if (history->partition == message.partition) count(history->stored->key);
    }
  }
  if (std::cmp_less_equal(known, known_records_max_)) return std::nullopt;
  const std::string records = count_text(known, "record") + " of " + to_name(message.partition);
  Evidence evidence;
  evidence.add_event(since, to, "a repair of " + to_name(message.partition) + " begins")
      .add_event(message.at, message.from,
                 "sends it " + (example.empty() ? "a snapshot" : example) + ", which both had");
  return Finding{
      .node = to,
      .says = "in one repair, " + to_name(to) + " was sent " + records +
              " that it already had, the last by " + to_name(message.from) + " at " +
              to_seconds_text(message.at) + "; the limit is " + std::to_string(known_records_max_),
      .evidence = evidence.lines(),
      .code = "known-records",
      .fields = details_of(message.from, message.partition, since).add("records", known).take()};
}

// Whether a repair at either end waits for a third node that a fault keeps from it. That holds up
// the node's whole pass.
bool Waste::is_held_up(const Message& message, const Aftermath& run) const {
  return run.machines != nullptr && algo::any_of(repairs_, [&](const auto& each) {
           const NodeId node = each.first.first;
           return (node == message.from || node == message.sent.to) &&
                  algo::any_of(each.second.sources, [&](NodeId source) {
                    return run.machines->calm_since(node, source) > each.second.started;
                  });
         });
}

std::optional<Finding> Waste::check_repeats(const Message& message, Flow& flow, const World& world,
                                            const Aftermath& run) const {
  if (repeats_max_ == kAnyNumber) return std::nullopt;
  const auto is_too_often = [&](Sends& sends) {
    const std::uint64_t last = std::exchange(sends.transfer, message.sent.transfer);
    if (message.sent.follows_changes && last == message.sent.transfer) return false;
    if (sends.count++ == 0) sends.first = message.at;
    return std::cmp_greater(sends.count - 1, repeats_max_);
  };
  const auto finding = [&](const char* code, const std::string& what, const Sends& sends) {
    const std::string sent = to_name(message.sent.to) + ' ' + what;
    Evidence evidence;
    evidence.add_event(sends.first, message.from, "sends " + sent)
        .add_event(message.at, message.from, "sends " + sent + " again");
    return Finding{.node = message.sent.to,
                   .says = to_name(message.from) + " sent " + sent + ' ' +
                           count_text(sends.count, "time") + " from " +
                           to_seconds_text(sends.first) + " to " + to_seconds_text(message.at) +
                           " with no fault in between; the limit is " +
                           count_text(static_cast<std::uint64_t>(repeats_max_), "repeat"),
                   .evidence = evidence.lines(),
                   .code = code,
                   .fields = details_of(message.from, message.partition, sends.first)
                                 .add("times", sends.count)
                                 .take()};
  };
  const std::string partition = to_name(message.partition);
  if (message.sent.begins_copy && is_too_often(flow.copies))
    return finding("repeated-copy", "a full copy of " + partition, flow.copies);
  for (const fact::RepairSent::Piece& piece : message.sent.pieces) {
    // Fingerprints do not say which version is newer. A comparison in one direction therefore
    // transfers an outdated one at each pass, until a pass in the other direction replaces it.
    if (is_outdated(message.from, message.sent, piece.key, world) && is_held_up(message, run))
      continue;
    Sends& sends = flow.pieces[piece.digest];
    if (!is_too_often(sends)) continue;
    const std::string what = !piece.key.empty()         ? "version of " + piece.key
                             : message.sent.is_snapshot ? "chunk of a snapshot of " + partition
                                                        : "log entry of " + partition;
    return finding("repeated-data", "the same " + what, sends);
  }
  return std::nullopt;
}

// The rate is a limit of each node, so all the repair traffic of the busier end counts.
std::optional<Finding> Waste::check_rate(const Message& message, Window& window,
                                         const Schedule& schedule) {
  if (slowdown_max_ == kAnyNumber || message.sent.transfer == 0) return std::nullopt;
  const Window now{.transfer = message.sent.is_last ? 0 : message.sent.transfer,
                   .since = message.at,
                   .sent_bytes = traffic_[message.from].sent_bytes,
                   .received_bytes = traffic_[message.sent.to].received_bytes};
  const Window before = window;
  const bool continues = before.transfer == message.sent.transfer;
  const Duration elapsed = message.at - before.since;
  if (!continues || message.sent.is_last || elapsed >= kRateWindow) window = now;
  if (!continues || elapsed < kRateWindow) return std::nullopt;
  const std::uint64_t bytes =
      std::max(now.sent_bytes - before.sent_bytes, now.received_bytes - before.received_bytes);
  const std::uint64_t rate = bytes * 1000 / static_cast<std::uint64_t>(elapsed / 1ms);
  const std::uint64_t configured = configured_rate(schedule);
  using Wide = unsigned __int128;
  if (Wide{rate} * static_cast<Wide>(slowdown_max_) >= configured) return std::nullopt;
  Evidence evidence;
  evidence.add_event(before.since, message.from, "sends a chunk of " + to_name(message.partition))
      .add_event(message.at, message.from, "has sent only " + rounded_size(bytes) + " since then");
  return Finding{
      .node = message.sent.to,
      .says = "from " + to_seconds_text(before.since) + " to " + to_seconds_text(message.at) +
              ", the transfer of " + to_name(message.partition) + " from " + to_name(message.from) +
              " to " + to_name(message.sent.to) + " ran at " + rounded_size(rate) +
              "/s without any fault, but the configured rate is " + rounded_size(configured) + "/s",
      .evidence = evidence.lines(),
      .code = "slow-transfer",
      .fields = details_of(message.from, message.partition, before.since)
                    .add("bytes_per_s", rate)
                    .take()};
}

}  // namespace rejoin::sim::invariants::repair_is_bounded
