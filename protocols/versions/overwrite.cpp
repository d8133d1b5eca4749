// Whoever comes last stays: what a store without versions does.
#include "protocols/versions/conflict.hpp"

namespace rejoin::versions::overwrite {

namespace {

[[maybe_unused]] const bool registered = Conflicts::add(
    {.name = "overwrite",
     .help = "The value that arrives last replaces the stored one",
     .details = "The only possible rule for a store without versions. Replicas that receive two "
                "writes in different orders stay different, and a copy that overlaps with a "
                "client's write can restore the older value.",
     .fits = {ConflictSpec::Needs::nothing},
     .keeps_latest = true});

}  // namespace

}  // namespace rejoin::versions::overwrite
