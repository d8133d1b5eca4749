#include "sim/explore/fuzz/checkup/harms.hpp"

#include <string_view>

#include "model/algo.hpp"
#include "model/campaign_record.hpp"
#include "model/system.hpp"
#include "sim/explore/fuzz/checkup/premise.hpp"

namespace rejoin::sim {

namespace harms {
namespace {

struct Harm {
  std::string_view what;  // as in Signature
  std::string_view words;
  std::string_view code{};  // empty: any
};

// The first row that matches counts.
constexpr Harm kHarms[] = {
    {"acknowledged-writes-survive", "an acknowledged delete is lost", "delete-lost"},
    {"acknowledged-writes-survive", "an acknowledged write is lost"},
    {"acknowledgements-durable", "a write is acknowledged before it is durable"},
    {"admissions-justified", "a replica that is behind counts as in sync"},
    {"answers-are-well-formed", "an answer is malformed"},
    {"answers-name-their-writes", "a read returns a value that nobody wrote"},
    {"applied-exactly-once", "a request takes effect twice"},
    {"assertions-hold", "an assertion of the program fails"},
    {"balances-add-up", "the balances do not add up"},
    {"bounded-staleness", "a read lags too far behind"},
    {"checked-by", "your checker reports a violation"},
    {"claims-agree", "nodes contradict each other"},
    {"collections-justified", "a tombstone is collected too early"},
    {"conflicts-accounted", "a concurrent write vanishes"},
    {"counters-add-up", "a counter has the wrong sum"},
    {"dead-nodes-detected", "a dead node goes unnoticed"},
    {"departed-stay-departed", "a departed member comes back"},
    {"departures-are-final", "a removed node rejoins with its old disk"},
    {"detection-stays-timely", "a later crash is detected too slowly"},
    {"durable-copies", "a key has too few durable copies"},
    {"echoes-match", "an answer differs from its request"},
    {"evictions-justified", "a member is evicted too early"},
    {"failover-is-timely", "the failover takes too long"},
    {"health-views-agree", "members disagree on who is alive"},
    {"healthy-cluster-serves", "the healed cluster does not serve"},
    {"hybrid-clocks-advance", "a hybrid clock falls behind its store"},
    {"idle-cluster-is-quiet", "the idle cluster does not settle"},
    {"ids-are-unique", "an id is given out twice"},
    {"in-sync-replicas-complete", "an in-sync replica lacks a write"},
    {"last-copy-survives", "the last copy of a write is dropped"},
    {"last-reads-answered", "a key cannot be read at the end"},
    {"leases-disjoint", "two leases overlap"},
    {"linearizable", "a read misses a key that was written", "not-found"},
    {"linearizable", "a read returns a value that nobody wrote", "unwritten-value"},
    {"linearizable", "a refused write takes effect", "refused-write-read"},
    {"linearizable", "a read returns a stale or wrong value", "unexplained-read"},
    {"linearizable", "the history is not linearizable"},
    {"locks-exclude", "a lock does not exclude"},
    {"logs-keep-records", "a log loses or reorders records"},
    {"majority-serves", "a healthy majority does not serve"},
    {"membership-agrees", "nodes disagree on the members"},
    {"merge-never-regresses", "an older version replaces a newer one"},
    {"monotonic-reads", "a session reads back in time"},
    {"monotonic-writes", "a session's writes are reordered"},
    {"no-duplicate-nodes", "a node is a member twice"},
    {"no-false-eviction", "a healthy member is removed"},
    {"no-resurrection", "a deleted key comes back"},
    {"no-stale-read", "a read returns stale data"},
    {"no-stale-read-after-repair", "a node serves stale data after its repair"},
    {"no-under-replicated-partitions", "a partition has too few owners"},
    {"no-unexplained-halt", "a node halts for no reason"},
    {"one-cluster", "the cluster splits in two"},
    {"one-map-an-epoch", "nodes act on different partition maps"},
    {"operations-succeed", "too few operations succeed"},
    {"owner-change-synced", "a new owner is not repaired exactly once"},
    {"primary-reads-fresh", "a primary returns stale data"},
    {"queues-keep-elements", "a queue loses or repeats an element"},
    {"raft-acknowledged-entries-survive", "an acknowledged log entry is lost"},
    {"raft-election-safety", "a term has two leaders or a double vote"},
    {"raft-followers-catch-up", "a follower does not catch up"},
    {"raft-isolated-servers-yield", "an isolated server does not yield"},
    {"raft-leader-completeness", "a leader lacks a committed entry"},
    {"raft-leader-exists", "no leader can commit"},
    {"raft-leader-waits", "a new leader acts too early"},
    {"raft-log-matching", "the logs do not match"},
    {"raft-quorums-decide", "a leader acts without a quorum"},
    {"raft-stable-leader", "a returning minority deposes the leader"},
    {"raft-state-machine-safety", "servers apply different entries"},
    {"read-your-writes", "a session misses its own write"},
    {"rebalance-finishes", "rebalancing gets stuck"},
    {"rebalance-keeps-copies", "rebalancing drops copies of a write"},
    {"recovery-complete", "a node does not recover its durable data"},
    {"redundancy-returns", "the recovered cluster does not survive another outage"},
    {"repair-is-bounded", "a repair does not finish", "unfinished"},
    {"repair-is-bounded", "a repair wastes work"},
    {"repairs-complete", "a completed repair has missed data"},
    {"replica-states-match", "replicas differ at one log position"},
    {"replicas-converge", "replicas do not converge"},
    {"resources-are-bounded", "a node leaks file descriptors", "descriptor-leak"},
    {"resources-are-bounded", "a node leaks threads", "thread-leak"},
    {"resources-are-bounded", "retries flood the network", "retry-storm"},
    {"resources-are-bounded", "the idle cluster keeps resending values", "endless-resend"},
    {"resources-are-bounded", "a node leaks or wastes resources"},
    {"returns-to-normal", "the cluster stays slower or costlier than before"},
    {"sets-keep-elements", "a set loses or invents an element"},
    {"siblings-bounded", "a read returns too many versions"},
    {"storage-is-bounded", "storage grows beyond its bound"},
    {"transactions-are-isolated", "transactions are not isolated"},
    {"version-vectors-bounded", "version vectors keep growing"},
    {"writes-follow-reads", "a write takes effect before what its session had read"},
    {"writes-resume", "the healed cluster accepts no write"},
    // These are no invariants.
    {"crash", "the simulator's process dies"},
    {"hang", "the run hangs"},
    {"no-schedule", "the incident has no valid schedule"},
    {"step-never-fired", "a step waits for something that never happens"},
    {"unbounded", "the run does not end within its limits"},
    {"unmet", "a step does not have its expected result"},
};

// The sentence of `programs-behave` starts with the host, if it concerns one.
std::string harm_of_program(const Signature& failure, const std::string& says, bool is_starting) {
  const std::string first = says.substr(0, says.find(' '));
  const std::string host = first.ends_with(':') ? first.substr(0, first.size() - 1) : "a program";
  const std::string& code = failure.code;
  const bool has_ended = code == "exited" || code == "killed" || code == "process-ended";
  if (code == "not-started" || code == "not-listening" || (has_ended && is_starting))
    return host + (failure.role == "unbroken" ? " cannot start" : " cannot restart");
  if (has_ended) return host + (code == "exited" ? " exits" : " crashes");
  if (code == "out-of-memory") return host + " runs out of memory";
  if (code == "no-answer" || code == "busy-loop" || code == "livelock") return host + " hangs";
  if (code == "reported") return host + " reports a failure";
  if (code == kInputError) return "the requests of the file do not fit the program";
  return host + " misbehaves";
}

// The first clause of a verdict's sentence, which is in the report in full.
std::string first_clause(std::string_view says) {
  constexpr std::string_view kPrefix = "inconclusive: ";
  if (says.starts_with(kPrefix)) says.remove_prefix(kPrefix.size());
  for (const std::string_view end : {"; ", ": ", " (", ", because "})
    says = says.substr(0, says.find(end));
  return std::string(says);
}

}  // namespace
}  // namespace harms

std::string harm_of(const Signature& failure, const std::string& says, bool is_starting) {
  if (failure.what == "programs-behave") return harms::harm_of_program(failure, says, is_starting);
  const auto* const row = algo::find_if(harms::kHarms, [&failure](const harms::Harm& each) {
    return each.what == failure.what && (each.code.empty() || each.code == failure.code);
  });
  return row != std::end(harms::kHarms) ? std::string(row->words) : failure.what + " is violated";
}

std::string brief_result(const Trial& trial) {
  if (trial.failed())
    return harm_of(trial.signatures.front(), trial.broke.front(), trial.fails_after_start);
  if (trial.reason == kSetupFailed) return "the setup failed";
  if (trial.reason == kWritesRefused) return "no write succeeded during its faults";
  if (trial.verdict == Verdict::unknown && !trial.scope.undecided.empty())
    return harms::first_clause(trial.scope.why_undecided());
  return trial.verdict == Verdict::pass ? "" : harms::first_clause(trial.says);
}

}  // namespace rejoin::sim
