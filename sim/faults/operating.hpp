// What the steps of an operator share: they act on the processes of real programs, and take time.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sim/faults/fault.hpp"
#include "sim/kernel/operable.hpp"

namespace rejoin::sim::faults {

// Calls `then` once `is_met`, or with false after `timeout`.
void await(Kernel& kernel, Agenda& agenda, Duration timeout, std::function<bool()> is_met,
           std::function<void(bool is_met)> then);

// Signals the host's processes, and kills what is left of them after `timeout`. Then the host is
// down, unless another step has restarted it meanwhile. `was_alone`: no other step has stopped
// or crashed it.
void stop_gracefully(Kernel& kernel, Agenda& agenda, Address host, const std::string& signal,
                     Duration timeout, std::function<void(bool was_alone)> then);

[[nodiscard]] ParamSpec signal_param(std::string_view fallback, std::string_view help);
[[nodiscard]] ParamSpec process_param(std::string_view help);
// Empty for the default, which is all of them.
[[nodiscard]] std::string process_of(const Params& params);

// Whether the cluster runs programs, and the hosts of that parameter may have the `process` and
// the placeholders of `command`.
[[nodiscard]] std::optional<ValueProblem> operating_problem(const Params& params,
                                                            const Schedule& schedule,
                                                            std::string_view hosts,
                                                            std::string_view command = {});

}  // namespace rejoin::sim::faults
