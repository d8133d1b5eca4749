// Turns the options of a role into those of one machine: its own command, files and ports, and what
// its image adds.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/schedule.hpp"
#include "sim/servers/images/image.hpp"

namespace rejoin::sim::real {

class Lan;

// In the result, `command` is complete, `root` is that of the image, the deployment has the node's
// own container, and requests name its own ports. The errors of these two are sentences.
[[nodiscard]] tl::expected<SystemOptions, std::string> options_on(const SystemOptions& role,
                                                                  NodeId node);
// Only the requests of a node that stands for the role. They do not depend on an image.
[[nodiscard]] tl::expected<SystemOptions, std::string> typical_requests(const SystemOptions& role);
// The nodes whose options differ, or else one that stands for all.
[[nodiscard]] std::vector<NodeId> distinct_nodes(const SystemOptions& role);

// For the machine of a client, which has the host's files and never stalls.
[[nodiscard]] SystemOptions options_of_driver(SystemOptions options);

// An empty image if the options of a machine name none, or if it cannot be opened.
[[nodiscard]] os::Image image_of(const SystemOptions& options);

// The names and addresses of all machines of the run.
[[nodiscard]] std::shared_ptr<Lan> make_lan(const Schedule& schedule);
[[nodiscard]] std::string host_name_of(const Lan& lan, const SystemOptions& options, NodeId node);

}  // namespace rejoin::sim::real
