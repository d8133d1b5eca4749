#include "sim/history/transactions/likely_cycle.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "model/algo.hpp"

namespace rejoin::sim::history::transactions {

namespace likely_cycle {
namespace {

struct Reason {
  Dependency kind{};
  std::string says;
};

// Finds out why one transaction has to precede another, if the choices of a refutation hold.
class Explainer {
 public:
  Explainer(const Analysis& analysis, const Refutation& refutation, Order order)
      : analysis_(analysis), refutation_(refutation), order_(order) {}

  [[nodiscard]] std::optional<Reason> between(std::uint32_t from, std::uint32_t to) const {
    for (const Observations::Read& read : analysis_.observations.reads) {
      const Observations::Version* const seen = version(read.key, from);
      if (read.op == to && read.writer == from && seen != nullptr) {
        return Reason{Dependency::wr, analysis_.read_text(read.access) + ", and so saw " +
                                          analysis_.write_text(seen->access)};
      }
    }
    for (const Observations::Version& earlier : analysis_.observations.versions) {
      const Observations::Version* const later = version(earlier.key, to);
      if (earlier.op == from && later != nullptr && precedes(from, *later)) {
        return Reason{Dependency::ww, "if " + analysis_.write_text(earlier.access) + " precedes " +
                                          analysis_.write_text(later->access)};
      }
    }
    // A needless rw edge could give the cycle a name that the model allows.
    const auto& operations = analysis_.history.operations;
    if (auto reason = by_time(operations[from], operations[to])) return reason;
    return missed_write(from, to);
  }

 private:
  [[nodiscard]] const Observations::Version* version(std::uint32_t key, std::uint32_t op) const {
    const auto& all = analysis_.observations.versions;
    const auto place = [](const Observations::Version& each) {
      return std::pair(each.key, each.op);
    };
    const auto found = std::ranges::lower_bound(all, std::pair(key, op), {}, place);
    return found != all.end() && place(*found) == std::pair(key, op) ? &*found : nullptr;
  }

  // Returns the writer whose version `op` read before it wrote the key, or kNone.
  [[nodiscard]] std::uint32_t replaced_by(std::uint32_t key, std::uint32_t op) const {
    for (const Observations::Read& read : analysis_.observations.reads) {
      if (read.key == key && read.op == op) return read.writer;
    }
    return kNone;
  }

  // Whether the version of `writer` is older than `later`. The search orders chains of updates, so
  // a choice holds for every version in the two chains. The chain of the initial version is first.
  [[nodiscard]] bool precedes(std::uint32_t writer, const Observations::Version& later) const {
    const auto chain_of = [&](std::uint32_t op) {
      std::vector<std::uint32_t> chain;
      for (; op != kNone && algo::count(chain, op) == 0; op = replaced_by(later.key, op))
        chain.push_back(op);
      return chain;
    };
    const auto is_in = [&](const std::vector<std::uint32_t>& chain, std::uint32_t access) {
      const std::uint32_t op = analysis_.accesses[access].op;
      const Observations::Version* const own = version(later.key, op);
      return own != nullptr && own->access == access && algo::count(chain, op) != 0;
    };
    const std::vector<std::uint32_t> first = chain_of(writer);
    const std::vector<std::uint32_t> second = chain_of(later.op);
    const auto replaces_initial = [&](const Observations::Read& read) {
      return read.key == later.key && read.op == first.back() && read.writer == kNone;
    };
    return algo::count(second, writer) != 0 ||
           (first.back() != second.back() &&
            algo::any_of(analysis_.observations.reads, replaces_initial)) ||
           algo::any_of(refutation_.choices, [&](const Refutation::Choice& each) {
             return is_in(first, each.earlier) && is_in(second, each.later);
           });
  }

  [[nodiscard]] std::optional<Reason> missed_write(std::uint32_t from, std::uint32_t to) const {
    for (const Observations::Read& read : analysis_.observations.reads) {
      const Observations::Version* const missed = version(read.key, to);
      if (read.op != from || read.writer == to || missed == nullptr) continue;
      if (read.writer != kNone && !precedes(read.writer, *missed)) continue;
      return Reason{Dependency::rw, analysis_.read_text(read.access) + ", and so missed " +
                                        analysis_.write_text(missed->access) +
                                        (read.writer == kNone ? "" : ", if that is the newer one")};
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<Reason> by_time(const Op& from, const Op& to) const {
    if (order_ == Order::data || from.outcome != Outcome::ok || from.end > to.call)
      return std::nullopt;
    const History& history = analysis_.history;
    if (from.process == to.process && from.session == to.session) {
      return Reason{Dependency::process, history.process_text(from) + " ran " +
                                             history.name_of(from) + " before " +
                                             history.name_of(to)};
    }
    if (order_ != Order::realtime) return std::nullopt;
    return Reason{Dependency::realtime,
                  history.name_of(from) + " completed before " + history.name_of(to) + " began"};
  }

  const Analysis& analysis_;
  const Refutation& refutation_;
  Order order_;
};

std::string name_of(const std::vector<Dependency>& edges) {
  const auto count = [&edges](Dependency kind) { return algo::count(edges, kind); };
  Shape shape = count(Dependency::wr) == 0 ? Shape::g0 : Shape::g1c;
  if (count(Dependency::rw) != 0)
    shape = count(Dependency::rw) == 1 ? Shape::single : Shape::nonadjacent;
  for (std::size_t i = 0; i < edges.size(); ++i) {
    if (edges[i] == Dependency::rw && edges[(i + 1) % edges.size()] == Dependency::rw)
      shape = Shape::g2;
  }
  const Order order = count(Dependency::process) == 0 ? Order::data : Order::process;
  return anomaly_name(shape, count(Dependency::realtime) == 0 ? order : Order::realtime);
}

}  // namespace
}  // namespace likely_cycle

void add_likely_cycle(Violation& violation, const Analysis& analysis,
                      const std::vector<std::uint32_t>& originals,
                      const std::vector<Refutation>& refutations, Order order) {
  const auto reversals = [&analysis](const Refutation* each) {
    return algo::count_if(each->choices, [&analysis](const Refutation::Choice& choice) {
      return analysis.accesses[choice.earlier].op > analysis.accesses[choice.later].op;
    });
  };
  constexpr std::size_t kTriesMax = 30;
  std::vector<const Refutation*> candidates;
  candidates.reserve(refutations.size());
  for (const Refutation& each : refutations) candidates.push_back(&each);
  algo::stable_sort(candidates, {}, reversals);
  candidates.resize(std::min(candidates.size(), kTriesMax));
  for (const Refutation* const each : candidates) {
    const likely_cycle::Explainer explainer(analysis, *each, order);
    const std::size_t size = each->cycle.size();
    Diagram diagram{.kind = Diagram::Kind::cycle};
    std::vector<Dependency> kinds;
    for (std::size_t i = 0; i < size; ++i) {
      const std::uint32_t op = originals[each->cycle[i]];
      auto reason = explainer.between(op, originals[each->cycle[(i + 1) % size]]);
      if (!reason) break;
      kinds.push_back(reason->kind);
      diagram.items.push_back(diagram_item(analysis.history, analysis.history.operations[op]));
      diagram.edges.push_back(
          {i, (i + 1) % size, std::string(to_name(reason->kind)), std::move(reason->says)});
    }
    if (size < 2 || kinds.size() != size) continue;
    violation.diagram = std::move(diagram);
    violation.fields["anomaly"] = likely_cycle::name_of(kinds);
    violation.says += (reversals(each) == 0 ? "; in the order of the history, the writes give "
                                            : "; one order of the writes gives ") +
                      violation.fields["anomaly"];
    return;
  }
}

}  // namespace rejoin::sim::history::transactions
