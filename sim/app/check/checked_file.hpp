// Reads one history file and checks it. The result has everything that a report needs.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/history/formats/models.hpp"

namespace rejoin::app {

struct CheckOptions {
  sim::history::formats::Choices choices{};
  TreeMap<std::string, std::string> flag_of{};  // for each setting, as the user spelled it
  std::vector<std::string> invariants{};        // registered names; empty: those of the models
  bool nil_is_unknown = false;
  std::string checked_by{};  // a shell command, or empty
  std::chrono::seconds checker_timeout{60};
};

struct CheckedFile {
  std::string file;
  std::vector<std::string> models{};
  bool is_inferred = false;
  std::size_t operations = 0;
  std::size_t keys = 0;
  std::vector<Violation> violations{};  // Violation::event is a line of the file
  // By invariant:
  TreeMap<std::string, std::uint64_t> checked{};  // the number of checks
  TreeMap<std::string, std::string> vacuous{};    // why it checked nothing, as a clause
  TreeMap<std::string, std::string> undecided{};  // why its result is unknown, as a clause
  TreeMap<std::string, std::string> partial{};    // why it was checked only in part, as a clause
  std::vector<DeclaredDiagnosis> diagnoses{};
  TreeMap<std::string, std::int64_t> metrics{};

  // Adds a remark that has no effect on the verdict.
  void add_note(std::string says);
  // The sentences of the diagnoses, those that decide the verdict first.
  [[nodiscard]] std::vector<std::string> notes() const;
  // `fail`, or else `unknown`, `vacuous` or `pass`, by the strongest effect of a diagnosis.
  [[nodiscard]] std::string_view verdict() const;
  // `linearizable holds, no-stale-read was violated 2 times`
  [[nodiscard]] std::string outcomes() const;
  // `FAIL history.edn: linearizable was violated (model register, inferred)`
  [[nodiscard]] std::string headline() const;
  // `12 operations on 2 keys`
  [[nodiscard]] std::string size_text() const;
};

// The error is text for standard error.
[[nodiscard]] tl::expected<CheckedFile, std::string> check_file(const std::string& file,
                                                                const CheckOptions& options);

}  // namespace rejoin::app
