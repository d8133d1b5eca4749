#include "sim/run/verdict/guarantees.hpp"

#include <algorithm>
#include <initializer_list>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/deletes.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim {

namespace {

// The first promise of the invariant if none is kept. Null if one is kept, or if there is none.
const Promise* broken_promise(const std::vector<Promise>& promises, const std::string& invariant) {
  const auto is_kept = [&](const Promise& each) {
    return each.invariant == invariant && each.unmet.empty();
  };
  const auto first = algo::find(promises, invariant, &Promise::invariant);
  return first == promises.end() || algo::any_of(promises, is_kept) ? nullptr : &*first;
}

bool is_before(const FactTime& a, const FactTime& b) {
  return std::pair(a.at, a.order) <= std::pair(b.at, b.order);
}

Damage damage_of(const Episode& episode, const FactTime& until) {
  Damage damage;
  using Harm = Setback::Kind;
  const auto count = [&](std::initializer_list<Harm> kinds) {
    TreeSet<NodeId> nodes;
    for (const Setback& each : episode.setbacks) {
      if (is_before(each.when, until) && algo::count(kinds, each.kind) != 0)
        nodes.insert(each.node);
    }
    return static_cast<std::uint32_t>(nodes.size());
  };
  damage.crashes = count({Harm::crash});
  damage.power_losses = count({Harm::unsynced_lost});
  damage.disk_losses = count({Harm::disk_lost, Harm::disk_lied});
  damage.disks_lie = count({Harm::disk_lied}) != 0;
  damage.is_rolled_back = count({Harm::rollback}) != 0;
  damage.has_promotion = count({Harm::promotion}) != 0;
  damage.has_twin = count({Harm::twin}) != 0;
  damage.keeps_logs = count({Harm::logs_lost}) == 0;
  const std::size_t gone = count({Harm::disk_lost, Harm::disk_lied, Harm::eviction});
  damage.keeps_majority = gone == 0 || 2 * gone < episode.replicas;
  return damage;
}

bool shows_unread_value(const Operation& read, const Subject& subject, const RunView& run) {
  const World& world = run.world;
  const VersionScheme versions = run.schedule.node.store.versions;
  bool has_delete = false;
  for (const RequestId remove : read.observed) {
    if (!world.is_delete(remove)) continue;
    has_delete |= !subject.write || !world.older(remove, *subject.write);
    for (const RequestId id : read.observed) {
      const Operation* const value = world.find_write(id);
      if (value == nullptr || value->kind == OperationKind::remove) continue;
      if (delete_covers(world, versions, remove, *value)) return false;
    }
  }
  return has_delete && read.result == ResultKind::value && tracks_causality(versions);
}

std::string unmet_text(const Promise& promise) {
  if (promise.missed.size() == promise.unmet.size()) return promise.missed.front();
  return promise.mechanism + " requires: " + promise.unmet.front();
}

DeclaredDiagnosis unmet_condition(const Diagnosis::Fields& fields) {
  const std::string reason = fields.contains("reason")
                                 ? fields.at("reason")
                                 : "it would require: " + fields.at("requires");
  return {"condition-unmet",
          fields.at("guarantor") + " does not guarantee " + fields.at("invariant") +
              " in this run, because " + reason,
          fields};
}

}  // namespace

GuaranteeScope::GuaranteeScope(const RunView& run, const System& system)
    : run_(run), system_(system) {
  for (std::string& name : required_invariants(run.schedule)) named_.insert(std::move(name));
  named_.insert(run.schedule.expect.violates.begin(), run.schedule.expect.violates.end());
}

const std::vector<Promise>& GuaranteeScope::promises(const Damage& damage) {
  const auto [known, is_new] = promises_.try_emplace(damage);
  if (is_new) known->second = system_.promises(damage);
  return known->second;
}

Ruling GuaranteeScope::rule(const std::string& invariant, Subject subject,
                            const std::string& premise, const Operation* read) {
  if (algo::count(promises({}), invariant, &Promise::invariant) == 0) return {};
  if (const Operation* const write =
          subject.write ? run_.world.find_write(*subject.write) : nullptr) {
    subject.key = write->key;
    subject.since = write->invoked;
  }
  const Excuse* excuse = nullptr;
  if (!run_.schedule.limits.promises || !applies(invariant, subject)) {
    excuse = &excuse::kConditionUnmet;
  } else if (!premise.empty() && !applies(premise, subject)) {
    excuse = &excuse::kPremiseWithdrawn;
  } else if (read != nullptr && shows_unread_value(*read, subject, run_)) {
    excuse = &excuse::kUnreadValue;
  }
  return {.excuse = named_.contains(invariant) ? nullptr : excuse,
          .is_guaranteed = excuse == nullptr};
}

bool GuaranteeScope::applies(const std::string& invariant, const Subject& subject) {
  const World& world = run_.world;
  const FactTime until = subject.until.value_or(FactTime{.at = run_.kernel.now()});
  const Damage clocks = clock_damage(subject, until.at);
  const std::uint32_t first = subject.key.empty() ? 0 : world.partition_of_key(subject.key).value;
  const std::uint32_t end = subject.key.empty() ? world.partition_count() : first + 1;
  bool holds = true;
  for (std::uint32_t p = first; p < end; ++p) {
    const PartitionId partition(p);
    holds &= survives(invariant, clocks, partition, {subject.since, until.at});
    if (leaderless_.contains(partition) && until.at == run_.kernel.now())
      holds &= survives(invariant, {.can_lead = false}, partition, {until.at, kForever});
    const auto episodes = world.episodes().all().find(partition);
    if (episodes == world.episodes().all().end()) continue;
    for (const Episode& each : episodes->second) {
      if (each.until < subject.since) continue;
      holds &= survives(invariant, damage_of(each, until), partition,
                        {each.setbacks.front().when.at, each.until});
    }
  }
  return holds;
}

bool GuaranteeScope::survives(const std::string& invariant, const Damage& damage,
                              PartitionId partition, ClockLedger::Span span) {
  const Promise* const broken = broken_promise(promises(damage), invariant);
  if (broken == nullptr) return true;
  Withdrawal& withdrawal = withdrawals_.try_emplace(invariant, Withdrawal{*broken}).first->second;
  if (broken->unmet.size() > withdrawal.promise.unmet.size()) withdrawal.promise = *broken;
  withdrawal.partitions.insert(partition);
  withdrawal.from = std::min(withdrawal.from, span.from);
  withdrawal.until = std::max(withdrawal.until, span.until);
  return false;
}

Damage GuaranteeScope::clock_damage(const Subject& subject, MonotonicTime until) const {
  const World& world = run_.world;
  if (world.clocks().are_true()) return {};
  const ClusterOptions& cluster = run_.schedule.cluster;
  const ClockLedger::Span span{std::min(subject.since, until), until};
  const ClockLedger::Errors nodes = world.clocks().errors({.nodes = cluster.nodes}, span);
  const ClockLedger::Errors all = world.clocks().errors({cluster.nodes, cluster.clients}, span);
  constexpr std::int64_t kTrueRate = 1'000'000;
  Damage out{.timers_agree =
                 10 * (kTrueRate + nodes.slowest_ppm) > 9 * (kTrueRate + nodes.fastest_ppm)};
  out.clocks_are_close =
      out.timers_agree && all.most - all.least < run_.schedule.client.try_timeout / 2;
  const KeyHistory* const history = world.history_of(subject.key);
  if (history == nullptr) return out;
  const auto is_misordered = [&](const Operation& write) {
    return subject.write.value_or(write.id) == write.id &&
           may_be_misordered(*history, write, until);
  };
  out.clocks_agree = algo::none_of(history->writes, is_misordered);
  return out;
}

// Whether the write can have got a lower timestamp than one that had ended before it began. An
// unanswered write has ended when its client gave up, or when it was read.
bool GuaranteeScope::may_be_misordered(const KeyHistory& history, const Operation& write,
                                       MonotonicTime until) const {
  const Schedule& schedule = run_.schedule;
  const Timestamps stamps = schedule.client.timestamps;
  const ClockLedger::Hosts hosts{stamps == Timestamps::client ? 0 : schedule.cluster.nodes,
                                 stamps == Timestamps::each_try ? 0 : schedule.cluster.clients};
  const Duration timeout = std::min<Duration>(schedule.client.timeout, 24h * 365);
  std::optional<ClockLedger::Span> earlier;
  for (const Operation* each = &write; each-- != history.writes.data();) {
    const MonotonicTime ended = each->returned.value_or(each->invoked + timeout);
    if (ended > write.invoked && !run_.world.older(each->id, write.id)) continue;
    if (earlier && ended + timeout < earlier->from) break;
    if (!earlier) earlier = {each->invoked, {}};
    earlier->until = std::max(earlier->until, std::min(ended, write.invoked));
  }
  // A hybrid clock, and a client that stamps a write, go on from the highest timestamp of any key.
  const auto is_stamped_by_client = [stamps](const Operation& each) {
    return stamps == Timestamps::client ||
           (stamps == Timestamps::first_try && (each.is_retried || !each.returned));
  };
  const bool is_hybrid = schedule.node.store.versions != VersionScheme::timestamp ||
                         std::any_of(history.writes.data(), &write, is_stamped_by_client);
  const MonotonicTime since = is_hybrid ? MonotonicTime{} : history.writes.front().invoked;
  return earlier && write.invoked <= until &&
         run_.world.clocks().may_invert(
             hosts, since, *earlier,
             {write.invoked, std::min(until, write.returned.value_or(until))});
}

void GuaranteeScope::on_end() {
  for (std::uint32_t p = 0; p < run_.world.partition_count(); ++p) {
    if (!system_.can_lead(run_.world, PartitionId(p))) leaderless_.emplace(p);
  }
}

// To the newest write of some key. As a side effect, it notes wherever the guarantee is withdrawn.
bool GuaranteeScope::applies_anywhere(const std::string& invariant) {
  const World& world = run_.world;
  const bool applies_everywhere = applies(invariant, {});
  if (applies_everywhere && world.clocks().are_true()) return true;
  bool applies_to_one = applies_everywhere || world.untouched_keys() != 0;
  for (const KeyHistory* const history : world.histories()) {
    if (history->newest.empty() || (applies_to_one && world.clocks().are_true())) continue;
    const Operation& write = history->writes[history->newest.back()];
    applies_to_one |=
        applies(invariant, {.write = write.id, .key = write.key, .since = write.invoked});
  }
  return applies_to_one;
}

void GuaranteeScope::add_to(RunRecord& record) {
  const auto is_violated = [&record](const std::string& name) {
    return algo::count(record.violations, name, &Violation::invariant) != 0;
  };
  if (!run_.schedule.limits.promises) {
    const VerdictScope::Gap gap{"guarantees-off",
                                "the nemesis is unbounded, or `limits.guarantees` is false"};
    for (const std::string& name : run_.schedule.check) {
      if (!record.judged.contains(name)) record.scope.withdrawn.try_emplace(name, gap);
    }
    for (const Promise& each : promises({})) {
      if (!record.judged.contains(each.invariant))
        record.scope.withdrawn.try_emplace(each.invariant, gap);
    }
  }
  TreeSet<std::string> done;
  for (const Promise& offered : promises({})) {
    const std::string& name = offered.invariant;
    if (!done.insert(name).second) continue;
    const Promise* broken = broken_promise(promises({}), name);
    std::string extent;
    if (broken == nullptr && run_.schedule.limits.promises) {
      if (!applies_anywhere(name) && !named_.contains(name) && !is_violated(name)) {
        record.judged.erase(name);
        record.unjudged.erase(name);
        record.scope.undecided.erase(name);
      }
      const auto found = withdrawals_.find(name);
      if (found == withdrawals_.end()) {
        record.guarantees.push_back(name);
        continue;
      }
      const auto& [promise, partitions, from, until] = found->second;
      broken = &promise;
      extent = "in " +
               (partitions.size() == 1 ? to_name(*partitions.begin())
                                       : count_text(partitions.size(), "partition")) +
               " from " + to_seconds_text(from) +
               (until == kForever ? " on: " : " to " + to_seconds_text(until) + ": ");
    }
    if (broken == nullptr) continue;
    // Faults can add to the conditions that the settings miss.
    if (withdrawals_.contains(name)) broken = &withdrawals_.at(name).promise;
    if (algo::count(run_.schedule.check, name) == 0)
      record.scope.withdrawn.try_emplace(
          name, VerdictScope::Gap{broken->first_unmet, extent + unmet_text(*broken)});
    const auto is_explained = [&name](const Violation& each) {
      return each.invariant == name && !each.is_guaranteed;
    };
    if (algo::none_of(record.violations, is_explained)) continue;
    const bool is_exact = broken->missed.size() == broken->unmet.size();
    record.warn(unmet_condition({{"invariant", name},
                                 {"condition", broken->first_unmet},
                                 {"guarantor", broken->mechanism},
                                 {is_exact ? "reason" : "requires",
                                  join(is_exact ? broken->missed : broken->unmet, "; ")}}));
  }
}

void name_preset_in_warnings(const std::string& preset, RunRecord& record) {
  for (Diagnosis& warning : record.diagnoses) {
    if (warning.code != "condition-unmet" || preset.empty()) continue;
    warning.fields["guarantor"] = preset;
    warning = unmet_condition(warning.fields);
  }
}

}  // namespace rejoin::sim
