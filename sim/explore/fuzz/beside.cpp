#include "sim/explore/fuzz/beside.hpp"

#include <filesystem>
#include <vector>

#include "model/system.hpp"
#include "protocols/sync/mechanism.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim {

namespace {

namespace fs = std::filesystem;

void name_from(const fs::path& folder, const std::vector<ParamSpec>& specs, Params& params) {
  for (const ParamSpec& spec : specs) {
    if (spec.type != ParamType::folder || !params.has(spec.name)) continue;
    std::error_code error;
    const fs::path there = fs::relative(params.get<std::string>(spec.name), folder, error);
    if (!error && !there.empty()) params.set(spec.name, there.string());
  }
}

}  // namespace

void name_folders_from(const std::string& folder, Schedule& schedule) {
  if (folder.empty()) return;
  std::error_code error;
  const fs::path from = fs::absolute(folder, error);
  if (error) return;
  if (const SystemSpec* const system = spec_of(schedule.cluster.system)) {
    name_from(from, system->params, schedule.cluster.system.params);
  }
  for (auto& [name, params] : schedule.node.sync.mechanisms)
    name_from(from, Mechanisms::find(name)->params, params);
  for (Role& role : schedule.cluster.roles) {
    name_from(from, spec_of(role.system)->params, role.system.params);
  }
  for (auto& [name, params] : schedule.check_params) {
    if (const InvariantSpec* const invariant = Invariants::find(name)) {
      name_from(from, invariant->params, params);
    }
  }
}

}  // namespace rejoin::sim
