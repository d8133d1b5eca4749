// Who has less than whom, and who is beaten by nobody.

#include "model/algo.hpp"
#include "reports/comparison/parts.hpp"

namespace rejoin::reports {

namespace {

constexpr double kDoubt = 0.05;

// Less in one, and more in none.
bool beats(const ComparisonRecord& record, std::size_t cell, std::size_t a, std::size_t b) {
  bool less = false;
  for (const char* const metric : kFrontMetrics) {
    const char sign = sign_of(differences_of(values_of(record, a, metric, cell),
                                             values_of(record, b, metric, cell), record.seeds));
    if (sign == '>') return false;
    less = less || sign == '<';
  }
  return less;
}

// What never ran to an end costs nothing that is known, and what breaks its word is no bargain.
void mark_front(const ComparisonRecord& record, std::size_t cell, Analysis& analysis) {
  std::vector<std::size_t> able;
  for (std::size_t s = 0; s < analysis.strategies.size(); ++s) {
    if (analysis.strategies[s].in(cell).kept_its_word()) able.push_back(s);
  }
  const std::vector<bool> front = unbeaten(able.size(), [&](std::size_t a, std::size_t b) {
    return beats(record, cell, able[a], able[b]);
  });
  for (std::size_t i = 0; i < able.size(); ++i) {
    analysis.strategies[able[i]].in(cell).front = front[i];
  }
}

}  // namespace

char sign_of(const std::vector<Paired>& differences) {
  const Signs signs = signs_of(differences);
  if (signs.less + signs.more + signs.same < kPairsForInterval) {
    const std::int64_t median = differences.empty() ? 0 : middle(sorted_of(differences));
    return median == 0 ? '=' : median < 0 ? '<' : '>';
  }
  if (chance_of(signs) > kDoubt) return '=';
  return signs.less > signs.more ? '<' : '>';
}

void mark_fronts(const ComparisonRecord& record, Analysis& analysis) {
  for (std::size_t cell = 0; cell < record.cells(); ++cell) mark_front(record, cell, analysis);
  if (record.cells() == 1) return;
  for (StrategySummary& strategy : analysis.strategies) {
    strategy.all.front = algo::all_of(strategy.cells, &Outcome::front);
  }
}

}  // namespace rejoin::reports
