// The chain of events of `rejoin explain`. It lists the recorded events that the links of a cause
// and the evidence of its violation refer to: their steps, their requests, and the actions of their
// hosts at their times. It selects nothing else, so it cannot contradict the cause.
#include <algorithm>
#include <tuple>

#include "model/algo.hpp"
#include "model/records/citations.hpp"
#include "model/records/value_trace.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/explore/explain/accounts.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/cited.hpp"
#include "sim/rerun/recording.hpp"
#include "sim/run/causes/stall/stall.hpp"
#include "sim/run/timeline/step_words.hpp"

namespace rejoin::sim::explaining {
namespace event_chain {
namespace {

constexpr std::size_t kEvidenceMax = 8;
constexpr std::size_t kFactsPerMomentMax = 2;
constexpr std::size_t kHopsBack = 3;

template <class T>
bool is_among(const std::vector<T>& all, const T& one) {
  return algo::find(all, one) != all.end();
}

constexpr auto kRequestOf = [](const auto& fact) -> std::optional<RequestId> {
  if constexpr (requires { fact.origin; }) return fact.origin;
  if constexpr (requires { fact.operation; }) return fact.operation.id;
  return std::nullopt;
};
constexpr auto kPartitionOf = [](const auto& fact) -> std::optional<PartitionId> {
  if constexpr (requires { fact.partition; }) return fact.partition;
  return std::nullopt;
};

// A change of the members is about the member, and not about the leader that makes it.
NodeId subject_of(const Recording::Noted& noted) {
  if (const auto* const added = std::get_if<fact::MemberAdded>(&noted.fact))
    return added->member.node;
  const auto* const removed = std::get_if<fact::MemberRemoved>(&noted.fact);
  return removed != nullptr ? removed->node : noted.node;
}

class Builder {
 public:
  Builder(const Recording& run, const Explanation::Failure& failure, const FailureCause& cause)
      : run_(run), failure_(failure), cause_(cause) {
    for (const Operation* each : operations_in(run.record, failure)) requests_.insert(each->id);
    const auto add_request = [this](const std::optional<CitedRequest>& request) {
      if (!request) return;
      requests_.insert(request->id);
      if (!run_.log->copies(request->key).empty())
        partitions_.insert(run_.log->world().partition_of_key(request->key));
    };
    add_request(cause.symptom.request);
    for (const CauseLink& link : cause.links) {
      add_request(link.request);
      if (link.partition) partitions_.insert(*link.partition);
    }
  }

  Explanation::Chain build(const Labels& faults) {
    for (const FaultRecord& fault : run_.record.faults) {
      if (has(faults, fault.label) && fault.at <= cause_.symptom.at) add_fault(fault);
    }
    add_requests();
    if (run_.record.values != nullptr) add_values();
    for (const CauseLink& link : cause_.links) {
      // The times of a request have their own events.
      if (std::holds_alternative<how::Write>(link.kind)) continue;
      if (link.at) add_moment(link, *link.at);
      if (link.until) add_moment(link, *link.until);
    }
    for (const WriteLoss& loss : write_losses(cause_)) add(loss.at, "lost", loss.text);
    bool is_of_protocol = why::is_of_rule(failure_);
    if (const Violation* const violation = run_.violation(failure_.name)) {
      add_evidence(*violation);
      if (const auto group = cited_group(*violation)) {
        add_raft_facts(*violation, *group);
        is_of_protocol = true;
      }
    }
    const bool has_killed_process = failure_.event > run_.events.size();
    if (has_killed_process || (is_of_protocol && failure_.event < run_.record.events))
      add_messages_before(failure_.event - (has_killed_process ? 1 : 0));

    algo::stable_sort(out_.links, {},
                      [](const Explanation::Link& each) { return std::pair(each.at, each.event); });
    out_.links.push_back(
        {failure_.at, failure_.event, "violation", "the run fails: " + failure_.name});
    return std::move(out_);
  }

 private:
  void add(Explanation::Link link) {
    if (link.at <= failure_.at && !link.says.empty() && seen_.emplace(link.at, link.says).second)
      out_.links.push_back(std::move(link));
  }
  void add(const Recording::Noted& noted, const char* kind) {
    add({noted.at, noted.event, kind, told(noted)});
  }
  // The line follows all other events of that instant.
  void add(MonotonicTime at, const char* kind, std::string says) {
    const auto next = std::ranges::upper_bound(run_.events, at, {}, &Recording::Event::at);
    add({at, static_cast<std::uint64_t>(next - run_.events.begin()), kind, std::move(says)});
  }

  void add_step(const std::string& label) {
    const Fired& step = run_.summary.fired.at(label);
    add({step.at, step.event, "fault", "step " + label + ": " + step.what});
  }

  // Adds the step, and the events in which its effect began and ended.
  void add_fault(const FaultRecord& fault) {
    const auto& fired = run_.summary.fired;
    add_step(fault.label);
    bool has_outage = false;
    for (const Outage& each : run_.record.outages) {
      if (each.step != fault.label) continue;
      has_outage = true;
      // A step such as `crash-at` only sets a trap.
      if (each.from != fault.at) add(each.from, "fault", to_name(each.node) + " crashes");
      if (each.ended_by != fault.label && fired.contains(each.ended_by)) {
        add_step(each.ended_by);
      } else if (each.until != fault.at) {
        add(each.until, "fault", to_name(each.node) + " restarts");
      }
    }
    if (has_outage) return;
    if (const auto end = fired.find(end_label(fault.label)); end != fired.end())
      return add(end->second.at, "fault", "step " + fault.label + " ends");
    if (!Faults::find(fault.fault)->traits.ended_by_heal) return;
    for (const FaultRecord& other : run_.record.faults) {
      if (other.at >= fault.at && Faults::find(other.fault)->traits.heals)
        return add_step(other.label);
    }
  }

  // If an event repeats, such as the retry of a write, only the first one is listed.
  void add_requests() {
    TreeSet<std::pair<RequestId, std::string>> said;
    for (const Recording::Noted& noted : run_.log->facts()) {
      const auto request = std::visit(kRequestOf, noted.fact);
      if (request && requests_.contains(*request) && said.emplace(*request, told(noted)).second)
        add(noted, noted.node.is_none() ? "client" : "write");
    }
  }

  // Adds the path of the write that the cause follows through an external system.
  void add_values() {
    using Seen = ValueEvent::Kind;
    const auto write = algo::find_if(cause_.links, [](const CauseLink& each) {
      return std::holds_alternative<how::Write>(each.kind) && each.request;
    });
    if (write == cause_.links.end()) return;
    TreeSet<std::tuple<Seen, Address, Address>> said;
    for (const ValueEvent& each : run_.record.values->events) {
      if (each.write != write->request->id || !each.is_certain || each.kind == Seen::sent ||
          !said.emplace(each.kind, each.host, each.peer).second)
        continue;
      const bool is_loss =
          each.kind == Seen::lost || each.kind == Seen::dropped || each.kind == Seen::removed;
      const char* const kind = is_loss ? "lost" : each.kind == Seen::received ? "message" : "write";
      add({each.at, each.event, kind, to_text(each)});
    }
  }

  // Adds the actions of the link's hosts at one of its times, except for those that concern other
  // requests or partitions.
  void add_moment(const CauseLink& link, MonotonicTime at) {
    const auto& facts = run_.log->facts();
    std::size_t listed = 0;
    for (const Recording::Noted& noted :
         std::ranges::equal_range(facts, at, {}, &Recording::Noted::at)) {
      const Address host(subject_of(noted).value);
      const auto partition = std::visit(kPartitionOf, noted.fact);
      if ((!is_among(link.hosts, host) && !is_among(link.peers, host)) || noted.is_twin ||
          std::visit(kRequestOf, noted.fact) || (partition && !partitions_.contains(*partition)) ||
          is_any<fact::SyncRequested, fact::SyncCompleted, fact::EntryAppended, fact::Committed,
                 fact::Logged>(noted.fact) ||
          (is_any<fact::ProcessStarted, fact::ProcessCrashed>(noted.fact) && has_fault_at(at)) ||
          told(noted).empty())
        continue;
      if (++listed <= kFactsPerMomentMax) add(noted, "state");
    }
  }

  [[nodiscard]] bool has_fault_at(MonotonicTime at) const {
    return algo::any_of(out_.links, [at](const Explanation::Link& each) {
      return each.at == at && each.kind == "fault";
    });
  }

  void add_evidence(const Violation& violation) {
    std::vector<const EvidenceItem*> items = violation.evidence.printed(cited_lines(violation));
    algo::erase_if(items,
                   [](const auto* each) { return each->kind == EvidenceItem::Kind::operation; });
    out_.omitted = items.size() - std::min(items.size(), kEvidenceMax);
    for (std::size_t i = out_.omitted; i < items.size(); ++i)
      add(items[i]->time.empty() ? failure_.at : items[i]->at, "evidence", items[i]->text);
  }

  // Adds the elections of the terms, and the changes to the entries, that a violation cites.
  void add_raft_facts(const Violation& violation, GroupId group) {
    const std::vector<Term> terms = cited_terms(violation);
    const std::vector<LogIndex> entries = cited_entries(violation);
    const auto is_cited = [&]<class Kind>(const Kind& each) {
      if constexpr (std::same_as<Kind, fact::VoteGranted> || std::same_as<Kind, fact::BecameLeader>)
        return each.group == group && is_among(terms, each.term);
      if constexpr (std::same_as<Kind, fact::EntryAppended>)
        return each.group == group && is_among(entries, each.index);
      if constexpr (std::same_as<Kind, fact::LogTruncated>)
        return each.group == group && !entries.empty() && each.from <= std::ranges::max(entries);
      return false;
    };
    for (const Recording::Noted& noted : run_.log->facts()) {
      if (std::visit(is_cited, noted.fact)) add(noted, "state");
    }
  }

  // Adds the message that set this event off, the one that set its sending off, and so on.
  void add_messages_before(std::uint64_t event) {
    const RunEvents& all = run_.pictured;
    for (std::size_t hop = 0; hop < kHopsBack && event != 0 && event <= run_.events.size(); ++hop) {
      // An answer often waits for the disk, so this goes back to the host's last other event.
      const Address host = run_.events[event - 1].host;
      while (event != 0 &&
             (run_.events[event - 1].host != host || run_.events[event - 1].kind == EventKind::io))
        --event;
      const auto message = algo::find(all.messages, event, &RunEvents::Message::arrive_event);
      if (event == 0 || message == all.messages.end()) return;
      add({message->sent, message->send_event, "message", told(all, *message)});
      event = message->send_event;
    }
  }

  const Recording& run_;
  const Explanation::Failure& failure_;
  const FailureCause& cause_;
  TreeSet<RequestId> requests_;
  TreeSet<PartitionId> partitions_;
  TreeSet<std::pair<MonotonicTime, std::string>> seen_;
  Explanation::Chain out_{.summary = cause_text(cause_), .cause = cause_};
};

}  // namespace
}  // namespace event_chain

std::vector<const Operation*> operations_in(const RunRecord& record,
                                            const Explanation::Failure& failure, std::size_t most) {
  std::vector<RequestId> cited;
  std::vector<RequestId> headline;
  const auto violation = algo::find(record.violations, failure.name, &Violation::invariant);
  if (violation != record.violations.end()) {
    cited = cited_requests(*violation);
    headline = citations_of(*violation, 0).requests;
  }
  const auto step = algo::find_if(record.diagnoses, [&](const Diagnosis& each) {
    return each.code == unmet::kStepResult.code && failure.name == "expect-" + each.field("cause");
  });
  std::vector<const Operation*> out;
  for (const Operation& each : record.history) {
    const bool is_of_step = step != record.diagnoses.end() && each.label == step->field("cause") &&
                            each.key == step->field("key");
    if (is_of_step || event_chain::is_among(cited, each.id)) out.push_back(&each);
  }
  const auto is_in_headline = [&](const Operation* each) {
    return event_chain::is_among(headline, each->id);
  };
  while (out.size() > most) {
    const auto lesser = std::find_if_not(out.begin(), out.end() - 1, is_in_headline);
    out.erase(lesser == out.end() - 1 ? out.begin() : lesser);
  }
  return out;
}

Explanation::Chain chain_of(const Recording& run, const Explanation::Failure& failure,
                            const Labels& causes, const std::vector<Labels>& minimal_sets) {
  const FailureCause cause = cause_in(run, failure, minimal_sets);
  Labels faults = named_steps(cause);
  for (const Labels& set : cause.minimal_sets) faults.insert(faults.end(), set.begin(), set.end());
  if (cause.minimal_sets.empty()) faults.insert(faults.end(), causes.begin(), causes.end());
  Explanation::Chain out = event_chain::Builder(run, failure, cause).build(faults);
  out.log = why::merged_log(run.record, cause);
  return out;
}

}  // namespace rejoin::sim::explaining
