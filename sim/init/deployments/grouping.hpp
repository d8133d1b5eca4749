// Guesses from names, images and commands which services are replicas of each other, which of them
// are the store, and which run only once.
#pragma once

#include "sim/init/deployments/service.hpp"

namespace rejoin::app::deployments {

using GivenRoles = std::vector<std::pair<std::string, Words>>;

// Marks the setup jobs that are evident from their names and commands, other than those of the
// first given role.
void guess_one_shots(std::vector<Service>& services, const GivenRoles& given, Notes& notes);

// The store comes first and one-shot roles last. The roles point into `services`, which has every
// service that `given` names. `advice` ends the note that explains a guess.
[[nodiscard]] tl::expected<std::vector<Role>, std::string> group_into_roles(
    std::vector<Service>& services, const GivenRoles& given, const std::string& advice,
    Notes& notes);

// The order of nodes: a primary or seed first, then by name, with `kv2` before `kv10`.
[[nodiscard]] bool is_earlier_name(const std::string& a, const std::string& b);

}  // namespace rejoin::app::deployments
