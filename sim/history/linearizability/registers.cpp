#include "sim/history/linearizability/registers.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/text/value_excerpt.hpp"
#include "model/tree_map.hpp"
#include "sim/history/findings.hpp"
#include "sim/history/json.hpp"
#include "sim/history/linearizability/appends.hpp"
#include "sim/history/linearizability/search.hpp"
#include "sim/history/objects.hpp"

namespace rejoin::sim::history::registers {

namespace {

// A witness has every append that a read shows. Only the last ones are listed.
constexpr std::size_t kAppendsShownMax = 8;
// Stands for all initial values that no operation mentions.
constexpr std::string_view kOtherValue = "(a value that no operation mentions)";

CallKind kind_of(const Op& op) {
  const MicroOp& micro_op = op.micro_ops.front();
  if (micro_op.function == "read") return CallKind::read;
  if (micro_op.function == "append") return CallKind::append;
  if (micro_op.function != "cas") return CallKind::write;
  const bool differed = op.outcome == Outcome::ok && micro_op.output == Datum::boolean(false);
  return differed ? CallKind::mismatch : CallKind::exchange;
}

bool is_cas(const Op& op) {
  return op.micro_ops.front().function == "cas";
}

// The value that it read, wrote or appended.
Datum value_of(const Op& op) {
  const MicroOp& micro_op = op.micro_ops.front();
  if (micro_op.function == "delete") return {};
  if (is_cas(op)) return micro_op.input.items()[1];
  return micro_op.function == "read" ? micro_op.output : micro_op.input;
}

// The value that it looked for. For other operations than a compare-and-set, the same as value_of.
Datum sought_by(const Op& op) {
  return is_cas(op) ? op.micro_ops.front().input.items()[0] : value_of(op);
}

struct Rules {
  const History& history;
  bool has_texts = false;
  Datum initial{};  // as `normal` returns it
  SearchLimits limits{};
  bool is_initial_unknown = false;  // `initial` is then one guess

  [[nodiscard]] bool is_run() const { return history.place == History::Place::request; }
  [[nodiscard]] Datum normal(const Datum& value) const {
    if (!has_texts) return objects::comparable(history, value);
    return value.is_nil() ? Datum::text("") : value;
  }
};

// The operations on one key, as the search takes them.
struct Register {
  objects::Operations operations;  // one for each call
  objects::Operations failed;      // changes
  std::vector<Call> calls;
  std::vector<Extension> extensions;
  bool was_observed = false;
};

Register register_of(const Rules& rules, const objects::Operations& operations) {
  Register out;
  TreeMap<Datum, std::uint64_t> versions{{rules.initial, kAbsent}};
  const auto version_of = [&](const Datum& value) {
    return versions.try_emplace(rules.normal(value), versions.size()).first->second;
  };
  NumberedTexts suffixes;
  TreeMap<std::uint32_t, std::size_t> last;  // by process: its latest call that returned
  for (const Op* const op : operations) {
    Call call{.kind = kind_of(*op), .invoked = op->call};
    const bool succeeded = op->outcome == Outcome::ok;
    if (call.kind == CallKind::read && !succeeded) continue;
    if (op->outcome == Outcome::failed) {
      out.failed.push_back(op);
      continue;
    }
    if (call.kind == CallKind::append) {
      const std::string_view suffix = op->micro_ops.front().input.as_text();
      if (suffix.empty()) continue;
      call.version = suffixes.try_emplace(suffix, suffixes.size()).first->second;
    } else {
      call.version = version_of(value_of(*op));
    }
    if (op->micro_ops.front().function == "delete" && call.version == kAbsent) {
      call.kind = CallKind::remove;
    }
    if (is_cas(*op)) call.expected = version_of(sought_by(*op));
    if (succeeded && (call.kind == CallKind::read || is_cas(*op))) out.was_observed = true;
    const auto before = last.find(op->process);
    if (before != last.end() && out.calls[before->second].returned == op->call) {
      call.after = before->second;
    }
    if (succeeded) {
      call.returned = op->end;
      if (before == last.end() || out.calls[before->second].returned <= op->end) {
        last[op->process] = out.calls.size();
      }
    }
    out.calls.push_back(call);
    out.operations.push_back(op);
  }
  if (suffixes.empty()) return out;
  NumberedTexts texts;
  for (const auto& [value, version] : versions) texts.try_emplace(value.as_text(), version);
  out.extensions = extensions_of(texts, suffixes);
  return out;
}

// The values with which a key may have begun, as `normal` returns them. Each is one that an
// operation may have been the first to find, except for the last, which stands for all others.
std::vector<Datum> initial_guesses(const Rules& rules, const objects::Operations& operations) {
  std::vector<Datum> out;
  const auto add = [&out](Datum value) {
    if (algo::count(out, value) == 0) out.push_back(std::move(value));
  };
  TreeSet<std::string_view> suffixes;
  for (const Op* const op : operations) {
    if (kind_of(*op) == CallKind::append) suffixes.insert(op->micro_ops.front().input.as_text());
  }
  const Op* settled = nullptr;  // Once it has completed, the value is known.
  for (const Op* const op : operations) {
    const CallKind kind = kind_of(*op);
    if (op->outcome == Outcome::failed || kind == CallKind::append || kind == CallKind::mismatch ||
        (settled != nullptr && objects::precedes(*settled, *op)))
      continue;
    if (op->outcome == Outcome::ok && (settled == nullptr || op->end < settled->end)) settled = op;
    if (kind == CallKind::write || (kind == CallKind::read && op->outcome != Outcome::ok)) continue;
    const Datum found = rules.normal(sought_by(*op));
    add(found);
    const std::string_view text = found.as_text();
    for (const std::string_view suffix : suffixes) {
      for (auto at = text.find(suffix); at < text.size(); at = text.find(suffix, at + 1))
        add(Datum::text(std::string(text.substr(0, at))));
    }
  }
  add(Datum::text(std::string(kOtherValue)));
  return out;
}

// Returns the first guess under which the key is linearizable, or else one that is undecided, or
// else the one that explains the longest part of the history.
Datum best_initial(Rules rules, const objects::Operations& operations) {
  const std::vector<Datum> guesses = initial_guesses(rules, operations);
  const auto register_from = [&](const Datum& guess) {
    rules.initial = guess;
    return register_of(rules, operations);
  };
  const Datum* out = nullptr;
  for (const Datum& guess : guesses) {
    const Register checked = register_from(guess);
    const Linearizability verdict =
        linearize(checked.calls, rules.limits, checked.extensions).verdict;
    if (verdict == Linearizability::linearizable) return guess;
    if (verdict == Linearizability::undecided) out = &guess;
  }
  if (out != nullptr) return *out;
  std::uint64_t latest = 0;
  out = &guesses.front();
  for (const Datum& guess : guesses) {
    const Register checked = register_from(guess);
    const Witness witness = find_witness(checked.calls, rules.limits, checked.extensions);
    const std::uint64_t broken = checked.operations[witness.breaker]->end;
    if (broken <= latest) continue;
    latest = broken;
    out = &guess;
  }
  return *out;
}

// Describes a key that is not linearizable.
class Explanation {
 public:
  Explanation(const Rules& rules, const Register& checked)
      : rules_(rules),
        history_(rules.history),
        register_(checked),
        witness_(find_witness(checked.calls, rules.limits, checked.extensions)),
        breaker_(*checked.operations[witness_.breaker]) {}

  [[nodiscard]] Violation violation(const std::string& key) const {
    const CallKind kind = kind_of(breaker_);
    const bool finds = kind == CallKind::read || kind == CallKind::exchange;
    const Datum value = sought_by(breaker_);
    const bool is_nothing = rules_.normal(value) == rules_.normal({});
    const char* const code = kind == CallKind::mismatch ? "unexplained-mismatch"
                             : !finds                   ? "unexplained-write"
                             : is_nothing               ? "not-found"
                                                        : "unexplained-read";
    Violation out =
        violation_at(breaker_, code,
                     conflict_text(
                         register_.calls, witness_, rules_.is_run() ? "key " + key : key,
                         [this](std::size_t i) { return call_text(i); }, register_.extensions));
    out.key = key;
    out.fields["operations"] = std::to_string(register_.calls.size());
    out.fields["conflicting"] = std::to_string(witness_.operations.size());
    out.fields["client"] = history_.process_text(breaker_);
    if (!value.is_nil()) out.fields["value"] = to_plain(value);
    add_witness(out);
    if (finds && !has_origin()) {
      add_origin(value, is_nothing, out);
    } else if (finds && !is_nothing && is_before_all_changes()) {
      add_initial_hint(value, out);
    }
    if (rules_.is_initial_unknown) {
      add_note(out,
               "no initial value explains more of the history than " + value_text(rules_.initial));
    }
    if (!witness_.minimal) add_note(out, std::string(kNotMinimalText));
    return out;
  }

 private:
  [[nodiscard]] std::string value_text(const Datum& value) const {
    if (value.is_nil() || (rules_.has_texts && value.as_text().empty())) return "nothing";
    return rules_.is_run() ? to_brief(value) : value_excerpt(to_plain(value), "`");
  }

  [[nodiscard]] std::string when(MonotonicTime time, std::uint64_t line) const {
    if (rules_.is_run()) return "at " + seconds_text(time, history_.time_digits);
    const std::string place = std::string(unit()) + " " + std::to_string(line);
    return history_.has_times
               ? "at " + seconds_text(time, history_.time_digits) + " (" + place + ")"
               : "at " + place;
  }

  [[nodiscard]] std::string_view unit() const {
    return history_.place == History::Place::line ? "line" : "event";
  }

  // A failed change that had begun, and would explain the value that the reader found.
  [[nodiscard]] const Op* failed_origin(const Op& reader) const {
    const Datum value = sought_by(reader);
    const Datum normal = rules_.normal(value);
    objects::Operations begun = register_.failed;
    algo::erase_if(begun,
                   [&reader](const Op* op) { return objects::completes_before(reader, *op); });
    for (const Op* const op : begun) {
      if (rules_.normal(value_of(*op)) == normal) return op;
    }
    for (const Op* const op : begun) {
      const Datum part = value_of(*op);
      if (!rules_.has_texts || part.as_text().empty()) continue;
      // Not if the same text was also submitted by an operation that did not fail.
      const auto is_same = [&part](const Op* other) {
        return kind_of(*other) != CallKind::read && value_of(*other) == part;
      };
      const bool is_part = kind_of(*op) == CallKind::append
                               ? value.as_text().find(part.as_text()) != std::string_view::npos
                               : value.as_text().starts_with(part.as_text());
      if (is_part && algo::none_of(register_.operations, is_same)) return op;
    }
    return nullptr;
  }

  [[nodiscard]] CallText call_text(std::size_t i) const {
    const Op& op = *register_.operations[i];
    const Datum sought = sought_by(op);
    std::string unwritten = "no other operation wrote " + value_text(sought);
    if (const Op* const failed = failed_origin(op)) {
      const Datum part = value_of(*failed);
      unwritten = kind_of(*failed) == CallKind::append ? "the append of " + value_text(part)
                  : rules_.normal(part) == rules_.normal(sought)
                      ? "that write"
                      : "the write of " + value_text(part);
      unwritten += " was rejected";
    } else if (algo::any_of(register_.failed, [&](const Op* later) {
                 return rules_.normal(value_of(*later)) == rules_.normal(sought);
               })) {
      unwritten = sought.is_nil() ? "no delete had begun"
                                  : "no write of " + value_text(sought) + " had begun";
    } else if (rules_.normal(sought) == rules_.normal({})) {
      unwritten = "no operation deleted the key";
    } else if (rules_.has_texts) {
      unwritten = "no sequence of writes and appends produces that value";
    }
    return {.client = history_.process_text(op),
            .value = value_text(value_of(op)),
            .expected = value_text(sought),
            .invoked = when(op.called, op.call_line),
            .returned = when(op.ended, op.end_line),
            .unwritten = std::move(unwritten)};
  }

  [[nodiscard]] std::string action_text(const Op& op) const {
    const bool done = op.outcome == Outcome::ok;
    const std::string value = value_text(value_of(op));
    switch (kind_of(op)) {
      case CallKind::read:
        return "reads " + value;
      case CallKind::exchange:
        return (done ? "replaces " : "asks to replace ") + value_text(sought_by(op)) + " by " +
               value;
      case CallKind::mismatch:
        return "finds another value than " + value_text(sought_by(op));
      case CallKind::append:
        return (done ? "appends " : "asks to append ") + value;
      case CallKind::write:
      case CallKind::remove:
        break;
    }
    if (value_of(op).is_nil()) return done ? "deletes it" : "asks to delete it";
    return (done ? "writes " : "asks to write ") + value;
  }

  // `lines 3 to 5, process 1: reads 3`, as far as it had happened by the moment `until`.
  [[nodiscard]] std::string imported_line(const Op& op, std::uint64_t until) const {
    const bool ended = op.outcome != Outcome::unknown && op.end <= until;
    const bool is_range = ended && op.end_line != op.call_line;
    std::string out = std::string(unit()) + (is_range ? "s " : " ") + std::to_string(op.call_line);
    if (is_range) out += " to " + std::to_string(op.end_line);
    if (history_.has_times) {
      out += ", " + seconds_text(op.called, history_.time_digits);
      if (ended) out += " to " + seconds_text(op.ended, history_.time_digits);
    }
    out += ", " + history_.process_text(op) + ": " + action_text(op);
    if (op.outcome == Outcome::failed) return out + ", which is rejected";
    if (op.outcome == Outcome::unknown) return out + ", with no response";
    return ended ? out : out + ", still in progress";
  }

  void add_evidence(Violation& out, const Op& op, std::uint64_t until) const {
    history_.add_evidence(out, op);
    if (!rules_.is_run()) out.evidence.back().text = imported_line(op, until);
  }

  void add_witness(Violation& out) const {
    const auto is_append = [this](std::size_t i) {
      return register_.calls[i].kind == CallKind::append && i != witness_.breaker;
    };
    auto appends = static_cast<std::size_t>(algo::count_if(witness_.operations, is_append));
    if (appends > kAppendsShownMax) {
      add_note(out, "not shown: " + count_text(appends - kAppendsShownMax, "earlier append"));
    }
    Witness shown{.operations = {}, .blind = {}, .prefix = {}, .breaker = witness_.breaker};
    for (const std::size_t i : witness_.operations) {
      if (is_append(i) && appends-- > kAppendsShownMax) continue;
      shown.operations.push_back(i);
      add_evidence(out, *register_.operations[i], breaker_.end);
      if (algo::count(witness_.blind, i) != 0) {
        out.evidence.back().text += " (only the value that it wrote matters here)";
      }
    }
    out.diagram = timeline_of(register_.calls, shown, [this](std::size_t i) {
      const Op& op = *register_.operations[i];
      return Diagram::Item{.name = history_.name_of(op),
                           .process = history_.process_text(op),
                           .lines = {to_text(op)}};
    });
  }

  // Whether any order of the changes, at any time, produces the value that the breaker found.
  [[nodiscard]] bool has_origin() const {
    const Ancestry ancestry(found_by(register_.calls[witness_.breaker]).value_or(kAbsent),
                            register_.extensions);
    return ancestry.has_version(kAbsent) ||
           algo::any_of(register_.calls, [&ancestry](const Call& call) {
             const auto left = left_by(call);
             return left && ancestry.has_version(*left);
           });
  }

  // Whether the breaker found a value that only later operations wrote, and may have come first.
  [[nodiscard]] bool is_before_all_changes() const {
    const Datum found = rules_.normal(sought_by(breaker_));
    return found != rules_.initial && algo::none_of(register_.operations, [&](const Op* op) {
             if (op == &breaker_ || objects::completes_before(breaker_, *op)) return false;
             const bool is_write =
                 kind_of(*op) != CallKind::read && kind_of(*op) != CallKind::mismatch;
             return is_write &&
                    (objects::precedes(*op, breaker_) || rules_.normal(value_of(*op)) == found);
           });
  }

  void add_origin(const Datum& value, bool is_nothing, Violation& out) const {
    // A collection may be the siblings of a replicated value.
    const bool is_several = kind_of(breaker_) == CallKind::read && value.is_collection();
    if (const Op* const failed = failed_origin(breaker_)) {
      out.code = "refused-write-read";
      add_evidence(out, *failed, failed->end);
    } else if (!is_nothing && !is_several) {
      out.code = "unwritten-value";
      if (rules_.has_texts && !register_.extensions.empty()) return;
      add_initial_hint(value, out);
    }
  }

  void add_initial_hint(const Datum& value, Violation& out) const {
    if (rules_.is_initial_unknown) return;
    add_note(out, initial_value_hint(history_, value) + "; if keys begin with different values, " +
                      (rules_.is_run() ? "set it to " : "pass --set initial=") +
                      std::string(kUnknownInitial));
  }

  const Rules& rules_;
  const History& history_;
  const Register& register_;
  Witness witness_;
  const Op& breaker_;
};

Report check_keys(const History& history, const Params& params, bool has_texts,
                  const Describe& describe = {}) {
  Rules rules{.history = history,
              .has_texts = has_texts,
              .limits = {.cache_words_max = params.get<Size>("memory").bytes / 8}};
  const auto& initial = params.get<std::string>("initial");
  rules.initial =
      has_texts ? Datum::text(initial == "nil" ? "" : initial) : initial_value(history, params);
  rules.is_initial_unknown = initial == kUnknownInitial;

  Report out{.why_unchecked = "no register key was read"};
  std::uint64_t undecided = 0;
  for (const auto& [key, operations] : objects::by_key(history)) {
    if (rules.is_initial_unknown) rules.initial = best_initial(rules, operations);
    const Register checked = register_of(rules, operations);
    if (!checked.was_observed) continue;
    out.checked += checked.calls.size();
    const Linearization found = linearize(checked.calls, rules.limits, checked.extensions);
    if (found.verdict == Linearizability::linearizable) continue;
    if (found.verdict == Linearizability::undecided) {
      if (++undecided == 1) out.undecided = undecided_text(key, checked.calls.size(), found);
    } else if (describe) {
      describe(checked.calls, checked.operations);
    } else {
      out.violations.push_back(Explanation(rules, checked).violation(key));
    }
  }
  if (undecided > 1)
    out.undecided += " (likewise for " + count_text(undecided - 1, "other key") + ")";
  return out;
}

}  // namespace

std::vector<ParamSpec> checker_params() {
  return {param_spec("initial", ParamType::text, "nil",
                     "the value of every key at the start; with `:unknown`, each key of "
                     "`register`, `cas-register` or `kv` may begin with any value"),
          param_spec("memory", ParamType::size, "128MiB",
                     "memory limit of the search for each key; beyond it the result is unknown")};
}

std::string form_problem(const MicroOp& micro_op, bool of_output) {
  if (micro_op.function != "cas") return {};
  if (of_output) {
    if (micro_op.output.is_nil() || micro_op.output.kind() == Datum::Kind::boolean) return {};
    return "the result of `cas` must be true, false or nil, not " + to_brief(micro_op.output);
  }
  if (micro_op.input.kind() == Datum::Kind::list && micro_op.input.items().size() == 2) return {};
  return "`cas` needs [old new], not " + to_brief(micro_op.input);
}

Datum initial_value(const History& history, const Params& params) {
  const auto& initial = params.get<std::string>("initial");
  Datum value = initial == "nil" ? Datum() : Datum::text(initial);
  if (const auto parsed = parse_json(initial)) {
    const bool is_run = history.place == History::Place::request;
    if (is_run || parsed->is_collection() || parsed->is_map()) value = *parsed;
  }
  return objects::comparable(history, value);
}

std::string initial_value_hint(const History& history, const Datum& value) {
  const std::string text = to_plain(value);
  const std::string start =
      "if " + value_excerpt(text, "`") + " is the initial value of every key, ";
  if (history.place == History::Place::request) return start + "set `initial` to that value";
  const auto is_plain = [](char c) { return is_alnum(c) || c == '-' || c == '_' || c == '.'; };
  constexpr std::size_t kShownMax = 40;
  const bool is_word = text.size() <= kShownMax && algo::all_of(text, is_plain);
  return start + "pass --set initial=" + (is_word ? text : "VALUE");
}

Report check_values(const History& history, const Params& params) {
  return checking::vacuous_if_unread(history, check_keys(history, params, false));
}

Report check_and_describe(const History& history, const Params& params, const Describe& describe) {
  return check_keys(history, params, false, describe);
}

Report check_texts(const History& history, const Params& params) {
  return checking::vacuous_if_unread(history, check_keys(history, params, true));
}

}  // namespace rejoin::sim::history::registers
