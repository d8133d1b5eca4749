// Chooses the write, operation or event behind a failure.
#include "sim/run/causes/diagnose.hpp"

#include "model/text/listing.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/run/causes/why_parts.hpp"

namespace rejoin::sim::why {

namespace {

struct Inquest {
  const Case& run;
  const Explanation::Failure& failure;
  std::vector<const Operation*> named;  // the most telling first
  const Violation* violation = nullptr;

  // The operations that a missed expectation or a failed rate is about, which no text lists.
  void add_subjects(const std::string& subject) {
    const auto step = std::ranges::find(run.schedule.timeline, subject, &Step::label);
    const auto* const operate =
        step == run.schedule.timeline.end() ? nullptr : std::get_if<action::Operate>(&step->action);
    const bool counts_failures =
        operate == nullptr &&
        (subject.starts_with("unavailable") || subject.find("operations") != std::string::npos ||
         subject == "acknowledged_writes");
    const bool is_latency = operate == nullptr && subject.find("latency") != std::string::npos;
    if (operate != nullptr) named.clear();
    for (const Operation& each : run.record.history) {
      const bool is_stale = run.log != nullptr && run.log->read(each.id).missed != RequestId{} &&
                            (subject == "stale_reads" || subject == "missing_reads");
      if (operate != nullptr
              ? each.label == subject && each.result != operate->expect
              : each.invoked <= failure.at && (is_stale || (counts_failures && is_unserved(each)) ||
                                               (is_latency && each.returned &&
                                                (subject == "latency of " + each.label ||
                                                 subject.starts_with(to_name(each.kind))))))
        named.push_back(&each);
    }
    if (is_latency)
      std::ranges::stable_sort(named, std::greater(), [](const Operation* each) {
        return *each->returned - each->invoked;
      });
    is_about_time = counts_failures || is_latency ||
                    (operate != nullptr && !named.empty() && is_unserved(*named.front())) ||
                    subject.ends_with("-serves") || subject == "last-reads-answered";
  }
  bool is_about_time = false;

  // A fault need not have touched every operation that failed, so it looks at a sample.
  [[nodiscard]] std::string of_waiting() const {
    constexpr std::size_t kSample = 16;
    std::string first;
    for (std::size_t i = 0; i < named.size(); i += named.size() / kSample + 1) {
      const Chain chain = of_operation(run, *named[i]);
      if (chain.reaches_fault) return chain.says + aftermath(*named[i]);
      if (first.empty()) first = chain.says;
    }
    return first;
  }

  // An overload can outlast its fault. Most operations then fail for another reason than the first.
  [[nodiscard]] std::string aftermath(const Operation& first) const {
    const Operation& typical = *named[named.size() / 2];
    const bool is_calm = std::ranges::all_of(
        run.record.faults, [&](const FaultRecord& each) { return each.until < typical.invoked; });
    const Chain later = of_operation(run, typical);
    return is_calm && first.invoked < typical.invoked && !later.reaches_fault
               ? ". After the faults, " + later.says
               : "";
  }

  [[nodiscard]] ReadDiagnosis of_write(const Operation& write, Violation seen) const {
    ReadDiagnosis out = why_nodes_lack(*run.log, write, seen);
    const bool may_be_overwritten = failure.name == "acknowledged-writes-survive" &&
                                    run.record.replicate == "primary" && !write.id.client.is_none();
    // A newer write can hide that a failover has lost this one, so it looks at each failover.
    for (const auto& each : run.log->promotions(run.log->world().partition_of_key(write.key),
                                                {kForever, UINT64_MAX})) {
      if (write.result != ResultKind::ok || each.when.at < write.returned) continue;
      const bool is_known = !out.causes.empty() && out.causes.front().at == each.when.at;
      if (is_known || (!out.summary.empty() && !may_be_overwritten)) break;
      std::tie(seen.at, seen.event, seen.node) = std::tie(each.when.at, each.when.event, each.node);
      if (ReadDiagnosis then = why_nodes_lack(*run.log, write, seen);
          !then.causes.empty() && then.causes.front().at == each.when.at)
        return then;
    }
    if (!out.summary.empty() || failure.name != "acknowledged-writes-survive") return out;
    // Without a failover, the loss is last visible when the key is written again.
    for (const Operation* later : named) {
      if (!changes_key(later->kind) || !write.returned || later->invoked < *write.returned)
        continue;
      seen.at = later->invoked;
      for (const Noted& each : run.log->facts()) {
        if (each.at <= seen.at) seen.event = each.event;
      }
      return why_nodes_lack(*run.log, write, seen);
    }
    return out;
  }

  [[nodiscard]] ReadDiagnosis of_data(const std::string& subject) const {
    const World& world = run.log->world();
    for (const Operation* read : named) {
      if (const Operation* const missed = world.find_write(run.log->read(read->id).missed))
        return why_read_missed(*run.log, *read, *missed);
    }
    // The log takes a server's word for the writes that its answer shows, and the checker does not.
    if (const auto read = std::ranges::find(named, OperationKind::read, &Operation::kind);
        read != named.end())
      return violation != nullptr && violation->fields.contains("missed") &&
                     changes_key(named.front()->kind)
                 ? why_read_missed(*run.log, **read, *named.front())
                 : ReadDiagnosis{};
    for (const KeyHistory* history : world.histories()) {
      if (subject != "lost_writes") break;
      const WriteFate loss = world.durability().fate_of(world, *history, /*is_over=*/true);
      if (loss.state != WriteFate::State::lost) continue;
      Violation seen;
      seen.at = loss.when ? loss.when->at : failure.at;
      seen.event = loss.when ? loss.when->event : failure.event;
      return of_write(*loss.write, seen);
    }
    if (violation == nullptr) return {};
    std::vector<const Operation*> writes = named;
    // The history has no preloaded writes.
    const KeyHistory* const history = world.history_of(violation->key);
    if (history != nullptr && !history->writes.empty() &&
        history->writes.front().id.client.is_none())
      writes.push_back(&history->writes.front());
    for (const Operation* write : writes) {
      ReadDiagnosis out = of_write(*write, *violation);
      if (out.summary.empty()) continue;
      if (failure.name == "replicas-converge" && violation->code == "diverged" &&
          out.summary.find(to_name(violation->node)) == std::string::npos)
        out.summary =
            to_name(violation->node) + " has a write that another replica lacks: " + out.summary;
      if (run.provenance == nullptr || !violation->is_final) return out;
      const Chain election =
          of_election(run, world.partition_of_key(write->key), {failure.at, failure.at});
      if (!election.says.empty()) out.summary += sentence(election.says);
      return out;
    }
    return {};
  }

  // The last event that changed the node's copy of the key, or the log that the failure names.
  [[nodiscard]] std::string of_last_change(NodeId node, const Key& key, MonotonicTime until) const {
    const Noted* last = nullptr;
    const auto is_early = [&](const Noted& each) {
      return each.at <= until && each.event <= failure.event;
    };
    for (const auto& [holder, copies] : run.log->copies(key)) {
      for (const CausalLog::Copy& copy : copies) {
        if (holder == node && is_early(copy.cause)) last = &copy.cause;
      }
    }
    const bool is_of_log = key.empty() && (failure.name.starts_with("raft-") ||
                                           failure.name == "replica-states-match");
    for (const Noted& each : run.log->facts()) {
      const auto* const entry = std::get_if<fact::EntryAppended>(&each.fact);
      if (!is_of_log || entry == nullptr || each.node != node || !is_early(each)) continue;
      const std::string group = group_suffix(entry->group);
      if (group.empty()
              ? failure.says.find("partition-") == std::string::npos
              : (failure.says + ")").find(group.substr(group.rfind(' '))) != std::string::npos)
        last = &each;
    }
    if (last == nullptr)
      return key.empty() || node.is_none() ? "" : to_name(node) + " had stored no write of " + key;
    return "the last change of " + (key.empty() ? "the log" : key) + " on " + last->who +
           " was at " + to_seconds_text(last->at) + ": " + run.words(*last);
  }

  // Of the first eviction, change of leader or repeated full copy.
  [[nodiscard]] std::string of_incident(const std::string& subject) const {
    const MembershipOptions& checks = run.schedule.node.membership;
    std::map<PartitionId, NodeId> leaders;
    std::string last;
    for (const Noted& each : run.log->facts()) {
      const auto* const removed = std::get_if<fact::MemberRemoved>(&each.fact);
      const auto* const primary = std::get_if<fact::BecamePrimary>(&each.fact);
      const auto* const leader = std::get_if<fact::BecameLeader>(&each.fact);
      const auto* const copy = std::get_if<fact::FullCopyBegun>(&each.fact);
      if (copy != nullptr && subject == "full_copies")
        last = full_copies_for(*run.log, copy->follower, copy->partition, {});
      NodeId silent;
      if (removed != nullptr && (subject == "members_removed" ||
                                 (subject == "no-false-eviction" && each.at == failure.at)))
        silent = removed->node;
      if (primary != nullptr && subject == "failovers")
        silent = std::exchange(leaders[primary->partition], each.node);
      if (leader != nullptr && leader->group == kClusterGroup && subject == "elections")
        silent = std::exchange(leaders[{}], each.node);
      if (silent.is_none()) continue;
      if (silent == each.node && removed == nullptr)
        return each.who + " was elected again at " + to_seconds_text(each.at);
      const Duration detection = (checks.interval + checks.timeout) * (checks.failures + 1);
      const Chain before =
          obstacles(run, Address(each.node.value), {silent}, {each.at - detection, each.at});
      return each.who + (removed != nullptr ? " removed " : " took over from ") + to_name(silent) +
             " at " + to_seconds_text(each.at) +
             (before.reaches_fault || (removed != nullptr && !before.says.empty())
                  ? ", after " + before.says
                  : "");
    }
    return last;
  }

  [[nodiscard]] static std::string some_files(std::vector<std::string> files) {
    constexpr std::size_t kShown = 3;
    if (const std::size_t all = files.size(); all > kShown + 1) {
      files.resize(kShown);
      files.push_back(count_text(all - kShown, "other file"));
    }
    return list_text(files);
  }

  // Without a replay, only the timeline is known: the write, and the faults from then on.
  [[nodiscard]] std::string of_timeline() const {
    constexpr std::size_t kShown = 3;
    const auto write = std::ranges::find_if(
        named, [this](const Operation* each) { return is_about_time || changes_key(each->kind); });
    const Operation* const subject = write == named.end() ? nullptr : *write;
    const Period time =
        subject == nullptr
            ? Period{failure.at, failure.at}
            : Period{subject->invoked,
                     subject->returned.value_or(subject->invoked + run.schedule.client.timeout)};
    std::vector<std::string> then;
    std::vector<std::string> later;
    // Of an external system, the node that fails comes first, and then those that lost data.
    const bool is_opaque = !capabilities_of(run.schedule).reports_internals;
    const NodeId node = violation == nullptr || !is_opaque ? NodeId() : violation->node;
    std::vector<Outage> outages = run.record.outages;
    const auto damage = std::find_if(
        run.record.outages.rbegin(), run.record.outages.rend(), [&](const Outage& each) {
          return each.node == node && each.until <= failure.at && !each.lost_files.empty();
        });
    std::ranges::stable_sort(outages, {}, [&](const Outage& each) {
      return std::pair(each.node != node, is_opaque && each.lost_files.empty());
    });
    for (const Outage& each : outages) {
      // A program may stumble over a damaged file long after its restart.
      const bool is_damage = subject == nullptr && damage != run.record.outages.rend() &&
                             each.node == node && each.from == damage->from;
      if (each.from > failure.at || (each.until < time.from && !is_damage) ||
          !(each.step.empty() || run.may_blame(each.step)))
        continue;
      (each.from < time.until || subject == nullptr ? then : later)
          .push_back(outage_text(run, each, failure.at) +
                     (each.has_new_disk ? " and came back wiped or restored"
                      : each.lost_files.empty()
                          ? ""
                          : " and lost unsynced data of " + some_files(each.lost_files)));
    }
    for (const FaultRecord& each : run.record.faults) {
      if (each.at <= time.until && each.until > time.from && each.did != 0 &&
          run.may_blame(each.label) &&
          std::ranges::count(run.record.outages, each.label, &Outage::step) == 0)
        then.push_back(each.what + run.blame(each.label));
    }
    std::string out = subject == nullptr || !changes_key(subject->kind) ? "" : opening(*subject);
    for (auto [when, list] :
         {std::pair(subject == nullptr
                        ? ""
                        : "at " + (out.empty() ? to_seconds_text(time.from) : "that time") + ", ",
                    then),
          {"afterwards, ", later}}) {
      list.resize(std::min(list.size(), kShown));
      if (!list.empty()) add_sentence(out, when + join(list, "; "));
    }
    return out;
  }

  [[nodiscard]] ReadDiagnosis evidence(const std::string& subject) const {
    if (is_too_rare(subject))
      return {.summary = "the run ended at " + to_seconds_text(failure.at) + ", before `" +
                         subject + "` had reached that value"};
    if (run.log == nullptr || !run.log->world().shows_stores()) return {.summary = of_timeline()};
    if (violation != nullptr && run.provenance != nullptr && is_of_rule(failure)) {
      const std::string change = of_last_change(violation->node, violation->key, failure.at);
      return {.summary = "the rule was broken at " + to_seconds_text(failure.at) + ": " +
                         run.event + (change.empty() ? "" : sentence(change))};
    }
    if (is_about_time) return {.summary = run.provenance == nullptr ? of_timeline() : of_waiting()};
    if (ReadDiagnosis data = of_data(subject); !data.summary.empty()) return data;
    if (run.provenance == nullptr) return {.summary = of_timeline()};
    if (!named.empty() && named.front()->returned)
      return {.summary = of_last_change(named.front()->served_by, named.front()->key,
                                        *named.front()->returned)};
    std::string out = of_incident(subject);
    if (out.empty() && !failure.name.starts_with("expect-"))
      out = of_unfinished(run, failure.at).says;
    return {.summary = out.empty() ? of_timeline() : out};
  }

  // The client's reason, if a response that it rejected explains the failure.
  [[nodiscard]] std::string rejection(const Diagnosis& missed) const {
    const Diagnosis::Fields& fields = violation != nullptr ? violation->fields : missed.fields;
    if (fields.contains(kFieldRejected)) return fields.at(kFieldRejected);
    // A count of failed operations names none of them.
    if (missed.code != "metric" || !is_about_time || !run.record.faults.empty() || named.empty() ||
        !is_unserved(*named.front()) || is_too_rare(missed.field(kFieldCause)))
      return {};
    const auto warning =
        std::ranges::find(run.record.diagnoses, kCodeReplyRejected, &Diagnosis::code);
    return warning == run.record.diagnoses.end() ? "" : warning->field(kFieldRejected);
  }

  // Whether a metric counts less trouble than the file expects. That trouble is then not the cause.
  [[nodiscard]] bool is_too_rare(const std::string& metric) const {
    const auto bound = run.schedule.expect.metrics.find(metric);
    return bound != run.schedule.expect.metrics.end() && run.record.metrics.contains(metric) &&
           metric != "acknowledged_writes" && metric != "operations_per_s" &&
           run.record.metrics.at(metric) < std::max(bound->second.at_least, bound->second.equals);
  }

  [[nodiscard]] std::string confirmation(const std::string& said) const {
    if (run.record.faults.empty())
      return said.empty()
                 ? "the timeline has no fault, so this follows from the settings and the workload"
                 : "";
    if (run.minimal_sets.empty()) {
      if (said.empty()) return "the cause is unknown; `explain` looks for it with reruns";
      return failure.expected ? "" : "this is an observation, which no rerun has confirmed";
    }
    if (run.minimal_sets.front().empty()) {
      const auto repair = std::ranges::find(run.record.faults, "repair", &FaultRecord::fault);
      return "the same check also fails without any fault, though possibly in another way" +
             (repair == run.record.faults.end() || repair->at > failure.at
                  ? ""
                  : ", with the repair of `" + repair->label + "`");
    }
    const auto is_evident = [&](const std::string& step) {
      return said.find(run.blame(step)) != std::string::npos;
    };
    const auto set_text = [&](const std::vector<std::string>& set) {
      return join(set, " with ", [&](const std::string& step) {
        const auto fault = std::ranges::find(run.record.faults, step, &FaultRecord::label);
        const bool is_known = fault == run.record.faults.end() || is_evident(step);
        return "step " + step +
               (is_known || run.minimal_sets.size() > 1 || set.size() > 2
                    ? ""
                    : " (" + fault->what + ")");
      });
    };
    // Each step takes a row of the table.
    auto sets = run.minimal_sets;
    const std::size_t most =
        std::clamp<std::size_t>(std::ranges::min(sets, {}, std::ranges::size).size(), 4, 8);
    const bool has_more =
        std::erase_if(sets, [&](const auto& set) { return set.size() > most; }) != 0;
    if (!has_more && sets.size() == 1 && sets[0].size() > 1 &&
        !std::ranges::all_of(sets[0], is_evident))
      return "reruns need all of these, if only for their timing: " + set_text(sets[0]);
    return (sets.empty() || run.minimal_sets.size() == 1
                ? "reruns confirm the cause: "
                : "in reruns, the check as a whole fails with any one of these: ") +
           join(sets, ", or ", set_text) + (has_more && !sets.empty() ? ", or " : "") +
           (has_more ? "a large set of faults, which `explain` lists" : "");
  }
};

}  // namespace

bool is_of_rule(const Explanation::Failure& failure) {
  const InvariantSpec* const spec = Invariants::find(failure.name);
  return spec != nullptr && spec->traits.names_cause;
}

bool Case::may_blame(const std::string& step) const {
  return !step.empty() &&
         (minimal_sets.empty() || std::ranges::any_of(minimal_sets, [&](const auto& set) {
            return std::ranges::count(set, step) != 0;
          }));
}

ReadDiagnosis diagnose(const Case& run, const Explanation::Failure& failure,
                       const std::vector<const Operation*>& named) {
  const auto violation =
      std::ranges::find(run.record.violations, failure.name, &Violation::invariant);
  Inquest inquest{run,
                  failure,
                  {named.rbegin(), named.rend()},
                  violation == run.record.violations.end() ? nullptr : &*violation};
  for (const char* field : {"write", "missed"}) {
    if (inquest.violation == nullptr || !violation->fields.contains(field)) continue;
    std::ranges::stable_partition(inquest.named, [&](const Operation* each) {
      return to_name(each->id) == violation->fields.at(field);
    });
  }
  const Diagnosis missed = run.record.diagnosis_of(failure.says);
  const std::string subject =
      missed.code == "measurement"
          ? missed.field("excess")
          : failure.name.substr(failure.name.starts_with("expect-") ? failure.name.find('-') + 1
                                                                    : 0);
  inquest.add_subjects(subject);
  if (const std::string reason = inquest.rejection(missed); !reason.empty())
    return {.summary = "the server responded, but rejoin's client rejected that: " + reason};
  ReadDiagnosis out = inquest.evidence(subject);
  if (const std::string end = inquest.confirmation(out.summary); !end.empty())
    add_sentence(out.summary, end);
  return out;
}

}  // namespace rejoin::sim::why
