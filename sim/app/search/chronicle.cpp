#include "sim/app/search/chronicle.hpp"

#include "sim/app/cli/shell.hpp"

namespace rejoin::app {

Chronicle::Chronicle(const FuzzCommand& command, const Job& job, const std::string& folder)
    : folder_(folder),
      project_(sim::Project::of(job.file)),
      ledger_(folder),
      entry_{.scenario = job.scenario.name(),
             .flags = flags_of(command.selection),
             .commit = project_.commit,
             .subject = project_.subject,
             .version = version_words(),
             .engine = command.spread ? command.spread->engine.name : "",
             .seeds = sim::seeds_word(command.seeds)} {}

std::optional<std::string> Chronicle::begin(const Remote* remote) {
  if (remote != nullptr) entry_.chunks = remote->plan.count();
  if (!ledger_.begin(entry_, remote == nullptr ? "" : remote->key)) {
    return error_text("another `rejoin fuzz` is running this campaign",
                      program_words() + " campaign status " + shell_word(folder_));
  }
  if (remote == nullptr) return std::nullopt;
  if (const auto other = ledger_.unfinished_twin()) {
    print_error(
        "note: campaign " + std::to_string(*other) +
        " did not finish these seeds, but cannot be resumed: the program, the scenario, "
        "the flags or the project's commit have changed; if its coordinator was killed, its "
        "jobs (rejoin-*) may still be running\n");
  }
  if (const auto& failure = ledger_.failure()) {
    return error_text(
        *failure,
        "free some disk space, move the file away if it is damaged, or use another --save-dir");
  }
  return std::nullopt;
}

void Chronicle::on_progress(const sim::FuzzProgress& progress) {
  constexpr double kEverySeconds = 5;
  if (progress.doing != "seeds" || progress.seconds < noted_seconds_ + kEverySeconds) return;
  noted_seconds_ = progress.seconds;
  ledger_.note_time(progress.seconds);
  ledger_.note_seeds(progress.done, progress.failed);
}

void Chronicle::finish(CampaignRecord& record) {
  ledger_.finish(record, project_);
  if (const auto& failure = ledger_.failure()) {
    print_error("warning: this result is not in the history: " + *failure + "\n");
  }
}

}  // namespace rejoin::app
