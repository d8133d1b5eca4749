// The two searches of an explanation: for the faults that cause a failure, and for the event that
// seals it. Both only ask a function, and neither assumes that it is monotonic.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "sim/rerun/variant.hpp"

namespace rejoin::sim::explaining {

inline constexpr std::size_t kCausesMax = kMinimalSetsMax;

// `all` without `some`, in the same order.
[[nodiscard]] Labels except(Labels all, const Labels& some);

// Up to kCausesMax sets of faults that fail and are 1-minimal (Zeller and Hildebrandt 2002).
// `fails` is given the faults that stay, and is true of `faults`. Once `stops`, its answers no
// longer count. If the `likely` faults fail by themselves, the first cause is among them.
[[nodiscard]] std::vector<Labels> causes_among(const Labels& faults,
                                               const std::function<bool(const Labels&)>& fails,
                                               const std::function<bool()>& stops = {},
                                               const Labels& likely = {});

// Returns those of the faults that a link of the cause names.
[[nodiscard]] Labels named_in(const FailureCause& cause, Labels faults);

// Like causes_among, but it first tries to do without the faults that `observed` does not name.
// Those may break the same check in another way.
[[nodiscard]] std::vector<Labels> causes_behind(const FailureCause& observed, const Labels& faults,
                                                const std::function<bool(const Labels&)>& fails,
                                                const std::function<bool()>& stops,
                                                const Labels& likely = {});

// By the last event that is kept: how many weathers pass.
using Passes = TreeMap<std::uint64_t, std::uint32_t>;
// The event at which `passes` last falls to `level` or below, found by bisection after the last
// point above it. What is measured is added. None: no point is above, or the last one is.
[[nodiscard]] std::optional<std::uint64_t> last_fall(
    Passes& passes, std::uint32_t level,
    const std::function<std::uint32_t(std::uint64_t)>& measure);

}  // namespace rejoin::sim::explaining
