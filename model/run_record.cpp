#include "model/run_record.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

namespace {

Verdict verdict_for(Effect effect) {
  if (effect == Effect::vacuous) return Verdict::vacuous;
  return effect == Effect::unknown ? Verdict::unknown : Verdict::fail;
}

Effect effect_behind(Verdict verdict) {
  switch (verdict) {
    case Verdict::pass:
      return Effect::none;
    case Verdict::vacuous:
      return Effect::vacuous;
    case Verdict::unknown:
      return Effect::unknown;
    case Verdict::fail:
    case Verdict::unbounded:
      break;
  }
  return Effect::failure;
}

}  // namespace

std::string_view to_name(Verdict verdict) {
  switch (verdict) {
    case Verdict::pass:
      return "pass";
    case Verdict::fail:
      return "fail";
    case Verdict::vacuous:
      return "vacuous";
    case Verdict::unbounded:
      return "unbounded";
    case Verdict::unknown:
      return "unknown";
  }
  return "?";
}

std::string_view to_name(NodeState state) {
  switch (state) {
    case NodeState::alive:
      return "alive";
    case NodeState::dead:
      return "dead";
    case NodeState::offline:
      return "offline";
    case NodeState::syncing:
      return "syncing";
    case NodeState::unstarted:
      return "unstarted";
    case NodeState::evicted:
      return "evicted";
  }
  return "?";
}

RunRecord::RunRecord() = default;
RunRecord::RunRecord(const RunRecord& other) = default;
RunRecord::RunRecord(RunRecord&& other) noexcept = default;
RunRecord& RunRecord::operator=(const RunRecord& other) = default;
RunRecord& RunRecord::operator=(RunRecord&& other) noexcept = default;
RunRecord::~RunRecord() = default;

void RunRecord::decide(Verdict result, Diagnosis why) {
  verdict = result;
  reason = std::move(why);
}

MonotonicTime RunRecord::timeline_time(MonotonicTime time) const {
  MonotonicTime out = time - setup_time;
  for (const auto& [from, until] : standstills) out -= std::clamp(time, from, until) - from;
  return out;
}

void RunRecord::warn(DeclaredDiagnosis diagnosis) {
  const Effect effect = effect_of(diagnosis.code);
  if (!reason.code.empty() && effect > effect_behind(verdict)) {
    decide(verdict_for(effect), effect == Effect::vacuous
                                    ? Diagnosis{"no-evidence", "inconclusive: " + diagnosis.says}
                                    : diagnosis);
  }
  diagnoses.push_back(std::move(diagnosis));
}

void RunRecord::add_unmet(Diagnosis miss) {
  CHECK_THAT(miss.is_unmet());
  diagnoses.push_back(std::move(miss));
}

std::vector<Diagnosis> RunRecord::unmet() const {
  std::vector<Diagnosis> out = diagnoses;
  algo::erase_if(out, [](const Diagnosis& each) { return !each.is_unmet(); });
  return out;
}

std::vector<Diagnosis> RunRecord::warnings() const {
  std::vector<Diagnosis> out = diagnoses;
  algo::erase_if(out, [](const Diagnosis& each) { return each.is_unmet(); });
  return out;
}

std::string RunRecord::cause_of(const std::string& failure) const {
  const auto found = cause_details.find(failure);
  return found == cause_details.end() ? "" : cause_text(found->second);
}

std::string never_served(const TreeMap<std::string, std::uint64_t>& served) {
  constexpr std::pair<const char*, const char*> kPlainKinds[] = {
      {"writes", "no write was acknowledged"},
      {"reads", "no read was answered"},
      {"creations", "no write of a new key was acknowledged"},
      {"overwrites", "no overwrite was acknowledged"},
      {"deletes", "no delete was acknowledged"},
      {"lookups", "no read of an existing key was answered"}};
  std::string out;
  for (const auto& [kind, clause] : kPlainKinds) {
    const auto found = served.find(kind);
    if (found != served.end() && found->second == 0) append_item(out, clause, " and ");
  }
  if (!out.empty()) return out;
  for (const auto& [function, count] : served) {
    if (count != 0) continue;
    out += (out.empty() ? "no " : " and no ") +
           (function == "txn" ? "transaction of several operations" : '`' + function + '`');
  }
  return out.empty() ? out : out + " succeeded";
}

}  // namespace rejoin
