#include "reports/comparison/advice/risk.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

namespace risk_text {
namespace {

using Words = std::vector<std::string>;

const char* verb_of(HazardHarm harm) {
  switch (harm) {
    case HazardHarm::loss:
      return "loses writes";
    case HazardHarm::resurrection:
      return "brings deleted keys back";
    case HazardHarm::stale:
      return "leaves copies stale";
    case HazardHarm::failure:
      return "fails";
    case HazardHarm::undecided:
      return "has no verdict";
    case HazardHarm::none:
      break;
  }
  return "";
}

void add_once(Words& words, const std::string& word) {
  if (algo::count(words, word) == 0) words.push_back(word);
}

// One harm in one hazard, or in the search if `hazard` is empty.
struct Risk {
  HazardHarm harm{};
  std::string hazard;
  Words winners{};
};

// The worst harms come first.
std::vector<Risk> risks_of(const ComparisonRecord& record, std::optional<std::size_t> condition,
                           Words& winners) {
  std::vector<Risk> out;
  for (const Attack& attack : record.caveats.attacks) {
    if (condition && attack.condition != *condition) continue;
    const std::string label =
        condition ? attack.winner.name : attacked_label(record, attack, attack.winner);
    add_once(winners, label);
    for (const HazardResult& each : attack.winner.results) {
      if (each.harm == HazardHarm::none) continue;
      const std::string hazard = each.is_of_search ? "" : each.name;
      auto risk = algo::find_if(out, [&](const Risk& other) {
        return other.harm == each.harm && other.hazard == hazard;
      });
      if (risk == out.end()) risk = out.insert(risk, {.harm = each.harm, .hazard = hazard});
      add_once(risk->winners, label);
    }
  }
  algo::stable_sort(out, std::greater(), &Risk::harm);
  return out;
}

// `the hazards holder-dies and long-cut and in a short search`
std::string places_of(Words hazards) {
  const bool has_search = std::erase(hazards, "") != 0;
  std::string out;
  if (!hazards.empty())
    out = (hazards.size() == 1 ? "the hazard " : "the hazards ") + join_words(hazards);
  if (has_search) append_item(out, "a short search", " and in ");
  return out;
}

// `loses writes in the hazard fast-clock, and fails in a short search`
std::string predicate_of(const std::vector<Risk>& risks, const Words& winners) {
  TreeMap<HazardHarm, Words> hazards;
  for (const Risk& each : risks) {
    if (each.winners == winners) hazards[each.harm].push_back(each.hazard);
  }
  std::string out;
  std::size_t left = hazards.size();
  for (auto worst = hazards.rbegin(); worst != hazards.rend(); ++worst) {
    const auto& [harm, names] = *worst;
    append_item(out, verb_of(harm) + (" in " + places_of(names)), --left == 0 ? ", and " : ", ");
  }
  return out;
}

// Whether an interruption came before the hazards of some winner had ended.
bool is_unfinished(const ComparisonRecord& record, std::optional<std::size_t> condition) {
  const std::vector<Recommendation>& all = record.recommendations.conditions;
  for (std::size_t i = 0; i < all.size() && !record.stopped.empty(); ++i) {
    if (condition.value_or(i) == i &&
        std::cmp_less(algo::count(record.caveats.attacks, i, &Attack::condition),
                      all[i].winners().size()))
      return true;
  }
  return false;
}

std::string clause_of(const ComparisonRecord& record, std::optional<std::size_t> condition) {
  Words winners;
  const std::vector<Risk> risks = risks_of(record, condition, winners);
  const bool has_gaps = is_unfinished(record, condition);
  std::vector<Words> groups;
  std::string out;
  for (const Risk& each : risks) {
    if (algo::count(groups, each.winners) != 0) continue;
    groups.push_back(each.winners);
    const bool is_one = each.winners.size() == 1;
    std::string subject = (is_one ? "" : "each of ") + join_words(each.winners);
    if (!condition && !has_gaps && each.winners.size() == winners.size())
      subject = is_one ? "it" : "each of them";
    append_item(out, subject + " " + predicate_of(risks, each.winners), "; ");
  }
  if (has_gaps) append_item(out, "the hazards were not all run", "; ");
  return out;
}

}  // namespace
}  // namespace risk_text

std::string risk_clause(const ComparisonRecord& record) {
  return risk_text::clause_of(record, std::nullopt);
}

std::string risk_in(const ComparisonRecord& record, std::size_t condition) {
  return risk_text::clause_of(record, condition);
}

std::string risk_words(const AttackedCandidate& candidate) {
  HazardHarm worst = HazardHarm::none;
  for (const HazardResult& each : candidate.results) worst = std::max(worst, each.harm);
  return risk_text::verb_of(worst);
}

void add_risk_column(const ComparisonRecord& record, Table& table) {
  const std::vector<Recommendation>& conditions = record.recommendations.conditions;
  TreeMap<std::size_t, std::string> risks;
  for (const Attack& attack : record.caveats.attacks) {
    const std::string words = risk_words(attack.winner);
    if (!words.empty() && attack.winner.name == conditions[attack.condition].best()->name)
      risks[attack.condition] = words;
  }
  if (risks.empty()) return;
  // It follows the name, so that a narrow terminal does not split them.
  const auto place = std::ssize(record.recommendations.paths) + 1;
  table.columns.insert(table.columns.begin() + place, {"in hazards"});
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    table.rows[i].insert(table.rows[i].begin() + place,
                         risks.contains(i) ? Cell{risks[i], Paint::bad} : Cell{"-"});
  }
}

std::string attacked_label(const ComparisonRecord& record, const Attack& attack,
                           const AttackedCandidate& candidate) {
  const auto differs = [&candidate](const AttackedCandidate& other) {
    return other.name == candidate.name && other.cell != candidate.cell;
  };
  const bool is_ambiguous = algo::any_of(record.caveats.attacks, [&](const Attack& each) {
    return differs(each.winner) || (each.alternative && differs(*each.alternative));
  });
  if (!is_ambiguous) return candidate.name;
  return candidate.name + " with " +
         join(record.recommendations.conditions[attack.condition].values, "/");
}

}  // namespace rejoin::reports
