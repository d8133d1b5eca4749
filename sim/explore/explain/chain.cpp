// The chain from cause to violation. The causal past of a violation is nearly the whole run, since
// heartbeats connect everything. So this starts from what the invariant names (operations, keys,
// nodes, terms, entries), gathers what touched those, and keeps the links that matter most.
// It only selects events; every statement about a cause comes from causes.cpp.
#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <tuple>

#include "sim/explore/explain/recording.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/run/causes/why.hpp"

namespace rejoin::sim::explaining {
namespace {

constexpr std::size_t kLinksMax = 28;
constexpr std::size_t kFaultsMax = 5;
constexpr std::size_t kEvidenceMax = 8;
constexpr std::size_t kMessagesAnOperation = 6;
constexpr std::size_t kHopsBack = 3;

// Lower ones are kept first.
enum class Rank : std::uint8_t { essential, data, context, detail };
// Of links in one event.
enum class Place : std::uint8_t { fault, fact, message, remark };

// A violation about many keys says the same of each: the first stands for all.
std::vector<std::string> evidence_of(const RunRecord& record, const std::string& name) {
  const auto violation = std::ranges::find(record.violations, name, &Violation::invariant);
  if (violation == record.violations.end()) return {};
  std::vector<std::string> out = violation->evidence;
  if (name == "replicas-converge" && !out.empty()) out.resize(1);
  return out;
}

// A long list of faults would crowd out the rest; the table of faults has them all.
Labels latest_faults(const Recording& run, Labels faults, MonotonicTime until) {
  const auto& fired = run.summary.fired;
  std::erase_if(faults, [&](const std::string& each) {
    return !fired.contains(each) || fired.at(each).at > until;
  });
  std::ranges::stable_sort(faults, {},
                           [&](const std::string& each) { return fired.at(each).event; });
  if (faults.size() > kFaultsMax) faults.erase(faults.begin(), faults.end() - kFaultsMax);
  return faults;
}

// Of the facts that have that member; none of the others.
constexpr auto kOriginOf = [](const auto& fact) -> std::optional<RequestId> {
  if constexpr (requires { fact.origin; }) return fact.origin;
  if constexpr (requires { fact.operation; }) return fact.operation.id;
  return std::nullopt;
};
constexpr auto kPartitionOf = [](const auto& fact) -> std::optional<PartitionId> {
  if constexpr (requires { fact.partition; }) return fact.partition;
  return std::nullopt;
};

std::optional<GroupId> log_group_of(const Fact& fact) {
  if (const auto* const cut = std::get_if<fact::LogTruncated>(&fact)) return cut->group;
  if (const auto* const installed = std::get_if<fact::SnapshotInstalled>(&fact))
    return installed->group;
  return std::nullopt;
}

class ChainMaker {
 public:
  ChainMaker(const Recording& run, const Explanation::Failure& failure, const Labels& causes)
      : run_(run),
        all_(run.pictured),
        facts_(run.log->facts()),
        failure_(failure),
        causes_(causes),
        operations_(operations_in(run.record, failure)),
        named_(failure.says) {
    for (const std::string& line : evidence_of(run.record, failure.name)) named_ += "\n" + line;
    for (const Operation* operation : operations_) {
      ids_.insert(operation->id);
      if (!run.log->copies(operation->key).empty())
        partitions_[run.log->world().partition_of_key(operation->key)] = operation->key;
    }
  }

  Explanation::Chain make(const std::vector<Labels>& minimal_sets) {
    add_faults();
    add_evidence();
    for (const Operation* operation : operations_) {
      add_messages(*operation);
      if (!run_.record.shows_keys) add_missing_sync(*operation);
    }
    const ReadDiagnosis diagnosis =
        why::diagnose({run_.schedule, run_.record, run_.log.get(), run_.provenance.get(),
                       minimal_sets, &told, told_event(run_, failure_.event)},
                      failure_, operations_in(run_.record, failure_, SIZE_MAX));
    for (const ReadDiagnosis::Cause& cause : diagnosis.causes)
      remark(Rank::essential, cause.at, "lost", cause.says);
    add_facts();
    if (operations_.empty()) {
      add_lost_messages();
      const bool is_beyond = failure_.event > run_.events.size();  // It killed the process.
      if (is_beyond || failure_.event < run_.record.events)
        add_way_to(failure_.event - (is_beyond ? 1 : 0));
    }
    return finish(diagnosis.summary);
  }

 private:
  struct Candidate {
    Explanation::Link link;
    Rank rank{};
    Place place{};
  };

  void add(Rank rank, Place place, Explanation::Link link) {
    if (link.at > failure_.at || link.says.empty() || !seen_.emplace(link.event, link.says).second)
      return;
    found_.push_back({.link = std::move(link), .rank = rank, .place = place});
  }
  void add(Rank rank, const char* kind, const Recording::Noted& noted,
           const std::string& more = "") {
    add(rank, Place::fact, {noted.at, noted.event, kind, told(noted) + more});
  }
  void add(Rank rank, const RunEvents::Message& message) {
    add(rank, Place::message,
        {message.sent, message.send_event, message.arrived ? "message" : "lost",
         told(all_, message)});
  }
  // After everything else of that instant.
  void remark(Rank rank, MonotonicTime at, const char* kind, std::string says) {
    const auto next = std::ranges::upper_bound(run_.events, at, {}, &Recording::Event::at);
    add(rank, Place::remark,
        {at, static_cast<std::uint64_t>(next - run_.events.begin()), kind, std::move(says)});
  }

  void add_faults() {
    // Messages in the chain may suffer from faults that the failure does not need.
    Labels others;
    for (const FaultRecord& fault : run_.record.faults) {
      if (fault.did != 0 && !has(causes_, fault.label)) others.push_back(fault.label);
    }
    others = latest_faults(run_, others, failure_.at);
    for (const auto& [label, step] : run_.summary.fired) {
      if (!has(causes_, label) && !has(others, label)) continue;
      add(has(others, label) ? Rank::context : Rank::essential, Place::fault,
          {step.at, step.event, "fault", "step " + label + ": " + step.what});
      if (has(others, label)) continue;
      since_ = std::min(since_, step.at);
      named_ += "\n" + step.what;
    }
    if (since_ == kForever)
      since_ = operations_.empty() ? MonotonicTime{} : operations_.front()->invoked;
  }

  // A line is `43.795s node-3: does something`. Its event is that of the host's fact at that time.
  void add_evidence() {
    std::vector<std::string> lines = evidence_of(run_.record, failure_.name);
    std::erase_if(lines,
                  [](const std::string& line) { return line.find(" client-") == line.find(' '); });
    if (lines.size() > kEvidenceMax) lines.erase(lines.begin(), lines.end() - kEvidenceMax);
    std::ranges::reverse(lines);  // as all links are gathered; see finish()
    for (const std::string& line : lines) {
      const std::string time = line.substr(0, line.find(' '));
      const auto parsed = parse_duration(time);
      const std::size_t colon = line.find(": ");
      if (!parsed || colon == std::string::npos) {
        remark(Rank::essential, failure_.at, "evidence", line);
        continue;
      }
      const std::string who = line.substr(time.size() + 1, colon - time.size() - 1);
      const std::string says = line.substr(time.size() + 1);
      MonotonicTime at =
          time == to_seconds_text(failure_.at) ? failure_.at : MonotonicTime(*parsed);
      for (const Recording::Noted& noted : facts_) {
        if (noted.who != who || noted.at < at || noted.at >= MonotonicTime(*parsed + 1ms)) continue;
        at = noted.at;
        if (operations_.empty()) add_way_to(noted.event);
      }
      remark(Rank::essential, at, "evidence", says);
    }
  }

  // The message that set this event off, the one that set its sending off, and so on.
  void add_way_to(std::uint64_t event) {
    for (std::size_t hop = 0; hop < kHopsBack; ++hop) {
      event = before_disk(event);
      const auto message =
          std::ranges::find(all_.messages, event, &RunEvents::Message::arrive_event);
      if (event == 0 || message == all_.messages.end()) return;
      add(hop < 2 ? Rank::context : Rank::detail, *message);
      event = message->send_event;
    }
  }

  // An answer often waits for the disk: the host's last event that was not its disk's. 0: none.
  [[nodiscard]] std::uint64_t before_disk(std::uint64_t event) const {
    if (event == 0 || event > run_.events.size()) return 0;
    const Address host = run_.events[event - 1].host;
    while (event != 0 &&
           (run_.events[event - 1].host != host || run_.events[event - 1].kind == EventKind::io))
      --event;
    return event;
  }

  // Values are named after their requests, so a write shows in the bytes of any system that does
  // not compress or encrypt them. Of messages that are sent again, the first of each fate counts.
  void add_messages(const Operation& operation) {
    const std::string name = to_name(operation.id);
    const std::string client = to_name(operation.id.client);
    std::set<std::tuple<std::uint32_t, std::uint32_t, std::uint32_t, bool>> ways;
    std::size_t shown = 0;
    for (const RunEvents::Message& message : all_.messages) {
      if (message.sent < operation.invoked || !mentions(all_.strings[message.text], name)) continue;
      // The client's own lines say that it was answered; other reads of the value are no cause.
      if (all_.hosts[message.to].starts_with("client-") &&
          (message.arrived || all_.hosts[message.to] != client))
        continue;
      if (!ways.emplace(message.from, message.to, message.kind, message.arrived.has_value()).second)
        continue;
      const bool is_receipt = changes_key(operation.kind) &&
                              message.purpose == Purpose::foreground &&
                              all_.kinds[message.kind].ends_with("Reply");
      const bool is_settled =
          operation.returned && *operation.returned < since_ && message.sent < since_;
      if (!message.arrived) {
        add(Rank::data, message);
      } else if (!is_receipt && !is_settled && ++shown <= kMessagesAnOperation) {
        add(all_.hosts[message.from] == client ? Rank::detail : Rank::context, message);
      }
    }
  }

  // Of a program that does not show its store, the disk still shows its syncs.
  void add_missing_sync(const Operation& write) {
    if (!changes_key(write.kind) || !write.returned) return;
    const std::string node = to_name(write.served_by);
    for (const Recording::Noted& noted : facts_) {
      if (noted.who != node || noted.at < write.invoked) continue;
      if (is_any<fact::SyncCompleted>(noted.fact)) return add(Rank::detail, "write", noted);
      if (!is_any<fact::ProcessCrashed>(noted.fact) || noted.at < *write.returned) continue;
      return remark(Rank::essential, noted.at, "lost",
                    node + " goes down without having completed a disk sync since write " +
                        to_name(write.id) + " began");
    }
  }

  // One line for each link on which messages were lost.
  void add_lost_messages() {
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<const RunEvents::Message*>> lost;
    for (const RunEvents::Message& message : all_.messages) {
      const bool is_lost = !message.arrived && !all_.fates[message.fate].starts_with("under way");
      if (is_lost && message.sent >= since_ && message.sent <= failure_.at &&
          message.from < all_.nodes && mentions(named_, all_.hosts[message.to])) {
        lost[{message.from, message.to}].push_back(&message);
      }
    }
    for (const auto& [link, its] : lost) {
      std::string says = told(all_, *its.front());
      if (its.size() > 1)
        says += "; this link loses " + std::to_string(its.size() - 1) + " more by " +
                to_seconds_text(its.back()->sent);
      add(Rank::detail, Place::message, {its.front()->sent, its.front()->send_event, "lost", says});
    }
  }

  [[nodiscard]] bool is_named_in_raft(const Recording::Noted& noted) const {
    const Fact& fact = noted.fact;
    const auto entry = [this](LogIndex index) {
      const std::string number = std::to_string(index.value);
      return mentions(named_, "entry " + number) || mentions(named_, "index " + number);
    };
    if (const auto* vote = std::get_if<fact::VoteGranted>(&fact))
      return noted.at >= since_ &&
             mentions(failure_.says, "term " + std::to_string(vote->term.value));
    if (const auto* appended = std::get_if<fact::EntryAppended>(&fact))
      return entry(appended->index);
    return failure_.name.starts_with("raft-") && noted.at >= since_ &&
           is_any<fact::LogTruncated, fact::SnapshotInstalled>(fact);
  }

  // A step such as `crash-at` only sets a trap, so its line does not say when the crash came.
  [[nodiscard]] bool is_delayed_crash(const Recording::Noted& crash) const {
    return crash.at >= since_ && mentions(named_, crash.who) &&
           std::ranges::none_of(run_.record.faults, [&](const FaultRecord& fault) {
             return fired_at(fault.label) == crash.at;
           });
  }

  // A cut that `heal` has ended is taken back once more when the timeline ends.
  [[nodiscard]] bool was_healed(const fact::FaultEnded& ended, MonotonicTime at) const {
    return Faults::find(ended.fault)->traits.ended_by_heal &&
           std::ranges::any_of(run_.record.faults, [&](const FaultRecord& fault) {
             return Faults::find(fault.fault)->traits.heals && fired_at(fault.label) == at;
           });
  }

  [[nodiscard]] MonotonicTime fired_at(const std::string& label) const {
    return run_.summary.fired.at(label).at;
  }

  // An external system shows its store anew after each start.
  [[nodiscard]] bool is_shown_again(const Recording::Noted& noted) const {
    const auto* const written = std::get_if<fact::RecordWritten>(&noted.fact);
    if (written == nullptr || run_.record.system.empty()) return false;
    const CausalLog::Copies& copies = run_.log->copies(written->key);
    return copies.contains(noted.node) &&
           std::ranges::any_of(copies.at(noted.node), [&](auto& copy) {
             return copy.cause.event < noted.event && copy.writes == std::vector{written->origin};
           });
  }

  // From the last to the first, so that of what repeats the latest is told.
  void add_facts() {
    std::set<std::pair<std::string, std::string>> said;
    for (auto each = facts_.rbegin(); each != facts_.rend(); ++each) {
      const Fact& fact = each->fact;
      if (const auto origin = std::visit(kOriginOf, fact)) {
        if (!ids_.contains(*origin)) continue;
        const std::string again = is_shown_again(*each) ? " again" : "";
        if (!said.emplace(to_name(*origin), told(*each) + again).second) continue;
        const bool of_client = each->who.starts_with("client-");
        add(of_client ? Rank::essential : Rank::data, of_client ? "client" : "write", *each, again);
      } else if (const auto* ended = std::get_if<fact::FaultEnded>(&fact)) {
        if (has(causes_, ended->label) && !was_healed(*ended, each->at))
          add(Rank::essential, "fault", *each);
      } else if (is_any<fact::ProcessCrashed>(fact)) {
        if (is_delayed_crash(*each)) add(Rank::essential, "fault", *each);
      } else if (is_named_in_raft(*each)) {
        if (said.emplace("", told(*each)).second) add(Rank::data, "write", *each);
      } else if (each->at >= since_) {
        add_state(*each, said);
      }
    }
  }

  // A history is judged when the run ends, long after the answer that spoils it.
  [[nodiscard]] MonotonicTime last_answer() const {
    return operations_.empty() ? kForever : operations_.back()->returned.value_or(kForever);
  }

  void add_state(const Recording::Noted& noted,
                 std::set<std::pair<std::string, std::string>>& said) {
    using namespace fact;
    const Fact& what = noted.fact;
    const auto is_latest = [&] { return said.emplace(noted.who, name_of(what)).second; };
    if (const auto partition = std::visit(kPartitionOf, what)) {
      const auto key = partitions_.find(*partition);
      if (key == partitions_.end()) return;
      if (const auto* const set = std::get_if<InSyncChanged>(&what)) {
        if (said.emplace(to_name(*partition), std::to_string(set->version)).second)
          add(Rank::context, "state", noted);
        return;
      }
      if (is_any<BecamePrimary>(what)) return add(Rank::data, "state", noted);
      if (!mentions(named_, noted.who) || !is_latest()) return;
      add(Rank::context, "state", noted,
          is_any<GateOpened>(what) ? ", the partition of " + key->second : "");
    } else if (is_any<BecameLeader, LostLeadership, LeadingShown>(what)) {
      // The leader of the built-in node has no part in reads and writes.
      const bool matters = operations_.empty() || !run_.record.system.empty();
      if (matters && noted.at <= last_answer()) add(Rank::data, "state", noted);
    } else if (const auto group = log_group_of(what); group && *group != kClusterGroup) {
      const auto is_its = [&group](const auto& each) {
        return group_of_partition(each.first) == group;
      };
      if (std::ranges::any_of(partitions_, is_its)) add(Rank::data, "state", noted);
    } else if (is_any<MemberAdded, MemberRemoved>(what)) {
      add(Rank::context, "state", noted);
    } else if (!mentions(named_, noted.who)) {
      return;
    } else if (is_any<ProcessHalted, ProgramFailed, DiskWiped, DiskRestored, ClusterFounded,
                      StorageCorrupt>(what)) {
      add(Rank::data, "state", noted);
    } else if (operations_.empty() ? is_any<LogRecovered>(what) : is_any<StoreRecovered>(what)) {
      if (run_.record.system.empty() && is_latest()) add(Rank::context, "state", noted);
    } else if (is_any<Logged>(what) && noted.at <= last_answer() && is_latest()) {
      add(Rank::detail, "state", noted);
    }
  }

  Explanation::Chain finish(const std::string& summary) {
    Explanation::Chain out{.summary = summary};
    std::ranges::reverse(found_);  // Facts were gathered backwards.
    std::ranges::stable_sort(
        found_, {}, [](const Candidate& each) { return std::pair(each.rank, ~each.link.event); });
    for (; found_.size() >= kLinksMax && found_.back().rank != Rank::essential; ++out.omitted)
      found_.pop_back();
    std::ranges::stable_sort(found_, {}, [](const Candidate& each) {
      return std::tuple(each.link.at, each.link.event, each.place);
    });
    for (Candidate& each : found_) out.links.push_back(std::move(each.link));
    out.links.push_back(
        {failure_.at, failure_.event, "violation", "the run fails: " + failure_.name});
    return out;
  }

  const Recording& run_;
  const RunEvents& all_;
  const std::deque<Recording::Noted>& facts_;
  const Explanation::Failure& failure_;
  const Labels& causes_;
  const std::vector<const Operation*> operations_;
  std::string named_;  // all that the violation and its causes say
  std::set<RequestId> ids_;
  std::map<PartitionId, Key> partitions_;
  MonotonicTime since_ = kForever;  // the first cause
  std::vector<Candidate> found_;
  std::set<std::pair<std::uint64_t, std::string>> seen_;
};

}  // namespace

std::vector<const Operation*> operations_in(const RunRecord& record,
                                            const Explanation::Failure& failure, std::size_t most) {
  std::string evidence;
  for (const std::string& line : evidence_of(record, failure.name)) evidence += line + "\n";
  std::vector<const Operation*> out;
  const auto is_in_headline = [&](const Operation* each) {
    return mentions(failure.says, to_name(each->id));
  };
  for (const Operation& each : record.history) {
    const bool is_of_step =
        failure.name == "expect-" + each.label && mentions(failure.says, each.key);
    if (is_of_step || is_in_headline(&each) || mentions(evidence, to_name(each.id)))
      out.push_back(&each);
  }
  while (out.size() > most) {
    const auto lesser = std::find_if_not(out.begin(), out.end() - 1, is_in_headline);
    out.erase(lesser == out.end() - 1 ? out.begin() : lesser);
  }
  return out;
}

Explanation::Chain chain_of(const Recording& run, const Explanation::Failure& failure,
                            const Labels& causes, const std::vector<Labels>& minimal_sets) {
  const Labels latest = latest_faults(run, causes, failure.at);
  Explanation::Chain out = ChainMaker(run, failure, latest).make(minimal_sets);
  out.omitted += causes.size() - latest.size();
  return out;
}

}  // namespace rejoin::sim::explaining
