#include "sim/app/outputs/baselines.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/printable.hpp"
#include "model/tree_map.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/os/file.hpp"

namespace rejoin::app {

namespace fs = std::filesystem;

namespace {

// Starts a saved fingerprint of the settings, unless an older version computed it.
constexpr const char* kFingerprintVersion = "2:";

std::string fingerprint_of(const ScenarioIdentity& identity) {
  return kFingerprintVersion + identity.current.settings;
}

// Gives the baseline today's fingerprint if an older version may have saved it for this scenario.
// Returns what could not be verified, as the predicate of a sentence, or else nothing.
std::string upgrade_fingerprint(reports::SavedBaseline& saved, const ScenarioIdentity& identity) {
  const std::string then = saved.settings_fingerprint;
  if (then == fingerprint_of(identity)) return {};
  const auto accept = [&](std::string doubt) {
    saved.settings_fingerprint = fingerprint_of(identity);
    return doubt;
  };
  const auto after_change_of = [&accept](const std::string& part) {
    return accept("was saved before the " + part +
                  " of this scenario changed, so rejoin cannot verify that the file and --set "
                  "values are the same");
  };
  if (!then.starts_with(kFingerprintVersion) &&
      (saved.fingerprint == identity.older.whole || then == identity.older.settings)) {
    return accept(identity.is_older_complete
                      ? ""
                      : "is from an older version, so rejoin cannot verify that all incidents and "
                        "names that start with `x-` are the same");
  }
  if (identity.uses_preset && saved.baseline.simulation_version < kSimulationVersion)
    return after_change_of("preset");
  // The oldest baselines have only the fingerprint that includes the description.
  return then.empty() && identity.is_shipped ? after_change_of("description") : "";
}

std::string baselines_of(const std::string& scenario) {
  return "results/baselines/" + folder_name(scenario);
}

std::string baseline_path(const std::string& scenario, const std::string& name) {
  return baselines_of(scenario) + "/" + name + ".json";
}

// Older builds shared this directory among scenarios whose names differ only in unusual characters.
std::string older_baselines_of(const std::string& scenario) {
  return "results/baselines/" + plain_name(scenario);
}

// The scenario that the file is a baseline of. Empty if it is none.
std::string owner_of_baseline(const std::string& path) {
  const auto saved = reports::read_baseline(os::read_or_empty(path));
  return saved ? saved->scenario : "";
}

// Moves the older baseline of another scenario from `path` to that scenario's own directory.
std::error_code make_room_at(const std::string& path, const std::string& name) {
  std::error_code error;
  const std::string owner = owner_of_baseline(path);
  if (owner.empty() || existing_baseline_path(owner, name) != path) return error;
  fs::create_directories(baselines_of(owner), error);
  if (!error) fs::rename(path, baseline_path(owner, name), error);
  return error;
}

bool shares(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return std::ranges::find_first_of(a, b, same_name) != a.end();
}

// Empty if the baseline has runs in common with the record; else text for standard error.
std::string lack_of_overlap(const ComparisonRecord& record, const ComparisonBaseline& baseline,
                            const std::string& subject) {
  const auto lacks = [&subject](const std::string& what, const std::string& saved) {
    return error_text(subject + " has none of these " + what,
                      saved.empty() ? "it was saved without --vary" : "it has " + saved);
  };
  if (!shares(record.strategies, baseline.strategies)) {
    return lacks("strategies", join(baseline.strategies));
  }
  std::vector<std::string> cells;
  for (std::size_t cell = 0; cell < record.cells(); ++cell) cells.push_back(record.name_of(cell));
  if (!shares(cells, baseline.cells)) return lacks("configurations", join(baseline.cells, "; "));
  const std::uint64_t last = record.first_seed + (record.seeds_asked - 1);
  const std::uint64_t last_saved = baseline.first_seed + (baseline.seeds - 1);
  if (last >= baseline.first_seed && last_saved >= record.first_seed) return {};
  return lacks("seeds", fmt::format("seeds {}..{}", baseline.first_seed, last_saved));
}

}  // namespace

std::string existing_baseline_path(const std::string& scenario, const std::string& name) {
  const std::string own = baseline_path(scenario, name);
  const std::string old = older_baselines_of(scenario) + "/" + name + ".json";
  return ::access(own.c_str(), F_OK) != 0 && owner_of_baseline(old) == scenario ? old : own;
}

std::vector<std::string> saved_baselines(const std::string& scenario) {
  std::vector<std::string> out;
  std::error_code error;
  for (const std::string& folder : TreeSet{baselines_of(scenario), older_baselines_of(scenario)}) {
    for (const auto& entry : fs::directory_iterator(folder, error)) {
      const std::string name = entry.path().stem();
      if (entry.path() == existing_baseline_path(scenario, name)) out.push_back(name);
    }
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::optional<std::string> prepare_baseline(const std::string& scenario, const std::string& name,
                                            const Inputs& inputs) {
  if (auto conflict = inputs.conflict("--save-baseline", baseline_path(scenario, name)))
    return conflict;
  const std::string folder = baselines_of(scenario);
  const auto wrong = [&](int why) {
    return cannot_text("write", baseline_path(scenario, name), why, "--save-baseline");
  };
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) return wrong(error.value());
  if (::access(folder.c_str(), W_OK) != 0) return wrong(errno);
  return std::nullopt;
}

std::optional<std::string> save_baseline(const ComparisonRecord& record,
                                         const ScenarioIdentity& identity,
                                         const std::string& name) {
  const std::string path = baseline_path(record.scenario, name);
  const std::string text = reports::baseline_json(record, fingerprint_of(identity));
  if (const std::error_code error = make_room_at(path, name))
    return cannot_text("move", path, error.value(), "--save-baseline");
  if (os::write_atomically(path, escape_controls(text))) {
    return cannot_text("write", path, errno, "--save-baseline");
  }
  print_error("saved the baseline to " + path + "\n");
  return std::nullopt;
}

tl::expected<ComparisonBaseline, std::string> load_baseline(const ComparisonRecord& record,
                                                            const ScenarioIdentity& identity,
                                                            const std::string& name) {
  const std::string path = existing_baseline_path(record.scenario, name);
  const std::string save = "--save-baseline " + name;
  if (::access(path.c_str(), R_OK) != 0) {
    const std::vector<std::string> known = saved_baselines(record.scenario);
    return tl::unexpected(
        error_text("--baseline: there is no baseline `" + name + "` for `" + record.scenario + "`",
                   known.empty() ? "save one with " + save : hint_of(name, known, "baselines")));
  }
  const std::string subject = "--baseline: `" + path + "`";
  auto saved = reports::read_baseline(os::read_or_empty(path));
  if (!saved) return tl::unexpected(error_text(subject + " " + saved.error()));
  const auto reject = [&](const std::string& why) {
    return tl::unexpected(error_text(subject + " " + why, "replace it with " + save));
  };
  if (saved->scenario != record.scenario) {
    return reject("belongs to the scenario `" + saved->scenario + "`, not `" + record.scenario +
                  "`");
  }
  const std::string doubt = upgrade_fingerprint(*saved, identity);
  if (saved->settings_fingerprint != fingerprint_of(identity))
    return reject("was saved with different settings: the file or a --set value has changed");
  const std::string lack = lack_of_overlap(record, saved->baseline, subject);
  if (!lack.empty()) return tl::unexpected(lack);
  if (!doubt.empty()) {
    print_error("warning: the baseline `" + name + "` " + doubt + "; save it again with " + save +
                "\n");
  }
  saved->baseline.name = name;
  return std::move(saved->baseline);
}

}  // namespace rejoin::app
