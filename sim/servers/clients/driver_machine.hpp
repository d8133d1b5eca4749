// The machine of a client, which runs only the scenario's `driver`.
#pragma once

#include <memory>

#include "model/system.hpp"

namespace rejoin::sim::real {

[[nodiscard]] std::unique_ptr<Replica> make_driver_machine(
    Machine& machine, const SystemOptions& options, const std::vector<std::string>& commands);

}  // namespace rejoin::sim::real
