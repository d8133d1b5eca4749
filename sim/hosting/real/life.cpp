#include "sim/hosting/real/life.hpp"

#include <netinet/tcp.h>

#include <set>

#include "sim/linux/filesystem/file_system.hpp"
#include "sim/linux/kernel/linux.hpp"
#include "sim/linux/network/tcp/tcp.hpp"
#include "sim/linux/network/udp.hpp"

namespace rejoin::sim::real {

ProgramLife life_of(const Linux& os, const Network& network, const FileSystem& files) {
  std::set<ProgramLife::Port> ports;
  const auto add = [&ports](const Endpoint& at, bool is_datagram) {
    ports.insert(
        {.number = at.port, .is_local = at.host.is_loopback(), .is_datagram = is_datagram});
  };
  for (const SocketListing& each : network.tcp().sockets()) {
    if (each.state == TCP_LISTEN) add(each.local, false);
  }
  for (const SocketListing& each : network.udp().sockets()) add(each.local, true);
  ProgramLife out{.node = os.options().host_name,
                  .ports = {ports.begin(), ports.end()},
                  .files = files.written()};
  for (const auto& [id, process] : os.processes()) {
    if (id == kInitProcess) continue;
    out.processes.push_back({.program = process->program, .threads = process->threads.size()});
  }
  return out;
}

}  // namespace rejoin::sim::real
