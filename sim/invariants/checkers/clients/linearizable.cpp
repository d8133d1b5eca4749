#include <optional>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/linearizability/registers.hpp"
#include "sim/history/linearizability/search.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/plain_history.hpp"

namespace rejoin::sim::invariants::linearizable {

namespace {

class Linearizable final : public Invariant {
 public:
  explicit Linearizable(const Params& params)
      : Invariant(fact_set<fact::OperationInvoked, fact::OperationReturned>()),
        limits_{.cache_words_max = params.get<Size>("memory").bytes / 8},
        params_(with_defaults(params, history::registers::checker_params())) {}

  void after(const FactEvent& event, const World& world) override {
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&event.fact)) {
      begin(invoked->operation, world);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&event.fact)) {
      end(returned->operation, world);
    }
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    const auto is_of_probe = [](const Observed& each) { return is_probe(each.operation); };
    algo::erase_if(keys_, [&](const auto& each) {
      return is_only_probed(each.first) && algo::all_of(each.second.operations, is_of_probe);
    });
    for (auto& [key, history] : keys_) {
      // A change that was refused has no effect, ever.
      algo::erase_if(history.operations, [this](const Observed& each) {
        const Operation& operation = each.operation;
        const bool is_refused =
            changes_key(operation.kind) && operation.result == ResultKind::unavailable;
        if (is_refused) refused_.emplace(operation.id, operation);
        return is_refused;
      });
      if (history.answers == 0 || !history.is_register) continue;
      // What reads before it writes was told of later than it began.
      algo::stable_sort(history.operations,
                        [](const Observed& a, const Observed& b) { return a.invoked < b.invoked; });
      check(key, history, world, {at, event});
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no register key was read through a coordinator";
  }

 private:
  using Observed = ObservedOperation;
  struct KeyOperations {
    std::vector<Observed> operations;  // as they were told of; at the end in order of invocation
    std::uint64_t answers = 0;         // of reads
    bool is_register = true;           // false: it is counted, or has elements
    std::uint64_t open_writes = 0;
    std::uint64_t written = 0;  // when the last write returned
    // A read in `operations` that began after every write had returned.
    std::optional<std::size_t> settled{};
  };

  void begin(const Operation& operation, const World& world) {
    if (operation.kind == OperationKind::configure) return;
    if (operation.kind != OperationKind::read || (!operation.direct && !world.forgets_reads()))
      add(operation, world);
  }

  void add(const Operation& operation, const World& world) {
    KeyOperations& history = keys_[operation.key];
    if (operation.kind != OperationKind::read) {
      ++history.open_writes;
      history.settled.reset();
    }
    const Operation* const first =
        history.operations.empty() ? world.preloaded_write(operation.key) : nullptr;
    if (first != nullptr) history.operations.push_back({*first, 0, 0});
    history.is_register = history.is_register && (operation.kind == OperationKind::read ||
                                                  operation.kind == OperationKind::write ||
                                                  operation.kind == OperationKind::remove);
    places_[operation.id] = history.operations.size();
    history.operations.push_back({operation, world.invocation(operation)});
  }

  // While no write is open, the value cannot change. A read that repeats the answer of another one
  // in that time can be linearized exactly if that one can.
  [[nodiscard]] bool is_redundant(const Operation& read, const World& world) const {
    const auto known = keys_.find(read.key);
    if (known == keys_.end()) {
      const Operation* const first = world.preloaded_write(read.key);
      return first != nullptr && read.result == ResultKind::value &&
             read.observed == std::vector{first->id};
    }
    const KeyOperations& history = known->second;
    if (!history.settled || world.invocation(read) <= history.written) return false;
    const Operation& other = history.operations[*history.settled].operation;
    return history.is_register && other.result == read.result && other.observed == read.observed;
  }

  void end(const Operation& operation, const World& world) {
    if (world.forgets_reads() && is_answered_read(operation) && !operation.direct) {
      if (is_redundant(operation, world)) return count_judgement();
      add(operation, world);
    }
    const auto place = places_.find(operation.id);
    if (place == places_.end()) return;
    KeyOperations& history = keys_[operation.key];
    Observed& observed = history.operations[place->second];
    if (observed.returned) return;
    // That a read was refused says nothing of the key.
    if (operation.result == ResultKind::unavailable && !changes_key(operation.kind)) return;
    observed.operation = operation;
    observed.returned = world.order();
    if (operation.kind != OperationKind::read) {
      --history.open_writes;
      history.written = world.order();
      return;
    }
    ++history.answers;
    if (history.open_writes == 0 && observed.invoked > history.written)
      history.settled = place->second;
  }

  // Values are named by their writes. A read of several values, or of one that nobody wrote, gets
  // a name that no write has.
  static history::MicroOp micro_op_of(const Operation& operation, const World& world) {
    const auto name = [](RequestId write) { return history::Datum::text(to_name(write)); };
    if (operation.kind == OperationKind::remove) return {.function = "delete"};
    if (operation.kind == OperationKind::write)
      return {.function = "write", .input = name(operation.id)};
    if (operation.result != ResultKind::value) return {.function = "read"};
    const std::optional<RequestId> write = only_value(operation, world);
    return {.function = "read", .output = write ? name(*write) : history::Datum::text("?")};
  }

  void check(const Key& key, const KeyOperations& all, const World& world, FactTime end) {
    history::History plain = history_of_requests();
    plain.operations.reserve(all.operations.size());
    for (const Observed& each : all.operations) {
      plain.operations.push_back(each.as_op(micro_op_of(each.operation, world)));
    }
    const auto describe = [&](const std::vector<Call>& calls, const auto& operations) {
      // Further violations are only counted, and need no witness.
      if (violations().size() >= kViolationsMax) return report(end.at, end.event, {.key = key});
      KeyOperations checked;
      for (const history::Op* const op : operations) {
        checked.operations.push_back(
            all.operations[static_cast<std::size_t>(op - plain.operations.data())]);
      }
      report(end.at, end.event, refuted(key, checked, calls, world));
    };
    const history::Report result = history::registers::check_and_describe(plain, params_, describe);
    count_judgement(result.checked);
    leave_undecided(result.undecided);
  }

  // Tombstones next to it are no values.
  static std::optional<RequestId> only_value(const Operation& read, const World& world) {
    std::optional<RequestId> out;
    for (const RequestId id : read.observed) {
      const Operation* write = world.find_write(id);
      if (write != nullptr && write->kind == OperationKind::remove) continue;
      if (out) return std::nullopt;
      out = id;
    }
    return out;
  }

  [[nodiscard]] CallText call_text(const Operation& operation, const World& world) const {
    CallText out;
    out.client = to_name(operation.id.client);
    out.invoked = "at " + to_seconds_text(operation.invoked);
    out.returned = "at " + to_seconds_text(operation.returned.value_or(operation.invoked));
    out.value = quoted(operation.value);
    out.unwritten = "no client wrote that value";
    if (operation.kind != OperationKind::read) return out;
    if (operation.result != ResultKind::value) {
      out.value = "NOT FOUND";
    } else if (const auto write = only_value(operation, world)) {
      const Operation* const known = world.find_write(*write);
      if (known != nullptr) out.value = quoted(known->value);
      out.unwritten = refused_.contains(*write) ? "that write was rejected"
                                                : "the write that it named is not one of this key";
    } else if (!operation.observed.empty()) {
      out.value = seen_text(operation.observed, world);
      out.unwritten = "a register holds exactly one written value";
    }
    return out;
  }

  [[nodiscard]] Finding refuted(const Key& key, const KeyOperations& history,
                                const std::vector<Call>& calls, const World& world) const {
    const Witness witness = find_witness(calls, limits_);
    const Observed& breaker = history.operations[witness.breaker];
    Evidence evidence;
    bool refused = false;
    for (const RequestId id : breaker.operation.observed) {
      const auto write = refused_.find(id);
      if (write == refused_.end()) continue;
      evidence.add(write->second);
      refused = true;
    }
    for (const std::size_t i : witness.operations) {
      Operation operation = history.operations[i].operation;
      // It returned when the contradiction was complete: its return is no part of it.
      if (calls[i].returned > calls[witness.breaker].returned) operation.returned.reset();
      evidence.add(operation);
    }
    if (!witness.minimal) {
      evidence.add_event(*breaker.operation.returned, "linearizable", kNotMinimalText);
    }
    const Operation& last = breaker.operation;
    const bool is_read = last.kind == OperationKind::read;
    const char* const code = !is_read                           ? "unexplained-write"
                             : refused                          ? "refused-write-read"
                             : last.result != ResultKind::value ? "not-found"
                             : last.observed.empty()            ? "unwritten-value"
                                                                : "unexplained-read";
    Details details;
    details.add("operations", calls.size()).add("conflicting", witness.operations.size());
    (is_read ? details.read(last) : details.write("write", last)).add("returned", *last.returned);
    const auto describe = [&](std::size_t i) {
      return call_text(history.operations[i].operation, world);
    };
    return {.key = key,
            .says = conflict_text(calls, witness, key, describe),
            .evidence = evidence.lines(),
            .code = code,
            .fields = details.take(),
            .diagram = timeline_of(calls, witness,
                                   [&](std::size_t i) {
                                     return item_of(history.operations[i].operation, describe(i));
                                   }),
            .subject = {.until = FactTime{.at = *last.returned, .order = *breaker.returned}}};
  }

  static Diagram::Item item_of(const Operation& operation, const CallText& text) {
    std::string line = std::string(to_name(operation.kind)) + " " + operation.key;
    if (operation.kind == OperationKind::write) line += " " + text.value;
    if (operation.kind == OperationKind::read) line += " -> " + text.value;
    return {.name = to_name(operation.id), .process = text.client, .lines = {std::move(line)}};
  }

  SearchLimits limits_;
  Params params_;
  TreeMap<Key, KeyOperations> keys_;
  TreeMap<RequestId, std::size_t> places_;  // in its key's operations
  TreeMap<RequestId, Operation> refused_;   // changes
};

[[maybe_unused]] const bool registered = register_invariant<Linearizable>(
    "linearizable", "each key behaves as an atomic register (Herlihy and Wing 1990)",
    "Checked at the end of the run, for each key with an answered read other than a direct read. "
    "Each operation counts as one check. Counters and sets are covered by counters-add-up and "
    "sets-keep-elements instead. An unacknowledged write or delete may have taken effect at any "
    "time, or never. Rejected and unanswered reads are ignored. A read that returns several "
    "values, or a value that no client wrote, is a violation. If the search runs out of memory for "
    "a key, the verdict is UNKNOWN. The evidence is a minimal set of "
    "conflicting operations.",
    {.example = "replicate: raft\ncheck: [linearizable]",
     .blind_spot = "anomalies that span several keys, direct reads, or a lost write whose key is "
                   "never read again",
     .rank = Rank::core},
    false,
    {param_spec("memory", ParamType::size, "128MiB", "memory limit of the search for each key")},
    {.keeps_history = true, .is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::linearizable
