#include "sim/history/kafka/checker.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::history::kafka {

namespace analysis {
namespace {

using checking::completes_before;

// All that is known about one value of a key.
struct Message {
  const Op* sender = nullptr;
  const Op* placer = nullptr;  // the first operation that gave its offset; null if none did
  std::int64_t offset = 0;
  bool is_polled = false;
  bool is_duplicate = false;
  bool is_lost = false;
};

// A value at an offset, according to an operation.
struct Record {
  const Op* op = nullptr;
  const Datum* value = nullptr;
  std::int64_t offset = 0;
  bool is_disputed = false;
};

struct Log {
  TreeMap<Datum, Message> messages;
  TreeMap<std::int64_t, Record> records;
  std::multimap<std::int64_t, Record> unpolled;  // acknowledged sends
  Record exhausted;  // the last final poll that named this key, with its offset, and got nothing
};

// By key: the last record that a client has sent or polled.
using Positions = TreeMap<std::string, Record>;
struct Client {
  std::uint32_t session = 0;
  Positions sent{};
  Positions polled{};
};

// A map of the history, by `to_plain` of its keys. The items of a list map to themselves.
using Index = TreeMap<std::string, const Datum*>;
Index index_of(const Datum& datum) {
  Index out;
  const std::size_t width = datum.is_map() ? 2 : 1;
  for (std::size_t i = 0; i < datum.items().size(); i += width) {
    out[to_plain(datum.items()[i])] = &datum.items()[i + width - 1];
  }
  return out;
}

bool has_function(const Op& op, std::string_view function) {
  return algo::any_of(op.micro_ops,
                      [function](const MicroOp& each) { return each.function == function; });
}

std::string record_text(const Record& record) {
  return to_brief(*record.value) + " at offset " + std::to_string(record.offset);
}

class Analysis {
 public:
  explicit Analysis(const History& history) : history_(history), findings_(history) {}

  // Causes come before their consequences: a reused offset also loses a write, for example.
  Report run(bool allows_cycles) {
    findings_.report.why_unchecked = "no send or poll succeeded";
    find_committed();
    for (const Op& op : history_.operations) collect_sends(op);
    for (const Op& op : history_.operations) collect_polls(op);
    if (!allows_cycles) check_cycles(history_, dependencies_, findings_);
    collect_unpolled();
    for (const Op& op : history_.operations) follow_client(op);
    check_unseen();
    if (has_subscribe_) {
      findings_.note(
          "skips and repeats between the polls of different operations were not checked, because "
          "a consumer that subscribes may be rebalanced");
    }
    return findings_.finish();
  }

 private:
  // A transaction with an unknown outcome has committed if a committed one polled any of its sends.
  void find_committed() {
    TreeMap<std::pair<std::string, Datum>, const Op*> uncertain;
    checking::Ops pollers;
    for (const Op& op : history_.operations) {
      if (op.outcome == Outcome::ok) pollers.push_back(&op);
      for (const MicroOp& send : op.micro_ops) {
        if (op.outcome != Outcome::unknown || send.function != "send") continue;
        uncertain[{to_plain(send.key), send.input}] = &op;
      }
    }
    while (!pollers.empty() && !uncertain.empty()) {
      const Op& op = *pollers.back();
      pollers.pop_back();
      for (const MicroOp& poll : op.micro_ops) {
        if (!is_committed_poll(op, poll)) continue;
        for (const auto& [key, batch] : index_of(poll.output)) {
          for (const Datum& pair : batch->items()) {
            const auto sender = uncertain.find({key, pair.items()[1]});
            if (sender == uncertain.end() || is_committed(*sender->second)) continue;
            proven_.insert(sender->second - history_.operations.data());
            pollers.push_back(sender->second);
          }
        }
      }
    }
  }

  [[nodiscard]] bool is_committed(const Op& op) const {
    return op.outcome == Outcome::ok || proven_.contains(&op - history_.operations.data());
  }
  [[nodiscard]] bool is_committed_poll(const Op& op, const MicroOp& poll) const {
    return poll.function == "poll" && is_committed(op) &&
           (op.outcome == Outcome::ok || form_problem(poll, true).empty());
  }

  void collect_sends(const Op& op) {
    const bool polls = has_function(op, "poll");
    const bool sends = has_function(op, "send");
    has_subscribe_ = has_subscribe_ || has_function(op, "subscribe");
    if (op.outcome == Outcome::ok && (polls || sends)) ++findings_.report.checked;
    if (!is_committed(op) && op.micro_ops.size() > 1 && (polls || op.outcome == Outcome::unknown)) {
      findings_.note(
          "the offsets and polled records of transactions that failed or have an unknown outcome "
          "were not checked");
    }
    if (sends) last_send_ = &op;
    for (const MicroOp& send : op.micro_ops) {
      if (send.function != "send") continue;
      const std::string key = to_plain(send.key);
      Log& log = logs_[key];
      Message& message = log.messages[send.input];
      if (message.sender == nullptr || op.outcome != Outcome::failed) message.sender = &op;
      if (!is_committed(op) || !send.output.is_integer()) continue;
      place(key, log, message, {&op, &send.input, send.output.as_integer()});
    }
  }

  void collect_polls(const Op& op) {
    for (const MicroOp& poll : op.micro_ops) {
      if (!is_committed_poll(op, poll)) continue;
      const std::span<const Datum> batches = poll.output.items();
      for (std::size_t i = 0; i < batches.size(); i += 2) {
        const std::string key = to_plain(batches[i]);
        Log& log = logs_[key];
        for (const Datum& pair : batches[i + 1].items()) {
          const Datum& offset = pair.items()[0];
          const Datum& value = pair.items()[1];
          Message& message = log.messages[value];
          check_sender(op, key, value, message);
          message.is_polled = true;
          if (offset.is_integer()) place(key, log, message, {&op, &value, offset.as_integer()});
          const Op* const sender = message.sender;
          if (sender == nullptr || sender == &op || sender->outcome == Outcome::failed) continue;
          if (op.outcome == Outcome::ok)
            dependencies_.push_back({sender, &op, &batches[i], &value});
        }
      }
    }
  }

  void check_sender(const Op& op, const std::string& key, const Datum& value,
                    const Message& message) {
    const auto add = [&](const std::string& code, const std::string& why) {
      findings_.add(op, code, key,
                    history_.process_text(op) + " polled " + to_brief(value) + " from key " + key +
                        " " + history_.end_text(op) + ", " + why,
                    {message.sender});
    };
    if (message.sender == &op) add("precommitted-read", "in the transaction that sent it");
    if (message.is_polled) return;
    if (message.sender == nullptr) {
      add("no-writer-of-value", "but it was never sent to that key");
    } else if (message.sender->outcome == Outcome::failed) {
      add("G1a", objects::completes_before(op, *message.sender)
                     ? "before its send began " + history_.call_text(*message.sender) +
                           "; that send then failed"
                     : "but its send failed " + history_.end_text(*message.sender));
    }
  }

  // Offsets and values must correspond one to one.
  void place(const std::string& key, Log& log, Message& message, const Record& record) {
    const Op& op = *record.op;
    const auto later = [&op](const Op* other) -> const Op& {
      return other->end > op.end ? *other : op;
    };
    Record& known = log.records.emplace(record.offset, record).first->second;
    if (*known.value != *record.value && !std::exchange(known.is_disputed, true)) {
      findings_.add(later(known.op), "inconsistent-offsets", key,
                    "offset " + std::to_string(record.offset) + " of key " + key + " holds " +
                        to_brief(*known.value) + " " + history_.end_text(*known.op) + ", but " +
                        to_brief(*record.value) + " " + history_.end_text(op),
                    {known.op, &op});
    }
    if (message.placer == nullptr) {
      message.placer = &op;
      message.offset = record.offset;
    } else if (message.offset != record.offset && !std::exchange(message.is_duplicate, true)) {
      findings_.add(later(message.placer), "duplicate", key,
                    "key " + key + " holds " + to_brief(*record.value) + " at both offset " +
                        std::to_string(message.offset) + " and offset " +
                        std::to_string(record.offset),
                    {message.sender, message.placer, &op});
    }
  }

  [[nodiscard]] bool is_unpolled(const Message& message) const {
    return !message.is_polled && !message.is_lost && is_committed(*message.sender);
  }

  void collect_unpolled() {
    for (auto& [key, log] : logs_) {
      for (const auto& [value, message] : log.messages) {
        if (!is_unpolled(message) || message.placer == nullptr) continue;
        log.unpolled.emplace(message.offset, Record{message.sender, &value, message.offset});
      }
    }
  }

  void follow_client(const Op& op) {
    Client& client = clients_[op.process];
    if (client.session != op.session) client = {.session = op.session};
    const bool is_final = is_final_poll(op);
    if (op.outcome == Outcome::failed) return;
    Index rebalanced;
    for (const MicroOp& each : op.micro_ops) {
      if (each.function == "rebalance") rebalanced.merge(index_of(each.input));
    }
    for (const MicroOp& each : op.micro_ops) {
      if (each.function == "send") {
        follow_send(op, each, client);
      } else if (each.function == "poll" && op.outcome == Outcome::ok) {
        if (is_final) note_final_poll(op, each);
        follow_poll(op, each, client, rebalanced);
      } else if (each.function == "assign" || each.function == "subscribe") {
        // As in Jepsen, a client keeps its position only in the keys that it keeps.
        const Index kept = index_of(each.input);
        const auto is_dropped = [&kept](const auto& entry) { return !kept.contains(entry.first); };
        algo::erase_if(client.sent, is_dropped);
        algo::erase_if(client.polled, is_dropped);
      } else if (each.function == "crash") {
        client = {.session = op.session};
      }
    }
  }

  // Jepsen does not mark its final polls: they are those after the last send.
  [[nodiscard]] bool is_final_poll(const Op& op) const {
    if (!has_function(op, "poll")) return false;
    return op.is_final ||
           (history_.place != History::Place::request && last_send_ != nullptr && last_send_ < &op);
  }

  void follow_send(const Op& op, const MicroOp& send, Client& client) {
    const std::string key = to_plain(send.key);
    const Message& message = logs_[key].messages[send.input];
    if (message.placer == nullptr) return;
    const Record record{&op, &send.input, message.offset};
    const Record last = std::exchange(client.sent[key], record);
    if (!follows(last, op) || record.offset > last.offset) return;
    findings_.add(op, last.op == &op ? "int-nonmonotonic-send" : "nonmonotonic-send", key,
                  history_.process_text(op) + " sent " + to_brief(*last.value) + " and then " +
                      to_brief(send.input) + " to key " + key + ", but they got the offsets " +
                      std::to_string(last.offset) + " and " + std::to_string(record.offset),
                  {last.op, message.placer});
  }

  void follow_poll(const Op& op, const MicroOp& poll, Client& client, const Index& rebalanced) {
    const Index starts = index_of(poll.input);
    for (const auto& [key, batch] : index_of(poll.output)) {
      if (batch->items().empty()) continue;
      Log& log = logs_[key];
      Record& last = client.polled[key];
      // The poll passed over all offsets from here. Jepsen's consumers start at the beginning.
      std::int64_t from = std::numeric_limits<std::int64_t>::min();
      if (!poll.input.is_nil()) {
        const auto start = starts.find(key);
        const bool is_named = start != starts.end();
        from = (is_named ? *start->second : batch->items()[0].items()[0]).as_integer();
        // Any other start is an assignment, after which Maelstrom accepts any first record.
        if (!is_named || from <= last.offset || from - 1 != last.offset) last = {};
      }
      for (const Datum& pair : batch->items()) {
        const Datum& offset = pair.items()[0];
        Record record{&op, &pair.items()[1], offset.as_integer()};
        if (offset.is_nil()) {
          const Message& message = log.messages[*record.value];
          record.offset = message.offset;
          if (message.placer == nullptr) {
            last = {};
            continue;
          }
        }
        check_losses(key, log, from, record);
        const bool is_excused = last.op == &op ? rebalanced.contains(key) : has_subscribe_;
        if (follows(last, op) && !is_excused) check_step(key, log, last, record);
        last = record;
      }
    }
  }

  void note_final_poll(const Op& op, const MicroOp& poll) {
    if (poll.input.is_nil()) last_final_poll_ = &op;
    const Index batches = index_of(poll.output);
    for (const auto& [key, start] : index_of(poll.input)) {
      const auto batch = batches.find(key);
      if (batch != batches.end() && !batch->second->items().empty()) continue;
      logs_[key].exhausted = {.op = &op, .offset = start->as_integer()};
    }
  }

  static bool follows(const Record& last, const Op& op) {
    return last.op != nullptr && (last.op == &op || completes_before(*last.op, op));
  }

  // Two records that a client polled in a row must be adjacent in the log.
  void check_step(const std::string& key, const Log& log, const Record& last,
                  const Record& record) {
    const Op& op = *record.op;
    const auto add = [&](const std::string& code, const std::string& why, const Op* witness) {
      findings_.add(op, (last.op == &op ? "int-" : "") + code, key,
                    history_.process_text(op) + " polled " + record_text(last) + " of key " + key +
                        " and next " + record_text(record) + ", " + why,
                    {last.op, witness});
    };
    if (record.offset <= last.offset) {
      add("nonmonotonic-poll", "but offsets must increase", nullptr);
      return;
    }
    // It exists, because `record` is in the log.
    const Record& next = log.records.upper_bound(last.offset)->second;
    if (next.offset < record.offset) add("poll-skip", "skipping " + record_text(next), next.op);
  }

  void check_losses(const std::string& key, Log& log, std::int64_t from, const Record& polled) {
    auto each = log.unpolled.lower_bound(from);
    for (; each != log.unpolled.end() && each->first <= polled.offset;
         each = log.unpolled.erase(each)) {
      const Record& lost = each->second;
      log.messages[*lost.value].is_lost = true;
      findings_.add(*polled.op, "lost-write", key,
                    sent_text(key, *lost.value, *lost.op) + " with offset " +
                        std::to_string(lost.offset) + ", but no poll returned it, although " +
                        history_.process_text(*polled.op) + " polled " + record_text(polled),
                    {lost.op});
    }
  }

  [[nodiscard]] std::string sent_text(const std::string& key, const Datum& value,
                                      const Op& sender) const {
    return "the send of " + to_brief(value) + " to key " + key +
           (sender.outcome == Outcome::ok
                ? " was acknowledged "
                : ", in a transaction that a poll shows to have committed, ended ") +
           history_.end_text(sender);
  }

  // Polls may lag for any time, so only the final ones must reach the end of each log.
  void check_unseen() {
    std::uint64_t unchecked = 0;
    bool is_unread = false;
    for (const auto& [key, log] : logs_) {
      for (const auto& [value, message] : log.messages) {
        if (!is_unpolled(message) || message.sender->outcome != Outcome::ok) continue;
        const bool was_asked_for =
            log.exhausted.op != nullptr &&
            log.exhausted.offset <= std::max<std::int64_t>(message.offset, 0);
        const Op* const poll = was_asked_for ? log.exhausted.op : last_final_poll_;
        if (poll == nullptr || !completes_before(*message.sender, *poll)) {
          ++unchecked;
          is_unread |= poll == nullptr || objects::begins_before(*poll, *message.sender);
          continue;
        }
        findings_.add(*poll, "unseen", key,
                      sent_text(key, value, *message.sender) +
                          ", but no poll returned it, not even the final ones",
                      {message.sender});
      }
    }
    const std::string sends = count_text(unchecked, "acknowledged send");
    if (is_unread) {
      findings_.report.undecided = "no final poll got as far as " + sends;
    } else if (unchecked > 0) {
      findings_.note(sends + " came too late for the final polls to check");
    }
  }

  const History& history_;
  checking::Findings findings_;
  TreeMap<std::string, Log> logs_;
  TreeMap<std::uint32_t, Client> clients_;
  std::vector<Dependency> dependencies_;
  TreeSet<std::ptrdiff_t> proven_;  // the indices of operations: see find_committed
  const Op* last_send_ = nullptr;
  const Op* last_final_poll_ = nullptr;  // that succeeded, and names no offsets
  bool has_subscribe_ = false;
};

}  // namespace
}  // namespace analysis

Report check_logs(const History& history, const Params& params) {
  return analysis::Analysis(history).run(params.get<bool>("allow_g1c"));
}

}  // namespace rejoin::sim::history::kafka
