#include "model/capabilities.hpp"

#include "model/schedule.hpp"
#include "model/system.hpp"

namespace rejoin {

Capabilities capabilities_of(const Schedule& schedule) {
  const SystemOptions& system = schedule.cluster.system;
  if (system.name.empty()) return kBuiltinCapabilities;
  const SystemSpec* const spec = spec_of(system);
  Capabilities out = spec == nullptr || spec->capabilities == nullptr ? Capabilities{}
                                                                      : spec->capabilities(system);
  out.hides_owners = schedule.cluster.copies != 0;
  return out;
}

}  // namespace rejoin
