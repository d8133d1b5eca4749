// A sync mechanism: who returns copies all that it owns from every replica.
#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/sync_manager.hpp"

namespace {

using namespace rejoin;

class CopyBack final : public Mechanism {
 public:
  explicit CopyBack(SyncManager& manager) : manager_(manager) {}

  void on_return(const std::vector<Owned>& owned) override {
    for (const Owned& each : owned) copy(each.partition, manager_.replicas_of(each.partition));
  }
  void on_partition_change(const PartitionNeeded& change) override {
    copy(change.partition, change.sources);
  }
  [[nodiscard]] bool repairs_on_return(const Owned& /*owned*/) const override { return true; }
  [[nodiscard]] bool repairs_on_change() const override { return true; }

 private:
  void copy(PartitionId partition, std::vector<NodeId> sources) {
    manager_.repair({.partition = partition,
                     .sources = std::move(sources),
                     .rule = SourceRule::all,
                     .mechanism = "copy-back"});
  }

  SyncManager& manager_;
};

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = "copy-back",
    .help = "Copies everything back from every replica",
    .details = "Whoever returns, or gains a partition, asks all who have it.",
    .params = {},
    .repairs = [](const Params& /*params*/) { return true; },
    .make = [](SyncManager& manager, const Params& /*params*/) -> std::unique_ptr<Mechanism> {
      return std::make_unique<CopyBack>(manager);
    },
});

}  // namespace
