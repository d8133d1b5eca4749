#include "reports/comparison/omissions.hpp"

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "reports/requests.hpp"

namespace rejoin::reports {

RequestLedger requests_in(const ComparisonRecord& record, std::size_t strategy, std::size_t cell) {
  RequestLedger out;
  for (std::uint64_t seed = 0; seed < record.seeds; ++seed)
    out.add(record.run(strategy, cell, seed).requests);
  return out;
}

std::vector<std::string> comparison_omissions(const ComparisonRecord& record) {
  RequestLedger all;
  for (const ComparedRun& run : record.runs) all.add(run.requests);
  const auto is_local = [&all](const RequestOutcome& each) {
    const RequestOutcome* const overall = all.find(each.kind, each.name);
    return each.is_ruled_out() && overall != nullptr && !overall->is_ruled_out();
  };
  struct Places {
    RequestLedger requests{};
    TreeSet<std::string> strategies{};
    TreeSet<std::string> cells{};
  };
  TreeMap<std::vector<std::string>, Places> by_sentences;
  for (std::size_t strategy = 0; strategy < record.strategies.size(); ++strategy) {
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      const RequestLedger own = requests_in(record, strategy, cell);
      Places& places = by_sentences[omission_sentences(own, is_local)];
      places.requests = own;
      places.strategies.insert(record.strategies[strategy]);
      places.cells.insert(record.name_of(cell));
    }
  }
  std::vector<std::string> out;
  for (const auto& [sentences, places] : by_sentences) {
    std::string where;
    if (places.strategies.size() < record.strategies.size())
      where += " under " + join(places.strategies);
    if (places.cells.size() < record.cells()) where += " with " + join(places.cells, " or ");
    for (std::string& each :
         omission_sentences(places.requests, is_local, where.empty() ? " in some runs" : where))
      out.push_back(std::move(each));
  }
  for (std::string& each : omission_sentences(all)) out.push_back(std::move(each));
  return out;
}

}  // namespace rejoin::reports
