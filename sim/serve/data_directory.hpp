// A node's place in the data directory:
//
//   node-1/            its files, and IDENTITY, which says whose they are
//   node-1.lock        locked while it runs
//   node-1.started     the generation of its last process
//
// Invariant: a node gets the founding snapshot only at its first start. If node-1/ is deleted
// later, it joins as a new incarnation, so that it cannot vote twice in a term.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "sim/os/descriptor.hpp"
#include "sim/serve/plan.hpp"

namespace rejoin::serve {

struct DataDirectory {
  std::string path;
  os::Descriptor lock;
  std::uint64_t generation = 0;  // above that of every earlier process of the node
};

// Creates it if necessary. The error is a sentence, and existing files are then unchanged.
[[nodiscard]] tl::expected<DataDirectory, std::string> open_data_directory(const Plan& plan,
                                                                           NodeId node);

}  // namespace rejoin::serve
