// Takes a crash-consistent copy of disks, as a snapshot of the block device does.
#include "sim/faults/fault.hpp"

namespace rejoin::sim::faults::backup {
namespace {

Injection inject(FaultSite& site) {
  Injection out;
  for (const Address host : site.hosts.at("target")) {
    out.touched += site.kernel.back_up(host, std::string(site.label)) ? 1U : 0U;
  }
  return out;
}

std::string says(const Params& params) {
  return says_hosts(params, "target") + verb(params, "target", " is", " are") + " backed up";
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "backup",
     .help = "copy what is synced on a disk, for a later `restore`",
     .kind = FaultClass::disk,
     .params = {param_spec("target", ParamType::hosts, "",
                           "the hosts, running or not; the step's label names the backup")},
     .needs_disk = true,
     .inject = inject,
     .says = says,
     .nemesis = {.exempt = "it changes nothing without a `restore`"},
     .traits = {.is_harmless = true, .is_cure = true},
     .example = "timeline:\n"
                "  - { backup: node-3, label: nightly }"});

}  // namespace
}  // namespace rejoin::sim::faults::backup
