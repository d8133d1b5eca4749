#include <string>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::assertions_hold {

namespace {

// Failures are grouped by their code, so each assertion has its own.
std::string code_of(const fact::Asserted& assertion) {
  std::string out = assertion.kind + '-';
  for (const char c : assertion.message) {
    const char lower = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if ((lower >= 'a' && lower <= 'z') || (lower >= '0' && lower <= '9')) {
      out += lower;
    } else if (!out.ends_with('-')) {
      out += '-';
    }
  }
  if (out.ends_with('-')) out.pop_back();
  return out;
}

class AssertionsHold final : public Invariant {
 public:
  AssertionsHold() : Invariant(fact_set<fact::Asserted>()) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    const auto& assertion = std::get<fact::Asserted>(event.fact);
    const std::string name = assertion.kind + " \"" + assertion.message + '"';
    const bool is_existential = assertion.kind == "sometimes" || assertion.kind == "reachable";
    const bool counts = assertion.is_hit && (assertion.holds || !is_existential);
    if (assertion.must_be_hit) goals_[name] += counts ? 1U : 0U;
    // An `unreachable` holds by being declared and never hit.
    if (assertion.is_hit || assertion.kind == "unreachable") count_judgement();
    if (!assertion.is_hit) return;
    if (assertion.holds || is_existential || !failed_.insert(name).second) return;
    const FactSource& source = event.source;
    const std::string host = source.node.is_none() ? to_name(source.client) : to_name(source.node);
    Evidence evidence;
    const std::string& details = assertion.values.empty() ? assertion.details : assertion.values;
    evidence.add_item({.at = event.at, .node = source.node}, host,
                      details.empty() ? "reported it without details" : "details: " + details);
    report_another(
        event,
        {.node = source.node,
         .says = "the assertion " + name + " failed on " + host +
                 (assertion.where.empty() ? "" : ", at " + assertion.where) +
                 (assertion.values.empty() ? "" : ", with " + assertion.values),
         .evidence = evidence.lines(),
         .code = code_of(assertion),
         .fields =
             Details().add("message", assertion.message).add("where", assertion.where).take()});
  }

  [[nodiscard]] TreeMap<std::string, std::uint64_t> search_goals() const override { return goals_; }
  [[nodiscard]] std::string why_vacuous() const override {
    return "no program evaluated an assertion";
  }

 private:
  TreeMap<std::string, std::uint64_t> goals_;
  TreeSet<std::string> failed_;
};

[[maybe_unused]] const bool registered = register_invariant<AssertionsHold>(
    "assertions-hold", "the Antithesis SDK assertions in real programs hold",
    "Checked whenever a program writes an assertion to ANTITHESIS_SDK_LOCAL_OUTPUT or to *.jsonl "
    "below ANTITHESIS_OUTPUT_DIR, which this check sets. It is always on for programs with "
    "`roles`, "
    "`setup`, `processes`, `files`, `mounts`, `first-start`, `leader` or `driver`. "
    "A false `always` or a reached `unreachable` is a "
    "violation. Each `sometimes`, `reachable` and `always` must be satisfied in some seed of a "
    "search, or the search fails, and guided search favours runs that satisfy new ones. An "
    "assertion that is never reached is known only if the SDK declares it. "
    "With `limits.audit`, it also reports the assertions of the built-in protocols.",
    {.example = "cluster:\n"
                "  system:\n"
                "    program: ./server --listen {address}:8080\n"
                "    read: GET :8080/{key}\n"
                "    write: PUT :8080/{key} {value}\n"
                "check: [assertions-hold]",
     .blind_spot = "properties that the program does not assert, or unreached assertions that its "
                   "SDK does not declare"},
    false, {}, {.names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::assertions_hold
