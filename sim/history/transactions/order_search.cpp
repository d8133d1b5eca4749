#include "sim/history/transactions/order_search.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "model/algo.hpp"
#include "model/flat_map.hpp"
#include "sim/history/transactions/acyclic_graph.hpp"
#include "sim/history/transactions/dependencies.hpp"

namespace rejoin::sim::history::transactions {
namespace order_search {
namespace {

using Answer = OrderResult::Answer;
using Ids = std::vector<std::uint32_t>;

// Removes the items of `key` from the front of `rest`.
template <class Item>
std::span<const Item> take_key(std::span<const Item>& rest, std::uint32_t key) {
  while (!rest.empty() && rest.front().key < key) rest = rest.subspan(1);
  std::size_t count = 0;
  while (count < rest.size() && rest[count].key == key) ++count;
  return std::exchange(rest, rest.subspan(count)).first(count);
}

class Search {
 public:
  Search(const History& history, const OrderQuery& query)
      : history_(history), query_(query), transactions_(size_of(history.operations)) {}

  OrderResult run(const Observations& observations) {
    out_.answer = build(observations) ? solve() : Answer::impossible;
    out_.steps = graph_.steps;
    return std::move(out_);
  }

 private:
  // Consecutive versions of one key.
  struct Chain {
    std::uint32_t first = 0;  // transactions
    std::uint32_t last = 0;
    std::uint32_t end = 0;     // a vertex that follows the last version and its readers
    std::uint32_t access = 0;  // the first write
  };
  // That one chain precedes another. The choices 2n and 2n + 1 are opposites.
  struct Choice {
    std::uint32_t earlier = 0;
    std::uint32_t later = 0;
    std::uint64_t made_at = 0;  // 0: it is not in force
    Ids watchers{};             // learned sets; each is listed by one member that is not in force
  };
  // A transaction's version of the current key.
  struct Link {
    bool exists = false;
    std::uint32_t previous = kNone;
    std::uint32_t next = kNone;
    std::uint32_t end = kNone;
  };

  // The vertex of a transaction's commit has the number of the transaction.
  [[nodiscard]] std::uint32_t start_of(std::uint32_t op) const {
    return query_.has_snapshots ? transactions_ + op : op;
  }

  void add_transactions() {
    for (const Op& op : history_.operations) {
      is_committed_.push_back(op.outcome == Outcome::ok);
      graph_.add_vertex(static_cast<std::uint32_t>(op.outcome == Outcome::ok ? op.end : op.call));
    }
    for (std::uint32_t op = 0; query_.has_snapshots && op < transactions_; ++op) {
      graph_.add_fixed(graph_.add_vertex(graph_.position(op)), op);
    }
    Dependencies orders(transactions_);
    orders.reserve(0, query_.order);
    orders.add_orders(history_, query_.order);
    const std::uint32_t shift = graph_.size() - transactions_;
    while (graph_.size() < orders.vertices() + shift) graph_.add_vertex(0);
    for (const Edge& edge : orders.edges()) {
      const std::uint32_t from = edge.from.vertex;
      graph_.add_fixed(orders.is_junction(from) ? from + shift : from, edge.to.vertex + shift);
    }
  }

  bool build(const Observations& observations) {
    add_transactions();
    for (const Observations::Read& read : observations.reads) {
      if (read.writer == kNone) continue;
      is_committed_[read.writer] = true;
      graph_.add_fixed(read.writer, start_of(read.op));
    }
    links_.resize(transactions_ + 1);
    std::span<const Observations::Read> reads = observations.reads;
    for (std::span<const Observations::Version> rest = observations.versions; !rest.empty();) {
      const std::uint32_t key = rest.front().key;
      if (!add_key(take_key(rest, key), take_key(reads, key))) return false;
    }
    out_.suspect = graph_.sort();
    return out_.suspect == kNone;
  }

  bool add_key(std::span<const Observations::Version> versions,
               std::span<const Observations::Read> reads) {
    const std::uint32_t initial = transactions_;
    for (const auto& version : versions) links_[version.op].exists = is_committed_[version.op];
    for (const auto& read : reads) {
      if (!links_[read.op].exists) continue;
      const std::uint32_t writer = std::min(read.writer, initial);
      const std::uint32_t rival = std::exchange(links_[writer].next, read.op);
      const std::uint32_t other = std::exchange(links_[read.op].previous, writer);
      out_.suspect = read.op;
      if ((rival != kNone && rival != read.op) || (other != kNone && other != writer)) return false;
    }
    for (const auto& read : reads) {
      Link& link = links_[std::min(read.writer, initial)];
      if (link.next == read.op || !is_committed_[read.op]) continue;
      if (link.next == kNone && link.end == kNone) link.end = graph_.add_vertex(0);
      graph_.add_fixed(start_of(read.op), link.next == kNone ? link.end : link.next);
    }
    const Chain oldest = chain_from(initial, 0);
    Ids members;
    for (const auto& version : versions) {
      if (!links_[version.op].exists || links_[version.op].previous != kNone) continue;
      members.push_back(size_of(chains_));
      chains_.push_back(chain_from(version.op, version.access));
      if (links_[oldest.last].end != kNone) graph_.add_fixed(oldest.end, version.op);
      if (oldest.last != initial) graph_.add_fixed(oldest.last, start_of(version.op));
    }
    if (members.size() > 1) keys_.push_back(std::move(members));
    for (const auto& version : versions) links_[version.op] = {};
    links_[initial] = {};
    return true;
  }

  [[nodiscard]] Chain chain_from(std::uint32_t first, std::uint32_t access) const {
    std::uint32_t last = first;
    while (links_[last].next != kNone) last = links_[last].next;
    return {first, last, links_[last].end == kNone ? last : links_[last].end, access};
  }

  // The readers of the earlier chain start before the later one commits.
  [[nodiscard]] Arc read_arc(std::uint32_t earlier, std::uint32_t later, std::uint32_t id) const {
    return {chains_[earlier].end, chains_[later].first, id};
  }
  // With snapshots, two writers of a key do not overlap.
  [[nodiscard]] Arc write_arc(std::uint32_t earlier, std::uint32_t later, std::uint32_t id) const {
    return {chains_[earlier].last, start_of(chains_[later].first), id};
  }
  [[nodiscard]] bool precedes(std::uint32_t earlier, std::uint32_t later) const {
    const auto ascends = [this](const Arc& arc) {
      return graph_.position(arc.from) < graph_.position(arc.to);
    };
    return ascends(read_arc(earlier, later, 0)) &&
           (!query_.has_snapshots || ascends(write_arc(earlier, later, 0)));
  }

  Answer solve() {
    std::vector<Arc> uses;
    for (std::uint32_t key = 0; key < keys_.size(); ++key) {
      for (const std::uint32_t id : keys_[key]) {
        const Chain& chain = chains_[id];
        uses.push_back({chain.first, key});
        if (chain.end != chain.first) uses.push_back({chain.end, key});
        if (!query_.has_snapshots) continue;
        uses.push_back({start_of(chain.first), key});
        if (chain.last != chain.first) uses.push_back({chain.last, key});
      }
      // no ties: the chains of a key begin with different transactions
      std::sort(keys_[key].begin(), keys_[key].end(), [this](std::uint32_t a, std::uint32_t b) {
        return graph_.position(chains_[a].first) < graph_.position(chains_[b].first);
      });
    }
    keys_of_ = Digraph(graph_.size(), uses);
    is_queued_.assign(keys_.size(), true);
    for (std::uint32_t key = 0; key < keys_.size(); ++key) queue_.push_back(key);
    while (!queue_.empty()) {
      const std::uint32_t key = queue_.front();
      queue_.pop_front();
      is_queued_[key] = false;
      if (const Answer answer = separate(keys_[key]); answer != Answer::exists) return answer;
    }
    return Answer::exists;
  }

  // An insertion sort that makes a choice whenever it compares two chains that overlap.
  Answer separate(Ids& chains) {
    for (std::size_t next = 1; next < chains.size(); ++next) {
      for (std::size_t i = next; i > 0;) {
        if (++graph_.steps > query_.steps_max) return Answer::undecided;
        if (precedes(chains[i - 1], chains[i])) break;
        if (precedes(chains[i], chains[i - 1])) {
          std::swap(chains[i - 1], chains[i]);
          --i;
        } else if (!decide(choice_of(chains[i - 1], chains[i]))) {
          return Answer::impossible;
        }
      }
    }
    return Answer::exists;
  }

  // Of the two choices for these chains, the one that disturbs the order less.
  std::uint32_t choice_of(std::uint32_t a, std::uint32_t b) {
    if (a > b) std::swap(a, b);
    std::uint32_t& number = numbers_[std::uint64_t{a} << 32U | b];
    if (number == 0) {
      choices_.push_back({a, b});
      choices_.push_back({b, a});
      number = size_of(choices_);
    }
    const auto middle = [this](const Chain& chain) {
      return std::uint64_t{graph_.position(chain.first)} + graph_.position(chain.end);
    };
    return number - (middle(chains_[a]) <= middle(chains_[b]) ? 2 : 1);
  }

  // Makes a choice or its opposite, or else reverses an earlier one. False if no order exists.
  bool decide(std::uint32_t id) {
    for (Ids reasons; graph_.steps <= query_.steps_max; reasons.clear()) {
      if (make(id, reasons) || make(id ^ 1U, reasons)) break;
      out_.suspect = chains_[choices_[id].later].first;
      if (reasons.empty()) return false;
      // no ties that differ: only a repeated choice has the same time
      std::sort(reasons.begin(), reasons.end(), [this](std::uint32_t a, std::uint32_t b) {
        return choices_[a].made_at > choices_[b].made_at;
      });
      reasons.erase(std::unique(reasons.begin(), reasons.end()), reasons.end());
      id = reasons.front();
      withdraw(id);
      choices_[id].watchers.push_back(size_of(learned_));
      learned_.push_back(reasons);
      graph_.steps += reasons.size();
    }
    for (const std::uint32_t vertex : graph_.moved) {
      for (const Arc& use : keys_of_.arcs_from(vertex)) {
        if (!is_queued_[use.to]) queue_.push_back(use.to);
        is_queued_[use.to] = true;
      }
    }
    graph_.moved.clear();
    return true;
  }

  // If it fails, it adds the choices that prevent it to `reasons`.
  bool make(std::uint32_t id, Ids& reasons) {
    Choice& choice = choices_[id];
    for (; !choice.watchers.empty(); choice.watchers.pop_back()) {
      const Ids& set = learned_[choice.watchers.back()];
      const auto other = algo::find_if(set, [&](std::uint32_t each) {
        ++graph_.steps;
        return each != id && choices_[each].made_at == 0;
      });
      if (other == set.end()) {
        std::remove_copy(set.begin(), set.end(), std::back_inserter(reasons), id);
        return false;
      }
      choices_[*other].watchers.push_back(choice.watchers.back());
    }
    const Arc first = read_arc(choice.earlier, choice.later, id);
    if (graph_.add(first)) {
      if (!query_.has_snapshots || graph_.add(write_arc(choice.earlier, choice.later, id))) {
        choice.made_at = ++graph_.steps;
        return true;
      }
      graph_.remove(first);
    }
    for (const Arc& arc : graph_.cycle) {
      if (arc.label != kNone && arc.label != id) reasons.push_back(arc.label);
    }
    if (query_.explains) record_cycle();
    return false;
  }

  void withdraw(std::uint32_t id) {
    Choice& choice = choices_[id];
    choice.made_at = 0;
    graph_.remove(read_arc(choice.earlier, choice.later, id));
    if (query_.has_snapshots) graph_.remove(write_arc(choice.earlier, choice.later, id));
  }

  void record_cycle() {
    Refutation& out = out_.refutations.emplace_back();
    for (const Arc& arc : graph_.cycle) {
      if (arc.label != kNone) {
        const Choice& choice = choices_[arc.label];
        out.choices.push_back({chains_[choice.earlier].access, chains_[choice.later].access});
      }
      if (arc.to >= start_of(transactions_)) continue;
      const std::uint32_t op = arc.to < transactions_ ? arc.to : arc.to - transactions_;
      if (out.cycle.empty() || out.cycle.back() != op) out.cycle.push_back(op);
    }
    if (out.cycle.size() > 1 && out.cycle.front() == out.cycle.back()) out.cycle.pop_back();
  }

  const History& history_;
  const OrderQuery& query_;
  std::uint32_t transactions_;
  OrderResult out_;
  AcyclicGraph graph_;
  std::vector<bool> is_committed_;
  std::vector<Link> links_;  // by transaction, and then for the initial version
  std::vector<Chain> chains_;
  std::vector<Ids> keys_;            // the chains of each key that has several
  Digraph keys_of_{0, {}};           // from a vertex to the keys whose chains it bounds
  std::deque<std::uint32_t> queue_;  // of keys whose chains may overlap
  std::vector<bool> is_queued_;
  std::vector<Choice> choices_;
  FlatMap<std::uint32_t> numbers_;  // by two chains: their first choice plus 2
  std::vector<Ids> learned_;
};

}  // namespace
}  // namespace order_search

OrderResult search_order(const History& history, const Observations& observations,
                         const OrderQuery& query) {
  return order_search::Search(history, query).run(observations);
}

}  // namespace rejoin::sim::history::transactions
