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
  static Json of(const CopyAnswer& it) {
    constexpr const char* kNames[] = {"value", "not-found", "not-owner", "no-answer", "down"};
    return {{"result", kNames[static_cast<std::size_t>(it.kind)]},
            {"write", it.write.is_none() ? Json() : Json(to_name(it.write))}};
  }
  static Json of(const LogLine& it) {
    return {{"at_ns", ns(it.at)}, {"node", to_name(it.node)}, {"text", it.text}};
  }
  static Json of(const Explanation::MergedLog::Line& it) {
    return {{"at_ns", ns(it.at)},
            {"node", it.node},
            {"text", it.text},
            {"count", it.count},
            {"unusual", it.is_unusual}};
  }
  static Json of(const Explanation::MergedLog& it) {
    if (it.lines.empty()) return nullptr;
    return {{"moment_ns", ns(it.moment)}, {"lines", of(it.lines)}, {"omitted", it.omitted}};
  }
  static Json of(const Explanation::Moment& it) {
    return {{"node", to_name(it.node)}, {"from_ns", ns(it.from)}, {"until_ns", ns(it.until)},
            {"before", of(it.before)},  {"after", of(it.after)},  {"current", it.is_current},
            {"main", it.is_main},       {"change", it.is_change}, {"log", of(it.lines)}};
  }
  static Json of(const Explanation::Moments& it) {
    return {
        {"key", it.key},
        {"write", to_name(it.write)},
        {"probes", it.probes},
        {"cut_short", it.is_cut_short},
        {"first_holders", array_of(it.first_holders, [](NodeId each) { return to_name(each); })},
        {"all", of(it.all)}};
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
                    {"chain", AsJson::of(links_with_moments(explanation))},
                    {"moments", AsJson::of(explanation.moments)},
                    {"log", AsJson::of(explanation.chain.log)},
                    {"cause", cause.failure.empty() ? Json() : cause_json(cause)},
                    {"twin", AsJson::of(explanation.twin)},
                    {"runs", explanation.runs},
                    {"interrupted", explanation.interrupted},
                    {"says", AsJson::of(explanation_words(explanation, options))}};
  return report_json(out);
}

}  // namespace rejoin::reports
