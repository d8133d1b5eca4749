#include "sim/servers/host/life.hpp"

#include <netinet/tcp.h>

#include "model/tree_map.hpp"
#include "sim/servers/host/supervisor/assertions.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"
#include "sim/servers/linux/network/udp.hpp"

namespace rejoin::sim::real {

ProgramLife life_of(const Linux& os, const Network& network, const FileSystem& files) {
  TreeSet<ProgramLife::Port> ports;
  const auto add = [&ports](const Endpoint& at, bool is_datagram) {
    ports.insert(
        {.number = at.port, .is_local = at.host.is_loopback(), .is_datagram = is_datagram});
  };
  for (const SocketListing& each : network.tcp().sockets()) {
    if (each.state == TCP_LISTEN) add(each.local, false);
  }
  for (const SocketListing& each : network.udp().sockets()) add(each.local, true);
  ProgramLife out{
      .node = network.self(), .ports = {ports.begin(), ports.end()}, .files = files.written()};
  std::erase(out.files, kAssertionFile);
  for (const auto& [to, was_reached] : network.attempts()) {
    const std::string host = to.host.is_v4() ? to_text(to.host) : '[' + to_text(to.host) + ']';
    const std::string name = network.lan().name_of(to.host);
    out.destinations.push_back(
        {.address = (name.empty() ? host : name) + ':' + std::to_string(to.port),
         .port = to.port,
         .node = network.node_at(to.host),
         .is_loopback = to.host.is_loopback(),
         .was_reached = was_reached});
  }
  for (const std::string& name : network.unknown_names())
    out.destinations.push_back({.address = name});
  for (const auto& [id, process] : os.processes()) {
    if (id == kInitProcess) continue;
    out.processes.push_back({.program = process->program, .threads = process->threads.size()});
  }
  return out;
}

}  // namespace rejoin::sim::real
