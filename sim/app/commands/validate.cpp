// `rejoin validate`: checks scenario files without running them.
#include <algorithm>

#include "model/text/printable.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/run/systems/system.hpp"

namespace rejoin::app::validate_command {
namespace {

ExitStatus validate(const Words& files, bool resolved) {
  ExitStatus status = ExitStatus::as_expected;
  for (const std::string& file : files) {
    const auto jobs = load({.files = {file}});
    if (!jobs) {
      print_error(jobs.error());
      status = ExitStatus::bad_input;
      continue;
    }
    const Job& job = jobs->front();
    if (resolved) {
      print(job.scenario.resolved());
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
  return {file_argument(),
          {"--resolved", "", "Print the file merged with all files that it extends"}};
}

Action read_flags(Args& args) {
  check_file_count(args, args.all("FILE"));
  return std::bind_front(validate, args.all("FILE"), args.has("--resolved"));
}

const bool kRegistered = Commands::add(
    {.name = "validate",
     .order = 20,
     .usage = "FILE...",
     .summary = "Check scenario files without running them",
     .details = "Each error is shown with its line, its column and the values that are allowed.",
     .examples = {{"validate t0-t5", "Report every error in the file."},
                  {"validate t0-t5 --resolved", "Print it merged with the files that it extends."}},
     .exits = {{ExitStatus::as_expected, "All files are valid."},
               {ExitStatus::bad_input, "A file is invalid or cannot be read."}},
     .flags = declare_flags,
     .read = read_flags});

}  // namespace
}  // namespace rejoin::app::validate_command
