#include "sim/app/search/checkup_lines.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "model/wire.hpp"
#include "reports/campaign/checkup.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/outputs/seed_line.hpp"

namespace rejoin::app {

namespace checkup_lines {
namespace {

std::string command_of(const std::string& incident, const Job& job, Selection selection) {
  // The checkup runs each incident as it is written.
  algo::erase_if(selection.overrides, [](const auto& each) { return each.path == "around"; });
  selection.overrides.push_back({kIncidentPath, incident});
  const auto& all = job.scenario.checkup();
  const std::uint64_t seed =
      algo::find(all, incident, &sim::CheckupIncident::name)->variation.weather;
  const bool expects = job.scenario.merged().find("expect:") != std::string::npos;
  return program_words() + " run " + shell_word(job.file) +
         (seed == job.scenario.seed() ? "" : " --seed " + std::to_string(seed)) +
         appended_flags(selection) + (expects ? " --no-expect" : "");
}

}  // namespace
}  // namespace checkup_lines

std::string problems_of_checkup(const Job& job) {
  if (job.scenario.checkup().empty()) return {};
  sim::Workers worker({.count = 1}, sim::trial_work(job.scenario, {}));
  for (const sim::CheckupIncident& each : job.scenario.checkup()) {
    if (each.omission) continue;
    const auto schedule = sim::drawn(worker, each.variation.weather, encode(each.variation));
    // A draw that ends its process is a failure, which the checkup reports.
    if (!schedule && !schedule.error().died && !worker.failed())
      return error_text(job.file + ", incident " + each.name + ": " + schedule.error().why);
  }
  return {};
}

void report_checkup(sim::FuzzOptions& options, const FuzzCommand& command, const Job& job,
                    Outputs& outputs, ProgressLine& progress) {
  options.runs_checkup = command.runs_checkup;
  options.runs_seeds = command.runs_seeds;
  options.reproduce_incident = [&](const std::string& incident) {
    return checkup_lines::command_of(incident, job, command.selection);
  };
  const bool is_aside = outputs.takes_standard_output();
  reports::CheckupLayout layout{.colour = !is_aside && wants_colour(), .width = report_width()};
  for (const sim::CheckupIncident& each : job.scenario.checkup()) {
    if (!each.omission)
      layout.story_width = std::max(layout.story_width, reports::display_width(each.story));
  }
  const auto show = [&progress, is_aside](const std::string& text) {
    progress.clear();
    is_aside ? print_error(text) : print(text);
    std::fflush(stdout);
  };
  options.on_incident = [&, show, layout, is_first = true](const CheckupResult& result,
                                                           const sim::Trial* trial) mutable {
    if (std::exchange(is_first, false)) show(escape_line("Checkup of " + job.title() + ":") + "\n");
    show(reports::checkup_line(result, layout));
    if (trial != nullptr && command.outputs.find("jsonl") != nullptr)
      outputs.stream("jsonl", json_line(job.title(), *trial, result.name));
  };
  options.on_checkup = [&command, show](const CheckupRecord& checkup) {
    reports::Page page(report_width(), false);
    if (const std::string text = reports::left_out_text(checkup, command.verbose); !text.empty())
      page.paragraph(text, 0, 2);
    show(page.take() + "\n");
  };
}

}  // namespace rejoin::app
