// The search tree behind TreeMap and TreeSet (model/tree_map.hpp).
//
// Invariants:
// 1. Everything that does not compare keys or construct items is compiled once, in tree.cpp.
// 2. Items ascend strictly by `operator<` of their keys.
// 3. An item stays at its address until it is erased, also when the tree is moved.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <iterator>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace rejoin::tree_detail {

struct Node {
  Node* parent = nullptr;
  Node* left = nullptr;
  Node* right = nullptr;
  bool is_black = false;
};

[[nodiscard, gnu::pure]] Node* next(Node* node) noexcept;
[[nodiscard, gnu::pure]] Node* previous(Node* node) noexcept;

// A red-black tree of nodes that it does not own.
class Links {
 public:
  constexpr Links() noexcept : header_{nullptr, &header_, &header_} {}
  Links(const Links&) = delete;
  Links& operator=(const Links&) = delete;

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }

 protected:
  [[nodiscard]] Node* root() const { return header_.parent; }
  [[nodiscard]] Node* first() const { return header_.left; }
  [[nodiscard]] Node* last() const { return header_.right; }
  [[nodiscard]] Node* past_last() const { return const_cast<Node*>(&header_); }

  void link_before(Node* position, Node* node) noexcept;
  void unlink(Node* node) noexcept;
  void unlink_all(void (*dispose)(Node*)) noexcept;
  // Takes the nodes of `other`. This tree must be empty.
  void take(Links& other) noexcept;

 private:
  Node header_;
  std::size_t size_ = 0;
};

template <class Item>
struct Holder : Node {
  Item item;
};

struct Position {
  Node* node = nullptr;
  friend bool operator==(Position a, Position b) { return a.node == b.node; }
};

template <class Item>
struct Iterator : Position {
  using iterator_category = std::bidirectional_iterator_tag;
  using difference_type = std::ptrdiff_t;
  using value_type = std::remove_const_t<Item>;
  using reference = Item&;
  using pointer = Item*;

  Item& operator*() const { return static_cast<Holder<value_type>*>(node)->item; }
  Item* operator->() const { return &static_cast<Holder<value_type>*>(node)->item; }
  Iterator& operator++() {
    node = next(node);
    return *this;
  }
  Iterator& operator--() {
    node = previous(node);
    return *this;
  }
  Iterator operator++(int) { return {{std::exchange(node, next(node))}}; }
  Iterator operator--(int) { return {{std::exchange(node, previous(node))}}; }
  template <class Const, class = std::enable_if_t<std::is_same_v<Const, const Item>>>
  operator Iterator<Const>() const {
    return {{node}};
  }
};

// The result of an insertion: the item with that key, and whether it is new.
template <class Iterator>
struct Inserted {
  Iterator first;
  bool second = false;
};

// Owns an item that has left its tree, or nothing.
template <class Item>
class Extracted {
 public:
  explicit Extracted(Node* node = nullptr) : holder_(static_cast<Holder<Item>*>(node)) {}
  Extracted(Extracted&& other) noexcept : holder_(other.release()) {}
  Extracted& operator=(Extracted&& other) noexcept {
    std::swap(holder_, other.holder_);
    return *this;
  }
  ~Extracted() { delete holder_; }

  [[nodiscard]] bool empty() const { return holder_ == nullptr; }
  explicit operator bool() const { return holder_ != nullptr; }
  [[nodiscard]] Item& value() const { return holder_->item; }
  [[nodiscard]] auto& key() const { return holder_->item.first; }
  [[nodiscard]] auto& mapped() const { return holder_->item.second; }
  [[nodiscard]] Holder<Item>* release() {
    Holder<Item>* const out = holder_;
    holder_ = nullptr;
    return out;
  }

 private:
  Holder<Item>* holder_;
};

// `Item` is `Key` in a set, and a pair of the key and its value in a map.
template <class Key, class Item>
class Tree : public Links {
  static constexpr bool kIsSet = std::is_same_v<Key, Item>;

 public:
  using key_type = Key;
  using value_type = Item;
  using size_type = std::size_t;
  using const_iterator = Iterator<const Item>;
  using iterator = Iterator<std::conditional_t<kIsSet, const Item, Item>>;
  using node_type = Extracted<Item>;
  // Looking for a text needs no std::string.
  using Lookup = std::conditional_t<std::is_same_v<Key, std::string>, std::string_view, const Key&>;

  constexpr Tree() noexcept = default;
  Tree(const Tree& other) : Tree() {
    for (const Item& item : other) link_before(past_last(), new Holder<Item>{{}, item});
  }
  Tree(Tree&& other) noexcept : Links() {
    if (!other.empty()) take(other);
  }
  Tree& operator=(const Tree& other) {
    if (this != &other) *this = Tree(other);
    return *this;
  }
  Tree& operator=(Tree&& other) noexcept {
    if (this == &other) return *this;
    clear();
    take(other);
    return *this;
  }
  ~Tree() { clear(); }

  [[nodiscard]] iterator begin() { return {{first()}}; }
  [[nodiscard]] iterator end() { return {{past_last()}}; }
  [[nodiscard]] const_iterator begin() const { return {{first()}}; }
  [[nodiscard]] const_iterator end() const { return {{past_last()}}; }
  [[nodiscard]] auto rbegin() { return std::reverse_iterator<iterator>(end()); }
  [[nodiscard]] auto rend() { return std::reverse_iterator<iterator>(begin()); }
  [[nodiscard]] auto rbegin() const { return std::reverse_iterator<const_iterator>(end()); }
  [[nodiscard]] auto rend() const { return std::reverse_iterator<const_iterator>(begin()); }

  [[nodiscard]] iterator find(Lookup key) { return {{node_of(key)}}; }
  [[nodiscard]] const_iterator find(Lookup key) const { return {{node_of(key)}}; }
  [[nodiscard]] bool contains(Lookup key) const { return node_of(key) != past_last(); }
  [[nodiscard]] std::size_t count(Lookup key) const { return contains(key) ? 1 : 0; }
  [[nodiscard]] iterator lower_bound(Lookup key) { return {{first_from(key)}}; }
  [[nodiscard]] const_iterator lower_bound(Lookup key) const { return {{first_from(key)}}; }
  [[nodiscard]] iterator upper_bound(Lookup key) { return {{first_above(key)}}; }
  [[nodiscard]] const_iterator upper_bound(Lookup key) const { return {{first_above(key)}}; }

  // Returns the position after the erased items.
  iterator erase(Position at) {
    Node* const after = next(at.node);
    unlink(at.node);
    destroy(at.node);
    return {{after}};
  }
  iterator erase(Position from, Position to) {
    while (from != to) from = erase(from);
    return {{to.node}};
  }
  std::size_t erase(Lookup key) { return extract(key) ? 1 : 0; }
  void clear() {
    if (!empty()) unlink_all(destroy);
  }
  void swap(Tree& other) noexcept { std::swap(*this, other); }

  node_type extract(Position at) {
    unlink(at.node);
    return node_type(at.node);
  }
  node_type extract(Lookup key) {
    Node* const node = node_of(key);
    return node == past_last() ? node_type() : extract(Position{node});
  }
  // Does nothing if `item` is empty, or if its key is present.
  void insert(node_type&& item) {
    if (!item) return;
    Node* const at = first_from(key_of(item.value()));
    if (!is_at(at, key_of(item.value()))) link_before(at, item.release());
  }
  // Moves the items whose keys are not present here. The others stay in `other`.
  void merge(Tree& other) {
    for (iterator at = other.begin(); at != other.end();) {
      const iterator each = at++;
      if (!contains(key_of(*each))) insert(other.extract(each));
    }
  }
  void merge(Tree&& other) { merge(other); }

  friend bool operator==(const Tree& a, const Tree& b) {
    if (a.size() != b.size()) return false;
    const_iterator theirs = b.begin();
    for (const Item& item : a) {
      if (!(item == *theirs++)) return false;
    }
    return true;
  }

 protected:
  static const Key& key_of(const Item& item) {
    if constexpr (kIsSet) {
      return item;  // NOLINT(bugprone-return-const-ref-from-parameter): no item is a temporary
    } else {
      return item.first;
    }
  }
  static Item& item_at(Node* node) { return static_cast<Holder<Item>*>(node)->item; }

  [[nodiscard]] Node* first_from(Lookup key) const {
    Node* out = past_last();
    for (Node* node = root(); node != nullptr;) {
      if (key_at(node) < key) {
        node = node->right;
      } else {
        out = node;
        node = node->left;
      }
    }
    return out;
  }
  // The same in constant time for keys that come in ascending order.
  [[nodiscard]] Node* first_from_end(Lookup key) const {
    return empty() || key_at(last()) < key ? past_last() : first_from(key);
  }
  // `node` is first_from(key).
  [[nodiscard]] bool is_at(Node* node, Lookup key) const {
    return node != past_last() && !(key < key_at(node));
  }
  [[nodiscard]] Node* node_of(Lookup key) const {
    Node* const node = first_from(key);
    return is_at(node, key) ? node : past_last();
  }

 private:
  static Lookup key_at(Node* node) { return key_of(item_at(node)); }
  static void destroy(Node* node) { delete static_cast<Holder<Item>*>(node); }

  [[nodiscard]] Node* first_above(Lookup key) const {
    Node* const node = first_from(key);
    return is_at(node, key) ? next(node) : node;
  }
};

template <class Key, class Item>
std::compare_three_way_result_t<Item> operator<=>(const Tree<Key, Item>& a,
                                                  const Tree<Key, Item>& b) {
  // libc++ 16 has no std::lexicographical_compare_three_way.
  for (auto x = a.begin(), y = b.begin(); x != a.end() && y != b.end(); ++x, ++y) {
    if (const auto order = *x <=> *y; std::is_neq(order)) return order;
  }
  return a.size() <=> b.size();
}

}  // namespace rejoin::tree_detail
