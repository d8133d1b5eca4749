#include "sim/rerun/searches.hpp"

#include <algorithm>
#include <iterator>

#include "model/algo.hpp"

namespace rejoin::sim::explaining {
namespace {

// Late faults go first, so that of two causes the one that struck first is found first.
Labels minimal(Labels kept, const std::function<bool(const Labels&)>& fails) {
  for (auto chunk = std::ssize(kept); chunk > 0;) {
    const std::size_t before = kept.size();
    for (auto end = std::ssize(kept); end > 0; end -= chunk) {
      Labels fewer = kept;
      fewer.erase(fewer.begin() + (end - std::min(end, chunk)), fewer.begin() + end);
      if (fails(fewer)) kept = std::move(fewer);
    }
    // Removing one fault can make another one dispensable that was needed before.
    if (chunk > 1 || kept.size() == before) chunk /= 2;
  }
  return kept;
}

}  // namespace

Labels except(Labels all, const Labels& some) {
  algo::erase_if(all, [&some](const std::string& label) { return has(some, label); });
  return all;
}

// Reiter's hitting-set tree (1987): a further cause lacks one fault of each that is known.
std::vector<Labels> causes_among(const Labels& faults,
                                 const std::function<bool(const Labels&)>& fails,
                                 const std::function<bool()>& stops, const Labels& likely) {
  constexpr std::size_t kBranchesMax = 200;
  std::vector<Labels> causes;
  std::vector<Labels> branches{faults};
  for (std::size_t i = 0; i < std::min(branches.size(), kBranchesMax) && causes.size() < kCausesMax;
       ++i) {
    const Labels kept = branches[i];
    auto cause =
        algo::find_if(causes, [&kept](const Labels& each) { return except(each, kept).empty(); });
    if (cause == causes.end()) {
      if (i != 0 && !fails(kept)) continue;
      const bool is_guessed = i == 0 && !likely.empty() && likely != kept && fails(likely);
      Labels found = minimal(is_guessed ? likely : kept, fails);
      if (stops && stops()) break;
      cause = causes.insert(causes.end(), std::move(found));
    }
    for (const std::string& fault : *cause) branches.push_back(except(kept, {fault}));
  }
  return causes;
}

Labels named_in(const FailureCause& cause, Labels faults) {
  algo::erase_if(faults, [&cause](const std::string& step) {
    return algo::none_of(cause.links,
                         [&step](const CauseLink& link) { return has(link.steps, step); });
  });
  return faults;
}

std::vector<Labels> causes_behind(const FailureCause& observed, const Labels& faults,
                                  const std::function<bool(const Labels&)>& fails,
                                  const std::function<bool()>& stops, const Labels& likely) {
  Labels ranked = named_in(observed, faults);
  std::ranges::copy(except(faults, ranked), std::back_inserter(ranked));
  const auto in_order = [&faults](const Labels& some) {
    return except(faults, except(faults, some));
  };
  std::vector<Labels> out = causes_among(
      ranked, [&](const Labels& kept) { return fails(in_order(kept)); }, stops, likely);
  for (Labels& each : out) each = in_order(each);
  // The set that was complete first comes first.
  algo::stable_sort(out, {}, [&faults](const Labels& each) {
    return each.empty() ? faults.begin() : algo::find(faults, each.back());
  });
  return out;
}

std::optional<std::uint64_t> last_fall(Passes& passes, std::uint32_t level,
                                       const std::function<std::uint32_t(std::uint64_t)>& measure) {
  const auto last = std::find_if(passes.rbegin(), passes.rend(),
                                 [level](const auto& point) { return point.second > level; });
  if (last == passes.rend() || last == passes.rbegin()) return std::nullopt;
  std::uint64_t above = last->first;
  std::uint64_t fallen = last.base()->first;
  while (fallen - above > 1) {
    const std::uint64_t middle = above + (fallen - above) / 2;
    passes[middle] = measure(middle);
    (passes[middle] > level ? above : fallen) = middle;
  }
  return fallen;
}

}  // namespace rejoin::sim::explaining
