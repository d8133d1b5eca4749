#include "sim/app/outputs/enumerate_report.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "reports/json.hpp"
#include "reports/requests.hpp"
#include "reports/run/failures.hpp"
#include "reports/scope.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::app {

using rejoin::to_text;  // other files of this library declare overloads that would hide it

namespace enumerating {
namespace {

using Json = nlohmann::ordered_json;
using reports::counted;

bool assumes_symmetry(const sim::Space& space) {
  return space.sizes().with_all_nodes != space.size();
}

// The faults that a schedule adds, a sentence each.
std::vector<std::string> added_by(const sim::Space& space, std::uint64_t index) {
  const Schedule schedule = space.origin().with(space.faults_of(index));
  std::vector<std::string> out;
  for (std::size_t i = space.origin().schedule.timeline.size(); i < schedule.timeline.size(); ++i) {
    const auto& inject = std::get<action::Inject>(schedule.timeline[i].action);
    const Duration at = std::get<trigger::At>(schedule.timeline[i].trigger).time.time_since_epoch();
    out.push_back((at == 0ns ? "" : "from " + to_text(at) + " on, ") +
                  sim::describe_fault(*sim::Faults::find(inject.fault), inject.params));
  }
  return out;
}

std::string reproduce(const sim::Enumeration::Kept& kept) {
  return kept.file.empty() ? "" : program_words() + " run " + shell_word(kept.file);
}

void put_failures(reports::Page& page, const sim::Space& space, const sim::Enumeration& result) {
  const auto line = [&page](std::string_view name, const std::string& text) {
    if (!text.empty()) page.field(name, text);
  };
  for (std::size_t i = 0; i < result.kept.size(); ++i) {
    const auto& group = result.progress.groups[i];
    page.section(to_slug(group.signature));
    const ReportedCause& cause = result.kept[i].cause;
    page.paragraph(group.signature.what + ": " + reports::symptom_above(cause, group.says), 2);
    for (const std::string& each : reports::cause_paragraphs(cause)) page.paragraph(each, 2, 4);
    line("shrunk to", result.kept[i].shrunk_to);
    line("saved", result.kept[i].file);
    line("reproduce", reproduce(result.kept[i]));
    line("schedule", grouped(group.first + 1) +
                         (group.count == 1 ? "" : ", the first of " + grouped(group.count)));
    // The cause is that of the saved file, in which shrinking may have changed nodes and times.
    const std::string stage =
        result.kept[i].file.ends_with("/shrunk.yaml") ? "before shrinking: " : "";
    if (group.first == 0) line("added", "nothing: the file fails without added faults");
    for (const std::string& fault : added_by(space, group.first)) line("added", stage + fault);
    line("seed", std::to_string(space.origin().schedule.seed));
    line("commit", build_commit().empty() ? "" : build_commit() + " (of rejoin)");
  }
}

std::string how_far(const sim::Space& space, const sim::Enumeration& result) {
  const std::uint64_t ran = result.progress.ran;
  if (result.exhausted) {
    return fmt::format("The space is exhausted{}: all {} were run.",
                       assumes_symmetry(space) ? ", if nodes in one role are interchangeable" : "",
                       counted(ran, "schedule"));
  }
  const std::uint64_t permille = ran * 1'000 / space.size();  // rounded down: 100% means all
  std::string out =
      fmt::format("The space is not exhausted: {} of {} were run ({}.{}%).", grouped(ran),
                  counted(space.size(), "schedule"), permille / 10, permille % 10);
  if (result.progress.diverged != 0) {
    out += " In " + grouped(result.progress.diverged) +
           " of them an added fault was never injected, so the system is not deterministic; "
           "`rejoin run --verify` shows where.";
  }
  if (ran == space.size()) return out;
  std::size_t levels = 0;
  for (std::uint64_t left = ran; left >= space.sizes().by_faults[levels]; ++levels) {
    left -= space.sizes().by_faults[levels];
  }
  if (levels > 1)
    out += " That includes all with up to " + counted(levels - 1, "added fault") + ".";
  return out + " Stopped: " + result.stopped + ". The same command with --resume continues.";
}

std::string verdict_word(const sim::Enumeration& result) {
  return std::string(to_name(result.conclusion.verdict));
}

Json result_json(const sim::Space& space, const sim::Enumeration& result) {
  const sim::EnumerationProgress& progress = result.progress;
  Json failures = Json::array();
  for (std::size_t i = 0; i < result.kept.size(); ++i) {
    const auto& group = progress.groups[i];
    failures.push_back({{"signature", to_slug(group.signature)},
                        {"broke", group.signature.what},
                        {"role", group.signature.role},
                        {"says", group.says},
                        {"first_schedule", group.first + 1},
                        {"added", added_by(space, group.first)},
                        {"count", group.count},
                        {"count_unreduced", group.unreduced},
                        {"saved", result.kept[i].file},
                        {"shrunk_to", result.kept[i].shrunk_to},
                        {"reproduce", reproduce(result.kept[i])}});
    failures.back() = reports::with_cause(failures.back(), result.kept[i].cause);
  }
  return {
      {"verdict", verdict_word(result)},
      {"verdict_code", result.conclusion.reason.code},
      {"exhausted", result.exhausted},
      {"ran", progress.ran},
      {"resumed_at", result.resumed_at},
      {"stopped", result.stopped},
      {"failed", progress.failed},
      {"unknown", progress.unknown},
      {"scope",
       reports::ScopeReport{progress.checked, progress.scope, progress.ran, "schedules"}.json()},
      {"diverged", progress.diverged},
      {"expected", progress.expected},
      {"judged", progress.judged},
      {"served", progress.served},
      {"wall_seconds", result.seconds},
      {"failures", failures}};
}

}  // namespace
}  // namespace enumerating

sim::SpaceFingerprint bounds_by_flag(const sim::SpaceBounds& bounds) {
  const auto on_if = [](bool is_on) { return is_on ? "on" : "off"; };
  const auto name_of = [](sim::Boundary each) {
    return sim::kBoundaryNames.at(static_cast<std::size_t>(each));
  };
  return {{"--faults", std::to_string(bounds.faults)},
          {"--crashes", std::to_string(bounds.crashes)},
          {"--reorders", std::to_string(bounds.reorders)},
          {"--depth", std::to_string(bounds.depth)},
          {"--hold", to_text(bounds.hold)},
          {"--down", join(bounds.downs, ",", [](Duration each) { return to_text(each); })},
          {"--kill", on_if(bounds.process_only)},
          {"--from", bounds.from},
          {"--until", bounds.until},
          {"--nodes", join(bounds.nodes, ",", [](NodeId each) { return to_name(each); })},
          {"--messages", join(bounds.messages, ",")},
          {"--boundaries", join(bounds.boundaries, ",", name_of)},
          {"--exact", on_if(bounds.symmetry == sim::Symmetry::exact)},
          {"--no-symmetry", on_if(bounds.symmetry == sim::Symmetry::none)}};
}

std::string space_text(const sim::Space& space) {
  using reports::counted;
  const sim::SpaceOrigin& origin = space.origin();
  const sim::SpaceBounds& bounds = origin.bounds;
  const sim::SpaceSize& sizes = space.sizes();
  const sim::SpaceFingerprint flags = bounds_by_flag(bounds);
  reports::Page page(report_width(), wants_colour());
  page.section(fmt::format("{}, seed {}: {} with up to {}", origin.schedule.name,
                           origin.schedule.seed, counted(space.size(), "schedule"),
                           counted(bounds.faults, "added fault")));
  reports::Table table{.columns = {{""}, {""}}, .rows = {}};
  const auto row = [&table](const std::string& name, const std::string& text) {
    if (!text.empty()) table.rows.push_back({{name}, {text}});
  };
  if (bounds.crashes != 0) {
    row("crashes",
        fmt::format("up to {}; the {} is down for {}, or until the timeline ends", bounds.crashes,
                    bounds.process_only ? "process" : "machine", flags.at("--down")));
  }
  if (bounds.reorders != 0) {
    row("reorders",
        fmt::format("up to {}; a message waits at most {} for up to {}", bounds.reorders,
                    to_text(bounds.hold), counted(bounds.depth, "later message")));
  }
  row("window",
      "from " + (bounds.from.empty() ? "the start" : to_seconds_text(origin.from)) + " to " +
          (bounds.until.empty() ? "" : to_seconds_text(origin.until) + ", or at most to ") +
          "the end of the timeline");
  for (const char* name : {"nodes", "messages", "boundaries"}) {
    row(name, flags.at("--" + std::string(name)));
  }
  page.table(table);
  page.blank();
  table = {.columns = {{"", reports::Align::right}, {""}}, .rows = {}};
  row(grouped(sizes.unreduced), "schedules without any reduction");
  if (bounds.symmetry != sim::Symmetry::none && bounds.crashes != 0) {
    row(grouped(sizes.with_all_nodes), "after merging crash points that give the same run (exact)");
  }
  if (enumerating::assumes_symmetry(space)) {
    row(grouped(space.size()), "after merging nodes in the same role (assumed; --exact runs each)");
  }
  page.table(table);
  if (sizes.unsurveyed != 0) {
    page.paragraph("The count is incomplete: " + counted(sizes.unsurveyed, "run") +
                       " crashed or hung, so the faults that could follow there are unknown.",
                   2, 2, reports::Paint::warn);
  }
  return page.take();
}

std::string enumeration_text(const sim::Space& space, const sim::Enumeration& result) {
  using reports::counted;
  using reports::Paint;
  const sim::EnumerationProgress& progress = result.progress;
  reports::Page page(report_width(), wants_colour());
  enumerating::put_failures(page, space, result);
  if (!progress.expected.empty()) {
    page.section("Expected by the file (--no-expect makes these failures)");
  }
  for (const auto& [name, count] : progress.expected) {
    page.paragraph(name + " was violated in " + counted(count, "schedule"), 2);
  }
  if (!progress.expected.empty() || !progress.groups.empty()) page.blank();
  std::string verdict = progress.failed == 0
                            ? "no schedule failed"
                            : counted(progress.failed, "schedule") + " failed, in " +
                                  counted(progress.groups.size(), "way");
  for (const std::string& name : result.never_judged) {
    verdict += "; " + name + " had nothing to check in any schedule";
    const RequestOutcome* const asked = progress.scope.requests.find(RequestKind::invariant, name);
    if (const Omission* const reason = asked == nullptr ? nullptr : asked->reason())
      verdict += " (for example, " + reason->why + ")";
  }
  if (progress.unknown != 0)
    verdict += "; in " + counted(progress.unknown, "schedule") + ", " + progress.why_unknown;
  if (const std::string& why = result.conclusion.reason.says; !why.empty()) verdict += "; " + why;
  const std::string word = reports::upper_case(enumerating::verdict_word(result));
  const Paint paint = result.failed() ? Paint::bad : Paint::good;
  page.paragraph(fmt::format("{}: {} ({:.1f} s).", word, verdict, result.seconds), 0, 0, paint);
  if (progress.failed == 0) {
    const reports::ScopeReport scope{progress.checked, progress.scope, progress.ran, "schedules"};
    if (const std::string line = scope.brief_checked(); !line.empty()) page.paragraph(line);
    for (const std::string& line : scope.brief_gaps()) page.paragraph(line);
  }
  const auto is_shown = [&](const RequestOutcome& each) {
    if (!result.exhausted || progress.failed != 0) return each.is_ruled_out();
    return reports::is_missed(each) && algo::count(result.never_judged, each.name) == 0;
  };
  for (const std::string& line : reports::brief_omission_sentences(progress.scope, is_shown))
    page.paragraph(line, 0, 0, Paint::warn);
  if (result.resumed_at != 0) {
    page.paragraph("Resumed after " + counted(result.resumed_at, "schedule") + ".");
  }
  page.paragraph(enumerating::how_far(space, result));
  if (!result.failed()) {
    page.paragraph(
        "This holds for these bounds and this seed, which fixes latencies, timeouts and how much "
        "unsynced data survives a crash.",
        0, 0, Paint::dim);
  }
  return "\n" + page.take();
}

std::string enumeration_json(const sim::Space& space, const sim::Enumeration* result) {
  using enumerating::Json;
  const sim::SpaceOrigin& origin = space.origin();
  Json out{{"scenario", origin.schedule.name},
           {"file", origin.schedule.file},
           {"seed", origin.schedule.seed},
           {"commit", build_commit()},
           {"bounds", bounds_by_flag(origin.bounds)},
           {"size", space.size()},
           {"size_by_faults", space.sizes().by_faults},
           {"size_with_all_nodes", space.sizes().with_all_nodes},
           {"size_unreduced", space.sizes().unreduced},
           {"assumes_symmetry", enumerating::assumes_symmetry(space)},
           {"counting_runs", space.sizes().surveys},
           {"counting_runs_died", space.sizes().unsurveyed}};
  if (result != nullptr) out.update(enumerating::result_json(space, *result));
  return reports::report_json(out);
}

}  // namespace rejoin::app
