// A search as JUnit XML, in the dialect that Jenkins, GitLab and GitHub read.
#include <fmt/ranges.h>

#include "model/algo.hpp"
#include "model/release.hpp"
#include "model/tree_map.hpp"
#include "reports/campaign/campaign.hpp"
#include "reports/campaign/checked.hpp"
#include "reports/campaign/checkup.hpp"
#include "reports/campaign/wording.hpp"
#include "reports/export/markup.hpp"
#include "reports/requests.hpp"

namespace rejoin::reports {
namespace campaign_report {
namespace {

// JUnit readers merge cases that have the same class and name. Two files may have the same name,
// and a failure may have been saved twice.
std::string unique_name(const std::string& name, TreeSet<std::string>& taken) {
  std::string out = name;
  for (std::size_t n = 2; !taken.insert(out).second; ++n) out = fmt::format("{} #{}", name, n);
  return out;
}

struct Suite {
  std::string name;
  std::string xml{};
  TreeSet<std::string> cases{};
  std::size_t failures = 0;
  std::size_t skipped = 0;

  void add(const std::string& title, const std::string& file, const std::string& content = "") {
    xml += fmt::format("    <testcase classname=\"{}\" name=\"{}\" file=\"{}\"{}\n", xml_text(name),
                       xml_text(unique_name(title, cases)), xml_text(file),
                       content.empty() ? "/>" : ">\n      " + content + "\n    </testcase>");
  }
  void add_skipped(const std::string& title, const std::string& file, const std::string& message) {
    ++skipped;
    add(title, file, fmt::format("<skipped message=\"{}\"/>", xml_text(message)));
  }
  void add_failure(const Problem& problem) {
    ++failures;
    add(problem.name, problem.file,
        fmt::format("<failure type=\"{}\" message=\"{}\">{}</failure>", xml_text(problem.type),
                    xml_text(problem.message),
                    xml_text(fmt::format("{}\n", fmt::join(problem.block, "\n")))));
  }
};

void add_incident(Suite& suite, const CampaignRecord& record, const CheckupResult& incident) {
  using enum CheckupResult::Outcome;
  const std::string name = "checkup: " + incident.name;
  if (incident.outcome == pass) return suite.add(name, record.file);
  if (incident.outcome != fail && incident.outcome != unknown)
    return suite.add_skipped(name, record.file, reason_of(incident));
  Problem problem{
      name,
      record.file,
      kUnknownFinding,
      {},
      incident.story + ": " + incident.brief,
      {reason_of(incident), fmt::format("{:<{}}{}", "reproduce", kLabelWidth, incident.command)}};
  for (const FailureGroup& group : all_groups(record)) {
    if (algo::count(incident.slugs, group.slug) == 0) continue;
    if (group.slug == incident.slugs.front()) problem.type = group.what;
    if (!group.saved.empty())
      problem.block.push_back(fmt::format("{:<{}}{}", "saved", kLabelWidth, group.saved));
  }
  suite.add_failure(problem);
}

void add_cases(Suite& suite, const CampaignRecord& record) {
  const auto skip = [&](const std::string& title, const std::string& message) {
    suite.add_skipped(title, record.file, message);
  };
  for (const CheckupResult& each : record.checkup.incidents) add_incident(suite, record, each);
  for (const Problem& each : problems_of(record)) suite.add_failure(each);
  for (const ReplayedFailure& each : record.replayed) {
    if (each.is_outdated) {
      skip("saved: " + each.slug, each.says);
    } else if (each.outcome == ReplayedFailure::Outcome::mended) {
      suite.add("saved: " + each.slug, each.file);
    }
  }
  if (verdict_of(record) == "interrupted" || (record.interrupted && failed(record))) {
    skip("the remaining seeds", "the search was interrupted after " + result_text(record));
  }
  // Seeds are grouped, because thousands of passing cases would hide the few that matter.
  if (record.vacuous != 0) {
    skip(fmt::format("{} seeds that proved nothing", record.vacuous),
         "they passed, but an invariant had nothing to check or a fault had no effect");
  }
  for (const Unreached& each : record.unreached)
    skip("reached: " + each.what, unreached_text(each));
  if (const Texts omissions = omission_sentences(record.scope.requests); !omissions.empty())
    skip("requests that were not exercised", join(omissions, " "));
  const std::uint64_t passed =
      conclusion_of(record).verdict == SearchVerdict::vacuous ? 0 : record.passed - record.vacuous;
  suite.add(fmt::format("{} seeds that passed", passed), record.file);
  constexpr std::size_t kWidth = 100;
  Page page(kWidth, false);
  const CheckedReport checked = checked_report(record, false);
  add_checked_table(page, checked);
  for (const std::string& each : checked.notes) page.verbatim(each, 0);
  for (const std::string& each : coverage_warnings(record)) page.verbatim("Warning: " + each, 0);
  suite.xml += fmt::format("    <system-out>{}Simulation version {}.</system-out>\n",
                           xml_text(page.take()), kSimulationVersion);
}

}  // namespace
}  // namespace campaign_report

std::string campaign_junit(const std::vector<CampaignRecord>& records) {
  std::string suites;
  std::size_t tests = 0;
  std::size_t failures = 0;
  TreeSet<std::string> names;
  for (const CampaignRecord& record : records) {
    const bool is_shared = algo::any_of(records, [&record](const CampaignRecord& other) {
      return other.scenario == record.scenario && other.file != record.file;
    });
    campaign_report::Suite suite{campaign_report::unique_name(
        record.scenario + (is_shared ? " (" + record.file + ")" : ""), names)};
    campaign_report::add_cases(suite, record);
    suites += fmt::format(
        "  <testsuite name=\"{}\" file=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"0\" "
        "skipped=\"{}\" time=\"{:.3f}\">\n{}  </testsuite>\n",
        xml_text(suite.name), xml_text(record.file), suite.cases.size(), suite.failures,
        suite.skipped, record.checkup.seconds + record.seconds, suite.xml);
    tests += suite.cases.size();
    failures += suite.failures;
  }
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites tests=\"{}\" failures=\"{}\" "
      "errors=\"0\">\n{}</testsuites>\n",
      tests, failures, suites);
}

}  // namespace rejoin::reports
