#include "sim/app/search/save_folders.hpp"

#include <algorithm>
#include <filesystem>

#include "model/printable.hpp"
#include "model/tree_map.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/app/search/fingerprint.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/explore/fuzz/saved_origin.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

namespace save_folder {
namespace {

namespace fs = std::filesystem;

constexpr const char* kClaimFile = "/.scenario";  // It holds the path of the scenario.

// It stays the same when the project moves.
std::string relative_path(const std::string& file) {
  std::error_code error;
  return sim::is_builtin(file) ? file : fs::proximate(file, error).string();
}

class Chooser {
 public:
  Chooser(const std::string& top, const std::vector<Job>& jobs, const Selection& selection)
      : top_(top), jobs_(jobs), selection_(selection) {}

  // Each rule is tried for all files before the next, so that no file takes what another one has a
  // better claim to.
  std::vector<SaveFolder> choose() {
    using enum sim::SavedOrigin;
    for (const Job& job : jobs_) {
      for (const std::string& folder : existing_folders(job)) {
        if (origins_in(folder, job).contains(this_file)) give(job, folder);
      }
    }
    for (const Job& job : jobs_) {
      std::error_code error;
      if (fs::is_directory(hashed_folder(job), error)) give(job, hashed_folder(job));
    }
    // The failures of a file that is gone stay in use, because it may have been moved.
    for (const Job& job : jobs_) {
      for (const std::string& folder : existing_folders(job)) {
        if (!taken_.contains(folder) && origins_in(folder, job) == TreeSet{unknown})
          give(job, folder);
      }
    }
    std::vector<SaveFolder> out;
    for (const Job& job : jobs_) {
      const std::string plain = plain_folder(job);
      const bool is_free = !taken_.contains(plain) && !origins_in(plain, job).contains(other_file);
      give(job, is_free ? plain : hashed_folder(job));
      const std::string& folder = chosen_.at(relative_path(job.file));
      out.push_back(
          {folder_for(folder, selection_), folder_for(folder, job.narrow(selection_)), folder});
    }
    return out;
  }

 private:
  [[nodiscard]] std::string plain_folder(const Job& job) const {
    return failures_folder(top_, job.scenario.name());
  }
  [[nodiscard]] std::string prefix_of(const Job& job) const {
    return top_ + "/" + folder_name(job.scenario.name()) + "+";
  }
  [[nodiscard]] std::string hashed_folder(const Job& job) const {
    return prefix_of(job) + short_hash(relative_path(job.file));
  }

  [[nodiscard]] std::vector<std::string> existing_folders(const Job& job) const {
    TreeSet<std::string> hashed;
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator(top_, error)) {
      const std::string folder = top_ + "/" + entry.path().filename().string();
      if (folder.starts_with(prefix_of(job))) hashed.insert(folder);
    }
    std::vector<std::string> out = {plain_folder(job)};
    out.insert(out.end(), hashed.begin(), hashed.end());
    return out;
  }

  // Of its claim, and of the failures that were saved there with any flags.
  static TreeSet<sim::SavedOrigin> origins_in(const std::string& folder, const Job& job) {
    std::vector<std::string> places = {folder};
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator(folder, error))
      places.push_back(entry.path().string());
    TreeSet out = {sim::origin_of_saved(os::read_or_empty(folder + kClaimFile), job.file)};
    out.erase(sim::SavedOrigin::unknown);  // The claim of a file that is gone has lapsed.
    for (const std::string& place : places) {
      for (const sim::Findings::Saved& each : sim::Findings::saved_in(place))
        out.insert(
            sim::origin_of_saved(sim::found_in(os::read_or_empty(each.file)).scenario, job.file));
    }
    return out;
  }

  // The first directory that a file is given counts.
  void give(const Job& job, const std::string& folder) {
    if (chosen_.try_emplace(relative_path(job.file), folder).second) taken_.insert(folder);
  }

  const std::string& top_;
  const std::vector<Job>& jobs_;
  const Selection& selection_;
  TreeMap<std::string, std::string> chosen_;  // by file
  TreeSet<std::string> taken_;
};

}  // namespace
}  // namespace save_folder

std::vector<SaveFolder> save_folders(const std::string& top, const std::vector<Job>& jobs,
                                     const Selection& selection) {
  return save_folder::Chooser(top, jobs, selection).choose();
}

void claim_folder(const SaveFolder& folder, const Job& job) {
  if (folder.named.empty()) return;
  const std::string file = folder.named + save_folder::kClaimFile;
  if (sim::origin_of_saved(os::read_or_empty(file), job.file) != sim::SavedOrigin::unknown) return;
  // Without a claim, the failures still say whose they are.
  (void)os::write_atomically(file, printable(save_folder::relative_path(job.file)));
}

}  // namespace rejoin::app
