#include "reports/campaign/campaign.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "reports/campaign/project_history.hpp"
#include "reports/campaign/strike_table.hpp"
#include "reports/markup.hpp"
#include "reports/terminal/page.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

using Json = nlohmann::ordered_json;

// A search that stopped early without a failure vouches only for the seeds that it ran.
std::string seeds_text(const CampaignRecord& record) {
  const std::string asked = fmt::format("{}..{}", record.first_seed, record.last_seed);
  const bool is_short = record.ran <= record.last_seed - record.first_seed;
  if (record.stopped.empty() || !is_short || verdict_of(record) == "fail") return "seeds " + asked;
  if (record.skipped != 0) return "some seeds of " + asked;
  return fmt::format("seeds {}..{} of {}", record.first_seed, record.first_seed + record.ran - 1,
                     asked);
}

std::string rate_text(const CampaignRecord& record) {
  if (record.seconds <= 0) return "";
  const double rate = static_cast<double>(record.ran) / record.seconds;
  return fmt::format("{:.{}f} seeds a second", rate, rate < 10 ? 1 : 0);
}

std::string_view outcome_text(ReplayedFailure::Outcome outcome) {
  switch (outcome) {
    case ReplayedFailure::Outcome::fails:
      return "still fails";
    case ReplayedFailure::Outcome::differs:
      return "fails in another way";
    case ReplayedFailure::Outcome::mended:
      return "no longer fails";
    case ReplayedFailure::Outcome::no_longer_fits:
      return "no longer fits";
  }
  return "";
}

// "Still fails" would be wrong for one that was fixed in between.
std::string_view outcome_text(const CampaignRecord& record, const ReplayedFailure& failure) {
  return history_in(record, failure.slug).has_returned() &&
                 failure.outcome == ReplayedFailure::Outcome::fails
             ? "fails again"
             : outcome_text(failure.outcome);
}

std::string history_lines(const CampaignRecord& record, const std::string& slug) {
  std::string out;
  if (!record.project_commit.empty()) out += fmt::format("project    {}\n", record.project_commit);
  const FailureHistory history = history_in(record, slug);
  if (history.turns.empty()) return out;
  return out + fmt::format("{:<11}{}\n", history.has_returned() ? "regression" : "history",
                           history.text());
}

std::vector<std::string> regression_sentences(const CampaignRecord& record) {
  std::vector<std::string> out;
  for (const auto& [slug, history] : record.history) {
    if (history.has_returned()) out.push_back("Regression: " + slug + ", " + history.text() + ".");
  }
  return out;
}

// Of a workflow command: its value, and the values of its properties.
std::string command_text(std::string_view text, bool property) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '%':
        out += "%25";
        break;
      case '\r':
        out += "%0D";
        break;
      case '\n':
        out += "%0A";
        break;
      case ':':
        out += property ? "%3A" : ":";
        break;
      case ',':
        out += property ? "%2C" : ",";
        break;
      default:
        out += c;
    }
  }
  return out;
}

Json group_json(const FailureGroup& group) {
  return {{"signature", group.slug},     {"broke", group.what},
          {"code", group.code},          {"role", group.role},
          {"says", group.says},          {"first_seed", group.first_seed},
          {"mutant", group.mutant},      {"count", group.count},
          {"saved", group.saved},        {"shrunk_to", group.shrunk_to},
          {"reproduce", group.reproduce}};
}

Json record_json(const CampaignRecord& record) {
  Json groups = Json::array();
  for (const FailureGroup& group : record.groups) groups.push_back(group_json(group));
  Json replayed = Json::array();
  for (const ReplayedFailure& each : record.replayed) {
    replayed.push_back({{"signature", each.slug},
                        {"file", each.file},
                        {"outcome", outcome_text(each.outcome)},
                        {"says", each.says},
                        {"shrunk_to", each.shrunk_to},
                        {"reproduce", each.reproduce}});
  }
  Json not_replayed = Json::array();
  for (const SkippedFailure& each : record.not_replayed) {
    not_replayed.push_back({{"signature", each.slug}, {"folder", each.folder}, {"why", each.why}});
  }
  for (Json* list : {&groups, &replayed}) {
    for (Json& each : *list) {
      const FailureHistory history = history_in(record, each["signature"].get<std::string>());
      each["returned"] = history.has_returned();
      each["history"] = Json::parse(turns_json(history));
    }
  }
  Json unreached = Json::array();
  for (const Unreached& each : record.unreached) {
    unreached.push_back({{"what", each.what}, {"how", each.how}});
  }
  Json never_hit = Json::object();
  for (const StrikeRow& row : strike_rows(record)) {
    if (!row.never.empty()) never_hit[row.phase] = row.never;
  }
  return {{"scenario", record.scenario},
          {"file", record.file},
          {record.system.empty() ? "sync" : "system", what_ran(record)},
          {"commit", record.commit},
          {"project_commit", record.project_commit},
          {"first_seed", record.first_seed},
          {"last_seed", record.last_seed},
          {"ran", record.ran},
          {"verdict", verdict_of(record)},
          {"passed", record.passed},
          {"vacuous", record.vacuous},
          {"failed", record.failed},
          {"left_ran", record.left_ran},
          {"left_failed", record.left_failed},
          {"events", record.events},
          {"wall_seconds", record.seconds},
          {"stopped", record.stopped},
          {"failures", groups},
          {"replayed", replayed},
          {"not_replayed", not_replayed},
          {"judged", record.judged},
          {"injected", record.injected},
          {"missed", record.missed},
          {"served", record.served},
          {"warnings", record.warnings},
          {"struck_in", record.struck_in},
          {"phases_entered", record.phases_entered},
          {"never_hit", never_hit},
          {"mutations", record.mutations},
          {"reached", record.reached},
          {"messages_sent", record.messages_sent},
          {"unreached", unreached}};
}

}  // namespace

std::string replayed_block(const CampaignRecord& record, const ReplayedFailure& failure) {
  std::string out = fmt::format("{}: {}\n", outcome_text(record, failure), failure.says);
  if (!failure.shrunk_to.empty()) out += fmt::format("shrunk to  {}\n", failure.shrunk_to);
  out += fmt::format("saved      {}\n", failure.file);
  if (!failure.reproduce.empty()) out += fmt::format("reproduce  {}\n", failure.reproduce);
  return out + history_lines(record, failure.slug);
}

std::string never_judged_text(const CampaignRecord& record, const std::string& invariant) {
  const auto lacked = record.unjudged.find(invariant);
  const bool told = lacked != record.unjudged.end() && !lacked->second.empty();
  return invariant + " judged nothing in any seed" +
         (told ? " (for one, " + lacked->second + ")" : "");
}

std::string failure_block(const CampaignRecord& record, const FailureGroup& group) {
  std::string out = fmt::format("{}: {}\n", group.what, group.says);
  if (!group.shrunk_to.empty()) out += fmt::format("shrunk to  {}\n", group.shrunk_to);
  if (!group.saved.empty()) out += fmt::format("saved      {}\n", group.saved);
  if (!group.reproduce.empty()) out += fmt::format("reproduce  {}\n", group.reproduce);
  out += fmt::format("seed       {}", group.first_seed);
  if (group.mutant) out += " (a mutant: only the saved file repeats it)";
  if (group.count > 1) out += fmt::format(", the first of {}", group.count);
  out += '\n';
  if (!record.commit.empty()) out += fmt::format("commit     {}\n", record.commit);
  return out + history_lines(record, group.slug);
}

namespace {

// A section with what can be copied.
void add_block(Page& page, const std::string& title, const std::string& block) {
  page.section(title);
  for (std::size_t at = 0; at < block.size();) {
    const std::size_t end = std::min(block.find('\n', at), block.size());
    page.verbatim(block.substr(at, end - at), 2);
    at = end + 1;
  }
}

void add_replayed(Page& page, const CampaignRecord& record) {
  if (record.replayed.empty()) return;
  page.section("Saved before");
  Table table{{{"now"}, {"file"}}, {}};
  for (const ReplayedFailure& each : record.replayed) {
    const bool mended = each.outcome == ReplayedFailure::Outcome::mended;
    table.rows.push_back(
        {{std::string(outcome_text(record, each)), mended ? Paint::good : Paint::bad},
         {each.file}});
  }
  page.table(table);
  for (const ReplayedFailure& each : record.replayed) {
    if (each.outcome == ReplayedFailure::Outcome::no_longer_fits) {
      page.paragraph(each.file + ": " + each.says, 2);
    } else if (each.outcome != ReplayedFailure::Outcome::mended) {
      add_block(page, "saved: " + each.slug, replayed_block(record, each));
    }
  }
}

void add_failures(Page& page, const CampaignRecord& record) {
  if (record.groups.empty()) return;
  page.section("Failures");
  Table table{{{"seeds", Align::right}, {"first", Align::right}, {"signature"}}, {}};
  for (const FailureGroup& group : record.groups) {
    table.rows.push_back(
        {{grouped(group.count)}, {std::to_string(group.first_seed)}, {group.slug}});
  }
  page.table(table);
  for (const FailureGroup& group : record.groups) {
    add_block(page, group.slug, failure_block(record, group));
  }
}

void add_covered(Page& page, const CampaignRecord& record) {
  page.section("Covered");
  Table covered{{{"invariant"}, {"judged", Align::right}}, {}};
  for (const auto& [name, count] : record.judged) {
    covered.rows.push_back(
        {{name}, {count == 0 ? "never" : grouped(count), count == 0 ? Paint::warn : Paint::plain}});
  }
  page.table(covered);
  std::map<std::string, std::uint64_t> struck = record.injected;
  for (const auto& [name, count] : record.missed) struck.try_emplace(name, 0);
  if (struck.empty()) return;
  Table faults{{{"fault"}, {"struck", Align::right}}, {}};
  if (!record.missed.empty()) faults.columns.push_back({"hit nobody", Align::right});
  for (const auto& [name, count] : struck) {
    faults.rows.push_back({{name}, {grouped(count), count == 0 ? Paint::warn : Paint::plain}});
    if (record.missed.empty()) continue;
    const auto missed = record.missed.find(name);
    faults.rows.back().push_back({grouped(missed == record.missed.end() ? 0 : missed->second)});
  }
  page.blank();
  page.table(faults);
}

// `4 of 2,000 seeds failed, 1,050 proved nothing`.
std::string counts_text(const CampaignRecord& record) {
  std::string out =
      fmt::format("{} of {} failed", grouped(record.failed), counted(record.ran, "seed"));
  if (record.vacuous != 0) out += fmt::format(", {} proved nothing", grouped(record.vacuous));
  const auto still =
      std::count_if(record.replayed.begin(), record.replayed.end(), [](const auto& each) {
        return each.outcome == ReplayedFailure::Outcome::fails ||
               each.outcome == ReplayedFailure::Outcome::differs;
      });
  if (still != 0) {
    out += fmt::format("; {} still fail{}",
                       counted(static_cast<std::uint64_t>(still), "saved failure"),
                       still == 1 ? "s" : "");
  }
  if (record.left_ran != 0) {
    out += fmt::format("; {} of {} seeds left over from a killed campaign failed",
                       grouped(record.left_failed), grouped(record.left_ran));
  }
  return out;
}

// What the search has not tried, however many seeds passed.
std::string unreached_text(const Unreached& each) {
  return "no seed reached: " + each.what + (each.how.empty() ? "" : " (" + each.how + ")");
}
void add_unreached(Page& page, const CampaignRecord& record) {
  if (record.unreached.empty()) return;
  Table table{{{"no seed reached"}, {"what reaches it"}}, {}};
  for (const Unreached& each : record.unreached) {
    table.rows.push_back({{each.what, Paint::warn}, {each.how}});
  }
  page.blank();
  page.table(table);
}

void add_run_warnings(Page& page, const CampaignRecord& record) {
  if (record.warnings.empty()) return;
  page.section("Warnings, the first of each kind");
  for (const std::string& each : record.warnings) page.paragraph("- " + each, 2, 4, Paint::warn);
}

void add_verdict(Page& page, const CampaignRecord& record) {
  if (!record.not_replayed.empty()) page.verbatim(not_replayed_text(record), 0);
  std::string verdict = verdict_of(record);
  const Paint paint = verdict == "pass" ? Paint::good : failed(record) ? Paint::bad : Paint::warn;
  for (char& letter : verdict) letter = static_cast<char>(letter - 'a' + 'A');
  std::string line = fmt::format("{} {}, {}, {}: {}", verdict, record.scenario, what_ran(record),
                                 seeds_text(record), counts_text(record));
  if (const std::string rate = rate_text(record); !rate.empty()) line += ", " + rate;
  page.paragraph(line, 0, 0, paint);
  if (verdict == "VACUOUS") {
    page.paragraph("The search proves nothing: " + never_served(record.served) + " in any seed.", 0,
                   0, Paint::bad);
  }
  for (const std::string& name : never_judged(record)) {
    page.paragraph("Failed: " + never_judged_text(record, name) + ".", 0, 0, Paint::bad);
  }
  for (const std::string& each : regression_sentences(record)) {
    page.paragraph(each, 0, 0, Paint::bad);
  }
  if (!record.stopped.empty()) page.paragraph("Stopped early: " + record.stopped + ".");
}

}  // namespace

std::string campaign_text(const CampaignRecord& record, const CampaignTextOptions& options) {
  Page page(options.width, options.colour);
  add_replayed(page, record);
  add_failures(page, record);
  add_covered(page, record);
  add_strike_table(page, record);
  add_unreached(page, record);
  add_run_warnings(page, record);
  page.blank();
  add_verdict(page, record);
  return page.take();
}

std::string campaign_verdict(const CampaignRecord& record, const CampaignTextOptions& options) {
  Page page(options.width, options.colour);
  add_verdict(page, record);
  return page.take();
}

std::string campaign_json(const std::vector<CampaignRecord>& records) {
  const auto text = [](const Json& json) {
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
  };
  if (records.size() == 1) return text(record_json(records.front()));
  Json all = Json::array();
  for (const CampaignRecord& record : records) all.push_back(record_json(record));
  return text(all);
}

namespace {

// Readers of JUnit take cases of one class and name for one: two files may be of one name, and a
// failure may have been saved twice.
class UniqueNames {
 public:
  std::string of(const std::string& name) {
    std::string out = name;
    for (std::size_t n = 2; !taken_.insert(out).second; ++n) out = fmt::format("{} #{}", name, n);
    return out;
  }

 private:
  std::set<std::string> taken_;
};

// Cases of JUnit, of one suite.
class Suite {
 public:
  Suite(const CampaignRecord& record, std::string name) : record_(record), name_(std::move(name)) {}

  // `file`: that shows it.
  void fails(const std::string& name, const std::string& file, std::string_view broke,
             const std::string& message, const std::string& body) {
    ++failing_;
    add(name, file,
        fmt::format("<failure type=\"{}\" message=\"{}\">{}</failure>", xml_text(broke),
                    xml_text(message), xml_text(body)));
  }
  void skips(const std::string& name, const std::string& message) {
    ++skipped_;
    add(name, record_.file, fmt::format("<skipped message=\"{}\"/>", xml_text(message)));
  }
  void passes(const std::string& name, const std::string& file) { add(name, file, ""); }

  [[nodiscard]] std::uint64_t count() const { return count_; }
  [[nodiscard]] std::uint64_t failing() const { return failing_; }
  [[nodiscard]] std::string text() const {
    return fmt::format(
        "  <testsuite name=\"{}\" file=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"0\" "
        "skipped=\"{}\" time=\"{:.3f}\">\n{}  </testsuite>\n",
        xml_text(name_), xml_text(record_.file), count_, failing_, skipped_, record_.seconds,
        cases_);
  }

 private:
  void add(const std::string& name, const std::string& file, const std::string& content) {
    ++count_;
    cases_ += fmt::format("    <testcase classname=\"{}\" name=\"{}\" file=\"{}\"", xml_text(name_),
                          xml_text(names_.of(name)), xml_text(file));
    cases_ += content.empty() ? "/>\n" : ">\n      " + content + "\n    </testcase>\n";
  }

  const CampaignRecord& record_;
  std::string name_;
  UniqueNames names_;
  std::string cases_;
  std::uint64_t count_ = 0;
  std::uint64_t failing_ = 0;
  std::uint64_t skipped_ = 0;
};

Suite suite_of(const CampaignRecord& record, std::string name) {
  Suite out(record, std::move(name));
  for (const FailureGroup& group : record.groups) {
    out.fails(group.slug, record.file, group.what, group.says, failure_block(record, group));
  }
  for (const ReplayedFailure& each : record.replayed) {
    const std::string saved = "saved: " + each.slug;
    if (each.outcome == ReplayedFailure::Outcome::mended) {
      out.passes(saved, each.file);
    } else {
      out.fails(saved, each.file, outcome_text(each.outcome), each.says,
                replayed_block(record, each));
    }
  }
  for (const std::string& each : never_judged(record)) {
    out.fails("judged: " + each, record.file, "never judged", never_judged_text(record, each),
              record.file);
  }
  if (const std::string why = why_inconclusive(record); !why.empty()) {
    out.fails("the search", record.file, "inconclusive", why, record.file);
  }
  if (verdict_of(record) == "interrupted") {
    out.skips("the remaining seeds", "the search was interrupted after " + seeds_text(record));
  }
  // Thousands of cases that say nothing hide the few that do.
  if (record.vacuous != 0) {
    out.skips(fmt::format("{} seeds that proved nothing", record.vacuous),
              "they passed, but an invariant judged nothing or a fault touched nothing");
  }
  for (const Unreached& each : record.unreached) {
    out.skips("reached: " + each.what, unreached_text(each));
  }
  out.passes(fmt::format("{} seeds that passed", record.passed - record.vacuous), record.file);
  return out;
}

}  // namespace

std::string campaign_junit(const std::vector<CampaignRecord>& records) {
  std::string suites;
  std::uint64_t tests = 0;
  std::uint64_t failures = 0;
  UniqueNames names;
  for (const CampaignRecord& record : records) {
    const bool shared = std::any_of(records.begin(), records.end(), [&](const auto& other) {
      return other.scenario == record.scenario && other.file != record.file;
    });
    const Suite suite = suite_of(
        record,
        names.of(shared ? fmt::format("{} ({})", record.scenario, record.file) : record.scenario));
    suites += suite.text();
    tests += suite.count();
    failures += suite.failing();
  }
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites tests=\"{}\" failures=\"{}\" "
      "errors=\"0\">\n{}</testsuites>\n",
      tests, failures, suites);
}

std::string campaign_github(const std::vector<CampaignRecord>& records) {
  constexpr std::size_t kShown = 10;
  std::vector<std::string> lines;
  for (const CampaignRecord& record : records) {
    for (const FailureGroup& group : record.groups) {
      lines.push_back(fmt::format(
          "::error file={},title={}::{}\n", command_text(record.file, true),
          command_text(fmt::format("{} ({})", group.what, counted(group.count, "seed")), true),
          command_text(failure_block(record, group), false)));
    }
    for (const ReplayedFailure& each : record.replayed) {
      if (each.outcome == ReplayedFailure::Outcome::mended) continue;
      lines.push_back(fmt::format("::error file={},title={}::{}\n", command_text(each.file, true),
                                  command_text(std::string(outcome_text(record, each)), true),
                                  command_text(replayed_block(record, each), false)));
    }
    for (const std::string& name : never_judged(record)) {
      lines.push_back(fmt::format("::error file={},title={}::{}\n", command_text(record.file, true),
                                  "never judged",
                                  command_text(never_judged_text(record, name), false)));
    }
    if (const std::string why = why_inconclusive(record); !why.empty()) {
      lines.push_back(fmt::format("::error file={},title=inconclusive::{}\n",
                                  command_text(record.file, true), command_text(why, false)));
    }
  }
  std::string out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines.size() > kShown && i + 1 == kShown) {
      return out + fmt::format("::error title=More::and {} more ways of failing; see the summary\n",
                               lines.size() - i);
    }
    out += lines[i];
  }
  return out;
}

std::string campaign_markdown(const std::vector<CampaignRecord>& records) {
  std::string out;
  for (const CampaignRecord& record : records) {
    const std::string rate = rate_text(record);
    const std::string_view not_failed = verdict_of(record) == "pass" ? "✅" : "⚠️ Interrupted:";
    out +=
        fmt::format("### {} {} with {}\n\n{}: {}.{}\n\n", failed(record) ? "❌" : not_failed,
                    markdown_cell(record.scenario), markdown_cell(what_ran(record)),
                    seeds_text(record), counts_text(record), rate.empty() ? "" : " " + rate + ".");
    for (const std::string& each : regression_sentences(record)) {
      out += fmt::format("**{}**\n\n", markdown_cell(each));
    }
    if (const std::string why = why_inconclusive(record); !why.empty()) {
      out += fmt::format("**{}**\n\n", markdown_cell(why));
    }
    for (const std::string& name : never_judged(record)) {
      out += fmt::format("- {}\n", markdown_cell(never_judged_text(record, name)));
    }
    for (const Unreached& each : record.unreached) {
      out += fmt::format("- {}\n", markdown_cell(unreached_text(each)));
    }
    if (!never_judged(record).empty() || !record.unreached.empty()) out += '\n';
    if (!record.groups.empty()) {
      out += "| broke | seeds | first | shrunk to | reproduce |\n|---|--:|--:|---|---|\n";
      for (const FailureGroup& group : record.groups) {
        out += fmt::format("| {} | {} | {} | {} | {} |\n", markdown_cell(group.what),
                           grouped(group.count), group.first_seed, markdown_cell(group.shrunk_to),
                           markdown_code(group.reproduce));
      }
      out += '\n';
    }
    for (const ReplayedFailure& each : record.replayed) {
      out += fmt::format("- saved before, {}: {}\n", outcome_text(record, each),
                         markdown_cell(each.file));
    }
    if (!record.replayed.empty()) out += '\n';
    if (!record.not_replayed.empty()) out += markdown_cell(not_replayed_text(record)) + "\n\n";
  }
  return out;
}

}  // namespace rejoin::reports
