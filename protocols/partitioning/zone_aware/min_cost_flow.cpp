// The primal-dual method (Ahuja, Magnanti and Orlin, "Network Flows", section 9.8): one shortest
// path search and one maximum flow for each distinct path cost. Boost's own solver searches once
// for each unit of flow, which is thousands of times more often here.
#include "protocols/partitioning/zone_aware/min_cost_flow.hpp"

#include <algorithm>
#include <boost/graph/compressed_sparse_row_graph.hpp>
#include <boost/graph/dijkstra_shortest_paths_no_color_map.hpp>
#include <boost/graph/push_relabel_max_flow.hpp>
#include <boost/property_map/function_property_map.hpp>
#include <limits>
#include <numeric>
#include <utility>

namespace rejoin::partitioning::zone_aware {

namespace {

using Graph =
    boost::compressed_sparse_row_graph<boost::directedS, boost::no_property, boost::no_property,
                                       boost::no_property, std::uint32_t>;
using Arc = Graph::edge_descriptor;

constexpr std::int64_t kUnreachable = std::numeric_limits<std::int64_t>::max() / 4;

// Each edge and its reverse are arcs, ordered by the vertex that they leave.
class Residual {
 public:
  Residual(std::uint32_t vertices, const std::vector<FlowEdge>& edges)
      : ends_(2 * edges.size()),
        reverse_(ends_.size()),
        room_(ends_.size()),
        cost_(ends_.size()),
        potential_(vertices) {
    std::vector<std::uint32_t> next(vertices + 1);
    for (const FlowEdge& edge : edges) {
      ++next[edge.from + 1];
      ++next[edge.to + 1];
    }
    std::partial_sum(next.begin(), next.end(), next.begin());
    for (const FlowEdge& edge : edges) {
      const std::uint32_t forth = next[edge.from]++;
      const std::uint32_t back = next[edge.to]++;
      ends_[forth] = {edge.from, edge.to};
      ends_[back] = {edge.to, edge.from};
      reverse_[forth] = back;
      reverse_[back] = forth;
      room_[forth] = edge.capacity;
      cost_[forth] = edge.cost;
      cost_[back] = -edge.cost;
      backward_.push_back(back);
    }
    graph_ = Graph(boost::edges_are_sorted, ends_.begin(), ends_.end(), vertices);
  }

  // Gives the arcs of all shortest paths a reduced cost of 0. False if the sink is out of reach.
  bool update_potentials() {
    std::vector<std::int64_t> distance(potential_.size());
    const auto length = [this](Arc arc) {
      return room_[arc.idx] == 0 ? kUnreachable : reduced_cost(arc.idx);
    };
    boost::dijkstra_shortest_paths_no_color_map(
        graph_, kSource, boost::dummy_property_map(), distance.data(),
        boost::make_function_property_map<Arc>(length), get(boost::vertex_index, graph_),
        std::less<>(), std::plus<>(), kUnreachable, std::int64_t{0},
        boost::default_dijkstra_visitor());
    if (distance[kSink] >= kUnreachable) return false;
    for (std::size_t v = 0; v < distance.size(); ++v)
      potential_[v] += std::min(distance[v], distance[kSink]);
    return true;
  }

  // Sends as much as possible over the arcs with a reduced cost of 0.
  void saturate() {
    std::vector<std::uint32_t> chosen;
    std::vector<std::uint32_t> position(ends_.size());
    std::vector<std::pair<std::uint32_t, std::uint32_t>> ends;
    std::vector<std::int32_t> capacity;
    for (std::uint32_t arc = 0; arc < ends_.size(); ++arc) {
      if (reduced_cost(arc) != 0) continue;
      position[arc] = static_cast<std::uint32_t>(chosen.size());
      chosen.push_back(arc);
      ends.push_back(ends_[arc]);
      // No simple path enters the source.
      capacity.push_back(ends_[arc].second == kSource ? 0 : room_[arc]);
    }
    Graph graph(boost::edges_are_sorted, ends.begin(), ends.end(),
                static_cast<std::uint32_t>(potential_.size()));
    std::vector<Arc> reverse;
    reverse.reserve(chosen.size());
    for (const std::uint32_t arc : chosen)
      reverse.emplace_back(ends_[arc].second, position[reverse_[arc]]);
    std::vector<std::int32_t> left(chosen.size());
    const auto by_arc = [&graph](auto& values) {
      return boost::make_iterator_property_map(values.data(), get(boost::edge_index, graph));
    };
    boost::push_relabel_max_flow(graph, kSource, kSink, by_arc(capacity), by_arc(left),
                                 by_arc(reverse), get(boost::vertex_index, graph));
    for (std::size_t i = 0; i < chosen.size(); ++i) room_[chosen[i]] += left[i] - capacity[i];
  }

  [[nodiscard]] std::vector<std::int32_t> flows() const {
    std::vector<std::int32_t> out;
    out.reserve(backward_.size());
    for (const std::uint32_t arc : backward_) out.push_back(room_[arc]);
    return out;
  }

 private:
  [[nodiscard]] std::int64_t reduced_cost(std::uint32_t arc) const {
    return cost_[arc] + potential_[ends_[arc].first] - potential_[ends_[arc].second];
  }

  Graph graph_;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> ends_;
  std::vector<std::uint32_t> reverse_;
  std::vector<std::int32_t> room_;
  std::vector<std::int32_t> cost_;
  std::vector<std::int64_t> potential_;  // by vertex
  std::vector<std::uint32_t> backward_;  // by edge
};

}  // namespace

std::vector<std::int32_t> min_cost_flow(std::uint32_t vertices,
                                        const std::vector<FlowEdge>& edges) {
  Residual network(vertices, edges);
  while (network.update_potentials()) network.saturate();
  return network.flows();
}

}  // namespace rejoin::partitioning::zone_aware
