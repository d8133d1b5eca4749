// The words of `campaign`, and those of `fuzz` that spread it over many machines.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/app/cli/commands.hpp"

namespace CLI {
class App;
}

namespace rejoin::app {

// As they were given: what they mean is checked here, so that the messages are ours.
struct CampaignWords {
  std::string action;
  std::string folder = "results/fuzz";
  std::vector<std::string> outs;
  bool open = false;
};

[[nodiscard]] std::vector<std::string> campaign_actions();
[[nodiscard]] std::vector<std::string> history_out_kinds();
void declare_campaign(CLI::App& command, CampaignWords& words);
// The error is text for standard error, here and below.
[[nodiscard]] tl::expected<Command, std::string> campaign_of(const CampaignWords& words);

[[nodiscard]] std::vector<std::string> pod_security_levels();
void declare_spread(CLI::App& fuzz);
// Adds what those flags say to a FuzzCommand.
[[nodiscard]] tl::expected<Command, std::string> with_spread(
    tl::expected<Command, std::string> command, const CLI::App& fuzz);

}  // namespace rejoin::app
