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

// Weak isolation lets a transaction see a change that began after it had ended.
bool shows(const Datum& output, const Datum& written) {
  return !output.is_nil() && (output == written || algo::count(output.items(), written) != 0);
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

Report vacuous_if_unread(const History& history, Report report) {
  struct Uses {
    bool is_changed = false;
    const Op* last_reader = nullptr;  // by completion
    Datum output{};
  };
  TreeMap<std::string, Uses> keys;
  bool has_acknowledged = false;
  for (const Op& op : history.operations) {
    if (op.outcome == Outcome::failed || op.direct) continue;
    for (const MicroOp& each : op.micro_ops) {
      auto& [is_changed, reader, output] = keys[key_text(each.key)];
      const bool is_ok = op.outcome == Outcome::ok;
      const bool reads = is_ok && (each.function == "read" || each.function == "cas");
      if (reads && is_changed) return report;
      if (each.function != "read" && each.output != Datum::boolean(false)) {
        if (reader != nullptr && (!completes_before(*reader, op) || shows(output, each.input)))
          return report;
        is_changed = true;
        has_acknowledged = has_acknowledged || is_ok;
      }
      if (!reads || (reader != nullptr && reader->end >= op.end)) continue;
      reader = &op;
      output = each.output;
    }
  }
  if (has_acknowledged && report.checked != 0 && report.violations.empty()) {
    report.checked = 0;
    report.why_unchecked = "no key was read after a change";
  }
  return report;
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
