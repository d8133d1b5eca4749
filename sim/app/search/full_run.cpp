#include "sim/app/search/full_run.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/system.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/commands/play.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/cores.hpp"
#include "sim/app/outputs/kept_files.hpp"
#include "sim/app/outputs/run_formats.hpp"
#include "sim/app/verify/bisect.hpp"
#include "sim/app/verify/crashes.hpp"
#include "sim/app/verify/fix.hpp"
#include "sim/app/verify/replay.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/os/programs/captures.hpp"
#include "sim/os/programs/file_keeper.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::app {

namespace full_run {
namespace {

struct Request {
  bool bisect = false;  // see bisect.hpp
  bool verify = false;
  std::string verify_with{};  // the program to compare with; empty: this one
  bool live = false;          // pages have the simulator in them
  OutRequests outputs{};
  std::optional<std::string> keep_files{};  // the directory
  Words cores{};                            // NODE@TIME
  bool traces = false;
  bool json = false;
};

// A file that the user names holds only one run of a format that describes one run.
std::optional<std::string> output_problem(const Request& command, const std::vector<Job>& jobs) {
  std::size_t runs = 0;
  for (const Job& job : jobs) runs += job.trials;
  const FormatInfos summaries = infos_of(summary_formats());
  for (const auto& [format, file] : command.outputs.all) {
    if (runs == 1 || file.empty() || algo::count(summaries, format.name, &FormatInfo::name) != 0)
      continue;
    return error_text(
        "--out: `" + file + "` can hold one run, and there are " + std::to_string(runs),
        "--out " + std::string(format.name) + " writes each to a file of its own, below results/");
  }
  return std::nullopt;
}

constexpr const char* kOneRunHint =
    "name one file, and add --set trials=1 if it has trials, or --set incident=NAME";

std::optional<std::string> keep_files_problem(const std::string& directory,
                                              const std::vector<Job>& jobs) {
  const Job& job = jobs.front();
  if (jobs.size() != 1 || job.trials != 1) {
    return error_text("--keep-files holds the disks of one run, and there are several",
                      kOneRunHint);
  }
  return prepare_kept_files(directory, job);
}

std::optional<std::string> debugging_problem(const Request& command, const std::vector<Job>& jobs) {
  if (command.cores.empty() && command.outputs.find("pcap") == nullptr) return std::nullopt;
  for (const Job& job : jobs) {
    const Schedule schedule = job.schedule(job.first_seed);
    if (!has_trait(schedule.cluster.system,
                   command.cores.empty() ? &SystemSpec::has_tcp : &SystemSpec::is_program)) {
      return error_text(std::string(command.cores.empty() ? "--out pcap" : "--core") +
                            ": the nodes of " + job.file + " are not unmodified servers",
                        "it applies to `system: { program: COMMAND }`");
    }
    for (const std::string& text : command.cores) {
      if (jobs.size() != 1 || job.trials != 1)
        return error_text("--core needs one run, and there are several", kOneRunHint);
      if (const auto moment = parse_core_moment(text, schedule); !moment) return moment.error();
    }
  }
  return std::nullopt;
}

ExitStatus report_cores(const Request& command, const Job& job, const RunRecord& record) {
  ExitStatus status = ExitStatus::as_expected;
  for (const std::string& text : command.cores) {
    const Schedule schedule = job.schedule(record.seed);
    const auto written = write_cores(parse_core_moment(text, schedule).value(), schedule, record);
    if (!written) status = fail_with(written.error());
    if (written) print_error(*written);
  }
  return status;
}

FormatInfos all_formats() {
  return infos_of(picture_formats(), infos_of(history_formats(), infos_of(summary_formats())));
}

class FullRun final : public RunExtension {
 public:
  explicit FullRun(Request request) : request_(std::move(request)) {}

  std::optional<ExitStatus> prepare(const Selection& selection, std::vector<Job>& jobs) override {
    auto problem = request_.live ? why_not_playable(jobs) : std::nullopt;
    if (!problem) problem = output_problem(request_, jobs);
    if (!problem && request_.keep_files) problem = keep_files_problem(*request_.keep_files, jobs);
    if (!problem) problem = debugging_problem(request_, jobs);
    if (problem) return fail_with(*problem);
    const Inputs inputs =
        Inputs(jobs).add_command(request_.verify_with, "the program of --verify-with");
    if (const auto conflict = Outputs::conflict(request_.outputs, inputs, {}))
      return fail_with(*conflict);
    if (request_.bisect) bisected_ = judge_for_bisect(jobs, selection);
    // A run that crashed there would end this process, too.
    if (bisected_ && bisected_->died) {
      print_wrapped(bisected_->says);
      return bisected_->status;
    }
    // With --trace, the events up to a crash are worth more than its report.
    const std::string crashes = request_.traces ? "" : remove_crashing(jobs, selection);
    if (jobs.empty()) {
      print_wrapped(crashes);
      return ExitStatus::not_as_expected;
    }
    auto outputs = Outputs::open(request_.outputs, inputs, {.jobs = jobs});
    if (!outputs) return fail_with(outputs.error());
    outputs_ = *std::move(outputs);
    if (!crashes.empty()) (prints_text() ? print_wrapped : print_error)(crashes);
    return std::nullopt;
  }

  void begin_trial(const Job& job, sim::RunOptions& options) override {
    trial_.emplace();
    if (job.scenario.has("found")) trial_->code.emplace();
    if (algo::any_of(picture_formats(), [&](auto& each) { return writes(each.info.name); }))
      options.events = &trial_->events;
  }

  // Runs one seed, beside a second process if that was asked for.
  RunRecord run(const Schedule& schedule, const sim::RunOptions& options) override {
    std::optional<sim::FileKeeper> keeper;
    if (request_.keep_files) keeper.emplace(*request_.keep_files);
    std::optional<sim::Capture<sim::PacketRequest>> capture;
    if (writes("pcap"))
      capture.emplace(sim::PacketRequest{.now = [] { return guarded_dispatch()->kernel->now(); }});
    Verification& found = trial_->verification;
    if (request_.verify) {
      found = run_verified(schedule, options, request_.verify_with);
    } else {
      found.record = sim::run(schedule, options);
    }
    if (keeper && !keeper->error().empty()) found.failure = "--keep-files: " + keeper->error();
    if (capture) trial_->packets = std::move(capture->file);
    return std::move(found.record);
  }

  void recall_saved_failure(const Job& job, RunRecord& record) override {
    sim::found_of(job.scenario).put_first_in(record);
    if (trial_->code) note_changes_since_saved(job, trial_->code->hashes(), record);
  }

  std::optional<ExitStatus> end_trial(const Selection& selection, const Job& job,
                                      std::size_t job_index, RunRecord& record) override {
    if (!selection.seed && !request_.bisect && job.trials == 1) check_saved_failure(job, record);
    const Verification& found = trial_->verification;
    const std::string which = job.place() + ", seed " + std::to_string(record.seed) + ": ";
    std::optional<ExitStatus> status;
    if (found.failure)
      status = fail_with(error_text(which + *found.failure), ExitStatus::own_failure);
    if (found.difference)
      status = fail_with(error_text(which + *found.difference), ExitStatus::replays_differ);
    if (writes_any() && sim::input_error_of(record) == nullptr) {
      const SingleRun run{.job = job,
                          .record = record,
                          .events = trial_->events,
                          .command = rerun_command(job.file, record.seed, selection),
                          .setup = request_.live ? play_setup(selection, job, record.seed) : "",
                          .packets = trial_->packets};
      const OutputPart part{.job = job_index,
                            .suffix = job.trials == 1 ? "" : "-" + std::to_string(record.seed)};
      outputs_.write(history_formats(), run, part);
      outputs_.write(picture_formats(), run, part);
    }
    trial_.reset();
    return status;
  }

  void print_verified(bool has_trials) const override {
    if (!request_.verify) return;
    print_wrapped("Verified: a second process did the same, event for event" +
                  std::string(has_trials ? ", in every trial" : "") + ".\n");
  }

  ExitStatus end_job(const Job& job, const std::vector<RunRecord>& trials) override {
    if (bisected_) add_measured_to_bisect(job, trials, *bisected_);
    return report_cores(request_, job, trials.front());
  }

  ExitStatus end(const FinishedFiles& all, ExitStatus status) override {
    outputs_.write(summary_formats(), all, {.job = std::nullopt});
    for (std::size_t i = 0; i < all.size(); ++i)
      outputs_.write(summary_formats(), all.subspan(i, 1), {.to_named_files = false, .job = i});
    if (!outputs_.finish()) return ExitStatus::own_failure;
    if (!bisected_ || status > ExitStatus::not_as_expected) return status;
    if (prints_text()) print_wrapped("\n" + bisected_->says);
    return bisected_->status;
  }

  bool writes(std::string_view format) const override {
    return request_.outputs.find(format) != nullptr;
  }
  bool writes_any() const override { return !request_.outputs.all.empty(); }
  bool takes_standard_output() const override { return outputs_.takes_standard_output(); }
  std::optional<std::string> failure() const override { return outputs_.failure(); }
  std::size_t rows_taken(std::size_t jobs) const override {
    return (request_.verify ? 1U : 0U) + (writes_any() ? 2U : 0U) +
           (request_.bisect ? 1 + jobs : 0);
  }

 private:
  // What the current run leaves besides its record.
  struct Leftovers {
    RunEvents events;
    std::optional<os::CodeWitness> code;
    std::string packets;
    Verification verification;
  };

  [[nodiscard]] bool prints_text() const { return !request_.json && !takes_standard_output(); }

  Request request_;
  Outputs outputs_;
  std::optional<BisectVerdict> bisected_;
  std::optional<Leftovers> trial_;
};

}  // namespace
}  // namespace full_run

Flags full_run_flags() {
  return in_group(FlagGroup::advanced,
                  {{"--verify", "", "Repeat the run in a second process and compare every event"},
                   Flag{"--verify-with", "PROGRAM",
                        "Verify against another build of rejoin or rejoin_digests"}
                       .completed_by(complete_files),
                   {"--bisect", "",
                    "Exit as `git bisect run` expects: 1 if a saved failure occurs, 0 if it does "
                    "not, 125 if that is unclear"},
                   Flag{"--keep-files", "DIR",
                        "Write the files of unmodified programs to DIR/NODE, as the run left them"}
                       .completed_by(complete_files),
                   Flag{"--core", "NODE@TIME",
                        "Write a core file of each process of that node to results/cores. TIME is "
                        "a virtual time, or `crash`"}
                       .repeatable(),
                   {"--live", "",
                    "Write the HTML report with the simulator in it, so that readers can change "
                    "the run"}}) +
         output_flags(full_run::all_formats());
}

std::shared_ptr<RunExtension> read_full_run(Args& args) {
  return std::make_shared<full_run::FullRun>(full_run::Request{
      .bisect = args.has("--bisect"),
      .verify = args.has("--verify") || !args.text("--verify-with").empty(),
      .verify_with = args.text("--verify-with"),
      .live = args.has("--live"),
      .outputs = read_outputs(args, full_run::all_formats(), args.has("--live")),
      .keep_files =
          args.has("--keep-files") ? std::optional(args.text("--keep-files")) : std::nullopt,
      .cores = args.all("--core"),
      .traces = args.has("--trace"),
      .json = args.choice("--format") == "json"});
}

}  // namespace rejoin::app
