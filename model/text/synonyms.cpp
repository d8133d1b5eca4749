#include "model/text/synonyms.hpp"

#include "model/algo.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"

namespace rejoin {

namespace {

struct Synonyms {
  std::string_view name;
  std::string_view words;  // separated by spaces
};

// If a word stands for several known names, the first row wins.
constexpr Synonyms kSynonyms[] = {
    // Steps.
    {"crash", "kill die down fail power-loss power-off poweroff terminate"},
    {"restart", "start boot reboot recover revive up rejoin wipe"},
    {"stop", "shutdown shut-down"},
    {"pause", "freeze suspend hang stall sigstop gc-pause"},
    {"wait", "sleep idle delay"},
    {"partition", "split netsplit split-brain network-partition"},
    {"isolate", "disconnect unplug"},
    {"heal", "reconnect"},
    {"end", "resume unpause"},
    {"loss", "drop packet-loss"},
    {"slow-link", "delay latency lag"},
    {"clock-offset", "clock clock-skew skew"},
    {"leave", "decommission drain"},
    {"join", "add-node scale-out"},
    {"write", "put insert update"},
    {"read", "get"},
    // Invariants.
    {"acknowledged-writes-survive",
     "no-data-loss no-loss no-lost-write no-lost-writes durable durability"},
    {"replicas-converge", "converge converges convergence eventual-consistency"},
    {"linearizable", "linearizability strong-consistency consistency consistent"},
    {"majority-serves", "availability available liveness"},
    {"raft-election-safety", "no-split-brain one-leader single-leader"},
    {"no-resurrection", "no-zombies deletes-stay-deleted"},
    {"transactions-are-isolated", "serializable serializability snapshot-isolation"},
    // Fields.
    {"timeline", "steps events"},
    {"check", "invariants assert assertions checker checkers"},
    {"nemesis", "chaos faults"},
    {"replication", "replicas replication-factor rf"},
    {"tombstones", "gc-grace gc-grace-seconds"},
    {"grace", "gc-grace gc-grace-seconds"},
    {"replicate", "failover acks"},
    {"nodes", "size servers"},
    {"for", "duration"},
    {"trials", "runs seeds"},
    {"runs", "trials"},
    // Commands and flags.
    {"run", "test simulate replay"},
    {"fuzz", "search"},
    {"shrink", "minimize reduce"},
    {"init", "new create"},
    {"list", "ls"},
    {"validate", "lint"},
    {"help", "docs manual"},
    {"--runs", "--trials --iterations --count"},
    {"--out", "--output -o --report"},
    {"--max-time", "--timeout --duration"},
    {"--exitfirst", "--fail-fast"},
};

}  // namespace

std::string synonym_among(std::string_view word, const std::vector<std::string>& known) {
  const auto is_word = [word](const std::string& each) { return same_name(each, word); };
  if (algo::any_of(known, is_word)) return {};
  for (const auto& [name, words] : kSynonyms) {
    if (algo::none_of(split_at(words, " "), is_word)) continue;
    for (const std::string& each : known) {
      if (same_name(each, name)) return each;
    }
  }
  return {};
}

}  // namespace rejoin
