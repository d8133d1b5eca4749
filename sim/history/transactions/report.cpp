// Turns anomalies and cycles into violations, with one sentence for each dependency.
#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/transactions/analysis.hpp"
#include "sim/history/transactions/cycles.hpp"

namespace rejoin::sim::history::transactions {
namespace wording {
namespace {

// `1 precedes 2, because ...`.
std::string inference_text(const Analysis& analysis, const Inference& inference) {
  const auto value = [&](std::uint32_t access) {
    return to_brief(analysis.accesses[access].value());
  };
  const auto deed = [&](std::uint32_t access) {
    return (analysis.accesses[access].is_write ? " wrote " : " read ") + value(access);
  };
  const std::string start = value(inference.earlier) + " precedes " + value(inference.later) +
                            ", because " + analysis.name_of(inference.earlier) +
                            deed(inference.earlier);
  if (inference.basis == Inference::Basis::writes_follow_reads) {
    return start + " and then" + deed(inference.later);
  }
  const bool is_process = inference.basis == Inference::Basis::sequential;
  return start + " and completed before " + analysis.name_of(inference.later) +
         (is_process ? ", of the same process," : "") + deed(inference.later);
}

void cite_inference(Violation& out, const Analysis& analysis, std::uint32_t inference) {
  if (inference == kNone) return;
  analysis.history.cite(out, analysis.op_of(analysis.inferences[inference].earlier));
  analysis.history.cite(out, analysis.op_of(analysis.inferences[inference].later));
}

std::string edge_text(const Analysis& analysis, const Edge& edge) {
  const History& history = analysis.history;
  const Op& from = history.operations[edge.from.vertex];
  const Op& to = history.operations[edge.to.vertex];
  const std::string reason =
      edge.inference == kNone
          ? ""
          : " (" + inference_text(analysis, analysis.inferences[edge.inference]) + ")";
  switch (edge.kind) {
    case Dependency::ww:
      return analysis.write_text(edge.from.access) + " to " +
             key_text(analysis.accesses[edge.from.access]) + " comes before " +
             analysis.write_text(edge.to.access) + reason;
    case Dependency::wr:
      return analysis.read_text(edge.to.access) + ", and so saw " +
             analysis.write_text(edge.from.access);
    case Dependency::rw:
      return analysis.read_text(edge.from.access) + ", and so missed " +
             analysis.write_text(edge.to.access) + reason;
    case Dependency::process:
      return history.process_text(from) + " ran " + history.name_of(from) + " before " +
             history.name_of(to);
    case Dependency::realtime:
      break;
  }
  return history.name_of(from) + " completed before " + history.name_of(to) + " began";
}

// Ends the sentence with the models that the user asked for, and lists the weakest as evidence.
void add_models(Violation& violation, const Models& wanted, const Strength& ruled_out) {
  std::vector<std::string> asked;
  std::vector<std::string> weakest;
  std::string all;
  Models minimal;
  for (const Model& model : all_models()) {
    if (!model.strength.includes(ruled_out)) continue;
    append_item(all, model.name, ",");
    if (algo::find(wanted, &model) != wanted.end()) {
      asked.emplace_back(model.name);
    }
    const auto is_weaker = [&](const Model* other) {
      return model.strength.includes(other->strength);
    };
    if (algo::any_of(minimal, is_weaker)) continue;
    minimal.push_back(&model);
    weakest.emplace_back(model.name);
  }
  violation.says += "; this rules out " + join_words(asked.empty() ? weakest : asked);
  violation.fields["rules_out"] = std::move(all);
  if (weakest == asked || asked.empty()) return;
  add_note(violation, "it rules out " + join_words(weakest) + ", and all stronger models");
}

Strength premise_of(const Analysis& analysis, const Finding& finding) {
  Strength out;
  for (const std::uint32_t i : finding.inferences) out = out.with(analysis.inferences[i].premise);
  return out;
}

Violation violation_of(const Analysis& analysis, Anomaly anomaly, const Finding& finding,
                       std::uint64_t cases) {
  const std::string code(code_of(anomaly));
  Violation out = violation_at(analysis.op_of(finding.access), code, code + ": " + finding.says);
  const Datum& key = analysis.accesses[finding.access].micro_op->key;
  if (!key.is_nil()) out.key = to_plain(key);

  std::vector<std::uint32_t> shown{finding.access, finding.other};
  for (const std::uint32_t i : finding.inferences) {
    shown.push_back(analysis.inferences[i].earlier);
    shown.push_back(analysis.inferences[i].later);
  }
  std::vector<Ranked> ops;
  for (const std::uint32_t access : shown) {
    if (access != kNone) ops.emplace_back(analysis.accesses[access].op, 0);
  }
  // no ties that differ: equal elements are identical
  std::sort(ops.begin(), ops.end());
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (i > 0 && ops[i] == ops[i - 1]) continue;
    const Op& op = analysis.history.operations[static_cast<std::size_t>(ops[i].first)];
    analysis.history.add_evidence(out, op);
  }
  for (const std::uint32_t i : finding.inferences) {
    add_note(out, inference_text(analysis, analysis.inferences[i]));
    cite_inference(out, analysis, i);
  }
  if (finding.mentioned != kNone) analysis.history.cite(out, analysis.op_of(finding.mentioned));
  if (cases > 1) add_note(out, "this is the first of " + count_text(cases, "case"));
  add_models(out, analysis.models, forbidden_by(anomaly).with(premise_of(analysis, finding)));
  return out;
}

Diagram diagram_of(const Analysis& analysis, const Cycle& cycle) {
  Diagram out{.kind = Diagram::Kind::cycle};
  for (std::size_t i = 0; i < cycle.edges.size(); ++i) {
    const Edge& edge = cycle.edges[i];
    out.items.push_back(
        diagram_item(analysis.history, analysis.history.operations[edge.from.vertex]));
    out.edges.push_back({.from = i,
                         .to = (i + 1) % cycle.edges.size(),
                         .kind = std::string(to_name(edge.kind)),
                         .says = edge_text(analysis, edge)});
  }
  return out;
}

// `line 1 and line 3 each have to come before the other`.
std::string cycle_text(const Diagram& diagram) {
  constexpr std::size_t kNamedMax = 4;
  std::vector<std::string> names;
  for (const Diagram::Item& item : diagram.items) {
    if (names.size() < kNamedMax) names.push_back(item.name);
  }
  if (diagram.items.size() > kNamedMax) {
    names.back() = grouped(std::uint64_t{diagram.items.size() - kNamedMax + 1}) + " others";
  }
  return "the transactions " + join_words(names) +
         (names.size() == 2 ? " must each come before the other"
                            : " must each come before the next, in a cycle");
}

// A transaction that both saw and missed another one has a fractured read.
Strength weakest_against(const Analysis& analysis, const Cycle& cycle, Strength otherwise) {
  if (cycle.edges.size() != 2 || cycle.order != Order::data) return otherwise;
  const auto saw = algo::find(cycle.edges, Dependency::wr, &Edge::kind);
  const auto missed = algo::find(cycle.edges, Dependency::rw, &Edge::kind);
  if (saw == cycle.edges.end() || missed == cycle.edges.end()) return otherwise;
  if (missed->inference != kNone &&
      analysis.inferences[missed->inference].basis != Inference::Basis::writes_follow_reads)
    return otherwise;
  const bool saw_first =
      analysis.accesses[saw->to.access].micro_op <= analysis.accesses[missed->from.access].micro_op;
  return {.shape = Shape::g1c,
          .visibility = saw_first ? Visibility::monotonic : Visibility::atomic};
}

Violation violation_of(const Analysis& analysis, const Cycle& cycle) {
  const std::vector<Op>& operations = analysis.history.operations;
  const auto moment_of = [](const Op& op) { return op.outcome == Outcome::ok ? op.end : op.call; };
  const Op* last = &operations[cycle.edges.front().from.vertex];
  Strength ruled_out{.shape = cycle.shape, .order = cycle.order};
  ruled_out = weakest_against(analysis, cycle, ruled_out);
  const Datum* key = nullptr;
  bool has_one_key = true;
  for (const Edge& edge : cycle.edges) {
    const Op& op = operations[edge.from.vertex];
    if (moment_of(op) > moment_of(*last)) last = &op;
    // If it aborted, the history has an aborted read in place of this cycle.
    if (op.outcome == Outcome::unknown) ruled_out = ruled_out.with(forbidden_by(Anomaly::g1a));
    if (edge.inference != kNone) {
      ruled_out = ruled_out.with(analysis.inferences[edge.inference].premise);
    }
    if (edge.from.access == kNone) continue;
    const Datum& own = analysis.accesses[edge.from.access].micro_op->key;
    has_one_key = has_one_key && (key == nullptr || *key == own);
    key = &own;
  }

  Diagram diagram = diagram_of(analysis, cycle);
  const std::string code = code_of(cycle.shape, cycle.order);
  const std::string name = anomaly_name(cycle.shape, cycle.order);
  Violation out = violation_at(*last, code, name + ": " + cycle_text(diagram));
  out.fields["anomaly"] = name;
  if (has_one_key && key != nullptr && !key->is_nil()) out.key = to_plain(*key);
  for (const Edge& edge : cycle.edges)
    analysis.history.add_evidence(out, operations[edge.from.vertex]);
  for (std::size_t i = 0; i < diagram.edges.size(); ++i) {
    const Diagram::Edge& edge = diagram.edges[i];
    add_note(out, diagram.items[edge.from].name + " before " + diagram.items[edge.to].name + " (" +
                      edge.kind + "): " + edge.says);
    cite_inference(out, analysis, cycle.edges[i].inference);
  }
  if (!cycle.is_shortest) {
    add_note(out, "the search ran out of its budget, so a shorter cycle may exist");
  }
  out.diagram = std::move(diagram);
  add_models(out, analysis.models, ruled_out);
  return out;
}

}  // namespace
}  // namespace wording

std::string anomaly_name(Shape shape, Order order) {
  constexpr std::array kMeanings{"write cycle", "circular information flow", "one missed write",
                                 "several missed writes", "write skew"};
  return code_of(shape, order) + " (" + kMeanings[static_cast<std::size_t>(shape)] + ")";
}

Diagram::Item diagram_item(const History& history, const Op& op) {
  Diagram::Item item{
      .name = history.name_of(op), .process = history.process_text(op), .call = op.call};
  for (const MicroOp& each : op.micro_ops) item.lines.push_back(to_text(each, op.outcome));
  if (op.outcome == Outcome::ok) item.end = op.end;
  return item;
}

Violation violation_among(const History& history, const TreeSet<std::uint32_t>& ops,
                          const std::string& code, const std::string& says) {
  const Op* last = &history.operations[*ops.begin()];
  for (const std::uint32_t index : ops) {
    const Op& op = history.operations[index];
    if (last->outcome != Outcome::ok || (op.outcome == Outcome::ok && op.end > last->end))
      last = &op;
  }
  Violation out = violation_at(*last, code, code + ": " + says);
  for (const std::uint32_t index : ops) {
    if (out.evidence.size() < kReportedMax) history.add_evidence(out, history.operations[index]);
  }
  if (ops.size() > kReportedMax)
    add_note(out, "and " + count_text(ops.size() - kReportedMax, "more transaction"));
  return out;
}

Report Analysis::finish(const Orders& orders) {
  Report out{.why_unchecked = "no transaction with a read succeeded", .undecided = undecided};
  for (const Op& op : history.operations) {
    const auto is_read = [](const MicroOp& each) { return each.function == "read"; };
    if (op.outcome != Outcome::ok) continue;
    if (algo::any_of(op.micro_ops, is_read)) ++out.checked;
  }

  // A valid order makes the search for cycles unnecessary. Without one, a cycle explains more.
  if (orders.prove_all) return out;
  report_cycles(out);
  if (out.violations.empty()) report_fractures(out);
  if (out.violations.empty() && orders.refuted != nullptr) {
    const Strength& strength = orders.refuted->strength;
    out.violations.push_back(order_violation(*this, orders.query, orders.suspect));
    wording::add_models(out.violations.back(), models, {strength.shape, strength.order});
  }
  if (out.violations.empty()) out.partial = orders.partial;
  return out;
}

Analysis::Orders Analysis::search_orders(std::uint64_t search_steps) const {
  Orders out;
  if (algo::any_of(cases_, [](const Cases& each) { return each.count != 0; })) return out;
  const std::uint64_t scale = std::max<std::uint64_t>(history.operations.size() / 100'000, 1);
  search_steps = std::min(search_steps, UINT64_MAX / scale) * scale;
  Models proven;
  // The strongest first, because its order is valid for the others too.
  for (auto model = all_models().rbegin(); model != all_models().rend(); ++model) {
    const Strength& strength = model->strength;
    if (algo::count(models, &*model) == 0 || strength.shape < Shape::single) continue;
    // In lists, only the order of unread appends is open, and it matters only with snapshots.
    if (any_includes(proven, strength) || (has_lists && strength.shape != Shape::nonadjacent))
      continue;
    if (assumes_less) {
      return {.partial = "an assumption that " + std::string(model->name) +
                         " implies is turned off, so the order of versions was not searched"};
    }
    const OrderQuery query{.has_snapshots = strength.shape != Shape::g2,
                           .order = strength.order,
                           .steps_max = search_steps};
    const OrderResult result = find_order(*this, query);
    if (result.answer == OrderResult::Answer::exists) {
      proven.push_back(&*model);
    } else if (result.answer == OrderResult::Answer::undecided) {
      out.partial = "the search for an order of versions stopped after " +
                    count_text(search_steps, "step") + "; raise the parameter `search-steps`";
    } else if (strength.shape == Shape::single) {
      out.partial =
          "snapshot isolation does not hold, and for consistent-view only the inferred "
          "order of versions is checked";
    } else {
      out = {.refuted = &*model, .query = query, .suspect = result.suspect};
    }
  }
  // The search leaves reads of a transaction's own writes to the anomaly `internal`.
  out.prove_all =
      !assumes_more && any_includes(proven, forbidden_by(Anomaly::internal)) &&
      algo::all_of(models, [&](const Model* each) { return any_includes(proven, each->strength); });
  return out;
}

void Analysis::report_fractures(Report& out) {
  Visibility needed = Visibility::none;
  for (const Model* const model : models) needed = std::max(needed, model->strength.visibility);
  // In lists, a fractured read is also a G-single.
  if (any_includes(models, {Shape::single}) && !has_lists && !assumes_less)
    needed = Visibility::atomic;
  if (needed == Visibility::none) return;
  std::optional<Violation> found = find_fractured_read(*this, needed);
  if (!found) return;
  if (needed == Visibility::atomic) {
    if (auto worse = find_fractured_read(*this, Visibility::monotonic)) {
      found = std::move(worse);
      needed = Visibility::monotonic;
    }
  }
  wording::add_models(*found, models, {.shape = Shape::g1c, .visibility = needed});
  out.violations.push_back(*std::move(found));
}

void Analysis::report_cycles(Report& out) {
  graph.add_orders(history, order_);
  const Cycles cycles = find_cycles(graph, models);
  if (!cycles.is_complete) out.undecided = "the search for a G-single cycle ran out of its budget";

  for (std::size_t i = 0; i < kAnomalies; ++i) {
    const Cases& cases = cases_[i];
    if (cases.count == 0) continue;
    // Cyclic versions that only a model's own implications produce are a symptom. A cycle of
    // transactions, if there is one, is the better explanation.
    const bool is_symptom = wording::premise_of(*this, cases.first).shape != Shape::g0;
    if (is_symptom && !cycles.found.empty()) continue;
    out.violations.push_back(
        wording::violation_of(*this, static_cast<Anomaly>(i), cases.first, cases.count));
  }
  for (const Cycle& cycle : cycles.found) {
    out.violations.push_back(wording::violation_of(*this, cycle));
  }
}

}  // namespace rejoin::sim::history::transactions
