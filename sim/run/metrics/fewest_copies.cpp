#include "sim/run/metrics/fewest_copies.hpp"

#include <algorithm>
#include <variant>

#include "model/algo.hpp"

namespace rejoin::sim {

void FewestCopies::on_change(const Fact& fact) {
  if (fewest_ == 0) return;
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->stored) count(world_.history_of(written->key));
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    const Operation& operation = returned->operation;
    if (operation.result == ResultKind::ok) count(world_.history_of(operation.key));
  } else {
    for (const KeyHistory* history : world_.histories()) count(history);
    count_preloaded();
  }
}

// A node that has not started yet is about to.
void FewestCopies::count_preloaded() {
  for (std::uint32_t p = 0; world_.untouched_keys() != 0 && p < world_.partition_count(); ++p) {
    if (world_.untouched_keys(PartitionId(p)) == 0) continue;
    const std::int64_t copies = algo::count_if(
        world_.first_owners(PartitionId(p)),
        [this](NodeId id) { return world_.node(id).up || world_.node(id).starts == 0; });
    fewest_ = std::min(fewest_.value_or(copies), copies);
  }
}

void FewestCopies::count(const KeyHistory* history) {
  if (history == nullptr) return;
  for (const std::size_t newest : history->newest) {
    const Operation& write = history->writes[newest];
    if (write.kind == OperationKind::remove) continue;
    const auto is_current = [&](RequestId origin) {
      return origin == write.id ||
             (world_.find_write(origin) != nullptr && !world_.older(origin, write.id));
    };
    const auto is_logged = [&](NodeId node) {
      return world_.node(node).up && world_.logs().awaits_apply(node, write.id);
    };
    const std::vector<NodeId>& owners = world_.map().owners_of(history->partition);
    std::int64_t copies = algo::count_if(owners, is_logged);
    for (const auto& [node, partition, held] : history->stored->holders) {
      const bool is_counted = is_logged(node->node) && algo::count(owners, node->node) != 0;
      if (node->up && partition == history->partition && held && held->any_origin(is_current) &&
          !is_counted)
        ++copies;
    }
    fewest_ = std::min(fewest_.value_or(copies), copies);
  }
}

}  // namespace rejoin::sim
