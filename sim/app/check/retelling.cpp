#include "sim/app/check/retelling.hpp"

#include <algorithm>
#include <limits>
#include <span>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/page.hpp"
#include "sim/invariants/judges.hpp"

namespace rejoin::app {

namespace retelling {
namespace {

using sim::history::Datum;
using sim::history::History;
using sim::history::Op;
using sim::history::Outcome;

OperationKind kind_of(const Op& op) {
  const std::string& function = op.micro_ops.front().function;
  if (function == "write" || function == "cas") return OperationKind::write;
  if (function == "delete") return OperationKind::remove;
  if (function == "increment") return OperationKind::increment;
  if (function == "add") return OperationKind::add;
  return function == "discard" ? OperationKind::discard : OperationKind::read;
}

Key key_of(const Op& op) {
  const Datum& key = op.micro_ops.front().key;
  return key.is_nil() ? "register" : to_plain(key);
}

// The value that it wrote or read.
const Datum& content_of(const Op& op) {
  const sim::history::MicroOp& only = op.micro_ops.front();
  if (only.function == "cas") return only.input.items()[1];
  return only.function == "read" ? only.output : only.input;
}

Value value_of(const Op& op) {
  return content_of(op).is_nil() ? "" : to_plain(content_of(op));
}

bool had_no_effect(const Op& op) {
  const sim::history::MicroOp& only = op.micro_ops.front();
  return op.outcome == Outcome::failed ||
         (only.function == "cas" && only.output == Datum::boolean(false));
}

bool changes_set(OperationKind kind) {
  return kind == OperationKind::add || kind == OperationKind::discard;
}

// Sets are read as elements with a comma and a space between them: no element has that.
Value element_of(Value text) {
  for (std::size_t at = text.find(", "); at != Value::npos; at = text.find(", ", at)) {
    text[at + 1] = '\x1f';
  }
  return text;
}

// The writes of one value to one key, which a read cannot distinguish.
struct Writers {
  RequestId oldest;             // the first to be invoked
  RequestId acknowledged;       // the last to be acknowledged
  std::vector<RequestId> open;  // without an acknowledgement so far

  // No other one is newer.
  [[nodiscard]] RequestId newest() const { return open.empty() ? acknowledged : open.back(); }
};

// Publishes the facts that a run with this history would have published.
class Retelling {
 public:
  Retelling(const History& history, const std::string* initial, sim::Judges& judges)
      : history_(history), initial_(initial), judges_(judges) {
    for (const Op& operation : history.operations) {
      if (changes_set(kind_of(operation))) sets_.insert(key_of(operation));
      if (kind_of(operation) == OperationKind::increment) counters_.insert(key_of(operation));
      clients_ = std::max(clients_, operation.process + 1);
    }
  }

  void tell() {
    now_ = history_.operations.front().called;
    if (initial_ != nullptr) tell_initial();
    std::vector<Event> events;
    for (std::size_t i = 0; i < history_.operations.size(); ++i) {
      const Op& operation = history_.operations[i];
      events.push_back({.moment = operation.call, .ends = false, .operation = i});
      if (operation.outcome != Outcome::unknown) {
        events.push_back({.moment = operation.end, .ends = true, .operation = i});
      }
    }
    algo::stable_sort(events, {}, [](auto& it) { return std::pair(it.moment, it.ends); });
    for (std::size_t from = 0; from < events.size();) {
      std::size_t to = from + 1;
      while (to < events.size() && events[to].moment == events[from].moment) ++to;
      if (to - from > 1) keep_client_in_order(events, from, to);
      for (; from < to; ++from) events[from].ends ? end(events[from]) : begin(events[from]);
    }
    judges_.at_end(now_, line_);
  }

  [[nodiscard]] std::uint64_t unexplained() const { return unexplained_; }

 private:
  struct Event {
    std::uint64_t moment = 0;
    bool ends = false;
    std::size_t operation = 0;
  };

  // Calls come before ends at one moment, so that they are concurrent. One client alone can go on
  // at that moment, and keep its own order: among several, either order would say too much.
  void keep_client_in_order(std::vector<Event>& events, std::size_t from, std::size_t to) {
    const auto begin = events.begin() + static_cast<std::ptrdiff_t>(from);
    const auto end = events.begin() + static_cast<std::ptrdiff_t>(to);
    const auto client_of = [this](const Event& event) {
      return history_.operations[event.operation].process;
    };
    TreeSet<std::uint32_t> ending;
    for (auto at = begin; at != end; ++at) {
      const bool began_before = history_.operations[at->operation].call < at->moment;
      if (at->ends && began_before) ending.insert(client_of(*at));
    }
    TreeSet<std::uint32_t> going_on;
    for (auto at = begin; at != end; ++at) {
      if (!at->ends && ending.contains(client_of(*at))) going_on.insert(client_of(*at));
    }
    if (going_on.size() != 1) return;
    // Calls of others, what this one had under way, its calls, ends of others.
    const auto rank = [&](const Event& event) {
      if (client_of(event) != *going_on.begin()) return event.ends ? 3 : 0;
      if (!event.ends) return 2;
      return history_.operations[event.operation].call < event.moment ? 1 : 3;
    };
    algo::stable_sort(std::span(begin, end), {}, rank);
  }

  [[nodiscard]] Operation retold(const Op& past) const {
    Operation out;
    // Of client and line, so that people find it; of a file without lines, its event.
    out.id = {ClientId(past.process), past.call_line};
    out.kind = kind_of(past);
    out.key = key_of(past);
    out.level = past.level;
    out.direct = past.direct;
    out.via = past.node;
    out.session = past.session;
    out.invoked = past.called;
    if (out.kind == OperationKind::write && content_of(past).is_nil()) {
      out.kind = OperationKind::remove;
    }
    if (out.kind != OperationKind::read) out.value = value_of(past);
    if (changes_set(out.kind)) out.value = element_of(std::move(out.value));
    return out;
  }

  void publish(Fact fact) { judges_.on_fact(now_, line_, FactSource{}, fact); }

  // Every key as if somebody had written to it before anything else happened.
  void tell_initial() {
    TreeSet<Key> keys;
    for (const Op& operation : history_.operations) {
      const Key key = key_of(operation);
      if (!sets_.contains(key) && !counters_.contains(key)) keys.insert(key);
    }
    std::uint64_t n = 0;
    for (const Key& key : keys) {
      Operation write;
      write.id = {ClientId(clients_), ++n};
      write.kind = OperationKind::write;
      write.key = key;
      write.value = *initial_;
      write.level = kUnstatedConsistency;
      publish(fact::OperationInvoked{write});
      write.returned = now_;
      write.result = ResultKind::ok;
      publish(fact::OperationReturned{write});
      writers_[{key, write.value}] = {.oldest = write.id, .acknowledged = write.id, .open = {}};
    }
  }

  void begin(const Event& event) {
    const Op& past = history_.operations[event.operation];
    now_ = std::max(now_, past.called);
    line_ = past.call_line;
    const Operation operation = retold(past);
    if (operation.kind == OperationKind::write) {
      Writers& writers = writers_[{operation.key, operation.value}];
      if (writers.oldest.is_none()) writers.oldest = operation.id;
      writers.open.push_back(operation.id);
    }
    publish(fact::OperationInvoked{operation});
  }

  void end(const Event& event) {
    const Op& past = history_.operations[event.operation];
    // It stays open, which also allows that it had no effect.
    if (had_no_effect(past)) return;
    now_ = std::max(now_, past.ended);
    line_ = past.end_line;
    Operation operation = retold(past);
    operation.returned = now_;
    if (operation.kind == OperationKind::read) return answer(past, std::move(operation));
    if (operation.kind == OperationKind::write) {
      Writers& writers = writers_[{operation.key, operation.value}];
      writers.acknowledged = operation.id;
      std::erase(writers.open, operation.id);
    }
    operation.result = ResultKind::ok;
    publish(fact::OperationReturned{operation});
  }

  void answer(const Op& past, Operation operation) {
    const bool is_found = !content_of(past).is_nil();
    operation.result = is_found ? ResultKind::value : ResultKind::not_found;
    operation.value = value_of(past);
    if (sets_.contains(operation.key)) {
      operation.value = set_text(past);
    } else if (!counters_.contains(operation.key) && is_found) {
      return answer_value(past, std::move(operation));
    }
    publish(fact::OperationReturned{operation});
  }

  void answer_value(const Op& past, Operation operation) {
    std::vector<const Writers*> found;
    const auto look_up = [&](const Value& value) {
      const auto at = writers_.find({operation.key, value});
      if (at != writers_.end()) found.push_back(&at->second);
    };
    look_up(operation.value);
    const std::vector<Value> siblings = items_of(past);
    if (found.empty() && !siblings.empty()) {
      for (const Value& item : siblings) look_up(item);
      if (found.size() != siblings.size()) found.clear();
      if (!found.empty()) {
        operation.value = siblings.front();
        operation.others.assign(siblings.begin() + 1, siblings.end());
      }
    }
    // Whoever wrote it, it has no place in the order of writes.
    if (found.empty()) {
      ++unexplained_;
      return;
    }
    bool is_certain = true;
    for (const Writers* const each : found) {
      operation.observed.push_back(each->newest());
      is_certain = is_certain && each->newest() == each->oldest;
    }
    if (is_certain) return publish(fact::OperationReturned{operation});
    // The answer is judged by the newest writes that it may show, and the session goes on with the
    // oldest: an answer that is none adds to what a session has seen, and is judged by nobody.
    Operation judged = operation;
    judged.session = std::numeric_limits<std::uint32_t>::max();
    publish(fact::OperationReturned{judged});
    operation.result = ResultKind::unavailable;
    operation.observed.clear();
    for (const Writers* const each : found) operation.observed.push_back(each->oldest);
    publish(fact::OperationReturned{operation});
  }

  static std::vector<Value> items_of(const Op& read) {
    std::vector<Value> out;
    if (!content_of(read).is_collection()) return out;
    for (const Datum& item : content_of(read).items()) out.push_back(to_plain(item));
    return out;
  }

  static Value set_text(const Op& read) {
    std::vector<Value> elements = items_of(read);
    std::sort(elements.begin(), elements.end());
    Value out;
    for (Value& element : elements) append_item(out, element_of(std::move(element)));
    return out;
  }

  const History& history_;
  const std::string* initial_;
  sim::Judges& judges_;
  TreeSet<Key> sets_;
  TreeSet<Key> counters_;
  std::uint32_t clients_ = 0;
  TreeMap<std::pair<Key, Value>, Writers> writers_;
  std::uint64_t unexplained_ = 0;
  MonotonicTime now_{};
  std::uint64_t line_ = 0;
};

}  // namespace
}  // namespace retelling

std::vector<std::string> history_invariants() {
  constexpr sim::FactSet clients =
      sim::fact_set<fact::OperationInvoked, fact::OperationReturned, fact::OperationAbandoned>();
  // Some look into stores, too, where there are any.
  constexpr sim::FactSet known =
      clients | sim::fact_set<fact::RecordWritten, fact::ContextRequested>();
  std::vector<std::string> out;
  for (const sim::InvariantSpec& spec : sim::Invariants::all()) {
    const Params params = default_params(spec.params);
    if (params.all().size() != spec.params.size()) continue;  // it has to be told something
    const sim::FactSet interests = spec.make(params)->interests();
    // Which write a server named is what no history from elsewhere says.
    const bool needs_names = spec.name == "answers-name-their-writes";
    if ((interests & clients) != 0 && (interests & ~known) == 0 && !needs_names) {
      out.emplace_back(spec.name);
    }
  }
  return out;
}

void retell(const sim::history::History& history, const std::vector<std::string>& invariants,
            const std::string* initial, CheckedFile& out) {
  sim::Judges judges({.nodes = 1,
                      .partitions = 1,
                      .copies = 1,
                      .system = Capabilities{},
                      .time_digits = history.time_digits},
                     invariants);
  retelling::Retelling facts(history, initial, judges);
  facts.tell();
  const std::vector<Violation> violations = judges.violations();
  out.violations.insert(out.violations.end(), violations.begin(), violations.end());
  for (const auto& [name, count] : judges.judged()) out.checked[name] += count;
  out.vacuous.merge(judges.unjudged());
  for (const auto& [name, gap] : judges.undecided()) out.undecided[name] = gap.why;
  if (facts.unexplained() != 0) {
    out.add_note(
        reports::counted(facts.unexplained(), "read") +
        " returned a value that no client had written; only `linearizable` checks such reads");
  }
  if (violations.empty()) return;
  const bool has_lines = history.place != sim::history::History::Place::event;
  out.add_note("client-1/17 means the operation that " + std::string(history.who) + " 1 began on " +
               (has_lines ? "line" : "event") + " 17");
  for (const auto& [client, name] : history.names) {
    out.add_note("client-" + std::to_string(client) + " is `" + name + "`");
  }
  if (!history.has_times) {
    out.add_note("the history has no times, so each event counts as one second");
  }
}

}  // namespace rejoin::app
