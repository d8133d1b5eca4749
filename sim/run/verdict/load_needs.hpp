// The operations of clients without which an invariant has nothing to check. A VACUOUS verdict uses
// this to say what became of them. Invariants that are not listed need none in particular.
#pragma once

#include <string_view>

namespace rejoin::sim {

struct LoadNeed {
  std::string_view invariant;
  bool writes = false;
  bool reads = false;
  bool deletes = false;
};

inline constexpr LoadNeed kLoadNeeds[] = {
    {.invariant = "acknowledged-writes-survive", .writes = true},
    {.invariant = "acknowledgements-durable", .writes = true},
    {.invariant = "answers-name-their-writes", .reads = true},
    {.invariant = "bounded-staleness", .writes = true, .reads = true},
    {.invariant = "counters-add-up", .reads = true},
    {.invariant = "durable-copies", .writes = true},
    {.invariant = "in-sync-replicas-complete", .writes = true},
    {.invariant = "last-copy-survives", .writes = true},
    {.invariant = "last-reads-answered", .reads = true},
    {.invariant = "linearizable", .reads = true},
    {.invariant = "monotonic-reads", .writes = true, .reads = true},
    {.invariant = "monotonic-writes", .writes = true},
    {.invariant = "no-resurrection", .writes = true, .deletes = true},
    {.invariant = "no-stale-read", .writes = true, .reads = true},
    {.invariant = "no-stale-read-after-repair", .reads = true},
    {.invariant = "operations-succeed", .writes = true, .reads = true},
    {.invariant = "primary-reads-fresh", .reads = true},
    {.invariant = "read-your-writes", .writes = true, .reads = true},
    {.invariant = "rebalance-keeps-copies", .writes = true},
    {.invariant = "replicas-converge", .writes = true},
    {.invariant = "sets-keep-elements", .reads = true},
    {.invariant = "siblings-bounded", .reads = true},
    {.invariant = "writes-follow-reads", .writes = true, .reads = true},
};

}  // namespace rejoin::sim
