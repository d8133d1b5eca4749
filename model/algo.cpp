#include "model/algo.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

namespace rejoin::algo {

void sort_items(Sortable& items, std::size_t size) {
  std::size_t sorted = 1;
  while (sorted < size && !items.is_before(sorted, sorted - 1)) ++sorted;
  if (sorted >= size) return;

  std::vector<std::size_t> source(size);  // for each position, where its item is now
  std::iota(source.begin(), source.end(), 0);
  std::stable_sort(source.begin(), source.end(),
                   [&items](std::size_t a, std::size_t b) { return items.is_before(a, b); });
  // The item at `start` travels along its cycle, and each swap puts another one in its place.
  for (std::size_t start = 0; start < size; ++start) {
    std::size_t at = start;
    for (; source[at] != start; at = std::exchange(source[at], at)) items.swap(at, source[at]);
    source[at] = at;
  }
}

}  // namespace rejoin::algo
