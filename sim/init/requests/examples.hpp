// Derives requests and settings from the commands of --try.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/init/requests/api_operation.hpp"
#include "sim/scenario/types.hpp"

namespace rejoin::app {

struct Examples {
  RequestChoices choices{};
  TreeSet<std::uint16_t> ports{};
  // The common `headers`, `tls`, and as `setup` a command that creates a database or a bucket.
  std::vector<sim::Override> settings{};
};

// It sets nothing that `overrides` set. A node reaches its own server at `host`. The error is a
// sentence without its full stop.
[[nodiscard]] tl::expected<Examples, std::string> read_examples(
    const std::vector<std::string>& commands, const std::vector<sim::Override>& overrides,
    const std::string& host);

}  // namespace rejoin::app
