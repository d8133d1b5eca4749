#include "sim/app/outputs/baselines.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "model/params.hpp"
#include "sim/app/outputs/output_file.hpp"
#include "sim/app/outputs/results_folder.hpp"

namespace rejoin::app {

namespace fs = std::filesystem;

namespace {

std::string baselines_of(const std::string& scenario) {
  return "results/baselines/" + folder_name(scenario);
}

std::string baseline_path(const std::string& scenario, const std::string& name) {
  return baselines_of(scenario) + "/" + name + ".json";
}

std::string listed(const std::vector<std::string>& names) {
  std::string out;
  for (const std::string& name : names) out += (out.empty() ? "" : ", ") + name;
  return out;
}

bool shares(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return std::any_of(a.begin(), a.end(), [&b](const std::string& one) {
    return std::any_of(b.begin(), b.end(), [&one](const std::string& other) {
      return normal_name(one) == normal_name(other);
    });
  });
}

// What keeps the two from being compared; empty: nothing.
std::string mismatch(const ComparisonRecord& record, const reports::SavedBaseline& saved,
                     std::string* hint) {
  const ComparisonBaseline& baseline = saved.baseline;
  *hint = "--save-baseline saves one of this comparison";
  if (saved.scenario != record.scenario) {
    return "is of the scenario `" + saved.scenario + "`, and this is `" + record.scenario + "`";
  }
  if (saved.fingerprint != record.fingerprint) {
    return "is of another scenario: the file, or what --set makes of it, has changed since";
  }
  if (!shares(record.strategies, baseline.strategies)) {
    *hint = "strategies that it has: " + listed(baseline.strategies);
    return "has none of these strategies";
  }
  std::vector<std::string> cells;
  for (std::size_t cell = 0; cell < record.cells(); ++cell) cells.push_back(record.name_of(cell));
  if (!shares(cells, baseline.cells)) {
    const std::string had = listed(baseline.cells);
    *hint = had.empty() ? "nothing was varied in it" : "cells that it has: " + had;
    return "has none of these cells";
  }
  const std::uint64_t last = record.first_seed + (record.seeds_asked - 1);
  const std::uint64_t last_there = baseline.first_seed + (baseline.seeds - 1);
  if (last < baseline.first_seed || last_there < record.first_seed) {
    *hint = "seeds that it has: " + std::to_string(baseline.first_seed) + ".." +
            std::to_string(last_there);
    return "has none of these seeds";
  }
  return {};
}

}  // namespace

std::vector<std::string> saved_baselines(const std::string& scenario) {
  std::vector<std::string> out;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(baselines_of(scenario), error)) {
    if (entry.path().extension() == ".json") out.push_back(entry.path().stem().string());
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::optional<std::string> prepare_baseline(const std::string& scenario, const std::string& name) {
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

std::optional<std::string> save_baseline(const ComparisonRecord& record, const std::string& name) {
  const std::string path = baseline_path(record.scenario, name);
  const std::string part = path + ".part";
  OutputFile file(part);
  file.write(reports::baseline_json(record));
  if (file.error() != 0) return cannot_text("write", part, file.error(), "--save-baseline");
  std::error_code error;
  fs::rename(part, path, error);
  if (error) return cannot_text("write", path, error.value());
  print_error("the baseline is in " + path + "\n");
  return std::nullopt;
}

tl::expected<ComparisonBaseline, std::string> load_baseline(const ComparisonRecord& record,
                                                            const std::string& name) {
  const std::string path = baseline_path(record.scenario, name);
  std::ifstream file(path, std::ios::binary);
  if (!file) {
    const std::vector<std::string> known = saved_baselines(record.scenario);
    return tl::unexpected(
        error_text("--baseline: there is no baseline `" + name + "` of `" + record.scenario + "`",
                   known.empty() ? "none is saved yet: --save-baseline " + name
                                 : hint_of(name, known, "baselines")));
  }
  const std::string text((std::istreambuf_iterator<char>(file)), std::istreambuf_iterator<char>());
  auto saved = reports::read_baseline(text);
  if (!saved) return tl::unexpected(error_text("--baseline: `" + path + "` " + saved.error()));
  std::string hint;
  const std::string why = mismatch(record, *saved, &hint);
  if (!why.empty()) return tl::unexpected(error_text("--baseline: `" + path + "` " + why, hint));
  saved->baseline.name = name;
  return std::move(saved->baseline);
}

}  // namespace rejoin::app
