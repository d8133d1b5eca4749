#include "sim/app/compare/command.hpp"

#include <functional>
#include <utility>

#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/compare/identity.hpp"
#include "sim/app/memory.hpp"

namespace rejoin::app::compare_command {

namespace {

tl::expected<sim::planning::LoadedFile, std::string> load_compared(const JobLoader& loader,
                                                                   const Selection& selection) {
  auto jobs = loader(selection);
  if (!jobs) return tl::unexpected(jobs.error());
  return sim::planning::LoadedFile{jobs->front().file, std::move(jobs->front().scenario)};
}

std::string validate_for_worker(const sim::Scenario& scenario, std::uint64_t seed) {
  return problems_of(scenario, seed, /*in_worker=*/true);
}

sim::planning::Frontend command_line() {
  return {.load = std::bind_front(load_compared, caching_loader()),
          .validate = validate_for_worker,
          .flags = appended_flags};
}

}  // namespace

tl::expected<CompareCommand, std::string> with_question(CompareCommand command) {
  sim::planning::CompareRequest& request = command;
  auto completed = sim::planning::with_question(request, command_line());
  if (!completed) return tl::unexpected(completed.error());
  request = *std::move(completed);
  return command;
}

tl::expected<ComparisonPlan, std::string> plan_comparison(const CompareCommand& command) {
  auto plan = sim::planning::plan_comparison(command, command_line());
  if (!plan) return tl::unexpected(plan.error());
  for (const std::string& note : plan->notes) print_error(note);
  const auto size = sim::planning::choose_size(*plan, {.jobs = command.jobs,
                                                       .machine = memory_limit(),
                                                       .worker = memory_limit(true),
                                                       .may_confirm = command.may_confirm,
                                                       .may_rerun = command.may_rerun});
  if (!size) return tl::unexpected(size.error());
  const ScenarioIdentity identity = identity_of({plan->base.file, plan->base.scenario},
                                                plan->incidents, command.selection.overrides);
  plan->record.rejoin = kVersion;
  plan->record.commit = build_commit();
  plan->record.fingerprint = identity.current.whole;
  return ComparisonPlan{.record = std::move(plan->record),
                        .identity = identity,
                        .scenarios = std::move(plan->scenarios),
                        .size = *size};
}

}  // namespace rejoin::app::compare_command
