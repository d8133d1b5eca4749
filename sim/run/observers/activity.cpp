#include "sim/run/observers/activity.hpp"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/system.hpp"
#include "sim/history/transport.hpp"
#include "sim/history/workload.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/probes.hpp"
#include "sim/invariants/workload_checker.hpp"
#include "sim/run/verdict/load_needs.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/system/system.hpp"
#include "sim/system/targets.hpp"

namespace rejoin::sim {

namespace {

// Time for a restart and an election.
constexpr Duration kRecoveryAfterFault = 5s;
// One `cas` in five finds its value, so a correct register refuses this many once in 70,000 runs.
constexpr std::uint64_t kEnoughAttempts = 50;
// The run's own requests never end as operations, so their rejections accumulate.
constexpr std::size_t kRejectionsMax = 10'000;

// A client that a partition leaves out although it places others. Empty if there is none.
std::string client_in_no_group(const Step& step, const ClusterOptions& cluster) {
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  if (inject == nullptr) return {};
  Selectors hosts;
  for (const auto& [name, value] : inject->params.all()) {
    const auto* const groups = std::get_if<std::vector<Selectors>>(&value);
    if (groups == nullptr) continue;
    for (const Selectors& group : *groups) hosts.insert(hosts.end(), group.begin(), group.end());
  }
  const auto has = [&](Selector::Kind kind) {
    return algo::count(hosts, kind, &Selector::kind) != 0;
  };
  const bool places_some = has(Selector::Kind::others) && has(Selector::Kind::client);
  if (!places_some || cluster.system.deployment.driver.empty()) return {};
  for (std::uint32_t n = 1; n <= cluster.clients; ++n) {
    if (algo::count(hosts, ClientId(n), &Selector::client) == 0) return to_name(ClientId(n));
  }
  return {};
}

// The file expects a violation, or says how many operations fail.
bool expects_failures(const Expectation& expect) {
  return !expect.violates.empty() || algo::any_of(expect.metrics, [](const auto& metric) {
    const auto& [name, bound] = metric;
    if (name == "acknowledged_writes") return bound.equals == 0 || bound.at_most == 0;
    const bool counts_failures = name == "failed_operations" || name == "abandoned_operations" ||
                                 name == "unavailable_reads";
    return counts_failures && (bound.equals > 0 || bound.at_least > 0);
  });
}

// `write` stands for every change of a key. A model may do anything.
bool step_may_send(const Step& step, OperationKind wanted) {
  const auto fits = [wanted](OperationKind kind) {
    return kind == wanted || kind == OperationKind::transaction ||
           (wanted == OperationKind::write && changes_key(kind));
  };
  if (const auto* const workload = std::get_if<action::Workload>(&step.action))
    return algo::any_of(workload->mix, [&](const auto& each) { return fits(each.first); });
  const auto* const operate = std::get_if<action::Operate>(&step.action);
  return operate != nullptr && fits(operate->kind);
}

}  // namespace

void Activity::on_injected(const Step& step, const std::string& /*says*/,
                           const Injection& injection) {
  const auto& inject = std::get<action::Inject>(step.action);
  if (injection.touched != 0) {
    Disturbances& faults = inject.may_miss ? drawn_ : scripted_;
    faults.last = kernel_.now();
    if (injection.end) ++faults.in_force;
    return;
  }
  // A restart that applies only to a node that is down has not missed one that is up.
  const bool is_conditional = inject.params.has("if_down") && inject.params.get<bool>("if_down");
  if (inject.may_miss && !is_conditional) ++record_.missed[inject.fault];
}

void Activity::after_fact(MonotonicTime at, const FactSource& /*source*/, const Fact& fact) {
  if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    if (!is_probe(invoked->operation)) kinds_.on_invoked(invoked->operation);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    count(returned->operation);
  } else if (const auto* abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    count(abandoned->operation);
  } else if (const auto* failed = logged_as<logged::RequestFailed>(fact)) {
    last_refusals_[failed->kind] = failed->why + (failed->body.empty() ? "" : ", " + failed->body);
  } else if (const auto* rejected = logged_as<logged::ReplyRejected>(fact)) {
    last_refusals_[rejected->kind] = rejected->why;
    if (rejections_.size() < kRejectionsMax) rejections_[rejected->request] = rejected->why;
  } else if (const auto* ended = std::get_if<fact::FaultEnded>(&fact)) {
    const Step& step = *algo::find(schedule_.timeline, ended->label, &Step::label);
    Disturbances& faults = std::get<action::Inject>(step.action).may_miss ? drawn_ : scripted_;
    --faults.in_force;
    faults.last = at;
  } else if (is_any<fact::LeadingShown>(fact)) {
    shows_leader_ = true;
  }
}

void Activity::count(const Operation& operation) {
  // A probe says nothing about whether the scenario's own operations were served.
  if (operation.kind == OperationKind::configure || is_probe(operation)) return;
  const Excuse excuse = has_succeeded(operation) ? Excuse::none : excuse_of(operation);
  count(operation, history::changes_state(operation) ? writes_ : reads_, excuse);
  count_functions(operation, excuse);

  // A few operations of one kind may well all fall into an outage that nothing ends.
  const bool is_unexplained = !has_succeeded(operation) && excuse == Excuse::none;
  const bool is_outage = is_unexplained && has_outage(operation);
  if (const auto kind = kinds_.on_ended(operation, kernel_.now()))
    count(operation, by_kind_[static_cast<std::size_t>(*kind)],
          is_outage ? Excuse::timeline : excuse);

  // A read has no effect, so nothing stays in doubt once the same read has been answered.
  const auto subject = [&operation] {
    return operation.kind == OperationKind::read ? std::pair(operation.key, operation.via)
                                                 : std::pair<Key, NodeId>();
  };
  if (!unusable_replies_.empty() && operation.kind == OperationKind::read &&
      has_succeeded(operation))
    unusable_replies_.erase(subject());
  if (rejections_.empty()) return;
  const auto rejection = rejections_.extract(operation.id);
  if (rejection && is_unexplained && !is_outage)
    unusable_replies_.emplace(subject(), rejection.mapped());
}

void Activity::count_functions(const Operation& operation, Excuse excuse) {
  const history::Workload* const model = history::Workloads::find(history::workload_of(operation));
  if (model == nullptr) return;
  const auto count_as = [&](const std::string& name, bool changes) {
    count(operation, functions_.try_emplace(name, Outcomes{.changes = changes}).first->second,
          excuse);
  };
  const std::vector<history::MicroOp> micro_ops = history::decode_request(operation.value).value();
  if (model->is_open) {
    const std::string& name = micro_ops.front().function;
    return count_as(name, model->find_function(name)->changes);
  }
  for (const history::Function& function : model->functions) {
    if (algo::count(micro_ops, function.name, &history::MicroOp::function) == 0) continue;
    count_as(std::string(function.name), function.changes);
  }
  if (micro_ops.size() > 1) count_as("txn", true);
}

void Activity::count(const Operation& operation, Outcomes& outcomes, Excuse excuse) const {
  if (has_succeeded(operation)) return void(++outcomes.succeeded);
  if (outcomes.succeeded != 0) return;
  if (outcomes.failed++ == 0) {
    outcomes.first = kernel_.now();
    for (const auto& [id, node] : world_.nodes()) outcomes.down.push_back(id);
  }
  algo::erase_if(outcomes.down, [this](NodeId id) { return world_.node(id).up; });
  outcomes.last = std::max(outcomes.last, operation.invoked);
  if (operation.result == ResultKind::unavailable) ++outcomes.refused;
  if (excuse > outcomes.weakest || (excuse == outcomes.weakest && !outcomes.reply.empty())) return;
  outcomes.weakest = excuse;
  outcomes.key = operation.key;
  const auto reply = last_refusals_.find(operation.kind);
  if (reply != last_refusals_.end()) outcomes.reply = reply->second;
}

bool Activity::Disturbances::disturbed(const Operation& operation) const {
  return in_force != 0 || (last && operation.invoked <= *last + kRecoveryAfterFault);
}

Activity::Excuse Activity::excuse_of(const Operation& failed) const {
  const auto step = algo::find(schedule_.timeline, failed.label, &Step::label);
  const auto* const operate =
      step == schedule_.timeline.end() ? nullptr : std::get_if<action::Operate>(&step->action);
  if (operate != nullptr && operate->expect == failed.result) return Excuse::expected;
  if (scripted_.disturbed(failed)) return Excuse::timeline;
  return drawn_.disturbed(failed) ? Excuse::nemesis : Excuse::none;
}

bool Activity::has_outage(const Operation& failed) const {
  return algo::any_of(world_.nodes(), [&failed](const auto& each) {
    const ShadowNode& node = each.second;
    if (!node.up) return node.starts != 0;
    return node.starts > 1 && failed.invoked <= node.started + kRecoveryAfterFault;
  });
}

bool Activity::is_accepted(const std::string& kind, const Outcomes& outcomes) const {
  const Expectation& expect = schedule_.expect;
  // Expected failures do not explain why one kind of write fails if another succeeds.
  const bool is_singled_out =
      outcomes.changes && writes_.succeeded != 0 && !functions_.contains(kind);
  return (expects_failures(expect) && !is_singled_out) ||
         algo::any_of(expect.vacuous, [&](const std::string& name) {
           return name == kind || name == (outcomes.changes ? "writes" : "reads") ||
                  name == "never-served";
         });
}

bool Activity::note_served(const std::string& kind, const Outcomes& outcomes, Excuse up_to) {
  const bool is_missing =
      outcomes.succeeded == 0 && outcomes.weakest <= up_to && !is_accepted(kind, outcomes);
  if (outcomes.succeeded != 0 || is_missing) record_.served[kind] = outcomes.succeeded;
  return is_missing;
}

void Activity::demand(const std::string& kind, const Outcomes& outcomes) {
  if (!note_served(kind, outcomes, Excuse::none)) return;
  record_.warn({"never-served",
                never_served({{kind, 0}}) + " (" + grouped(outcomes.failed) + " failed" +
                    (outcomes.reply.empty() ? "" : "; the reply: " + outcomes.reply) + ")",
                {{"kind", kind},
                 {"failed", std::to_string(outcomes.failed)},
                 {kFieldReply, outcomes.reply}}});
}

void Activity::check_load() {
  demand("writes", writes_);
  demand("reads", reads_);
  const bool has_served_both = never_served(record_.served).empty();
  for (const LoadKind kind : kLoadKinds) {
    const Outcomes& outcomes = by_kind_[static_cast<std::size_t>(kind)];
    // If all writes or all reads have failed, the finer kinds add nothing.
    if ((outcomes.changes ? writes_ : reads_).succeeded != 0)
      demand(std::string(to_name(kind)), outcomes);
  }
  for (const auto& [name, outcomes] : functions_) {
    if (outcomes.failed >= kEnoughAttempts && has_served_both) demand(name, outcomes);
  }
  if (unusable_replies_.empty() || !never_served(record_.served).empty()) return;
  const std::string& why = unusable_replies_.begin()->second;
  record_.warn({"unusable-reply",
                "the client could not use a reply of the healthy system: " + why,
                {{kFieldRejected, why}}});
}

std::vector<UntriedLoad> Activity::untried() const {
  std::vector<UntriedLoad> out;
  for (const LoadKind kind : kLoadKinds) {
    const Outcomes& outcomes = by_kind_[static_cast<std::size_t>(kind)];
    const bool is_of_fault =
        outcomes.weakest == Excuse::nemesis || outcomes.weakest == Excuse::timeline;
    if (outcomes.succeeded == 0 && is_of_fault &&
        !is_accepted(std::string(to_name(kind)), outcomes))
      out.push_back({kind, outcomes.key});
  }
  return out;
}

// Returns nothing if a step with such operations has fired.
std::string Activity::why_no_step(OperationKind kind) const {
  const std::string verb =
      kind == OperationKind::remove ? "deletes" : std::string(to_name(kind)) + "s";
  std::vector<std::string> labels;
  for (const Step& step : schedule_.timeline) {
    if (!step_may_send(step, kind)) continue;
    if (algo::count(record_.unfired, step.label) == 0) return {};
    labels.push_back(step.label);
  }
  if (labels.empty()) return "no step " + verb;
  return "no step that " + verb + " ever fired: " + list_text(labels);
}

// Returns nothing unless there were such operations, and none succeeded.
std::string Activity::why_all_failed(OperationKind kind, const Outcomes& outcomes) const {
  if (outcomes.succeeded != 0 || outcomes.failed == 0) return {};
  const bool is_one = outcomes.failed == 1;
  const std::string noun(to_name(kind));
  std::string out = is_one ? "the only " + noun : "all " + count_text(outcomes.failed, noun);
  out += outcomes.refused == 0                 ? " timed out"
         : outcomes.refused != outcomes.failed ? " were refused or timed out"
         : is_one                              ? " was refused"
                                               : " were refused";
  std::vector<std::string> steps;
  for (const FaultRecord& fault : record_.faults) {
    if (fault.did != 0 && fault.at <= outcomes.first &&
        fault.until > std::max(fault.at, outcomes.last))
      steps.push_back(fault.label);
  }
  if (outcomes.down.size() == world_.nodes().size()) {
    out += " while every node was down";
  } else if (!outcomes.down.empty()) {
    out += " while " + list_text(outcomes.down) + (outcomes.down.size() == 1 ? " was" : " were") +
           " down";
  } else if (!steps.empty()) {
    out += (steps.size() == 1 ? " during the fault of step " : " during the faults of steps ") +
           list_text(steps);
  }
  return out + (outcomes.reply.empty() ? "" : "; the reply: " + outcomes.reply);
}

void Activity::explain_unjudged() {
  if (record_.unjudged.empty()) return;
  const bool are_all_down =
      algo::none_of(world_.nodes(), [](const auto& each) { return each.second.up; });
  const std::vector<WorkloadUse> models = workloads_of(schedule_);
  for (const std::string& name : required_invariants(schedule_)) {
    const auto why = record_.unjudged.find(name);
    if (why == record_.unjudged.end()) continue;
    const auto* const listed = algo::find(kLoadNeeds, name, &LoadNeed::invariant);
    const bool is_of_model = algo::any_of(
        models, [&name](const WorkloadUse& use) { return use.workload->invariant == name; });
    const LoadNeed need =
        listed != std::end(kLoadNeeds) ? *listed : LoadNeed{name, is_of_model, is_of_model};
    std::vector<std::string> reasons;
    const auto examine = [&](OperationKind kind, const Outcomes& outcomes) {
      const std::string absent = outcomes.succeeded == 0 ? why_no_step(kind) : "";
      reasons.push_back(absent.empty() ? why_all_failed(kind, outcomes) : absent);
    };
    if (need.deletes) reasons.push_back(why_no_step(OperationKind::remove));
    if (need.writes && schedule_.preload.keys.count == 0) examine(OperationKind::write, writes_);
    if (need.reads) examine(OperationKind::read, reads_);
    std::erase(reasons, "");
    const InvariantSpec* const spec = Invariants::find(name);
    if (reasons.empty() && are_all_down && spec != nullptr &&
        (spec->liveness || spec->traits.reads_replicas))
      reasons.emplace_back("every node was down");
    if (!reasons.empty())
      why->second += (why->second.empty() ? "" : ": ") + join(reasons, ", and ");
  }
}

void Activity::on_end(const RunRecord& /*record*/) {
  note_served("writes", writes_, Excuse::nemesis);
  note_served("reads", reads_, Excuse::nemesis);
  const bool only_functions = never_served(record_.served).empty();
  for (const auto& [name, outcomes] : functions_) note_served(name, outcomes, Excuse::nemesis);
  const std::string never = never_served(record_.served);
  if (record_.verdict != Verdict::pass || never.empty() || schedule_.expect.nothing) return;
  record_.warn(
      {"refused-under-faults",
       never + (only_functions ? ", possibly because of faults or too few attempts"
                               : ", possibly because of faults that the nemesis injected")});
}

void Activity::finish() {
  check_load();

  for (const Step& step : schedule_.timeline) {
    const std::string bridge = client_in_no_group(step, schedule_.cluster);
    if (bridge.empty()) continue;
    record_.warn({"client-in-no-group",
                  "step " + step.label + " puts " + bridge +
                      " in no group, so it reaches every node; `others` has only nodes",
                  {{"step", step.label}, {"client", bridge}}});
  }

  if (shows_leader_ || !system_.may_show_leader()) return;
  if (const Step* const step = first_step_at_leader(schedule_)) {
    record_.warn(
        {"no-leader-shown",
         "step " + step->label + " targets `leader`, but no node ever reported whether it leads",
         {{"step", step->label}}});
  }
}

}  // namespace rejoin::sim
