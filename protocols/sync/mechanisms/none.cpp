// No repair at all: the coordination library alone, which moves partitions and copies no data.
#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/sync_manager.hpp"

namespace rejoin::sync::none {

namespace {

class None final : public Mechanism {};

std::unique_ptr<Mechanism> make(SyncManager& /*manager*/, const Params& /*params*/) {
  return std::make_unique<None>();
}

[[maybe_unused]] const bool registered = Mechanisms::add(
    {
        .name = "none",
        .help = "No repair: a node keeps and serves the data that it has",
        .details = "A node that was away serves its old data until a client overwrites it, and a "
                   "node that "
                   "gains a partition starts with it empty. Use it for clusters whose data may be "
                   "lost, or as "
                   "a baseline for other mechanisms. It cannot be combined with another mechanism.",
        .params = {},
        .promises = {},
        .make = &make,
        .exclusive = true,
        .example = "sync: none",
    },
    Rank::core);

}  // namespace

}  // namespace rejoin::sync::none
