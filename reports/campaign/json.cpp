// Searches and their history as JSON, for scripts and for the pages (page/src/data.ts).
#include <algorithm>
#include <span>

#include "model/release.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/campaign_page.hpp"
#include "reports/campaign/checked.hpp"
#include "reports/campaign/checkup.hpp"
#include "reports/campaign/project_history.hpp"
#include "reports/campaign/wording.hpp"
#include "reports/json.hpp"
#include "reports/requests.hpp"
#include "reports/run/failures.hpp"
#include "reports/scope.hpp"

namespace rejoin::reports {
namespace campaign_report {
namespace {

Json turn_json(const FailureTurn& turn) {
  return {{"kind", to_name(turn.kind)}, {"campaign", turn.campaign}, {"commit", turn.commit}};
}

Json unreached_json(const Unreached& each) {
  return {{"what", each.what}, {"how", each.how}};
}

Json skipped_json(const SkippedFailure& each) {
  return {{"signature", each.slug}, {"folder", each.folder}, {"why", each.why}};
}

Json incident_json(const CheckupResult& each) {
  return {{"name", each.name},
          {"story", each.story},
          {"outcome", outcome_name(each.outcome)},
          {"brief", each.brief},
          {"says", reason_of(each)},
          {"signatures", each.slugs},
          {"reproduce", each.command}};
}

Json first_seed_json(const FailureGroup& group) {
  return group.count == 0 && !group.incidents.empty() ? Json() : Json(group.first_seed);
}

Json record_json(const CampaignRecord& record) {
  const VerdictScope& of_seeds = record.seed_scope ? *record.seed_scope : record.scope;
  const auto with_details = [&record](const auto& failure, Json out) {
    const FailureHistory history = history_in(record, failure.slug);
    out["returned"] = history.has_returned();
    out["history"] = array_of(history.turns, turn_json);
    const std::optional<Ext4Runs>& ext4 = failure.on_ext4;
    out["on_ext4"] =
        ext4 ? Json{{"failed", ext4->failed}, {"runs", ext4->runs}, {"says", ext4->sentence()}}
             : Json();
    return with_cause(std::move(out), failure.cause);
  };
  const auto group_json = [&](const FailureGroup& group) {
    return with_details(group, {{"signature", group.slug},
                                {"broke", group.what},
                                {"code", group.code},
                                {"role", group.role},
                                {"says", group.says},
                                {"incidents", group.incidents},
                                {"first_seed", first_seed_json(group)},
                                {"mutant", group.mutant},
                                {"count", group.count},
                                {"saved", group.saved},
                                {"shrunk_to", group.shrunk_to},
                                {"reproduce", group.reproduce}});
  };
  const auto reseeded_json = [](const ReplayedFailure& each) {
    if (!each.reseeded) return Json();
    return Json{{"runs", each.reseeded->runs},
                {"failed_before",
                 each.reseeded->failed_before ? Json(*each.reseeded->failed_before) : Json()},
                {"failed_now", each.reseeded->failed_now}};
  };
  const auto replayed_json = [&](const ReplayedFailure& each) {
    return with_details(each, {{"signature", each.slug},
                               {"file", each.file},
                               {"outcome", outcome_name(each.outcome)},
                               {"outdated", each.is_outdated},
                               {"reseeded", reseeded_json(each)},
                               {"says", each.says},
                               {"shrunk_to", each.shrunk_to},
                               {"reproduce", each.reproduce}});
  };
  Json never_hit = Json::object();
  for (const PhaseRow& row : phase_rows(record)) {
    if (!row.never.empty()) never_hit[row.phase] = row.never;
  }
  Texts warnings = record.warnings;
  for (const std::string& each : coverage_warnings(record)) warnings.push_back(each);
  return {{"scenario", record.scenario},
          {"file", record.file},
          {record.system.empty() ? "sync" : "system", what_ran(record)},
          {"commit", record.commit},
          {"project_commit", record.project_commit},
          {"first_seed", record.first_seed},
          {"last_seed", record.last_seed},
          {"ran", record.ran},
          {"verdict", verdict_of(record)},
          {"verdict_code", conclusion_of(record).reason.code},
          {"passed", record.passed},
          {"vacuous", record.vacuous},
          {"failed", record.failed},
          {"unknown", record.unknown},
          {"why_inconclusive", why_inconclusive(record)},
          {"scope", ScopeReport{record.judged, record.scope, record.runs()}.json()},
          {"simulation_version", kSimulationVersion},
          {"left_ran", record.left_ran},
          {"left_failed", record.left_failed},
          {"events", record.events},
          {"wall_seconds", record.checkup.seconds + record.seconds},
          {"stopped", record.stopped},
          {"checkup", array_of(record.checkup.incidents, incident_json)},
          {"failures", array_of(record.groups, group_json)},
          {"undecided", array_of(record.undecided, group_json)},
          {"replayed", array_of(record.replayed, replayed_json)},
          {"not_replayed", array_of(record.not_replayed, skipped_json)},
          {"judged", record.judged},
          {"checked_in", checked_in(of_seeds)},
          {"seeds_with",
           {{"counts", of_seeds.counted_runs},
            {"fault", of_seeds.faulted_runs},
            {"periodic_repair", of_seeds.periodic_runs},
            {"periodic_pass", of_seeds.runs_with_pass}}},
          {"injected", record.injected},
          {"missed", record.missed},
          {"served", record.served},
          {"warnings", warnings},
          {"struck_in", record.struck_in},
          {"phases_entered", record.phases_entered},
          {"never_hit", never_hit},
          {"mutations", record.mutations},
          {"features", record.features.features},
          {"feature_pairs", record.features.pairs},
          {"untried_pairs", record.features.untried},
          {"reached", record.reached},
          {"messages_sent", record.messages_sent},
          {"unreached", array_of(record.unreached, unreached_json)}};
}

Json page_failure_json(const FailureGroup& group) {
  return {{"signature", group.slug},
          {"invariant", group.what},
          {"says", symptom_above(group.cause, group.says)},
          {"cause", explanation_of(group.cause, group.on_ext4)},
          {"seeds", group.count},
          {"incidents", group.incidents},
          {"first", group.first_seed},
          {"mutant", group.mutant},
          {"file", group.saved},
          {"command", group.reproduce},
          {"shrunk", or_null(group.shrunk_to)}};
}

// The saved failures of earlier searches that still fail.
Json page_replayed_json(const CampaignRecord& record) {
  Json out = Json::array();
  for (const ReplayedFailure& each : record.replayed) {
    if (each.reproduce.empty()) continue;
    out.push_back({{"signature", each.slug},
                   {"says", symptom_above(each.cause, each.says)},
                   {"cause", explanation_of(each.cause, each.on_ext4)},
                   {"file", each.file},
                   {"command", each.reproduce}});
  }
  return out;
}

Json page_other_json(const CampaignRecord& record) {
  return {{"scenario", record.scenario},
          {"file", record.file},
          {"is_regression", record.is_regression},
          {"verdict", verdict_of(record)},
          {"why_inconclusive", why_inconclusive(record)},
          {"failures", array_of(all_groups(record), page_failure_json)},
          {"replayed", page_replayed_json(record)}};
}

Json checked_json(const CheckedReport& checked) {
  const auto row_json = [](const std::vector<Cell>& row) { return array_of(row, &Cell::text); };
  return {{"caption", checked.table.rows.empty() ? checked.line : checked.caption},
          {"columns", array_of(checked.table.columns, &Table::Column::title)},
          {"rows", array_of(checked.table.rows, row_json)},
          {"notes", checked.notes}};
}

Json planted_json(const PlantedBug& bug) {
  return {{"bug", bug.bug},         {"invariant", bug.invariant}, {"median", bug.median},
          {"p90", bug.p90},         {"found", bug.found},         {"of", bug.of},
          {"seconds", bug.seconds}, {"guided", bug.guided},       {"swarms", bug.swarms}};
}

// The number of failing seeds in bins of equal width. The last bin may be shorter.
Json rate_json(const CampaignRecord& record) {
  constexpr std::uint64_t kBins = 50;
  Json out = Json::array();
  if (record.ran == 0) return out;
  const std::uint64_t span = record.ran + record.skipped;
  const std::uint64_t width = (span + kBins - 1) / kBins;
  auto seed = record.failing.begin();
  for (std::uint64_t done = 0; done < span; done += width) {
    const std::uint64_t length = std::min(width, span - done);
    const std::uint64_t last = record.first_seed + done + (length - 1);
    std::uint64_t failed = 0;
    for (; seed != record.failing.end() && *seed <= last; ++seed) ++failed;
    out.push_back({{"seed", last}, {"failed", failed}});
  }
  return out;
}

Json page_json(const CampaignRecord& record, std::string_view version) {
  Json regressions = Json::array();
  for (const auto& [slug, history] : record.history) {
    if (history.has_returned())
      regressions.push_back({{"signature", slug}, {"story", history.text()}});
  }
  Json coverage = Json::array();
  for (const auto& [fault, phases] : record.injected_in) {
    for (const auto& [phase, n] : phases) {
      coverage.push_back({{"fault", fault}, {"phase", phase}, {"n", n}});
    }
  }
  Texts warnings = omission_sentences(record.scope.requests);
  for (const std::string& each : coverage_warnings(record)) warnings.push_back(each);
  return {{"kind", "campaign"},
          {"rejoin", version},
          {"scenario", record.scenario},
          {"file", record.file},
          {"system", record.system},
          {"sync", record.sync},
          {"first", record.first_seed},
          {"seeds", record.ran},
          {"failed", record.failed},
          {"vacuous", record.vacuous},
          {"per_second", per_second(record)},
          {"stopped", record.stopped},
          {"inconclusive", failed(record) || verdict_of(record) == "interrupted"},
          {"why_inconclusive", record.broke_off ? "" : why_inconclusive(record)},
          {"verdict", verdict_of(record)},
          {"regressions", regressions},
          {"checkup", array_of(record.checkup.incidents, incident_json)},
          {"replayed", page_replayed_json(record)},
          {"unknown", record.unknown},
          {"checked", checked_json(checked_report(record, true))},
          {"all_checked", checked_json(checked_report(record, false))},
          {"warnings", warnings},
          {"undecided", array_of(record.undecided, page_failure_json)},
          {"failures", array_of(record.groups, page_failure_json)},
          {"rate", rate_json(record)},
          {"coverage", coverage},
          {"unreached", array_of(record.unreached, unreached_json)},
          {"planted", array_of(record.planted, planted_json)},
          {"searches", array_of(record.searches, planted_json)},
          {"strikes",
           {{"faults", faults_injected(record)},
            {"entered", record.phases_entered},
            {"struck", record.struck_in}}},
          {"guidance", guidance_text(record)}};
}

Json past_campaign_json(const PastCampaign& each) {
  return {{"id", each.id},
          {"started", each.started},
          {"scenario", each.scenario},
          {"flags", each.flags},
          {"commit", each.commit},
          {"subject", each.subject},
          {"rejoin", each.version},
          {"engine", each.engine},
          {"seeds", each.seeds},
          {"state", each.state},
          {"stopped", each.stopped},
          {"chunks", each.chunks},
          {"merged", each.merged},
          {"lost", each.lost},
          {"ran", each.ran},
          {"failed", each.failed},
          {"wall_seconds", each.seconds},
          {"per_second", per_second(each)}};
}

Json past_failure_json(const PastFailure& each) {
  Json seen = Json::array();
  for (const auto& [id, seeds] : each.seeds) seen.push_back({{"campaign", id}, {"seeds", seeds}});
  return {{"signature", each.slug},
          {"state", state_of(each)},
          {"verdict", each.is_undecided ? "unknown" : "fail"},
          {"says", each.says},
          {"smallest", each.file},
          {"reproduce", command_for("run", each.file)},
          {"story", each.history.text()},
          {"history", array_of(each.history.turns, turn_json)},
          {"seen", seen}};
}

Json folder_json(const ProjectHistory& each) {
  return {{"folder", each.folder},
          {"campaigns", array_of(each.campaigns, past_campaign_json)},
          {"failures", array_of(each.failures, past_failure_json)}};
}

}  // namespace
}  // namespace campaign_report

std::string campaign_json(const std::vector<CampaignRecord>& records) {
  const auto all = array_of(records, campaign_report::record_json);
  return report_json(records.size() == 1 ? all.front() : all);
}

std::string campaign_page_json(const CampaignRecord& record, std::string_view version) {
  return dumped(campaign_report::page_json(record, version));
}

std::string campaign_page_json(const std::vector<CampaignRecord>& records,
                               const FailurePages& pages, std::string_view version) {
  Json out = campaign_report::page_json(records.front(), version);
  out["others"] = array_of(std::span(records).subspan(1), campaign_report::page_other_json);
  // The data of a run stays text, which the page parses only when it opens that run.
  Json runs = Json::object();
  for (const auto& [failure, page] : pages)
    runs[std::to_string(failure.first) + "/" + failure.second] = page;
  out["runs"] = std::move(runs);
  return dumped(out);
}

std::string project_history_json(const std::vector<ProjectHistory>& all, const std::string& top) {
  const auto folders = array_of(all, campaign_report::folder_json);
  return dumped({{"kind", "history"}, {"rejoin", kVersion}, {"file", top}, {"folders", folders}},
                2) +
         "\n";
}

}  // namespace rejoin::reports
