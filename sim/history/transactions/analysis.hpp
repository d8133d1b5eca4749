// The state of one check, and the rules that lists and registers have in common.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/transactions/accesses.hpp"
#include "sim/history/transactions/dependencies.hpp"
#include "sim/history/transactions/models.hpp"
#include "sim/history/transactions/order_search.hpp"

namespace rejoin::sim::history::transactions {

// Why one version of a register precedes another: the access `earlier` precedes `later`.
struct Inference {
  enum class Basis : std::uint8_t { writes_follow_reads, sequential, linearizable };

  Basis basis{};
  std::uint32_t earlier = 0;
  std::uint32_t later = 0;
  Strength premise{};  // the models in which it is valid; all, if the user asked for it
};

// A case of an anomaly.
struct Finding {
  std::uint32_t access = kNone;  // that shows it
  std::uint32_t other = kNone;   // that it conflicts with
  std::string says{};
  std::vector<std::uint32_t> inferences{};  // that it rests on
  std::uint32_t mentioned = kNone;          // a further access that `says` names
};

class Analysis {
 public:
  Analysis(const History& checked, Models wanted);

  // Counts a case if a model forbids it, and keeps the one that completed first. `describe` takes
  // the Finding and returns its sentence.
  template <class Describe>
  void report(Anomaly anomaly, std::uint32_t access, std::uint32_t other, Describe describe) {
    if (Finding* const finding = count(anomaly, access, other)) finding->says = describe(*finding);
  }

  // Whether a write can be a committed version. Reading a write of unknown outcome proves that it
  // committed, but only in a model that forbids aborted reads.
  [[nodiscard]] bool may_commit(const Write& write) const {
    return write.outcome == Outcome::ok || (write.outcome == Outcome::unknown && trusts_reads_);
  }

  // Makes `key` the current key.
  void load(std::uint32_t key);
  // Checks a value or element that `read` returned. `write` is view.find(value).
  void check_source(std::uint32_t read, const Datum& value, std::uint32_t write);
  // Checks the write that made the version which `read` returned, and adds the wr edge. True if it
  // is a committed version of another transaction.
  bool observe(std::uint32_t read, std::uint32_t write);
  // Checks for a lost update. `read` is the first access of a transaction that then writes the key,
  // and returned the version of `write`, or the initial one if that is kNone.
  void check_update(std::uint32_t read, std::uint32_t write);

  [[nodiscard]] End end_at(std::uint32_t access) const { return {accesses[access].op, access}; }
  [[nodiscard]] const Op& op_of(std::uint32_t access) const {
    return history.operations[accesses[access].op];
  }
  // `line 7`.
  [[nodiscard]] std::string name_of(std::uint32_t access) const;
  // `line 7 read key 1 as [1 2]`.
  [[nodiscard]] std::string read_text(std::uint32_t read) const;
  // `the 2 that line 9 appended`.
  [[nodiscard]] std::string write_text(std::uint32_t write_access) const;
  // `appended` or `wrote`.
  [[nodiscard]] std::string verb_of(std::uint32_t write_access) const;

  // The results of the searches for an order, over all models.
  struct Orders {
    bool prove_all = false;          // every model holds
    const Model* refuted = nullptr;  // the first that does not
    OrderQuery query{};              // for that one
    std::uint32_t suspect = 0;
    std::string partial{};  // see Report::partial
  };
  // It needs the observations and the anomalies, but not the graph.
  [[nodiscard]] Orders search_orders(std::uint64_t search_steps) const;

  // Searches the graph, and describes everything that was found. In report.cpp.
  [[nodiscard]] Report finish(const Orders& orders);

  const History& history;
  const Models models;
  const Accesses accesses;
  KeyView view;
  Dependencies graph;
  std::vector<Inference> inferences;
  std::string undecided;  // see Report::undecided
  Observations observations;
  bool has_lists = false;
  bool assumes_more = false;  // about the order of versions than the models imply
  bool assumes_less = false;

 private:
  struct Cases {
    Finding first;
    std::uint64_t count = 0;
    std::uint32_t last_access = kNone;
  };
  void report_cycles(Report& out);
  void report_fractures(Report& out);

  // Null unless the case is to be described.
  Finding* count(Anomaly anomaly, std::uint32_t access, std::uint32_t other);

  bool trusts_reads_;
  Order order_ = Order::data;  // the strongest among the models
  std::array<Cases, kAnomalies> cases_;
  std::vector<std::uint32_t> updaters_;  // by write, then for the initial version: a read
};

// Returns Adya's name of a cycle with its meaning, such as `G2-item (write skew)`.
[[nodiscard]] std::string anomaly_name(Shape shape, Order order);
[[nodiscard]] Diagram::Item diagram_item(const History& history, const Op& op);

// A violation with these transactions as its evidence, dated by the last of them.
[[nodiscard]] Violation violation_among(const History& history, const TreeSet<std::uint32_t>& ops,
                                        const std::string& code, const std::string& says);
// For a history without other anomalies. In fractured_reads.cpp.
[[nodiscard]] std::optional<Violation> find_fractured_read(Analysis& analysis,
                                                           Visibility visibility);
// `search_order`, with shortcuts for hard histories. This and the next are in order_witness.cpp.
[[nodiscard]] OrderResult find_order(const Analysis& analysis, OrderQuery query);
// For a query whose answer is `impossible`.
[[nodiscard]] Violation order_violation(const Analysis& analysis, OrderQuery query,
                                        std::uint32_t suspect);

}  // namespace rejoin::sim::history::transactions
