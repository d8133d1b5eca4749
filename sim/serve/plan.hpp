// The settings that `rejoin serve` takes from a scenario and its flags.
#pragma once

#include <string>
#include <vector>

#include "model/hash.hpp"
#include "protocols/assembly/node.hpp"
#include "sim/serve/loop.hpp"

namespace rejoin::serve {

struct Plan {
  std::vector<Endpoint> nodes;  // node-1 first
  std::uint32_t founders = 0;   // the other nodes join
  NodeOptions options;
  ClientOptions client;
  Layout layout;
  // The settings that nodes and their files must agree on, in words. Its hash is the cluster's id.
  std::string cluster;
  std::string data;  // the directory that holds the directories of the nodes
  bool syncs = true;

  [[nodiscard]] ClusterId cluster_id() const { return ClusterId(hash64(cluster) | 1U); }
};

}  // namespace rejoin::serve
