// Reduces a history that has no valid order to a few transactions that have none either.
#include <algorithm>
#include <numeric>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/transactions/analysis.hpp"
#include "sim/history/transactions/likely_cycle.hpp"

namespace rejoin::sim::history::transactions {
namespace order_witness {
namespace {

using Ids = std::vector<std::uint32_t>;

// Some of the transactions, without their reads from the others. If a history has a valid order,
// so has every such part.
struct Part {
  Ids originals;  // by transaction: its number in the whole history
  History history{};
  Observations observations{};

  // `kept` is in ascending order.
  [[nodiscard]] Part only(const Ids& kept) const {
    Part out{.originals = {}};
    Ids numbers(originals.size(), kNone);
    for (const std::uint32_t op : kept) {
      numbers[op] = size_of(out.originals);
      out.originals.push_back(originals[op]);
      out.history.operations.push_back(history.operations[op]);
    }
    for (Observations::Read read : observations.reads) {
      if (numbers[read.op] == kNone) continue;
      if (read.writer != kNone && numbers[read.writer] == kNone) continue;
      read.op = numbers[read.op];
      if (read.writer != kNone) read.writer = numbers[read.writer];
      out.observations.reads.push_back(read);
    }
    for (Observations::Version version : observations.versions) {
      version.op = numbers[version.op];
      if (version.op != kNone) out.observations.versions.push_back(version);
    }
    return out;
  }
};

Part whole_history(const Analysis& analysis) {
  Part out{.originals = {}, .observations = analysis.observations};
  for (const Op& op : analysis.history.operations) {
    out.originals.push_back(size_of(out.originals));
    out.history.operations.push_back({.outcome = op.outcome,
                                      .process = op.process,
                                      .session = op.session,
                                      .call = op.call,
                                      .end = op.end});
  }
  return out;
}

// Returns the groups of transactions that share no key with other groups, the smallest first. Each
// is in ascending order.
std::vector<Ids> components_of(const Part& part) {
  Ids parents(part.originals.size());
  std::iota(parents.begin(), parents.end(), 0U);
  const auto root_of = [&parents](std::uint32_t op) {
    while (parents[op] != op) op = parents[op] = parents[parents[op]];
    return op;
  };
  Ids first_users;  // by key
  const auto connect = [&](std::uint32_t key, std::uint32_t op) {
    if (key >= first_users.size()) first_users.resize(key + 1, kNone);
    if (first_users[key] == kNone) first_users[key] = op;
    const std::uint32_t root = root_of(first_users[key]);
    parents[root_of(op)] = root;
  };
  for (const auto& read : part.observations.reads) {
    connect(read.key, read.op);
    if (read.writer != kNone) connect(read.key, read.writer);
  }
  for (const auto& version : part.observations.versions) connect(version.key, version.op);
  std::vector<Ids> out(parents.size());
  for (std::uint32_t op = 0; op < parents.size(); ++op) out[root_of(op)].push_back(op);
  algo::erase_if(out, [](const Ids& each) { return each.empty(); });
  algo::stable_sort(out, {}, [](const Ids& each) { return each.size(); });
  return out;
}

// Searches the components separately, so that a hard one cannot hide an anomaly in another.
OrderResult search_components(const Analysis& analysis, OrderQuery query) {
  using Answer = OrderResult::Answer;
  constexpr std::size_t kSearchesMax = 64;  // Small components share one.
  const Part whole = whole_history(analysis);
  const std::vector<Ids> components = components_of(whole);
  if (components.size() < 2) return {};
  const std::size_t batch_size = whole.originals.size() / kSearchesMax;
  std::vector<Ids> batches(1);
  for (const Ids& each : components) {
    if (!batches.back().empty() && batches.back().size() + each.size() > batch_size)
      batches.emplace_back();
    batches.back().insert(batches.back().end(), each.begin(), each.end());
  }
  // Sessions and real time connect the components, so their orders may not fit together.
  OrderResult out{.answer = query.order == Order::data ? Answer::exists : Answer::undecided};
  std::uint64_t steps_left = query.steps_max;
  for (std::size_t i = 0; i < batches.size(); ++i) {
    algo::stable_sort(batches[i]);
    const Part part = whole.only(batches[i]);
    query.steps_max = steps_left / (batches.size() - i);
    const OrderResult result = search_order(part.history, part.observations, query);
    if (result.answer == Answer::impossible)
      return {.answer = result.answer, .suspect = part.originals[result.suspect]};
    if (result.answer == Answer::undecided) out.answer = result.answer;
    steps_left -= std::min(steps_left, result.steps);
  }
  return out;
}

class Reducer {
 public:
  Reducer(const Analysis& analysis, const OrderQuery& query)
      : part(whole_history(analysis)), query_(query) {}

  // Tries growing windows around the suspect.
  bool keep_window(std::uint32_t suspect, std::uint32_t reach_max) {
    for (std::uint32_t reach = 32; reach < reach_max; reach *= 4) {
      const std::uint32_t first = suspect - std::min(suspect, reach);
      Ids window(std::min(suspect + reach, size()) - first);
      std::iota(window.begin(), window.end(), first);
      if (keep_only(window)) return true;
    }
    return false;
  }

  // After the suspect's component and a window, it removes halves, quarters and so on.
  void reduce(std::uint32_t suspect) {
    for (const Ids& each : components_of(part)) {
      const auto place = algo::find(each, suspect);
      if (place == each.end()) continue;
      if (each.size() < size() && keep_only(each))
        suspect = static_cast<std::uint32_t>(place - each.begin());
      break;
    }
    (void)keep_window(suspect, size());
    for (std::uint32_t width = size(); width > 1;) {
      width = (std::min(width, size()) + 1) / 2;
      for (std::uint32_t first = 0; first < size() && steps_ < kStepsMax;) {
        Ids rest;
        for (std::uint32_t op = 0; op < size(); ++op) {
          if (op < first || op >= first + width) rest.push_back(op);
        }
        if (!keep_only(rest)) first += width;
      }
    }
  }

  Part part;

 private:
  static constexpr std::uint64_t kStepsMax = 100'000'000;
  static constexpr std::uint64_t kStepsToCopy = 20;  // one transaction

  [[nodiscard]] std::uint32_t size() const { return size_of(part.originals); }

  bool keep_only(const Ids& kept) {
    Part smaller = part.only(kept);
    const OrderResult result = search_order(smaller.history, smaller.observations, query_);
    steps_ += result.steps + kStepsToCopy * size();
    if (result.answer != OrderResult::Answer::impossible) return false;
    part = std::move(smaller);
    return true;
  }

  OrderQuery query_;
  std::uint64_t steps_ = 0;
};

std::string refutation_text(const Analysis& analysis, const Part& part, const Refutation& each) {
  std::vector<std::string> choices;
  for (const auto& [earlier, later] : each.choices) {
    choices.push_back(to_brief(analysis.accesses[earlier].value()) + " precedes " +
                      to_brief(analysis.accesses[later].value()) + " in " +
                      key_text(analysis.accesses[later]));
  }
  std::vector<std::string> names;
  for (const std::uint32_t op : each.cycle) {
    names.push_back(analysis.history.name_of(analysis.history.operations[part.originals[op]]));
  }
  return "if " + join_words(choices) + ", then " + join_words(names) + " form a cycle";
}

// Most systems keep more order than a model requires, and more order leaves far fewer choices. If
// the stronger model does not hold, the place where it breaks is the likeliest for an anomaly.
OrderResult search_whole(const Analysis& analysis, OrderQuery query) {
  using Answer = OrderResult::Answer;
  constexpr std::uint64_t kBriefSteps = 200'000;
  constexpr std::uint64_t kStepsPerAccess = 5;
  constexpr std::uint32_t kReachMax = 200;
  const Observations& observed = analysis.observations;
  const auto attempt = [&](Order order, std::uint64_t steps) {
    OrderResult out = search_order(analysis.history, observed, {query.has_snapshots, order, steps});
    query.steps_max -= std::min(query.steps_max, out.steps);
    return out;
  };
  const std::uint64_t brief =
      kBriefSteps + kStepsPerAccess * (observed.reads.size() + observed.versions.size());
  if (query.order == Order::realtime || query.steps_max <= brief)
    return attempt(query.order, query.steps_max);
  OrderResult out = attempt(query.order, brief);
  if (out.answer != Answer::undecided) return out;
  out = attempt(Order::realtime, query.steps_max / 2);
  if (out.answer == Answer::exists) return out;
  if (out.answer == Answer::impossible) {
    Reducer reducer(analysis, {query.has_snapshots, query.order, kBriefSteps});
    if (reducer.keep_window(out.suspect, kReachMax)) return out;
  }
  return attempt(query.order, query.steps_max);
}

}  // namespace
}  // namespace order_witness

OrderResult find_order(const Analysis& analysis, OrderQuery query) {
  OrderResult out = order_witness::search_whole(analysis, query);
  if (out.answer != OrderResult::Answer::undecided) return out;
  return order_witness::search_components(analysis, query);
}

Violation order_violation(const Analysis& analysis, OrderQuery query, std::uint32_t suspect) {
  constexpr std::size_t kShownMax = 30;
  order_witness::Reducer reducer(analysis, query);
  reducer.reduce(suspect);
  const order_witness::Part& part = reducer.part;
  TreeSet<std::uint32_t> ops(part.originals.begin(), part.originals.end());
  for (const auto& read : part.observations.reads) ops.insert(analysis.accesses[read.access].op);
  Violation out = violation_among(
      analysis.history, ops, "no-valid-order",
      "no order of the writes explains the reads of " + count_text(ops.size(), "transaction"));
  if (ops.size() > kShownMax) return out;
  query.explains = true;
  TreeSet<std::string> cases;
  const std::vector<Refutation> refutations =
      search_order(part.history, part.observations, query).refutations;
  add_likely_cycle(out, analysis, part.originals, refutations, query.order);
  for (const Refutation& each : refutations) {
    if (cases.size() == kShownMax) {
      add_note(out, "every other order has a cycle too");
      break;
    }
    std::string text = order_witness::refutation_text(analysis, part, each);
    if (cases.insert(text).second) add_note(out, std::move(text));
  }
  return out;
}

}  // namespace rejoin::sim::history::transactions
