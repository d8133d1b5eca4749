#include "sim/app/runner/run_extension.hpp"

#include "reports/run/report.hpp"

namespace rejoin::app {

std::vector<std::vector<RunRecord>> records_of(const FinishedFiles& all) {
  std::vector<std::vector<RunRecord>> out;
  out.reserve(all.size());
  for (const Finished& each : all) out.push_back(each.trials);
  return out;
}

std::string json_of(const FinishedFiles& all) {
  return all.size() == 1 ? reports::json_report(all.front().trials)
                         : reports::json_report_of_files(records_of(all));
}

}  // namespace rejoin::app
