#include "sim/app/outputs/seed_line.hpp"
#include "reports/json.hpp"
#include "reports/requests.hpp"

#include <nlohmann/json.hpp>

namespace rejoin::app {

std::string interruption_line(const std::string& scenario) {
  const nlohmann::json out{{"scenario", scenario}, {"stopped", "interrupted"}};
  return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
}

std::string json_line(const std::string& scenario, const sim::Trial& trial,
                      const std::string& incident) {
  nlohmann::ordered_json out{{"scenario", scenario},
                             {"seed", trial.seed},
                             {"verdict", trial.failed() ? "fail" : to_name(trial.verdict)},
                             {"digest", trial.digest},
                             {"events", trial.events},
                             {"virtual_ns", trial.virtual_end.time_since_epoch().count()}};
  if (!incident.empty()) {
    out.erase("seed");
    out["checkup"] = true;
    out["incident"] = incident;
  }
  if (!trial.mutation.empty()) out["mutation"] = trial.mutation;
  for (const RequestOutcome& each : trial.scope.requests.outcomes) {
    if (each.kind == RequestKind::incident) out["incident"] = each.name;
    if (each.is_ruled_out())
      out["not_exercised"][reports::request_name(each)] = each.reason()->code;
  }
  if (trial.failed()) {
    const sim::Signature& first = trial.signatures.front();
    out["signature"] = sim::to_slug(first);
    out["broke"] = first.what;
    out["says"] = first.what == "crash" ? first.shape : trial.broke.front();
    auto all = nlohmann::ordered_json::array();
    for (const sim::Signature& signature : trial.signatures) all.push_back(sim::to_slug(signature));
    out["signatures"] = all;
  } else if (const auto undecided = trial.findings(); !undecided.empty()) {
    out["signature"] = sim::to_slug(undecided.front());
    out["says"] = trial.says;
  }
  return reports::report_json(out, -1);
}

}  // namespace rejoin::app
