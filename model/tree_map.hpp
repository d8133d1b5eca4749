// TreeMap and TreeSet behave like std::map and std::set, and convert to and from them.
//
// They exist for the sake of compile time. The project has about a thousand kinds of maps, and each
// std::map instantiates its own red-black tree. These share one (model/tree.hpp).
//
// They differ in three ways: the order is always `operator<`, `emplace` takes the key and then the
// arguments of the value, and `at` fails a CHECK instead of throwing.
#pragma once

#include <initializer_list>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "model/check.hpp"
#include "model/tree.hpp"

namespace rejoin {

template <class K, class V>
class TreeMap : public tree_detail::Tree<K, std::pair<const K, V>> {
  using Item = std::pair<const K, V>;
  using Base = tree_detail::Tree<K, Item>;
  using Node = tree_detail::Node;

 public:
  using mapped_type = V;
  using typename Base::iterator;
  using typename Base::Lookup;
  using Inserted = tree_detail::Inserted<iterator>;

  constexpr TreeMap() noexcept = default;
  TreeMap(std::initializer_list<Item> items) { insert(items); }
  template <class Iterator>
  TreeMap(Iterator from, Iterator to) {
    insert(from, to);
  }
  template <class... Options>
  TreeMap(const std::map<K, V, Options...>& items) : TreeMap(items.begin(), items.end()) {}
  template <class... Options>
  operator std::map<K, V, Options...>() const {
    return {this->begin(), this->end()};
  }

  V& operator[](Lookup key) { return try_emplace(key).first->second; }
  [[nodiscard]] V& at(Lookup key) { return value_of(key); }
  [[nodiscard]] const V& at(Lookup key) const { return value_of(key); }

  // None of these replaces a value, or uses `arguments` if the key is present.
  template <class... Arguments>
  Inserted try_emplace(Lookup key, Arguments&&... arguments) {
    return emplace_at(this->first_from(key), key, static_cast<Arguments&&>(arguments)...);
  }
  template <class... Arguments>
  Inserted emplace(Lookup key, Arguments&&... arguments) {
    return emplace_at(this->first_from(key), key, static_cast<Arguments&&>(arguments)...);
  }
  // Takes constant time if the key is above all others.
  template <class... Arguments>
  Inserted emplace_last(Lookup key, Arguments&&... arguments) {
    return emplace_at(this->first_from_end(key), key, static_cast<Arguments&&>(arguments)...);
  }
  using Base::insert;
  Inserted insert(Item item) { return emplace(item.first, std::move(item.second)); }
  void insert(std::initializer_list<Item> items) { insert(items.begin(), items.end()); }
  template <class Iterator>
  void insert(Iterator from, Iterator to) {
    for (; from != to; ++from) emplace_last((*from).first, (*from).second);
  }

  template <class Value = V>
  Inserted insert_or_assign(Lookup key, Value&& value) {
    Node* const at = this->first_from(key);
    if (!this->is_at(at, key)) return emplace_at(at, key, static_cast<Value&&>(value));
    Base::item_at(at).second = static_cast<Value&&>(value);
    return {{{at}}, false};
  }

 private:
  [[nodiscard]] V& value_of(Lookup key) const {
    Node* const node = this->node_of(key);
    CHECK_THAT(node != this->past_last());
    return Base::item_at(node).second;
  }

  template <class... Arguments>
  static Item item_of(Lookup key, Arguments&&... arguments) {
    if constexpr (sizeof...(Arguments) == 1) {  // This needs no tuple of the argument's type.
      return Item(key, static_cast<Arguments&&>(arguments)...);
    } else {
      return Item(std::piecewise_construct, std::tuple<Lookup>(key),
                  std::tuple<Arguments&&...>(static_cast<Arguments&&>(arguments)...));
    }
  }

  // `at` is first_from(key).
  template <class... Arguments>
  Inserted emplace_at(Node* at, Lookup key, Arguments&&... arguments) {
    if (this->is_at(at, key)) return {{{at}}, false};
    Node* const node =
        new tree_detail::Holder<Item>{{}, item_of(key, static_cast<Arguments&&>(arguments)...)};
    this->link_before(at, node);
    return {{{node}}, true};
  }
};

template <class K>
class TreeSet : public tree_detail::Tree<K, K> {
  using Base = tree_detail::Tree<K, K>;
  using Node = tree_detail::Node;

 public:
  using typename Base::iterator;
  using typename Base::Lookup;
  using Inserted = tree_detail::Inserted<iterator>;

  constexpr TreeSet() noexcept = default;
  TreeSet(std::initializer_list<K> items) { insert(items); }
  template <std::input_iterator Iterator>
  TreeSet(Iterator from, Iterator to) {
    insert(from, to);
  }
  template <class... Options>
  TreeSet(const std::set<K, Options...>& items) : TreeSet(items.begin(), items.end()) {}
  template <class... Options>
  operator std::set<K, Options...>() const {
    return {this->begin(), this->end()};
  }

  using Base::insert;
  Inserted insert(Lookup key) { return insert_at(this->first_from(key), key); }
  void insert(std::initializer_list<K> items) { insert(items.begin(), items.end()); }
  template <std::input_iterator Iterator>
  void insert(Iterator from, Iterator to) {
    for (; from != to; ++from) {
      const auto& key = *from;
      insert_at(this->first_from_end(key), key);
    }
  }
  template <class... Arguments>
  Inserted emplace(Arguments&&... arguments) {
    return insert(K(static_cast<Arguments&&>(arguments)...));
  }

 private:
  // `at` is first_from(key).
  Inserted insert_at(Node* at, Lookup key) {
    if (this->is_at(at, key)) return {{{at}}, false};
    Node* const node = new tree_detail::Holder<K>{{}, K(key)};
    this->link_before(at, node);
    return {{{node}}, true};
  }
};

template <std::input_iterator Iterator>
TreeSet(Iterator, Iterator) -> TreeSet<std::iter_value_t<Iterator>>;

}  // namespace rejoin
