#include "sim/init/request_trials.hpp"

#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/value_name.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/init/cluster_trials.hpp"
#include "sim/init/requests/request_search.hpp"

namespace rejoin::app {

namespace request_trials {
namespace {

// Each node is likely to be asked, because only a leader or an owner may accept the operation.
std::string several(std::string_view label, std::string_view operation,
                    std::string_view pause = "2s") {
  return fmt::format(
      "  - {{ label: {}, after: {}, workload: {{ keys: key-1, operations: 12, think: 20ms, mix: {{ "
      "{}: 100% }} }} }}\n",
      label, pause, operation);
}

std::string first_writes() {
  return several("write", "write", "0s");
}

// Empty if a read has returned a written value.
std::string read_failure(const TrialRun& run) {
  std::string out = run.failure();
  for (const Operation& each : run.record.history) {
    if (each.key != "key-1") continue;
    if (each.result == ResultKind::not_found)
      out = "it answered NOT FOUND for a key that had just been written";
    if (each.result != ResultKind::value) continue;
    const auto wrote_it = [&each](const Operation& other) {
      return other.kind == OperationKind::write && other.value == each.value;
    };
    if (algo::any_of(run.record.history, wrote_it)) return {};
    out = "it answered " + printable(excerpt(each.value, "`")) + ", which is not the written value";
  }
  return run.record.violations.empty() ? out : run.record.violations.front().says;
}

// A node that has not heard of the key yet may only have created it again.
bool has_overwritten(const TrialRun& run) {
  TreeSet<NodeId> writers;
  return algo::any_of(run.record.history, [&writers](const Operation& each) {
    return each.key == "key-1" && each.result == ResultKind::ok &&
           !writers.insert(each.served_by).second;
  });
}

// Empty unless the key has kept its first value, wherever it was read.
std::string ignored_overwrites(const TrialRun& run) {
  const auto first = algo::find(run.record.history, ResultKind::ok, &Operation::result);
  const bool has_changed = algo::any_of(run.record.history, [&](const Operation& each) {
    return each.label == "read" && each.result == ResultKind::value && each.value != first->value;
  });
  if (has_changed) return {};
  return "its overwrites counted as successes, but reads still returned the first value. Make it "
         "replace a value, or say with `output` what the reply to a real success has";
}

// Empty unless a read with that label has taken the reply for a missing key to be a value.
std::string invented_value(const TrialRun& run, std::string_view label) {
  for (const Operation& each : run.record.history) {
    if (each.label == label && each.result == ResultKind::value && !writer_of(each.value)) {
      return "for a missing key, `read` returned the value " + printable(excerpt(each.value, "`")) +
             "; describe that reply with its `null-if`";
    }
  }
  return {};
}

std::string verdict_failure(const TrialRun& run) {
  if (!run.error.empty()) return run.error;
  if (!run.record.violations.empty()) return run.record.violations.front().says;
  return run.record.verdict == Verdict::pass ? "" : run.record.reason.says;
}

std::string try_direct_read(const TrialRuns& trials, const SystemKeys& keys) {
  std::string steps = first_writes() + "  - { after: 2s, wait: true }\n";
  for (NodeId node(1); node.value <= trials.cluster().nodes; node = node.next())
    steps += "  - { read: { key: key-1, direct: true, via: " + to_name(node) + " } }\n";
  const std::string failure = read_failure(trials.ask(keys, steps));
  if (!failure.empty() || trials.cluster().nodes == 1) return failure;
  const std::string forwarded = find_forwarded_read(trials, keys);
  return forwarded.empty() ? "" : "it does not show a node's own copy, because " + forwarded;
}

std::string try_ownership(const TrialRuns& trials, const SystemKeys& keys) {
  const TrialRun run = trials.ask(keys, first_writes() + "check: [replicas-converge]\n");
  // The ordinary reads, which show the owners, have then agreed.
  const bool is_hidden =
      run.record.verdict == Verdict::unknown && run.diagnosis("copies-hidden") != nullptr;
  return is_hidden ? "" : verdict_failure(run);
}

// A stale read here would be a bug for the search to report, and no mistake in the flags.
std::string try_repaired(const TrialRuns& trials, const SystemKeys& keys) {
  const bool is_request = !trials.cluster().system.sharding.repaired.request.empty();
  const TrialRun run =
      trials.ask(keys, first_writes() +
                           "  - { stop: node-1, for: 1s }\ncheck: [no-stale-read-after-repair]\n");
  if (const Diagnosis* const gap = run.diagnosis("claims-not-checked")) return gap->says;
  const Diagnosis* warning = run.diagnosis("repair-not-claimed");
  if (warning == nullptr) warning = run.diagnosis("repair-not-logged");
  if (warning == nullptr) return run.error;
  SystemKeys as_probe = keys;
  as_probe["ready"] = keys.at("repaired");
  const std::string reply = is_request ? try_ready(trials, as_probe) : "";
  return warning->says + (reply.empty() ? "" : ": " + reply);
}

std::string try_leave(const TrialRuns& trials, const SystemKeys& keys) {
  const std::string last = to_name(NodeId(trials.cluster().nodes));
  return verdict_failure(trials.ask(keys, first_writes() +
                                              "  - { label: leave, leave: { target: " + last +
                                              ", timeout: 1m } }\ncheck: [programs-behave]\n"));
}

std::string try_overwrites(const TrialRuns& trials, const SystemKeys& keys) {
  // Enough for a cluster in which only one node accepts them.
  constexpr int kWritesPerNode = 20;
  const int writes = kWritesPerNode * static_cast<int>(trials.cluster().nodes);
  const TrialRun run = trials.ask(
      keys, fmt::format("  - {{ workload: {{ keys: key-1, operations: {}, think: 5ms, mix: {{ "
                        "write: 100% }} }} }}\n",
                        writes));
  if (has_overwritten(run)) return {};
  return fmt::format("it created a key, but none of {} overwrites succeeded: {}", writes - 1,
                     run.failure());
}

}  // namespace
}  // namespace request_trials

RequestFailures try_write_and_read(const TrialRuns& trials, const SystemKeys& keys,
                                   std::string& refusal) {
  using namespace request_trials;
  // A scenario may only read keys that it writes.
  const TrialRun run = trials.ask(keys, first_writes() + several("read", "read", "1s") +
                                            "  - { label: missing, read: key-2 }\n"
                                            "  - { write: key-2 }\n");
  if (!run.has("write", ResultKind::ok)) {
    // The reads would hide the client's note on the writes.
    std::string failure = trials.ask(keys, first_writes()).failure();
    if (failure.starts_with("-NOAUTH"))
      failure += " Give the password with --set cluster.system.redis-password='\"{env:NAME}\"'.";
    if (failure.starts_with("HTTP/") && is_any_of(failure.substr(8, 4), {" 401", " 403"}))
      failure += ". Give the credentials in --try, or with --set cluster.system.headers.";
    return {{"write", failure}};
  }
  if (std::string failure = read_failure(run); !failure.empty()) return {{"read", failure}};
  if (std::string how = invented_value(run, "missing"); !how.empty()) return {{"read", how}};
  refusal = has_overwritten(run) ? ignored_overwrites(run) : try_overwrites(trials, keys);
  return {};
}

std::string try_remove(const TrialRuns& trials, const SystemKeys& keys) {
  using request_trials::several;
  const std::string changes = request_trials::first_writes() + several("delete", "delete");
  const auto read_after = [&](const char* pause) {
    return trials.ask(keys, changes + several("after", "read", pause));
  };
  TrialRun run = read_after("2s");
  // The reads would hide the client's note on the deletes.
  if (!run.has("delete", ResultKind::ok))
    return (trials.given("remove").empty() ? run : trials.ask(keys, changes)).failure();
  // Either some replicas lag, or NOT FOUND came from nodes that never had the key.
  if (run.has("after", ResultKind::value) && run.has("after", ResultKind::not_found))
    run = read_after("70s");
  if (std::string how = request_trials::invented_value(run, "after"); !how.empty()) return how;
  if (run.has("after", ResultKind::value)) return "it succeeded, but reads still returned a value";
  if (run.has("after", ResultKind::not_found)) return {};
  return "it succeeded, but a read of the deleted key got " + run.failure() +
         ", which is not in `not-found`";
}

std::string try_ready(const TrialRuns& trials, const SystemKeys& keys) {
  const TrialRun run = trials.ask(keys, request_trials::first_writes());
  const bool is_ready = run.error.empty() && run.ended.empty() &&
                        run.record.reason.code != kSetupFailed &&
                        algo::count(run.record.diagnoses, "not-ready", &Diagnosis::code) == 0;
  return is_ready ? "" : replaced(run.failure(), "`ready` failed: ", "");
}

std::string try_given(const TrialRuns& trials, const std::string& key, SystemKeys& keys) {
  using Trial = std::string (*)(const TrialRuns&, const SystemKeys&);
  const TreeMap<std::string, Trial> all = {{"direct-read", request_trials::try_direct_read},
                                           {"not-owner", request_trials::try_ownership},
                                           {"owners", request_trials::try_ownership},
                                           {"leave", request_trials::try_leave},
                                           {"repaired", request_trials::try_repaired}};
  if (trials.given(key).empty()) return {};
  const bool is_read = key == "direct-read";
  keys[key] = is_read ? with_reply_rules(trials, keys, trials.given(key)) : trials.given(key);
  std::string failure = all.at(key)(trials, keys);
  if (!failure.empty()) keys.erase(key);
  return failure;
}

std::optional<Duration> measure_notice(const TrialRuns& trials, const SystemKeys& keys) {
  constexpr int kSamples = 30;
  for (const std::string pause : {"500ms", "4s"}) {
    std::string steps = request_trials::first_writes() + "  - { crash: owner(key-1) }\n";
    // A fault without any effect shows who the owners are at its time.
    for (int n = 0; n < kSamples; ++n)
      steps += "  - { after: " + pause + ", slow-disk: owners(key-1), for: 1ns, may-miss: true }\n";
    const auto targets = trials.ask(keys, steps).targets;
    if (targets.empty() || targets.front().second.empty()) break;
    for (const auto& [at, owners] : targets) {
      if (!owners.empty() && algo::count(owners, targets.front().second.front()) == 0)
        return std::chrono::ceil<std::chrono::seconds>(at - targets.front().first);
    }
  }
  return std::nullopt;
}

}  // namespace rejoin::app
