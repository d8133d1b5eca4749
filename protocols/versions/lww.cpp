// Last write wins: a register that keeps the value with the greatest version.
#include <algorithm>

#include "protocols/versions/conflict.hpp"

namespace rejoin::versions::lww {

namespace {

std::size_t choose(const std::vector<Sibling>& siblings) {
  const auto greatest =
      std::max_element(siblings.begin(), siblings.end(), [](const Sibling& a, const Sibling& b) {
        if (a.version != b.version) return a.version < b.version;
        return a.origin < b.origin;
      });
  return static_cast<std::size_t>(greatest - siblings.begin());
}

[[maybe_unused]] const bool registered = Conflicts::add(
    {.name = "lww",
     .help = "Keeps the value with the latest version (an LWW-register)",
     .details =
         "Replicas agree whatever order writes arrive in, but of two concurrent writes one is "
         "dropped. If a clock runs ahead, the dropped write can be the later one, and nothing "
         "replaces the value until other clocks have passed that time. With versions that "
         "track causality, only concurrent values are compared, and each value that is not "
         "shown is counted as lost. Source: Shapiro et al. 2011, section 3.2.1.",
     .fits = {ConflictSpec::Needs::order, ConflictSpec::Needs::causality},
     .choose = &choose,
     .keeps_latest = true});

}  // namespace

}  // namespace rejoin::versions::lww
