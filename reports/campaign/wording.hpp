// The sentences and lists that several formats of campaign report share.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/project_history.hpp"

namespace rejoin::reports::campaign_report {

using Texts = std::vector<std::string>;

// One reason why a search fails.
struct Problem {
  std::string name;     // of its JUnit case
  std::string file;     // the scenario that shows it
  std::string type;     // the invariant, or a class such as `still fails`
  std::string title;    // the type, with how often it occurred
  std::string message;  // one sentence
  Texts block;          // the lines to paste into a bug report; the first one has the message
  std::size_t paragraphs = 1;  // This many lines of `block` give the symptom and its cause.
};
[[nodiscard]] Problem problem_of(const CampaignRecord& record, const FailureGroup& group);
[[nodiscard]] Problem problem_of(const CampaignRecord& record, const ReplayedFailure& saved);
// The paragraphs that give the cause of a failure, and say whether ext4 has it too.
[[nodiscard]] Texts explanation_of(const ReportedCause& cause,
                                   const std::optional<Ext4Runs>& on_ext4);
// `4 seeds`, `2 incidents`, or `2 incidents and 4 seeds`.
[[nodiscard]] std::string occurrences_text(const FailureGroup& group);
// The word for one run in a count that includes the checkup: `seed`, or `run` if there was one.
[[nodiscard]] std::string run_noun(const CampaignRecord& record);
// New failures, saved ones that are not fixed, unchecked invariants, and an inconclusive search.
[[nodiscard]] std::vector<Problem> problems_of(const CampaignRecord& record);

// Whether why_inconclusive has a reason that no group of undecided seeds gives already.
[[nodiscard]] bool has_own_reason(const CampaignRecord& record);
// `saved failure`, or `saved run` if it was only undecided.
[[nodiscard]] std::string saved_noun(bool was_undecided);

// The value of `outcome` in JSON.
[[nodiscard]] std::string outcome_name(ReplayedFailure::Outcome outcome);
// `seeds 1..2000: 4 of 2,000 seeds failed, 1,050 proved nothing, 250 seeds/s`.
[[nodiscard]] std::string result_text(const CampaignRecord& record);
// Whether result_text ends with the speed.
[[nodiscard]] bool has_speed(const CampaignRecord& record);
[[nodiscard]] Texts regression_texts(const CampaignRecord& record);
[[nodiscard]] std::string unreached_text(const Unreached& unreached);
// The saved failures that were skipped, and the command that deletes them.
[[nodiscard]] std::string not_replayed_text(const CampaignRecord& record, bool with_all_reasons);
[[nodiscard]] std::string deletion_text(const CampaignRecord& record);
// How many seeds ran a mutated schedule. Empty if none did.
[[nodiscard]] std::string guidance_text(const CampaignRecord& record);

// The faults that any run injected.
[[nodiscard]] Texts faults_injected(const CampaignRecord& record);
struct PhaseRow {
  std::string phase;  // `consensus: just voted`
  std::uint64_t injected = 0;
  Texts never{};  // faults that were injected in other phases only
};
// A row for each phase that any run entered. Empty for a search without faults.
[[nodiscard]] std::vector<PhaseRow> phase_rows(const CampaignRecord& record);

// `open`, `fixed`, `returned` or `undecided`.
[[nodiscard]] std::string state_of(const PastFailure& failure);
// `rejoin VERB FILE`, or nothing without a file.
[[nodiscard]] std::string command_for(const std::string& verb, const std::string& file);
// Of a CampaignRecord or a PastCampaign.
[[nodiscard]] double per_second(const auto& campaign) {
  return campaign.seconds > 0 ? static_cast<double>(campaign.ran) / campaign.seconds : 0;
}

}  // namespace rejoin::reports::campaign_report
