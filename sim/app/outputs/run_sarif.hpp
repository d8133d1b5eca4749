// `--out sarif`: what a file of SARIF takes from the program and from the scenario.
#pragma once

#include <string>

#include "reports/export/sarif.hpp"
#include "sim/app/outputs/run_formats.hpp"

namespace rejoin::app {

// This program, as files of SARIF describe it.
[[nodiscard]] reports::SarifTool sarif_tool();

// Each way in which runs failed, once a scenario, at the step after which it showed.
[[nodiscard]] std::string run_sarif(const FinishedFiles& all);

}  // namespace rejoin::app
