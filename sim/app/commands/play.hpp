// What `rejoin play` and `--live` put into the playground (sim/manual/guides/playground.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/app/cli/load.hpp"

namespace rejoin::app {

// As text for standard error; none: a page can run them all.
[[nodiscard]] std::optional<std::string> why_not_playable(const std::vector<Job>& jobs);

// That run, as reports::live_page takes it. It needs no file but built-in ones.
[[nodiscard]] std::string play_setup(const Selection& selection, const Job& job,
                                     std::uint64_t seed);

}  // namespace rejoin::app
