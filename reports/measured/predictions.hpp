// Analytic models of what a scenario measures: closed forms and Markov chains.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "model/measurement.hpp"

namespace rejoin::reports {

// The mean, in the unit of the measurement's samples. The error is a clause that names an
// assumption of the model which the scenario does not meet.
[[nodiscard]] tl::expected<double, std::string> predict(Prediction prediction,
                                                        Measurement::Unit unit,
                                                        const Schedule& schedule);

}  // namespace rejoin::reports
