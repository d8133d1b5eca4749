// The failures that earlier campaigns saved, as one search sees them: it replays those that apply
// to its file (saved_origin.hpp) and its settings (settings.hpp), and chooses the folders of new
// ones.
//
// Invariants:
// 1. A failure that does not apply is never run, changed or replaced, and has no part in the
//    verdict or the history.
// 2. A file that does not say which scenario it came from was put there by hand, and applies.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "model/campaign_record.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/explore/fuzz/settings.hpp"

namespace rejoin::sim {

class SavedFailures {
 public:
  // The arguments must outlive it.
  SavedFailures(Findings& findings, const Scenario& scenario, const Vocabulary& vocabulary)
      : findings_(findings),
        scenario_(scenario),
        vocabulary_(vocabulary),
        settings_(scenario, vocabulary) {}

  struct Replay {
    ReplayedFailure report;            // without `reproduce`
    std::optional<Signature> shows;    // its own, in this campaign
    std::optional<Schedule> schedule;  // what it holds
    std::uint64_t seed = 0;            // of the scenario that it was drawn from
    bool minimal = false;
    std::optional<Signature> reported{};  // This is the failure that `report` describes.
    std::uint64_t events = 0;
    std::string incident{};  // of the checkup, if that found it and no seed
  };
  // Runs the file, and adds the result to replayed() or skipped(). If it passes, this repeats its
  // reseeded runs (reseeds.hpp), unless `stop` says so. It is undecided if the workers give up.
  void replay(const Findings::Saved& saved, Workers& workers, const std::function<bool()>& stop);
  [[nodiscard]] std::vector<Replay>& replayed() { return replayed_; }
  [[nodiscard]] const std::vector<SkippedFailure>& skipped() const { return skipped_; }
  // For each replay that ran other programs or libraries than were saved.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  // Chooses Findings::folder_of for a failure of this search, and returns its slug. If the plain
  // slug belongs to other settings, it gets a suffix.
  std::string place(const Signature& signature);
  // The same for a file that still fails and is to be shrunk: it keeps its folder.
  void place(const Replay& replay);
  // Runs the file that another campaign has saved for that signature meanwhile, if there is one.
  // The result counts only for still_shown().
  void catch_up(const Signature& signature, Workers& workers);
  // This campaign has just saved a file for that signature.
  void note_saved(const Signature& signature);
  // The file in the folder of that signature, if it showed the failure in this campaign.
  [[nodiscard]] const Replay* still_shown(const Signature& signature) const;

 private:
  struct Loaded;
  [[nodiscard]] Loaded load(const Findings::Saved& saved) const;
  void run(const Findings::Saved& saved, const Loaded& loaded, Workers& workers, Replay& out);

  Findings& findings_;
  const Scenario& scenario_;
  const Vocabulary& vocabulary_;
  SearchSettings settings_;
  std::vector<Replay> replayed_;
  TreeMap<Signature, Replay> saved_meanwhile_;
  TreeSet<std::string> known_texts_;  // of the files that this campaign has run or saved
  std::vector<SkippedFailure> skipped_;
  std::vector<std::string> warnings_;
};

}  // namespace rejoin::sim
