// `rejoin validate`: checks scenario files without running them.
#include <algorithm>

#include "model/text/printable.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/run/systems/system.hpp"

namespace rejoin::app::validate_command {
namespace {

ExitStatus validate(Selection selection, bool resolved) {
  ExitStatus status = ExitStatus::as_expected;
  for (const std::string& file : std::exchange(selection.files, {})) {
    selection.files = {file};
    const auto jobs = load(selection);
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
      continue;
    }
    const Schedule schedule = job.schedule(job.first_seed);
    print(escape_line(job.file + ": valid. " + schedule.name) + ": " +
          reports::counted(schedule.timeline.size(), "step") + ", " +
          reports::counted(schedule.cluster.nodes, "node") + ", seed " +
          std::to_string(job.first_seed) + ", " + reports::counted(job.trials, "trial") + "\n");
    for (const std::string& idle : sim::system_of(schedule)->doubts())
      print("  note: " + idle + "\n");
  }
  return status;
}

Flags declare_flags() {
  return Flags{file_argument()} + change_flags() +
         Flags{{"--resolved", "",
                "Print the merged settings, and the file, preset or flag that gave each one"}};
}

Action read_flags(Args& args) {
  const Selection selection = read_changes(args, args.all("FILE"));
  check_file_count(args, selection.files);
  return std::bind_front(validate, selection, args.has("--resolved"));
}

const bool kRegistered = Commands::add(
    {.name = "validate",
     .order = 20,
     .usage = "FILE...",
     .summary = "Check scenario files without running them",
     .details = "Each error is shown with its line, its column and the values that are allowed.",
     .examples = {{"validate t0-t5", "Report every error in the file."},
                  {"validate t0-t5 --resolved --sync kafka",
                   "Show where each setting comes from."}},
     .exits = {{ExitStatus::as_expected, "All files are valid."},
               {ExitStatus::bad_input, "A file is invalid or cannot be read."}},
     .flags = declare_flags,
     .read = read_flags});

}  // namespace
}  // namespace rejoin::app::validate_command
