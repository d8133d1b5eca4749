#include "model/deployment.hpp"

namespace rejoin {

const NodeVariant& Deployment::variant_of(NodeId node) const {
  static const NodeVariant kNoDifference;
  const auto found = per_node.find(node);
  return found == per_node.end() ? kNoDifference : found->second;
}

Container Deployment::container_of(NodeId node) const {
  Container out = variant_of(node).container;
  for (const auto text : {&Container::image, &Container::arguments, &Container::workdir,
                          &Container::hostname, &Container::healthy}) {
    if ((out.*text).empty()) out.*text = container.*text;
  }
  for (const auto list : {&Container::env_files, &Container::aliases})
    (out.*list).insert((out.*list).begin(), (container.*list).begin(), (container.*list).end());
  out.files.insert(container.files.begin(), container.files.end());
  out.mounts.insert(container.mounts.begin(), container.mounts.end());
  out.volumes.insert(container.volumes.begin(), container.volumes.end());
  out.start_after.insert(container.start_after.begin(), container.start_after.end());
  out.start_after.erase(node);
  if (!out.restart) out.restart = container.restart;
  return out;  // NOLINT(clang-analyzer-core.StackAddressEscape): an empty tree points to itself
}

std::uint16_t Deployment::port_on(NodeId node, std::uint16_t port) const {
  const auto& ports = variant_of(node).ports;
  return ports.contains(port) ? ports.at(port) : port;
}

}  // namespace rejoin
