// The operations of a workload, drawn one by one.
#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/hash.hpp"
#include "model/math.hpp"
#include "model/params.hpp"
#include "model/random.hpp"
#include "sim/run/timeline/workload.hpp"
#include "sim/system/long_run.hpp"
#include "sim/system/running_system.hpp"

namespace rejoin::sim {

namespace {

// What a draw of an operation decides.
enum Draw : std::uint64_t { kBegins, kKind, kKey, kWithin, kSize, kElement };

constexpr std::int64_t kHour = 3'600'000'000'000;
constexpr std::uint64_t kPpm = 1'000'000;

// Of all clients together; exact sums need no better than a nanosecond.
Duration between(const action::Workload& workload) {
  return Duration(
      static_cast<std::int64_t>(static_cast<std::uint64_t>(kHour) / workload.rate_per_hour));
}

// Between two operations of one client: the hour is divided last, so that the mean is exact to the
// nanosecond.
Duration between_of_client(const action::Workload& workload) {
  using Wide = unsigned __int128;
  const Wide hour = static_cast<Wide>(kHour) * workload.clients;
  return Duration(static_cast<std::int64_t>(hour / workload.rate_per_hour));
}

std::size_t key_count(const action::Workload& workload) {
  return workload.keys.empty() ? static_cast<std::size_t>(std::max(workload.preloaded.count,
                                                                   workload.sampled_from.count))
                               : workload.keys.size();
}

// Of `keys` keys, at least one and at most all.
std::size_t hot_keys(std::size_t keys, Share of) {
  const std::uint64_t exact = (static_cast<std::uint64_t>(keys) * of.ppm + kPpm - 1) / kPpm;
  return std::clamp<std::size_t>(static_cast<std::size_t>(exact), 1, keys);
}

// How many of the step's operations are the client's: they take turns.
std::uint64_t turns_of(ClientId client, std::uint64_t operations, std::uint32_t clients) {
  const std::uint64_t before = client.value - 1;
  return operations > before ? (operations - before - 1) / clients + 1 : 0;
}

}  // namespace

Load::Load(std::uint64_t seed, const Step& step, const action::Workload& workload,
           MonotonicTime fired, const KeySample* sample)
    : seed_(seed),
      step_(step),
      workload_(workload),
      fired_(fired),
      label_(hash64(step.label)),
      sample_(sample) {
  if (workload.popularity.kind == action::Workload::Popularity::Kind::zipf) {
    zipf_.emplace(key_count(workload), workload.popularity.exponent_ppm);
  }
}

std::uint64_t Load::draw_of(ClientId client, std::uint64_t number, std::uint64_t what) const {
  return draw({.seed = seed_,
               .domain = Domain::workload,
               .who = mix(label_, client.value),
               .what = number,
               .attempt = what});
}

// ---- When ----------------------------------------------------------------------------------

std::optional<Load::Next> Load::next(ClientId client, MonotonicTime ended) {
  Progress& progress =
      clients_.try_emplace(client, Progress{.number = 0, .at = fired_}).first->second;
  const std::uint64_t number = progress.number + 1;
  if (workload_.operations && number > turns_of(client, *workload_.operations, workload_.clients)) {
    return std::nullopt;
  }
  const MonotonicTime at = begins(client, progress, ended);
  if (workload_.lasts && at - fired_ >= *workload_.lasts) return std::nullopt;
  progress = {.number = number, .at = at};
  return Next{.number = number, .at = at, .kept = keeps(client, number)};
}

MonotonicTime Load::begins(ClientId client, const Progress& before, MonotonicTime ended) const {
  const std::uint64_t number = before.number + 1;
  const std::uint64_t random = draw_of(client, number, kBegins);
  if (!is_open()) {
    // The first begins at once: there is nothing to think about yet.
    return number == 1 ? fired_ : ended + uniform(random, workload_.think);
  }
  const Duration mean = between_of_client(workload_);
  if (sample_ != nullptr) {
    // It stands for many arrivals, whose number varies little, so each has a slot of its own.
    const Duration slot = between(workload_);
    return fired_ + static_cast<std::int64_t>(number - 1) * mean + (client.value - 1) * slot +
           uniform(random, DurationRange{0ns, slot});
  }
  if (workload_.arrivals == action::Workload::Arrivals::poisson) {
    return before.at + exponential(random, mean);
  }
  return number == 1 ? fired_ + (client.value - 1) * between(workload_) : before.at + mean;
}

bool Load::keeps(ClientId client, std::uint64_t number) const {
  if (!workload_.keep) return true;
  const auto& keep = *workload_.keep;
  return algo::any_of(keep, [&](const action::Workload::Range& each) {
    return each.client == client && each.first <= number && number <= each.last;
  });
}

// ---- What ----------------------------------------------------------------------------------

history::Turn Load::turn(ClientId client, std::uint64_t number) const {
  return {client, workload_.clients, draw_of(client, number, kKind)};
}

OperationRequest Load::request(ClientId client, std::uint64_t number) const {
  OperationRequest out;
  const auto [kind, key] = choose(client, number);
  out.kind = kind;
  out.key = workload_.keys.empty() ? workload_.preloaded.at(key) : workload_.keys[key];
  switch (out.kind) {
    case OperationKind::increment:
      out.value = "1";
      break;
    case OperationKind::add:
    case OperationKind::discard: {
      const std::uint64_t element = below(draw_of(client, number, kElement), workload_.elements);
      out.value = "element-" + std::to_string(element + 1);
      break;
    }
    case OperationKind::write: {
      const auto& size = workload_.value_size;
      const std::uint64_t bytes =
          size.min + below(draw_of(client, number, kSize), size.max - size.min + 1);
      out.value = workload_.preloaded.count != 0 ? sized_value("", bytes)
                                                 : Value(static_cast<std::size_t>(bytes), '.');
      break;
    }
    case OperationKind::read:
    case OperationKind::remove:
    case OperationKind::configure:
    case OperationKind::transaction:
      break;
  }
  out.via = workload_.via;
  out.label = step_.label;
  return out;
}

std::pair<OperationKind, std::size_t> Load::choose(ClientId client, std::uint64_t number) const {
  const std::uint64_t within = draw_of(client, number, kWithin);
  if (sample_ == nullptr)
    return {kind_of(draw_of(client, number, kKind)).first,
            key_of(draw_of(client, number, kKey), within)};
  // Multiples of the golden ratio spread a few operations as evenly as chance spreads many.
  constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
  const std::uint64_t slot = number * workload_.clients + client.value;
  const auto [kind, position] = kind_of(draw_of(ClientId(), 0, kKind) + slot * kGoldenRatio);
  if (workload_.popularity.kind == action::Workload::Popularity::Kind::uniform)
    return {kind, sample_->uniform(position, within)};
  return {kind, sample_->standing_for(workload_.sampled_from, key_of(position, within))};
}

std::pair<OperationKind, std::uint64_t> Load::kind_of(std::uint64_t random) const {
  using Wide = unsigned __int128;
  Wide at = Wide{random} * kPpm;
  for (const auto& [kind, share] : workload_.mix) {
    const Wide width = Wide{share.ppm} << 64U;
    if (at < width) return {kind, static_cast<std::uint64_t>(at / share.ppm)};
    at -= width;
  }
  // The shares of a mix are all of it.
  const bool drawn = false;
  CHECK_THAT(drawn);
  return {};
}

std::size_t Load::key_of(std::uint64_t random, std::uint64_t within) const {
  using Kind = action::Workload::Popularity::Kind;
  const std::size_t keys = key_count(workload_);
  const auto among = [within](std::size_t bound) {
    return static_cast<std::size_t>(below(within, bound));
  };
  switch (workload_.popularity.kind) {
    case Kind::uniform:
      return among(keys);
    case Kind::hot: {
      const std::size_t hot = hot_keys(keys, workload_.popularity.of);
      const bool is_hot = hot == keys || chance(random, workload_.popularity.share);
      return is_hot ? among(hot) : hot + among(keys - hot);
    }
    case Kind::zipf:
      return zipf_ ? static_cast<std::size_t>(zipf_->rank(random, within)) : 0;
  }
  return 0;
}

// ---- How many ------------------------------------------------------------------------------

std::vector<action::Workload::Range> operations_of(std::uint64_t seed, const Step& step,
                                                   const action::Workload& workload) {
  if (workload.keep) return *workload.keep;
  if (workload.is_final) return {};
  std::vector<action::Workload::Range> out;
  Load load(seed, step, workload, {});
  for (std::uint32_t c = 1; c <= workload.clients; ++c) {
    const ClientId client(c);
    std::uint64_t count = 0;
    // Of a closed loop: as if each operation were over as it begins.
    for (auto next = load.next(client, {}); next; next = load.next(client, next->at)) ++count;
    if (count != 0) out.push_back({.client = client, .first = 1, .last = count});
  }
  return out;
}

namespace {

std::optional<std::string> problem_of_model(const action::Workload& workload) {
  if (workload.model.empty()) {
    if (workload.is_final) return "`final` needs a `model`";
    if (key_count(workload) == 0) return "a workload needs `keys` or a `model`";
    return std::nullopt;
  }
  const history::Workload* const model = history::Workloads::find(workload.model);
  if (model == nullptr) return "unknown model " + workload.model;
  if (workload.is_final && !model->has_final) {
    return "the model " + workload.model + " has no final operations";
  }
  if (model->params_problem == nullptr) return std::nullopt;
  std::string problem = model->params_problem(workload.model_params);
  return problem.empty() ? std::nullopt : std::optional(std::move(problem));
}

std::optional<std::string> problem_of_count(const action::Workload& workload) {
  if (workload.is_final) {
    if (!workload.operations && !workload.lasts && !workload.keep && workload.rate_per_hour == 0) {
      return std::nullopt;
    }
    return "a final workload has no `operations`, `for`, `rate` or `keep`: its model decides";
  }
  if (workload.operations.has_value() == workload.lasts.has_value()) {
    return "a workload needs either `operations` or `for`, but not both";
  }
  if (workload.operations && *workload.operations == 0) return "`operations` must be above zero";
  if (workload.lasts && *workload.lasts <= Duration{}) return "`for` must be above zero";
  if (workload.lasts && workload.rate_per_hour == 0 && workload.think.min <= Duration{}) {
    return "a closed loop with `for` needs `think` above zero, such as 1ms, or the number of "
           "operations has no limit";
  }
  // The checker of a model needs the whole history.
  const std::uint64_t most = workload.model.empty() ? kStreamedOperationsMax : kOperationsMax;
  if (expected_operations(workload) <= most) return std::nullopt;
  return "more than " + std::to_string(most) + " operations";
}

std::optional<std::string> problem_of_mix(const action::Workload& workload) {
  std::uint64_t sum = 0;
  for (const auto& [kind, share] : workload.mix) {
    if (kind == OperationKind::configure) return "a workload cannot contain `set` operations";
    sum += share.ppm;
  }
  if (sum != kPpm) {
    return "the shares of `mix` must add up to 100%, not " +
           to_text(ParamValue(Share{.ppm = static_cast<std::uint32_t>(std::min<std::uint64_t>(
                                        sum, std::numeric_limits<std::uint32_t>::max()))}));
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> problem_of(const action::Workload& workload) {
  if (auto problem = problem_of_model(workload)) return problem;
  if (workload.clients == 0) return "`clients` must be at least 1";
  if (auto problem = problem_of_count(workload)) return problem;
  if (auto problem = problem_of_mix(workload)) return problem;
  if (workload.value_size.min > workload.value_size.max) {
    return "`value-size` is reversed: write the smaller size first";
  }
  if (workload.value_size.max > kValueBytesMax) {
    return "`value-size` must be at most " + to_text(ParamValue(Size{kValueBytesMax}));
  }
  if (workload.think.min > workload.think.max)
    return "`think` is reversed: write the shorter time first";
  if (workload.rate_per_hour > kRatePerHourMax) return "`rate` must be at most 1000000/s";
  if (workload.rate_per_hour != 0 && workload.think != DurationRange{}) {
    return "use either `rate` (an open loop) or `think` (a closed loop), not both";
  }
  if (workload.elements == 0) return "`elements` must be at least 1";
  if (workload.popularity.exponent_ppm > kExponentMaxPpm) return "`zipf` must be at most 10";
  for (std::size_t i = 0; workload.keep && i < workload.keep->size(); ++i) {
    const auto& range = (*workload.keep)[i];
    const bool apart = i == 0 || (*workload.keep)[i - 1].client < range.client ||
                       ((*workload.keep)[i - 1].client == range.client &&
                        (*workload.keep)[i - 1].last < range.first);
    if (range.first == 0 || range.first > range.last || !apart) {
      return "`keep` must list ascending, disjoint ranges such as client-1/3..9";
    }
  }
  return std::nullopt;
}

}  // namespace rejoin::sim
