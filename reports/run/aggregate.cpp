#include "reports/run/aggregate.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/tree_map.hpp"
#include "reports/run/caveats.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace {

void put_big_endian(Bytes& out, std::uint64_t word) {
  for (int shift = 56; shift >= 0; shift -= 8) {
    out.push_back(static_cast<std::uint8_t>(word >> static_cast<unsigned>(shift)));
  }
}

}  // namespace

std::vector<const RunRecord*> in_seed_order(const std::vector<RunRecord>& trials) {
  std::vector<const RunRecord*> out;
  for (const RunRecord& trial : trials) out.push_back(&trial);
  algo::stable_sort(out, {}, &RunRecord::seed);
  return out;
}

const RunRecord& featured_trial(const std::vector<RunRecord>& trials) {
  const auto ordered = in_seed_order(trials);
  const auto failed = algo::find_if(
      ordered, [](const RunRecord* trial) { return trial->verdict != Verdict::pass; });
  return failed == ordered.end() ? *ordered.front() : **failed;
}

Verdict worst_verdict(const std::vector<RunRecord>& trials) {
  if (trials.size() > 1 && !measured_misses(trials).empty()) return Verdict::fail;
  for (const Verdict verdict :
       {Verdict::fail, Verdict::unbounded, Verdict::unknown, Verdict::vacuous}) {
    if (algo::count(trials, verdict, &RunRecord::verdict) != 0) return verdict;
  }
  return Verdict::pass;
}

Hash128 digest_of(const std::vector<RunRecord>& trials) {
  CHECK_THAT(!trials.empty());
  if (trials.size() == 1) return trials.front().digest;
  Bytes all;
  for (const RunRecord* trial : in_seed_order(trials)) {
    put_big_endian(all, trial->digest.high);
    put_big_endian(all, trial->digest.low);
  }
  return hash128(all);
}

TreeMap<std::string, Spread> spreads(const std::vector<RunRecord>& trials) {
  TreeMap<std::string, Spread> out;
  TreeMap<std::string, std::vector<std::int64_t>> present;
  for (const RunRecord* trial : in_seed_order(trials)) {
    for (const auto& [name, value] : trial->metrics) {
      ++(value ? out[name].count : out[name].absent);
      if (value) present[name].push_back(*value);
    }
  }
  for (auto& [name, values] : present) {
    Spread& spread = out[name];
    for (const std::int64_t value : values) spread.mean += static_cast<double>(value);
    spread.mean /= static_cast<double>(values.size());
    std::ranges::sort(values);
    spread.min = values.front();
    spread.p50 = nearest_rank(values, 50);
    spread.p90 = nearest_rank(values, 90);
    spread.p99 = nearest_rank(values, 99);
    spread.max = values.back();
  }
  return out;
}

TrialSums sums_of(const std::vector<RunRecord>& trials) {
  TrialSums sums;
  for (const RunRecord* trial : in_seed_order(trials)) {
    sums.virtual_ns += ns(trial->virtual_end);
    sums.wall_ns += trial->wall_ns;
    sums.events += trial->events;
    sums.messages += trial->messages;
    sums.bytes += trial->bytes;
    sums.scope.add(trial->scope);
    for (std::size_t p = 0; p < kPurposeCount; ++p) {
      sums.messages_by_purpose[p] += trial->messages_by_purpose[p];
      sums.bytes_by_purpose[p] += trial->bytes_by_purpose[p];
    }
    for (const auto& [name, count] : trial->judged) sums.judged[name] += count;
    for (const auto& [name, why] : trial->unjudged) sums.unjudged.try_emplace(name, why);
    for (const auto& [name, count] : trial->injected) sums.injected[name] += count;
  }
  algo::erase_if(sums.unjudged, [&](const auto& each) { return sums.judged[each.first] != 0; });
  return sums;
}

std::vector<FaultTotal> fault_totals(const RunRecord& record) {
  TreeMap<std::pair<std::string, std::string>, FaultTotal> totals;
  for (const FaultRecord& fault : record.faults) {
    FaultTotal& total = totals[{fault.fault, fault.of}];
    total.fault = fault.fault;
    total.unit = fault.unit;
    total.of = fault.of;
    ++total.steps;
    total.effective += had_effect(fault) ? 1U : 0U;
    total.touched += fault.touched;
    total.did += fault.did;
  }
  std::vector<FaultTotal> out;
  for (auto& [key, total] : totals) out.push_back(std::move(total));
  return out;
}

}  // namespace rejoin::reports
