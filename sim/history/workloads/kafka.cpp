// Append-only logs with offsets: Maelstrom's kafka workload. The generator plays the part of
// Maelstrom's client, which keeps the assigned keys and their offsets. The checker is in kafka/.
#include <algorithm>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/kafka/checker.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::kafka {
namespace {

using Offsets = TreeMap<std::string, std::int64_t>;  // by key

constexpr std::int64_t kKeysMax = 1000;
// One poll in so many is replaced by an assignment, or by a crash and an assignment.
constexpr std::uint64_t kPollsPerAssignment = 16;
constexpr std::uint64_t kPollsPerCrash = 64;
constexpr std::size_t kLaggingKeysMax = 8;  // in one assignment
// Maelstrom's final polls give up after 10 seconds, at 5 polls a second.
constexpr std::uint32_t kIdlePollsMax = 50;

Datum to_datum(const Offsets& offsets) {
  std::vector<Datum> entries;
  for (const auto& [key, offset] : offsets) {
    entries.push_back(Datum::text(key));
    entries.push_back(Datum::integer(offset));
  }
  return Datum::map(std::move(entries));
}

// Returns whether the offset has changed.
bool raise_offset(Offsets& offsets, const std::string& key, std::int64_t offset) {
  const auto [at, is_new] = offsets.emplace(key, offset);
  if (at->second >= offset) return is_new;
  at->second = offset;
  return true;
}

// The highest offset of each key in the output of a poll.
Offsets highest_offsets(const Datum& output) {
  Offsets out;
  for (std::size_t i = 0; i < output.items().size(); i += 2) {
    for (const Datum& record : output.items()[i + 1].items()) {
      raise_offset(out, to_plain(output.items()[i]), record.items()[0].as_integer());
    }
  }
  return out;
}

std::int64_t offset_after(std::int64_t offset) {
  return offset == std::numeric_limits<std::int64_t>::max() ? offset : offset + 1;
}

class KafkaGenerator final : public Generator {
 public:
  explicit KafkaGenerator(const Params& params)
      : writes_per_key_(params.get<std::int64_t>("max_writes_per_key")) {
    while (next_key_ < params.get<std::int64_t>("key_count")) active_.push_back({next_key_++});
  }

  std::vector<MicroOp> next(Turn& turn) override {
    Consumer& consumer = consumers_[turn.client.value];
    if (!consumer.uncommitted.empty()) {
      return {{.function = "commit", .input = to_datum(std::exchange(consumer.uncommitted, {}))}};
    }
    if (turn.below(2) == 0) return {send(turn)};
    if (turn.below(kPollsPerCrash) == 0) consumer.next.clear();
    if (consumer.next.empty() || turn.below(kPollsPerAssignment) == 0) return {assignment(turn)};
    return {{.function = "poll", .input = to_datum(consumer.next)}};
  }

  std::vector<MicroOp> next_final(Turn& turn, std::uint64_t done) override {
    Consumer& consumer = consumers_[turn.client.value];
    if (done == 0) {
      consumer.idle_polls = 0;
      consumer.remaining = ends_;
      for (auto& [key, offset] : consumer.remaining) offset = 0;
    }
    if (consumer.remaining.empty() || consumer.idle_polls >= kIdlePollsMax) return {};
    return {{.function = "poll", .input = to_datum(consumer.remaining)}};
  }

  void observe(const Op& op) override {
    Consumer& consumer = consumers_[op.process];
    const MicroOp& micro_op = op.micro_ops.front();
    // Jepsen replaces a client after an unknown outcome.
    if (op.outcome == Outcome::unknown) consumer.next.clear();
    if (op.outcome != Outcome::ok) return;
    if (!form_problem(micro_op, true).empty()) {
      consumer.idle_polls = kIdlePollsMax;  // the run has failed already
    } else if (micro_op.function == "send") {
      raise_offset(ends_, to_plain(micro_op.key), micro_op.output.as_integer());
      raise_offset(lagging_, to_plain(micro_op.key), micro_op.output.as_integer());
    } else if (micro_op.function == "list-committed") {
      assign(consumer, micro_op);
    } else if (op.is_final) {
      advance_final(consumer, highest_offsets(micro_op.output));
    } else if (micro_op.function == "poll") {
      advance(consumer, highest_offsets(micro_op.output));
    }
  }

 private:
  struct ActiveKey {
    std::int64_t key = 0;
    std::int64_t writes = 0;
  };
  struct Consumer {
    Offsets next;         // of its assigned keys
    Offsets uncommitted;  // what its last poll returned
    Offsets remaining;    // where its final polls go on, in the keys that they have not finished
    std::uint32_t idle_polls = 0;
  };

  // As in Elle, each key is twice as likely as the one before it.
  ActiveKey& pick_key(Turn& turn) {
    std::size_t index = active_.size() - 1;
    while (index > 0 && turn.below(2) == 0) --index;
    return active_[index];
  }

  MicroOp send(Turn& turn) {
    ActiveKey& active = pick_key(turn);
    if (active.writes == writes_per_key_) active = {next_key_++};
    const std::string key = std::to_string(active.key);
    ends_.emplace(key, -1);
    return {.function = "send", .key = Datum::text(key), .input = Datum::integer(++active.writes)};
  }

  // Like Jepsen's `poll-unseen`, a third of them add keys with records that nobody has polled.
  MicroOp assignment(Turn& turn) {
    std::vector<Datum> keys;
    if (turn.below(3) == 0) {
      for (const auto& [key, offset] : lagging_) {
        if (keys.size() == kLaggingKeysMax) break;
        keys.push_back(Datum::text(key));
      }
    }
    for (std::uint64_t n = 1 + turn.below(3); n > 0; --n) {
      keys.push_back(Datum::text(std::to_string(pick_key(turn).key)));
    }
    return {.function = "list-committed", .input = Datum::set(std::move(keys))};
  }

  // A key that was already assigned keeps its offset. The others start at the committed one.
  static void assign(Consumer& consumer, const MicroOp& listing) {
    Offsets next;
    for (const Datum& key : listing.input.items()) {
      const auto kept = consumer.next.find(to_plain(key));
      const Datum* const committed = listing.output.find(key);
      const std::int64_t start = committed == nullptr ? 0 : committed->as_integer();
      next[to_plain(key)] =
          kept != consumer.next.end() ? kept->second : std::max<std::int64_t>(start, 0);
    }
    consumer.next = std::move(next);
  }

  void advance(Consumer& consumer, Offsets highest) {
    for (const auto& [key, offset] : highest) {
      raise_offset(consumer.next, key, offset_after(offset));
      const auto lagging = lagging_.find(key);
      if (lagging != lagging_.end() && lagging->second <= offset) lagging_.erase(lagging);
    }
    consumer.uncommitted = std::move(highest);
  }

  void advance_final(Consumer& consumer, const Offsets& highest) {
    ++consumer.idle_polls;
    for (const auto& [key, offset] : highest) {
      if (!consumer.remaining.contains(key)) continue;
      if (raise_offset(consumer.remaining, key, offset_after(offset))) consumer.idle_polls = 0;
    }
    algo::erase_if(consumer.remaining,
                   [this](const auto& entry) { return entry.second > ends_[entry.first]; });
  }

  std::int64_t writes_per_key_;
  std::int64_t next_key_ = 0;
  std::vector<ActiveKey> active_;
  Offsets ends_;     // of every key that was sent to: the highest acknowledged offset, or -1
  Offsets lagging_;  // the same, until a poll returns it
  TreeMap<std::uint32_t, Consumer> consumers_;  // by client
};

std::string params_problem(const Params& params) {
  const std::int64_t keys = params.get<std::int64_t>("key_count");
  if (keys < 1 || keys > kKeysMax) {
    return "`key-count` must be from 1 to " + std::to_string(kKeysMax);
  }
  const bool has_writes = params.get<std::int64_t>("max_writes_per_key") >= 1;
  return has_writes ? "" : "`max-writes-per-key` must be at least 1";
}

[[maybe_unused]] const bool registered = add_workload(
    {.name = "kafka",
     .invariant = "logs-keep-records",
     .help =
         "each log keeps every acknowledged record at one offset, and polls return them in order",
     .details =
         "The rules and codes of jepsen.tests.kafka. Offsets may be sparse, and polls may lag. "
         "An offset has one value (`inconsistent-offsets`), and a value has one offset "
         "(`duplicate`). A polled value was sent (`no-writer-of-value`) by another operation "
         "(`precommitted-read`) that did not fail (`G1a`), and that neither depends on the poll "
         "nor began after it (`G1c`, `G1c-realtime`). An acknowledged record that no poll returns "
         "is a `lost-write` if a poll went past it, and `unseen` if the final polls missed it; in "
         "a file, those are the polls after the last send. A client's offsets increase "
         "(`nonmonotonic-send`, `nonmonotonic-poll`) and its polls skip no record (`poll-skip`); "
         "within one operation these codes begin with `int-`. A client starts afresh after a "
         "crash or an unknown outcome, in a newly assigned key, and in a poll that does not name "
         "its next offset. If any client subscribes, polls of different operations are not "
         "compared. As in Jepsen, the sends of transactions may interleave (G0). As in Maelstrom, "
         "committed offsets are not checked; here they decide where a new assignment starts.",
     .functions =
         {{.name = "send",
           .help = "key: a log, as a text; input: a value; output: its offset",
           .changes = true},
          {.name = "poll",
           .help = "input: a map from keys to first offsets, or nil in a file; output: a map from "
                   "keys to lists of [offset, value]"},
          {.name = "commit",
           .help = "input: a map from keys to the highest processed offsets",
           .changes = true},
          {.name = "list-committed",
           .help = "input: a list of keys; output: a map from those with a committed offset to it"},
          {.name = "assign", .help = "only in files; input: the keys that the client now polls"},
          {.name = "subscribe", .help = "only in files; input: the keys that the client may poll"},
          {.name = "rebalance",
           .help = "only in files; input: the keys that were reassigned during this transaction"},
          {.name = "crash", .help = "only in files; the client loses its positions"}},
     .has_transactions = true,
     .has_final = true,
     .checker_params = {param_spec("allow_g1c", ParamType::flag, "false",
                                   "allow cycles of dependencies, as Jepsen does with `ww-deps`")},
     .generator_params = {param_spec("key_count", ParamType::integer, "10",
                                     "the number of logs that are in use at a time"),
                          param_spec("max_writes_per_key", ParamType::integer, "32",
                                     "a new log replaces one that has had so many sends")},
     .params_problem = params_problem,
     .form_problem = form_problem,
     .history_problem = history_problem,
     .rank = 50,
     .generate = [](const Params& params) -> std::unique_ptr<Generator> {
       return std::make_unique<KafkaGenerator>(params);
     },
     .check = check_logs,
     .example = "cluster: { system: { handler: python3 node.py } }\n"
                "timeline:\n"
                "  - { workload: { model: kafka, operations: 200 } }\n"
                "  - { workload: { model: kafka, final: true } }",
     .blind_spot = "how far polls lag, as long as the final ones return every record"});

}  // namespace
}  // namespace rejoin::sim::history::kafka
