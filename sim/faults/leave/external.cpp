#include "sim/faults/leave/external.hpp"

#include <memory>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "sim/kernel/operable.hpp"

namespace rejoin::sim::faults::leave {

namespace {

constexpr Duration kLookEvery = 20ms;
constexpr Duration kRetryAfter = 1s;
constexpr Duration kShutdownMax = 30s;  // as for `stop`

class Departure : public std::enable_shared_from_this<Departure> {
 public:
  Departure(const FaultSite& site, Address host)
      : kernel_(site.kernel),
        agenda_(site.agenda),
        host_(host),
        order_(system_on(site.schedule->cluster, NodeId(host.value)).sharding.leave),
        timeout_(site.params.get<Duration>("timeout")),
        drain_max_(site.schedule->limits.settle) {}

  [[nodiscard]] bool has_left() const { return has_left_; }

  void on_fact(const FactSource& source, const Fact& fact) {
    if (source.node.value != host_.value) return;
    const auto* const halted = std::get_if<fact::ProcessHalted>(&fact);
    has_left_ = has_left_ || (halted != nullptr && halted->code == HaltCode::departed);
    if (is_any<fact::ProcessStarted>(fact)) {
      errand_.reset();
      enter(Phase::ordering);
    }
  }

  void look() {
    if (has_left_) return;
    waited_ = agenda_.awaits_end_of_fault() ? 0ns : waited_ + kLookEvery;
    const bool is_up = kernel_.is_up(host_);
    if (waited_ > timeout_ && (phase_ == Phase::ordering || !is_up)) return give_up();
    if (is_up) {
      Operable* const machine = kernel_.operable(host_);
      // Handlers and libraries get no signals.
      machine == nullptr ? kernel_.retire(host_) : advance(*machine);
    }
    agenda_.after(kLookEvery, [self = shared_from_this()] { self->look(); });
  }

 private:
  enum class Phase : std::uint8_t { ordering, draining, stopping };

  void enter(Phase phase) {
    phase_ = phase;
    waited_ = 0ns;
  }

  void advance(Operable& machine) {
    switch (phase_) {
      case Phase::ordering:
        // Another step that stops the node will also start it again.
        if (machine.stops() != 0 || machine.stage() == Operable::Stage::starting) return;
        return order_.empty() ? stop(machine) : give_order(machine);
      case Phase::draining:
        if (waited_ <= drain_max_) return;
        warn("leave-without-exit",
             " had not exited " + to_text(drain_max_) +
                 " after `leave` succeeded (limits.settle), so it was stopped");
        return stop(machine);
      case Phase::stopping:
        if (machine.stage() != Operable::Stage::stopped) {
          if (waited_ <= kShutdownMax) return;
          warn("stop-timed-out",
               " did not stop within " + to_text(kShutdownMax) + ", and was killed");
        }
        return kernel_.retire(host_);
    }
  }

  void give_order(Operable& machine) {
    if (errand_ != nullptr && !errand_->is_over) return;
    if (errand_ != nullptr && errand_->failure.empty()) return enter(Phase::draining);
    if (errand_ != nullptr) {
      last_failure_ = "it ended with " + errand_->failure +
                      (errand_->output.empty() ? "" : "; its output:\n" + errand_->last_lines());
      if (kernel_.now() < ordered_ + kRetryAfter) return;
    }
    ordered_ = kernel_.now();
    errand_ = std::make_shared<Errand>(Errand{.command = order_.command});
    machine.leave(errand_);
  }

  void stop(Operable& machine) {
    machine.stop("TERM");
    enter(Phase::stopping);
  }

  void give_up() {
    const std::string order = order_.empty() ? "leave" : order_.request + order_.command;
    agenda_.release_step('`' + order + "` on " + to_name(host_) + " to succeed within " +
                         to_text(timeout_) + ", but " +
                         (kernel_.is_up(host_) ? last_failure_ : "the node is down"));
  }

  void warn(const DiagnosisCode& code, const std::string& predicate) {
    const DeclaredDiagnosis warning{code, to_name(host_) + predicate, {{"node", to_name(host_)}}};
    for (const Fact& each : warning_facts(warning))
      kernel_.publish({.node = NodeId(host_.value), .client = {}, .incarnation = {}}, each);
  }

  Kernel& kernel_;
  Agenda& agenda_;
  const Address host_;
  const RequestSpec order_;
  const Duration timeout_;
  const Duration drain_max_;
  Phase phase_ = Phase::ordering;
  Duration waited_{};  // in this phase, since the last fault
  std::shared_ptr<Errand> errand_;
  MonotonicTime ordered_{};
  std::string last_failure_ = "it did not end";
  bool has_left_ = false;
};

}  // namespace

Injection leave_external(FaultSite& site, const std::vector<Address>& hosts) {
  std::vector<std::shared_ptr<Departure>> all;
  for (const Address host : hosts) {
    const auto departure = all.emplace_back(std::make_shared<Departure>(site, host));
    site.agenda.watch_reports([departure](const FactSource& source, const Fact& fact) {
      departure->on_fact(source, fact);
    });
    departure->look();
  }
  return {.touched = hosts.size(), .did = [all] {
            return static_cast<std::uint64_t>(algo::count_if(all, &Departure::has_left));
          }};
}

}  // namespace rejoin::sim::faults::leave
