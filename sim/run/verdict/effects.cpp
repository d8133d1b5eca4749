#include "sim/run/verdict/effects.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

namespace {

// The thing that has no result because of the gap. Its code stands for the whole run.
std::string subject_of_gap(const Diagnosis& gap) {
  if (gap.fields.contains("invariant")) return gap.field("invariant");
  if (gap.fields.contains("step")) return "step " + gap.field("step");
  return gap.code;
}

std::string reason_of_gap(const Diagnosis& gap) {
  return gap.fields.contains("why") ? gap.field("why") : gap.says;
}

}  // namespace

bool accepts_gap(const Expectation& expect, const Diagnosis& gap) {
  if (expect.nothing && gap.fields.contains("fault")) return true;
  return algo::any_of(expect.vacuous, [&gap](const std::string& name) {
    return name == gap.code || name == gap.field("fault") || name == gap.field("invariant");
  });
}

void apply_input_errors(RunRecord& record) {
  const auto found = algo::find_if(record.diagnoses, [](const Diagnosis& each) {
    return effect_of(each.code) == Effect::input_error;
  });
  if (found == record.diagnoses.end()) return;
  Violation& error = record.violations.emplace_back();
  error.invariant = "programs-behave";
  error.at = record.virtual_end;
  error.says = found->says;
  error.code = kInputError;
  error.fields = found->fields;
}

std::vector<std::string> apply_gaps(const Expectation& expect, RunRecord& record) {
  std::vector<std::string> out;
  TreeMap<std::string, std::vector<std::string>> steps;  // by reason
  for (const Diagnosis& each : record.diagnoses) {
    const Effect effect = effect_of(each.code);
    if (!is_gap(effect) || accepts_gap(expect, each)) continue;
    if (effect == Effect::unknown) {
      record.scope.undecided.try_emplace(subject_of_gap(each),
                                         VerdictScope::Gap{each.code, reason_of_gap(each)});
    } else if (each.fields.contains("step")) {
      steps[reason_of_gap(each)].push_back(each.field("step"));
    } else {
      out.push_back(reason_of_gap(each));
    }
  }
  for (const auto& [reason, labels] : steps)
    out.push_back(reason + (labels.size() == 1 ? " (step " : " (steps ") + list_text(labels) + ")");
  return out;
}

}  // namespace rejoin::sim
