// The answers that running nodes gave to direct reads of their own copies.
// sim/invariants/reads/copies.hpp says what they mean.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

struct CopyRead {
  Operation read{};  // It may have been refused, or have timed out.
  bool disowns = false;
  std::optional<std::vector<NodeId>> owners{};  // its reply to `owners`
  std::string why{};                            // it refused the read
  bool is_unusable = false;                     // Our client could not use its response.
  bool is_alone = false;    // It sent nothing to other nodes before it answered.
  bool is_cut_off = false;  // from the other nodes, for this read
};
using CopyReads = std::vector<CopyRead>;

struct ReplicaCensus {
  std::uint32_t copies = 0;    // of a key, and at most the members; 0 if every node has one
  std::vector<NodeId> down{};  // members
  bool knows_owners = true;
  bool has_faults = false;
  std::vector<NodeId> unrepaired{};  // They have had their time, and still fail `repaired`.
  std::vector<NodeId> unready{};     // They have had their time, and still fail `ready`.
  std::vector<NodeId> mute{};        // They have not answered any direct read since their start.
};

struct ReplicaReads {
  TreeMap<Key, CopyReads> by_key{};
  // How long the keys that never settled were read again. None if all did.
  std::optional<Duration> waited{};
  ReplicaCensus census{};
  // Some answers came from other nodes. They show whether writes survive, but not who has them.
  bool hides_copies = false;
  // The same reads with the nodes' own copies in place of such answers. Null until they are made.
  std::shared_ptr<const ReplicaReads> cut_off{};
};

}  // namespace rejoin
