#include "sim/history/transactions/accesses.hpp"

#include <algorithm>
#include <numeric>
#include <string_view>

#include "model/flat_map.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::history::transactions {

Accesses::Accesses(const History& history) {
  FlatMap<std::uint32_t> integer_keys;  // these hold the number of a key plus 1
  TreeMap<Datum, std::uint32_t> other_keys;
  std::vector<Access> found;
  std::vector<std::uint32_t> keys;
  std::size_t micro_ops = 0;
  for (const Op& op : history.operations) micro_ops += op.micro_ops.size();
  found.reserve(micro_ops);
  keys.reserve(micro_ops);
  for (std::uint32_t op = 0; op < history.operations.size(); ++op) {
    const Outcome outcome = history.operations[op].outcome;
    for (const MicroOp& micro_op : history.operations[op].micro_ops) {
      const bool is_write = micro_op.function != std::string_view("read");
      if (!is_write && outcome != Outcome::ok) continue;
      const Datum& key = micro_op.key;
      std::uint32_t& number = key.is_integer()
                                  ? integer_keys[static_cast<std::uint64_t>(key.as_integer())]
                                  : other_keys[key];
      if (number == 0) {
        first_.push_back(0);
        number = size_of(first_);
      }
      ++first_[number - 1];
      keys.push_back(number - 1);
      found.push_back({.micro_op = &micro_op, .op = op, .outcome = outcome, .is_write = is_write});
    }
  }
  first_.push_back(0);
  std::partial_sum(first_.begin(), first_.end(), first_.begin());
  all_.resize(found.size());
  for (std::size_t i = found.size(); i-- > 0;) all_[--first_[keys[i]]] = found[i];
}

void KeyView::load(std::uint32_t key) {
  writes.clear();
  visits.clear();
  by_value_.clear();
  for (std::uint32_t i = accesses_.first_of(key); i < accesses_.first_of(key + 1); ++i) {
    const Access& access = accesses_[i];
    if (visits.empty() || visits.back().op != access.op) {
      visits.push_back({.op = access.op, .begin = i});
    }
    Visit& visit = visits.back();
    visit.end = i + 1;
    if (!access.is_write) continue;
    const bool is_first = visit.last_write == kNone;
    if (!is_first) writes.back().is_last = false;
    visit.last_write = size_of(writes);
    by_value_.push_back(visit.last_write);
    writes.push_back(
        {.access = i, .op = access.op, .outcome = access.outcome, .is_first = is_first});
  }
  // no ties: the index decides
  std::sort(by_value_.begin(), by_value_.end(), [this](std::uint32_t a, std::uint32_t b) {
    const auto order = value_of(a) <=> value_of(b);
    return std::is_eq(order) ? a < b : std::is_lt(order);
  });
}

std::uint32_t KeyView::find(const Datum& value) const {
  const auto at = std::partition_point(by_value_.begin(), by_value_.end(),
                                       [&](std::uint32_t each) { return value_of(each) < value; });
  return at != by_value_.end() && value_of(*at) == value ? *at : kNone;
}

std::uint32_t KeyView::first_repeated() const {
  std::uint32_t out = kNone;
  for (std::size_t i = 1; i < by_value_.size(); ++i) {
    if (value_of(by_value_[i - 1]) == value_of(by_value_[i])) out = std::min(out, by_value_[i]);
  }
  return out;
}

std::string key_text(const Access& access) {
  const Datum& key = access.micro_op->key;
  return key.is_nil() ? "the key" : "key " + to_brief(key);
}

std::optional<Misfit> repeated_write(const History& history) {
  const Accesses accesses(history);
  KeyView view(accesses);
  std::optional<Misfit> out;
  for (std::uint32_t key = 0; key < accesses.keys(); ++key) {
    view.load(key);
    const std::uint32_t repeated = view.first_repeated();
    if (repeated == kNone) continue;
    const Access& again = accesses[view.writes[repeated].access];
    if (out && out->operation <= again.op) continue;
    const Op& first = history.operations[view.writes[view.find(again.value())].op];
    out = Misfit{.operation = again.op,
                 .what = to_brief(again.value()) + " is written to " + key_text(again) +
                         " twice, first " + history.call_text(first),
                 .hint =
                     "dependencies are inferred from values, so each write to a key needs a "
                     "value of its own, even if it fails"};
  }
  return out;
}

}  // namespace rejoin::sim::history::transactions
