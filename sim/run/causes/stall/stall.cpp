// Decides which kind of stall a failure is, and orders the evidence with the deciding fact first.
#include "sim/run/causes/stall/stall.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/system.hpp"
#include "model/text/cause_text.hpp"
#include "model/text/log_lines.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/stall/parts.hpp"
#include "sim/run/causes/subjects.hpp"

namespace rejoin::sim::why {

namespace stall {
namespace {

using How = Stall::Failed::How;

// Adds what other nodes, the log and the faults have to do with the trouble.
void add_surroundings(const Case& run, const Trouble& trouble, Nodes involved, Links& out) {
  involved.insert(trouble.nodes.begin(), trouble.nodes.end());
  // A deadlock needs nobody else, and the silence of its node only follows from it.
  if (!has_kind(out, Said::deadlock)) append(out, silence_links(run, trouble, involved));
  append(out, log_links(run.record, trouble, involved, out));
  append(out, fault_links(run, trouble, involved, out));
}

// A limit that was last reached well before the trouble began may or may not have led to it.
bool is_decisive(const Links& limit, const Trouble& trouble) {
  return !limit.empty() && limit.front().until.value_or(kForever) >= trouble.since - 1s;
}

// The trouble of one node, whose requests are not the subject.
Trouble trouble_of(const Stall& stall, NodeId node, MonotonicTime since, MonotonicTime until) {
  std::optional<MonotonicTime> healthy = last_success(stall, {node}, since);
  // Clients may never have asked this node.
  if (!healthy) healthy = last_success(stall, {}, since);
  return {node, {node}, healthy, since, until};
}

// ---- A node that is not ready ----

Links of_unready(const Case& run, NodeId node, const MachinePicture& picture) {
  const Stall& stall = *run.record.stall;
  const Trouble trouble = trouble_of(stall, node, picture.started, picture.at);
  CauseLink head{.kind = Said::not_ready,
                 .hosts = {host_of(node)},
                 .at = picture.started,
                 .until = picture.at};
  Links reason;
  if (picture.unopened_port != 0) {
    head.kind = Said::not_listening;
    head.name = std::to_string(picture.unopened_port);
    if (!picture.listeners.empty()) {
      reason = tree({.kind = Said::listens_elsewhere,
                     .hosts = head.hosts,
                     .quote = name_ranges(picture.listeners, 4)});
    }
  } else if (picture.is_probe_answered) {
    reason = tree(
        {.kind = Said::last_reply, .name = "the last reply to `ready`", .quote = picture.probe});
  } else if (!picture.probe.empty()) {
    reason = tree({.kind = Said::obstacle, .quote = "`ready` failed: " + picture.probe});
  }
  Links out = tree(head, reason);
  if (Links limit = limit_links(run, trouble); is_decisive(limit, trouble)) {
    append(limit, out);
    return limit;
  }
  // A request may simply have come too early.
  if (picture.at - picture.started < 1s) {
    append(out, fault_links(run, trouble, {node}, out));
    return out;
  }
  append(out, error_links(run, trouble));
  Nodes involved;
  // A server that answers, or that waits for clients on another port, does not hang.
  const auto accepts = [](const ThreadWait& each) {
    return each.what == ThreadWait::For::accept || each.what == ThreadWait::For::events;
  };
  if (!picture.is_probe_answered &&
      !(has_kind(reason, Said::listens_elsewhere) && algo::all_of(picture.threads, accepts)))
    append(out, thread_links(stall, trouble, picture, involved));
  add_surroundings(run, trouble, involved, out);
  return out;
}

// Returns the picture that shows the node as up and not ready at that time, or null.
const MachinePicture* unready_picture(const RunRecord& record, NodeId node, MonotonicTime at) {
  const MachinePicture* const picture = picture_of(*record.stall, node, {}, at);
  if (picture == nullptr || picture->is_ready) return nullptr;
  const bool is_outdated = algo::any_of(record.outages, [&](const Outage& each) {
    return each.node == node && each.from >= picture->started && each.from < at;
  });
  return is_outdated || last_success(*record.stall, {node}, at) > picture->at ? nullptr : picture;
}

// ---- A program that failed ----

Links of_exit(const Case& run, const Stall::Failure& failure) {
  const Stall& stall = *run.record.stall;
  const Trouble trouble = trouble_of(stall, failure.node, failure.at, failure.at);
  const bool has_error = !failure.error.empty();
  const std::vector<Address> hosts = {host_of(failure.node)};
  Links ending =
      tree({.kind = Said::ended,
            .hosts = hosts,
            .at = failure.at,
            .name = failure.code == "child-crashed" ? "a child process" : "the program",
            .quote = failure.ending +
                     (has_error || failure.frame.empty() ? "" : ", in " + failure.frame)});
  const LogLine* const words =
      has_error ? nullptr : last_words(run.record, failure.node, failure.at);
  if (has_error)
    append_below(ending,
                 tree({.kind = Said::error, .name = failure.frame, .quote = failure.error}));
  if (words != nullptr)
    append_below(ending, tree({.kind = Said::last_words, .quote = quotable(words->text)}));
  // The program may have given up on its last request, or long after it.
  Trouble recent = trouble;
  recent.healthy = std::min(trouble.healthy, std::optional(failure.at - 1ms));
  recent.since = failure.at - 1s;
  Links out = limit_links(run, recent);
  const bool has_limit = !out.empty();
  append(out, ending);
  if (has_limit) return out;
  append(out, error_links(run, recent));
  if (const auto node = stall.nodes.find(failure.node); node != stall.nodes.end()) {
    const std::vector<MonotonicTime>& all = node->second.restarts;
    const auto first = std::ranges::lower_bound(
        all, last_success(stall, {failure.node}, failure.at).value_or(MonotonicTime{}));
    const auto count = std::ranges::upper_bound(first, all.end(), failure.at) - first;
    if (count != 0) {
      out.push_back({.kind = Said::crash_loop,
                     .hosts = hosts,
                     .at = *first,
                     .count = static_cast<std::uint64_t>(count)});
    }
  }
  Nodes involved = trouble.nodes;
  append(out, silence_links(run, trouble, involved));
  if (!has_error && words == nullptr) append(out, log_links(run.record, trouble, involved, out));
  append(out, fault_links(run, trouble, involved, out, /*includes_damage=*/true));
  return out;
}

Links of_busy_loop(const Case& run, const Stall::Failure& failure, const MachinePicture& picture) {
  const ThreadWait* busy = nullptr;
  for (const ThreadWait& each : picture.threads) {
    if (each.what == ThreadWait::For::nothing && (busy == nullptr || each.since < busy->since))
      busy = &each;
  }
  if (busy == nullptr) return {};
  const Trouble trouble = trouble_of(*run.record.stall, failure.node, busy->since, failure.at);
  Links out = tree({.kind = Said::busy_loop,
                    .hosts = {host_of(failure.node)},
                    .at = busy->since,
                    .name = busy->name,
                    .settings = {machine_setting(run, failure.node, "patience")},
                    .quote = busy->took_request ? to_seconds_text(*busy->took_request) : ""});
  append(out, log_links(run.record, trouble, trouble.nodes, out));
  append(out, fault_links(run, trouble, trouble.nodes, out));
  return out;
}

// Other failures, such as an invalid reply, are explained by their own sentence.
Links of_program(const Case& run, const Stall::Failure& failure) {
  const Stall& stall = *run.record.stall;
  if (!failure.ending.empty()) return of_exit(run, failure);
  const Trouble trouble = trouble_of(stall, failure.node, failure.at, failure.at);
  if (failure.code == "out-of-memory") {
    Links out = tree({.kind = Said::out_of_memory,
                      .hosts = {host_of(failure.node)},
                      .at = failure.at,
                      .settings = {machine_setting(run, failure.node, "memory")}});
    append(out, fault_links(run, trouble, trouble.nodes, out));
    return out;
  }
  const MachinePicture* const picture = picture_of(stall, failure.node, failure.at, failure.at);
  if (picture == nullptr) return {};
  if (failure.code == "busy-loop") return of_busy_loop(run, failure, *picture);
  const bool is_unready = is_any_of(failure.code, {"not-listening", "not-initialised"});
  return is_unready && !picture->is_ready ? of_unready(run, failure.node, *picture) : Links{};
}

// Returns the end of the program behind an outage, or nothing if a step has stopped the node.
Links of_halt(const Case& run, const Outage& outage) {
  for (const Stall::Failure& each : run.record.stall->failures) {
    if (each.node == outage.node && each.at == outage.from) return of_program(run, each);
  }
  return {};
}

// ---- Requests that failed ----

// Returns nothing unless a node was down or not ready, which says more than the failed requests.
Links of_absence(const Case& run, const Streak& streak) {
  const Stall::Failed& last = *streak.last.failed;
  const NodeId node = streak.trouble.focus;
  if (last.how != How::no_server && last.how != How::unanswered) return {};
  for (const Outage& each : run.record.outages) {
    // A request that waits long may have been stuck before its node went down.
    if (each.node != node || each.until <= last.arrived ||
        each.from > std::min(streak.trouble.until, last.arrived + 1s))
      continue;
    Links out = of_halt(run, each);
    if (!out.empty()) return out;
    out = streak_links(*run.record.stall, streak);
    out.resize(1);
    for (const NodeId other : streak.trouble.nodes) {
      const Outage* const down = other == node ? &each : outage_at(run.record, other, last.arrived);
      if (down != nullptr) append_below(out, tree(outage_link(run, *down, streak.trouble.until)));
    }
    return out;
  }
  const MachinePicture* const picture = unready_picture(run.record, node, streak.trouble.until);
  return picture == nullptr || picture->started > last.arrived ? Links{}
                                                               : of_unready(run, node, *picture);
}

Links of_streak(const Case& run, const Streak& streak) {
  const Stall& stall = *run.record.stall;
  const Trouble& trouble = streak.trouble;
  if (Links absence = of_absence(run, streak); !absence.empty()) return absence;
  Links limit = limit_links(run, trouble);
  Links out = streak_links(stall, streak);
  // If the trouble has outlasted the limit, something else keeps it up.
  const bool is_enough =
      !limit.empty() && limit.front().until.value_or(kForever) >= streak.last.failed->arrived;
  if (is_decisive(limit, trouble)) std::swap(limit, out);
  append(out, limit);
  if (is_enough) return out;
  append(out, error_links(run, trouble));
  Nodes involved;
  const Stall::Failed& last = *streak.last.failed;
  const MachinePicture* const picture =
      picture_of(stall, trouble.focus, trouble.since, trouble.until);
  if (picture != nullptr &&
      (last.how == How::unanswered || (last.how == How::no_server && picture->unaccepted != 0)))
    append(out, thread_links(stall, trouble, *picture, involved));
  // A mistake in the scenario, such as a wrong token, has nothing to do with its faults.
  const auto has_served = [&last](const auto& each) {
    const auto serves = [&each](Stall::Use use) {
      return each.second.served.at(static_cast<std::size_t>(use)).first_from({}).has_value();
    };
    return serves(last.use) || (last.use == Stall::Use::read && serves(Stall::Use::direct_read));
  };
  const auto is_calm = [&run](const Try& each) {
    return algo::none_of(run.record.faults, [&each](const FaultRecord& fault) {
      return fault.did != 0 && fault.at <= each.failed->ended;
    });
  };
  const bool is_of_setup = algo::none_of(stall.nodes, has_served) && streak.tries.size() > 1 &&
                           (is_calm(streak.tries.front()) ||
                            (!last_success(stall, {}, kForever) && last.how != How::unanswered));
  if (!is_of_setup) {
    add_surroundings(run, trouble, involved, out);
    return out;
  }
  // The first link names the kind of request, unless it covers all kinds.
  if (!last_success(stall, {}, kForever)) {
    out.push_back({.kind = Said::never_served, .name = "request"});
  } else if (streak.uses.size() == 1) {
    out.push_back({.kind = Said::never_served, .name = out.front().name});
  }
  involved.insert(trouble.nodes.begin(), trouble.nodes.end());
  if (run.record.faults.empty()) append(out, silence_links(run, trouble, involved));
  append(out, log_links(run.record, trouble, involved, out));
  return out;
}

Links of_operations(const Case& run, const std::vector<const Operation*>& operations,
                    MonotonicTime symptom) {
  const auto anchor = typical_try(*run.record.stall, operations, symptom);
  if (!anchor) {
    // A machine that is down may have received nothing.
    for (const Outage& each : run.record.outages) {
      const Operation& first = *operations.front();
      if (each.from > first.invoked || each.until <= first.invoked ||
          (first.via != each.node && run.record.nodes != 1))
        continue;
      return of_halt(run, each);
    }
    return {};
  }
  const Streak streak = streak_around(*run.record.stall, *anchor, symptom);
  Links out = of_streak(run, streak);
  TreeSet<RequestId> ids;
  for (const Try& each : streak.tries) ids.insert(each.failed->id);
  const auto covered = static_cast<std::size_t>(
      algo::count_if(operations, [&ids](const Operation* each) { return ids.contains(each->id); }));
  if (covered < operations.size() && !run.record.stall->request_gap) {
    out.push_back(
        {.kind = Said::share, .count = covered, .name = grouped(std::uint64_t{operations.size()})});
  }
  return out;
}

Links of_node(const Case& run, NodeId node, MonotonicTime symptom) {
  const auto anchor = lasting_try(*run.record.stall, node, symptom);
  return anchor ? of_streak(run, streak_around(*run.record.stall, *anchor, symptom)) : Links{};
}

// ---- Undecided results ----

Links of_leaving(const Case& run, NodeId node, MonotonicTime at) {
  const Stall& stall = *run.record.stall;
  MonotonicTime ordered{};
  CauseLink head{.kind = Said::not_left, .hosts = {host_of(node)}};
  for (const FaultRecord& each : run.record.faults) {
    if (each.at > at || algo::count(each.nodes, node) == 0 ||
        !Faults::find(each.fault)->traits.removes_member)
      continue;
    ordered = each.at;
    head.steps.clear();
    run.blame(head, each.label);
  }
  head.at = ordered;
  head.until = at;
  Links out = tree(head);
  const Trouble trouble = trouble_of(stall, node, ordered, at);
  Nodes involved;
  if (const MachinePicture* const picture = picture_of(stall, node, ordered, at))
    append(out, thread_links(stall, trouble, *picture, involved));
  add_surroundings(run, trouble, involved, out);
  return out;
}

// Returns the first node that is down by its own failure, or that is not ready.
Links of_missing_node(const Case& run, MonotonicTime symptom) {
  for (const Outage& each : run.record.outages) {
    if (each.from > symptom || each.until <= symptom) continue;
    if (Links out = of_halt(run, each); !out.empty()) return out;
  }
  for (const auto& [id, node] : run.record.stall->nodes) {
    const MachinePicture* const picture = unready_picture(run.record, id, symptom);
    if (picture != nullptr && picture->at - picture->started >= 1s)
      return of_unready(run, id, *picture);
  }
  return {};
}

Links of_undecided(const Case& run, MonotonicTime symptom) {
  const RunRecord& record = run.record;
  for (const auto& [about, at] : record.stall->warnings) {
    if (about.second == "leave-without-exit" && about.second == record.reason.code)
      return of_leaving(run, about.first, at);
  }
  const auto warning = algo::find(record.diagnoses, record.reason.code, &Diagnosis::code);
  const NodeId node =
      warning == record.diagnoses.end() ? NodeId() : node_from_name(warning->field("node"));
  if (record.reason.code == "replica-not-read") return of_node(run, node, symptom);
  // The other reasons are limits of a check, such as a history that is too large.
  const bool is_of_waiting =
      is_any_of(record.reason.code, {"not-ready", "run-limit", "settle-limit", "step-unfinished",
                                     "wait-undecided", "repair-not-claimed"});
  return is_of_waiting ? of_lasting_stall(run, symptom) : Links{};
}

}  // namespace
}  // namespace stall

Links of_lasting_stall(const Case& run, MonotonicTime symptom) {
  if (run.record.stall == nullptr) return {};
  const Links missing = stall::of_missing_node(run, symptom);
  return missing.empty() ? stall::of_node(run, {}, symptom) : missing;
}

Links of_stall(const Case& run, const Explanation::Failure& failure, const Violation* violation,
               MonotonicTime symptom) {
  if (run.record.stall == nullptr) return {};
  if (violation != nullptr && violation->invariant == "programs-behave") {
    const auto& all = run.record.stall->failures;
    const auto failed = algo::find_if(all, [violation](const Stall::Failure& each) {
      return each.at == violation->at &&
             (each.node == violation->node || is_client_machine(each.node));
    });
    return failed == all.end() ? Links{} : stall::of_program(run, *failed);
  }
  if (violation != nullptr && violation->code == "never-ready")
    return stall::of_node(run, violation->node, symptom);
  if (violation == nullptr && failure.says == run.record.reason.says &&
      (run.record.verdict == Verdict::unknown || run.record.verdict == Verdict::unbounded))
    return stall::of_undecided(run, symptom);
  const Subjects about = subjects_of(run, failure, violation);
  if (about.missed.code == unmet::kNeverFired.code ||
      about.missed.code == unmet::kOperatorStep.code)
    return stall::of_missing_node(run, symptom);
  if (about.topic != Topic::waiting || about.is_latency) return {};
  std::vector<const Operation*> operations;
  TreeSet<RequestId> seen;
  for (const Operation* each : about.operations) {
    if (is_unserved(*each) && seen.insert(each->id).second) operations.push_back(each);
  }
  if (operations.empty()) return {};
  // The sentence of such a violation is about one operation.
  if (violation != nullptr &&
      (violation->fields.contains("read") || violation->fields.contains("request") ||
       violation->fields.contains("outage_ns")))
    operations.resize(1);
  return stall::of_operations(run, operations, symptom);
}

std::string setup_cause(const Schedule& schedule, const RunRecord& record) {
  if (record.stall == nullptr || record.reason.code != kSetupFailed) return {};
  const Case run{schedule, record};
  const MonotonicTime end = record.virtual_end;
  const std::vector<Stall::Failure>& failures = record.stall->failures;
  Links links = failures.empty() ? stall::of_missing_node(run, end)
                                 : stall::of_program(run, failures.front());
  // All nodes are up, but they have no leader, or a command of `cluster.setup` fails.
  for (const auto& [id, node] : record.stall->nodes) {
    if (!links.empty() || !failures.empty()) break;
    const stall::Trouble trouble{.focus = id, .nodes = {id}, .until = end};
    links = stall::limit_links(run, trouble);
    if (links.empty()) stall::add_surroundings(run, trouble, {}, links);
    // Any server has some last line.
    if (links.size() == 1 && links.front().is(stall::Said::lines) &&
        alarm_of(links.front().quote) == Alarm::none)
      links.clear();
  }
  return links.empty() ? "" : cause_text({.links = links});
}

}  // namespace rejoin::sim::why
