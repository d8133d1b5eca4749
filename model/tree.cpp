#include "model/tree.hpp"

#include <boost/intrusive/rbtree_algorithms.hpp>

namespace rejoin::tree_detail {

namespace {

struct NodeTraits {
  using node = Node;
  using node_ptr = Node*;
  using const_node_ptr = const Node*;
  using color = bool;

  static Node* get_parent(const Node* of) { return of->parent; }
  static Node* get_left(const Node* of) { return of->left; }
  static Node* get_right(const Node* of) { return of->right; }
  static bool get_color(const Node* of) { return of->is_black; }
  static void set_parent(Node* of, Node* parent) { of->parent = parent; }
  static void set_left(Node* of, Node* left) { of->left = left; }
  static void set_right(Node* of, Node* right) { of->right = right; }
  static void set_color(Node* of, bool is_black) { of->is_black = is_black; }
  static bool black() { return true; }
  static bool red() { return false; }
};
using RedBlack = boost::intrusive::rbtree_algorithms<NodeTraits>;

}  // namespace

Node* next(Node* node) noexcept {
  return RedBlack::next_node(node);
}

Node* previous(Node* node) noexcept {
  return RedBlack::prev_node(node);
}

void Links::link_before(Node* position, Node* node) noexcept {
  RedBlack::insert_before(&header_, position, node);
  ++size_;
}

void Links::unlink(Node* node) noexcept {
  RedBlack::erase(&header_, node);
  --size_;
}

void Links::unlink_all(void (*dispose)(Node*)) noexcept {
  RedBlack::clear_and_dispose(&header_, dispose);
  size_ = 0;
}

void Links::take(Links& other) noexcept {
  if (other.empty()) return;
  header_ = other.header_;
  header_.parent->parent = &header_;
  size_ = std::exchange(other.size_, 0);
  RedBlack::init_header(&other.header_);
}

}  // namespace rejoin::tree_detail
