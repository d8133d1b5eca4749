#include "sim/app/search/compare_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/wire.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/app/search/fingerprint.hpp"
#include "sim/os/file.hpp"

namespace rejoin::app::compare_command {

namespace {

constexpr const char* kUnfinished = "results/unfinished";
constexpr const char* kSavedRuns = "/runs";
constexpr const char* kTasksEnding = ".tasks";
constexpr sim::SeedRange kWholeFile{.first = 1, .last = 1};

template <class T>
std::string encoded_text(const T& value) {
  const Bytes bytes = encode(value);
  return {bytes.begin(), bytes.end()};
}

// A chunk has a checksum and says where it is from. Its lines carry the runs.
std::string runs_file(const sim::ChunkOrigin& origin, const sim::SeedRange& range,
                      const sim::FinishedRuns& runs) {
  sim::SeedChunk chunk{.origin = origin, .first = range.first, .last = range.last};
  chunk.tally.ran = range.count();
  chunk.lines = encoded_text(runs);
  return sim::chunk_file(chunk);
}

sim::FinishedRuns runs_in(const sim::SeedChunk& chunk) {
  return decode<sim::FinishedRuns>(as_bytes(chunk.lines)).value_or(sim::FinishedRuns{});
}

class RunCollector final : public sim::ChunkListener {
 public:
  RunCollector(sim::FinishedRuns& runs, std::function<bool(std::uint64_t)> goes_on)
      : runs_(runs), goes_on_(std::move(goes_on)) {}
  bool on_chunk(const sim::SeedChunk& chunk) override {
    runs_.merge(runs_in(chunk));
    return true;
  }
  bool on_wait(std::uint64_t done) override { return goes_on_(done); }

 private:
  sim::FinishedRuns& runs_;
  std::function<bool(std::uint64_t)> goes_on_;
};

}  // namespace

RunSources::RunSources(const CompareCommand& command, const ComparisonPlan& plan)
    : command_(command), plan_(plan) {
  for (const auto& cells : plan.scenarios) {
    for (const sim::Scenario& each : cells) {
      scenarios_hash_ = short_hash(scenarios_hash_ + each.name() + each.merged());
    }
  }
  folder_ = fmt::format("{}/{}-{}", kUnfinished, plain_name(plan.record.scenario), scenarios_hash_);
}

std::string RunSources::flags() const {
  std::string out = command_.mixed_flags + appended_flags(command_.selection);
  if (!command_.flag.empty()) {
    out += " " + command_.flag + " " + shell_word(join(command_.strategies, ","));
  }
  for (const Vary& each : command_.vary) {
    if (!each.is_from_file)
      out += " --vary " + shell_word(each.path + "=" + join(each.values, ","));
  }
  return out;
}

const sim::ChunkOrigin& RunSources::origin() {
  if (origin_) return *origin_;
  std::string code;
  for (const auto& cells : plan_.scenarios) {
    for (const sim::Scenario& each : cells) code = short_hash(code + code_words(each));
  }
  return origin_.emplace(sim::ChunkOrigin{.version = build_words(),
                                          .scenario = plan_.record.scenario + " " + scenarios_hash_,
                                          .flags = "scale " + std::to_string(plan_.record.scale),
                                          .code = code});
}

void RunSources::resume(sim::FinishedRuns& runs) {
  const std::string file = command_.restart ? "" : os::read_or_empty(folder_ + kSavedRuns);
  if (file.empty()) return;
  const auto chunk = sim::read_chunk(file, origin(), kWholeFile);
  if (!chunk) {
    return print_error("note: starting over, because `" + folder_ + kSavedRuns + "` " +
                       chunk.error().why + "\n");
  }
  runs = runs_in(*chunk);
  print_error("note: resuming with " + reports::counted(runs.size(), "run") +
              " already done; use --restart to run them again\n");
}

void RunSources::save(const sim::FinishedRuns& runs) {
  if (runs.empty()) return;
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  const auto problem =
      os::write_atomically(folder_ + kSavedRuns, runs_file(origin(), kWholeFile, runs));
  if (!problem || std::exchange(has_warned_, true)) return;
  print_error("warning: this comparison cannot be resumed: " + *problem + "\n");
}

void RunSources::discard() const {
  std::error_code error;
  if (std::filesystem::remove_all(folder_, error) == 0 || error) return;
  // Each of these goes only if it is empty.
  if (std::filesystem::remove(kUnfinished, error)) std::filesystem::remove("results", error);
}

std::optional<sim::MasterFailure> RunSources::run_on_backend(
    const std::vector<sim::CompareTask>& tasks, sim::FinishedRuns& runs,
    const std::function<bool(std::uint64_t)>& goes_on) {
  constexpr std::uint64_t kShortRunsPerChunk = 100;
  const auto refused = [](std::string why) {
    return sim::MasterFailure{.why = std::move(why), .refused = true};
  };
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  if (error) return refused("cannot create directory `" + folder_ + "`: " + error.message());
  Spread spread = command_.spread.value_or(Spread{});
  spread.restart = command_.restart;
  if (spread.chunk_size == 0) {
    spread.chunk_size = plan_.size.longest_run > 0ns ? spread.engine.cores : kShortRunsPerChunk;
  }
  spread.chunk_size = std::max(spread.chunk_size, tasks.size() / sim::kChunksMax + 1);
  const std::string list = encoded_text(tasks);
  auto remote = open_remote(spread, folder_,
                            {.origin = origin(),
                             .seeds = {.first = 1, .last = tasks.size()},
                             .identity = short_hash(list),
                             .command = "compare",
                             .file = plan_.record.file,
                             .flags = flags(),
                             .scenario = plan_.scenarios.front().front()});
  if (!remote) {
    print_error(remote.error());
    return refused("");
  }
  std::filesystem::create_directories(remote->plan.folder, error);
  if (auto problem = os::write_atomically(remote->plan.folder + kTasksEnding, list)) {
    return refused(*problem);
  }
  sim::CampaignLedger ledger(folder_);
  const PastCampaign entry{.scenario = plan_.record.scenario,
                           .version = version_words(),
                           .engine = spread.engine.name,
                           .seeds = sim::seeds_word(remote->plan.seeds),
                           .chunks = remote->plan.count()};
  if (!ledger.begin(entry, remote->key)) {
    return refused("another `rejoin compare` is running this comparison");
  }
  remote->plan.note = [](const std::string& note) { print_error("note: " + note + "\n"); };
  RunCollector collector(runs, goes_on);
  return sim::run_master(remote->plan, *remote->engine, ledger, collector);
}

Inputs RunSources::inputs() const {
  Inputs out;
  for (const auto& cells : plan_.scenarios) {
    for (const sim::Scenario& each : cells) out.add_scenario(each, "the scenario to run");
  }
  out.add_file(folder_ + kSavedRuns, "the progress of this comparison");
  out.add_file(folder_ + "/" + sim::kLedgerFile, "the progress of this comparison");
  return out;
}

ExitStatus RunSources::write_chunk(sim::CompareOptions options) {
  const std::string list =
      std::filesystem::path(command_.chunk).parent_path().string() + kTasksEnding;
  if (const auto conflict =
          inputs().add_file(list, "the list of runs").conflict("--chunk", command_.chunk))
    return fail_with(*conflict);
  const auto all = decode<std::vector<sim::CompareTask>>(as_bytes(os::read_or_empty(list)));
  const auto is_known = [this](const sim::CompareTask& task) {
    return task.strategy < plan_.scenarios.size() && task.cell < plan_.record.cells();
  };
  const sim::SeedRange& range = command_.seeds;
  if (!all || range.first == 0 || range.last > all->size() || !algo::all_of(*all, is_known)) {
    return fail_with(
        error_text("--chunk: `" + list + "` does not list the runs " + sim::seeds_word(range),
                   "--on writes that file; --chunk is only for its tasks"));
  }
  const std::vector<sim::CompareTask> tasks(
      all->begin() + static_cast<std::ptrdiff_t>(range.first - 1),
      all->begin() + static_cast<std::ptrdiff_t>(range.last));
  const Interruptible interruptible;
  sim::FinishedRuns runs;
  (void)sim::run_tasks(plan_.scenarios, tasks, options, runs,
                       [](std::uint64_t) { return !is_interrupted(); });
  if (runs.size() != tasks.size()) {
    return fail_with(error_text("the chunk was not finished"),
                     is_interrupted() ? ExitStatus::interrupted : ExitStatus::own_failure);
  }
  const auto problem = os::write_atomically(command_.chunk, runs_file(origin(), range, runs));
  return problem ? fail_with(error_text(*problem), ExitStatus::own_failure)
                 : ExitStatus::as_expected;
}

}  // namespace rejoin::app::compare_command
