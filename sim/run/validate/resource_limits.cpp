#include "sim/run/validate/resource_limits.hpp"

#include <string>
#include <utility>

#include "model/algo.hpp"
#include "sim/invariants/resources/usage.hpp"

namespace rejoin::sim {

std::vector<Complaint> resource_limit_problems(const Schedule& schedule, const System& system) {
  const std::string name = kResourcesAreBounded;
  if (algo::count(schedule.check, name) == 0) return {};
  const auto complaint = [](std::string what, std::string allowed) {
    return std::vector<Complaint>{
        {.where = {}, .what = std::move(what), .allowed = std::move(allowed)}};
  };
  if (capabilities_of(schedule).reports_internals) {
    return complaint(name + " observes external systems, and the built-in store is none",
                     "use idle-cluster-is-quiet or repair-is-bounded");
  }
  const ResourceLimits usual = ResourceLimits::of(default_params(Invariants::find(name)->params));
  const auto given = schedule.check_params.find(name);
  const ResourceLimits limits =
      given == schedule.check_params.end() ? usual : ResourceLimits::of(given->second);
  if (limits.traffic_factor == 0)
    return complaint("the `traffic-factor` of " + name + " is 0", "1 or more");
  if (!limits.traffic_factor && limits.traffic_floor != usual.traffic_floor) {
    return complaint("the `traffic-floor` of " + name + " has no effect without `traffic-factor`",
                     "set `traffic-factor`, or remove `traffic-floor`");
  }
  if (limits.released_within < 1s || limits.released_within > 12h)
    return complaint("the `released-within` of " + name + " is out of range", "1s to 12h");
  if (system.has_processes()) return {};
  const std::string lack = system.title() + " has no descriptors or threads in the simulator, so ";
  if (!limits.limits_messages()) {
    return complaint(lack + name + " would check nothing",
                     "set its `traffic-factor` or `resends-per-minute`");
  }
  if (limits.max_growth != usual.max_growth || limits.released_within != usual.released_within)
    return complaint(lack + "`max-growth` and `released-within` have no effect", "remove them");
  return {};
}

}  // namespace rejoin::sim
