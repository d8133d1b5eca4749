// Small histories for tests of checkers.
#pragma once

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/history/transport.hpp"
#include "sim/history/workload.hpp"
#include "tests/sim/invariants/citations.hpp"

namespace rejoin::sim::history::testing {

using Settings = TreeMap<std::string, std::string>;
using Codes = std::vector<std::string>;

inline Datum json(std::string_view text) {
  return parse_json(text).value();
}

// The workload's defaults, with `settings` as a file would write them.
inline Params params_of(const Workload& workload, const Settings& settings = {}) {
  const std::vector<ParamSpec> specs = workload.params();
  Params out = default_params(specs);
  for (const auto& [name, text] : settings) {
    REQUIRE(out.has(name));
    for (const ParamSpec& spec : specs) {
      if (same_name(spec.name, name)) out.set(spec.name, parse_param(spec, {text}).value());
    }
  }
  return out;
}

// Each call is one event, on a line of its own. Requests and outputs are JSON: see transport.hpp.
class Script {
 public:
  Script& invoke(std::uint32_t process, std::string_view request, bool is_final = false) {
    open_[process] = history.operations.size();
    ++line_;
    history.operations.push_back({.micro_ops = decode_request(request).value(),
                                  .is_final = is_final,
                                  .process = process,
                                  .session = sessions_[process],
                                  .call = line_,
                                  .called = MonotonicTime(std::chrono::seconds(line_)),
                                  .call_line = line_});
    return *this;
  }
  Script& complete(std::uint32_t process, Outcome outcome, std::string_view outputs = "") {
    Op& op = history.operations[open_.at(process)];
    REQUIRE(decode_outputs(outputs, op.micro_ops).has_value());
    op.outcome = outcome;
    op.end = op.end_line = ++line_;
    op.ended = MonotonicTime(std::chrono::seconds(line_));
    if (outcome == Outcome::unknown) ++sessions_[process];
    return *this;
  }
  Script& ok(std::uint32_t process, std::string_view request, std::string_view outputs = "") {
    return invoke(process, request).complete(process, Outcome::ok, outputs);
  }
  Script& final_ok(std::uint32_t process, std::string_view request, std::string_view outputs) {
    return invoke(process, request, true).complete(process, Outcome::ok, outputs);
  }
  Script& failed(std::uint32_t process, std::string_view request) {
    return invoke(process, request).complete(process, Outcome::failed);
  }
  Script& unknown(std::uint32_t process, std::string_view request) {
    return invoke(process, request).complete(process, Outcome::unknown);
  }

  [[nodiscard]] Report check(std::string_view model, const Settings& settings = {}) const {
    const Workload* const workload = Workloads::find(model);
    REQUIRE(workload != nullptr);
    REQUIRE(problem_of(*workload, history).value_or(Misfit{}).what == "");
    Report out = history::check(*workload, history, params_of(*workload, settings));
    if (!out.violations.empty()) {
      // Only the operations of a run have request ids.
      History run = history;
      run.place = History::Place::request;
      const Report of_run = history::check(*workload, run, params_of(*workload, settings));
      for (const Violation& each : of_run.violations) check_citations(each);
    }
    return out;
  }
  // The codes of the violations, or else `unknown` or `vacuous`. Empty: it passes.
  [[nodiscard]] Codes codes(std::string_view model, const Settings& settings = {}) const {
    const Report report = check(model, settings);
    Codes out;
    for (const Violation& violation : report.violations) out.push_back(violation.code);
    if (out.empty() && !report.undecided.empty()) out.emplace_back("unknown");
    if (out.empty() && report.checked == 0) out.emplace_back("vacuous");
    return out;
  }

  History history;

 private:
  std::uint64_t line_ = 0;
  TreeMap<std::uint32_t, std::size_t> open_;
  TreeMap<std::uint32_t, std::uint32_t> sessions_;
};

}  // namespace rejoin::sim::history::testing
