// An explanation for scripts and for the page (page/src/views/explanation.ts).

#include "reports/json.hpp"
#include "reports/cause/json.hpp"
#include "reports/explanation/explanation.hpp"

namespace rejoin::reports {
namespace explaining {
namespace {

// A struct, so that each overload sees all the others.
struct AsJson {
  template <class T>
  static Json of(const std::optional<T>& value) {
    return value ? of(*value) : Json();
  }
  template <class T>
  static Json of(const std::vector<T>& values) {
    return array_of(values, [](const T& value) { return of(value); });
  }
  static Json of(const Explanation::Failure& it) {
    return {{"name", it.name},
            {"says", it.says},
            {"at_ns", ns(it.at)},
            {"event", it.event},
            {"expected", it.expected}};
  }
  static Json of(const Explanation::Outcome& it) {
    const char* const result = it.result == Explanation::Result::fails    ? "fails"
                               : it.result == Explanation::Result::passes ? "passes"
                                                                          : "undecided";
    return {{"result", result}, {"says", it.says}, {"pinned", it.pinned}};
  }
  static Json of(const Explanation::Fault& it) {
    return {{"label", it.label},          {"what", it.what},    {"at_ns", or_null(it.at)},
            {"role", need_name(it.need)}, {"cure", it.is_cure}, {"without", of(it.without)}};
  }
  static Json of(const Explanation::Point& it) {
    return {{"event", it.event},
            {"at_ns", ns(it.at)},
            {"passed", it.passed},
            {"undecided", it.undecided}};
  }
  static Json of(const Explanation::Turn& it) {
    return {{"event", it.event},
            {"at_ns", ns(it.at)},
            {"before", it.before},
            {"after", it.after},
            {"what", it.what}};
  }
  static Json of(const Explanation::DecisiveStep& it) {
    return {
        {"label", it.label}, {"what", it.what}, {"at_ns", ns(it.at)}, {"without", of(it.without)}};
  }
  static Json of(const Explanation::Link& it) {
    return {{"at_ns", ns(it.at)}, {"event", it.event}, {"kind", it.kind}, {"says", it.says}};
  }
  static Json of(const Explanation::Pair& it) {
    return {
        {"title", it.title}, {"original", it.original}, {"twin", it.twin}, {"differs", it.differs}};
  }
  static Json of(const Explanation::Twin& it) {
    return {{"without", it.without},
            {"outcome", of(it.outcome)},
            {"partings", of(it.contrast.partings)},
            {"steps", of(it.contrast.steps)},
            {"operations", of(it.contrast.operations)}};
  }
  static Json of(const NextCommand& it) { return {{"command", it.command}, {"why", it.purpose}}; }
  static Json of(const ExplanationWords& it) {
    return {{"headline", it.headline}, {"failure", it.failure}, {"faults", it.faults},
            {"weather", it.weather},   {"chain", it.chain},     {"twin", it.twin},
            {"notes", it.notes},       {"next", of(it.next)}};
  }
};

}  // namespace
}  // namespace explaining

std::string explanation_json(const Explanation& explanation, const ExplanationOptions& options) {
  using explaining::AsJson;
  const FailureCause& cause = explanation.chain.cause;
  const Json out = {{"kind", "explanation"},
                    {"rejoin", options.version},
                    {"scenario", explanation.scenario},
                    {"file", explanation.file},
                    {"seed", explanation.seed},
                    {"failure", AsJson::of(explanation.failure)},
                    {"failures", AsJson::of(explanation.failures)},
                    {"faults", AsJson::of(explanation.faults)},
                    {"causes", explanation.causes},
                    {"weathers", explanation.weathers},
                    {"curve", AsJson::of(explanation.curve)},
                    {"last_chance", AsJson::of(explanation.last_chance)},
                    {"halved", AsJson::of(explanation.halved)},
                    {"decisive_step", AsJson::of(explanation.step)},
                    {"chain", AsJson::of(explanation.chain.links)},
                    {"cause", cause.failure.empty() ? Json() : cause_json(cause)},
                    {"twin", AsJson::of(explanation.twin)},
                    {"runs", explanation.runs},
                    {"interrupted", explanation.interrupted},
                    {"says", AsJson::of(explanation_words(explanation, options))}};
  return dumped(out, 2) + "\n";
}

}  // namespace rejoin::reports
