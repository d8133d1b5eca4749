// A resolver of an application's own: of concurrent values the longest stays.
#include <algorithm>

#include "protocols/versions/conflict.hpp"

#include "model/sized_value.hpp"

namespace rejoin::versions::longest {

namespace {

// A deletion is the shortest of all. Equal values are told apart by their writers, so that all
// replicas choose alike.
std::size_t choose(const std::vector<Sibling>& siblings) {
  const auto longest =
      std::max_element(siblings.begin(), siblings.end(), [](const Sibling& a, const Sibling& b) {
        if (a.deleted != b.deleted) return a.deleted;
        if (value_size(a.value) != value_size(b.value))
          return value_size(a.value) < value_size(b.value);
        if (a.value != b.value) return a.value < b.value;
        return a.origin < b.origin;
      });
  return static_cast<std::size_t>(longest - siblings.begin());
}

[[maybe_unused]] const bool registered = Conflicts::add({
    .name = "longest",
    .help = "Keeps the longest of concurrent values; an example of a custom rule",
    .details = "An example of a rule that compares values. Such a rule must choose the same value "
               "on every replica, whatever the order of arrival, so ties are broken by the value "
               "and then by its writer. Dropped values are counted as lost.",
    .fits = {ConflictSpec::Needs::causality},
    .choose = &choose,
});

}  // namespace

}  // namespace rejoin::versions::longest
