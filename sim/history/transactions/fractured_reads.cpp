// Atomic visibility: a transaction that sees one write of another must see its other writes, or
// later versions. Under monotonic atomic view, that applies only to its later reads.
//
// For registers, each such pair of reads orders two writers, and the model holds exactly if these
// orders and the reads form no cycle (Biswas and Enea, "On the Complexity of Checking Transactional
// Consistency", 2019). A list shows directly whether it has an append.
#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/history/transactions/analysis.hpp"

namespace rejoin::sim::history::transactions {
namespace fractured_reads {
namespace {

class FractureSearch {
 public:
  FractureSearch(Analysis& analysis, Visibility visibility)
      : analysis_(analysis),
        accesses_(analysis.accesses),
        visibility_(visibility),
        transactions_(size_of(analysis.history.operations)) {}

  std::optional<Violation> run() {
    for (std::uint32_t key = 0; key < accesses_.keys(); ++key) collect(key);
    const Digraph reads(transactions_, reads_);
    const Digraph writes(transactions_, writes_);
    const Digraph sights(transactions_, sights_);
    std::vector<std::uint32_t> first_sight(transactions_, kNone);
    for (std::uint32_t op = 0; op < transactions_; ++op) {
      for (const Arc& sight : sights.arcs_from(op)) {
        std::uint32_t& first = first_sight[sight.to];
        if (first == kNone || comes_before(sight.label, first)) first = sight.label;
      }
      for (const Arc& sight : sights.arcs_from(op)) {
        const std::uint32_t first = std::exchange(first_sight[sight.to], kNone);
        if (first == kNone) continue;
        if (!analysis_.has_lists) add_order(sight.to, op, {.sight = first, .writer = sight.to});
        if (!compare(reads.arcs_from(op), writes.arcs_from(sight.to), first)) {
          return violation({size_of(reasons_) - 1});
        }
      }
    }
    return find_cycle();
  }

 private:
  // The access `sight` saw `writer`, so the access `read` must see its `write`. A plain dependency
  // of a reader on a writer has neither.
  struct Reason {
    std::uint32_t sight = 0;
    std::uint32_t writer = 0;
    std::uint32_t read = kNone;
    std::uint32_t write = kNone;
  };

  // Two accesses of one transaction.
  [[nodiscard]] bool comes_before(std::uint32_t a, std::uint32_t b) const {
    return accesses_[a].micro_op < accesses_[b].micro_op;
  }

  void collect(std::uint32_t key) {
    KeyView& view = analysis_.view;
    view.load(key);
    sources_.resize(accesses_.first_of(key + 1), kNone);
    for (const Visit& visit : view.visits) {
      if (visit.last_write != kNone) {
        writes_.push_back({visit.op, key, view.writes[visit.last_write].access});
      }
      for (std::uint32_t read = visit.begin; read < visit.end; ++read) {
        if (accesses_[read].is_write) continue;
        const Datum& value = accesses_[read].value();
        for (const Datum& item : analysis_.has_lists ? value.items() : std::span(&value, 1)) {
          const std::uint32_t write = view.find(item);
          if (write == kNone) continue;
          sources_[read] = view.writes[write].op;
          if (sources_[read] != visit.op) sights_.push_back({visit.op, sources_[read], read});
        }
        if (analysis_.has_lists || sources_[read] != visit.op) {
          reads_.push_back({visit.op, key, read});
        }
      }
    }
  }

  void add_order(std::uint32_t earlier, std::uint32_t later, const Reason& reason) {
    orders_.push_back({earlier, later, size_of(reasons_)});
    reasons_.push_back(reason);
  }

  // Both lists are in order of key. False if a read certainly misses a write: see reasons_.back().
  bool compare(std::span<const Arc> reads, std::span<const Arc> writes, std::uint32_t sight) {
    auto read = reads.begin();
    for (auto write = writes.begin(); read != reads.end() && write != writes.end();) {
      if (read->to < write->to) {
        read = std::ranges::lower_bound(read, reads.end(), write->to, {}, &Arc::to);
      } else if (write->to < read->to) {
        write = std::ranges::lower_bound(write, writes.end(), read->to, {}, &Arc::to);
      } else if (!require({sight, write->from, (read++)->label, write->label})) {
        return false;
      }
    }
    return true;
  }

  bool require(const Reason& reason) {
    if (visibility_ == Visibility::monotonic && comes_before(reason.read, reason.sight))
      return true;
    const std::uint32_t source = sources_[reason.read];
    if (analysis_.has_lists) {
      const std::span<const Datum> items = accesses_[reason.read].value().items();
      if (algo::find(items, accesses_[reason.write].value()) != items.end()) return true;
    } else if (source != kNone) {
      if (source != reason.writer) add_order(reason.writer, source, reason);
      return true;
    }
    reasons_.push_back(reason);
    return false;
  }

  [[nodiscard]] std::optional<Violation> find_cycle() const {
    const Digraph graph(transactions_, orders_);
    const std::vector<std::uint32_t> component = graph.components();
    for (const Arc& arc : orders_) {
      if (component[arc.from] != component[arc.to] || reasons_[arc.label].read == kNone) continue;
      std::vector<std::uint32_t> cycle =
          PathFinder(graph, std::vector<PathFinder::Vertex>(transactions_))
              .shortest({.from = arc.to, .to = arc.from});
      cycle.insert(cycle.begin(), arc.label);
      return violation(cycle);
    }
    return std::nullopt;
  }

  [[nodiscard]] std::string name_of(std::uint32_t op) const {
    return analysis_.history.name_of(analysis_.history.operations[op]);
  }

  [[nodiscard]] std::string text_of(const Reason& reason) const {
    std::string out = analysis_.read_text(reason.sight) + ", and so saw " + name_of(reason.writer);
    if (reason.read == kNone) return out;
    return out + ", but read " + key_text(accesses_[reason.read]) + " as " +
           to_brief(accesses_[reason.read].value()) +
           (analysis_.has_lists ? ", without " : ", not ") + analysis_.write_text(reason.write);
  }

  [[nodiscard]] Violation violation(const std::vector<std::uint32_t>& ids) const {
    TreeSet<std::uint32_t> ops;
    for (const std::uint32_t id : ids) {
      ops.insert({reasons_[id].writer, accesses_[reasons_[id].sight].op});
    }
    Violation out =
        violation_among(analysis_.history, ops, "fractured-read", text_of(reasons_[ids.front()]));
    if (ids.size() == 1) return out;
    for (const std::uint32_t id : ids) {
      add_note(out, name_of(orders_[id].from) + " before " + name_of(orders_[id].to) + ": " +
                        text_of(reasons_[id]));
      for (const std::uint32_t op :
           {orders_[id].from, orders_[id].to, accesses_[reasons_[id].sight].op})
        analysis_.history.cite(out, analysis_.history.operations[op]);
    }
    return out;
  }

  Analysis& analysis_;
  const Accesses& accesses_;
  Visibility visibility_;
  std::uint32_t transactions_;
  // Each leads from a transaction, and has an access as its label.
  std::vector<Arc> reads_;              // to a key
  std::vector<Arc> writes_;             // to a key
  std::vector<Arc> sights_;             // to a transaction whose write it read
  std::vector<std::uint32_t> sources_;  // by read: the writer of its value
  std::vector<Arc> orders_;             // between transactions
  std::vector<Reason> reasons_;         // by order
};

}  // namespace
}  // namespace fractured_reads

std::optional<Violation> find_fractured_read(Analysis& analysis, Visibility visibility) {
  return fractured_reads::FractureSearch(analysis, visibility).run();
}

}  // namespace rejoin::sim::history::transactions
