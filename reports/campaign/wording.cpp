#include "reports/campaign/wording.hpp"

#include <fmt/ranges.h>

#include "model/algo.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/checkup.hpp"
#include "reports/run/failures.hpp"
#include "reports/shell_word.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

std::string never_judged_text(const CampaignRecord& record, const std::string& invariant) {
  const std::string run = campaign_report::run_noun(record);
  if (invariant.starts_with("step \"")) return "no " + run + " completed " + invariant;
  if (is_search_goal(invariant)) return "no " + run + " satisfied the assertion " + invariant;
  const auto why = record.unjudged.find(invariant);
  const bool is_known = why != record.unjudged.end() && !why->second.empty();
  return invariant + " had nothing to check in any " + run +
         (is_known ? " (for example, " + why->second + ")" : "");
}

namespace campaign_report {
namespace {

using Replay = ReplayedFailure::Outcome;

// Adds the fields that have a value, and then the history of the failure.
Problem with_block(Problem problem, const CampaignRecord& record, const auto& failure,
                   std::vector<std::pair<std::string, std::string>> fields) {
  const FailureHistory history = history_in(record, failure.slug);
  fields.emplace_back("project", record.project_commit);
  fields.emplace_back(history.has_returned() ? "regression" : "history", history.text());
  problem.message = symptom_above(failure.cause, problem.message);
  problem.block = explanation_of(failure.cause, failure.on_ext4);
  problem.block.insert(problem.block.begin(), titled_sentence(problem.type, problem.message));
  problem.paragraphs = problem.block.size();
  for (const auto& [label, value] : fields) {
    if (!value.empty()) problem.block.push_back(fmt::format("{:<{}}{}", label, kLabelWidth, value));
  }
  return problem;
}

// A search that stopped early without a failure vouches only for the seeds that it ran.
std::string seeds_text(const CampaignRecord& record) {
  const std::string asked = fmt::format("{}..{}", record.first_seed, record.last_seed);
  const bool is_short = record.ran <= record.last_seed - record.first_seed;
  const bool has_answer = verdict_of(record) == "fail" && !record.interrupted;
  if (record.stopped.empty() || !is_short || has_answer) return "seeds " + asked;
  if (record.ran == 0) return "no seed of " + asked;
  if (record.skipped != 0) return "some seeds of " + asked;
  return fmt::format("seeds {}..{} of {}", record.first_seed, record.first_seed + record.ran - 1,
                     asked);
}

}  // namespace

Texts explanation_of(const ReportedCause& cause, const std::optional<Ext4Runs>& on_ext4) {
  Texts out = cause_paragraphs(cause);
  if (on_ext4) out.push_back(on_ext4->sentence());
  return out;
}

std::string occurrences_text(const FailureGroup& group) {
  if (group.incidents.empty()) return counted(group.count, "seed");
  return counted(group.incidents.size(), "incident") +
         (group.count == 0 ? "" : " and " + counted(group.count, "seed"));
}

std::string run_noun(const CampaignRecord& record) {
  return record.checkup.ran() == 0 ? "seed" : "run";
}

Problem problem_of(const CampaignRecord& record, const FailureGroup& group) {
  constexpr std::size_t kIncidentsShown = 3;
  std::string seed = group.count == 0 ? "" : std::to_string(group.first_seed);
  if (group.mutant) seed += " (a mutated schedule: only the saved file reproduces it)";
  if (group.count > 1) seed += fmt::format(", the first of {}", group.count);
  const std::string title = fmt::format("{} ({})", group.what, occurrences_text(group));
  return with_block({group.slug, record.file, group.what, title, group.says, {}}, record, group,
                    {{"shrunk to", group.shrunk_to},
                     {"saved", group.saved},
                     {"reproduce", group.reproduce},
                     {"incident", first_items(group.incidents, kIncidentsShown)},
                     {"seed", seed},
                     {"commit", record.commit.empty() ? "" : record.commit + " (of rejoin)"}});
}

Problem problem_of(const CampaignRecord& record, const ReplayedFailure& saved) {
  // "Still fails" would be wrong for a failure that was fixed in between.
  const bool is_back =
      saved.outcome == Replay::fails && history_in(record, saved.slug).has_returned();
  std::string title = is_back ? "fails again" : outcome_name(saved.outcome);
  if (saved.was_undecided && saved.outcome == Replay::mended) title = "is no longer undecided";
  if (saved.was_undecided && saved.outcome == Replay::differs) title = "now fails";
  if (saved.is_outdated) title = "passes under another simulation version";
  if (const auto& runs = saved.reseeded) {
    title += fmt::format(
        " ({} of {} reseeded runs{}{})", runs->failed_now, runs->runs,
        runs->failed_before ? fmt::format(", {} when saved", *runs->failed_before) : " failed",
        runs->is_weak ? ": no proof of a fix" : "");
  }
  return with_block(
      {"saved: " + saved.slug, saved.file, title, title, saved.says, {}}, record, saved,
      {{"shrunk to", saved.shrunk_to}, {"saved", saved.file}, {"reproduce", saved.reproduce}});
}

std::vector<Problem> problems_of(const CampaignRecord& record) {
  std::vector<Problem> out;
  for (const FailureGroup& group : all_groups(record)) out.push_back(problem_of(record, group));
  for (const ReplayedFailure& saved : record.replayed) {
    if (saved.outcome == Replay::mended) continue;
    out.push_back(problem_of(record, saved));
    out.back().type = outcome_name(saved.outcome);
  }
  for (const std::string& name : never_judged(record)) {
    const std::string why = never_judged_text(record, name);
    out.push_back({"judged: " + name, record.file, "never judged", "never checked", why, {why}});
  }
  if (const std::string why = why_inconclusive(record); has_own_reason(record)) {
    const std::string type = verdict_of(record) == "unknown" ? "unknown" : "inconclusive";
    out.push_back({"the search", record.file, type, type, why, {why}});
  }
  return out;
}

bool has_own_reason(const CampaignRecord& record) {
  return record.broke_off || (record.undecided.empty() && !why_inconclusive(record).empty());
}

std::string saved_noun(bool was_undecided) {
  return was_undecided ? "saved run" : "saved failure";
}

std::string outcome_name(ReplayedFailure::Outcome outcome) {
  switch (outcome) {
    case Replay::fails:
      return "still fails";
    case Replay::differs:
      return "fails in another way";
    case Replay::mended:
      return "no longer fails";
    case Replay::unknown:
      return "is undecided";
    case Replay::no_longer_fits:
      break;
  }
  return "no longer fits";
}

bool has_speed(const CampaignRecord& record) {
  return record.seconds > 0 && record.ran != 0;
}

std::string result_text(const CampaignRecord& record) {
  std::string out = fmt::format("{}: {} of {} failed", seeds_text(record), grouped(record.failed),
                                counted(record.ran, "seed"));
  if (record.unknown != 0) out += fmt::format(", {} undecided", grouped(record.unknown));
  if (record.vacuous != 0) out += fmt::format(", {} proved nothing", grouped(record.vacuous));
  if (const std::string checkup = checkup_totals(record.checkup); !checkup.empty())
    out = "checkup: " + checkup + "; " + (record.ran == 0 ? "no seed has a result" : out);
  const auto still = algo::count_if(record.replayed, [](const ReplayedFailure& each) {
    return each.outcome == Replay::fails || each.outcome == Replay::differs;
  });
  if (still == 1) out += "; 1 saved failure still fails";
  if (still > 1) out += fmt::format("; {} saved failures still fail", still);
  if (record.left_ran != 0) {
    out += fmt::format("; {} of {} seeds left over from a killed campaign failed",
                       grouped(record.left_failed), grouped(record.left_ran));
  }
  return has_speed(record) ? out + ", " + speed_text(record.ran, record.seconds, "seed") : out;
}

Texts regression_texts(const CampaignRecord& record) {
  Texts out;
  for (const auto& [slug, history] : record.history) {
    if (history.has_returned()) out.push_back("Regression: " + slug + ", " + history.text() + ".");
  }
  return out;
}

std::string unreached_text(const Unreached& unreached) {
  return "no seed reached: " + unreached.what +
         (unreached.how.empty() ? "" : " (" + unreached.how + ")");
}

std::string deletion_text(const CampaignRecord& record) {
  std::string folders;
  for (const SkippedFailure& each : record.not_replayed)
    folders += " " + shell_word(each.folder.starts_with('-') ? "./" + each.folder : each.folder);
  return fmt::format("To delete {}: rm -r{}", record.not_replayed.size() == 1 ? "it" : "them",
                     folders);
}

std::string not_replayed_text(const CampaignRecord& record, bool with_all_reasons) {
  Texts reasons;
  for (const SkippedFailure& each : record.not_replayed) {
    if (algo::count(reasons, each.why) == 0) reasons.push_back(each.why);
  }
  constexpr std::size_t kReasonsShown = 4;
  if (!with_all_reasons && reasons.size() > kReasonsShown) {
    reasons.resize(kReasonsShown);
    reasons.back() = "other differences";
  }
  const std::size_t count = record.not_replayed.size();
  const bool has_undecided = algo::any_of(record.not_replayed, &SkippedFailure::was_undecided);
  return fmt::format("Not replayed: {} {} {}.", counted(count, saved_noun(has_undecided)),
                     count == 1 ? "has" : "have", fmt::join(reasons, " or "));
}

std::string guidance_text(const CampaignRecord& record) {
  std::uint64_t mutated = 0;
  Texts kinds;
  for (const auto& [name, count] : record.mutations) {
    mutated += count;
    kinds.push_back(grouped(count) + " " + name);
  }
  if (mutated == 0) return "";
  return fmt::format("Guided by coverage: {} of {} seeds ran a mutation of an earlier run ({}).",
                     grouped(mutated), grouped(record.ran), fmt::join(kinds, ", "));
}

Texts faults_injected(const CampaignRecord& record) {
  TreeSet<std::string> faults;
  for (const auto& [fault, count] : record.injected) faults.insert(fault);
  for (const auto& [fault, phases] : record.struck_in) faults.insert(fault);
  return {faults.begin(), faults.end()};
}

std::vector<PhaseRow> phase_rows(const CampaignRecord& record) {
  const Texts faults = faults_injected(record);
  std::vector<PhaseRow> out;
  if (faults.empty()) return out;
  for (const auto& [phase, runs] : record.phases_entered) {
    PhaseRow& row = out.emplace_back(PhaseRow{.phase = phase});
    for (const std::string& fault : faults) {
      const auto phases = record.struck_in.find(fault);
      if (phases != record.struck_in.end() && phases->second.contains(phase)) {
        row.injected += phases->second.at(phase);
      } else {
        row.never.push_back(fault);
      }
    }
  }
  return out;
}

std::string state_of(const PastFailure& failure) {
  if (failure.history.is(FailureTurn::Kind::fixed)) return "fixed";
  if (failure.is_undecided) return "undecided";
  return failure.history.has_returned() ? "returned" : "open";
}

std::string command_for(const std::string& verb, const std::string& file) {
  return file.empty() ? "" : fmt::format("{} {} {}", program_words(), verb, shell_word(file));
}

}  // namespace campaign_report

std::string speed_text(std::uint64_t count, double seconds, const std::string& unit) {
  const double rate = static_cast<double>(count) / seconds;
  const double shown = rate < 1 ? 1 / rate : rate;
  const std::string number = fmt::format("{:.{}f}", shown, shown < 10 ? 1 : 0);
  return rate < 1 ? number + " s/" + unit : number + " " + unit + "s/s";
}

}  // namespace rejoin::reports
