#include "sim/servers/host/supervisor/start_order.hpp"

#include <algorithm>

#include "model/roles.hpp"
#include "sim/servers/host/container/node_options.hpp"
#include "sim/servers/host/supervisor/supervisor.hpp"

namespace rejoin::sim::real {

namespace start_order {
namespace {

using Milestone = StartCondition::Kind;

constexpr Duration kLookEvery = 100ms;
constexpr Duration kCheckEvery = 1s;
constexpr Duration kCheckMax = 30s;  // Docker's default
constexpr Duration kHealthyWithin = 2min;
constexpr Duration kCompletedWithin = 5min;

}  // namespace
}  // namespace start_order

bool StartOrder::has_reached(NodeId node, StartCondition::Kind milestone) const {
  return node_.cluster().milestones.contains({node, milestone});
}

void StartOrder::reach(StartCondition::Kind milestone) {
  node_.cluster().milestones.emplace(node_.machine().node(), milestone);
}

bool StartOrder::has_completed() const {
  return has_reached(node_.machine().node(), start_order::Milestone::completed);
}

void StartOrder::await_turn(const std::function<void()>& start) {
  bool is_due = true;
  for (const auto& [other, condition] : node_.options().deployment.container.start_after) {
    if (has_reached(other, condition.kind)) seen_.emplace(other, node_.now());
    is_due =
        is_due && seen_.contains(other) && node_.now() - seen_.at(other) >= condition.delay.count();
  }
  if (is_due || has_reached(node_.machine().node(), start_order::Milestone::started))
    return start();
  node_.after(start_order::kLookEvery, [this, start] { await_turn(start); });
}

bool StartOrder::is_health_awaited() const {
  const NodeId self = node_.machine().node();
  const auto awaits = [self](const Container& container) {
    const auto found = container.start_after.find(self);
    return found != container.start_after.end() &&
           found->second.kind == start_order::Milestone::healthy;
  };
  for (const SystemOptions* const system : systems_in(node_.cluster().schedule->cluster)) {
    if (awaits(system->deployment.container)) return true;
    for (const auto& [node, variant] : system->deployment.per_node) {
      if (awaits(variant.container)) return true;
    }
  }
  return false;
}

void StartOrder::on_started() {
  reach(start_order::Milestone::started);
  started_ = node_.now();
  health_command_ = node_.options().deployment.container.healthy;
  if (health_command_.empty()) {
    if (!is_health_awaited()) return;
    health_command_ = command_text(image_of(node_.options()).health_check);
  }
  node_.after(start_order::kCheckEvery, [this] { check_health(); });
}

void StartOrder::check_health() {
  if (has_reached(node_.machine().node(), start_order::Milestone::healthy)) return;
  const auto conclude = [this](bool is_healthy) {
    if (is_healthy) return reach(start_order::Milestone::healthy);
    node_.after(start_order::kCheckEvery, [this] { check_health(); });
  };
  if (health_command_.empty()) return conclude(is_ready_());
  const auto check = std::make_shared<Errand>(Errand{.command = health_command_, .is_quiet = true});
  supervisor_.run_now(check, [this, check, conclude] {
    last_check_ = check;
    conclude(check->failure.empty());
  });
  node_.after(start_order::kCheckMax, [this, check, conclude] {
    if (check->is_over) return;
    supervisor_.abort(check);
    last_check_ = std::make_shared<Errand>(*check);
    last_check_->failure = "no end within " + rejoin::to_text(start_order::kCheckMax);
    conclude(false);
  });
}

Operable::Stage StartOrder::stage_max() const {
  if (node_.options().deployment.is_one_shot)
    return has_completed() ? Operable::Stage::ready : Operable::Stage::starting;
  const bool is_unhealthy = !health_command_.empty() &&
                            !has_reached(node_.machine().node(), start_order::Milestone::healthy);
  return is_unhealthy ? Operable::Stage::listening : Operable::Stage::ready;
}

std::string StartOrder::problem() const {
  const bool is_one_shot = node_.options().deployment.is_one_shot;
  const Duration limit =
      std::max(node_.options().params.get<Duration>("listens_within"),
               is_one_shot ? start_order::kCompletedWithin : start_order::kHealthyWithin);
  if (!started_ || node_.now() - *started_ < limit.count() || stage_max() == Operable::Stage::ready)
    return {};
  const std::string name = to_name(node_.machine().node());
  const std::string when = " after " + rejoin::to_text(limit);
  if (is_one_shot) return "the one-shot program of " + name + " has not ended" + when;
  if (last_check_ == nullptr) return {};
  return name + " is not healthy" + when + ": `" + health_command_ + "` fails with " +
         last_check_->failure +
         (last_check_->output.empty() ? "" : "; its output:\n" + last_check_->last_lines());
}

}  // namespace rejoin::sim::real
