// Runs Docker Compose on the files of a project.
#pragma once

#include "sim/init/deployments/compose_project.hpp"
#include "sim/os/dotenv.hpp"

namespace rejoin::app::deployments {

class ComposeTool {
 public:
  // `docker compose`, or else `docker-compose`. Errors will not show the values of `hidden`.
  [[nodiscard]] static tl::expected<ComposeTool, std::string> find(const Words& files,
                                                                   os::Variables hidden);

  // The model that `config` prints. `variables` (NAME=value) win over those of `.env`.
  [[nodiscard]] tl::expected<Json, std::string> config(const Words& flags,
                                                       const Words& variables = {}) const;
  [[nodiscard]] bool has_config_flag(const std::string& flag) const;
  // Including those of profiles that are not active.
  [[nodiscard]] tl::expected<Words, std::string> all_services() const;
  [[nodiscard]] bool reaches_engine() const;
  // Shows its progress on standard error, and has no time limit.
  [[nodiscard]] Outcome build(const Words& services) const;

 private:
  // The standard output, or the message of the failure.
  [[nodiscard]] tl::expected<std::string, std::string> output_of(const Words& arguments,
                                                                 const Words& variables = {}) const;

  Words command_;
  os::Variables hidden_;
};

}  // namespace rejoin::app::deployments
