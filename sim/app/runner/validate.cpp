// `rejoin validate`: checks scenario files without running them.

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "reports/json.hpp"
#include "reports/requests.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/run/verdict/accounting.hpp"
#include "sim/scenario/parsed_file.hpp"
#include "sim/system/system.hpp"

namespace rejoin::app::validate_command {
namespace {

// Returns the requests that the settings rule out. Picks can make that depend on the seed.
Words known_omissions(const sim::Scenario& scenario, std::uint64_t first_seed) {
  constexpr std::uint64_t kSeeds = 16;
  if (!scenario.has("nemesis") && !scenario.has("limits")) return {};
  RequestLedger all;
  for (std::uint64_t i = 0; i < kSeeds; ++i) {
    if (const auto schedule = scenario.materialise(first_seed + i))
      all.add(sim::forecast_requests(*schedule));
  }
  // Commands run each incident by itself.
  Words out = reports::omission_sentences(all, [](const RequestOutcome& each) {
    return each.is_ruled_out() && each.kind != RequestKind::incident;
  });
  if (scenario.features() == nullptr) {
    for (std::string& each : reports::partial_omission_sentences(all))
      out.push_back(std::move(each));
  }
  return out;
}

// The omissions of the scenario, and then the additional ones of each variant.
Words omissions_of(const Job& job, const Selection& selection) {
  const Words common = known_omissions(job.scenario, job.first_seed);
  Words out = common;
  const sim::ComparisonQuestion& question = job.scenario.question();
  if (!question.goal.is_asked && question.conditions.empty()) return out;
  const auto parsed = sim::parse_scenario(job.file, vocabulary());
  if (!parsed) return out;
  const auto add_variant = [&](const std::string& name, const std::vector<sim::Override>& changes) {
    std::vector<sim::Override> overrides = overrides_of(selection);
    overrides.insert(overrides.end(), changes.begin(), changes.end());
    const auto variant = sim::read_scenario(*parsed, vocabulary(), overrides);
    for (const std::string& each : variant ? known_omissions(*variant, job.first_seed) : Words{}) {
      if (algo::count(common, each) == 0) out.push_back(name + ": " + each);
    }
  };
  for (const std::string& name : question.incidents)
    add_variant("incident " + name, {{kIncidentPath, name}});
  for (const auto& each : question.candidates)
    add_variant("candidate " + each.name, each.overrides);
  for (const auto& each : question.conditions) {
    for (const std::string& value : each.values)
      add_variant(each.path + "=" + value, {{each.path, value}});
  }
  return out;
}

void print_valid(const Job& job, const Selection& selection) {
  const Schedule schedule = job.schedule(job.first_seed);
  print_wrapped(escape_line(job.file + ": valid. " + schedule.name) + ": " +
                reports::counted(schedule.timeline.size(), "step") + ", " +
                reports::counted(schedule.cluster.nodes, "node") + ", seed " +
                std::to_string(job.first_seed) + ", " + reports::counted(job.trials, "trial") +
                "\n");
  for (const std::string& idle : sim::system_of(schedule)->doubts())
    print_wrapped("  note: " + idle + "\n");
  for (const std::string& each : omissions_of(job, selection))
    print_wrapped("  " + escape_line(each) + "\n");
}

reports::Json json_of(const std::string& file, const Job& job, const Selection& selection) {
  Words warnings = sim::system_of(job.schedule(job.first_seed))->doubts();
  for (const Diagnosis& each : job.scenario.warnings()) warnings.push_back(each.says);
  return {{"file", file},
          {"valid", true},
          {"warnings", warnings},
          {"not_exercised", omissions_of(job, selection)}};
}

ExitStatus validate_as_json(Selection selection) {
  ExitStatus status = ExitStatus::as_expected;
  reports::Json all = reports::Json::array();
  for (const std::string& file : std::exchange(selection.files, {})) {
    selection.files = {file};
    if (const auto jobs = load_whole(selection)) {
      all.push_back(json_of(file, jobs->front(), selection));
    } else {
      all.push_back({{"file", file}, {"valid", false}, {"errors", jobs.error()}});
      status = ExitStatus::bad_input;
    }
  }
  print(reports::dumped(all.size() == 1 ? all.front() : all, 2) + "\n");
  return status;
}

ExitStatus validate(Selection selection, bool resolved) {
  // Nothing is printed before the last file is read, because any file may need another part.
  std::vector<tl::expected<std::vector<Job>, std::string>> files;
  for (const std::string& file : std::exchange(selection.files, {})) {
    selection.files = {file};
    files.push_back(load_whole(selection));
  }
  ExitStatus status = ExitStatus::as_expected;
  for (const auto& jobs : files) {
    if (!jobs) {
      print_error(jobs.error());
      status = ExitStatus::bad_input;
      continue;
    }
    const Job& job = jobs->front();
    for (const Diagnosis& each : job.scenario.warnings())
      print_error("warning: " + escape_line(each.says) + "\n");
    if (resolved) {
      print(job.scenario.resolved(true));
    } else {
      print_valid(job, selection);
    }
  }
  return status;
}

Flags declare_flags() {
  return Flags{file_argument()} + change_flags() +
         Flags{{"--resolved", "",
                "Print the merged settings, and the file, preset or flag that gave each one"},
               format_flag()};
}

Action read_flags(Args& args) {
  const Selection selection = read_changes(args, args.all("FILE"));
  check_file_count(args, selection.files);
  if (args.choice("--format") == "json") {
    args.forbid({"--resolved"}, "prints YAML, so it cannot be combined with --format json");
    return std::bind_front(validate_as_json, selection);
  }
  return std::bind_front(validate, selection, args.has("--resolved"));
}

const bool kRegistered = Commands::add(
    {.name = "validate",
     .order = 20,
     .task = Task::replay,
     .usage = "FILE...",
     .summary = "Check scenario files without running them",
     .details = "Each error is shown with its line, its column and the values that are allowed. A "
                "valid file gets a line for the faults and checks that its settings rule out.",
     .guide = "guides/scenario",
     .examples = {{"validate t0-t5", "Report every error in the file."},
                  {"validate t0-t5 --resolved --sync kafka",
                   "Show where each setting comes from."}},
     .exits = {{ExitStatus::as_expected, "All files are valid."},
               {ExitStatus::bad_input, "A file is invalid or cannot be read."}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "validating"});

}  // namespace
}  // namespace rejoin::app::validate_command
