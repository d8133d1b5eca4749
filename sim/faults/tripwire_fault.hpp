// What `crash-at` and `hold` share: both wait for the n-th of something at a host.
#pragma once

#include <algorithm>

#include "model/algo.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim::faults {

inline constexpr std::string_view kPlacedByEnumerate =
    "it targets a single moment; `rejoin enumerate` tries all of them";

// Completes the tripwire by `message` and `nth`, and sets it on each host of `target`.
[[nodiscard]] inline Injection set_tripwires(FaultSite& site, Tripwire tripwire) {
  tripwire.message = site.params.get<std::string>("message");
  tripwire.nth = static_cast<std::uint64_t>(site.params.get<std::int64_t>("nth"));
  return on_each(site, "target",
                 [&](Kernel& kernel, Address host) { return kernel.set_tripwire(host, tripwire); });
}

// What is wrong with `nth` or `message`. Systems of others name their messages as they run.
[[nodiscard]] inline std::optional<ValueProblem> tripwire_problem(const Params& params,
                                                                  const Schedule& schedule) {
  if (params.get<std::int64_t>("nth") < 1) return ValueProblem("`nth` counts from 1", "nth");
  const auto& message = params.get<std::string>("message");
  if (message == kAnyMessage || !capabilities_of(schedule).reports_internals) return std::nullopt;
  std::vector<std::string> known;
  for (const MessageSpec& spec : message_specs()) known.emplace_back(spec.name);
  if (algo::find(known, message) != known.end()) return std::nullopt;
  const std::string nearest = nearest_name(message, known);
  return ValueProblem("there is no message `" + message + "`; " +
                          (nearest.empty() ? "use `any`, or a name that --trace shows"
                                           : "did you mean `" + nearest + "`?"),
                      "message");
}

// `the 2nd AppendEntries`; `otherwise` is the noun where any message counts.
[[nodiscard]] inline std::string says_nth(const Params& params, std::string_view otherwise) {
  constexpr std::array<const char*, 4> kEndings = {"th ", "st ", "nd ", "rd "};
  const auto nth = static_cast<std::uint64_t>(params.get<std::int64_t>("nth"));
  const bool is_plain = nth % 10 > 3 || nth % 100 / 10 == 1;
  const auto& message = params.get<std::string>("message");
  return "the " + std::to_string(nth) + kEndings[is_plain ? 0 : static_cast<unsigned>(nth % 10)] +
         (message == kAnyMessage ? std::string(otherwise) : message);
}

}  // namespace rejoin::sim::faults
