#include "sim/app/commands/compare_plan.hpp"

#include <algorithm>
#include <range/v3/view/zip.hpp>
#include <set>
#include "model/hash.hpp"
#include "model/text/printable.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/run/metrics/metrics.hpp"
#include "sim/run/systems/system.hpp"
#include "sim/run/validate/doubts.hpp"

namespace rejoin::app::compare_command {

namespace {

// What a value measures, so that costs can be fitted to it: nanoseconds, bytes, millionths, a
// count, or the keys of a range (key-1..key-100).
std::optional<double> size_of(const std::string& value) {
  if (const auto number = parse_integer(value)) return static_cast<double>(*number);
  if (const auto time = parse_duration(value)) return static_cast<double>(time->count());
  if (const auto size = parse_size(value)) return static_cast<double>(*size);
  if (const auto share = parse_share(value)) return static_cast<double>(share->ppm);
  const std::size_t dots = value.find("..");
  if (dots == std::string::npos) return std::nullopt;
  const auto number_at_end = [](std::string_view name) {
    const std::size_t from = name.find_last_not_of("0123456789") + 1;
    return parse_integer(name.substr(from));
  };
  const auto first = number_at_end(std::string_view(value).substr(0, dots));
  const auto last = number_at_end(std::string_view(value).substr(dots + 2));
  if (!first || !last || *last < *first) return std::nullopt;
  return static_cast<double>(*last - *first + 1);
}

// Complaints of many cells are told once each. An override is told as the flag that gave it.
class Complaints {
 public:
  // `cell` is its name; what does not say by which varied value it is wrong is told with it.
  void add(std::string text, const std::vector<Vary>& vary, const std::string& cell) {
    for (const Vary& each : vary) {
      const std::string set = "--set " + each.path + "=";
      for (std::size_t at = text.find(set); at != std::string::npos; at = text.find(set, at)) {
        text.replace(at, 5, "--vary");
      }
    }
    const std::string sync = "--set sync=";
    for (std::size_t at = text.find(sync); at != std::string::npos; at = text.find(sync, at)) {
      text.replace(at, sync.size(), "--sync ");
    }
    const std::string with = "with " + with_excerpts(cell) + ":\n";
    if (!vary.empty() && !text.starts_with("--vary ")) text = with + text;
    if (seen_.insert(text).second) text_ += text;
  }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::set<std::string> seen_;
  std::string text_;
};

// The file with that strategy, or that system.
Selection with_strategy(const CompareCommand& command, const std::string& strategy) {
  Selection out = command.selection;
  if (command.flag == "--sync") out.sync = strategy;
  if (command.flag == "--system") out.system = strategy;
  out.expectations = false;
  return out;
}

// Which strategies have the mechanism that a path is about: `sync.merkle.period` says something of
// those with merkle, and nothing of the others, which go without it.
class ComparedMechanisms {
 public:
  explicit ComparedMechanisms(const CompareCommand& command) {
    for (const std::string& strategy : command.strategies) {
      std::set<std::string>& names = of_.emplace_back();
      Selection selection = with_strategy(command, strategy);
      std::erase_if(selection.overrides,
                    [](const sim::Override& each) { return !about(each.path).empty(); });
      // What is wrong with it is told when it is loaded with all that was asked for.
      const auto jobs = load_open(selection);
      if (!jobs && wrong_.empty()) wrong_ = jobs.error();
      if (!jobs) continue;
      const auto schedule = jobs->front().scenario.materialise(command.seeds.first);
      if (!schedule) continue;
      for (const auto& each : schedule->node.sync.mechanisms) names.insert(normal_name(each.name));
    }
  }

  [[nodiscard]] bool takes(std::size_t strategy, const std::string& path) const {
    const std::string name = about(path);
    return name.empty() || of_[strategy].contains(name);
  }
  // Text for standard error where no strategy takes it; empty where one does.
  [[nodiscard]] std::string wrong(std::string_view flag, const std::string& path) const {
    for (std::size_t s = 0; s < of_.size(); ++s) {
      if (takes(s, path)) return {};
    }
    if (!wrong_.empty()) return wrong_;  // one that cannot be loaded may be meant
    std::set<std::string> known;
    for (const std::set<std::string>& names : of_) known.insert(names.begin(), names.end());
    return error_text(std::string(flag) + " " + path + ": no strategy that is compared has the " +
                          "mechanism `" + about(path) + "`",
                      hint_of(about(path), {known.begin(), known.end()}, "mechanisms"));
  }

 private:
  // Empty: of none.
  static std::string about(const std::string& path) {
    const std::size_t dot = path.find('.');
    if (dot == std::string::npos || normal_name(path.substr(0, dot)) != "sync") return {};
    return normal_name(path.substr(dot + 1, path.find('.', dot + 1) - dot - 1));
  }

  std::vector<std::set<std::string>> of_;  // by strategy
  std::string wrong_;                      // with the first that cannot be loaded
};

Selection selection_of(const CompareCommand& command, const ComparedMechanisms& mechanisms,
                       std::size_t strategy) {
  Selection out = with_strategy(command, command.strategies[strategy]);
  std::erase_if(out.overrides,
                [&](const sim::Override& each) { return !mechanisms.takes(strategy, each.path); });
  return out;
}

// Every strategy in every cell is a scenario that can be run: what is wrong with one of them is
// told before anything runs.
tl::expected<Scenarios, std::string> load_all(const CompareCommand& command,
                                              const ComparedMechanisms& mechanisms,
                                              const ComparisonRecord& record) {
  Scenarios out;
  Complaints wrong;
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    auto& cells = out.emplace_back();
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      Selection selection = selection_of(command, mechanisms, s);
      const std::vector<std::string> values = record.values_of(cell);
      for (const auto& [varied, value] : ranges::views::zip(record.vary, values)) {
        if (varied.is_had_by(s)) selection.overrides.push_back({varied.path, value});
      }
      auto jobs = load_open(selection);
      if (!jobs) {
        wrong.add(jobs.error(), command.vary, record.name_of(cell));
        continue;
      }
      const std::string problems = problems_of(jobs->front().scenario, record.first_seed, true);
      if (!problems.empty()) {
        const std::string what =
            (record.flag.empty() ? "The file" : record.flag + " " + record.strategies[s]) +
            " cannot be run in this scenario:";
        wrong.add(what + "\n" + problems, command.vary, record.name_of(cell));
      }
      cells.push_back(std::move(jobs->front().scenario));
    }
  }
  if (!wrong.text().empty()) return tl::unexpected(wrong.text());
  return out;
}

// Once, for the first cell that has such a warning.
void warn_of_placement(const Scenarios& scenarios, const ComparisonRecord& record) {
  for (const auto& cells : scenarios) {
    for (std::size_t cell = 0; cell < cells.size(); ++cell) {
      const auto schedule = cells[cell].materialise(record.first_seed);
      const auto warning = schedule ? sim::placement_warning(*schedule) : std::nullopt;
      if (!warning) continue;
      const std::string with = record.vary.empty() ? "" : "with " + record.name_of(cell) + ": ";
      print_error("warning: " + with + *warning + "\n");
      return;
    }
  }
}

// Of what the scenario says, apart from strategies and what is varied; what is set of mechanisms
// belongs to it, though not every strategy has them.
std::string fingerprint_of(const Job& job, const CompareCommand& command) {
  std::string text = job.scenario.merged();
  for (const sim::Override& each : command.selection.overrides) {
    if (normal_name(each.path).starts_with("sync.")) text += each.path + "=" + each.value + "\n";
  }
  return to_hex(hash128(as_bytes(text)));
}

std::vector<VariedPath> vary_of(const CompareCommand& command,
                                const ComparedMechanisms& mechanisms) {
  std::vector<VariedPath> out;
  for (const Vary& each : command.vary) {
    VariedPath& path = out.emplace_back();
    path.path = each.path;
    path.values = each.values;
    for (const std::string& value : each.values) path.sizes.push_back(size_of(value));
    for (std::size_t s = 0; s < command.strategies.size(); ++s) {
      path.had_by.push_back(mechanisms.takes(s, each.path));
    }
  }
  return out;
}

bool runs_own_system(const Job& job, std::uint64_t seed) {
  const auto schedule = job.scenario.materialise(seed);
  return schedule && !schedule->cluster.system.name.empty();
}

// The file's own, without what each column has a value of.
std::string strategy_of(const Job& job, std::uint64_t seed, const std::vector<Vary>& vary = {}) {
  const auto schedule = job.scenario.materialise(seed);
  if (!schedule) return "the file";
  SystemOptions system = schedule->cluster.system;
  std::erase_if(system.settings, [&vary](const auto& setting) {
    return std::any_of(vary.begin(), vary.end(), [&setting](const Vary& each) {
      return each.path.ends_with(".settings." + setting.first);
    });
  });
  std::string out = sim::words_of(system);
  if (!out.empty()) return out;
  for (const auto& each : schedule->node.sync.mechanisms) {
    out += (out.empty() ? "" : "+") + each.name;
  }
  return out.empty() ? "none" : out;
}

// Of one strategy at most: the file's own is told with it.
std::string about_of(const Job& job, std::uint64_t seed) {
  const auto schedule = job.scenario.materialise(seed);
  const bool is_own = schedule && !schedule->cluster.system.name.empty();
  if (!schedule || is_own || schedule->about.empty() || !job.scenario.is_as_described()) {
    return schedule ? schedule->about : "";
  }
  return "With the file's own strategy (" + strategy_of(job, seed) + "): " + schedule->about;
}

std::string with_space(const std::string& flags) {
  return flags.empty() ? "" : " " + flags;
}

// All of the record that is known before the first run.
tl::expected<ComparisonRecord, std::string> begin_record(const CompareCommand& command,
                                                         const ComparedMechanisms& mechanisms) {
  Selection selection = command.selection;
  selection.expectations = false;
  std::string wrong;
  const auto complain = [&wrong](const std::string& text) {
    if (wrong.find(text) == std::string::npos) wrong += text;
  };
  for (const sim::Override& each : selection.overrides) {
    complain(mechanisms.wrong("--set", each.path));
  }
  for (const Vary& each : command.vary) complain(mechanisms.wrong("--vary", each.path));
  if (!wrong.empty()) return tl::unexpected(wrong);
  std::erase_if(selection.overrides, [](const sim::Override& each) {
    return normal_name(each.path).starts_with("sync.");
  });
  const auto jobs = load_open(selection);
  if (!jobs) return tl::unexpected(jobs.error());
  const Job& job = jobs->front();
  if (command.flag == "--sync" && runs_own_system(job, command.seeds.first)) {
    return tl::unexpected(error_text(
        "--sync compares strategies of the built-in node, and " + job.file + " runs another system",
        "--system A,B, or --vary cluster.system.settings.NAME=A,B"));
  }
  ComparisonRecord out;
  out.rejoin = kVersion;
  out.commit = build_commit();
  out.scenario = job.scenario.name();
  out.file = job.file;
  out.about = about_of(job, command.seeds.first);
  out.fingerprint = fingerprint_of(job, command);
  out.strategies = command.strategies;
  out.flag = command.flag;
  if (out.flag.empty()) out.strategies = {strategy_of(job, command.seeds.first, command.vary)};
  if (runs_own_system(job, command.seeds.first) || out.flag == "--system") out.subject = "system";
  for (std::size_t i = 0; i < out.strategies.size(); ++i) {
    if (normal_name(out.strategies[i]) == normal_name(command.reference)) out.reference = i;
    Selection of_strategy = selection_of(command, mechanisms, i);
    of_strategy.sync.reset();
    of_strategy.system.reset();
    out.flags.push_back(with_space(flags_of(of_strategy)));
  }
  out.all_flags = with_space(flags_of(command.selection));
  out.vary = vary_of(command, mechanisms);
  out.first_seed = command.seeds.first;
  out.seeds_asked = command.seeds.count();
  out.thresholds = job.scenario.thresholds();
  for (const sim::MetricSpec& spec : sim::metric_specs()) {
    out.help.emplace(spec.name, spec.help);
  }
  out.metrics = command.metrics;
  return out;
}

}  // namespace

tl::expected<ComparisonPlan, std::string> plan_comparison(const CompareCommand& command) {
  const ComparedMechanisms mechanisms(command);
  auto record = begin_record(command, mechanisms);
  if (!record) return tl::unexpected(record.error());
  auto scenarios = load_all(command, mechanisms, *record);
  if (!scenarios) return tl::unexpected(scenarios.error());
  warn_of_placement(*scenarios, *record);
  return ComparisonPlan{*std::move(record), *std::move(scenarios)};
}

}  // namespace rejoin::app::compare_command
