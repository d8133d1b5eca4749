// Keeps the values of `.env` and of `env_file`s out of a Compose project's model.
//
// Compose resolves the project a second time with a marker in place of each value. Commands,
// variables, health checks and configs are taken from that result, with references for the markers.
// Filling in the values, as a run will read them, must give the first result again.
#pragma once

#include "sim/init/deployments/compose_tool.hpp"

namespace rejoin::app::deployments {

// `flags` are those of `config` that gave `project.model`, and `dotenv` has the variables of
// `project.dotenv`. Services that are not in the model are not checked.
[[nodiscard]] Outcome refer_to_dotenv(const ComposeTool& tool, const Words& flags,
                                      const os::Variables& dotenv, ComposeProject& project,
                                      Notes& notes);

// Checks that a run will read from each `env_file` what Compose has in `resolved`, and removes
// those variables from the model if it has them. Fills in `project.dotenv_readers`.
[[nodiscard]] Outcome separate_env_files(const Json& resolved, const os::Variables& dotenv,
                                         ComposeProject& project);

}  // namespace rejoin::app::deployments
