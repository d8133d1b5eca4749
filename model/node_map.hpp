// Tables by node. Nodes are counted from 1 and few are missing, so an id says where to look.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/ids.hpp"

namespace rejoin {

// std::lower_bound among items whose `id` ascends strictly from 1 or more; O(log of the number of
// ids below `node` that are missing).
template <class Items, class Member, class Id>
[[nodiscard]] REJOIN_INLINE inline auto place_of(Items& items, Member id, Id node) {
  const std::size_t unmoved = std::size_t{node.value} - 1;
  const auto place = [&items](std::size_t at) {
    return items.begin() + static_cast<std::ptrdiff_t>(at);
  };
  if (unmoved < items.size() && (*place(unmoved)).*id == node) [[likely]]
    return place(unmoved);
  if (items.empty() || node.is_none()) return items.begin();
  const std::size_t last = std::min(unmoved, items.size() - 1);
  const Id there = (*place(last)).*id;
  if (there < node) return place(last + 1);
  return std::partition_point(place(last - std::min<std::size_t>(there.value - node.value, last)),
                              place(last), [&](const auto& item) { return item.*id < node; });
}

// As std::map<NodeId, Value>, on the wire too, in one array: a new or erased node moves the others.
template <class Value>
class NodeMap {
 public:
  using key_type = NodeId;
  using mapped_type = Value;
  using Item = std::pair<NodeId, Value>;

  [[nodiscard]] auto begin() const { return items_.begin(); }
  [[nodiscard]] auto end() const { return items_.end(); }
  [[nodiscard]] auto begin() { return items_.begin(); }
  [[nodiscard]] auto end() { return items_.end(); }
  [[nodiscard]] std::size_t size() const { return items_.size(); }
  [[nodiscard]] bool empty() const { return items_.empty(); }

  // Null when the node is absent.
  [[nodiscard]] Value* find(NodeId node) {
    const auto at = place_of(items_, &Item::first, node);
    return at != items_.end() && at->first == node ? &at->second : nullptr;
  }
  [[nodiscard]] const Value* find(NodeId node) const {
    return const_cast<NodeMap*>(this)->find(node);
  }
  [[nodiscard]] bool contains(NodeId node) const { return find(node) != nullptr; }
  [[nodiscard]] const Value& at(NodeId node) const {
    const Value* const found = find(node);
    CHECK_THAT(found != nullptr);
    return *found;
  }

  // `node` is not none.
  Value& operator[](NodeId node) {
    const auto at = place_of(items_, &Item::first, node);
    if (at != items_.end() && at->first == node) return at->second;
    return items_.emplace(at, node, Value{})->second;
  }
  template <class Predicate>
  void erase_if(Predicate predicate) {
    algo::erase_if(items_, predicate);
  }
  void erase(NodeId node) {
    erase_if([node](const Item& item) { return item.first == node; });
  }
  void clear() { items_.clear(); }

  friend bool operator==(const NodeMap&, const NodeMap&) = default;

 private:
  std::vector<Item> items_;
};

}  // namespace rejoin
