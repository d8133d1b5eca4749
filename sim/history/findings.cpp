#include "sim/history/findings.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim::history::checking {

namespace {

void sort_by(Ops& ops, std::uint64_t Op::*moment) {
  algo::stable_sort(ops, [moment](const Op* a, const Op* b) { return a->*moment < b->*moment; });
}

}  // namespace

void sort_by_completion(Ops& ops) {
  sort_by(ops, &Op::end);
}

TreeMap<Datum, Ops> ops_by_key(const History& history) {
  TreeMap<Datum, Ops> out;
  for (const Op& op : history.operations) out[op.micro_ops.front().key].push_back(&op);
  return out;
}

std::string key_text(const Datum& key) {
  return key.is_nil() ? "" : to_plain(key);
}

Violation* Findings::add(const Op& op, const std::string& code, std::string_view key,
                         std::string says, Ops others) {
  if (++counts_[code] > kPerCodeMax) return nullptr;
  Violation& out = report.violations.emplace_back(violation_at(op, code, std::move(says)));
  out.key = key;
  others.push_back(&op);
  std::erase(others, nullptr);
  sort_by(others, &Op::call);
  for (auto each = others.begin(); each != others.end(); ++each) {
    if (std::find(others.begin(), each, *each) != each) continue;
    history_.add_evidence(out, **each);
  }
  return &out;
}

void Findings::note(std::string text) {
  if (algo::find(report.notes, text) != report.notes.end()) return;
  report.notes.push_back(std::move(text));
}

Report Findings::finish() {
  for (const auto& [code, count] : counts_) {
    if (count <= kPerCodeMax) continue;
    note("only " + grouped(kPerCodeMax) + " of the " + grouped(count) +
         " violations with the code `" + code + "` are listed");
  }
  return std::move(report);
}

}  // namespace rejoin::sim::history::checking
