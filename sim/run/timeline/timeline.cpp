#include "sim/run/timeline/timeline.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/hash.hpp"
#include "model/random.hpp"
#include "model/roles.hpp"
#include "model/unmet.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/probes.hpp"
#include "sim/run/timeline/open_orders.hpp"
#include "sim/run/timeline/spare_nodes.hpp"
#include "sim/system/system.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

namespace {

bool needs_running_target(const Step& step) {
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  if (inject == nullptr) return false;
  const FaultSpec& fault = *Faults::find(inject->fault);
  return fault.kind == FaultClass::member || fault.kind == FaultClass::operation ||
         algo::any_of(fault.claims, [](const Claim& claim) {
           return claim.hold == Hold::stills || claim.hold == Hold::cycles;
         });
}

}  // namespace

Timeline::Timeline(const RunView& run, Kernel& kernel, const Observers& observers)
    : schedule_(run.schedule),
      kernel_(kernel),
      world_(run.world),
      observers_(observers),
      system_(*run.running),
      reader_(system_.replicas()),
      events_(schedule_, kernel, world_),
      workload_(run.system->client_options(), nodes_that(schedule_.cluster, &Role::serves),
                system_with_driver(schedule_.cluster) != nullptr),
      steps_(schedule_.timeline.size()) {
  for (std::size_t s = 0; s < steps_.size(); ++s) by_label_[schedule_.timeline[s].label] = s;
}

void Timeline::begin(Duration setup_time) {
  setup_time_ = setup_time;
  if (schedule_.limits.await_system && capabilities_of(schedule_).shows_readiness)
    workload_.retry_final_operations(schedule_.limits.settle);
  if (schedule_.limits.spot_reads && !steps_.empty()) spots_.emplace(schedule_, world_);
  for (std::size_t s = 0; s < steps_.size(); ++s) {
    if (const auto* at = std::get_if<trigger::At>(&schedule_.timeline[s].trigger)) {
      schedule(s, at->time + std::min(setup_time, kForever - at->time));
    }
  }
  if (!steps_.empty()) reach(0);
}

void Timeline::reach(std::size_t step) {
  State& state = steps_[step];
  if (state.phase == Phase::completed && step + 1 < steps_.size()) {
    // An `at` step that is over already.
    return reach(step + 1);
  }
  if (state.phase != Phase::unreached) return;
  // The first step is reached when the timeline starts, which may not be now (start_wait.hpp).
  state.reached = step == 0 ? MonotonicTime(setup_time_) : kernel_.now();
  state.phase = Phase::waiting;
  const Trigger& trigger = schedule_.timeline[step].trigger;
  if (std::holds_alternative<trigger::Next>(trigger)) {
    schedule(step, state.reached);
  } else if (const auto* after = std::get_if<trigger::After>(&trigger)) {
    schedule(step, state.reached + after->delay);
  } else if (const auto* quiet = std::get_if<trigger::Quiet>(&trigger)) {
    check_quiet(step, quiet->length);
  } else if (const auto* when = std::get_if<trigger::When>(&trigger)) {
    if (!state.is_listening) {
      state.wait = events_.begin(*when, schedule_.timeline[step].label);
      watching_.insert(std::ranges::upper_bound(watching_, step), step);
    }
    spare_ += is_spare(step) ? 1U : 0U;
    const bool has_ended =
        when->what == trigger::When::What::ended && steps_[by_label_.at(when->text)].taken_back;
    if (has_ended || state.has_heard || events_.holds(state.wait, *when))
      schedule(step, kernel_.now());
  }
}

// An operator's step usually causes the awaited line or exit before it completes.
void Timeline::listen_early(std::size_t step) {
  if (step == steps_.size() || steps_[step].phase != Phase::unreached) return;
  const auto* const when = std::get_if<trigger::When>(&schedule_.timeline[step].trigger);
  using What = trigger::When::What;
  if (when == nullptr || (when->what != What::logged && when->what != What::halted)) return;
  steps_[step].is_listening = true;
  steps_[step].wait = events_.begin(*when, schedule_.timeline[step].label);
  watching_.insert(std::ranges::upper_bound(watching_, step), step);
}

bool Timeline::is_spare(std::size_t step) const {
  const Step& what = schedule_.timeline[step];
  const auto* const inject = std::get_if<action::Inject>(&what.action);
  const bool may_miss = inject != nullptr && inject->may_miss;
  if (!may_miss || !std::holds_alternative<trigger::When>(what.trigger)) return false;
  return step + 1 == steps_.size() ||
         std::holds_alternative<trigger::At>(schedule_.timeline[step + 1].trigger);
}

void Timeline::dismiss() {
  for (std::size_t step = 0; step < steps_.size(); ++step) {
    if (steps_[step].phase == Phase::waiting && is_spare(step)) {
      steps_[step].phase = Phase::dismissed;
    }
  }
}

void Timeline::schedule(std::size_t step, MonotonicTime at) {
  if (steps_[step].phase == Phase::waiting && is_spare(step)) --spare_;
  steps_[step].phase = Phase::scheduled;
  scheduled_.erase({std::exchange(steps_[step].due, at), step});
  scheduled_.emplace(at, step);
  steps_[step].has_yielded = false;
  control_at(at, step, 0, 0);
}

void Timeline::control_at(MonotonicTime at, std::size_t step, std::size_t act, std::uint64_t key) {
  kernel_.control_at(at, step + act * steps_.size(),
                     mix(hash64(schedule_.timeline[step].label), key));
}

// Fires when nothing has changed for `length`; else looks again when that could be so.
void Timeline::check_quiet(std::size_t step, Duration length) {
  const MonotonicTime since = std::max(steps_[step].reached, world_.last_change());
  const bool open = world_.open_operations() != 0;
  schedule(step, open ? kernel_.now() + length : since + length);
}

void Timeline::on_control(std::uint64_t id) {
  const auto step = static_cast<std::size_t>(id % steps_.size());
  const auto act = static_cast<std::size_t>(id / steps_.size());
  if (act != 0) {
    std::deque<Act>& acts = steps_[step].acts;
    const std::size_t later = steps_[step].acts_planned - act;
    CHECK_THAT(later < acts.size());
    const Act planned = std::exchange(acts[acts.size() - 1 - later], {});
    while (!acts.empty() && !acts.front().run) acts.pop_front();
    if (planned.awaited) --awaited_;
    acting_ = step;
    return planned.run();
  }
  if (steps_[step].phase != Phase::scheduled || has_given_up_ || postpones(step)) return;
  if (const auto* quiet = std::get_if<trigger::Quiet>(&schedule_.timeline[step].trigger)) {
    const MonotonicTime since = std::max(steps_[step].reached, world_.last_change());
    if (world_.open_operations() != 0 || kernel_.now() < since + quiet->length) {
      return check_quiet(step, quiet->length);
    }
  }
  if (steps_[step].has_yielded || !must_yield(step)) return prepare(step);
  steps_[step].has_yielded = true;
  kernel_.control_last(id, static_cast<std::uint32_t>(step));
}

bool Timeline::is_earlier_step_due(std::size_t step) const {
  // The first entry of each instant has the lowest index.
  for (auto first = scheduled_.begin(); first != scheduled_.end() && first->first <= kernel_.now();
       first = scheduled_.upper_bound({first->first, steps_.size()})) {
    if (first->second < step) return true;
  }
  return false;
}

// Invariant 5. The events of one instant come in a random order.
bool Timeline::must_yield(std::size_t step) const {
  const MonotonicTime now = kernel_.now();
  if ((!lasting_.empty() && lasting_.begin()->first <= now) || is_earlier_step_due(step))
    return true;
  // A machine starts a program again in an event of its own.
  const auto* const inject = std::get_if<action::Inject>(&schedule_.timeline[step].action);
  if (last_end_ == now && inject != nullptr &&
      Faults::find(inject->fault)->kind == FaultClass::operation)
    return true;
  // The cluster's first start is not a step. Most steps need not wait for it, and a fault of the
  // network should also hit the first messages.
  return (has_injected_ || needs_running_target(schedule_.timeline[step])) &&
         kernel_.has_pending_start();
}

void Timeline::fire(std::size_t step) {
  const Step& what = schedule_.timeline[step];
  steps_[step].phase = Phase::fired;
  scheduled_.erase({steps_[step].due, step});
  observers_.notify(&RunObserver::on_fired, schedule_.timeline[step]);
  for (const std::size_t s : watching_) {
    const auto& when = std::get<trigger::When>(schedule_.timeline[s].trigger);
    if (steps_[s].phase == Phase::waiting && when.what == trigger::When::What::started &&
        when.text == what.label) {
      schedule(s, kernel_.now());
    }
  }
  if (const auto* inject = std::get_if<action::Inject>(&what.action)) {
    strike(step, *inject);
    steps_[step].is_held ? listen_early(step + 1) : complete(step);
  } else if (const auto* end = std::get_if<action::End>(&what.action)) {
    const std::size_t ended = by_label_.at(end->label);
    // What waits for its occasion has missed it.
    if (steps_[ended].phase == Phase::waiting && is_spare(ended)) {
      steps_[ended].phase = Phase::dismissed;
    }
    if (!end->only_if_waiting) take_back(ended);
    complete(step);
  } else if (const auto* operate_action = std::get_if<action::Operate>(&what.action)) {
    operate(step, *operate_action);
  } else if (const auto* workload = std::get_if<action::Workload>(&what.action)) {
    begin_load(step, *workload);
  } else if (awaits_replicas(what)) {
    stand_still(step);
  } else {
    complete(step);
  }
}

void Timeline::strike(std::size_t step, const action::Inject& inject) {
  const FaultSpec* const fault = Faults::find(inject.fault);
  CHECK_THAT(fault != nullptr);
  const std::string& label = schedule_.timeline[step].label;
  const Moment moment = moment_of(step);
  Targets targets = find_targets(*fault, inject.params, moment);
  std::string prefix;
  if (inject.may_miss && !world_.system().reports_members)
    spare_from_nemesis(*fault, moment, targets);
  if (!steps_[step].withheld.empty()) {
    for (auto& [name, hosts] : targets.hosts) hosts.clear();
    for (auto& [name, sets] : targets.sets) sets.assign(sets.size(), {});
    prefix = "withheld, because " + steps_[step].withheld + ": ";
  } else if (inject.if_tolerated && withhold_unless_tolerated(targets, moment)) {
    prefix = "withheld, to keep a majority of the voters: ";
  }
  std::string says = prefix + describe_fault(*fault, targets.said);
  fact::FaultInjected injected{.fault = inject.fault,
                               .target = says,
                               .label = label,
                               .lasts = fault->ends,
                               .traits = fault->traits.with(inject.params),
                               .is_withheld = !prefix.empty()};
  name_impaired(targets, moment, injected);
  FaultSite site{.kernel = kernel_,
                 .params = inject.params,
                 .key = {.seed = schedule_.seed, .domain = Domain::fault, .who = hash64(label)},
                 .agenda = *this,
                 .hosts = std::move(targets.hosts),
                 .sets = std::move(targets.sets),
                 .label = label,
                 .resolve = [moment](const Selectors& who) { return resolve(who, moment); },
                 .lasts = inject.lasts,
                 .schedule = &schedule_};
  injected.params_hash = params_hash(*fault, site);
  kernel_.publish({}, injected);
  acting_ = step;
  State& state = steps_[step];
  state.injection = fault->inject(site);
  if (state.injection.end) in_force_.insert(step);
  if (fault->describe_end != nullptr) state.injection.ending = fault->describe_end(targets.said);
  state.injection.nodes = std::move(injected.nodes);
  has_injected_ = has_injected_ || fault->of_nodes || !fault->claims.empty();
  if (state.injection.open_orders) {
    for (const NodeId id : state.injection.open_orders())
      state.obstacles[id] = obstacle_to_order(injected.traits, id, {schedule_, kernel_, world_});
  }
  if (!state.injection.places.empty()) says += ": " + state.injection.places;
  observers_.notify(&RunObserver::on_injected, schedule_.timeline[step], says, state.injection);
  if (injected.traits.heals) take_back_cuts();
  if (state.injection.touched == 0) {
    if (state.injection.end) state.injection.end();
    state.injection = {};
    in_force_.erase(step);
    return;
  }
  if (!inject.lasts || !state.injection.end) return;
  state.lasts = true;
  ++awaited_;
  const MonotonicTime now = kernel_.now();
  state.expires = *inject.lasts > kForever - now ? kForever : now + *inject.lasts;
  lasting_.emplace(state.expires, step);
  plan(step, state.expires, {.run = [this, step] { expire(step); }}, state.acts_planned + 1);
}

void Timeline::expire(std::size_t step) {
  if (!steps_[step].injection.end) return;  // An `end` step came first.
  take_back(step);
  observers_.notify(&RunObserver::on_expired, schedule_.timeline[step]);
}

void Timeline::take_back(std::size_t step) {
  State& state = steps_[step];
  if (!state.injection.end) return;
  acting_ = step;
  in_force_.erase(step);
  std::exchange(state.injection.end, {})();
  state.taken_back = true;
  last_end_ = kernel_.now();
  if (std::exchange(state.lasts, false)) --awaited_;
  lasting_.erase({state.expires, step});
  const auto& inject = std::get<action::Inject>(schedule_.timeline[step].action);
  kernel_.publish({},
                  fact::FaultEnded{.fault = inject.fault, .label = schedule_.timeline[step].label});
}

void Timeline::take_back_cuts() {
  for (const std::size_t step : std::vector(in_force_.begin(), in_force_.end())) {
    if (traits_of(schedule_.timeline[step]).ended_by_heal) take_back(step);
  }
}

void Timeline::take_back_all() {
  for (const std::size_t step : std::vector(in_force_.begin(), in_force_.end())) {
    const auto& inject = std::get<action::Inject>(schedule_.timeline[step].action);
    if (inject.lasts || !Faults::find(inject.fault)->stays) take_back(step);
  }
}

void Timeline::after(Duration delay, std::function<void()> act) {
  const auto& inject = std::get<action::Inject>(schedule_.timeline[acting_].action);
  const bool awaited = !Faults::find(inject.fault)->ends;
  awaited_ += awaited ? 1U : 0U;
  plan(acting_, kernel_.now() + delay, {.run = std::move(act), .awaited = awaited},
       steps_[acting_].acts_planned + 1);
}

void Timeline::release_step(const std::string& unmet) {
  const Step& step = schedule_.timeline[acting_];
  if (!unmet.empty() && !std::get<action::Inject>(step.action).may_miss) {
    steps_[acting_].is_unmet = true;
    unmet_.push_back(unmet::kOperatorStep.with({step.label, unmet}));
  } else if (!unmet.empty() && first_excused_.code.empty()) {
    first_excused_ = unmet::kOperatorStep.with({step.label, unmet});
  }
  after(0ns, [this, held = acting_] { complete(held); });
}

Duration Timeline::time_to_next_step() const {
  Duration out = kNoLimit;
  for (std::size_t s = 0; s < steps_.size(); ++s) {
    const auto* const at = std::get_if<trigger::At>(&schedule_.timeline[s].trigger);
    if (at != nullptr && steps_[s].phase == Phase::scheduled)
      out = std::min(out, at->time - (kernel_.now() - setup_time_));
  }
  return out;
}

// For compatibility, the clients of a cluster without roles or setup also ask nodes that have not
// joined.
std::vector<NodeId> Timeline::absent_nodes() const {
  const ClusterOptions& cluster = schedule_.cluster;
  const bool asks_all = cluster.roles.empty() && !hides_spares(cluster) &&
                        (cluster.founders == 0 || !has_setup_phase(cluster));
  if (asks_all && world_.system().reports_members) return {};
  std::vector<NodeId> out = nodes_that(cluster, &Role::serves);
  algo::erase_if(out, [&](NodeId node) {
    return !kernel_.is_spare(kernel_.address_of(node)) ||
           (asks_all && world_.node(node).starts == 0);
  });
  return out;
}

void Timeline::submit(ClientId client, OperationRequest request) {
  if (is_via_role(request.via))
    request.via = node_in_role(request.via, request.key, world_, schedule_.cluster);
  if (request.via.is_none()) {
    const bool is_of_probe = request.label == kFirstProbeLabel || request.label == kLaterProbeLabel;
    for (const NodeId node :
         is_of_probe ? nodes_that_do_not_run(schedule_.cluster, world_) : absent_nodes())
      request.absent.push_back(kernel_.address_of(node));
  }
  system_.client(client).submit(std::move(request));
}

void Timeline::submit_extra(const std::string& label, const action::Operate& read) {
  const Step step{.label = label, .trigger = {}, .action = {}, .where = {}};
  for (const auto& [client, requests] : workload_.begin(step, read))
    submit(client, requests.front());
}

void Timeline::submit_extra(const Step& workload, ClientId client, std::uint64_t number,
                            Duration pause) {
  const auto& action = std::get<action::Workload>(workload.action);
  const Load load(schedule_.seed, workload, action, kernel_.now());
  const std::vector<NodeId> absent = nodes_that_do_not_run(schedule_.cluster, world_);
  OperationRequest request = workload_.begin(load, action, client, number, absent).value();
  request.pause = pause;
  submit(client, std::move(request));
}

// A repair promises nothing to a read of its own instant. The event belongs to no step, and borrows
// the number of the first.
void Timeline::plan_spot_read() {
  is_spot_open_ = true;
  const auto read = [this] {
    const std::optional<action::Operate> next = spots_->next();
    is_spot_open_ = next.has_value();
    if (next) submit_extra(SpotReader::kLabel, *next);
  };
  plan(0, kernel_.now() + 1us, {.run = read}, hash64(SpotReader::kLabel));
}

void Timeline::plan(std::size_t step, MonotonicTime at, Act act, std::uint64_t key) {
  steps_[step].acts.push_back(std::move(act));
  control_at(at, step, ++steps_[step].acts_planned, key);
}

bool Timeline::is_out_for_good(NodeId node) const {
  const Address host = kernel_.address_of(node);
  const Address client = kernel_.address_of(ClientId(1));
  const bool is_unreachable =
      !kernel_.is_up(host) || kernel_.is_cut(client, host) || kernel_.is_cut(host, client);
  for (const std::size_t step : in_force_) {
    const State& state = steps_[step];
    if (state.lasts || algo::count(state.injection.nodes, node) == 0) continue;
    const FaultTraits traits = traits_of(schedule_.timeline[step]);
    const bool is_pause = !traits.ended_by_heal && !traits.ended_by_start;
    if (traits.is_outage && (is_unreachable || is_pause)) return true;
  }
  return false;
}

void Timeline::operate(std::size_t step, const action::Operate& operate) {
  if (operate.may_miss && is_out_for_good(operate.via)) return complete(step);
  const auto requests = workload_.begin(schedule_.timeline[step], operate, schedule_.preload);
  for (const auto& [client, its] : requests) steps_[step].operations_left += its.size();
  operations_open_ += steps_[step].operations_left;
  for (const auto& [client, its] : requests) {
    for (const OperationRequest& request : its) submit(client, request);
  }
  if (operate.background || requests.empty()) complete(step);
}

void Timeline::begin_load(std::size_t step, const action::Workload& workload) {
  State& state = steps_[step];
  state.load.emplace(schedule_.seed, schedule_.timeline[step], workload, kernel_.now(),
                     system_.key_sample());
  for (std::uint32_t c = 1; c <= workload.clients; ++c) {
    plan_next(step, ClientId(c), kernel_.now());
  }
  if (state.operations_left == 0)
    observers_.notify(&RunObserver::on_drained, schedule_.timeline[step], state.last_invoked);
  if (workload.background || state.operations_left == 0) complete(step);
}

// Counted as open from here on, so that nobody takes the workload for done between two operations.
void Timeline::plan_next(std::size_t step, ClientId client, MonotonicTime ended) {
  State& state = steps_[step];
  const std::optional<Load::Next> next = state.load->next(client, ended);
  if (!next) return;
  ++state.operations_left;
  ++operations_open_;
  plan(step, next->at, {.run = [this, step, client, it = *next] { arrive(step, client, it); }},
       mix(client.value, next->number));
}

void Timeline::arrive(std::size_t step, ClientId client, const Load::Next& next) {
  const Load& load = *steps_[step].load;
  const auto& workload = std::get<action::Workload>(schedule_.timeline[step].action);
  if (next.kept) {
    std::optional<OperationRequest> request =
        workload_.begin(load, workload, client, next.number, absent_nodes());
    if (!request) return count_down(step);
    submit(client, *std::move(request));
  } else {
    workload_.skip(load, workload, client, next.number, absent_nodes());
  }
  // In a closed loop the answer to this one leads to the next.
  if (load.is_open() || !next.kept) plan_next(step, client, kernel_.now());
  if (!next.kept) count_down(step);
}

void Timeline::complete(std::size_t step) {
  if (steps_[step].phase == Phase::completed) return;
  steps_[step].phase = Phase::completed;
  ++completed_;
  observers_.notify(&RunObserver::on_completed, schedule_.timeline[step]);
  if (step + 1 < steps_.size()) reach(step + 1);
}

void Timeline::count_down(const Operation& operation) {
  if (operation.label == SpotReader::kLabel) {
    is_spot_open_ = false;
    return;
  }
  const auto at = by_label_.find(operation.label);
  if (at == by_label_.end() && is_probe(operation)) return workload_.observe(operation);
  CHECK_THAT(at != by_label_.end());
  State& state = steps_[at->second];
  state.last_invoked = std::max(state.last_invoked, operation.invoked);
  workload_.observe(operation);
  if (state.load && !state.load->is_open()) {
    plan_next(at->second, operation.id.client, kernel_.now());
  }
  count_down(at->second);
}

void Timeline::count_down(std::size_t step) {
  State& state = steps_[step];
  CHECK_THAT(state.operations_left != 0);
  --operations_open_;
  if (--state.operations_left != 0) return;
  observers_.notify(&RunObserver::on_drained, schedule_.timeline[step], state.last_invoked);
  complete(step);
}

void Timeline::watch(MonotonicTime at, const FactSource& source, const Fact& fact) {
  events_.absorb(source, fact);
  if (is_any<fact::Logged, fact::ProcessStarted, fact::ProcessHalted, fact::ClusterFounded>(fact)) {
    for (const Watcher& watcher : watchers_) watcher(source, fact);
  }
  for (auto step = watching_.begin(); step != watching_.end();) {
    const auto& when = std::get<trigger::When>(schedule_.timeline[*step].trigger);
    State& state = steps_[*step];
    const bool waits = state.phase <= Phase::waiting;
    if (waits && events_.matches(state.wait, when, source, fact)) {
      state.has_heard = true;
      if (state.phase == Phase::waiting) schedule(*step, at);
    }
    step = waits ? step + 1 : watching_.erase(step);
  }
  if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    count_down(returned->operation);
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    count_down(abandoned->operation);
  }
}

}  // namespace rejoin::sim
