#include "sim/history/transactions/cycles.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"

namespace rejoin::sim::history::transactions {
namespace cycle_search {
namespace {

using EdgeIds = std::vector<std::uint32_t>;

// The walks to consider. The last two use a product graph with two states for each vertex.
enum class Walks : std::uint8_t {
  all,
  // The state is 1 after an rw edge, and no rw edge leaves that state. Snapshot isolation holds if
  // this graph has no cycle (Cerone and Gotsman 2016, theorem 4.1).
  nonadjacent,
  // The state counts rw edges, so G-single is a path from state 0 of a vertex to its state 1.
  single,
};

bool is_rw(const Edge& edge) {
  return edge.kind == Dependency::rw;
}

bool can_be_on(const Edge& edge, Shape shape, Order order) {
  return edge.order <= order && (edge.kind != Dependency::wr || shape >= Shape::g1c) &&
         (!is_rw(edge) || shape >= Shape::single);
}

// Some of the edges, with their vertices renumbered in order.
class Subgraph {
 public:
  Subgraph(const Dependencies& whole, const EdgeIds& ids)
      : whole_(whole), ids_(ids), numbers_(whole.vertices(), kNone) {
    for (const std::uint32_t id : ids) {
      numbers_[whole.edges()[id].from.vertex] = numbers_[whole.edges()[id].to.vertex] = 0;
    }
    for (std::uint32_t vertex = 0; vertex < numbers_.size(); ++vertex) {
      if (numbers_[vertex] == kNone) continue;
      numbers_[vertex] = size_of(vertices);
      vertices.push_back(vertex);
    }
  }

  [[nodiscard]] std::uint32_t number_of(End end) const { return numbers_[end.vertex]; }

  // State 1 of a vertex has its number plus vertices.size(). The labels are edge ids.
  [[nodiscard]] Digraph product(Walks walks) const {
    const std::uint32_t one = walks == Walks::all ? 0 : size_of(vertices);
    std::vector<Arc> arcs;
    arcs.reserve(walks == Walks::all ? ids_.size() : 2 * ids_.size());
    for (const std::uint32_t id : ids_) {
      const Edge& edge = whole_.edges()[id];
      const std::uint32_t from = number_of(edge.from);
      const std::uint32_t to = number_of(edge.to);
      // A path through junctions is one dependency, so only its first edge changes the state.
      const bool continues = whole_.is_junction(edge.from.vertex);
      if (walks == Walks::all || (is_rw(edge) && !continues)) {
        arcs.push_back({from, to + one, id});
        continue;
      }
      arcs.push_back({from, to, id});
      arcs.push_back({from + one, continues || walks == Walks::single ? to + one : to, id});
    }
    return {size_of(vertices) + one, arcs};
  }

  std::vector<std::uint32_t> vertices;  // by their new numbers; transactions come first

 private:
  const Dependencies& whole_;
  const EdgeIds& ids_;
  std::vector<std::uint32_t> numbers_;
};

class Search {
 public:
  Search(const Dependencies& graph, const Models& models, SearchBudget budget)
      : graph_(graph), models_(models), budget_(budget) {}

  Cycles run() {
    EdgeIds core;
    core.reserve(graph_.edges().size());
    for (std::uint32_t id = 0; id < graph_.edges().size(); ++id) {
      const Edge& edge = graph_.edges()[id];
      const Shape needed = is_rw(edge)                   ? Shape::single
                           : edge.kind == Dependency::wr ? Shape::g1c
                                                         : Shape::g0;
      if (forbids(needed, edge.order)) core.push_back(id);
    }
    core = on_cycles(core, Walks::all);
    if (core.empty()) return {};

    // For each transaction: the most severe shape of a cycle through it, in the orders so far.
    std::vector<std::uint32_t> worst(graph_.vertices(), kNone);
    for (const Order order : {Order::data, Order::process, Order::realtime}) {
      for (const Shape shape : {Shape::g0, Shape::g1c, Shape::single, Shape::g2}) {
        if (!forbids(shape, order)) break;
        const auto severity = static_cast<std::uint32_t>(shape);
        EdgeIds ids;
        for (const std::uint32_t id : core) {
          const Edge& edge = graph_.edges()[id];
          const bool is_hidden =
              std::min(worst[edge.from.vertex], worst[edge.to.vertex]) <= severity;
          if (!is_hidden && can_be_on(edge, shape, order)) ids.push_back(id);
        }
        ids = on_cycles(ids, shape == Shape::single ? Walks::nonadjacent : Walks::all);
        if (ids.empty()) continue;
        for (const std::uint32_t id : ids) {
          const std::uint32_t vertex = graph_.edges()[id].from.vertex;
          if (!graph_.is_junction(vertex)) worst[vertex] = severity;
        }
        if (shape == Shape::single) {
          find_single_and_nonadjacent(std::move(ids), order);
        } else {
          add(shortest(ids, Walks::all), shape, order);
        }
      }
    }
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool forbids(Shape shape, Order order) const {
    return any_includes(models_, {.shape = shape, .order = order});
  }

  void add(Cycle cycle, Shape shape, Order order) {
    if (cycle.edges.empty()) return;
    cycle.shape = shape;
    cycle.order = order;
    out_.found.push_back(std::move(cycle));
  }

  // The edges that are on a closed walk. One that is so in both states is listed once.
  [[nodiscard]] EdgeIds on_cycles(const EdgeIds& ids, Walks walks) const {
    const Digraph product = Subgraph(graph_, ids).product(walks);
    const std::vector<std::uint32_t> component = product.components();
    std::vector<std::uint8_t> is_kept(graph_.edges().size());
    for (const Arc& arc : product.arcs()) {
      if (component[arc.from] == component[arc.to]) is_kept[arc.label] = 1;
    }
    EdgeIds out;
    for (const std::uint32_t id : ids) {
      if (is_kept[id] != 0) out.push_back(id);
    }
    return out;
  }

  void find_single_and_nonadjacent(EdgeIds ids, Order order) {
    Cycle single = shortest(ids, Walks::single);
    Cycle nonadjacent;
    if (!forbids(Shape::nonadjacent, order)) {
      if (single.edges.empty() && !single.is_shortest) out_.is_complete = false;
    } else if (!ids.empty()) {
      nonadjacent = shortest(ids, Walks::nonadjacent);
      // The first search can have missed a G-single only for lack of budget.
      if (algo::count_if(nonadjacent.edges, is_rw) == 1) {
        if (single.edges.empty()) single.edges = nonadjacent.edges;
        nonadjacent.edges.clear();
      }
    }
    add(std::move(single), Shape::single, order);
    add(std::move(nonadjacent), Shape::nonadjacent, order);
  }

  // Finds each cycle from its last transaction, among the earlier ones. Most edges lead forward in
  // time, so a search visits only the transactions since the target of a backward edge.
  // For Walks::single, it also removes the components in which it found a cycle from `ids`.
  Cycle shortest(EdgeIds& ids, Walks walks) const {
    const Subgraph subgraph(graph_, ids);
    const Digraph product = subgraph.product(walks);
    const std::uint32_t size = size_of(subgraph.vertices);
    std::vector<PathFinder::Vertex> about(product.size());
    for (std::uint32_t i = 0; i < about.size(); ++i) {
      const std::uint32_t vertex = subgraph.vertices[i % size];
      about[i] = {.rank = graph_.rank(vertex), .is_free = graph_.is_junction(vertex)};
    }
    PathFinder finder(product, std::move(about));

    Cycle best;
    const auto search_from = [&](std::uint32_t root, std::uint32_t rank_max, bool only_shorter) {
      bool found = false;
      for (std::uint32_t from = root; from < product.size(); from += size) {
        const bool is_bounded = only_shorter && !best.edges.empty();
        const EdgeIds path =
            finder.shortest({.from = from,
                             .to = walks == Walks::single ? root + size : from,
                             .rank_max = rank_max,
                             .length_max = is_bounded ? size_of(best.edges) - 1 : kNone});
        found = found || !path.empty();
        std::vector<Edge> walk = between_transactions(path);
        if (!walk.empty() && (best.edges.empty() || walk.size() < best.edges.size())) {
          best.edges = std::move(walk);
        }
        if (walks == Walks::single) break;
      }
      return found;
    };

    const std::vector<std::uint32_t> component =
        walks == Walks::single ? subgraph.product(Walks::all).components() : EdgeIds(size);
    std::vector<std::uint8_t> has_cycle(size);
    const std::uint64_t steps_max = budget_.fixed + budget_.per_edge * ids.size();
    for (std::uint32_t root = 0; root < size; ++root) {
      if (graph_.is_junction(subgraph.vertices[root])) break;
      const bool only_shorter = has_cycle[component[root]] != 0;
      if (only_shorter && best.edges.size() == 2) continue;
      if (finder.steps() >= steps_max) {
        best.is_shortest = best.edges.size() == 2;
        break;
      }
      if (search_from(root, subgraph.vertices[root], only_shorter)) has_cycle[component[root]] = 1;
    }

    if (walks == Walks::single) {
      algo::erase_if(ids, [&](std::uint32_t id) {
        return has_cycle[component[subgraph.number_of(graph_.edges()[id].from)]] != 0;
      });
    } else if (best.edges.empty()) {
      // Every vertex is on a closed walk, so one search without limits finds one.
      const bool found = search_from(0, kNone, false);
      CHECK_THAT(found);
    }
    best.edges = simple_cycle_in(best.edges);
    return best;
  }

  [[nodiscard]] std::vector<Edge> between_transactions(const EdgeIds& path) const {
    std::vector<Edge> out;
    for (const std::uint32_t id : path) {
      const Edge& edge = graph_.edges()[id];
      if (!graph_.is_junction(edge.from.vertex)) out.push_back(edge);
      out.back().to = edge.to;
      out.back().inference = edge.inference;
    }
    return out;
  }

  // A walk in a product graph may pass a transaction in both states, and so consist of two loops.
  // If one of them joins two rw edges there, the other one does not.
  [[nodiscard]] std::vector<Edge> simple_cycle_in(const std::vector<Edge>& walk) const {
    std::vector<Edge> out;
    std::vector<std::uint32_t> position(graph_.transactions(), kNone);
    for (const Edge& edge : walk) {
      position[edge.from.vertex] = size_of(out);
      out.push_back(edge);
      const std::uint32_t start = position[edge.to.vertex];
      if (start == kNone) continue;
      if (&edge == &walk.back() || !is_rw(edge) || !is_rw(out[start])) {
        out.erase(out.begin(), out.begin() + static_cast<std::ptrdiff_t>(start));
        break;
      }
      for (; out.size() > start; out.pop_back()) position[out.back().from.vertex] = kNone;
    }
    const auto is_earlier = [](const Edge& a, const Edge& b) {
      return a.from.vertex < b.from.vertex;
    };
    std::rotate(out.begin(), std::min_element(out.begin(), out.end(), is_earlier), out.end());
    return out;
  }

  const Dependencies& graph_;
  const Models& models_;
  SearchBudget budget_;
  Cycles out_;
};

}  // namespace
}  // namespace cycle_search

Cycles find_cycles(const Dependencies& graph, const Models& models, SearchBudget budget) {
  return cycle_search::Search(graph, models, budget).run();
}

}  // namespace rejoin::sim::history::transactions
