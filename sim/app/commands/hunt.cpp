// `rejoin hunt`: what the search is worth, told by the bugs that it finds.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "model/mutant.hpp"
#include "model/text/listing.hpp"
#include "reports/campaign/campaign_page.hpp"
#include "reports/html.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/app/sound.hpp"
#include "sim/explore/fuzz/hunt.hpp"

namespace rejoin::app {

namespace {

Planter planter = nullptr;
bool is_planted = false;

// This program has no bugs in it; its sibling has.
ExitStatus run_sibling(const HuntCommand& command) {
  std::error_code error;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", error);
  const std::string sibling = (self.parent_path() / "rejoin-hunt").string();
  std::vector<std::string> words = {sibling, "hunt"};
  for (const std::string& bug : command.bugs) {
    words.emplace_back("--bug");
    words.push_back(bug);
  }
  words.push_back("--runs=" + std::to_string(command.runs));
  words.push_back("--stretches=" + std::to_string(command.stretches));
  words.push_back("--seed=" + std::to_string(command.first_seed));
  if (command.swarms.size() == 1) {
    words.emplace_back(command.swarms.front() ? "--swarms=with" : "--swarms=without");
  }
  if (command.jobs != 0) words.push_back("--jobs=" + std::to_string(command.jobs));
  if (!command.page.empty()) words.push_back("--out=html=" + command.page);
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  ::execv(sibling.c_str(), pointers.data());
  print_error(
      error_text("cannot run `" + sibling + "`: " + std::strerror(errno),
                 "it is not installed; in the sources of rejoin, `cmake --build build/quick "
                 "--target rejoin-hunt` builds it"));
  return ExitStatus::own_failure;
}

std::string seeds_text(const std::optional<std::uint64_t>& seeds, std::uint64_t runs) {
  return seeds ? grouped(*seeds) : "> " + grouped(runs);
}

// Cells of one way of searching.
void add_search(std::vector<reports::Cell>& row, const sim::Hunted& hunted, std::uint64_t runs) {
  row.push_back({fmt::format("{}/{}", hunted.found(), hunted.seeds.size()),
                 hunted.found() == 0 ? reports::Paint::bad : reports::Paint::plain});
  row.push_back({seeds_text(hunted.percentile(50), runs)});
  row.push_back({seeds_text(hunted.percentile(90), runs)});
  row.push_back(
      {fmt::format("{}{:.2f}", hunted.percentile(50) ? "" : "> ", hunted.median_seconds())});
}

std::optional<std::uint64_t> clean_seeds(const sim::Hunted& hunted) {
  return sim::clean_seeds_needed(hunted.found(), hunted.ran);
}

// A stretch that did not find it counts as all of its seeds.
PlantedBug planted_of(const MutantSpec& bug, const sim::Hunted& hunted, std::uint64_t runs) {
  return {.bug = std::string(bug.name),
          .invariant = std::string(bug.invariant),
          .median = hunted.percentile(50).value_or(runs),
          .p90 = hunted.percentile(90).value_or(runs),
          .found = hunted.found(),
          .of = hunted.seeds.size(),
          .seconds = hunted.median_seconds()};
}

// Text for standard error, or none.
std::optional<std::string> write_page(const std::string& path, const CampaignRecord& record) {
  if (path.empty()) return std::nullopt;
  const std::string html =
      reports::html_page("hunt", reports::campaign_page_json(record, kVersion));
  if (path == "-") {
    print(html);
    return std::nullopt;
  }
  std::ofstream out(path, std::ios::binary);
  out << html;
  out.close();
  if (out) return std::nullopt;
  return cannot_text("write", path, errno);
}

// Swarms draw by seed which classes of faults there are; the baseline has all of them, always. A
// scenario without a nemesis has nothing to draw, and no baseline.
struct BugSearch {
  Job swarm;
  std::optional<Job> plain;
};

tl::expected<Job, std::string> load_job(const MutantSpec& bug,
                                        std::vector<sim::Override> overrides) {
  Selection selection{.files = {std::string(bug.scenario)}};
  selection.seed = 1;
  selection.expectations = false;
  selection.overrides = std::move(overrides);
  auto jobs = load_for_workers(selection);
  if (!jobs) return tl::unexpected(jobs.error());
  return jobs->front();
}

tl::expected<BugSearch, std::string> search_of(const MutantSpec& bug) {
  const auto with_swarm = [&bug](const char* value) {
    return load_job(bug, {{.path = "nemesis.swarm", .value = value}});
  };
  auto as_it_is = load_job(bug, {});
  if (!as_it_is) return tl::unexpected(as_it_is.error());
  if (!as_it_is->scenario.has("nemesis")) return BugSearch{*std::move(as_it_is), std::nullopt};
  auto swarm = with_swarm("true");
  auto plain = with_swarm("false");
  if (!swarm || !plain) return tl::unexpected(swarm ? plain.error() : swarm.error());
  return BugSearch{*std::move(swarm), *std::move(plain)};
}

// By name; all of them when none is named. The error is text for standard error.
tl::expected<std::vector<const MutantSpec*>, std::string> chosen_bugs(const HuntCommand& command) {
  std::vector<const MutantSpec*> bugs;
  std::vector<std::string> known;
  for (const MutantSpec& spec : mutants()) known.emplace_back(spec.name);
  for (const std::string& name : command.bugs.empty() ? known : command.bugs) {
    const auto found = std::find_if(mutants().begin(), mutants().end(),
                                    [&name](const MutantSpec& spec) { return spec.name == name; });
    if (found == mutants().end()) {
      return tl::unexpected(
          error_text("--bug: there is no bug `" + name + "`", hint_of(name, known, "bugs")));
    }
    bugs.push_back(&*found);
  }
  return bugs;
}

// Both searches for one bug: a row of a table.
struct HuntRow {
  const MutantSpec* bug = nullptr;
  bool swarms = true;
  sim::Hunted random{};
  sim::Hunted guided{};
};

// A row that was interrupted is left out: it has nothing to compare.
std::vector<HuntRow> hunt_rows(const HuntCommand& command,
                               const std::vector<const MutantSpec*>& bugs,
                               const std::vector<BugSearch>& searches) {
  sim::HuntOptions options{.first_seed = command.first_seed,
                           .runs_max = command.runs,
                           .stretches = command.stretches,
                           .jobs = command.jobs != 0 ? command.jobs : all_cores(),
                           .run = {.expectations = false, .dispatch = guarded_dispatch()}};
  options.interrupted = is_interrupted;
  ProgressLine progress;
  std::vector<HuntRow> rows;
  for (std::size_t i = 0; i < bugs.size(); ++i) {
    for (const bool swarms : command.swarms) {
      const std::optional<Job>& plain = searches[i].plain;
      if (!plain && swarms != command.swarms.front()) continue;
      const auto search = [&](sim::Guide guide, std::string_view how) {
        options.guide = guide;
        options.on_progress = [&](std::uint32_t stretch, std::uint64_t ran) {
          progress.show(fmt::format("{} ({} of {}), {} {} swarms: stretch {} of {}, {}",
                                    bugs[i]->name, i + 1, bugs.size(), how,
                                    swarms ? "with" : "without", stretch, command.stretches,
                                    reports::counted(static_cast<std::size_t>(ran), "seed")));
        };
        return sim::hunt((plain && !swarms ? *plain : searches[i].swarm).scenario, *bugs[i],
                         options);
      };
      planter(bugs[i]->name);
      HuntRow row{.bug = bugs[i], .swarms = swarms, .random = search(sim::Guide::random, "random")};
      if (!is_interrupted()) row.guided = search(sim::Guide::coverage, "guided");
      planter("");
      progress.clear();
      if (is_interrupted()) return rows;
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

void add_hunt_table(reports::Page& page, const std::vector<HuntRow>& rows, bool swarms,
                    std::uint64_t runs) {
  reports::Table table{{{"bug"}}, {}};
  for (const char* const title :
       {"random", "median", "90%", "time", "guided", "median", "90%", "time", "clean"}) {
    table.columns.push_back({title, reports::Align::right});
  }
  std::size_t wins = 0;
  std::size_t losses = 0;
  struct Total {
    std::uint64_t ran = 0;
    double seconds = 0;
  };
  Total random;
  Total guided;
  for (const HuntRow& row : rows) {
    if (row.swarms != swarms) continue;
    std::vector<reports::Cell> cells{{std::string(row.bug->name)}};
    add_search(cells, row.random, runs);
    add_search(cells, row.guided, runs);
    // Guided runs depend on each other, so the bound holds for random ones only.
    const std::optional<std::uint64_t> needed = clean_seeds(row.random);
    cells.push_back({needed ? grouped(*needed) : "unknown"});
    table.rows.push_back(std::move(cells));
    const std::uint64_t before = row.random.percentile(50).value_or(runs + 1);
    const std::uint64_t after = row.guided.percentile(50).value_or(runs + 1);
    wins += after < before ? 1U : 0U;
    losses += after > before ? 1U : 0U;
    random.ran += row.random.ran;
    guided.ran += row.guided.ran;
    for (const double seconds : row.random.seconds) random.seconds += seconds;
    for (const double seconds : row.guided.seconds) guided.seconds += seconds;
  }
  if (table.rows.empty()) return;
  page.section(
      fmt::format("Seeds needed to find each planted bug, {} swarms", swarms ? "with" : "without"));
  page.table(table);
  page.paragraph(
      fmt::format("The median of guided search is lower for {} and higher for {}. In all, random "
                  "search took {} and {:.1f} s, guided search {} and {:.1f} s.",
                  reports::counted(wins, "bug"), losses, reports::counted(random.ran, "seed"),
                  random.seconds, reports::counted(guided.ran, "seed"), guided.seconds),
      2);
}

std::string hunt_text(const HuntCommand& command, const std::vector<HuntRow>& rows) {
  constexpr std::size_t kWidth = 100;
  reports::Page page(kWidth, wants_colour());
  for (const bool swarms : command.swarms) add_hunt_table(page, rows, swarms, command.runs);
  page.blank();
  page.paragraph(
      fmt::format("random and guided: in how many stretches of {} seeds that search found the bug. "
                  "median and 90%: how many seeds it took. time: the median, in seconds of "
                  "processor time. With swarms, each seed leaves some faults out. clean: how many "
                  "random seeds must pass after a fix for 99% confidence, if the bug is as rare as "
                  "these stretches allow (the lower 99% bound of Clopper and Pearson).",
                  command.runs),
      2);
  return page.take();
}

CampaignRecord hunt_record(const HuntCommand& command, const std::vector<HuntRow>& rows) {
  CampaignRecord record;
  record.scenario = "hunt";
  record.sync = "the planted bugs' own scenarios";
  for (const HuntRow& row : rows) {
    record.ran += row.random.ran + row.guided.ran;
    for (const bool guided : {false, true}) {
      PlantedBug search = planted_of(*row.bug, guided ? row.guided : row.random, command.runs);
      search.guided = guided;
      search.swarms = row.swarms;
      if (!guided && row.swarms == command.swarms.front()) record.planted.push_back(search);
      record.searches.push_back(std::move(search));
    }
  }
  return record;
}

}  // namespace

void set_planter(Planter plant) {
  planter = plant;
}
void set_planted() {
  is_planted = true;
}

sim::Work sound_work(const sim::RunOptions& run) {
  if (!is_planted) return {};
  // In a process of its own.
  return [work = sim::trial_work(run)](ByteView task) {
    planter("");
    return work(task);
  };
}

ExitStatus execute(const HuntCommand& command) {
  const auto chosen = chosen_bugs(command);
  if (!chosen) {
    print_error(chosen.error());
    return ExitStatus::bad_input;
  }
  const std::vector<const MutantSpec*>& bugs = *chosen;
  if (planter == nullptr) return run_sibling(command);
  std::vector<BugSearch> searches;
  for (const MutantSpec* bug : bugs) {
    auto search = search_of(*bug);
    if (!search) {
      print_error(search.error());
      return ExitStatus::bad_input;
    }
    searches.push_back(*std::move(search));
  }
  // Known before anything runs, as far as it can be.
  if (!command.page.empty() && command.page != "-" &&
      !std::ofstream(command.page, std::ios::binary | std::ios::app)) {
    print_error(cannot_text("write", command.page, errno));
    return ExitStatus::bad_input;
  }
  const auto start = std::chrono::steady_clock::now();
  const Interruptible interruptible;
  const std::vector<HuntRow> rows = hunt_rows(command, bugs, searches);
  if (command.page != "-") print(hunt_text(command, rows));
  CampaignRecord record = hunt_record(command, rows);
  const bool missed = std::ranges::any_of(bugs, [&rows](const MutantSpec* bug) {
    return std::ranges::none_of(rows, [bug](const HuntRow& row) {
      return row.bug == bug && row.random.found() + row.guided.found() != 0;
    });
  });
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - start;
  record.seconds = took.count();
  if (const auto problem = write_page(command.page, record)) {
    print_error(*problem);
    return ExitStatus::own_failure;
  }
  if (is_interrupted()) return ExitStatus::interrupted;
  return missed ? ExitStatus::not_as_expected : ExitStatus::as_expected;
}

}  // namespace rejoin::app
