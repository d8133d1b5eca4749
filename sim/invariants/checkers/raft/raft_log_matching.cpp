#include <tuple>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_log_matching {

namespace {

// Two logs that agree in (index, term) of an entry agree in all before it: by induction it is
// enough that all entries of one (index, term) have the same content and the same predecessor.
class RaftLogMatching final : public Invariant {
 public:
  RaftLogMatching() : Invariant(RaftShadow::kInterests) {}

  void before(const FactEvent& event, const World& /*world*/) override {
    if (const auto* fact = std::get_if<fact::EntryAppended>(&event.fact)) judge(event, *fact);
    shadow_.absorb(event);
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no server appended an entry"; }

 private:
  struct Append {
    NodeId node;
    MonotonicTime at{};
  };
  struct Seen {
    std::uint64_t digest = 0;
    std::optional<Term> previous;
    Append origin;         // who appended it first
    Append with_previous;  // who first showed what is before it
  };

  void judge(const FactEvent& event, const fact::EntryAppended& fact) {
    count_judgement();
    const NodeId node = event.source.node;
    const Append now{node, event.at};
    std::optional<Term> previous;
    if (const ShadowServer* server = shadow_.find(fact.group, node)) {
      previous = server->log.term_at(LogIndex(fact.index.value - 1));
    } else if (fact.index == LogIndex(1)) {
      previous = Term(0);
    }
    const auto [at, is_first] = seen_.try_emplace({fact.group, fact.index, fact.term},
                                                  Seen{fact.digest, previous, now, now});
    Seen& first = at->second;
    if (is_first) return;
    if (!first.previous) {
      first.previous = previous;
      first.with_previous = now;
    }
    if (first.digest != fact.digest) {
      tell(event, fact, first.origin, "other-content",
           "with different content than on " + to_name(first.origin.node));
    } else if (previous && *previous != *first.previous) {
      tell(event, fact, first.with_previous, "other-predecessor",
           "after an entry of term " + std::to_string(previous->value) + ", which on " +
               to_name(first.with_previous.node) + " is of term " +
               std::to_string(first.previous->value));
    }
  }

  void tell(const FactEvent& event, const fact::EntryAppended& fact, const Append& first,
            const char* code, const std::string& how) {
    const NodeId other = first.node;
    const NodeId node = event.source.node;
    if (!is_new(node, {})) return;
    const std::string entry =
        "entry " + std::to_string(fact.index.value) + " of term " + std::to_string(fact.term.value);
    Evidence evidence;
    evidence.add_event(first.at, other, "has appended " + entry)
        .add_event(event.at, node, "appends " + entry + " " + how);
    report(event, {.node = node,
                   .says = "the logs of " + to_name(other) + " and " + to_name(node) +
                           " do not match: " + to_name(node) + " appended " + entry + " " + how +
                           group_suffix(fact.group),
                   .evidence = evidence.in_group(fact.group).lines(),
                   .code = code,
                   .fields = Details()
                                 .add("index", fact.index.value)
                                 .add("term", fact.term.value)
                                 .add("other_node", other)
                                 .take()});
  }

  RaftShadow shadow_;
  TreeMap<std::tuple<GroupId, LogIndex, Term>, Seen> seen_;
};

[[maybe_unused]] const bool registered = register_invariant<RaftLogMatching>(
    "raft-log-matching",
    "two logs with an entry of the same index and term are the same up to that entry",
    "Checked whenever an entry is appended. Entries with the same index and term must have the "
    "same content, and their preceding entries must have the same term. See Log Matching in the "
    "Raft paper, figure 3.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [raft-log-matching]",
     .blind_spot =
         "logs that are too short, or that have entries of different terms at one index"});

}  // namespace

}  // namespace rejoin::sim::invariants::raft_log_matching
