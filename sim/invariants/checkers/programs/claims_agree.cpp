#include <string>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::claims_agree {

namespace {

class ClaimsAgree final : public Invariant {
 public:
  ClaimsAgree() : Invariant(fact_set<fact::Claimed>()) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    const auto& claimed = std::get<fact::Claimed>(event.fact);
    count_judgement();
    const auto [at, is_first] =
        first_.try_emplace(claimed.what, First{claimed.value, event.source.node, event.at});
    const First& first = at->second;
    const NodeId node = event.source.node;
    if (first.value == claimed.value || !is_new(node, {})) return;
    const std::string here = to_name(event.source.node);
    Evidence evidence;
    evidence.add_event(first.at, first.node, "claims that " + claimed.what + " is " + first.value)
        .add_event(event.at, event.source.node, "claims that it is " + claimed.value);
    report(event, {.node = node,
                   .says = claimed.what + " is " + first.value + " according to " +
                           to_name(first.node) + ", but " + claimed.value + " according to " + here,
                   .evidence = evidence.lines(),
                   .code = "claims-differ",
                   .fields = Details()
                                 .add("subject", claimed.what)
                                 .add("value", claimed.value)
                                 .add("other_node", first.node)
                                 .add("other_value", first.value)
                                 .take()});
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no node claimed anything"; }

 private:
  struct First {
    std::string value;
    NodeId node;
    MonotonicTime at{};
  };
  TreeMap<std::string, First> first_;
};

[[maybe_unused]] const bool registered = register_invariant<ClaimsAgree>(
    "claims-agree", "all nodes report the same value for a subject, such as the leader of a term",
    "Checked whenever an external system makes a claim. The value must equal that of the first "
    "claim about the same subject, such as the leader of a term or the entry at a log index.",
    {.example = "cluster: { system: { handler: python3 node.py } }\n"
                "check: [claims-agree]",
     .blind_spot =
         "a wrong value on which all nodes agree, or a subject that is claimed only once"});

}  // namespace

}  // namespace rejoin::sim::invariants::claims_agree
