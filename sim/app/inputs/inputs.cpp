#include "sim/app/inputs/inputs.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "sim/app/inputs/named_files.hpp"
#include "sim/explore/campaign/ledger.hpp"
#include "sim/explore/enumerate/enumerate.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/explore/fuzz/migration.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

namespace input_paths {
namespace {

namespace fs = std::filesystem;

// Resolves one component at a time, because weakly_canonical stops following links at the first
// missing directory, although a `..` may lead out of it again.
fs::path resolved(const fs::path& path) {
  std::error_code error;
  if (fs::path whole = fs::canonical(path, error); !error) return whole;
  fs::path out;
  for (const fs::path& part : fs::absolute(path, error)) {
    out = fs::weakly_canonical(out / part, error);
    if (error) return path;
  }
  return out;
}

std::vector<std::string> state_files_in(const std::string& directory) {
  const std::string progress = sim::progress_file_in(directory);
  return {directory + "/" + sim::kLedgerFile, directory + "/journal.jsonl", progress,
          progress + ".old"};
}

}  // namespace
}  // namespace input_paths

Inputs& Inputs::add_file(const std::string& path, const std::string& role) {
  if (!path.empty()) roles_.emplace(input_paths::resolved(path).string(), role);
  return *this;
}

Inputs& Inputs::add_command(const std::string& command, const std::string& role) {
  for (const std::string& file : files_named_by(command)) add_file(file, role);
  return *this;
}

Inputs& Inputs::add_scenario(const sim::Scenario& scenario, const std::string& role) {
  const std::string& own = scenario.files().front();
  for (const std::string& file : scenario.files()) {
    if (!sim::is_builtin(file))
      add_file(file, file == own ? role : "a file that " + own + " extends");
  }
  for (const std::string& file : files_named_by(scenario))
    add_file(file, "a file that " + own + " uses");
  return *this;
}

Inputs& Inputs::add_jobs(const std::vector<Job>& jobs, const std::string& role) {
  for (const Job& job : jobs) add_scenario(job.scenario, role);
  return *this;
}

Inputs& Inputs::add_save_directory(const std::string& directory) {
  for (const std::string& file : input_paths::state_files_in(directory))
    add_file(file, "a record of the searches in " + directory);
  for (const sim::Findings::Saved& saved : sim::Findings::saved_in(directory)) {
    add_file(saved.file, "a saved failure");
    add_file(std::filesystem::path(saved.file).replace_filename("schedule.yaml"),
             "a saved failure");
  }
  return *this;
}

const std::string* Inputs::role_of(const std::string& path) const {
  std::error_code ignored;
  if (path.empty() || std::filesystem::is_other(path, ignored)) return nullptr;
  const std::filesystem::path target = input_paths::resolved(path);
  for (const auto& [input, role] : roles_) {
    if (target == input || std::filesystem::equivalent(target, input, ignored)) return &role;
  }
  return nullptr;
}

std::optional<std::string> Inputs::conflict(std::string_view flag, const std::string& path) const {
  const std::string* const role = role_of(path);
  if (role == nullptr) return std::nullopt;
  return error_text(fmt::format("{}: `{}` is {}", flag, path, *role));
}

std::optional<std::string> Inputs::conflict_in_save_directory(const std::string& directory) const {
  std::vector<std::string> replaced_files = input_paths::state_files_in(directory);
  std::error_code ignored;
  for (const auto& entry :
       std::filesystem::directory_iterator(input_paths::resolved(directory), ignored)) {
    const std::string name = entry.path().filename();
    // A search never writes to a directory that the user has named.
    if (!sim::is_slug(sim::without_settings(name))) continue;
    for (const char* const file :
         {"schedule.yaml", "shrunk.yaml", "schedule.old.yaml", "shrunk.old.yaml", "trace.txt"})
      replaced_files.push_back(fmt::format("{}/{}/{}", directory, name, file));
  }
  for (const std::string& file : replaced_files) {
    if (const std::string* const role = role_of(file)) {
      return error_text(fmt::format("`{}` is {}, and this search may replace it", file, *role),
                        "use a copy of the file, or choose another directory with --save-dir");
    }
  }
  return std::nullopt;
}

}  // namespace rejoin::app
