// NETLINK_ROUTE sockets, which list interfaces, addresses and routes (netlink(7), rtnetlink(7)).
// The configuration never changes, so multicast groups carry no messages.
#pragma once

#include <memory>

#include "sim/servers/linux/network/socket.hpp"

namespace rejoin::sim::real {

[[nodiscard]] std::shared_ptr<Socket> make_route_socket(Linux& os, int type);

}  // namespace rejoin::sim::real
