// Dependencies between writes and reads of registers (Elle's rw_register.clj). A read shows only
// one version, so the order of versions is partial: nil comes first, and the rest is inferred from
// assumptions that the user makes or that a consistency model implies.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "sim/history/transactions/analysis.hpp"
#include "sim/history/transactions/checker.hpp"

namespace rejoin::sim::history::transactions {
namespace registers {
namespace {

using Basis = Inference::Basis;

// A key may have this many inferences, plus some for each transaction that uses it. Only thousands
// of concurrent writes of one key come near.
constexpr std::size_t kInferencesMax = 1'000'000;
constexpr std::size_t kInferencesPerVisit = 64;

struct Assumption {
  bool is_made = false;
  bool is_implied = false;
  Strength premise{};
  bool is_withheld = false;  // a model implies it, but the user turned it off
};

Assumption assumption_of(Assume assume, const Models& models, Strength premise) {
  if (assume == Assume::always) return {.is_made = true};
  if (assume == Assume::never) return {.is_withheld = any_includes(models, premise)};
  return {.is_made = any_includes(models, premise), .is_implied = true, .premise = premise};
}

// The version `from` precedes `to`. A version is an index into KeyView::writes, or the size of that
// for nil.
struct Precedence {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  std::uint32_t stage = 0;
  Inference inference{};
};

// How one transaction accesses the key. Each entry is an access and a version, or kNone.
struct Footprint {
  struct Sight {
    std::uint32_t access = kNone;
    std::uint32_t version = kNone;
  };
  std::uint32_t op = 0;
  Sight read{};  // before any write of its own
  Sight write{};

  [[nodiscard]] const Sight& last() const { return write.access == kNone ? read : write; }
};

class RegisterChecker {
 public:
  // To contradict writes-follow-reads takes a G1c cycle. To contradict the others takes at most a
  // G-single cycle with one process or real-time edge.
  RegisterChecker(Analysis& analysis, VersionOrder order)
      : analysis_(analysis),
        accesses_(analysis.accesses),
        view_(analysis.view),
        assumptions_{
            assumption_of(order.writes_follow_reads, analysis.models, {Shape::g1c}),
            assumption_of(order.sequential, analysis.models, {Shape::single, Order::process}),
            assumption_of(order.linearizable, analysis.models, {Shape::single, Order::realtime})} {
    for (const Assumption& each : assumptions_) {
      analysis.assumes_more = analysis.assumes_more || (each.is_made && !each.is_implied);
      analysis.assumes_less = analysis.assumes_less || each.is_withheld;
    }
  }

  void observe_key(std::uint32_t key) {
    analysis_.load(key);
    nil_ = size_of(view_.writes);
    readers_.clear();
    footprints_.clear();
    precedences_.clear();
    for (const Visit& visit : view_.visits) check_visit(key, visit);
  }

  void check_key(std::uint32_t key) {
    observe_key(key);
    if (assumption(Basis::sequential).is_made) infer_from_order(Basis::sequential);
    if (assumption(Basis::linearizable).is_made) infer_from_order(Basis::linearizable);
    remove_repeats();
    remove_contradictions();
    add_dependencies();
  }

 private:
  // Precedences join the version order in stages. Those into a write come before those into a read,
  // because a stale read is easier to understand as a cycle of transactions than of versions.
  static constexpr std::uint32_t kStages = 6;
  static std::uint32_t stage_of(Basis basis, bool into_write) {
    return 2 * static_cast<std::uint32_t>(basis) + (into_write ? 0 : 1);
  }

  [[nodiscard]] const Assumption& assumption(Basis basis) const {
    return assumptions_[static_cast<std::size_t>(basis)];
  }
  [[nodiscard]] bool is_version(std::uint32_t write) const {
    return write != kNone && view_.writes[write].is_last &&
           analysis_.may_commit(view_.writes[write]);
  }

  void infer(Basis basis, Footprint::Sight earlier, Footprint::Sight later) {
    if (later.access == kNone || earlier.version == later.version || earlier.version == nil_)
      return;
    precedences_.push_back(
        {.from = earlier.version,
         .to = later.version,
         .stage = stage_of(basis, accesses_[later.access].is_write),
         .inference = {basis, earlier.access, later.access, assumption(basis).premise}});
  }

  void check_visit(std::uint32_t key, const Visit& visit) {
    Footprint footprint{.op = visit.op};
    if (is_version(visit.last_write)) {
      footprint.write = {view_.writes[visit.last_write].access, visit.last_write};
      analysis_.observations.versions.push_back({key, visit.op, footprint.write.access});
    }
    bool has_written = false;
    for (std::uint32_t read = visit.begin; read < visit.end; ++read) {
      has_written = has_written || accesses_[read].is_write;
      if (accesses_[read].is_write) continue;
      const Datum& value = accesses_[read].value();
      if (read > visit.begin && value != accesses_[read - 1].value()) report_internal(read);
      const std::uint32_t write = value.is_nil() ? kNone : view_.find(value);
      if (!value.is_nil()) {
        analysis_.check_source(read, value, write);
        if (!analysis_.observe(read, write)) continue;
      }
      const Footprint::Sight sight{read, value.is_nil() ? nil_ : write};
      readers_.emplace_back(sight.version, read);
      if (!has_written) {
        analysis_.observations.reads.push_back(
            {key, visit.op, value.is_nil() ? kNone : view_.writes[write].op, read});
      }
      if (read == visit.begin) footprint.read = sight;
      if (footprint.write.access == kNone || footprint.write.access < read) continue;
      if (read == visit.begin) analysis_.check_update(read, write);
      if (assumption(Basis::writes_follow_reads).is_made) {
        infer(Basis::writes_follow_reads, sight, footprint.write);
      }
    }
    if (footprint.last().access != kNone) footprints_.push_back(footprint);
  }

  void report_internal(std::uint32_t read) {
    analysis_.report(Anomaly::internal, read, kNone, [&](Finding&) {
      return analysis_.read_text(read) + ", but it had just " +
             (accesses_[read - 1].is_write ? "written " : "read ") +
             to_brief(accesses_[read - 1].value());
    });
  }

  // Relates each transaction to those that completed before it began, but not to any that another
  // of them follows: the version order is transitive.
  void infer_from_order(Basis basis) {
    const Order order = basis == Basis::sequential ? Order::process : Order::realtime;
    const auto op_of = [this](std::uint32_t footprint) -> const Op& {
      return analysis_.history.operations[footprints_[footprint].op];
    };
    sorted_.clear();
    for (std::uint32_t i = 0; i < footprints_.size(); ++i) {
      sorted_.emplace_back(order == Order::process ? session_of(op_of(i)) : 0, i);
    }
    // no ties that differ: equal elements are identical
    std::sort(sorted_.begin(), sorted_.end());

    for (std::size_t i = 0; i < sorted_.size(); ++i) {
      if (i == 0 || sorted_[i].first != sorted_[i - 1].first) {
        running_.clear();
        frontier_.clear();
      }
      const std::uint32_t current = sorted_[i].second;
      // The heap has the earliest completion on top.
      while (!running_.empty() &&
             completed_before(op_of(running_.front().second), op_of(current).call, order)) {
        const std::uint32_t done = running_.front().second;
        std::pop_heap(running_.begin(), running_.end());
        running_.pop_back();
        algo::erase_if(frontier_, [&](std::uint32_t each) {
          return completed_before(op_of(each), op_of(done).call, order) ||
                 footprints_[each].last().version == footprints_[done].last().version;
        });
        frontier_.push_back(done);
      }
      if (precedences_.size() > kInferencesMax + kInferencesPerVisit * footprints_.size()) {
        analysis_.undecided = "too many transactions wrote " +
                              key_text(accesses_[view_.visits.front().begin]) +
                              " at once to infer the order of its versions";
        return;
      }
      for (const std::uint32_t earlier : frontier_) {
        infer(basis, footprints_[earlier].last(), footprints_[current].read);
        infer(basis, footprints_[earlier].last(), footprints_[current].write);
      }
      if (op_of(current).outcome != Outcome::ok) continue;
      running_.emplace_back(~op_of(current).end, current);
      std::push_heap(running_.begin(), running_.end());
    }
  }

  // Sorts the precedences by their versions, and keeps the earliest stage of equal ones.
  void remove_repeats() {
    sorted_.clear();
    for (std::uint32_t i = 0; i < precedences_.size(); ++i) {
      sorted_.emplace_back(std::uint64_t{precedences_[i].from} << 32U | precedences_[i].to, i);
    }
    // no ties that differ: equal elements are identical
    std::sort(sorted_.begin(), sorted_.end());
    std::vector<Precedence> kept;
    for (std::size_t i = 0; i < sorted_.size(); ++i) {
      const Precedence& each = precedences_[sorted_[i].second];
      if (i == 0 || sorted_[i].first != sorted_[i - 1].first) {
        kept.push_back(each);
      } else if (each.stage < kept.back().stage) {
        kept.back() = each;
      }
    }
    precedences_ = std::move(kept);
  }

  // A cycle in the stages up to `stage`, as indices into precedences_. kNone stands for the rule
  // that nil comes first.
  [[nodiscard]] std::vector<std::uint32_t> version_cycle(std::uint32_t stage) const {
    std::vector<Arc> arcs;
    for (std::uint32_t i = 0; i < precedences_.size(); ++i) {
      const Precedence& each = precedences_[i];
      if (each.stage > stage) continue;
      if (each.to == nil_) return {i, kNone};
      arcs.push_back({each.from, each.to, i});
    }
    if (arcs.size() < 2) return {};
    const Digraph graph(nil_, arcs);
    const std::vector<std::uint32_t> component = graph.components();
    for (const Arc& arc : arcs) {
      if (component[arc.from] != component[arc.to]) continue;
      return PathFinder(graph, std::vector<PathFinder::Vertex>(nil_))
          .shortest({.from = arc.from, .to = arc.from});
    }
    return {};
  }

  // As in Elle, a stage that makes the version order cyclic is reported and left out.
  void remove_contradictions() {
    if (version_cycle(kStages).empty()) return;
    for (std::uint32_t stage = 0; stage < kStages; ++stage) {
      const std::vector<std::uint32_t> cycle = version_cycle(stage);
      if (cycle.empty()) continue;
      report_versions(cycle);
      algo::erase_if(precedences_, [stage](const Precedence& each) { return each.stage == stage; });
    }
  }

  void report_versions(const std::vector<std::uint32_t>& cycle) {
    std::uint32_t last = kNone;
    for (const std::uint32_t i : cycle) {
      if (i == kNone) continue;
      const std::uint32_t later = precedences_[i].inference.later;
      last = last == kNone ? later : std::max(last, later);
    }
    analysis_.report(Anomaly::cyclic_versions, last, kNone, [&](Finding& finding) {
      std::vector<Datum> values;
      for (const std::uint32_t i : cycle) {
        values.push_back(i == kNone ? Datum()
                                    : accesses_[precedences_[i].inference.earlier].value());
        if (i != kNone) finding.inferences.push_back(keep(precedences_[i].inference));
      }
      return "the values of " + key_text(accesses_[last]) + " have no order, because each of " +
             to_brief(Datum::list(std::move(values))) +
             " must precede the next, and the last must precede the first";
    });
  }

  std::uint32_t keep(const Inference& inference) {
    analysis_.inferences.push_back(inference);
    return size_of(analysis_.inferences) - 1;
  }

  [[nodiscard]] End end_of(std::uint32_t version) const {
    return analysis_.end_at(view_.writes[version].access);
  }

  // For versions v before w: ww from the writer of v, and rw from its readers, to the writer of w.
  void add_dependencies() {
    // no ties that differ: equal elements are identical
    std::sort(readers_.begin(), readers_.end());
    auto reader = readers_.begin();
    auto next = precedences_.begin();
    for (std::uint32_t version = 0; version <= nil_; ++version) {
      sources_.clear();
      for (; reader != readers_.end() && reader->first == version; ++reader) {
        sources_.push_back(analysis_.end_at(reader->second));
      }
      for (std::vector<Target>& each : targets_) each.clear();
      for (std::uint32_t write = 0; version == nil_ && write < nil_; ++write) {
        if (is_version(write)) targets_.front().push_back({.end = end_of(write)});
      }
      for (; next != precedences_.end() && next->from == version; ++next) {
        const Inference& inference = next->inference;
        const Target target{end_of(next->to), keep(inference)};
        targets_[static_cast<std::size_t>(inference.premise.order)].push_back(target);
        // Here wr, process and real-time edges already lead to the writer, and they are facts.
        if (assumption(inference.basis).is_implied && accesses_[inference.later].is_write) continue;
        analysis_.graph.add({end_of(version), target.end, target.inference, Dependency::ww,
                             inference.premise.order});
      }
      for (const Order order : {Order::data, Order::process, Order::realtime}) {
        analysis_.graph.add_all(Dependency::rw, order, sources_,
                                targets_[static_cast<std::size_t>(order)]);
      }
    }
  }

  Analysis& analysis_;
  const Accesses& accesses_;
  const KeyView& view_;
  std::array<Assumption, 3> assumptions_;  // by Basis

  // All of the current key.
  std::uint32_t nil_ = 0;
  std::vector<Ranked> readers_;  // a version and an access
  std::vector<Footprint> footprints_;
  std::vector<Precedence> precedences_;

  // These are members only to reuse their memory.
  std::vector<Ranked> sorted_;
  std::vector<Ranked> running_;
  std::vector<std::uint32_t> frontier_;
  std::vector<End> sources_;
  std::array<std::vector<Target>, 3> targets_;  // by Order
};

}  // namespace
}  // namespace registers

Report check_registers(const History& history, const Models& models, VersionOrder version_order,
                       std::uint64_t search_steps) {
  // Most histories have a valid order, and then no dependencies need to be inferred.
  Analysis::Orders orders;
  if (any_includes(models, {Shape::single})) {
    Analysis observed(history, models);
    registers::RegisterChecker observer(observed, version_order);
    for (std::uint32_t key = 0; key < observed.accesses.keys(); ++key) observer.observe_key(key);
    orders = observed.search_orders(search_steps);
    if (orders.prove_all) return observed.finish(orders);
  }
  Analysis analysis(history, models);
  registers::RegisterChecker checker(analysis, version_order);
  for (std::uint32_t key = 0; key < analysis.accesses.keys(); ++key) checker.check_key(key);
  return analysis.finish(orders);
}

}  // namespace rejoin::sim::history::transactions
