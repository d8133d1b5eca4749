// Concurrent values are all kept: a multi-value register.
#include "protocols/versions/conflict.hpp"

namespace rejoin::versions::siblings {

namespace {

[[maybe_unused]] const bool registered = Conflicts::add({
    .name = "siblings",
    .help = "Keeps all concurrent values until a client replaces them (a multi-value register)",
    .details = "A read returns every value whose writer had not seen the others, and a client that "
               "writes after the read replaces them all. Nothing is lost; the application merges. "
               "Clients that write without reading first pile up siblings. Source: DeCandia et al. "
               "2007, section 4.4; Shapiro et al. 2011, section 3.2.2.",
    .fits = {ConflictSpec::Needs::causality},
});

}  // namespace

}  // namespace rejoin::versions::siblings
