#include "sim/app/cli/load.hpp"

#include <algorithm>
#include <filesystem>
#include <limits>
#include <memory>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/records/caveats.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/strategies.hpp"
#include "sim/app/memory.hpp"
#include "sim/app/parts.hpp"
#include "sim/run/validate/check.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/parsed_file.hpp"
#include "sim/scenario/read/question/candidates.hpp"

namespace rejoin::app {

const sim::Vocabulary& vocabulary() {
  static const sim::Vocabulary all = [] {
    sim::Vocabulary out = sim::linked_vocabulary();
    out.on_unknown_plugin = require_next_part;
    return out;
  }();
  return all;
}

namespace {

// Which seeds are looked at, and whose memory their runs will have.
enum class Seeds : std::uint8_t { unchecked, run_here, run_in_workers };
enum class Incidents : std::uint8_t { each, one, none };

// What a command does with its files.
struct FileUse {
  Seeds seeds{};
  Incidents incidents = Incidents::each;
  bool measures = false;
};

std::string text_of(const sim::Diagnostics& diagnostics) {
  return join(diagnostics, "", [](auto& each) { return sim::to_text(each); });
}

// Once: `compare` loads a file for every strategy and value.
void print_note(const std::string& note, const std::string& kind = "note") {
  static TreeSet<std::string> told;
  if (told.insert(note).second) print_error(kind + ": " + escape_line(with_excerpts(note)) + "\n");
}

// Not a warning of each run, because it says nothing about the run, and many CI hosts get it.
void warn_about_host(const Job& job) {
  static bool has_warned = false;
  const sim::Tree* const cluster = job.scenario.tree().find("cluster");
  if (has_warned || cluster == nullptr || cluster->find("system") == nullptr) return;
  const auto schedule = job.scenario.materialise(job.first_seed);
  const SystemSpec* const spec = schedule ? spec_of(schedule->cluster.system) : nullptr;
  if (spec == nullptr || spec->host_warning == nullptr) return;
  has_warned = !spec->host_warning().empty();
  if (has_warned) print_error("warning: " + spec->host_warning() + "\n");
}

// The scenario with versions, if --sync fails only because the file has none.
std::optional<sim::Scenario> with_needed_versions(const std::string& file,
                                                  const Selection& selection) {
  std::vector<sim::Override> overrides = overrides_of(selection);
  const auto is_versions = [](const sim::Override& each) {
    return same_name(each.path, "versions");
  };
  if (!selection.sync || selection.is_compared || algo::any_of(overrides, is_versions))
    return std::nullopt;
  std::vector<sim::Override> candidate = overrides;
  algo::erase_if(candidate,
                 [](const auto& each) { return !same_name(each.path, sim::kCandidatePath); });
  const auto plain = sim::load_scenario(file, vocabulary(), candidate);
  if (!plain) return std::nullopt;
  const auto schedule = plain->materialise(plain->seed());
  if (!schedule || schedule->node.store.versions != VersionScheme::none) return std::nullopt;
  overrides.push_back(simplest_versions());
  auto scenario = load_changed(file, overrides);
  if (!scenario) return std::nullopt;
  print_note("--sync " + *selection.sync +
             " needs versions, so this uses `versions: " + overrides.back().value + "`");
  return *std::move(scenario);
}

Selection with_incident(Selection selection, const std::string& incident) {
  if (!incident.empty()) selection.overrides.push_back({kIncidentPath, incident});
  return selection;
}

bool names_hazard(const sim::Override& each) {
  return same_name(each.path, kHazardPath);
}

using ParsedFiles = TreeMap<std::string, tl::expected<sim::ParsedFile, sim::Diagnostics>>;

const ParsedFiles::mapped_type& parse_cached(const std::string& file, ParsedFiles& cache) {
  if (!cache.contains(file)) cache.emplace(file, sim::parse_scenario(file, vocabulary()));
  return cache.at(file);
}

tl::expected<sim::Scenario, sim::Diagnostics> load_cached(
    const std::string& file, const std::vector<sim::Override>& overrides, ParsedFiles& cache) {
  if (algo::any_of(overrides, names_hazard)) return load_changed(file, overrides);
  const auto& parsed = parse_cached(file, cache);
  if (!parsed) return tl::unexpected(parsed.error());
  return sim::read_scenario(*parsed, vocabulary(), overrides);
}

tl::expected<Job, std::string> load_file(const std::string& file, const Selection& selection,
                                         FileUse use, ParsedFiles& cache) {
  const Seeds seeds = use.seeds;
  auto scenario = load_cached(file, overrides_of(selection), cache);
  if (!scenario) {
    auto versioned = with_needed_versions(file, selection);
    if (!versioned) return tl::unexpected(text_of(scenario.error()));
    scenario = *std::move(versioned);
  }
  for (const std::string& note : scenario->notes()) print_note(note);
  if (seeds != Seeds::run_here) {
    for (const Diagnosis& each : scenario->warnings()) print_note(each.says, "warning");
    if (!use.measures && !scenario->measurements().all.empty())
      print_note("only `rejoin run` reports the measurements of " + file);
  }
  Job job{.file = file, .scenario = std::move(*scenario), .first_seed = 0, .trials = 1};
  job.first_seed = selection.seed.value_or(job.scenario.seed());
  job.trials = std::max<std::uint32_t>(1, job.scenario.trials());
  if (job.first_seed > std::numeric_limits<std::uint64_t>::max() - (job.trials - 1)) {
    return tl::unexpected(error_text(file + ": there are not " + std::to_string(job.trials) +
                                     " seeds from " + std::to_string(job.first_seed) + " on"));
  }
  for (std::uint32_t trial = 0; trial < job.trials && seeds != Seeds::unchecked; ++trial) {
    const std::string wrong =
        problems_of(job.scenario, job.first_seed + trial, seeds == Seeds::run_in_workers);
    if (!wrong.empty()) return tl::unexpected(wrong);
  }
  warn_about_host(job);
  return job;
}

// The incidents among which the flags leave a choice.
std::vector<std::string> open_incidents(const std::string& file,
                                        std::vector<sim::Override> overrides, ParsedFiles& cache) {
  const auto& parsed = parse_cached(file, cache);
  const auto is_about_incidents = [](const sim::Override& each) {
    return normal_name(each.path).starts_with(kIncidentPath);
  };
  if (!parsed || (parsed->parts().tree.find("incidents") == nullptr &&
                  algo::none_of(overrides, is_about_incidents)))
    return {};
  algo::erase_if(overrides, names_hazard);
  auto scenario = load_cached(file, overrides, cache);
  if (!scenario) {
    // The others may name a step that only the incidents have.
    algo::erase_if(overrides, std::not_fn(is_about_incidents));
    scenario = load_cached(file, overrides, cache);
  }
  return scenario ? scenario->question().incidents : std::vector<std::string>();
}

// Adds the jobs of a file, and returns the errors.
std::string add_jobs(const std::string& typed, const Selection& selection, FileUse use,
                     ParsedFiles& cache, std::vector<Job>& jobs) {
  const std::string file = sim::file_meant(typed);
  std::vector<std::string> incidents;
  if (use.incidents != Incidents::none)
    incidents = open_incidents(file, overrides_of(selection), cache);
  if (use.incidents == Incidents::one && incidents.size() > 1) {
    return error_text(
        file + " has " + count_text(incidents.size(), "incident") + ", and this command takes one",
        "add --set incident=NAME, with " + join_words(incidents, "or"));
  }
  if (incidents.empty()) incidents.emplace_back();
  for (const std::string& incident : incidents) {
    auto job = load_file(file, with_incident(selection, incident), use, cache);
    if (!job) {
      return job.error() +
             (incident.empty() ? "" : "note: this is in the incident `" + incident + "`\n");
    }
    job->incident = incident;
    jobs.push_back(*std::move(job));
  }
  return {};
}

// Returns the error for a candidate's name in --sync, or an empty string if `name` is not one.
std::string candidate_in_sync(const std::string& name, const Selection& selection) {
  for (const std::string& file : selection.files) {
    const auto scenario = sim::load_scenario(sim::file_meant(file), vocabulary());
    if (!scenario) continue;
    for (const auto& candidate : scenario->question().candidates) {
      if (!same_name(candidate.name, name)) continue;
      const std::string flag = "--set " + shell_word("candidate=" + candidate.name);
      return error_text(
          "--sync: `" + name + "` is a candidate of " + file + ", not a mechanism",
          selection.is_compared
              ? "leave out --sync to compare all candidates; `rejoin run` selects this one with " +
                    flag
              : "select it with " + flag);
    }
  }
  return {};
}

tl::expected<std::vector<Job>, std::string> load_files(const Selection& selection, FileUse use,
                                                       ParsedFiles* cache = nullptr) {
  if (selection.sync) {
    // Here it is told once, not once a file.
    const std::string wrong = problem_of_strategy(*selection.sync);
    if (!wrong.empty()) {
      const std::string mistaken = candidate_in_sync(*selection.sync, selection);
      return tl::unexpected(mistaken.empty() ? wrong : mistaken);
    }
  }
  for (const std::string& file : selection.files) {
    // A larger program could not read it again.
    if (std::error_code error; std::filesystem::is_other(file, error))
      require(Part::servers, "a scenario from a pipe");
  }
  ParsedFiles own;
  std::vector<Job> jobs;
  std::string wrong;
  for (const std::string& file : selection.files)
    wrong += add_jobs(file, selection, use, cache == nullptr ? own : *cache, jobs);
  if (!wrong.empty()) return tl::unexpected(wrong);
  return jobs;
}

}  // namespace

tl::expected<sim::Scenario, sim::Diagnostics> load_changed(const std::string& file,
                                                           std::vector<sim::Override> overrides) {
  std::optional<std::string> hazard;
  for (const sim::Override& each : overrides) {
    if (names_hazard(each)) hazard = each.value;
  }
  algo::erase_if(overrides, names_hazard);
  auto scenario = sim::load_scenario(file, vocabulary(), overrides);
  if (scenario && hazard) return search_hooks("a hazard").with_hazard(*scenario, *hazard);
  return scenario;
}

std::vector<sim::Override> overrides_of(const Selection& selection) {
  std::vector<sim::Override> out = selection.maelstrom_overrides;
  if (selection.system) out.push_back({.path = "cluster.system", .value = *selection.system});
  if (selection.sync) out.push_back({.path = "sync", .value = *selection.sync});
  // Last: --set may say more of what the others name.
  out.insert(out.end(), selection.overrides.begin(), selection.overrides.end());
  return out;
}

std::string problems_of(const sim::Scenario& scenario, std::uint64_t seed, bool in_worker) {
  const auto schedule = scenario.materialise(seed);
  if (!schedule) return text_of(schedule.error());
  std::string out;
  for (const sim::Complaint& each : sim::complaints_about(*schedule)) {
    out += sim::to_text(scenario.at(each.where, each.what, each.allowed));
  }
  const auto lack = out.empty() ? memory_complaint(*schedule, in_worker) : std::nullopt;
  if (lack) return sim::to_text(scenario.at(lack->where, lack->what, lack->allowed));
  return out;
}

bool is_loadable(const Selection& selection) {
  return algo::all_of(selection.files, [&](const std::string& file) {
    const auto scenario = load_changed(sim::file_meant(file), overrides_of(selection));
    return scenario && problems_of(*scenario, selection.seed.value_or(scenario->seed())).empty();
  });
}

void add_measurements(const sim::Scenario& scenario, const Schedule& schedule, bool expectations,
                      std::vector<RunRecord>& trials) {
  if (scenario.measurements().all.empty()) return;
  search_hooks("a measurement")
      .add_measured(scenario.measurements(), schedule, expectations, trials);
}

void add_measurements(const sim::Scenario& scenario, const Schedule& schedule, bool expectations,
                      RunRecord& only_trial) {
  std::vector<RunRecord> trials(1);
  std::swap(trials.front(), only_trial);
  add_measurements(scenario, schedule, expectations, trials);
  std::swap(trials.front(), only_trial);
}

std::string Job::title() const {
  return incident.empty() ? scenario.name() : scenario.name() + "/" + incident;
}

std::string Job::place() const {
  return incident.empty() ? file : file + ", incident " + incident;
}

Selection Job::narrow(Selection selection) const {
  return with_incident(std::move(selection), incident);
}

Schedule Job::schedule(std::uint64_t seed) const {
  auto schedule = scenario.materialise(seed);
  CHECK_THAT(schedule.has_value());  // load() has tried
  return std::move(*schedule);
}

tl::expected<std::vector<Job>, std::string> load(const Selection& selection) {
  return load_files(selection, {Seeds::run_here});
}
tl::expected<std::vector<Job>, std::string> load_for_workers(const Selection& selection) {
  return load_files(selection, {Seeds::run_in_workers});
}
tl::expected<std::vector<Job>, std::string> load_open(const Selection& selection) {
  return load_files(selection, {Seeds::unchecked});
}
tl::expected<std::vector<Job>, std::string> load_one(const Selection& selection) {
  return load_files(selection, {Seeds::run_here, Incidents::one});
}
tl::expected<std::vector<Job>, std::string> load_one_for_workers(const Selection& selection) {
  return load_files(selection, {Seeds::run_in_workers, Incidents::one});
}
tl::expected<std::vector<Job>, std::string> load_whole(const Selection& selection) {
  return load_files(selection, {Seeds::run_here, Incidents::none});
}
tl::expected<std::vector<Job>, std::string> load_measured(const Selection& selection) {
  return load_files(selection, {.seeds = Seeds::run_in_workers, .measures = true});
}

JobLoader caching_loader() {
  return [cache = std::make_shared<ParsedFiles>()](const Selection& selection) {
    return load_files(selection, {Seeds::unchecked, Incidents::none}, cache.get());
  };
}

}  // namespace rejoin::app
