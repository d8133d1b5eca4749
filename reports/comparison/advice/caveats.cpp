#include "reports/comparison/advice/caveats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/advice/risk.hpp"
#include "reports/comparison/words.hpp"
#include "reports/shell_word.hpp"

namespace rejoin::reports {

namespace caveat_words {
namespace {

using Result = HazardResult::Outcome;

using Results = std::vector<HazardResult>;

constexpr std::size_t kNamedMax = 3;

std::size_t count_of(const Results& results, Result outcome) {
  return static_cast<std::size_t>(algo::count(results, outcome, &HazardResult::outcome));
}

std::size_t survived_in(const Results& results) {
  return count_of(results, Result::survived) + count_of(results, Result::late);
}

Results only(Results results, const auto& is_wanted) {
  algo::erase_if(results, std::not_fn(is_wanted));
  return results;
}

// `a, b or c`, or `a, b, c or 4 more`
std::string some_of(std::vector<std::string> items, std::size_t most, const char* conjunction) {
  if (items.size() > most + 1) {
    const std::size_t more = items.size() - most;
    items.resize(most);
    items.push_back(fmt::format("{} more", more));
  }
  return join_words(items, conjunction);
}

// `survives 6 of 7 hazards (2 only through its pass every 10m)`
std::string score_of(const AttackedCandidate& candidate) {
  const Results search = only(candidate.results, &HazardResult::is_of_search);
  const Results plain = only(candidate.results, std::not_fn(&HazardResult::is_of_search));
  const std::size_t late = count_of(plain, Result::late);
  const std::size_t survived = survived_in(plain);
  const std::size_t tried = survived + count_of(plain, Result::harmed);
  std::vector<std::string> scores;
  if (tried != 0) {
    const Duration period = std::ranges::max(plain, {}, &HazardResult::period).period;
    scores.push_back(fmt::format("{} {}{}",
                                 survived == tried ? "all" : fmt::format("{} of", survived),
                                 counted(tried, "hazard"),
                                 late == 0 ? ""
                                           : fmt::format(" ({} only through its pass every {})",
                                                         late, to_text(ParamValue(period)))));
  }
  if (count_of(search, Result::untested) != search.size()) {
    scores.push_back(survived_in(search) == search.size()
                         ? "a short search"
                         : fmt::format("{} of {} of a short search", survived_in(search),
                                       counted(search.size(), "part")));
  }
  return "survives " + join_words(scores);
}

// The harms that not every candidate has, with the worst first if they do not all fit.
Results own_harms(const ComparisonRecord& record, const AttackedCandidate& candidate) {
  Results out = only(candidate.results, [&record](const HazardResult& each) {
    return each.outcome == Result::harmed &&
           algo::count(record.caveats.shared, each.name, &SharedHazard::name) == 0;
  });
  if (out.size() > kNamedMax) algo::stable_sort(out, std::greater(), &HazardResult::harm);
  return out;
}

std::string harm_clause(const Results& harms) {
  const auto words = [](const HazardResult& each) { return each.title + " (" + each.detail + ")"; };
  return "does not survive " + some_of(texts_of(harms, words), kNamedMax, "or");
}

// Empty if the candidate was tested in all that it could have been.
std::string untested_sentence(const AttackedCandidate& candidate) {
  const Results untested = only(
      candidate.results, [](const HazardResult& each) { return each.outcome == Result::untested; });
  std::string out;
  if (!untested.empty()) {
    const auto has_first_reason = [&untested](const HazardResult& each) {
      return each.detail == untested.front().detail;
    };
    out = fmt::format("{} ({}{})", some_of(names_of(untested), kNamedMax, "and"),
                      algo::all_of(untested, has_first_reason) ? "" : untested.front().name + ": ",
                      untested.front().detail);
  }
  if (candidate.is_external) append_item(out, kUntestedExpiry, "; ");
  return out.empty() ? out : " Not tested: " + out + ".";
}

std::string alternative_sentence(const ComparisonRecord& record, const Attack& attack) {
  if (!attack.alternative) return " No qualifying candidate was seen to do better.";
  const AttackedCandidate& other = *attack.alternative;
  const Results harms = own_harms(record, other);
  const bool has_one_cost = record.recommendations.conditions.size() == 1;
  return fmt::format(
      " The cheapest that does better is {}{}, which {}{}.", other.name,
      has_one_cost ? " at " + value_text(record.goal.minimize, attack.alternative_cost) : "",
      score_of(other), harms.empty() ? "" : ", and " + harm_clause(harms));
}

std::string sentence_of(const ComparisonRecord& record, const Attack& attack) {
  const AttackedCandidate& winner = attack.winner;
  const std::string name = attacked_label(record, attack, winner);
  if (count_of(winner.results, Result::untested) == winner.results.size()) {
    const Results plain = only(winner.results, std::not_fn(&HazardResult::is_of_search));
    return fmt::format("No hazard fits {}: {}.", name, plain.back().detail);
  }
  const Results harms = own_harms(record, winner);
  return fmt::format(
      "Hazards: {} {}.{}{}", name, harms.empty() ? score_of(winner) : harm_clause(harms),
      harms.empty() ? "" : alternative_sentence(record, attack), untested_sentence(winner));
}

// Says how the winners can survive a hazard that harms them all.
std::string remedy_sentence(const ComparisonRecord& record, const std::string& hazard) {
  TreeMap<std::string, std::vector<std::string>> cured;  // by flags
  std::string usual;
  for (const Attack& attack : record.caveats.attacks) {
    const auto result = algo::find(attack.winner.results, hazard, &HazardResult::name);
    if (result == attack.winner.results.end()) continue;
    if (usual.empty()) usual = result->usual_remedy;
    if (result->remedy.empty()) continue;
    std::vector<std::string>& names = cured[remedy_flags(*result)];
    const std::string label = attacked_label(record, attack, attack.winner);
    if (algo::count(names, label) == 0) names.push_back(label);
  }
  if (cured.empty())
    return usual.empty() ? "No remedy is known."
                         : "No remedy is confirmed; the usual one is " + usual + ".";
  const std::string reruns = join(cured, ", and ", [](const auto& each) {
    return fmt::format("{} survived with `{}`", join_words(each.second), each.first);
  });
  return "Remedy: in a rerun, " + reruns + ". Compare again to see the cost.";
}

// `a clock that is 500ms fast (2 writes lost)`
std::string shared_words(const ComparisonRecord& record, const SharedHazard& hazard) {
  const std::string title = hazard.title.empty() ? "the hazard " + hazard.name : hazard.title;
  if (!hazard.detail.empty()) return title + " (" + hazard.detail + ")";
  const Attack& first = record.caveats.attacks.front();
  const auto result = algo::find(first.winner.results, hazard.name, &HazardResult::name);
  return fmt::format("{} ({}: {})", title, attacked_label(record, first, first.winner),
                     result->detail);
}

Cell cell_of(const HazardResult& result) {
  if (result.outcome == Result::survived) return {"ok", Paint::good};
  if (result.outcome == Result::harmed) return {result.detail, Paint::bad};
  if (result.outcome == Result::untested) return {"not tested: " + result.detail, Paint::dim};
  return {"stale until a pass (every " + to_text(ParamValue(result.period)) + ")", Paint::warn};
}

std::int64_t to_two_digits(std::int64_t number) {
  std::int64_t unit = 1;
  while (number / unit >= 100) unit *= 10;
  return (number + unit / 2) / unit * unit;
}

}  // namespace
}  // namespace caveat_words

std::vector<std::string> hazard_sentences(const ComparisonRecord& record) {
  std::vector<std::string> out;
  // A short report shows only the first, so harm must come before reassurance.
  for (const bool is_harmed : {true, false}) {
    for (const Attack& attack : record.caveats.attacks) {
      if (caveat_words::own_harms(record, attack.winner).empty() == is_harmed) continue;
      std::string sentence = caveat_words::sentence_of(record, attack);
      if (algo::count(out, sentence) == 0) out.push_back(std::move(sentence));
    }
  }
  return out;
}

std::vector<std::string> shared_hazard_sentences(const ComparisonRecord& record) {
  // Hazards with the same remedy share a sentence.
  std::vector<std::pair<std::string, std::vector<std::string>>> groups;
  for (const SharedHazard& hazard : record.caveats.shared) {
    const std::string remedy = caveat_words::remedy_sentence(record, hazard.name);
    auto group = algo::find(groups, remedy, [](const auto& each) { return each.first; });
    if (group == groups.end()) group = groups.insert(group, {remedy, {}});
    group->second.push_back(caveat_words::shared_words(record, hazard));
  }
  const bool all_qualify =
      algo::all_of(record.recommendations.conditions, [](const Recommendation& each) {
        return each.candidates.back().rank != CandidateRank::disqualified;
      });
  return texts_of(groups, [all_qualify](const auto& each) {
    return fmt::format("No {}candidate survives {}. {}", all_qualify ? "" : "qualifying ",
                       caveat_words::some_of(each.second, caveat_words::kNamedMax, "or"),
                       each.first);
  });
}

std::vector<std::string> assumption_sentences(const ComparisonRecord& record) {
  std::vector<std::string> out;
  if (const std::optional<BreakEven>& size = record.caveats.break_even) {
    out.push_back(fmt::format(
        "Size: each stored key costs {} {} more than {}, which wins from about {} more keys.",
        record.recommendations.conditions.front().best()->name,
        value_text("bytes", size->saved_bytes_per_key), size->candidate,
        grouped(caveat_words::to_two_digits(size->added_keys))));
  }
  for (const auto& [incident, names] : record.caveats.tombstones) {
    out.push_back(fmt::format("Tombstones: {} {} `{}` only because the store keeps tombstones.",
                              join_words(names), names.size() == 1 ? "passes" : "pass", incident));
  }
  return out;
}

Table hazards_table(const ComparisonRecord& record) {
  Table out;
  out.columns = {{"candidate"}, {"hazard"}, {"result"}};
  TreeSet<std::pair<std::size_t, std::size_t>> shown;
  const auto add = [&](const Attack& attack, const AttackedCandidate& candidate) {
    if (!shown.emplace(candidate.strategy, candidate.cell).second) return;
    const std::string label = attacked_label(record, attack, candidate);
    for (const HazardResult& each : candidate.results) {
      const std::string seed = each.seed == 1 ? "" : fmt::format(" (seed {})", each.seed);
      out.rows.push_back({Cell{label}, Cell{each.name + seed}, caveat_words::cell_of(each)});
    }
  };
  for (const Attack& attack : record.caveats.attacks) {
    add(attack, attack.winner);
    if (attack.alternative) add(attack, *attack.alternative);
  }
  return out;
}

std::string remedy_flags(const HazardResult& result) {
  return join(result.remedy, " ", [](const auto& each) { return "--set " + shell_word(each); });
}

std::string hazard_command(const ComparisonRecord& record, const AttackedCandidate& candidate,
                           const HazardResult& result) {
  return command_of(record, candidate.strategy, candidate.cell, result.seed) +
         " --set hazard=" + result.name;
}

std::vector<NextCommand> risk_commands(const ComparisonRecord& record) {
  std::vector<NextCommand> out;
  TreeSet<std::string> names;
  for (const Attack& attack : record.caveats.attacks) {
    const AttackedCandidate& winner = attack.winner;
    for (const bool is_of_search : {true, false}) {
      const auto results = caveat_words::only(winner.results, [&](const HazardResult& each) {
        return each.is_of_search == is_of_search && each.outcome == HazardResult::Outcome::harmed;
      });
      if (results.empty() || names.contains(winner.name)) continue;
      const HazardResult& worst = *std::ranges::max_element(results, {}, &HazardResult::harm);
      out.push_back({hazard_command(record, winner, worst),
                     "See why " + winner.name + " does not survive " + worst.title + ".",
                     is_of_search ? "failure in the search" : "hazard"});
    }
    if (!risk_words(winner).empty()) names.insert(winner.name);
  }
  return out;
}

}  // namespace rejoin::reports
