// From files and flags to runs that can start: every complaint comes before the first run.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::app {

using sim::simplest_versions;
using sim::sync_of;

// What the linked plugins let a file name.
[[nodiscard]] const sim::Vocabulary& vocabulary();

// One file, or one of its incidents, to be run with seeds first_seed..first_seed + trials - 1.
// Every one of them materialises: that was tried.
struct Job {
  std::string file;  // as it can be typed again: a path, or `builtin:seed/t0-t5.yaml`
  sim::Scenario scenario;
  std::uint64_t first_seed = 0;
  std::uint32_t trials = 1;
  std::string incident{};  // empty if the file has none, or if the user has chosen it

  // The name in reports: `which-sync`, or `which-sync/t0-t5` for an incident.
  [[nodiscard]] std::string title() const;
  // The same in errors: `FILE`, or `FILE, incident t0-t5`.
  [[nodiscard]] std::string place() const;
  // Returns the selection with the flag that chooses this incident, for commands that repeat a run.
  [[nodiscard]] Selection narrow(Selection selection) const;
  [[nodiscard]] Schedule schedule(std::uint64_t seed) const;
};

// What --system, --sync and --set change, in the order in which it applies.
[[nodiscard]] std::vector<sim::Override> overrides_of(const Selection& selection);

// Returns a job for each file, or for each incident of a file that chooses none. The error is text
// for standard error: all that is wrong with all of them.
[[nodiscard]] tl::expected<std::vector<Job>, std::string> load(const Selection& selection);
// The same for runs that will have the memory of a worker.
[[nodiscard]] tl::expected<std::vector<Job>, std::string> load_for_workers(
    const Selection& selection);
// As `load` and `load_for_workers`, for a command that makes one run: several incidents are an
// error.
[[nodiscard]] tl::expected<std::vector<Job>, std::string> load_one(const Selection& selection);
[[nodiscard]] tl::expected<std::vector<Job>, std::string> load_one_for_workers(
    const Selection& selection);
// As `load`, with one job for each file, in which no incident is chosen.
[[nodiscard]] tl::expected<std::vector<Job>, std::string> load_whole(const Selection& selection);
// As `load_for_workers`, for a command that checks the files' measurements.
[[nodiscard]] tl::expected<std::vector<Job>, std::string> load_measured(const Selection& selection);

// Whether `load` would accept the first seed of each file. It prints nothing.
[[nodiscard]] bool is_loadable(const Selection& selection);

// As `load`, without a look at seeds: a job's schedule(seed) is there if problems_of says nothing.
[[nodiscard]] tl::expected<std::vector<Job>, std::string> load_open(const Selection& selection);
// Returns a function like `load_open` that chooses no incident, and parses each file only once.
using JobLoader = std::function<tl::expected<std::vector<Job>, std::string>(const Selection&)>;
[[nodiscard]] JobLoader caching_loader();
// What is wrong with the run of one seed, as text for standard error; empty when nothing is.
// `in_worker`: the run will have the memory of a worker, whatever this process has.
[[nodiscard]] std::string problems_of(const sim::Scenario& scenario, std::uint64_t seed,
                                      bool in_worker = false);

// Judges the scenario's measurements, if it has any: see reports::add_measured.
void add_measurements(const sim::Scenario& scenario, const Schedule& schedule, bool expectations,
                      std::vector<RunRecord>& trials);
void add_measurements(const sim::Scenario& scenario, const Schedule& schedule, bool expectations,
                      RunRecord& only_trial);

// Loads one file without printing its notes. Unlike load_scenario, it accepts `hazard=NAME`.
[[nodiscard]] tl::expected<sim::Scenario, sim::Diagnostics> load_changed(
    const std::string& file, std::vector<sim::Override> overrides);

}  // namespace rejoin::app
