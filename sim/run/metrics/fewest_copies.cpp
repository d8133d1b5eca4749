#include "sim/run/metrics/fewest_copies.hpp"

#include <algorithm>
#include <variant>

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
    std::int64_t copies = 0;
    for (const auto& [node, partition, held] : history->stored->holders) {
      if (node->up && partition == history->partition && held && held->any_origin(is_current)) {
        ++copies;
      }
    }
    fewest_ = std::min(fewest_.value_or(copies), copies);
  }
}

}  // namespace rejoin::sim
