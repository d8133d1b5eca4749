// What campaigns found, in a folder: one folder a way of failing, with the schedule that showed it,
// the shrunk one, and the end of its trace.
//
//   DIR/journal.jsonl                       what was begun and what ended, a line each
//   DIR/SIGNATURE/schedule.yaml             as it was found
//   DIR/SIGNATURE/shrunk.yaml               as small as it has become
//   DIR/SIGNATURE/trace.txt                 the last events of the shrunk one
//
// A failure whose signature is already saved under other settings goes to DIR/SIGNATURE.SETTINGS/.
// A folder that is named after an old signature (found.hpp) keeps its name.
//
// Invariants:
// 1. A file is whole or not there, whenever the process is killed and however full the disk is: it
//    is written beside its place and then put there.
// 2. Of one signature the smallest that still shows it is kept, whichever campaign found it. What
//    does not any more is moved aside (`shrunk.old.yaml`) when a new failure takes its place.
// 3. A saved schedule carries what it showed (`found:`), never an expectation: running it fails
//    while the bug lives, and no longer once it is mended.
// 4. Two campaigns may be at work in one folder: each has temporary files of its own, and neither
//    forgets what the other began.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/trial.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/os/file.hpp"
#include "sim/rerun/signature.hpp"

namespace rejoin::sim {

// Of a schedule that is saved.
struct FailureOrigin {
  Signature signature;
  std::string says;  // what broke, as a sentence
  std::string file;  // the scenario that it was drawn from
  std::uint64_t seed = 0;
  std::string flags;                // that it was run with: `--sync none`; may be empty
  std::string version;              // of rejoin
  std::string commit;               // that it was built from; may be empty
  bool minimal = false;             // nothing can be left out of it
  std::string folder{};             // that it is saved in; may be empty
  os::CodeHashes hashes{};          // see saved_code.hpp
  bool keeps_expectations = false;  // the verdict may depend on them
  std::string incident{};           // of the checkup, if that found it; `seed` then has no meaning
};

// The scenario file of a failure: opening comment, `found:`, and the schedule without expectations.
// `summary`: more lines for the opening comment. `notes`: comments behind their steps.
// `vocabulary`: to write it as a person would (to_short_yaml); null: with every parameter, so that
// it stays what it is when defaults change.
[[nodiscard]] std::string failure_file(const Schedule& schedule, const FailureOrigin& from,
                                       const std::vector<std::string>& summary,
                                       const std::vector<StepNote>& notes,
                                       const Vocabulary* vocabulary);

// Separates the slug of a signature from the fingerprint of settings.
inline constexpr char kSettingsMark = '.';
[[nodiscard]] std::string without_settings(const std::string& slug);

class Findings {
 public:
  // Makes the folder, and tries whether it can be written to. The error is a sentence.
  [[nodiscard]] static tl::expected<Findings, std::string> open(const std::string& folder);

  struct Saved {
    // Identifies it in reports and in the history: the name of its folder, migrated if it is old.
    std::string slug;
    std::string file;  // shrunk.yaml, or schedule.yaml when it was never shrunk
    friend bool operator==(const Saved&, const Saved&) = default;
  };
  // Of this and earlier campaigns, by name.
  [[nodiscard]] std::vector<Saved> saved() const { return saved_in(folder_); }
  [[nodiscard]] static std::vector<Saved> saved_in(const std::string& folder);

  // Keeps other campaigns from saving until the result is destroyed.
  [[nodiscard]] os::Descriptor lock() const;
  // The file that a replay would run. Empty if there is none.
  [[nodiscard]] std::string file_of(const Signature& signature) const;

  // Each replaces what is there; the error is a sentence.
  [[nodiscard]] std::optional<std::string> save_schedule(const Signature& signature,
                                                         const std::string& yaml);
  [[nodiscard]] std::optional<std::string> save_shrunk(const Signature& signature,
                                                       const std::string& yaml,
                                                       const std::string& trace);
  // What is saved of that signature shows it no longer: out of the way.
  void set_aside(const Signature& signature);
  // Removes what campaigns that were killed did not get into its place. Nobody else may be at work
  // here.
  void remove_parts();
  // Sets folder_of (default: the slug of the signature, below folder()).
  void assign(const Signature& signature, std::string folder);
  // Where they are.
  [[nodiscard]] std::string folder_of(const Signature& signature) const;
  [[nodiscard]] const std::string& folder() const { return folder_; }

 private:
  explicit Findings(std::string folder) : folder_(std::move(folder)) {}
  std::string folder_;
  TreeMap<Signature, std::string> assigned_;
};

// The journal: which seeds were begun and which ended, so that a campaign that was killed can say
// what it was doing, and the next one begins with that.
//
// Whoever writes to it holds a lock on it, which the others share. Who gets it alone knows that
// nobody else is at work: what was begun and did not end was killed, and a journal in which nothing
// is open begins anew.
class Journal {
 public:
  // Appends to DIR/journal.jsonl. The error is a sentence.
  [[nodiscard]] static tl::expected<Journal, std::string> open(const std::string& folder);

  // No other campaign was at work in the folder when this one began.
  [[nodiscard]] bool is_alone() const { return alone_; }
  // Begun by campaigns of that scenario and never ended: whatever killed them may be one of these.
  // Empty when others are at work: they may be theirs.
  [[nodiscard]] std::vector<std::uint64_t> unfinished(const std::string& scenario) const;

  // Handed to the system before they return: only a machine that dies takes them along.
  void begin(const std::string& scenario, std::uint64_t seed);
  void end(const std::string& scenario, const Trial& trial);
  // The campaign ended by itself: what it did not finish, it did not want.
  void close(const std::string& scenario);
  // The first thing that could not be written, as a sentence.
  [[nodiscard]] const std::optional<std::string>& failure() const { return failure_; }

 private:
  Journal() = default;
  void read_unfinished();
  void write(const std::string& line);

  std::string path_;
  std::string campaign_;  // this one, as lines name it
  os::Descriptor file_;
  bool alone_ = false;
  bool ends_in_line_ = true;  // what was there before
  std::vector<std::pair<std::string, std::uint64_t>> unfinished_;
  std::optional<std::string> failure_;
};

}  // namespace rejoin::sim
