#include "sim/servers/linux/network/ports.hpp"

#include <cerrno>

#include "model/random.hpp"

namespace rejoin::sim::real {

namespace {

bool addresses_overlap(const PortBinding& one, const PortBinding& other) {
  return one.local.host.covers(other.local.host, one.sharing.is_v6_only) ||
         other.local.host.covers(one.local.host, other.sharing.is_v6_only);
}

}  // namespace

long PortTable::bind(PortBinding& binding) {
  // Linux starts at a random offset too, so a restarted server does not get its old port back.
  const std::uint64_t offset = binding.local.port == 0 ? mix(entropy_, ++turn_) >> 32U : 0;
  for (unsigned tries = 0; binding.local.port == 0; ++tries) {
    if (tries == ephemeral_.count) return -EADDRINUSE;
    if (const std::uint16_t port = ephemeral_.at(offset + tries); !is_used(port))
      binding.local.port = port;
  }
  if (conflicts(binding)) return -EADDRINUSE;
  insert(binding);
  return 0;
}

void PortTable::insert(const PortBinding& binding) {
  bindings_.emplace(binding.local.port, &binding);
}

void PortTable::erase(const PortBinding& binding) {
  for (auto [at, end] = bindings_.equal_range(binding.local.port); at != end; ++at) {
    if (at->second != &binding) continue;
    bindings_.erase(at);
    return;
  }
}

bool PortTable::conflicts(const PortBinding& binding) const {
  for (auto [at, end] = bindings_.equal_range(binding.local.port); at != end; ++at) {
    const PortBinding& other = *at->second;
    if (&other == &binding || !addresses_overlap(binding, other)) continue;
    if (binding.sharing.reuse_port && other.sharing.reuse_port) continue;
    if (binding.sharing.reuse_address && other.sharing.reuse_address && !other.is_listening) {
      continue;
    }
    return true;
  }
  return false;
}

}  // namespace rejoin::sim::real
