// Finds the write that a wrong read, a loss or a difference between replicas is about.
#include <tuple>

#include "model/algo.hpp"
#include "sim/invariants/cited.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/subjects.hpp"

namespace rejoin::sim::why {

namespace {

class WrongData {
 public:
  WrongData(const Case& run, const Subjects& about, MonotonicTime symptom)
      : run_(run), about_(about), symptom_(symptom) {}

  [[nodiscard]] Links links() const {
    const World& world = run_.log->world();
    if (const auto read = algo::find(named_, OperationKind::read, &Operation::kind);
        read != named_.end())
      return of_read(**read);
    if (const CountedWrite counted = counted_write(*run_.log, about_); counted.write != nullptr) {
      Violation seen;
      std::tie(seen.at, seen.event, seen.node) =
          std::tie(counted.when.at, counted.when.event, counted.node);
      return of_write(*counted.write, seen);
    }
    if (about_.violation == nullptr) return {};
    std::vector<const Operation*> writes = named_;
    // The history has no preloaded writes, and that of a long run none of a workload.
    for (const RequestId id :
         named_.empty() ? cited_requests(*about_.violation) : std::vector<RequestId>()) {
      if (const Operation* const write = world.find_write(id)) writes.push_back(write);
    }
    const KeyHistory* const history = world.history_of(about_.violation->key);
    if (history != nullptr && !history->writes.empty() &&
        history->writes.front().id.client.is_none())
      writes.push_back(&history->writes.front());
    Links out = of_first_lack(writes, *about_.violation);
    if (!out.empty() || about_.name != "replicas-converge") return out;
    // The code names only one of the ways in which a node differs, and it may also lack a sibling.
    Violation siblings = *about_.violation;
    siblings.code = "diverged";
    return of_first_lack(writes, siblings);
  }

 private:
  [[nodiscard]] Links of_first_lack(const std::vector<const Operation*>& writes,
                                    const Violation& seen) const {
    const World& world = run_.log->world();
    for (const Operation* write : writes) {
      Links out = of_write(*write, seen);
      if (out.empty()) continue;
      const std::vector<Address> node{host_of(about_.violation->node)};
      if (seen.code == "diverged" && algo::count(out, node, &CauseLink::hosts) == 0)
        out = tree({.kind = Kind::extra_write, .hosts = node}, out);
      if (run_.provenance != nullptr && about_.violation->is_final)
        append(out, of_election(run_, world.partition_of_key(write->key), {symptom_, symptom_}));
      return out;
    }
    return {};
  }

  [[nodiscard]] Links of_write(const Operation& write, Violation seen) const {
    const CausalLog& log = *run_.log;
    Links out = why_nodes_lack(log, write, seen);
    const bool is_loss = about_.failure.name == "acknowledged-writes-survive";
    const bool may_be_overwritten =
        is_loss && run_.record.replicate == "primary" && !write.id.client.is_none();
    // A newer write can hide that a failover has lost this one, so this looks at each failover.
    for (const auto& each : log.promotions(log.world().partition_of_key(write.key),
                                           {about_.failure.at, about_.failure.event})) {
      const auto is_of_it = [&each](const Links& links) {
        return links.size() > 1 && links[1].at == each.when.at;
      };
      if (write.result != ResultKind::ok || each.when.at < write.returned) continue;
      if (is_of_it(out) || (!out.empty() && !may_be_overwritten)) break;
      std::tie(seen.at, seen.event, seen.node) = std::tie(each.when.at, each.when.event, each.node);
      if (Links then = why_nodes_lack(log, write, seen); is_of_it(then)) return then;
    }
    if (!out.empty() || !is_loss) return out;
    // Without a failover, the loss is last visible when the key is written again.
    for (const Operation* later : named_) {
      if (!changes_key(later->kind) || !write.returned || later->invoked < *write.returned)
        continue;
      seen.at = later->invoked;
      seen.event = log.write(later->id).invoked.event;
      return why_nodes_lack(log, write, seen);
    }
    return out;
  }

  [[nodiscard]] Links of_read(const Operation& read) const {
    const CausalLog& log = *run_.log;
    const Operation* const older = about_.operation("older");
    const Operation* const newer = about_.operation("newer");
    if (older != nullptr && newer != nullptr)
      return retried_write(log, *older, *newer, log.read(read.id).returned);
    // The log takes a server's word for the writes that its answer shows, and the checker does not.
    for (const char* name : {"missed", "delete"}) {
      if (const Operation* const missed = about_.operation(name))
        return why_read_missed(log, read, *missed);
    }
    // A read can miss several writes, and the cause should be about the one that the symptom cites.
    for (const Operation* each : named_) {
      const auto is_older = [&](RequestId seen) { return log.world().older(seen, each->id); };
      if (changes_key(each->kind) && each->key == read.key && each->result == ResultKind::ok &&
          each->returned < read.invoked &&
          (!read.observed.empty() || each->kind == OperationKind::write) &&
          algo::all_of(read.observed, is_older) && log.read(read.id).missed != RequestId{})
        return why_read_missed(log, read, *each);
    }
    for (const Operation* each : named_) {
      const Operation* const missed = log.world().find_write(log.read(each->id).missed);
      if (missed != nullptr && each->returned <= symptom_)
        return why_read_missed(log, *each, *missed);
    }
    for (const Operation* each : named_) {
      if (Links out = repeated_write(log, *each, log.read(read.id).returned); !out.empty())
        return out;
    }
    // An earlier read may have shown a write that was not acknowledged yet.
    for (const Operation* each : named_) {
      if (each->observed.empty() || each->observed == read.observed || each->key != read.key ||
          each->returned > read.invoked)
        continue;
      if (const Operation* const seen = log.world().find_write(each->observed.front()))
        return why_read_missed(log, read, *seen);
    }
    return {};
  }

  const Case& run_;
  const Subjects& about_;
  MonotonicTime symptom_;
  const std::vector<const Operation*>& named_ = about_.operations;
};

}  // namespace

Links of_data(const Case& run, const Subjects& about, MonotonicTime symptom) {
  return WrongData(run, about, symptom).links();
}

Links last_change(const Case& run, const Subjects& about, NodeId node, const Key& key,
                  MonotonicTime until) {
  const Noted* last = nullptr;
  for (const auto& [holder, copies] : run.log->copies(key)) {
    for (const CausalLog::Copy& copy : copies) {
      if (holder == node && copy.cause.event != 0 && copy.cause.at <= until &&
          copy.cause.event <= about.failure.event)
        last = &copy.cause;
    }
  }
  const auto group =
      key.empty() && about.violation != nullptr ? cited_group(*about.violation) : std::nullopt;
  for_each_fact<fact::EntryAppended>(run, until, [&](const Noted& noted, const auto& entry) {
    if (entry.group == group && noted.node == node && noted.event <= about.failure.event)
      last = &noted;
  });
  CauseLink out{.kind = how::LastChange::none, .hosts = {host_of(node)}, .name = key};
  if (last == nullptr) return key.empty() || node.is_none() ? Links{} : tree(out);
  out.kind = key.empty() ? how::LastChange::log : how::LastChange::key;
  out.at = last->at;
  out.quote = run.words(*last);
  return tree(out);
}

}  // namespace rejoin::sim::why
