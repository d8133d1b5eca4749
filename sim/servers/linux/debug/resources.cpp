#include "sim/servers/linux/debug/resources.hpp"

#include <sys/epoll.h>
#include <sys/stat.h>

#include <algorithm>
#include <optional>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/network/tcp/tcp_socket.hpp"

namespace rejoin::sim::real {

namespace resource_counting {
namespace {

std::optional<Resource> kind_of(OpenFile& file, TreeSet<std::string>& seen_paths) {
  if (auto* const socket = dynamic_cast<TcpSocket*>(&file)) {
    if ((socket->readiness() & (EPOLLHUP | EPOLLRDHUP)) != 0) return Resource::closed_socket;
    // The clients' idle connections come and go, which could hide a slow leak.
    if (socket->is_kept_by_client()) return std::nullopt;
    return socket->settings().keeps_alive ? Resource::probed_socket : Resource::open_socket;
  }
  if (dynamic_cast<const Socket*>(&file) != nullptr) return Resource::open_socket;
  const std::string path = file.link_target();
  if (!path.starts_with('/')) return Resource::other_descriptor;
  if (!path.ends_with(" (deleted)") && seen_paths.insert(path).second) return std::nullopt;
  return Resource::file;
}

}  // namespace
}  // namespace resource_counting

void count_resources(const Linux& os, ResourceCounts& counts) {
  TreeSet<const Descriptors*> seen_tables;
  for (const auto& [id, process] : os.processes()) {
    if (id == kInitProcess) continue;
    counts[Resource::thread] +=
        std::max<std::int64_t>(1, algo::count_if(process->threads, [](const GuestThread* each) {
                                 return each->state != GuestThread::State::ended;
                               }));
    if (process->files == nullptr || !seen_tables.insert(process->files.get()).second) continue;
    TreeSet<std::string> seen_paths;
    for (const auto& [number, descriptor] : process->files->all()) {
      if (const auto kind = resource_counting::kind_of(*descriptor.file, seen_paths))
        ++counts[*kind];
    }
  }
}

}  // namespace rejoin::sim::real
