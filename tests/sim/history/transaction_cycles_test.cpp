// The cycle search against a list of all simple cycles of small random graphs.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "model/algo.hpp"
#include "sim/history/transactions/cycles.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::transactions::cycles_test {

constexpr std::uint32_t kSize = 7;

Shape shape_of(const std::vector<Edge>& cycle) {
  Shape out = Shape::g0;
  int missed = 0;
  for (std::size_t i = 0; i < cycle.size(); ++i) {
    if (cycle[i].kind == Dependency::wr) out = Shape::g1c;
    if (cycle[i].kind != Dependency::rw) continue;
    if (cycle[(i + 1) % cycle.size()].kind == Dependency::rw) return Shape::g2;
    ++missed;
  }
  return missed == 0 ? out : missed == 1 ? Shape::single : Shape::nonadjacent;
}

struct Sample {
  explicit Sample(std::uint64_t seed) {
    Turn dice(ClientId(1), 1, seed);
    const auto below = [&](std::uint32_t bound) {
      return static_cast<std::uint32_t>(dice.below(bound));
    };
    for (std::uint32_t left = 4 + below(10); left > 0; --left) {
      const auto kind = static_cast<Dependency>(std::min(below(4), 2U));
      const Edge edge{{below(kSize)}, {below(kSize)}, kNone, kind};
      graph.add(edge);
      edges.push_back(edge);
    }
    if (below(4) == 0) {
      const std::vector<End> sources{{below(kSize)}, {below(kSize)}, {below(kSize)}};
      const std::vector<Target> targets{{{below(2)}}, {{2 + below(2)}}, {{4 + below(3)}}};
      graph.add_all(Dependency::rw, Order::data, sources, targets);
      for (const End& source : sources) {
        for (const Target& each : targets)
          edges.push_back({source, each.end, kNone, Dependency::rw});
      }
    }
    algo::erase_if(edges, [](const Edge& edge) { return edge.from.vertex == edge.to.vertex; });
    shortest.fill(kNone);
    for (std::uint32_t start = 0; start < kSize; ++start) extend(start, start, 0);
  }

  void extend(std::uint32_t start, std::uint32_t at, std::uint32_t visited) {
    for (const Edge& edge : edges) {
      const std::uint32_t to = edge.to.vertex;
      if (edge.from.vertex != at || to < start || (visited >> to & 1U) != 0) continue;
      path.push_back(edge);
      if (to == start) {
        std::uint32_t& length = shortest[static_cast<std::size_t>(shape_of(path))];
        length = std::min(length, size_of(path));
      } else {
        extend(start, to, visited | 1U << to);
      }
      path.pop_back();
    }
  }

  // The most severe shape that it has, or else one more than the last.
  [[nodiscard]] std::size_t worst() const {
    std::size_t out = 0;
    while (out < shortest.size() && shortest[out] == kNone) ++out;
    return out;
  }

  void require_real(const Cycle& cycle) const {
    REQUIRE(shape_of(cycle.edges) == cycle.shape);
    std::uint32_t visited = 0;
    for (std::size_t i = 0; i < cycle.edges.size(); ++i) {
      const Edge& edge = cycle.edges[i];
      REQUIRE(edge.to.vertex == cycle.edges[(i + 1) % cycle.edges.size()].from.vertex);
      REQUIRE((visited >> edge.to.vertex & 1U) == 0);
      visited |= 1U << edge.to.vertex;
      REQUIRE(algo::any_of(edges, [&](const Edge& each) {
        return each.from.vertex == edge.from.vertex && each.to.vertex == edge.to.vertex &&
               each.kind == edge.kind;
      }));
    }
  }

  Dependencies graph{kSize};
  std::vector<Edge> edges;  // the same without junctions
  std::vector<Edge> path;
  std::array<std::uint32_t, 5> shortest{};  // by Shape
};

TEST_CASE("transactions: the search finds the shortest cycle of the most severe kind") {
  const Models models = parse_models("serializable").value();
  std::array<int, 6> samples{};
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    CAPTURE(seed);
    const Sample sample(seed);
    ++samples[sample.worst()];
    const Cycles cycles = find_cycles(sample.graph, models);
    REQUIRE(cycles.found.empty() == (sample.worst() == sample.shortest.size()));
    for (const Cycle& cycle : cycles.found) sample.require_real(cycle);
    if (cycles.found.empty()) continue;
    REQUIRE(static_cast<std::size_t>(cycles.found[0].shape) == sample.worst());
    REQUIRE(cycles.found[0].edges.size() == sample.shortest[sample.worst()]);
  }
  for (const int count : samples) CHECK(count > 0);
}

TEST_CASE("transactions: a search without a budget gives the right verdict or none") {
  int undecided = 0;
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    CAPTURE(seed);
    const Sample sample(seed);
    for (const char* name : {"consistent-view", "snapshot-isolation", "serializable"}) {
      const Models models = parse_models(name).value();
      const Shape forbidden = models[0]->strength.shape;
      const Cycles cycles = find_cycles(sample.graph, models, {.fixed = seed % 4, .per_edge = 0});
      for (const Cycle& cycle : cycles.found) sample.require_real(cycle);
      if (cycles.is_complete) {
        REQUIRE(cycles.found.empty() == (sample.worst() > static_cast<std::size_t>(forbidden)));
      } else {
        REQUIRE(forbidden == Shape::single);
        ++undecided;
      }
    }
  }
  CHECK(undecided > 0);
}

TEST_CASE("transactions: the graph stays linear where all transactions depend on each other") {
  constexpr std::uint32_t kHalf = 1'000;
  History history;
  std::vector<End> sources;
  std::vector<Target> targets;
  for (std::uint32_t i = 0; i < 2 * kHalf; ++i) {
    const std::uint64_t call = i < kHalf ? 1 : 3;
    history.operations.push_back(
        {.outcome = Outcome::ok, .process = i, .call = call, .end = call + 1});
    sources.push_back({i});
    targets.push_back({{i}});
  }
  Dependencies graph(2 * kHalf);
  graph.add_all(Dependency::rw, Order::data, sources, targets);
  graph.add_orders(history, Order::realtime);
  CHECK(graph.edges().size() < 12 * history.operations.size());
}

}  // namespace rejoin::sim::history::transactions::cycles_test
