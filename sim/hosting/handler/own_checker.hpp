// Runs a user's checker program and reads its verdict, for `checked-by` and for `rejoin check`.
#pragma once

#include <cstdint>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/history/history.hpp"
#include "sim/hosting/handler/program.hpp"

namespace rejoin::sim::hosting {

inline constexpr const char* kOwnCheckerInvariant = "checked-by";

struct CheckerInput {
  struct Moment {
    MonotonicTime at{};
    std::uint64_t event = 0;
  };

  std::string lines{};  // JSON, without the last line, whose type is `end`
  Moment end{};
  // These date a violation that has `at` or `operation`.
  TreeMap<MonotonicTime, std::uint64_t> events{};
  TreeMap<std::string, Moment> operations{};  // by id: the completion, or else the invocation
};

struct NoVerdict {
  std::string why;         // a clause
  std::string last_words;  // on standard error
  bool has_timed_out = false;
};

struct LineForm {
  std::string_view model{};  // empty for a plain operation
  bool has_micro_ops = true;
  bool has_invocation = true;
};
[[nodiscard]] std::string operation_line(const history::Op& op, const LineForm& form);
[[nodiscard]] std::string operation_id(const history::Op& op);

// Throws InputError if the answer is nested too deeply.
[[nodiscard]] tl::expected<std::vector<Violation>, NoVerdict> ask_checker(
    const ProgramOptions& options, CheckerInput input);

}  // namespace rejoin::sim::hosting
