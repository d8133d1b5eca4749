// Facts, messages, operations and events in sentences for somebody who has not seen the code.
#include <fmt/ranges.h>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/printable.hpp"
#include "reports/run/transactions.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/rerun/recording.hpp"

namespace rejoin::sim::explaining {
namespace {

std::string clipped(std::string_view text) {
  constexpr std::size_t kShownBytes = 90;
  return printable(text.substr(0, kShownBytes)) + (text.size() > kShownBytes ? "..." : "");
}

// What the publisher of a fact does.
struct Deed {
  using Text = std::string;
  static Text number(auto id) { return std::to_string(id.value); }

  Text operator()(const auto& /*other*/) const { return ""; }
  Text operator()(const fact::ProcessStarted&) const { return "starts"; }
  Text operator()(const fact::ProcessCrashed&) const { return "crashes"; }
  Text operator()(const fact::ProcessHalted& f) const { return "halts: " + printable(f.reason); }
  Text operator()(const fact::ProgramFailed& f) const { return "fails: " + printable(f.how); }
  Text operator()(const fact::DiskWiped& f) const { return "loses its files (" + f.part + ")"; }
  Text operator()(const fact::DiskRestored& f) const { return "gets the disk of step " + f.name; }
  Text operator()(const fact::ClusterFounded& f) const {
    return f.is_forced ? "becomes the only member of a new cluster" : "founds a second cluster";
  }
  Text operator()(const fact::FaultInjected& f) const { return f.target; }
  Text operator()(const fact::FaultEnded& f) const {
    return "step " + f.label +
           (Faults::find(f.fault)->traits.ended_by_start ? " ends with a restart" : " ends");
  }
  Text operator()(const fact::StorageCorrupt& f) const {
    return "finds " + f.file + " corrupt: " + f.what;
  }
  Text operator()(const fact::SyncRequested&) const { return "starts a disk sync"; }
  Text operator()(const fact::SyncCompleted&) const { return "completes a disk sync"; }
  Text operator()(const fact::BecameLeader& f) const {
    std::vector<NodeId> voters;
    for (const fact::RaftServer& voter : f.voters) voters.push_back(voter.node);
    return "becomes the leader of term " + number(f.term) +
           (voters.empty() ? "" : ", elected by " + list_text(voters));
  }
  Text operator()(const fact::BecamePrimary& f) const {
    return "begins to lead " + to_name(f.partition) + " in epoch " + std::to_string(f.epoch);
  }
  Text operator()(const fact::InSyncChanged& f) const {
    return "learns that the in-sync set of " + to_name(f.partition) + " is " +
           (f.in_sync.empty() ? "empty" : list_text(f.in_sync));
  }
  Text operator()(const fact::FullCopyBegun& f) const {
    return "begins a full copy of " + to_name(f.partition) + " for " + to_name(f.follower);
  }
  Text operator()(const fact::LostLeadership&) const { return "stops being the leader"; }
  Text operator()(const fact::LeadingShown& f) const {
    return f.leads ? "becomes the leader" : "is not the leader";
  }
  Text operator()(const fact::VoteGranted& f) const {
    return "votes for " + to_name(f.candidate) + " in term " + number(f.term);
  }
  Text operator()(const fact::EntryAppended& f) const {
    return "appends entry " + number(f.index) + " of term " + number(f.term);
  }
  Text operator()(const fact::Committed& f) const {
    return "commits up to entry " + number(f.index);
  }
  Text operator()(const fact::LogTruncated& f) const {
    return "truncates its log from entry " + number(f.from);
  }
  Text operator()(const fact::SnapshotInstalled& f) const {
    return "installs a snapshot up to entry " + number(f.index);
  }
  Text operator()(const fact::LogRecovered& f) const {
    return "recovers its log up to entry " + number(f.last) + ", term " + number(f.term);
  }
  Text operator()(const fact::MemberAdded& f) const {
    return f.on_leader ? "adds " + to_name(f.member.node) + " to the cluster" : "";
  }
  Text operator()(const fact::MemberRemoved& f) const {
    return f.on_leader ? "removes " + to_name(f.node) + " from the cluster" : "";
  }
  Text operator()(const fact::HealthChanged& f) const {
    if (f.health == fact::Health::alive) return "";
    return f.health == fact::Health::down ? "declares " + to_name(f.target) + " down"
                                          : "suspects " + to_name(f.target);
  }
  Text operator()(const fact::HealthChecked& f) const {
    if (f.healthy) return "";
    if (!f.is_down) return "counts a failed health check of " + to_name(f.target);
    return "declares " + to_name(f.target) + " down after " +
           count_text(f.failures, "failed health check");
  }
  Text operator()(const fact::RepairStarted& f) const {
    return "starts to repair " + to_name(f.partition) +
           (f.sources.empty() ? "" : " from " + list_text(f.sources)) + " (" + f.mechanism + ")";
  }
  Text operator()(const fact::RepairCompleted& f) const {
    return "finishes repairing " + to_name(f.partition) + ": " + count_text(f.changed, "record") +
           " changed";
  }
  Text operator()(const fact::RepairFailed& f) const {
    return "fails to repair " + to_name(f.partition) + ": " + f.reason;
  }
  Text operator()(const fact::GateOpened& f) const {
    return "starts serving reads of " + to_name(f.partition);
  }
  Text operator()(const fact::RecordRemoved& f) const {
    return "undoes the write of " + f.key + " to follow its leader";
  }
  Text operator()(const fact::PartitionDropped& f) const {
    return "drops its copy of " + to_name(f.partition);
  }
  Text operator()(const fact::RecordWritten& f) const {
    if (f.cause == fact::WriteCause::collection) return "discards the tombstone of " + f.key;
    const Text version = (f.deleted ? "delete " : "write ") + to_name(f.origin) + " of " + f.key;
    if (!f.stored) return "ignores " + version + " and keeps what it has";
    if (f.erased) return "applies " + version + " and keeps no tombstone";
    return "stores " + version + (f.cause == fact::WriteCause::repair ? " through repair" : "") +
           (f.replaced && *f.replaced != f.origin ? ", replacing " + to_name(*f.replaced) : "");
  }
  Text operator()(const fact::HintStored& f) const {
    return "keeps " + to_name(f.origin) + " as a hint for " + to_name(f.owner);
  }
  Text operator()(const fact::HintEnded& f) const {
    return "drops its hint of " + to_name(f.origin) + " for " + to_name(f.owner) + " (" + f.how +
           ")";
  }
  Text operator()(const fact::StoreRecovered& f) const {
    return "recovers " + count_text(f.records, "record") + " from its disk";
  }
  Text operator()(const fact::OperationInvoked& f) const {
    return "begins its " + asked(f.operation);
  }
  Text operator()(const fact::OperationReturned& f) const {
    const bool is_known = f.operation.direct || f.operation.served_by.is_none();
    return "gets " + answered(f.operation) +
           (is_known ? "" : " from " + to_name(f.operation.served_by)) + " for its " +
           asked(f.operation);
  }
  Text operator()(const fact::OperationAbandoned& f) const {
    return "gets no answer to its " + asked(f.operation);
  }
  Text operator()(const fact::Claimed& f) const {
    return "claims that " + clipped(f.what) + " is " + clipped(f.value);
  }
  Text operator()(const fact::Logged& f) const { return "logs: " + clipped(f.text); }
};

std::string occasion_of(const Recording& run, std::uint64_t number) {
  if (number == 0 || number > run.events.size()) return "the run ends";
  const Recording::Event& event = run.events[number - 1];
  const std::string host = to_name(event.host);
  switch (event.kind) {
    case EventKind::start:
    case EventKind::control:
      return "";  // Their facts say it.
    case EventKind::timer:
      return "a timer fires on " + host;
    case EventKind::io:
      return "a disk operation ends on " + host;
    case EventKind::network:
      return "a connection retransmits";
    case EventKind::deliver:
      break;
  }
  const RunEvents& all = run.pictured;
  const auto message = algo::find(all.messages, number, &RunEvents::Message::arrive_event);
  if (message == all.messages.end()) return host + " receives a message";
  return all.hosts[message->to] + " receives " + all.kinds[message->kind] + " from " +
         all.hosts[message->from];
}

}  // namespace

std::string rounded(Duration duration) {
  Duration unit{1};
  while (duration / unit >= 100) unit *= 10;
  duration = (duration + unit / 2) / unit * unit;
  if (unit != 100us && unit != 100ms) return rejoin::to_text(duration);
  const auto tenths = duration / unit;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) +
         (unit == 100us ? "ms" : "s");
}

bool mentions(std::string_view text, std::string_view name) {
  if (name.empty()) return false;
  for (std::size_t at = text.find(name); at != std::string_view::npos;
       at = text.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    if (end == text.size() || text[end] < '0' || text[end] > '9') return true;
  }
  return false;
}

std::string asked(const Operation& operation) {
  if (operation.kind == OperationKind::transaction) {
    return "operation [" + printable(reports::request_text(operation)) + "] (" +
           to_name(operation.id) + ")";
  }
  std::string out = std::string(to_name(operation.kind)) + " of " + operation.key;
  if (operation.kind != OperationKind::read) {
    out += operation.value.empty() ? " (" + to_name(operation.id) + ")"
                                   : " = " + excerpt(operation.value, "\"");
  }
  return out + (operation.direct ? " at " + to_name(operation.via) : "");
}

std::string answered(const Operation& operation) {
  switch (operation.result) {
    case ResultKind::ok:
      if (operation.kind != OperationKind::transaction) return "OK";
      if (const std::string text = reports::transaction_text(operation);
          text != reports::request_text(operation)) {
        return "[" + printable(text) + "]";
      }
      return "OK";
    case ResultKind::value:
      return excerpt(operation.value, "\"") +
             (operation.others.empty() ? ""
                                       : " and " + count_text(operation.others.size(), "sibling"));
    case ResultKind::not_found:
      return "NOT FOUND";
    case ResultKind::unavailable:
      return "UNAVAILABLE";
    case ResultKind::none:
      break;
  }
  return "no answer";
}

std::string told(const Recording::Noted& noted) {
  const auto describe = [](const auto& fact) {
    std::string text = Deed{}(fact);
    if constexpr (requires { fact.group; }) text += text.empty() ? "" : group_suffix(fact.group);
    return text;
  };
  const std::string deed = std::visit(describe, noted.fact);
  return deed.empty() || noted.who.empty() ? deed : noted.who + " " + deed;
}

std::string told(const RunEvents& events, const RunEvents::Message& message) {
  const std::string& fate = events.fates[message.fate];
  const std::string sends = events.hosts[message.from] + " sends " + events.kinds[message.kind] +
                            " to " + events.hosts[message.to];
  if (!message.arrived) return sends + " (never arrives: " + fate + ")";
  return sends + " (takes " + rounded(*message.arrived - message.sent) +
         (message.fate == 0 ? "" : ", " + fate) + ")";
}

std::string told_event(const Recording& run, std::uint64_t event) {
  constexpr std::size_t kFactsShown = 4;
  constexpr std::size_t kPartsShown = 8;
  std::vector<std::string> parts;
  std::size_t more = 0;
  const auto add = [&](std::string part, std::size_t most) {
    if (part.empty() || has(parts, part)) return;
    if (parts.size() < most) return parts.push_back(std::move(part));
    ++more;
  };
  add(occasion_of(run, event), kPartsShown);
  for (const Recording::Noted& noted : run.log->facts()) {
    if (noted.event == event) add(told(noted), kFactsShown);
  }
  for (const RunEvents::Message& message : run.pictured.messages) {
    if (message.send_event == event) add(told(run.pictured, message), kPartsShown);
  }
  if (parts.empty()) return "the timeline advances";
  if (more != 0) parts.push_back(fmt::format("and {} more", more));
  return fmt::to_string(fmt::join(parts, "; "));
}

}  // namespace rejoin::sim::explaining
