
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::applied_exactly_once {

namespace {

class AppliedExactlyOnce final : public Invariant {
 public:
  AppliedExactlyOnce() : Invariant(fact_set<fact::CommandApplied>()) {}

  // Every server applies every command, again after a restart, too: what identifies one effect is
  // its place in the log.
  void after(const FactEvent& event, const World& /*world*/) override {
    const auto& applied = std::get<fact::CommandApplied>(event.fact);
    if (applied.request.is_none()) return;
    count_judgement();
    const NodeId node = event.source.node;
    const auto [at, is_first] = effects_.try_emplace({applied.group, applied.request},
                                                     Effect{applied.index, node, event.at});
    const Effect& first = at->second;
    if (first.index == applied.index || !is_new(node, {})) return;
    const std::string request = "request " + to_name(applied.request);
    const std::string first_index = std::to_string(first.index.value);
    const std::string index = std::to_string(applied.index.value);
    Evidence evidence;
    evidence.add_event(first.at, first.node, "applies " + request + " at index " + first_index)
        .citing({applied.request})
        .add_event(event.at, node, "applies " + request + " at index " + index)
        .citing({applied.request});
    report(event, {.node = node,
                   .says = request + " took effect twice: at index " + first_index +
                           " of the log, and on " + to_name(node) + " again at index " + index,
                   .evidence = evidence.in_group(applied.group).lines(),
                   .code = "applied-twice",
                   .fields = Details()
                                 .add("request", to_name(applied.request))
                                 .add("first_index", first_index)
                                 .add("index", index)
                                 .take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no client request took effect in the log";
  }

 private:
  struct Effect {
    LogIndex index;
    NodeId node;
    MonotonicTime at{};
  };
  TreeMap<std::pair<GroupId, RequestId>, Effect> effects_;
};

[[maybe_unused]] const bool registered = register_invariant<AppliedExactlyOnce>(
    "applied-exactly-once", "a client's request takes effect only once in the log",
    "Checked whenever a command with a request id is applied. Retries can put a request into the "
    "log several times, and servers replay the log after a restart, but only one log entry per "
    "request may take effect. See the Raft dissertation, section 6.3.",
    {.example = "replicate: raft\n"
                "check: [applied-exactly-once]",
     .blind_spot = "requests that are never applied, or commands without a request id"});

}  // namespace

}  // namespace rejoin::sim::invariants::applied_exactly_once
