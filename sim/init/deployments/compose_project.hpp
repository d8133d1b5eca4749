// Converts the JSON that `docker compose config` prints. It runs no program, and looks at the host
// only to see what bind mounts contain.
#pragma once

#include <nlohmann/json.hpp>

#include "model/tree_map.hpp"
#include "sim/init/deployments/deployments.hpp"
#include "sim/init/deployments/service.hpp"

namespace rejoin::app::deployments {

using Json = nlohmann::json;

struct ComposeProject {
  // Its texts may contain `variable_reference`s. Services list their `env_file`s, and do not have
  // the variables of those in `environment`.
  Json model;
  std::string dotenv{};                   // the path of `.env`, if there is one
  TreeSet<std::string> dotenv_names{};    // its variables
  TreeSet<std::string> dotenv_readers{};  // services whose `env_file`s refer to it
  Words inactive{};                       // services of profiles that are not enabled
};

struct ConvertedProject {
  ImportedCluster imported;
  Words to_build;  // services whose images have to be built
};

// Undoes Compose's doubling of `$`.
[[nodiscard]] tl::expected<Json, std::string> parse_compose_output(const std::string& text);

// Ignores `options.files`. Throws Json::exception if a key has a type that Compose does not print.
[[nodiscard]] tl::expected<ConvertedProject, std::string> convert_compose(
    const ComposeProject& project, const ComposeOptions& options, Notes notes = {});

// Null if there is no such key.
[[nodiscard]] const Json& field(const Json& object, const std::string& key);
// A string or a number as text. Empty if there is no such key.
[[nodiscard]] std::string text_field(const Json& object, const std::string& key);

// The files of a service's `env_file`, without optional ones that do not exist.
[[nodiscard]] Words env_files_of(const Json& service);

}  // namespace rejoin::app::deployments
