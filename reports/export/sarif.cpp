#include "reports/export/sarif.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/wording.hpp"
#include "reports/json.hpp"
#include "reports/requests.hpp"
#include "reports/run/failures.hpp"

namespace rejoin::reports {

namespace {

// Ways of failing that are no invariant's.
const std::vector<SarifRule>& other_rules() {
  static const std::vector<SarifRule> all = {
      {"crash", "no run crashes the simulator", ""},
      {"hang", "every run ends", "A run counts as hung after one minute of CPU time."},
      {"inconclusive", "a search runs its seeds",
       "The search was aborted, stopped before any seed had a result, or proved nothing."},
      {"never-judged", "every invariant has something to check",
       "An invariant that never checked anything proves nothing. Run more seeds, or remove it from "
       "`check`."},
      {"no-longer-fits", "saved failures can be run",
       "The scenario or the code has changed, so that the saved file no longer shows whether its "
       "failure is gone. Delete the file, or change it."},
      {"no-schedule", "every seed yields a valid schedule",
       "The values that this seed picked contradict each other."},
      {"step-never-fired", "every step of the timeline fires",
       "A step waited for something that did not happen."},
      {"unbounded", "every run ends within its bounds on events and virtual time", ""},
      {"unknown", "every check reaches a result",
       "A check or the recovery phase reached its limit."},
      {"unmet", "the expectations of the file are met", ""},
      {"vacuous", "every run proves something",
       "An invariant had nothing to check, or a fault had no effect."}};
  return all;
}

// Every rule, in the same place whatever failed.
std::vector<SarifRule> rules_of(const std::vector<SarifFailure>& failures, const SarifTool& tool) {
  std::vector<SarifRule> out = tool.invariants;
  out.insert(out.end(), other_rules().begin(), other_rules().end());
  for (const SarifFailure& failure : failures) {
    if (algo::count(out, failure.rule, &SarifRule::name) != 0) continue;
    out.push_back({failure.rule, failure.rule, ""});
  }
  return out;
}

// SARIF 3.11.5 and 3.11.6: `{0}` would be a placeholder, and `[text](place)` a link.
std::string message_text(std::string_view text) {
  const bool links = text.find("](") != std::string_view::npos;
  std::string out;
  for (const char c : text) {
    if (c == '{' || c == '}') out += c;
    if (links && (c == '[' || c == ']' || c == '\\')) out += '\\';
    out += c;
  }
  return out;
}

Json artifact_of(const std::string& file, const std::string& folder) {
  std::filesystem::path path = std::filesystem::path(file).lexically_normal();
  if (path.is_absolute() && !folder.empty()) {
    const std::filesystem::path below = path.lexically_relative(folder);
    if (!below.empty() && *below.begin() != "..") path = below;
  }
  if (path.is_absolute()) return {{"uri", "file://" + percent_encoded(path.string(), "/")}};
  // The base is what GitHub takes for the root of the repository.
  return {{"uri", percent_encoded(path.string(), "/")}, {"uriBaseId", "%SRCROOT%"}};
}

Json rule_json(const SarifRule& rule) {
  const std::string details = rule.details.empty() ? rule.help : rule.details;
  return {
      {"id", rule.name},
      {"shortDescription", {{"text", message_text(rule.help)}}},
      {"fullDescription", {{"text", message_text(details)}}},
      {"help",
       {{"text", message_text(details + "\nThe `reproduce` command of a result replays the failure "
                                        "exactly. Add `--open` to view it in a browser.")}}},
      {"defaultConfiguration", {{"level", "error"}}}};
}

Json properties_of(const SarifFailure& failure, const SarifTool& tool) {
  Json out{{"scenario", failure.scenario}};
  if (failure.seed) out["seed"] = *failure.seed;
  const auto add = [&out](const char* name, const std::string& value) {
    if (!value.empty()) out[name] = value;
  };
  add("commit", tool.commit);
  add("saved", failure.saved);
  add("shrunk_to", failure.shrunk_to);
  add("reproduce", failure.reproduce);
  return failure.cause.text.empty() ? out : with_cause(out, failure.cause);
}

Json result_json(const SarifFailure& failure, std::size_t rule, const SarifTool& tool) {
  Json place{{"artifactLocation", artifact_of(failure.file, tool.folder)}};
  // GitHub requires a region, even for a result about the whole file.
  place["region"] = {{"startLine", std::max(failure.line, 1)}};
  // GitHub shows the message and no properties.
  std::string says = failure.says;
  for (const std::string& each : cause_paragraphs(failure.cause)) says += "\n" + each;
  if (!failure.regression.empty()) says += "\nregression: " + failure.regression;
  if (!failure.reproduce.empty()) says += "\nreproduce: " + failure.reproduce;
  return {
      {"ruleId", failure.rule},
      {"ruleIndex", rule},
      {"level", "error"},
      {"message", {{"text", message_text(says)}}},
      {"locations", Json::array({{{"physicalLocation", place}}})},
      // GitHub looks at the second alone, and would fill it with a hash of the line: then all
      // that breaks one invariant in one file were one alert.
      {"partialFingerprints",
       {{"rejoinSignature/v1", failure.signature}, {"primaryLocationLineHash", failure.signature}}},
      {"occurrenceCount", failure.count},
      {"properties", properties_of(failure, tool)}};
}

// A signature begins with the name of what broke: `no-stale-read-restarted-1f3a90c2`.
std::string rule_of(const std::string& signature, const SarifTool& tool) {
  std::string out;
  const auto look = [&](const std::vector<SarifRule>& rules) {
    for (const SarifRule& rule : rules) {
      const std::string start = (rule.name == "checked-by" ? "judged-by" : rule.name) + "-";
      if (rule.name.size() > out.size() && signature.starts_with(start)) out = rule.name;
    }
  };
  look(tool.invariants);
  look(other_rules());
  return out.empty() ? signature : out;
}

void add_replayed(const CampaignRecord& record, const SarifTool& tool,
                  std::vector<SarifFailure>& out) {
  for (const ReplayedFailure& each : record.replayed) {
    if (each.outcome == ReplayedFailure::Outcome::mended) continue;
    // Seeds that showed it again have told of it.
    const bool told = algo::count(all_groups(record), each.slug, &FailureGroup::slug) != 0;
    const auto as_saved =
        each.was_undecided ? ReplayedFailure::Outcome::unknown : ReplayedFailure::Outcome::fails;
    if (told && each.outcome == as_saved) continue;
    out.push_back({rule_of(each.slug, tool), each.slug, symptom_above(each.cause, each.says)});
    SarifFailure& failure = out.back();
    if (each.outcome == ReplayedFailure::Outcome::differs) {
      failure.signature += "-differs";
      failure.says = "a saved failure fails in another way: " + failure.says;
    } else if (each.outcome == ReplayedFailure::Outcome::unknown) {
      failure.rule = "unknown";
      if (!each.was_undecided) failure.signature = "unknown-" + each.slug;
    } else if (each.outcome == ReplayedFailure::Outcome::no_longer_fits) {
      failure.rule = "no-longer-fits";
      failure.signature = "no-longer-fits-" + each.slug;
    }
    failure.saved = each.file;
    failure.shrunk_to = each.shrunk_to;
    failure.reproduce = each.reproduce;
    failure.cause = each.cause;
  }
}

}  // namespace

std::string sarif(const std::vector<SarifFailure>& failures, const SarifTool& tool,
                  bool is_interrupted, const std::vector<std::string>& warnings) {
  const std::vector<SarifRule> rules = rules_of(failures, tool);
  const Json described = array_of(rules, rule_json);
  const Json results = array_of(failures, [&](const SarifFailure& failure) {
    const auto rule = algo::find(rules, failure.rule, &SarifRule::name);
    return result_json(failure, static_cast<std::size_t>(rule - rules.begin()), tool);
  });
  Json out{
      {"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
      {"version", "2.1.0"},
      {"runs",
       Json::array(
           {{{"tool",
              {{"driver", {{"name", "rejoin"}, {"version", tool.version}, {"rules", described}}}}},
             {"results", results}}})}};
  if (is_interrupted) {
    out["runs"][0]["invocations"][0] = {{"executionSuccessful", false},
                                        {"exitCodeDescription", "interrupted"}};
  }
  for (const std::string& each : warnings) {
    Json& invocation = out["runs"][0]["invocations"][0];
    invocation["executionSuccessful"] = !is_interrupted;
    invocation["toolExecutionNotifications"].push_back(
        {{"level", "warning"}, {"message", {{"text", message_text(each)}}}});
  }
  return report_json(out);
}

std::string campaign_sarif(const std::vector<CampaignRecord>& records, const SarifTool& tool) {
  std::vector<SarifFailure> all;
  std::vector<std::string> warnings;
  for (const CampaignRecord& record : records) {
    for (const std::string& each : omission_sentences(record.scope.requests))
      warnings.push_back(record.file + ": " + each);
    const std::size_t first = all.size();
    for (const FailureGroup& group : all_groups(record)) {
      SarifFailure& failure = all.emplace_back(
          SarifFailure{group.what, group.slug, symptom_above(group.cause, group.says)});
      if (!group.mutant && group.count != 0) failure.seed = group.first_seed;
      failure.count = group.count + group.incidents.size();
      failure.saved = group.saved;
      failure.shrunk_to = group.shrunk_to;
      failure.reproduce = group.reproduce;
      failure.cause = group.cause;
    }
    add_replayed(record, tool, all);
    for (const std::string& name : never_judged(record)) {
      all.push_back({"never-judged", "never-judged-" + name, never_judged_text(record, name)});
    }
    if (const std::string why = why_inconclusive(record); campaign_report::has_own_reason(record)) {
      all.push_back({"inconclusive", "inconclusive", why});
    }
    for (std::size_t i = first; i < all.size(); ++i) {
      all[i].scenario = record.scenario;
      all[i].file = record.file;
      const FailureHistory history = history_in(record, all[i].signature);
      if (history.has_returned()) all[i].regression = history.text();
    }
  }
  return sarif(all, tool, algo::any_of(records, &CampaignRecord::interrupted), warnings);
}

}  // namespace rejoin::reports
