// How costs grow with what is varied, and how staleness comes and goes over time.
#include <algorithm>
#include <range/v3/view/cartesian_product.hpp>
#include <range/v3/view/chunk.hpp>
#include <range/v3/view/indices.hpp>

#include "model/algo.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

// The cells of one value of a path, and of all others one: what differs in that path alone is a
// group.
struct Place {
  std::size_t value = 0;
  std::size_t group = 0;
};
Place place_of(const ComparisonRecord& record, std::size_t path, std::size_t cell) {
  std::size_t below_it = 1;  // cells that differ in later paths alone
  for (std::size_t i = path + 1; i < record.vary.size(); ++i) {
    below_it *= record.vary[i].values.size();
  }
  const std::size_t values = record.vary[path].values.size();
  return {.value = cell / below_it % values,
          .group = cell / (below_it * values) * below_it + cell % below_it};
}

// Of each seed; what never came about has no size.
std::vector<std::vector<Sample>> samples_of(const ComparisonRecord& record, std::size_t strategy,
                                            const std::string& metric, std::size_t path) {
  std::vector<std::vector<Sample>> out(record.seeds);
  std::vector<std::size_t> cells(record.seeds);
  for (const auto& [cell, seed, run] : positions_of(record, strategy)) {
    ++cells[seed - record.first_seed];
    const auto value = metric_of(run, metric);
    if (!value || *value == kNever) continue;
    const Place place = place_of(record, path, cell);
    out[seed - record.first_seed].push_back(
        {.size = *record.vary[path].sizes[place.value], .value = *value, .group = place.group});
  }
  // A race runs its later seeds only in some cells.
  out.resize(static_cast<std::size_t>(algo::count(cells, record.cells())));
  return out;
}

bool is_sized(const VariedPath& varied) {
  return varied.values.size() > 1 &&
         algo::all_of(varied.sizes, [](const auto& size) { return size && *size > 0; });
}

// Copies behind, on average over each of `slots` slots, in thousandths. Slots of runs are powers of
// two, so they fit each other. A run that has ended keeps its last count.
std::vector<std::int64_t> curve_of(const ComparedRun& run, Duration slot, std::size_t slots) {
  std::vector<std::uint64_t> sums;
  for (auto part : ranges::views::chunk(run.staleness.copies_ns, slot / run.staleness.slot)) {
    std::uint64_t& sum = sums.emplace_back();
    for (const std::uint64_t copies_ns : part) sum += copies_ns;
  }
  sums.resize(slots);
  const std::int64_t left =
      metric_of(run, "stale_keys").value_or(0) + metric_of(run, "missing_keys").value_or(0);
  const auto thousandth = static_cast<std::uint64_t>(slot.count() / 1'000);
  std::vector<std::int64_t> out;
  Duration end{};
  for (const std::uint64_t during : sums) {
    end += slot;
    const Duration after = std::clamp(end - run.length, Duration(), slot);
    const std::uint64_t sum = during + static_cast<std::uint64_t>(left * after.count());
    out.push_back(static_cast<std::int64_t>((sum + thousandth - 1) / thousandth));
  }
  return out;
}

Duration slot_of(const ComparisonRecord& record, std::size_t cell) {
  Duration out{};
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    for (const ComparedRun& run : runs_of(record, s, cell)) {
      if (!run.staleness.copies_ns.empty()) out = std::max(out, run.staleness.slot);
    }
  }
  return out;
}

// As long as the longest of the runs.
std::vector<std::uint64_t> median_curve(const std::vector<const ComparedRun*>& runs,
                                        Duration slot) {
  Duration longest{};
  for (const ComparedRun* run : runs) longest = std::max(longest, run->length);
  if (longest == Duration()) return {};
  const auto slots = static_cast<std::size_t>((longest + slot - Duration(1)) / slot);
  std::vector<std::vector<std::int64_t>> curves;
  for (const ComparedRun* run : runs) curves.push_back(curve_of(*run, slot, slots));
  std::vector<std::uint64_t> out;
  for (std::size_t i = 0; i < slots; ++i) {
    std::vector<std::int64_t> at;
    for (const auto& curve : curves) at.push_back(curve[i]);
    std::ranges::sort(at);
    out.push_back(static_cast<std::uint64_t>(nearest_rank(at, 50)));
  }
  return out;
}

}  // namespace

void add_fits(const ComparisonRecord& record, Analysis& analysis) {
  using ranges::views::indices;
  for (const auto& [path, s, metric] : ranges::views::cartesian_product(
           indices(record.vary.size()), indices(record.strategies.size()), analysis.metrics)) {
    const VariedPath& varied = record.vary[path];
    if (!is_sized(varied) || !varied.is_had_by(s)) continue;
    const auto has_size = [](const auto& value) {
      return value && *value != 0 && *value != kNever;
    };
    if (algo::none_of(values_of(record, s, metric), has_size)) continue;
    analysis.fits.push_back({record.strategies[s], metric, varied.path,
                             fit_growth(samples_of(record, s, metric, path))});
  }
}

void add_curves(const ComparisonRecord& record, Analysis& analysis) {
  for (std::size_t cell = 0; cell < record.cells(); ++cell)
    analysis.slot = std::max(analysis.slot, slot_of(record, cell));
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    for (std::size_t cell = 0; cell < record.cells(); ++cell) {
      std::vector<const ComparedRun*> runs;
      for (const ComparedRun& run : runs_of(record, s, cell)) {
        if (!run.staleness.copies_ns.empty()) runs.push_back(&run);
      }
      Outcome& outcome = analysis.strategies[s].in(cell);
      outcome.curve = median_curve(runs, analysis.slot);
      outcome.fine_slot = slot_of(record, cell);
      outcome.fine_curve = median_curve(runs, outcome.fine_slot);
    }
  }
}

}  // namespace rejoin::reports
